package closeness

import (
	"reflect"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
)

// Unchanged returns a copy of a scenario that only plays its history. It also names what the scenario changes besides.
func Unchanged(s *format.Scenario) (unchanged *format.Scenario, changes []string) {
	spec, plain := &s.Spec, *s
	plain.Spec = format.Spec{
		Cluster:        described(&spec.Cluster),
		AcceptInactive: spec.AcceptInactive, AcceptUnready: spec.AcceptUnready, AllHeartbeats: spec.AllHeartbeats,
	}
	add := func(what string, isChanged bool) {
		if isChanged {
			changes = append(changes, what)
		}
	}
	add("further steps", slices.ContainsFunc(spec.Steps, func(step format.Step) bool {
		_, waits := step.Do.(steps.Wait)
		_, plays := step.Do.(steps.History)
		return !waits && !plays
	}))
	// A field that is added to the format later counts as a change, unless described keeps it.
	given, kept := reflect.ValueOf(spec.Cluster), reflect.ValueOf(plain.Spec.Cluster)
	for i := range given.NumField() {
		name, _, _ := strings.Cut(given.Type().Field(i).Tag.Get("json"), ",")
		add("spec.cluster."+name, !reflect.DeepEqual(given.Field(i).Interface(), kept.Field(i).Interface()))
	}
	add("spec.kubernetes", spec.Kubernetes != "")
	add("spec.startTime", !spec.StartTime.IsZero())
	add("spec.mode", spec.Mode == sim.Hunt.String())
	add("spec.rare", len(spec.Rare) > 0)
	add("spec.bugs", len(spec.Bugs) > 0)
	return &plain, changes
}

// described returns the fields that only add to a dump what it cannot say about the real cluster.
func described(c *format.ClusterSpec) format.ClusterSpec {
	kept := format.ClusterSpec{From: c.From, CostTable: c.CostTable, CSIDrivers: c.CSIDrivers, InstanceTypes: c.InstanceTypes}
	if c.Autoscaler == cluster.NoAutoscaler { // A replay has none anyway.
		kept.Autoscaler = c.Autoscaler
	}
	for _, p := range c.ImportedPools {
		if p.Price > 0 {
			kept.ImportedPools = append(kept.ImportedPools, format.ImportedPool{Name: p.Name, Price: p.Price, Line: p.Line})
		}
	}
	return kept
}
