package endpointutil

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

type countingCache struct {
	pods  map[podName]*corev1.Pod
	lists int
}

func (c *countingCache) Get(namespace, name string) (api.Object, bool) {
	pod, exists := c.pods[podName{namespace: namespace, name: name}]
	return pod, exists
}

func (c *countingCache) List(namespace string, selector labels.Selector) (all []api.Object) {
	c.lists++
	for _, pod := range c.pods {
		if pod.Namespace == namespace && selector.Matches(labels.Set(pod.Labels)) {
			all = append(all, pod)
		}
	}
	slices.SortFunc(all, func(a, b api.Object) int { return cmp.Compare(a.GetName(), b.GetName()) })
	return all
}

// Pods come, go and change their labels, also in another namespace, and now and then the Service changes its selector.
func TestSelectionsEqualListsAndRarelyNeedThem(t *testing.T) {
	random, cache := rand.New(rand.NewPCG(1, 0)), &countingCache{pods: map[podName]*corev1.Pod{}}
	selections := NewSelections(cache)
	app := func() map[string]string { return map[string]string{"app": fmt.Sprint(random.IntN(2))} }
	service := &corev1.Service{Namespace: "0", Name: "web", Spec: corev1.ServiceSpec{Selector: app()}}
	var want Selection
	const syncs = 1000
	for sync := range syncs {
		events := random.IntN(5)
		switch sync % 100 {
		case 0:
			events = 3 * keptEvents
		case 50:
			service.Spec.Selector = app()
		}
		for range events {
			at := podName{namespace: fmt.Sprint(random.IntN(2)), name: fmt.Sprint(random.IntN(100))}
			pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: at.namespace, Name: at.name, Labels: app()}}
			if cache.pods[at] = pod; random.IntN(4) == 0 {
				delete(cache.pods, at)
			}
			selections.Changed(pod)
		}
		got := selections.Next(service)
		want.Replace(api.Items[*corev1.Pod](cache.List(service.Namespace, labels.SelectorFromSet(service.Spec.Selector))))
		if !slices.Equal(got.Pods, want.Pods) || !slices.Equal(got.Changes, want.Changes) {
			t.Fatalf("sync %d: %d pods and %d changes, want %d and %d",
				sync, len(got.Pods), len(got.Changes), len(want.Pods), len(want.Changes))
		}
	}
	if lists := cache.lists - syncs; lists > 20 {
		t.Errorf("%d lists, want one after each flood of events or new selector", lists)
	}
}
