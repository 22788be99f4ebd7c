package explain

import (
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/internal/health"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// suspect is an object that was not in its desired state when something failed.
type suspect struct {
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

const (
	// maxSuspects limits the objects that are kept of one moment, and maxOfFinding those of one finding.
	maxSuspects, maxOfFinding = 2000, 200
	// maxOwners ends a cycle of owner references.
	maxOwners = 8
)

// suspects returns the objects of the findings about objects that are not ready, with the owners and nodes that they have now.
func (e *Exhibits) suspects(findings []reports.Finding) (all []suspect) {
	for i := range findings {
		f := &findings[i]
		if f.Code != reports.CodeNotReady || len(all) >= maxSuspects {
			continue
		}
		for _, o := range e.existing(f.Objects, maxOfFinding) {
			s := suspect{owners: e.owners(o.object), workload: health.OwnerOf(e.Store, o.object).Ref, reason: f.Reason, message: f.Message}
			if pod, ok := o.object.(*corev1.Pod); ok {
				s.node, s.tolerates = pod.Spec.NodeName, toleration(pod)
			}
			//wording:allow The warning that follows says more, and the finding below it has the whole text.
			if warning, ok := strings.CutPrefix(f.Message, "is not ready, which it is when "+o.resource.ReadyWhen+"; "); ok {
				s.reason, s.message = "Warning", warning
			}
			all = append(all, s)
		}
	}
	return all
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
