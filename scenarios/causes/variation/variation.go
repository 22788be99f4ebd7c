// Package variation describes how an experiment differs from its scenario: steps that are left out, other manifests, and other settings.
//
// Manifests are changed after they were parsed, so it makes no difference whether they come from the scenario, a file, a kustomization or a
// chart. The scenario and its files stay as they are.
package variation

import (
	"fmt"
	"slices"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/sim"
)

// Variation is a set of changes. The zero value changes nothing.
type Variation struct {
	Skips []Skip
	// Instead are kubectl commands that run in place of a step that is left out.
	Instead  []string
	Rewrites []Rewrite
	// Settings change the fields that Settings returns.
	Settings []Edit
	// Sets change settings of components, in the form of --set.
	Sets []string
	// PodGroups schedules the members of replayed jobs together, even if their step says otherwise.
	PodGroups bool
	// Nudge chooses small delays for all steps. 0 delays none.
	Nudge int
	// SeedOffset is added to the seed.
	SeedOffset uint64
}

// Skip leaves out a step, or one of its kubectl commands.
type Skip struct {
	Step string
	// Command counts from 1. It is 0 for the whole step.
	Command int
}

// Rewrite changes the objects that commands read.
type Rewrite struct {
	// Apply must not modify its argument.
	Apply func([]kubectl.Manifest) ([]kubectl.Manifest, error)
	// Except are the IDs of steps that keep their objects.
	Except []string
}

// With returns the variation together with the changes of another one.
func (v Variation) With(other Variation) Variation {
	v.Skips = slices.Concat(v.Skips, other.Skips)
	v.Instead = slices.Concat(v.Instead, other.Instead)
	v.Rewrites = slices.Concat(v.Rewrites, other.Rewrites)
	v.Settings = slices.Concat(v.Settings, other.Settings)
	v.Sets, v.PodGroups = slices.Concat(v.Sets, other.Sets), v.PodGroups || other.PodGroups
	return v
}

// Without returns a variation in which no manifest has an object.
func Without(object reports.Ref) Variation {
	omit := func(all []kubectl.Manifest) ([]kubectl.Manifest, error) {
		return slices.DeleteFunc(slices.Clone(all), func(m kubectl.Manifest) bool { return refs.Of(m.Object()) == object }), nil
	}
	return Variation{Rewrites: []Rewrite{{Apply: omit}}}
}

// Editing returns a variation that edits each manifest of an object, except in some steps.
func Editing(object reports.Ref, e Edit, except ...string) Variation {
	edit := func(all []kubectl.Manifest) (_ []kubectl.Manifest, err error) {
		all = slices.Clone(all)
		for i, m := range all {
			if refs.Of(m.Object()) != object {
				continue
			}
			if all[i], err = m.Edited(e.Apply); err != nil {
				return nil, err
			}
		}
		return all, nil
	}
	return Variation{Rewrites: []Rewrite{{Apply: edit, Except: except}}}
}

// Command returns a command with the manifests of the variation, or nil if it has none left.
func (v Variation) Command(step string, c *kubectl.Command) (_ *kubectl.Command, err error) {
	objects := c.Manifests()
	if len(objects) == 0 || len(v.Rewrites) == 0 {
		return c, nil
	}
	for _, rewrite := range v.Rewrites {
		if slices.Contains(rewrite.Except, step) {
			continue
		}
		if objects, err = rewrite.Apply(objects); err != nil || len(objects) == 0 {
			return nil, err
		}
	}
	return c.WithManifests(objects), nil
}

// longestDelay is less than the period of any probe, and more than a write takes.
const longestDelay = 300 * time.Millisecond

// Delay returns how much later a step begins.
func (v Variation) Delay(step string) time.Duration {
	if v.Nudge == 0 {
		return 0
	}
	return time.Duration(sim.HashString(fmt.Sprint(v.Nudge, " delays ", step, " a little")) % uint64(longestDelay))
}

// settingsOf returns a scenario that has only the fields which describe the simulated world.
func settingsOf(s *format.Scenario) *format.Scenario {
	spec := format.Spec{Kubernetes: s.Spec.Kubernetes, Cluster: s.Spec.Cluster, Rare: s.Spec.Rare, Bugs: s.Spec.Bugs}
	return &format.Scenario{Metadata: format.Metadata{Name: "settings"}, Spec: spec}
}

// Settings returns the fields cluster, rare and bugs of a scenario's spec.
func Settings(s *format.Scenario) (Tree, error) {
	var settings Tree
	err := format.NodeOf(settingsOf(s).Spec).Decode(&settings)
	return settings, err
}

// Scenario returns a scenario with the settings of the variation.
func (v Variation) Scenario(s *format.Scenario) (*format.Scenario, error) {
	if len(v.Settings) == 0 && len(v.Sets) == 0 {
		return s, nil
	}
	settings, err := Settings(s)
	if err != nil {
		return nil, err
	}
	for _, e := range v.Settings {
		e.Apply(settings)
	}
	edited := settingsOf(s)
	edited.Spec.Cluster = format.ClusterSpec{} // Change would keep an equal cluster, which Set must not modify.
	if err := edited.Change(nil, func(spec *yaml.Node) error { return spec.Encode(settings) }); err != nil {
		return nil, err
	}
	for _, text := range v.Sets {
		if err := edited.Set(text); err != nil {
			return nil, err
		}
	}
	changed := *s
	changed.Spec.Cluster, changed.Spec.Rare, changed.Spec.Bugs = edited.Spec.Cluster, edited.Spec.Rare, edited.Spec.Bugs
	return &changed, nil
}
