// Package operators recognises custom objects that stand for workloads. No simulated controller creates their pods, so a run that
// leaves such an object out, or accepts it, says nothing about the application. Messages therefore recommend no flag for them.
package operators

import (
	"fmt"
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
)

// Advice is what a message says about such an object.
const Advice = "the pods that it would create cannot be tested; give their workloads instead"

// NoWorkloadLeft is the error for an input whose only workloads are such objects, which are left out.
func NoWorkloadLeft(kind string) error {
	return fmt.Errorf("no workload is left to test: the controller of %s is not simulated; give the workloads that it would create", kind)
}

// Reason is that of a finding about such an object.
const Reason reports.Reason = "CreatesPods"

// installers are well-known kinds that stand for workloads without containing a pod template.
var installers = []string{
	"Application.argoproj.io", "ApplicationSet.argoproj.io", "Rollout.argoproj.io", "HelmRelease.helm.toolkit.fluxcd.io",
	"Kustomization.kustomize.toolkit.fluxcd.io", "HelmChart.helm.cattle.io",
}

// CreatesPods reports whether an object with these fields stands for a workload.
func CreatesPods(group, kind string, fields map[string]any) bool {
	return slices.Contains(installers, kind+"."+group) || hasContainers(fields)
}

// hasContainers reports whether a JSON value has a list of containers with images at any depth.
func hasContainers(value any) bool {
	switch v := value.(type) {
	case []any:
		return slices.ContainsFunc(v, hasContainers)
	case map[string]any:
		containers, _ := v["containers"].([]any)
		hasImage := func(item any) bool { container, _ := item.(map[string]any); return container["image"] != nil }
		return slices.ContainsFunc(containers, hasImage) || slices.ContainsFunc(slices.Sorted(maps.Keys(v)), func(key string) bool { return hasContainers(v[key]) })
	}
	return false
}
