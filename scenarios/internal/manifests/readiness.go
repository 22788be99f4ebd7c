package manifests

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kinds"
	"github.com/fauxkube/fauxkube/scenarios/convergence"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/kubectl"
)

// readiness is one expectation for each object that becomes ready. Those on which nobody acts are found by the run, and those
// that match one of the patterns in unready need not become ready.
func readiness(objects []kubectl.Manifest, within time.Duration, unready []string) []format.Expectation {
	acted := func(o api.Object) bool { return acted(o) && !tolerates(unready, o) }
	var all []format.Expectation
	add := func(name, expression string) {
		all = append(all, format.Expectation{
			Name: name, Eventually: expression, After: format.After{Step: "apply"},
			Within: format.Duration(within), Stable: format.Duration(readyStable),
		})
	}
	var present []string
	for _, m := range objects {
		kind, key := m.Resource().Kind, api.KeyOf(m.Object())
		service, isService := m.Object().(*corev1.Service)
		claim, isClaim := m.Object().(*corev1.PersistentVolumeClaim)
		switch {
		case !acted(m.Object()):
		case isClaim && !isUsed(claim, objects): // It may wait for its first pod.
			present = append(present, fmt.Sprintf("exists('%s', '%s')", kind, key))
		case isService && selectsAny(service, objects, acted):
			add(kind+" "+key+" has a ready endpoint", fmt.Sprintf(
				"ready(get('Service', '%s')) && list('EndpointSlice', '%s', 'kubernetes.io/service-name=%s').exists(s, s.endpoints.exists(e, e.conditions.ready))",
				key, service.Namespace, service.Name))
		case m.Resource().ReadyWhen != "" && (!isService || service.Spec.Type == corev1.ServiceTypeLoadBalancer):
			add(kind+" "+key+" is ready", fmt.Sprintf("ready(get('%s', '%s'))", kind, key))
			if m.Resource() == api.Jobs { // It stays complete, but may soon be deleted: see ttlSecondsAfterFinished.
				all[len(all)-1].Stable = 0
			}
		default:
			present = append(present, fmt.Sprintf("exists('%s', '%s')", kind, key))
		}
	}
	if len(present) > 0 {
		add("everything else exists", strings.Join(present, " && "))
		all[len(all)-1].Within = 0 // It is true at once: it must stay so until the run ends, which need not wait for it.
	}
	return all
}

// isUsed reports whether pods of one of the objects use a claim.
func isUsed(claim *corev1.PersistentVolumeClaim, objects []kubectl.Manifest) bool {
	return slices.ContainsFunc(objects, func(m kubectl.Manifest) bool {
		return !startsNoPods(m.Object()) && m.Object().GetNamespace() == claim.Namespace && api.UsesClaim(api.PodSpecOf(m.Object()), claim.Name)
	})
}

// startsNoPods reports whether an object has a pod template and still starts no pods by itself: it is scaled to zero, or a CronJob
// whose time may come only after the run's end.
func startsNoPods(o api.Object) bool {
	r := api.ResourceOf(o)
	return r == api.CronJobs || r.HasScale() && api.Deref(*r.Scale(o).Replicas, 1) == 0
}

// acted reports whether a component will handle an object that has not been created yet.
func acted(o api.Object) bool { return kinds.Active(api.ResourceOf(o)) && kinds.Inactive(o) == "" }

// tolerates reports whether a pattern matches an object. Broken patterns are reported when the scenario is checked.
func tolerates(patterns []string, o api.Object) bool {
	return slices.ContainsFunc(patterns, func(text string) bool {
		pattern, err := convergence.ParsePattern(text)
		return err == nil && pattern.Matches(o)
	})
}

// selectsAny reports whether a Service selects pods that are to run, among the objects. The run itself finds Services that
// can select none.
func selectsAny(s *corev1.Service, objects []kubectl.Manifest, acted func(api.Object) bool) bool {
	if len(s.Spec.Selector) == 0 {
		return false
	}
	selector := labels.SelectorFromSet(s.Spec.Selector)
	for _, m := range objects {
		if m.Object().GetNamespace() == s.Namespace && acted(m.Object()) && serves(m.Object()) && convergence.SelectsPodsOf(selector, m.Object()) {
			return true
		}
	}
	return false
}

// serves reports whether an object is a pod, or starts pods that do not end by themselves.
func serves(o api.Object) bool {
	_, keepsPods := api.ReplicasOf(o)
	return api.ResourceOf(o) == api.Pods || keepsPods && !startsNoPods(o)
}
