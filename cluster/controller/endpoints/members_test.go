package endpoints

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/endpointutil"
)

// Whatever changes between two syncs, the subsets are those that are made from all pods anew, without the short cut for pods that all
// offer the same ports.
func TestMembersEqualTheirDumbTwin(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		kept, selected := &members{}, &endpointutil.Selection{}
		var pods []*corev1.Pod
		services := []*corev1.Service{service(named("http", "80"), named("metrics", "metrics")), service(named("http", "80")), service()}
		svc := services[0]
		for range rapid.IntRange(1, 12).Draw(rt, "syncs") {
			if rapid.IntRange(0, 9).Draw(rt, "service") == 0 {
				svc = api.Shallow(rapid.SampledFrom(services).Draw(rt, "spec"))
				svc.Spec.PublishNotReadyAddresses = rapid.Bool().Draw(rt, "publishNotReady")
			}
			for range rapid.IntRange(0, 4).Draw(rt, "changes") {
				pods = change(rt, pods)
			}
			selected.Replace(pods)
			kept.update(svc, selected)
			anew := &members{}
			anew.update(svc, &endpointutil.Selection{Pods: pods})
			got, want := kept.subsets(), subsetsOf(anew.list)
			if !reflect.DeepEqual(got, want) || !sameSubsets(got, want) {
				rt.Fatalf("got %s, want %s", describe(got), describe(want))
			}
		}
	})
}

// Around the capacity, the object is the one that is cut from the addresses of all pods.
func TestLargeServicesAreTruncatedLikeTheirDumbTwin(t *testing.T) {
	random, svc := rand.New(rand.NewPCG(1, 0)), service(named("http", "80"))
	numbered := func(i int, ready bool) *corev1.Pod {
		p := pod(1, ready)
		p.Name, p.Status.PodIPs = fmt.Sprintf("web-%04d", i), []corev1.PodIP{{IP: fmt.Sprintf("10.1.%d.%d", i%200, i/200)}}
		return p
	}
	for _, c := range []struct{ ready, notReady int }{{999, 0}, {1001, 5}, {1300, 20}, {5, 1300}, {998, 1002}} {
		kept, selected, pods := &members{}, &endpointutil.Selection{}, make([]*corev1.Pod, c.ready+c.notReady)
		for i := range pods {
			pods[i] = numbered(i, i < c.ready)
		}
		for range 40 {
			selected.Replace(pods)
			kept.update(svc, selected)
			got, want := build(svc, nil, kept.subsets(), time.Time{}), build(svc, nil, subsetsOf(kept.list), time.Time{})
			if !api.Equal(got, want) {
				t.Fatalf("%+v: the objects differ", c)
			}
			i := random.IntN(len(pods))
			pods = slices.Clone(pods)
			pods[i] = numbered(i, !api.IsPodReady(pods[i]))
		}
	}
}

// change adds, replaces or removes a pod, and returns a new list in order of name.
func change(rt *rapid.T, pods []*corev1.Pod) []*corev1.Pod {
	var ports []corev1.ContainerPort
	if rapid.IntRange(0, 3).Draw(rt, "metrics") == 0 {
		ports = append(ports, corev1.ContainerPort{Name: "metrics", ContainerPort: 9090, Protocol: corev1.ProtocolTCP})
	}
	p := pod(rapid.IntRange(1, 12).Draw(rt, "pod"), rapid.Bool().Draw(rt, "ready"), ports...)
	if rapid.IntRange(0, 5).Draw(rt, "terminating") == 0 {
		p.DeletionTimestamp = new(metav1.Unix(1, 0))
	}
	if rapid.IntRange(0, 5).Draw(rt, "otherAddress") == 0 {
		p.Status.PodIPs = []corev1.PodIP{{IP: "10.0.1.1"}}
	}
	rest := slices.DeleteFunc(slices.Clone(pods), func(o *corev1.Pod) bool { return o.Name == p.Name })
	if rapid.IntRange(0, 3).Draw(rt, "gone") > 0 {
		rest = append(rest, p)
	}
	slices.SortFunc(rest, func(a, b *corev1.Pod) int { return cmp.Compare(a.Name, b.Name) })
	return rest
}
