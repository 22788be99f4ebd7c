package judges

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/cluster/kinds"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// isHandledKind reports whether a real controller has read or written objects of a custom resource.
func (i *Inactive) isHandledKind(r *api.Resource) bool {
	return slices.ContainsFunc(i.cluster.Containers().ControllerActivities(), func(a *containers.ControllerActivity) bool {
		return slices.Contains(a.Handles(), r)
	})
}

// codeOnlyExpectations is the code of the note about objects whose state the run cannot judge.
const codeOnlyExpectations reports.Code = "state-not-judged"

// SetReadiness gives the review the rules of spec.readyWhen.
func (i *Inactive) SetReadiness(rules Readiness) { i.readiness = rules }

// unjudged returns notes about the kinds that a real controller handles and whose status does not say whether they are ready, and about
// rules that have judged nothing.
func (i *Inactive) unjudged() (notes []reports.Note) {
	unused := slices.Clone(i.readiness)
	for _, r := range i.store.Resources() {
		if !r.Custom || !i.isHandledKind(r) {
			continue
		}
		unused = slices.DeleteFunc(unused, func(rule ReadyRule) bool { return rule.IsFor(r) })
		objects := i.store.List(r, "", nil)
		notes = append(notes, degraded(r, objects)...)
		if n := slices.IndexFunc(objects, i.isUnjudged); n >= 0 {
			notes = append(notes, notJudged(r, objects[n].(*api.Custom)))
		}
	}
	for _, rule := range unused {
		notes = append(notes, reports.Note{
			Kind: reports.Skipped, Code: "ready-rule-unused", Subject: rule.Resource.Kind,
			Message: "the rule for the readiness of " + rule.Resource.Kind + " has judged nothing: no real controller handles that kind",
		})
	}
	return notes
}

func (i *Inactive) isUnjudged(o api.Object) bool {
	_, judged := i.readiness.State(o.(*api.Custom))
	return !judged && i.cluster.Containers().IsHandled(o)
}

// notJudged shows how to state the readiness of a kind, with a field that one of its objects has.
func notJudged(r *api.Resource, o *api.Custom) reports.Note {
	text := "the readiness of " + r.Kind + " was not judged: " + api.KeyOf(o) + " has no condition Ready"
	field, value := phaseOf(o)
	if field != "" {
		text += fmt.Sprintf(", and its status.%s is %.80q", field, value)
	}
	const remedy = `; state it in spec.readyWhen, or with --ready-when '%s=self.status.%s == "VALUE"'`
	text += fmt.Sprintf(remedy, r.Kind, cmp.Or(field, "FIELD"))
	n := reports.Note{Kind: reports.Skipped, Code: codeOnlyExpectations, Subject: r.Kind, Message: text}
	if !r.HasStatus && o.Fields["status"] == nil { // Such a kind only configures its controller.
		n.Class = reports.ClassAssumption
	}
	return n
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
	registered := i.cluster.Containers().RegisteredControllers()
	if len(registered) == 0 || !api.ResourceOf(o).Custom || reason != kinds.Inactive(o) {
		return ""
	}
	switch {
	case len(i.cluster.Containers().ControllerActivities()) == 0:
		return "no controller handles it: no container has started with the image of a real controller (" + strings.Join(registered, ", ") + ")"
	case i.cluster.Containers().IsHandled(o):
		return "no controller handles it: the one for its kind has not listed or watched it since it was created"
	case i.isHandledKind(api.ResourceOf(o).Stored()):
		return "no controller handles it: the one for its kind looks only at other namespaces, labels or fields"
	}
	return "no controller handles it: none has read or written its kind; --accept-inactive " + api.ResourceOf(o).Kind + " accepts that"
}
