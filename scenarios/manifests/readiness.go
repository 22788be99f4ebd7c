package manifests

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kinds"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// readiness returns an expectation for each object that must become ready, and one that all others exist. It leaves out the
// objects that match a pattern in unready, and those that no component handles, which the run itself reports.
func readiness(s *format.Scenario, objects []kubectl.Manifest, within time.Duration, unready []string, w writers) []format.Expectation {
	acted := func(o api.Object) bool { return acted(o) && !tolerates(unready, o) }
	var all []format.Expectation
	var about []api.Object // These must have been written first.
	add := func(name, expression string) {
		all = append(all, format.Expectation{
			Name: name, Eventually: expression, After: w.after(about...),
			Within: format.Duration(within), Stable: format.Duration(readyStable),
		})
	}
	servers, claims := serversByNamespace(objects, acted), usedClaims(objects)
	var present []string
	for _, m := range objects {
		kind, key := m.Resource().Kind, api.KeyOf(m.Object())
		service, isService := m.Object().(*corev1.Service)
		_, isClaim := m.Object().(*corev1.PersistentVolumeClaim)
		about = append(usersOf(m.Object(), objects, w), m.Object())
		switch {
		case api.IsRollout(m.Resource()) && !AcceptsInactive(s, m.Resource()) && !tolerates(unready, m.Object()):
			add(kind+" "+key+" is ready", fmt.Sprintf("ready(get('%s', '%s'))", kind, key))
		case !acted(m.Object()):
		case isClaim && !claims[key], health.IsPutAside(m.Object()): // A claim may wait for its first pod.
			present = append(present, fmt.Sprintf("exists('%s', '%s')", kind, key))
		case isService && len(validation.IsValidLabelValue(service.Name)) > 0: // The API server refuses it, and no selector can name it.
		case isService && SelectsAny(service, servers[service.Namespace]):
			add(kind+" "+key+" has a ready endpoint", fmt.Sprintf(
				"ready(get('Service', '%s')) && list('EndpointSlice', '%s', 'kubernetes.io/service-name=%s').exists(s, s.endpoints.exists(e, e.conditions.ready))",
				key, service.Namespace, service.Name))
		case isService && service.Spec.Type == corev1.ServiceTypeLoadBalancer && len(service.Spec.Selector) > 0: // No pod is to run.
			add(kind+" "+key+" is ready", fmt.Sprintf("size(get('Service', '%s').status.loadBalancer.ingress) > 0", key))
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
		about = nil
		add("everything else exists", strings.Join(present, " && "))
		all[len(all)-1].Within = 0 // It is true at once: it must stay so until the run ends, which need not wait for it.
	}
	return all
}

// usersOf returns the workloads that a Service selects or that mount a claim, if units run side by side.
func usersOf(o api.Object, objects []kubectl.Manifest, w writers) (users []api.Object) {
	service, isService := o.(*corev1.Service)
	_, isClaim := o.(*corev1.PersistentVolumeClaim)
	if len(w) == 0 || !isService && !isClaim {
		return nil
	}
	for _, m := range objects {
		switch user := m.Object(); {
		case user.GetNamespace() != o.GetNamespace():
		case isService && serves(user) && SelectsAny(service, []api.Object{user}),
			isClaim && usedClaims([]kubectl.Manifest{m})[api.KeyOf(o)]:
			users = append(users, user)
		}
	}
	return users
}

// workloadsFirst orders the many objects of a repository, so that an abridged report shows what has run.
func workloadsFirst(objects []kubectl.Manifest) []kubectl.Manifest {
	var workloads, others []kubectl.Manifest
	for _, m := range objects {
		if api.PodSpecOf(m.Object()) != nil {
			workloads = append(workloads, m)
		} else {
			others = append(others, m)
		}
	}
	return append(workloads, others...)
}

// usedClaims returns the keys of the claims that the pods of the objects mount.
func usedClaims(objects []kubectl.Manifest) map[string]bool {
	used := map[string]bool{}
	for _, m := range objects {
		pod := api.PodSpecOf(m.Object())
		if pod == nil || startsNoPods(m.Object()) {
			continue
		}
		for i := range pod.Volumes {
			if claim := pod.Volumes[i].PersistentVolumeClaim; claim != nil {
				used[api.Key(m.Object().GetNamespace(), claim.ClaimName)] = true
			}
		}
	}
	return used
}

// startsNoPods reports whether an object has a pod template and still starts no pods by itself: it is scaled to zero, a suspended Job,
// or a CronJob whose time may come only after the run's end.
func startsNoPods(o api.Object) bool {
	r := api.ResourceOf(o)
	return r == api.CronJobs || health.IsPutAside(o) || r.HasScale() && api.Deref(*r.Scale(o).Replicas, 1) == 0
}

// acted reports whether a component will handle an object that has not been created yet.
func acted(o api.Object) bool { return kinds.Active(api.ResourceOf(o)) && kinds.Inactive(o) == "" }

// tolerates reports whether a pattern matches an object. Broken patterns are reported when the scenario is checked.
func tolerates(patterns []string, o api.Object) bool {
	return slices.ContainsFunc(patterns, func(text string) bool {
		pattern, err := judges.ParsePattern(text, nil)
		return err == nil && pattern.Matches(o) || text == PatternOf(RefOf(o)) // The latter may be of a custom kind.
	})
}

// SelectsAny reports whether a Service selects pods that are to run, among the servers of its namespace. The run itself finds Services that
// can select none.
func SelectsAny(s *corev1.Service, servers []api.Object) bool {
	if len(s.Spec.Selector) == 0 {
		return false
	}
	selector := labels.SelectorFromSet(s.Spec.Selector)
	return slices.ContainsFunc(servers, func(o api.Object) bool { return judges.SelectsPodsOf(selector, o) })
}

// serversByNamespace returns the objects whose pods can be the endpoints of a Service.
func serversByNamespace(objects []kubectl.Manifest, acted func(api.Object) bool) map[string][]api.Object {
	servers := map[string][]api.Object{}
	for _, m := range objects {
		if o := m.Object(); acted(o) && serves(o) {
			servers[o.GetNamespace()] = append(servers[o.GetNamespace()], o)
		}
	}
	return servers
}

// serves reports whether an object is a pod, or starts pods that do not end by themselves.
func serves(o api.Object) bool {
	_, keepsPods := api.ReplicasOf(o)
	return api.ResourceOf(o) == api.Pods || keepsPods && !startsNoPods(o)
}

// AcceptsInactive reports whether spec.acceptInactive of a scenario names a resource.
func AcceptsInactive(s *format.Scenario, r *api.Resource) bool {
	for _, name := range s.Spec.AcceptInactive {
		name, _, _ = strings.Cut(name, ".")
		if strings.EqualFold(name, r.Kind) || strings.EqualFold(name, r.Name) || slices.Contains(r.ShortNames, name) {
			return true
		}
	}
	return false
}
