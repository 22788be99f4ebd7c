package servetest_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/fauxkube/fauxkube/scenarios/servetest"
)

// A test crashes a node, and uses client-go to see the pods replaced.
func Example() {
	var t *testing.T // The argument of your test.

	cluster := servetest.Start(t, nil)
	client := kubernetes.NewForConfigOrDie(cluster.Config)
	cluster.Kubectl("create deployment web --image=nginx --replicas=3")
	cluster.Settle()

	cluster.Inject(`{kind: NodeChaos, spec: {action: crash, mode: one, selector: {labelSelectors: {app: web}}}}`)
	cluster.Advance(7 * time.Minute)

	web, err := client.AppsV1().Deployments("default").Get(t.Context(), "web", metav1.GetOptions{})
	if err != nil || web.Status.AvailableReplicas != 3 {
		t.Errorf("the pods were not replaced: %v, %v", web.Status, err)
	}
}
