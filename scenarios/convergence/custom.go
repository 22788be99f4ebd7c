package convergence

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kinds"
	"github.com/fauxkube/fauxkube/reports"
)

// A custom object that a real controller handles is judged by the two conventions that kstatus of sigs.k8s.io/cli-utils applies to kinds
// that it does not know: status.observedGeneration is the object's generation, and the condition Ready is true. An object that has
// neither is not judged.

// customState says why a custom object is not ready, and whether its status says anything about that.
func customState(o *api.Custom) (why cause, judged bool) {
	observed, hasObserved, _ := unstructured.NestedInt64(o.Fields, "status", "observedGeneration")
	hasObserved = hasObserved && api.ResourceOf(o).HasStatus // Without the subresource, each write of the status is a new generation.
	if hasObserved && observed < o.Generation {
		return causef("GenerationNotObserved", "its controller has not acted on the last change: status.observedGeneration is %d, and its generation %d", observed, o.Generation), true
	}
	value, _, _ := unstructured.NestedFieldNoCopy(o.Fields, "status", "conditions")
	conditions, _ := value.([]any)
	for _, item := range conditions {
		condition, _ := item.(map[string]any)
		text := func(field string) string { s, _ := condition[field].(string); return s }
		if text("type") != "Ready" {
			continue
		}
		if text("status") == string(corev1.ConditionTrue) {
			return cause{}, true
		}
		why := cause{reports.Reason(cmp.Or(text("reason"), string(reasonNotReady))), "its condition Ready is " + cmp.Or(text("status"), "empty")}
		for _, detail := range []string{text("reason"), text("message")} {
			if detail != "" {
				why.text += ": " + detail
			}
		}
		return why, true
	}
	return cause{}, hasObserved
}

// customReason says why an object that a real controller handles is not ready. It finds nothing for other objects.
func (t *Tracker) customReason(o api.Object) cause {
	custom, ok := o.(*api.Custom)
	if !ok || !t.cluster.IsHandled(o) {
		return cause{}
	}
	if t.baseline != nil {
		if original, ok := t.baseline.Original(o.GetUID()).(*api.Custom); ok {
			if why, _ := customState(original); why.found() || original.DeletionTimestamp != nil {
				return cause{} // It was no better in the real cluster.
			}
		}
	}
	if o.GetDeletionTimestamp() != nil {
		return cause{reasonTerminating, "is being deleted and does not go" + waitingFor(o)}
	}
	why, _ := customState(custom)
	return why
}

// refreshKind looks at the objects of a kind again, after a controller has begun to handle it.
func (t *Tracker) refreshKind(r *api.Resource) {
	before := len(t.unsettled)
	for _, o := range t.cluster.Store().List(r, "", nil) {
		t.note(objectKey{r, api.KeyOf(o)}, o)
	}
	t.compare(before)
}

// lastExit says why a container has ended last, if it runs a real controller.
func lastExit(c *cluster.Cluster, pod *corev1.Pod, container string) string {
	for _, s := range slices.Backward(c.ControllerStarts()) {
		if s.Pod != api.KeyOf(pod) || s.Container != container || s.Exit == nil {
			continue
		}
		if s.Exit.Failure != "" {
			return "; it " + s.Exit.Message
		}
		text := fmt.Sprintf("; it exited with code %d", s.Exit.Code)
		if s.Exit.Message != "" {
			text += ": " + s.Exit.Message
		}
		if strings.Contains(s.Exit.Message, "socket: operation not permitted") { //wording:allow It only adds advice.
			text += "; Fauxkube lets a controller open no socket, so switch its listeners off"
		}
		if strings.Contains(s.Exit.Message, "no such file or directory") { //wording:allow It only adds advice.
			text += "; in Fauxkube the container has only mounted files, and none of its image"
		}
		return text
	}
	return ""
}

// isHandledKind reports whether a real controller has read or written objects of a custom resource.
func (i *Inactive) isHandledKind(r *api.Resource) bool {
	return slices.ContainsFunc(i.cluster.ControllerActivities(), func(a *cluster.ControllerActivity) bool { return slices.Contains(a.Handles(), r) })
}

// codeOnlyExpectations is the code of the note about objects whose state the run cannot judge.
const codeOnlyExpectations reports.Code = "state-not-judged"

// unjudged returns a note about the kinds with objects that a real controller handles, and whose status does not say whether they are ready.
func (i *Inactive) unjudged() (notes []reports.Note) {
	var names []string
	for _, r := range i.store.Resources() {
		if r.Custom && i.isHandledKind(r) {
			notes = append(notes, degraded(r, i.store.List(r, "", nil))...)
		}
		if r.Custom && i.isHandledKind(r) && slices.ContainsFunc(i.store.List(r, "", nil), func(o api.Object) bool {
			_, judged := customState(o.(*api.Custom))
			return !judged && i.cluster.IsHandled(o)
		}) {
			names = append(names, r.Kind)
		}
	}
	if len(names) == 0 {
		return notes
	}
	slices.Sort(names)
	return append(notes, reports.Note{
		Kind: reports.Skipped, Code: codeOnlyExpectations,
		Message: "only expectations judge objects that ended without a condition Ready or status.observedGeneration: " + strings.Join(names, ", "),
	})
}

// degraded warns of the first object whose condition Degraded is true. That is no finding: the operator of kubebuilder's tutorial
// sets it after a harmless error too.
func degraded(r *api.Resource, objects []api.Object) []reports.Note {
	for _, o := range objects {
		value, _, _ := unstructured.NestedFieldNoCopy(o.(*api.Custom).Fields, "status", "conditions")
		conditions, _ := value.([]any)
		for _, item := range conditions {
			if c, _ := item.(map[string]any); c["type"] == "Degraded" && c["status"] == string(corev1.ConditionTrue) {
				text := objectName(r, o) + " ended with Degraded=True"
				for _, field := range []string{"reason", "message"} {
					if detail, _ := c[field].(string); detail != "" {
						text += ": " + detail
					}
				}
				return []reports.Note{{Kind: reports.Remark, Code: "ended-degraded", Subject: r.Kind, Message: text}}
			}
		}
	}
	return nil
}

// overlooked says why no real controller acts on a custom object. It returns "" if the program has none, or another reason applies.
func (i *Inactive) overlooked(o api.Object, reason string) string {
	registered := i.cluster.RegisteredControllers()
	if len(registered) == 0 || !api.ResourceOf(o).Custom || reason != kinds.Inactive(o) {
		return ""
	}
	switch {
	case len(i.cluster.ControllerActivities()) == 0:
		return "no controller handles it: no container has started with the image of a real controller (" + strings.Join(registered, ", ") + ")"
	case i.cluster.IsHandled(o):
		return "no controller handles it: the one for its kind has not listed or watched it since it was created"
	case i.isHandledKind(api.ResourceOf(o).Stored()):
		return "no controller handles it: the one for its kind looks only at other namespaces, labels or fields"
	}
	return "no controller handles it: none has read or written its kind; --accept-inactive " + api.ResourceOf(o).Kind + " accepts that"
}
