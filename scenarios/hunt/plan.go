package hunt

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges/serving"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/rare"
)

const (
	// shortestWindow is for how long there are faults at least, longestWindow at most unless the scenario's steps take longer.
	shortestWindow, longestWindow = 3 * minute, 15 * minute
	// afterSteps is for how long faults go on after the scenario's last step.
	afterSteps = minute
	// convergence is how long it may take after the last fault until everything is as desired: a pod on a dead node is replaced after
	// five minutes, and a restarted container can wait for as long.
	convergence = 20 * minute
	// mostFaults and mostOperations are how many a plan has at most.
	mostFaults, mostOperations = 8, 4
	// beyondPercent is the share of plans that go beyond the budget.
	beyondPercent = 10
	// duringPercent is the share of faults that come when an operation begins: that is when components have something to get wrong.
	duringPercent = 70
)

// rarePercent is the share of plans with each rare event.
const rarePercent = 15

// plan is what a seed adds to the scenario.
type plan struct {
	luck
	steps []format.Step
	items []item
	// moves are those from which the items were made.
	moves []move
	// faults are those of the steps, by name.
	faults map[string]fault.Spec
	// window is the time in which there are faults.
	window time.Duration
	// ends is when the last fault ends, which can be after the window.
	ends time.Duration
	// busy are the times at which the scenario's steps and the operations begin.
	busy []time.Duration
	// beyond says how the plan exceeds the budget; "" if it does not.
	beyond string
	// nodes are those with an operation, with whether it deletes them.
	nodes map[string]bool
	// operated has the node of each such operation, by its first step.
	operated map[string]string
	// isLearned says that the plan was made from what earlier runs have shown.
	isLearned bool
	// isEncounter says that it has only one change, and one fault of a real program of the control plane.
	isEncounter bool
}

// isAimed reports whether the plan counts on the places of pods and the times of changes in an earlier run.
func (p *plan) isAimed() bool { return p.isLearned || p.likeSurvey }

// item is a fault or an operation of a plan.
type item struct {
	kind string
	// step is the name of its first step.
	step string
	// entry is what it takes from the budget.
	entry
}

// thenOf is how the name of a step ends that adds a second fault to the first.
const thenOf = "-then"

// has reports whether a step belongs to the item.
func (i *item) has(step format.Step) bool {
	return step.Name == i.step || isEndOf(i.step, step.Name) || step.Name == i.step+thenOf
}

// add enters a fault or an operation, and returns the name of its first step.
func (p *plan) add(g *Ground, kind string, takes entry) string {
	name := g.unusedName(fmt.Sprintf("%s-%d", inStepNames(kind), len(p.items)+1))
	p.items = append(p.items, item{kind, name, takes})
	return name
}

func inStepNames(kind string) string { return strings.ReplaceAll(strings.ToLower(kind), " ", "-") }

// keep leaves out all items but the given ones, which are within the budget.
func (p *plan) keep(items []item) {
	p.items, p.beyond = items, ""
	p.steps = slices.DeleteFunc(p.steps, func(step format.Step) bool {
		return !slices.ContainsFunc(items, func(i item) bool { return i.has(step) })
	})
}

// unusedName returns a name for an item that differs from those of the scenario's steps.
func (g *Ground) unusedName(name string) string {
	for slices.ContainsFunc(g.scenario.Spec.Steps, (&item{step: name}).has) {
		name = "hunt-" + name
	}
	return name
}

// window is the time in which there are faults.
func (g *Ground) window() time.Duration {
	return max((g.steps + afterSteps).Round(second), shortestWindow)
}

// longPercent is the share of plans whose faults go on for longestWindow. Some things take more than five minutes: pods leave a dead node,
// and controllers give up waiting.
const longPercent = 40

// plan returns the random plan of a seed.
func (g *Ground) plan(seed uint64, budget Budget) *plan {
	p := g.drawPlan(seed, budget)
	p.addNamed(g, budget, newDraws(seed, "named"))
	return p
}

// drawPlan draws faults and operations. Each plan leaves out about half of the kinds of faults and operations, which finds more than if all
// were always mixed.
func (g *Ground) drawPlan(seed uint64, budget Budget) *plan {
	d := newDraws(seed, "plan")
	if p := g.encounterPlan(seed, budget, d); p != nil {
		return p
	}
	p := &plan{luck: luck{seed: seed}, window: g.window(), busy: slices.Clone(g.began)}
	if d.chance("long", longPercent) {
		p.window = max(p.window, longestWindow)
	}
	if g.faultsInPause {
		p.limitToPause()
	}
	if p.disturbsOnlyControllers(g, seed, d) {
		return p
	}
	used := budget
	if d.chance("beyond", beyondPercent) {
		used = Budget{Nodes: max(len(g.nodes)+len(g.joining), 1), Hosts: len(g.hosts), Zones: 1}
	}
	l := newLedger(g, used)
	if !g.storeAlone {
		for _, e := range rare.Events() {
			if d.chance("rare "+e.Name, rarePercent) && !g.lacks(e.Name) {
				p.rare = append(p.rare, e.Name)
			}
		}
		for i := range d.below("operations", mostOperations+1) {
			p.addOperation(g, l, d.of(fmt.Sprintf("operation %d", i)))
		}
		p.settings = drawSettings(d)
	}
	switch {
	case len(g.scenario.Spec.Hunt.Faults) > 0:
		p.addChosenFaults(g, l, d)
	case g.application:
		p.addApplicationFaults(g, l, d)
	default:
		p.addClusterFaults(g, l, d)
	}
	if g.controllers != nil {
		p.addControllerFaults(g, d)
	}
	p.addFailpoints(g, l, d.of("failpoints"))
	if used != budget {
		p.beyond = l.exceeds(budget)
	}
	return p
}

// has reports whether a kind of fault can occur.
func (g *Ground) has(k *faultKind) bool {
	switch {
	case k.hits == onController:
		return g.controllers != nil && !g.excludes(k.name)
	case g.storeAlone && k.hits != onStore, g.sparesHosts() && k.hits != onApplication, g.excludes(k.name):
		return false
	case k.takes == aNode:
		return len(g.nodes)+len(g.joining) > 0
	case k.takes == allNodes:
		return len(g.nodes) > 0
	case k.takes == aZone:
		return len(g.zones) > 0
	}
	return true
}

func (p *plan) addFault(g *Ground, l *ledger, kinds []faultKind, d draws) {
	k := pick(d, "kind", kinds...)
	if k.shortest > p.window {
		return
	}
	lasts := time.Duration(0)
	if k.longest > 0 {
		lasts = d.lasting("lasts", k.shortest, min(k.longest, p.window))
	}
	at := d.between("at", 0, p.window-lasts)
	if len(p.busy) > 0 && d.chance("during", duringPercent) {
		// Shortly before an operation begins, or until a while after that.
		began := pick(d, "operation", p.busy...)
		at = min(d.between("close", max(began-min(lasts, 20*second), 0), began+10*second), p.window)
	}
	p.addFaultAt(g, l, &k, d, at, lasts)
}

// addFaultAt draws a victim for a fault, and places it.
func (p *plan) addFaultAt(g *Ground, l *ledger, k *faultKind, d draws, at, lasts time.Duration) bool {
	m := move{kind: kind{fault: k}, draws: d, at: at, lasts: lasts}
	switch k.takes {
	case aNode:
		nodes := g.nodesAt(at)
		if len(nodes) == 0 {
			return false
		}
		m.who = pick(d, "who", nodes...)
	case aZone:
		m.who = pick(d, "who", g.zoneNames()...)
	default:
		m.who = pick(d, "who", g.hosts...)
	}
	return p.place(l, m)
}

func (p *plan) inject(name string, at time.Duration, spec fault.Spec) {
	if p.faults == nil {
		p.faults = map[string]fault.Spec{}
	}
	p.faults[name] = spec
	if w, ok := spec.(*fault.WatchChaos); ok {
		p.ends = max(p.ends, at+w.Duration.Duration())
	}
	p.steps = append(p.steps, format.Step{Name: name, At: format.Duration(at), HasAt: true, MayFail: true, Do: scenarios.Chaos(fault.Document(spec))})
}

func (p *plan) addOperation(g *Ground, l *ledger, d draws) {
	drawn, earliest := &drawnOperation{draws: d, ground: g}, time.Duration(0)
	workloads := slices.DeleteFunc(slices.Clone(g.workloads), func(w workload) bool { return w.operated })
	onNode := len(workloads) == 0 || d.chance("on a node", 40)
	if onNode {
		if len(g.nodes) < 2 {
			return
		}
		drawn.node = pick(d, "node", g.nodes...)
	} else {
		w := pick(d, "workload", workloads...)
		drawn.workload = &w
	}
	suitable := slices.DeleteFunc(slices.Clone(operations), func(o operation) bool {
		return o.onNode != onNode || o.suits != nil && !o.suits(drawn.workload)
	})
	if len(suitable) == 0 {
		return
	}
	o := pick(d, "kind", suitable...)
	if g.excludes(o.name) {
		return
	}
	if !onNode {
		earliest = o.earliest(drawn.workload)
	}
	lasts := d.lasting("lasts", time.Second, max(o.longest, time.Second))
	at := d.between("at", earliest, max(p.window-lasts, earliest))
	p.place(l, drawn.move(&o, at, lasts))
}

// earliest is when an operation on a workload can begin.
func (o *operation) earliest(w *workload) time.Duration {
	if o.resizes {
		return max(w.created+5*second, w.sizedAt)
	}
	return w.created + 5*second
}

// placeOperation adds an operation, and reports whether that was possible.
func (p *plan) placeOperation(l *ledger, o *operation, drawn *drawnOperation, at, lasts time.Duration) bool {
	if deletes, used := p.nodes[drawn.node]; deletes || used && o.restores != nil {
		return false // Operations on a node that does not exist fail.
	}
	if !l.take(o.takes, drawn.node, span{at, at + lasts}) {
		return false
	}
	name := p.add(drawn.ground, o.name, entry{o.takes, drawn.node, span{at, at + lasts}})
	if o.onNode {
		if p.nodes == nil {
			p.nodes, p.operated = map[string]bool{}, map[string]string{}
		}
		p.nodes[drawn.node], p.operated[name] = o.restores != nil, drawn.node
	}
	p.busy = append(p.busy, at)
	p.steps = append(p.steps, o.steps(drawn, name, at, lasts)...)
	return true
}

// extremes are settings that change how often something rare happens, each with the values to choose from.
var extremes = []struct {
	name   string
	values []string
}{
	{"controllerManager.concurrent-deployment-syncs", []string{"1", "50"}},
	{"controllerManager.concurrent-replicaset-syncs", []string{"1", "50"}},
	{"controllerManager.kube-api-qps", []string{"5", "500"}},
	{"scheduler.kube-api-qps", []string{"5", "500"}},
	// A pod that has missed what would help it is then stuck.
	{"scheduler.pod-max-in-unschedulable-pods-duration", []string{"24h"}},
}

// drawSettings draws extreme settings for a third of the plans.
func drawSettings(d draws) (settings []string) {
	if !d.chance("settings", 33) {
		return nil
	}
	for _, e := range extremes {
		if d.chance(e.name, 40) {
			settings = append(settings, e.name+"="+pick(d.of(e.name), "value", e.values...))
		}
	}
	return settings
}

// apply returns the scenario with a plan.
func (g *Ground) apply(p *plan, seed uint64) (*scenarios.Scenario, error) {
	s := *g.scenario
	s.Source, s.Notes = nil, nil
	s.Spec.Mode, s.Spec.Seeds = sim.Hunt.String(), format.Seeds{seed}
	s.Spec.Steps, s.Spec.Rare = slices.Concat(s.Spec.Steps, markDisturbances(p.steps), g.atEnd), slices.Concat(s.Spec.Rare, p.rare)
	for i := range s.Spec.Steps[len(s.Spec.Steps)-len(g.atEnd):] {
		s.Spec.Steps[len(s.Spec.Steps)-1-i].At = format.Duration(max(p.window, p.ends))
	}
	s.Spec.AcceptUnready = slices.Concat(s.Spec.AcceptUnready, s.Spec.Hunt.AcceptUnready)
	if g.application {
		s.Spec.KeepServing = []string{serving.All}
	}
	s.Spec.Measure, s.Spec.Hunt = nil, format.Hunt{}
	late := format.Duration(max(p.window, p.ends, g.window()).Round(minute) + convergence)
	if s.Spec.Timeout == 0 {
		s.Spec.Timeout = format.Duration(30 * minute)
	}
	s.Spec.Timeout += 2 * late // A step can end late, and what is expected after it then has its time all the same.
	s.Spec.Expect = slices.DeleteFunc(slices.Clone(s.Spec.Expect), func(e format.Expectation) bool {
		return g.ignores(e.Name) || e.OutsideFaults == nil && (g.passing[e.Eventually] || e.Within > 0 && g.immediate[e.ID])
	})
	s.Spec.Expect = append(s.Spec.Expect, g.finally...)
	for i := range s.Spec.Expect {
		if e := &s.Spec.Expect[i]; e.Within > 0 && !g.immediate[e.ID] {
			e.Within += late
		}
	}
	for i := range s.Spec.Steps {
		step := &s.Spec.Steps[i]
		if step.Within > 0 {
			step.Within += p.patienceFor(step, late)
		}
		if k, ok := step.Do.(scenarios.Kubectl); ok && i < len(g.scenario.Spec.Steps) {
			step.Do = patient(k, late.Duration())
		}
		if _, ok := step.Do.(scenarios.Kubectl); ok && !step.MayFail {
			step.Retry, step.Within = true, max(step.Within, late)
		}
		if _, ok := step.Do.(scenarios.Chaos); ok || g.ignores(step.Name) {
			step.MayFail = true // Beside another fault, one of the scenario's own can find nothing to act on.
		}
	}
	if p.likeSurvey { // Until its first fault, the trial must repeat the run without faults.
		s.Spec.Mode = g.scenario.Spec.Mode
	} else if scheduler := &s.Spec.Cluster.Scheduler; scheduler.Ties == "" && !g.storeAlone && !g.hasRealScheduler() {
		scheduler.Ties = "random"
	}
	var err error
	for _, setting := range p.settings {
		if err = s.Set(setting); err != nil {
			return nil, fmt.Errorf("hunt: the setting %s: %w", setting, err)
		}
	}
	s.Source = nil
	return &s, nil
}
