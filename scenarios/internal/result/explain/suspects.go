package explain

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/convergence"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// suspect is an object that was not in its desired state when something failed.
type suspect struct {
	object api.Object
	// root lacks the step and the text.
	root reports.RootCause
	// owners begins with the object itself, and goes on with its controllers.
	owners []reports.Ref
	// workload is the one that the object belongs to, or the object itself.
	workload reports.Ref
	// node is that of a pod.
	node    string
	reason  reports.Reason
	message string
	// tolerates is for how many seconds a pod stays on a node that is lost, or 0.
	tolerates int64
}

// maxOwners ends a cycle of owner references.
const maxOwners = 8

// lineup has the suspects of one moment.
type lineup struct {
	all []*suspect
	// behind has the suspects that keep an object from being ready: itself, what it controls, the pods that an EndpointSlice lacks,
	// and the pod that a claim waits for.
	behind map[reports.Ref][]*suspect
}

// suspects returns the objects of the findings about objects that are not ready, with the owners and nodes that they have now.
func (e *Exhibits) suspects(findings []reports.Finding) lineup {
	l := lineup{behind: map[reports.Ref][]*suspect{}}
	roots := &rootFinder{store: e.Store, creations: failedCreations(e.Store), unscheduled: map[string]reports.RootCause{}}
	for i := range findings {
		f := &findings[i]
		if f.Code != reports.CodeNotReady {
			continue
		}
		for _, o := range e.existing(f.Objects, len(f.Objects)) {
			s := &suspect{object: o.object, owners: e.owners(o.object), workload: health.OwnerOf(e.Store, o.object).Ref, reason: f.Reason, message: f.Message}
			s.root = roots.of(s, f)
			if pod, ok := o.object.(*corev1.Pod); ok {
				s.node, s.tolerates = pod.Spec.NodeName, toleration(pod)
			}
			if f.Warning != "" { // It says more, and the finding below it has the whole text.
				s.reason, s.message = "Warning", f.Warning
			}
			l.all = append(l.all, s)
			for _, owner := range s.owners {
				l.behind[owner] = append(l.behind[owner], s)
			}
		}
	}
	l.linkClaims(e.Store)
	l.linkServices(e.Store)
	return l
}

// linkClaims gives a pod that waits for a claim the claim's root, and puts a pod behind the claim that waits for it.
func (l lineup) linkClaims(store *cluster.Store) {
	for _, s := range l.all {
		pod, isPod := s.object.(*corev1.Pod)
		if !isPod || s.node != "" {
			continue
		}
		claim := refs.UnboundClaim(store, pod)
		if claim == nil {
			continue
		}
		switch ref := refs.Of(claim); {
		case s.reason == "UnboundClaim":
			if len(l.behind[ref]) > 0 {
				s.root = l.behind[ref][0].root
			}
			s.root.Field = "volumes"
		case s.root.Kind == reports.CauseScheduling:
			l.behind[ref] = append(l.behind[ref], s)
		}
	}
}

// linkServices puts suspects behind the EndpointSlices of the Services that select them and have no ready endpoint.
func (l lineup) linkServices(store *cluster.Store) {
	served, slicesOf := map[string]bool{}, map[string][]reports.Ref{}
	for _, o := range store.List(api.EndpointSlices, "", nil) {
		service := api.Key(o.GetNamespace(), o.GetLabels()[discoveryv1.LabelServiceName])
		slicesOf[service] = append(slicesOf[service], refs.Of(o))
		if slices.ContainsFunc(o.(*discoveryv1.EndpointSlice).Endpoints, func(e discoveryv1.Endpoint) bool { return api.Deref(e.Conditions.Ready, true) }) {
			served[service] = true
		}
	}
	byNamespace := map[string][]*suspect{}
	for _, s := range l.all {
		if r := api.ResourceOf(s.object); r == api.Pods || r.HasPodTemplate() {
			byNamespace[s.object.GetNamespace()] = append(byNamespace[s.object.GetNamespace()], s)
		}
	}
	for _, o := range store.List(api.Services, "", nil) {
		wanted := o.(*corev1.Service).Spec.Selector
		if len(wanted) == 0 || served[api.KeyOf(o)] {
			continue
		}
		selector := labels.SelectorFromSet(wanted)
		for _, s := range byNamespace[o.GetNamespace()] {
			if convergence.SelectsPodsOf(selector, s.object) {
				for _, ref := range slicesOf[api.KeyOf(o)] {
					l.behind[ref] = append(l.behind[ref], s)
				}
			}
		}
	}
}

// blame returns the suspect that explains most. Which reason that is does not depend on the names of pods, and so on the seed.
func blame(suspects []*suspect) *suspect {
	return slices.MinFunc(suspects, func(a, b *suspect) int { return cmp.Or(a.rank()-b.rank(), cmp.Compare(a.root.Reason, b.root.Reason)) })
}

// rank is lower for suspects that explain more.
func (s *suspect) rank() int {
	pod, isPod := s.object.(*corev1.Pod)
	switch {
	case s.reason == reports.ReasonWebhook: // Whatever has happened to other pods, this is why nothing replaces them.
		return 0
	case !s.hasReason() && isPod:
		return 5
	case !s.hasReason():
		return 6
	case isPod && pod.DeletionTimestamp == nil && !api.IsPodTerminal(pod):
		return 1
	case s.root.Kind == reports.CauseQuota:
		return 2
	case isPod:
		return 3
	}
	return 4
}

// toleration returns the seconds after which a pod is evicted from a node that cannot be reached, or 0 if it never is or has been.
func toleration(pod *corev1.Pod) int64 {
	for _, t := range pod.Spec.Tolerations {
		if t.Key == corev1.TaintNodeUnreachable && pod.DeletionTimestamp == nil {
			return api.Deref(t.TolerationSeconds, 0)
		}
	}
	return 0
}

// sequel says why a pod on a lost node has not been replaced, or returns "".
func (s *suspect) sequel() string {
	if s.tolerates <= 0 || s.reason != reasonNodeDown && s.reason != reasonNodeNotReady {
		return ""
	}
	return "it is not evicted until the node has been NotReady for " + layout.Moment(float64(s.tolerates)) + " (tolerationSeconds)"
}

// owners returns an object followed by its controllers, as far as they exist.
func (e *Exhibits) owners(o api.Object) []reports.Ref {
	all := []reports.Ref{refs.Of(o)}
	for owner := api.ControllerOf(api.Meta(o)); owner != nil && len(all) < maxOwners; owner = api.ControllerOf(api.Meta(o)) {
		resource := api.ForKind(owner.APIVersion, owner.Kind)
		if resource == nil || !resource.Namespaced {
			break
		}
		var exists bool
		if o, exists = e.Store.Get(resource, api.Key(o.GetNamespace(), owner.Name)); !exists {
			break
		}
		all = append(all, refs.Of(o))
	}
	return all
}

// belongsTo reports whether the suspect is one of the objects, or is controlled by one.
func (s *suspect) belongsTo(objects []reports.Ref) bool {
	return slices.ContainsFunc(s.owners, func(o reports.Ref) bool { return slices.Contains(objects, o) })
}

// Reasons that package convergence gives, and that need other words here.
const (
	reasonNodeDown     reports.Reason = "NodeDown"
	reasonNodeNotReady reports.Reason = "NodeNotReady"
	reasonTerminating  reports.Reason = "Terminating"
)

// hasReason reports whether more is known than that the object is not ready yet.
func (s *suspect) hasReason() bool {
	return !slices.Contains([]reports.Reason{"NotReady", "NotScheduled", "Unobserved", "PodsMissing"}, s.reason)
}

// state describes the suspect in one sentence. others is the number of further objects in the same state.
func (s *suspect) state(others int, redact func(string) string) string {
	name := nameOf(s.owners[0])
	if others > 0 {
		name += " and " + strconv.Itoa(others) + " more"
	}
	was, node := " was", " on node "+s.node+", which was"
	if others > 0 {
		was, node = " were", " each on a node that was"
	}
	switch {
	case s.reason == reasonNodeDown:
		return name + was + node + " down"
	case s.reason == reasonNodeNotReady:
		return name + was + node + " marked NotReady"
	case s.reason == reasonTerminating && s.node != "":
		return name + was + " being deleted"
	}
	return name + ": " + firstSentence(redact(s.message))
}

// nameOf returns the name of an object as findings and parts have it.
func nameOf(o reports.Ref) string {
	return strings.ToLower(o.Kind) + " " + api.Key(o.Namespace, o.Name)
}

// firstSentence shortens a message for display.
func firstSentence(text string) string {
	text, _, _ = strings.Cut(text, "\n")
	text, _, _ = strings.Cut(text, ". ")
	return strings.TrimSuffix(text, ".")
}
