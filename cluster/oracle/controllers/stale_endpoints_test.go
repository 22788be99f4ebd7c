//go:build long

package controllers

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/kubernetes/pkg/controller/endpointslice"
)

// Upstream's controller has the bug that the scenario stale-endpoints shows. No code of Fauxkube takes part here. Pods are deleted in a
// burst, and the watch of EndpointSlices is two seconds late.
func TestUpstreamKeepsStaleEndpoints(t *testing.T) {
	const forever = 6 * time.Hour
	for _, c := range []struct {
		deleted int
		stale   time.Duration
	}{{2, 3 * time.Second}, {12, 1001 * time.Second}, {16, forever}} {
		synctest.Test(t, func(t *testing.T) {
			const pods = 20
			client, listed := serviceWithLateWatch(t, pods)
			time.Sleep(time.Minute)
			began := time.Now()
			for i := range c.deleted {
				if err := client.CoreV1().Pods("default").Delete(t.Context(), fmt.Sprint("web-", i), metav1.DeleteOptions{}); err != nil {
					t.Fatal(err)
				}
				time.Sleep(10 * time.Millisecond)
			}
			for int(listed.Load()) != pods-c.deleted && time.Since(began) < forever {
				time.Sleep(time.Second)
			}
			if got := time.Since(began).Round(time.Second); got != c.stale {
				t.Errorf("%d pods deleted: the slice was stale for %v of virtual time, want %v", c.deleted, got, c.stale)
			}
		})
	}
}

// serviceWithLateWatch starts the controller for a Service with pods. listed is the number of endpoints in its last write.
func serviceWithLateWatch(t *testing.T, pods int) (client *fake.Clientset, listed *atomic.Int32) {
	labels := map[string]string{"app": "web"}
	objects := []runtime.Object{&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node"}}, &corev1.Service{
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "web", UID: "service"},
		Spec:       corev1.ServiceSpec{Selector: labels, Ports: []corev1.ServicePort{{Port: 80}}, IPFamilies: []corev1.IPFamily{corev1.IPv4Protocol}},
	}}
	for i := range pods {
		ip := fmt.Sprint("10.0.0.", i+1)
		objects = append(objects, &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: fmt.Sprint("web-", i), Labels: labels},
			Spec:       corev1.PodSpec{NodeName: "node"}, Status: corev1.PodStatus{PodIP: ip, PodIPs: []corev1.PodIP{{IP: ip}}},
		})
	}
	client, listed = fake.NewSimpleClientset(objects...), new(atomic.Int32)
	events := watch.NewRaceFreeFake()
	client.PrependWatchReactor("endpointslices", clienttesting.DefaultWatchReactor(events, nil))
	for verb, event := range map[string]watch.EventType{"create": watch.Added, "update": watch.Modified} {
		client.PrependReactor(verb, "endpointslices", func(a clienttesting.Action) (bool, runtime.Object, error) {
			slice := a.(clienttesting.CreateAction).GetObject().(*discoveryv1.EndpointSlice).DeepCopy()
			slice.Name, slice.UID, slice.Generation = "web-1", "slice", slice.Generation+1
			slice.ResourceVersion = fmt.Sprint(slice.Generation)
			listed.Store(int32(len(slice.Endpoints)))
			time.AfterFunc(2*time.Second, func() { events.Action(event, slice) })
			return true, slice.DeepCopy(), nil
		})
	}
	factory := informers.NewSharedInformerFactory(client, 0)
	core := factory.Core().V1()
	controller := endpointslice.NewController(t.Context(), core.Pods(), core.Services(), core.Nodes(), factory.Discovery().V1().EndpointSlices(), 100, client, 0)
	factory.Start(t.Context().Done())
	go controller.Run(t.Context(), 5)
	t.Cleanup(func() { time.Sleep(time.Minute) }) // Lets the goroutines end.
	return client, listed
}
