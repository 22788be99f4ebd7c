package expressions

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func TestReadersAgreeWithAskingEachProgram(t *testing.T) {
	var readers Readers
	for _, text := range []string{
		"exists('Pod', 'a/x')", "exists('Node', 'x')", "list('Pod') == []", "list('Pod', 'a') == []", "list('Pod', 'a', 'app=web') == []", "list('Pod', 'a', 'app!=web') == []",
		"list('Pod', 'b', 'app=web,tier in (1)') == list('Pod', 'a', 'tier=')", "list('Pod', 'a', 'app in (web, db)') == []",
	} {
		p, err := Compile(text, nil)
		if err != nil {
			t.Fatal(err)
		}
		readers.Add(p)
	}
	objects := []api.Object{nil}
	for _, labels := range []map[string]string{nil, {"app": "web"}, {"app": "db", "tier": ""}, {"app": "web", "tier": "1"}} {
		objects = append(objects, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Labels: labels}})
	}
	for _, key := range []string{"a/x", "a/y", "b/x"} {
		for _, before := range objects {
			for _, after := range objects {
				var want []int
				for i, p := range readers.programs {
					if p.TouchedBy(api.Pods, key, before, after) {
						want = append(want, i)
					}
				}
				if got := readers.TouchedBy(api.Pods, key, before, after); !slices.Equal(got, want) {
					t.Errorf("%s from %v to %v touches %v, want %v", key, before, after, got, want)
				}
			}
		}
	}
}
