package hunt

import (
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// A hunt in real programs of the control plane lets each change of the cluster meet each fault of such a program. A trial has only one
// encounter, because a later change or restart would repair most of what went wrong. When all have been tried, they come again with other
// details.

// encounter is a change, with a fault that begins just before it.
type encounter struct {
	change clusterChange
	fault  programFault
}

// programFault is a fault of a real program. name is that of the faultKind that has the same effect.
type programFault struct {
	name string
	// resource is the one whose watch it hits, if any.
	resource string
	draw     func(*drawnFault) fault.Spec
}

const unseenChanges = "unseen changes"

// planEncounters lists the encounters of each real program.
func (g *Ground) planEncounters(writes managerWrites) {
	for _, c := range g.replaced {
		watched := slices.Sorted(maps.Keys(writes))
		slices.SortStableFunc(watched, func(a, b string) int { return len(writes[b]) - len(writes[a]) })
		if c == foreign.Scheduler {
			watched = []string{api.Pods.Name, api.Nodes.Name}
			if slices.Contains(g.changing, api.PersistentVolumeClaims.Name) {
				watched = append(watched, api.PersistentVolumeClaims.Name)
			}
		}
		var all []encounter
		for _, f := range faultsOfProgram(c, watched) {
			for _, change := range g.clusterChanges() {
				isUnrelated := f.resource != "" && change.kind == (kind{}) && !writes.during(f.resource, span{change.at, change.until})
				if !isUnrelated || c == foreign.Scheduler {
					all = append(all, encounter{change, f})
				}
			}
		}
		g.encounters = append(g.encounters, all)
	}
}

// faultsOfProgram returns the faults of a program. One watch at a time has a gap, so that the program's views do not fit together.
func faultsOfProgram(c foreign.Component, watched []string) []programFault {
	var gaps []programFault
	for _, resource := range watched {
		gaps = append(gaps, programFault{unseenChanges, resource, func(f *drawnFault) fault.Spec {
			return &fault.WatchChaos{
				Action: "coalesce", Component: string(c), Mode: "all", Resources: []string{resource}, Delay: f.lasts, Duration: f.lasts,
			}
		}})
	}
	ofWrites := func(name, action string, percent int) programFault {
		return programFault{name: name, draw: func(f *drawnFault) fault.Spec {
			return &fault.ControllerChaos{Action: action, Image: c.Program(), Percent: percent, Duration: f.lasts}
		}}
	}
	return interleave([]programFault{
		ofWrites(refusedWrite, "refuse-write", 50),
		ofWrites(lostAnswer, "lose-answer", 30),
		ofWrites(killedAfterWrite, "kill-after-write", 20),
	}, gaps)
}

// encounterEvery is the distance between seeds without an encounter. With two programs, it is also that between the scheduler's encounters.
const encounterEvery = 5

// encounterAt returns the encounter of a seed, or nil. round counts how often it has come before.
func (g *Ground) encounterAt(seed uint64) (e *encounter, round uint64) {
	isRestricted := len(g.scenario.Spec.Hunt.Faults) > 0 || g.controllers != nil || g.faultsInPause || g.sparesHosts()
	if len(g.encounters) == 0 || isRestricted || seed%encounterEvery == 0 {
		return nil, 0
	}
	all, n := g.encounters[0], seed-seed/encounterEvery
	switch {
	case len(g.encounters) == 1:
	case n%encounterEvery == 0:
		all, n = g.encounters[1], n/encounterEvery
	default:
		n -= n / encounterEvery
	}
	if len(all) == 0 {
		return nil, 0
	}
	return &all[(n-1)%uint64(len(all))], (n - 1) / uint64(len(all))
}

// usualEncounter is for how long the fault lasts in the first round. Most changes are over by then.
const usualEncounter = 2 * minute

// encounterPlan returns the plan of a seed with an encounter, or nil if it has none or the hunt leaves it out.
func (g *Ground) encounterPlan(seed uint64, b Budget, d draws) *plan {
	e, round := g.encounterAt(seed)
	if e == nil || g.excludes(e.fault.name) {
		return nil
	}
	p, l, lasts := &plan{luck: g.surveyLuck(), window: g.window(), isEncounter: true}, newLedger(g, b), usualEncounter
	if round > 0 { // After five minutes, controllers give up waiting for what they have created.
		lasts = pick(d, "lasts", 5*second, 20*second, usualEncounter, 7*minute)
		if !e.change.needsSurvey {
			p.luck = luck{seed: seed}
		}
	}
	k := &faultKind{name: e.fault.name, hits: onControlPlane, shortest: lasts, longest: lasts, draw: e.fault.draw}
	p.place(l, move{kind: kind{fault: k}, draws: d.of("fault"), at: max(e.change.at+e.change.lead-second, 0), lasts: lasts})
	if !e.change.place(p, l, d.of("change")) {
		return nil
	}
	for _, i := range p.items {
		p.window = max(p.window, i.when.to+second)
	}
	return p
}

// addressesFollow is how long a Service's addresses may stay wrong after an encounter. They depend only on the controller manager.
const addressesFollow = 2 * minute

// patienceFor returns how much longer a step may take in a trial. usual applies to all steps but the checks of addresses.
func (p *plan) patienceFor(step *format.Step, usual format.Duration) format.Duration {
	if wait, waits := step.Do.(scenarios.Wait); waits && p.isEncounter && serviceCheckedBy(string(wait)) != "" {
		return format.Duration(addressesFollow)
	}
	return usual
}
