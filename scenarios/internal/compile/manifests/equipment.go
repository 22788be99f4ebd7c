package manifests

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/needs"
	"github.com/fauxkube/fauxkube/scenarios/kubectl"
)

// This file has the nodes and drivers that the old version shows the user's cluster to have, without a run.

func (k *known) addDrivers(old deployment) {
	for _, o := range objectsIn(old.in.all()) {
		pv, ok := o.(*corev1.PersistentVolume)
		if !ok || pv.Spec.CSI == nil {
			continue
		}
		name := pv.Spec.CSI.Driver
		if !volume.TraitsOf(name).Known && len(name) <= longestDriverName && len(validation.IsDNS1123Subdomain(name)) == 0 {
			k.drivers = appendNew(k.drivers, name)
		}
	}
}

// addLargeNodes reports whether it has added any.
func (k *known) addLargeNodes(old deployment) bool {
	if !old.scenario.DefaultNodes || len(k.large) > 0 {
		return false
	}
	for _, n := range old.in.needs(old.scenario).LargeNodes() {
		k.existing = append(k.existing, reports.Missing{Object: refOf(n.Objects()[0]), NeededBy: n.Users, Stubs: reports.Stubs(n.Stubs())})
		k.large = append(k.large, n.Users...)
	}
	return len(k.large) > 0
}

// onLargeNodes lets the workloads of variant.large use their nodes. Other pods stay away, so that their verdicts do not change.
func (r *reader) onLargeNodes(objects []kubectl.Manifest) []kubectl.Manifest {
	for i, m := range objects {
		if m.Object() == nil || !slices.Contains(r.variant.large, refOf(m.Object())) {
			continue
		}
		edited, err := m.Edited(tolerateLargeNodes)
		if err != nil {
			r.problems = append(r.problems, err)
			continue
		}
		objects[i] = edited
	}
	return objects
}

func tolerateLargeNodes(document map[string]any) {
	outer := fields(document).at("spec")
	for _, spec := range []fields{outer, outer.at("template", "spec"), outer.at("jobTemplate", "spec", "template", "spec")} {
		if spec["containers"] != nil {
			tolerations, _ := spec["tolerations"].([]any)
			spec["tolerations"] = append(tolerations, map[string]any{"key": needs.LargeKey, "operator": "Exists"})
		}
	}
}
