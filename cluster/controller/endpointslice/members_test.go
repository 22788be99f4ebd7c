package endpointslice

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/endpointutil"
)

// Whatever happens between two syncs, what is kept from the last one does not change the plan: not even if others write to slices, so that an endpoint
// is in two of them.
func TestServiceStateDoesNotChangePlans(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		st, foreign := &store{slices: map[string]*discoveryv1.EndpointSlice{}}, map[string]bool{}
		isNews := func(s *discoveryv1.EndpointSlice) bool { return foreign[s.Name] }
		svc := service(corev1.ServicePort{Name: "http", Port: 80, Protocol: corev1.ProtocolTCP, TargetPort: intstr.FromString("http")})
		kept, selected := newServiceState(svc), &endpointutil.Selection{}
		var pods []*corev1.Pod
		for range rapid.IntRange(1, 15).Draw(rt, "syncs") {
			for range rapid.IntRange(0, 4).Draw(rt, "changes") {
				pods = changePods(rt, pods)
			}
			switch rapid.IntRange(0, 9).Draw(rt, "event") {
			case 0:
				svc = api.Shallow(svc)
				svc.Labels = map[string]string{"version": rapid.SampledFrom([]string{"1", "2"}).Draw(rt, "version")}
				svc.Spec.TrafficDistribution = rapid.SampledFrom([]*string{nil,
					new(corev1.ServiceTrafficDistributionPreferClose)}).Draw(rt, "distribution")
				kept = newServiceState(svc)
			case 1, 2:
				meddle(rt, st, foreign)
			}
			const maxEndpoints = 3
			selected.Replace(pods)
			got := kept.reconcile(selected, st.list(), zoneNode, isNews, maxEndpoints)
			want := newServiceState(svc).reconcile(&endpointutil.Selection{Pods: pods}, st.list(), zoneNode, isNews, maxEndpoints)
			if !reflect.DeepEqual(got, want) {
				rt.Fatalf("got %+v, want %+v", got, want)
			}
			clear(foreign)
			st.apply(got)
		}
	})
}

// changePods adds, replaces or removes a pod, and returns a new list in order of name.
func changePods(rt *rapid.T, pods []*corev1.Pod) []*corev1.Pod {
	p := pod(rapid.IntRange(0, 15).Draw(rt, "pod"), rapid.Bool().Draw(rt, "ready"))
	number := rapid.SampledFrom([]int32{80, 80, 80, 8080}).Draw(rt, "port")
	p.Spec.Containers = []corev1.Container{{Ports: []corev1.ContainerPort{{Name: "http", ContainerPort: number, Protocol: corev1.ProtocolTCP}}}}
	if rapid.IntRange(0, 5).Draw(rt, "terminating") == 0 {
		p.DeletionTimestamp = new(metav1.Unix(1, 0))
	}
	rest := slices.DeleteFunc(slices.Clone(pods), func(o *corev1.Pod) bool { return o.Name == p.Name })
	if rapid.IntRange(0, 3).Draw(rt, "gone") > 0 {
		at, _ := slices.BinarySearchFunc(rest, p, func(a, b *corev1.Pod) int { return cmp.Compare(a.Name, b.Name) })
		rest = slices.Insert(rest, at, p)
	}
	return rest
}

// meddle copies, empties or deletes a slice behind the controller's back.
func meddle(rt *rapid.T, st *store, foreign map[string]bool) {
	all := st.list()
	if len(all) == 0 {
		return
	}
	s := api.Shallow(rapid.SampledFrom(all).Draw(rt, "slice"))
	switch rapid.SampledFrom([]string{"copy", "empty", "delete"}).Draw(rt, "meddling") {
	case "copy":
		s.Name = fmt.Sprint(rapid.SampledFrom([]string{"a", "z"}).Draw(rt, "name"), len(all))
	case "empty":
		s.Endpoints = nil
	case "delete":
		delete(st.slices, s.Name)
		return
	}
	st.slices[s.Name], foreign[s.Name] = s, true
}
