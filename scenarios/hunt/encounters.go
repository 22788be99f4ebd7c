package hunt

import (
	"fmt"
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim/sorting"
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
	// draws has a function for each of its steps.
	draws []func(*drawnFault) fault.Spec
}

// followManagerWrites counts the writes of the controller manager by resource. It counts nothing for a model.
func followManagerWrites(run *scenarios.Execution) map[string]int {
	writes := map[string]int{api.Pods.Name: 0, api.Nodes.Name: 0}
	if cluster.ProgramOf(run.Cluster(), foreign.ControllerManager.Program()) == nil {
		return writes
	}
	run.Cluster().Store().OnCommit(func(c cluster.Commit) {
		if c.Author == nil || c.Author.User == nil || c.Author.User.Candidate == "" || c.Author.User.Name == "system:kube-scheduler" {
			return
		}
		for i := range c.Changes {
			change := &c.Changes[i]
			if r := change.Resource; !change.IsRoutine() && !r.Custom && r != api.ServiceAccounts && r != api.ConfigMaps { // Of namespaces.
				writes[r.Name]++
			}
		}
	})
	return writes
}

// planEncounters lists the encounters of each real program. writes is the result of followManagerWrites.
func (g *Ground) planEncounters(writes map[string]int) {
	for _, c := range g.replaced {
		written := sorting.Sorted(slices.Values(slices.Sorted(maps.Keys(writes))), func(a, b string) int { return writes[b] - writes[a] })
		watched := written
		if c == foreign.Scheduler {
			written, watched = []string{api.Pods.Name}, []string{api.Pods.Name, api.Nodes.Name}
			if slices.Contains(g.changing, api.PersistentVolumeClaims.Name) {
				watched = append(watched, api.PersistentVolumeClaims.Name)
			}
		}
		var all []encounter
		for _, f := range faultsOfProgram(c, watched, written) {
			for _, change := range g.clusterChanges() {
				all = append(all, encounter{change, f})
			}
		}
		g.encounters = append(g.encounters, all)
	}
}

// faultsOfProgram returns the faults of a program. Watches are frozen one at a time, so that the program's views do not fit together.
func faultsOfProgram(c foreign.Component, watched, written []string) []programFault {
	var frozen []programFault
	for _, resource := range watched {
		frozen = append(frozen, programFault{"frozen watch", steps(heldWatch(c, "freeze", resource))})
	}
	refused, lost := programFault{name: refusedWrite}, programFault{name: lostAnswer}
	for _, resource := range written {
		refused.draws = append(refused.draws, failedWrite(c, "refuse-write", resource))
		lost.draws = append(lost.draws, failedWrite(c, "lose-answer", resource))
	}
	gap := programFault{"unseen changes", steps(heldWatch(c, "coalesce"))}
	crash := programFault{"crash between writes", steps(func(f *drawnFault) fault.Spec {
		return &fault.ControlPlaneChaos{Action: "restart", Component: string(c), AfterWrites: 1 + f.below("writes", nearWrites/2)}
	})}
	return interleave([]programFault{gap, refused, crash, lost}, frozen)
}

func steps(draws ...func(*drawnFault) fault.Spec) []func(*drawnFault) fault.Spec { return draws }

func heldWatch(c foreign.Component, action string, resources ...string) func(*drawnFault) fault.Spec {
	return func(f *drawnFault) fault.Spec {
		w := &fault.WatchChaos{Action: action, Component: string(c), Mode: "all", Resources: resources, Duration: f.lasts}
		if action == "coalesce" {
			w.Delay = f.lasts
		}
		return w
	}
}

func failedWrite(c foreign.Component, action, resource string) func(*drawnFault) fault.Spec {
	return func(f *drawnFault) fault.Spec {
		return &fault.ControllerChaos{
			Action: action, Image: c.Program(), Resources: []string{resource}, AfterWrites: 1 + f.below("writes", 2), Duration: f.lasts,
		}
	}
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
	for i, draw := range e.fault.draws {
		k := &faultKind{name: e.fault.name, hits: onControlPlane, shortest: lasts, longest: lasts, draw: draw}
		p.place(l, move{kind: kind{fault: k}, draws: d.of(fmt.Sprint(i)), at: max(e.change.at-second, 0), lasts: lasts})
	}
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

// programNotes names the real programs of the control plane, and says how many encounters were tried.
func (h *Hunt) programNotes() (notes []reports.Note) {
	g := h.ground
	for i := range g.programs {
		notes = append(notes, g.programs[i].Note())
	}
	if first, _ := g.encounterAt(1); first == nil {
		return notes
	}
	total, tried, seeds := len(slices.Concat(g.encounters...)), 0, uint64(0)
	for seen := 0; seen < total; {
		seeds++
		if e, round := g.encounterAt(seeds); e != nil && round == 0 {
			if seen++; h.known[id{Seed: seeds}] {
				tried++
			}
		}
	}
	text := fmt.Sprintf("tried %d of %d pairs of a change and a fault of the real programs", tried, total)
	if tried < total {
		return append(notes, skipped("aimed-faults", "control plane", "%s; --seeds 1-%d tries all", text, seeds))
	}
	return append(notes, reports.Note{Kind: reports.Remark, Code: "aimed-faults", Subject: "control plane", Message: text})
}
