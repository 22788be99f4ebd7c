package manifests

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/convergence"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/gitops"
)

// skippedUnits returns the units whose objects are unknown. The plan may be nil.
func (p *syncPlan) skippedUnits() []*gitops.Unit {
	if p == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(p.units), func(u *gitops.Unit) bool { return !u.Skipped })
}

// nothingLeft is the error for a plan that has skipped units and no workload.
func (p *syncPlan) nothingLeft() error {
	return p.skippedUnits()[0].Problem("", "it is skipped or suspended, and no workload is left to test: map a source with --source SOURCE=FOLDER")
}

// excuseSelectors accepts, with a warning, the new Services and budgets that select no known pods where a skipped source may have some.
func (in *inputs) excuseSelectors(s *format.Scenario, c *Cluster) {
	skipped := in.sync.skippedUnits()
	if len(skipped) == 0 {
		return
	}
	known := c.roots()
	for _, m := range in.all() {
		known = append(known, m.Object())
	}
	note := reports.Note{Kind: reports.Assumed, Code: gitops.CodeSkipped}
	var names []string
	for _, m := range in.lasting() {
		o := m.Object()
		selector, namespace := podsSelectedBy(o), o.GetNamespace()
		selects := func(w api.Object) bool {
			return w.GetNamespace() == namespace && convergence.SelectsPodsOf(selector, w)
		}
		if selector == nil || c.object(refOf(o)) != nil || slices.ContainsFunc(known, selects) ||
			!slices.ContainsFunc(skipped, func(u *gitops.Unit) bool { return u.MayDeployTo(namespace) }) {
			continue
		}
		s.Spec.AcceptUnready = append(slices.Clip(s.Spec.AcceptUnready), strings.ToLower(m.Resource().Kind)+"/"+api.KeyOf(o))
		note.Objects, names = append(note.Objects, refOf(o)), append(names, identity(m))
	}
	if len(names) > 0 {
		note.Subject = format.Abridge(names)
		note.Message = "not checked, because they are assumed to select the pods of a skipped source: " + note.Subject
		s.AddNote(note)
	}
}

// podsSelectedBy returns the selector of a Service or budget, or nil.
func podsSelectedBy(o api.Object) labels.Selector {
	switch o := o.(type) {
	case *corev1.Service:
		if len(o.Spec.Selector) > 0 {
			return labels.SelectorFromSet(o.Spec.Selector)
		}
	case *policyv1.PodDisruptionBudget:
		if selector, err := metav1.LabelSelectorAsSelector(o.Spec.Selector); err == nil && o.Spec.Selector != nil {
			return selector
		}
	}
	return nil
}
