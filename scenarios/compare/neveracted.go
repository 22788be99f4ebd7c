package compare

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/sim"
)

// This file finds the parts of a candidate that had no effect. A profile had none if no pod asked for it. For a plugin or a setting, the
// run with the first seed is repeated without it.

// maxAblations is the largest number of plugins and settings of a candidate for which a run is repeated.
const maxAblations = 8

// placements observes which profiles pods ask for, and where they are bound.
type placements struct {
	profiles map[string]bool
	// sum is a sum of hashes, so that it does not depend on the order of the bindings.
	sum     uint64
	evicted int
	lost    losses
	// claimsWaited is true if the scheduler found no node for a pod with ResourceClaims.
	claimsWaited bool
}

var claimsNotQueued = reports.Note{
	Kind: reports.Skipped, Code: "claims-not-queued",
	Message: "the order of the queue does not apply to jobs that wait for ResourceClaims, because it does not count DRA devices: request nvidia.com/gpu instead",
}

func waitsWithClaims(pod *corev1.Pod) bool {
	return len(pod.Spec.ResourceClaims) > 0 &&
		slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Reason == corev1.PodReasonUnschedulable })
}

func (p *placements) commit(c cluster.Commit) {
	for i := range c.Changes {
		change := &c.Changes[i]
		p.lost.observe(change)
		pod, _ := change.New.(*corev1.Pod)
		if change.Resource != api.Pods || pod == nil {
			continue
		}
		old, _ := change.Old.(*corev1.Pod)
		if isEvicted(pod) && old != nil && !isEvicted(old) {
			p.evicted++
		}
		switch {
		case pod.Spec.NodeName == "":
			p.profiles[pod.Spec.SchedulerName] = true
			p.claimsWaited = p.claimsWaited || waitsWithClaims(pod)
		case old != nil && old.Spec.NodeName == "":
			name := pod.Name
			if pod.GenerateName != "" { // The rest is random.
				name = pod.GenerateName
			}
			p.sum += sim.HashString(pod.Namespace + "/" + name + " " + pod.Spec.NodeName)
		}
	}
}

func (p *placements) String() string { return fmt.Sprintf("%016x", p.sum) }

func neverActed(subject, format string, args ...any) reports.Note {
	return reports.Note{Kind: reports.Skipped, Code: comparison.CodeNeverActed, Subject: subject, Message: fmt.Sprintf(format, args...)}
}

// unusedProfiles names the profiles of a scheduler for which no pod asked.
func unusedProfiles(candidate *resolved, seed uint64, used map[string]bool) (notes []reports.Note) {
	_, chosen := splitProfile(candidate.name)
	for _, name := range candidate.config.SchedulerNames() {
		switch {
		case used[name], name == chosen:
		case name == scheduler.DefaultName:
			notes = append(notes, neverActed(name, "no pod used the profile %s with seed %d: it schedules the pods that have no schedulerName and no nodeName", name, seed))
		default:
			notes = append(notes, neverActed(name, "no pod used the profile %q with seed %d: %s", name, seed, howToChoose(candidate.name, name)))
		}
	}
	return notes
}

// ablate returns a note that names the parts of a candidate without which its run is the same. same repeats the run without the i-th part.
func ablate(seed uint64, parts []string, same func(i int) (bool, error)) ([]reports.Note, error) {
	if len(parts) > maxAblations {
		return []reports.Note{{Kind: reports.Skipped, Code: codeEffectNotChecked, Message: fmt.Sprintf(
			"its %d plugins and settings were not checked for an effect: at most %d are, because each takes another run", len(parts), maxAblations)}}, nil
	}
	var idle []string
	for i, part := range parts {
		equal, err := same(i)
		if err != nil {
			return nil, err
		}
		if equal {
			idle = append(idle, part)
		}
	}
	if len(idle) == 0 {
		return nil, nil
	}
	list := strings.Join(idle, ", ")
	return []reports.Note{neverActed(list, "with seed %d, leaving out any one of these settings changes nothing: %s. "+
		"Give them values other than the defaults, and use a scenario with pods or nodes to which they apply", seed, list)}, nil
}

const codeEffectNotChecked reports.Code = "effect-not-checked"

// idleElements names the plugins and settings of a user's scheduler that had no effect on a run.
func (s *Clusters) idleElements(ctx context.Context, c Cell, candidate *resolved, run *comparison.Run, used map[string]bool) ([]reports.Note, error) {
	_, isDefined := s.options.Defined[candidate.name]
	if _, isBuiltIn := builtIn[candidate.name]; isBuiltIn || isDefined {
		return nil, nil
	}
	elements := slices.DeleteFunc(candidate.source.elements(), func(e element) bool { return e.profile != "" && !used[e.profile] })
	var names []string
	for _, e := range elements {
		if names = append(names, e.name); e.profile != "" && e.profile != scheduler.DefaultName {
			names[len(names)-1] += " of profile " + e.profile
		}
	}
	return ablate(c.Seed, names, func(i int) (bool, error) {
		without := candidate.without(elements[i], s.options.Ties)
		if without == nil {
			return false, nil
		}
		other, _, err := s.measure(ctx, c, without, nil)
		return other.Placements == run.Placements && (!elements[i].timing || other.SameMeasures(run)), err
	})
}

// without returns the scheduler without an element, or nil if the rest of the configuration needs it.
func (r *resolved) without(e element, ties string) *resolved {
	edited, err := r.source.edit(func(file *schedulerFile) error { e.remove(file); return nil })
	if err != nil {
		return nil
	}
	without, err := edited.resolve(r.name, ties)
	if err != nil {
		return nil
	}
	return without
}

// idleSettings names the settings of an autoscaler that had no effect on a run.
func (s *autoscalers) idleSettings(ctx context.Context, c Cell, v variant, run *comparison.Run) ([]reports.Note, error) {
	var names []string
	for _, setting := range v.changed {
		names = append(names, setting.Name+"="+setting.Value)
	}
	return ablate(c.Seed, names, func(i int) (bool, error) {
		without := v
		without.changed = slices.Delete(slices.Clone(v.changed), i, i+1)
		if scenario, err := without.apply(s.scenario(c.Scenario)); err == nil { // Otherwise another setting needs this one.
			other, _, err := s.measure(ctx, c, scenario)
			return other.Placements == run.Placements && other.SameMeasures(run), err
		}
		return false, nil
	})
}
