package scenarios

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// ExpandCharts replaces each helm step of a scenario by kubectl and wait steps that contain the rendered objects, so that runs, hunts and
// recordings need no helm. The step that writes the release's objects keeps the name. Steps that are after it also wait for the hooks.
func ExpandCharts(s *Scenario, render manifests.ChartRenderer) error {
	if !slices.ContainsFunc(s.Spec.Steps, func(step format.Step) bool { _, ok := step.Do.(steps.Helm); return ok }) {
		return nil
	}
	cluster, err := compose.ManifestCluster(s)
	if err != nil {
		return err
	}
	charts := &manifests.Charts{Scenario: s, Helm: render, Run: compose.Runner(cluster),
		Read: func(path string) ([]byte, error) { return folders.ReadFor(s, path) }}
	charts.Run.Minor = planning.MinorOf(s)
	var expanded, background []format.Step
	lastOf := map[string]string{}
	for i, step := range s.Spec.Steps {
		step.After.Step = cmp.Or(lastOf[step.After.Step], step.After.Step)
		step.Needs = slices.Clone(step.Needs)
		for n, name := range step.Needs {
			step.Needs[n] = cmp.Or(lastOf[name], name)
		}
		if _, ok := step.Do.(steps.Helm); !ok {
			expanded = append(expanded, step)
			continue
		}
		step.Name = cmp.Or(step.Name, fmt.Sprint("helm-", i+1))
		charts.HasEarlierSteps = len(expanded) > 0
		own, beside, err := expandChart(charts, step, expanded, background)
		if err != nil {
			field := fmt.Sprintf("spec.steps[%d].helm", i)
			return s.Relocate(&format.Error{File: s.File, Line: step.Line, Field: field, What: err.Error(), Cause: err})
		}
		expanded, background, lastOf[step.Name] = append(expanded, own...), append(background, beside...), own[len(own)-1].Name
	}
	s.Spec.Steps = slices.Concat(expanded, background)
	s.Source = format.Encode(s)
	return nil
}

func expandChart(charts *manifests.Charts, step format.Step, earlier, background []format.Step) (own, beside []format.Step, err error) {
	if step.MayFail || step.Disturbance || step.Undoes != "" {
		return nil, nil, errors.New("mayFail, disturbance and undoes are not valid with helm")
	}
	before := *charts.Scenario
	standIn := format.Step{Name: step.Name, At: step.At, HasAt: step.HasAt, After: step.After,
		Do: steps.Kubectl{Commands: format.Commands{"get namespaces"}}}
	standIn.Needs = step.Needs
	before.Spec.Steps, before.Spec.Expect, before.Spec.Measure = slices.Concat(earlier, []format.Step{standIn}, background), nil, nil
	p, err := planning.Compile(&before) // Only its kinds and objects matter. Mistakes are reported for the whole scenario.
	if p == nil {
		return nil, nil, err
	}
	lookup := func(ctx context.Context) ([]api.Object, error) { return objectsBefore(ctx, &before, step.Name) }
	if own, beside, err = charts.Steps(manifests.ChartStep(step.Do.(steps.Helm)), p.Resources, p.AddOns.Manifests, lookup); err != nil {
		return nil, nil, err
	}
	for i := range own {
		part := &own[i]
		_, isKubectl := part.Do.(steps.Kubectl)
		if part.Role == format.RoleApply {
			part.Name = step.Name
		} else {
			part.Name = step.Name + ": " + part.Name
		}
		if part.After.Step != "" {
			part.After.Step = step.Name + ": " + part.After.Step
		}
		part.Unit, part.Written = step.Unit, step.Written
		part.Line, part.Retry, part.Within, part.OutsideFaults = step.Line, step.Retry && isKubectl, cmp.Or(step.Within, part.Within), step.OutsideFaults
	}
	own[0].At, own[0].HasAt, own[0].After = step.At, step.HasAt, step.After
	own[0].Needs = step.Needs
	for i := range beside {
		beside[i].Name, beside[i].HasAt = step.Name+": "+beside[i].Name, beside[i].Manifest == "" // The waits begin at once.
	}
	return own, beside, nil
}

// objectsBefore returns the objects that exist when a step begins, with seed 1.
func objectsBefore(ctx context.Context, s *Scenario, step string) (all []api.Object, err error) {
	e, err := Start(s, Options{Seed: 1})
	if err != nil {
		return nil, err
	}
	defer e.Close()
	if err := e.RunUntil(ctx, beforeStep(e.byID[step], step)); err != nil {
		return nil, err
	}
	store, from := e.cluster.Store(), e.plan.Imported
	for _, r := range store.Resources() {
		for _, o := range store.List(r, "", nil) {
			if from == nil || from.Baseline.Named(refs.Of(o)) == nil {
				o = withoutAssigned(o)
			}
			if o != nil {
				all = append(all, o)
			}
		}
	}
	return all, nil
}

// withoutAssigned hides the volume names, addresses and node ports that charts copy, because other seeds assign others. It returns nil
// for a claim or volume: a chart would write an empty volume name, which cannot replace the real one.
func withoutAssigned(o api.Object) api.Object {
	switch o := o.(type) {
	case *corev1.PersistentVolumeClaim, *corev1.PersistentVolume:
		return nil
	case *corev1.Service:
		o = o.DeepCopy()
		if o.Spec.ClusterIP != corev1.ClusterIPNone {
			o.Spec.ClusterIP, o.Spec.ClusterIPs = "", nil
		}
		for i := range o.Spec.Ports {
			o.Spec.Ports[i].NodePort = 0
		}
		return o
	}
	return o
}
