package versions

import (
	"errors"
	"fmt"
	"maps"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

const (
	// BetaGangs is the first version in which GenericWorkload includes the gate GangScheduling, and PodGroups are BetaPodGroups.
	BetaGangs Minor = 37
	// BetaPodGroups is their API version.
	BetaPodGroups = "scheduling.k8s.io/v1beta1"
)

// IsBetaPodGroup reports whether a document is a PodGroup for a cluster that has them in BetaPodGroups.
func (m Minor) IsBetaPodGroup(document map[string]any) bool {
	apiVersion, _ := document["apiVersion"].(string)
	kind, _ := document["kind"].(string)
	return m >= BetaGangs && (&api.ErrNotServed{APIVersion: apiVersion, Kind: kind}).Served() == api.PodGroups
}

// ConvertPodGroup returns a copy of a PodGroup of BetaPodGroups in the version that the simulated cluster serves. It refuses other
// versions, and the fields for the preemption of whole groups.
func (m Minor) ConvertPodGroup(document map[string]any) (map[string]any, error) {
	if written := document["apiVersion"]; written != BetaPodGroups {
		return nil, fmt.Errorf("a PodGroup of %v cannot be used with Kubernetes %s: write it as %s", written, m, BetaPodGroups)
	}
	converted := maps.Clone(document)
	converted["apiVersion"] = api.PodGroups.APIVersion()
	spec, ok := document["spec"].(map[string]any)
	if !ok {
		return converted, nil
	}
	for _, name := range []string{"priority", "priorityClassName"} {
		if value := spec[name]; value != nil && value != "" {
			return nil, fmt.Errorf("spec.%s of a PodGroup is not simulated", name)
		}
	}
	if mode, _ := spec["disruptionMode"].(map[string]any); spec["disruptionMode"] != nil && (len(mode) != 1 || mode["single"] == nil) {
		return nil, errors.New("spec.disruptionMode of a PodGroup is not simulated, except for {single: {}}")
	}
	if spec["podGroupTemplateRef"] != nil {
		return nil, fmt.Errorf("unknown field %q: in %s it is workloadRef", "spec.podGroupTemplateRef", BetaPodGroups)
	}
	spec = maps.Clone(spec)
	dropBetaFields(spec)
	converted["spec"] = spec
	return converted, nil
}

// dropBetaFields removes what the spec of a PodGroup cannot hold in v1.36. Workloads are not served, and upstream drops the last two fields
// too, because their gates are off.
func dropBetaFields(spec map[string]any) {
	for _, name := range []string{"disruptionMode", "workloadRef", "preemptionPolicy", "parentCompositePodGroupName"} {
		delete(spec, name)
	}
}

// gangNotes says how the simulated gangs differ from those of a version.
func gangNotes(m Minor, in Input) []reports.Note {
	var groups []reports.Ref
	for _, o := range in.Objects {
		if m >= BetaGangs && api.ResourceOf(o) == api.PodGroups {
			groups = append(groups, refs.Of(o))
		}
	}
	if len(groups) == 0 {
		return nil
	}
	return []reports.Note{{Kind: reports.Skipped, Code: CodeGate, Subject: api.PodGroups.Gate, Objects: refs.Distinct(groups),
		Message: fmt.Sprintf("PodGroups are simulated as in %s, although in %s they preempt as a whole, "+
			"must have the priority of their pods, can change minCount, and report the condition PodGroupInitiallyScheduled", Modelled, m)}}
}
