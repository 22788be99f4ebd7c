package fault

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestANetworkFaultOfANodeAffectsItsPods(t *testing.T) {
	w := newWorld(t)
	start := func(name, node string) {
		w.add(&corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name},
			Spec:       corev1.PodSpec{NodeName: node, Containers: []corev1.Container{{Name: "c", Image: "web"}}},
		})
		w.run(20 * time.Second)
	}
	start("client", "n-0")
	start("bystander", "n-1")
	start("server", "n-2")
	const node, server = "mode: all, selector: {nodes: [n-0]}", "mode: all, selector: {pods: {default: [server]}}"
	for i, sides := range []string{
		node + ", externalTargets: [" + w.pod("server").Status.PodIP + "]",
		node + ", target: {" + server + "}",
		server + ", target: {" + node + "}",
	} {
		done := w.inject("kind: NetworkChaos\nspec: {action: partition, " + sides + "}")
		later := fmt.Sprint("later-", i)
		start(later, "n-0")
		for _, from := range []string{"client", later} {
			if w.ask(from, "server") == nil {
				t.Errorf("%s: %s reaches the server", sides, from)
			}
		}
		if err := w.ask("bystander", "server"); err != nil {
			t.Errorf("%s: from another node: %v", sides, err)
		}
		done.Lift()
		if err := w.ask("client", "server"); err != nil {
			t.Errorf("%s: after the fault: %v", sides, err)
		}
	}
}
