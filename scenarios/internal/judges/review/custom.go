package review

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kinds"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/reasons"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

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
			_, judged := reasons.CustomState(o.(*api.Custom))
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
				text := refs.Title(refs.To(r, api.KeyOf(o))) + " ended with Degraded=True"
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
