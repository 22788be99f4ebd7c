package plans

import (
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/rare"
)

const (
	// shortestWindow is for how long there are faults at least, LongestWindow at most unless the scenario's steps take longer.
	shortestWindow, LongestWindow = 3 * minute, 15 * minute
	// mostFaults and mostOperations are how many a plan has at most.
	mostFaults, mostOperations = 8, 4
	// beyondPercent is the share of plans that go beyond the budget.
	beyondPercent = 10
	// duringPercent is the share of faults that come when an operation begins: that is when components have something to get wrong.
	duringPercent = 70
)

// rarePercent is the share of plans with each rare event.
const rarePercent = 15

// Plan is what a seed adds to the scenario.
type Plan struct {
	Luck
	Steps []format.Step
	Items []Item
	// Moves are those from which the items were made.
	Moves []Move
	// Faults are those of the steps, by name.
	Faults map[string]fault.Spec
	// Window is the time in which there are faults.
	Window time.Duration
	// ends is when the last fault ends, which can be after the window.
	ends time.Duration
	// busy are the times at which the scenario's steps and the operations begin.
	busy []time.Duration
	// Beyond says how the plan exceeds the budget; "" if it does not.
	Beyond string
	// nodes are those with an operation, with whether it deletes them.
	nodes map[string]bool
	// operated has the node of each such operation, by its first step.
	operated map[string]string
	// IsLearned says that the plan was made from what earlier runs have shown.
	IsLearned bool
	// services describes the run without faults at which a plan for built services aims.
	services *surveys.Services
	// IsEncounter says that it has only one change, and one fault of a real program of the control plane.
	IsEncounter bool
}

// isAimed reports whether the plan counts on the places of pods and the times of changes in an earlier run.
func (p *Plan) isAimed() bool { return p.IsLearned || p.LikeSurvey }

// Item is a fault or an operation of a plan.
type Item struct {
	Kind string
	// Step is the name of its first step.
	Step string
	// Entry is what it takes from the budget.
	Entry
}

// Has reports whether a step belongs to the item.
func (i *Item) Has(step format.Step) bool { return timeline.BelongsTo(i.Step, step) }

// Add enters a fault or an operation, and returns the name of its first step.
func (p *Plan) Add(g *Ground, kind string, takes Entry) string {
	name := g.UnusedName(fmt.Sprintf("%s-%d", timeline.InStepNames(kind), len(p.Items)+1))
	p.Items = append(p.Items, Item{kind, name, takes})
	return name
}

// Keep leaves out all items but the given ones, which are within the budget.
func (p *Plan) Keep(items []Item) {
	p.Items, p.Beyond = items, ""
	p.Steps = slices.DeleteFunc(p.Steps, func(step format.Step) bool {
		return !slices.ContainsFunc(items, func(i Item) bool { return i.Has(step) })
	})
}

// Window is the time in which there are faults.
func (g *Ground) Window() time.Duration {
	if g.IsAboutServices() { // Idle servers cost processor time too.
		return max(g.Steps, g.Services.End()).Truncate(second) + afterWork
	}
	return max((g.Steps + timeline.AfterSteps).Round(second), shortestWindow)
}

// longPercent is the share of plans whose faults go on for LongestWindow. Some things take more than five minutes: pods leave a dead node,
// and controllers give up waiting.
const longPercent = 40

// RandomPlan returns the random plan of a seed.
func (g *Ground) RandomPlan(seed uint64, budget Budget) *Plan {
	p := g.DrawPlan(seed, budget)
	p.AddNamed(g, budget, NewDraws(seed, "named"))
	return p
}

// DrawPlan draws faults and operations. Each plan leaves out about half of the kinds of faults and operations, which finds more than if all
// were always mixed.
func (g *Ground) DrawPlan(seed uint64, budget Budget) *Plan {
	d := NewDraws(seed, "plan")
	if g.AimsAtServices(seed) {
		return g.servicePlan(seed, budget, d)
	}
	if p := g.EncounterPlan(seed, budget, d); p != nil {
		return p
	}
	p := &Plan{Luck: Luck{Seed: seed}, Window: g.Window(), busy: slices.Clone(g.Began)}
	if d.Chance("long", longPercent) && !g.IsAboutServices() {
		p.Window = max(p.Window, LongestWindow)
	}
	if g.FaultsInPause {
		p.limitToPause()
	}
	if p.disturbsOnlyControllers(g, seed, d) {
		return p
	}
	used := budget
	if d.Chance("beyond", beyondPercent) {
		used = Budget{Nodes: max(len(g.Nodes)+len(g.Joining), 1), Hosts: len(g.Hosts), Zones: 1}
	}
	l := NewLedger(g, used)
	if !g.StoreAlone {
		for _, e := range rare.Events() {
			if d.Chance("rare "+e.Name, rarePercent) && !g.Lacks(e.Name) {
				p.Rare = append(p.Rare, e.Name)
			}
		}
		for i := range d.Below("operations", mostOperations+1) {
			p.addOperation(g, l, d.Of(fmt.Sprintf("operation %d", i)))
		}
		p.Settings = drawSettings(d)
	}
	switch {
	case len(g.Scenario.Spec.Hunt.Faults) > 0:
		p.addChosenFaults(g, l, d)
	case g.Application, g.IsAboutServices():
		p.addApplicationFaults(g, l, d)
	default:
		p.addClusterFaults(g, l, d)
	}
	if g.Controllers != nil {
		p.addControllerFaults(g, d)
	}
	p.addFailpoints(g, l, d.Of("failpoints"))
	if used != budget {
		p.Beyond = l.Exceeds(budget)
	}
	return p
}

// Has reports whether a kind of fault can occur.
func (g *Ground) Has(k *FaultKind) bool {
	switch {
	case k.hits == onService:
		return g.Services != nil && !g.Excludes(k.Name)
	case k.hits == onController:
		return g.Controllers != nil && !g.Excludes(k.Name)
	case g.StoreAlone && k.hits != onStore, g.SparesHosts() && k.hits != onApplication, g.Excludes(k.Name):
		return false
	case g.HitsOnlyWorkers() && k.hits != onApplication:
		return false
	case k.Takes == OneNode:
		return len(g.Nodes)+len(g.Joining) > 0
	case k.Takes == AllNodes:
		return len(g.Nodes) > 0
	case k.Takes == OneZone:
		return len(g.Zones) > 0
	}
	return true
}

func (p *Plan) AddFault(g *Ground, l *Ledger, kinds []FaultKind, d Draws) {
	k := Pick(d, "kind", kinds...)
	if k.shortest > p.Window {
		return
	}
	lasts := time.Duration(0)
	if k.Longest > 0 {
		lasts = d.Lasting("lasts", k.shortest, min(k.Longest, p.Window))
	}
	at := d.Between("at", 0, p.Window-lasts)
	if len(p.busy) > 0 && d.Chance("during", duringPercent) {
		// Shortly before an operation begins, or until a while after that.
		began := Pick(d, "operation", p.busy...)
		at = min(d.Between("close", max(began-min(lasts, 20*second), 0), began+10*second), p.Window)
	}
	p.addFaultAt(g, l, &k, d, at, lasts)
}

// addFaultAt draws a victim for a fault, and places it.
func (p *Plan) addFaultAt(g *Ground, l *Ledger, k *FaultKind, d Draws, at, lasts time.Duration) bool {
	m := Move{Kind: Kind{Fault: k}, Draws: d, At: at, Lasts: lasts}
	switch k.Takes {
	case OneNode:
		nodes := g.NodesAt(at)
		if len(nodes) == 0 {
			return false
		}
		m.Who = Pick(d, "who", nodes...)
	case OneZone:
		m.Who = Pick(d, "who", g.ZoneNames()...)
	default:
		m.Who = Pick(d, "who", g.Hosts...)
	}
	return p.place(l, m)
}

func (p *Plan) Inject(name string, at time.Duration, spec fault.Spec) {
	if p.Faults == nil {
		p.Faults = map[string]fault.Spec{}
	}
	p.Faults[name] = spec
	if w, ok := spec.(*fault.WatchChaos); ok {
		p.ends = max(p.ends, at+w.Duration.Duration())
	}
	p.Steps = append(p.Steps, format.Step{
		Name: name, At: format.Duration(at), HasAt: true, MayFail: true, Do: steps.Chaos(fault.Document(spec)),
	})
}

func (p *Plan) addOperation(g *Ground, l *Ledger, d Draws) {
	drawn, earliest := &DrawnOperation{Draws: d, Ground: g}, time.Duration(0)
	workloads := slices.DeleteFunc(slices.Clone(g.Workloads), func(w surveys.Workload) bool { return w.Operated })
	onNode := len(workloads) == 0 || d.Chance("on a node", 40)
	if onNode {
		if len(g.Nodes) < 2 {
			return
		}
		drawn.Node = Pick(d, "node", g.Nodes...)
	} else {
		w := Pick(d, "workload", workloads...)
		drawn.workload = &w
	}
	suitable := slices.DeleteFunc(slices.Clone(Operations), func(o Operation) bool {
		return o.OnNode != onNode || o.suits != nil && !o.suits(drawn.workload)
	})
	if len(suitable) == 0 {
		return
	}
	o := Pick(d, "kind", suitable...)
	if g.Excludes(o.Name) {
		return
	}
	if !onNode {
		earliest = o.Earliest(drawn.workload)
	}
	lasts := d.Lasting("lasts", time.Second, max(o.longest, time.Second))
	if g.IsAboutServices() {
		lasts = min(lasts, p.Window)
	}
	at := d.Between("at", earliest, max(p.Window-lasts, earliest))
	p.place(l, drawn.move(&o, at, lasts))
}

// Earliest is when an operation on a workload can begin.
func (o *Operation) Earliest(w *surveys.Workload) time.Duration {
	if o.Resizes {
		return max(w.Created+5*second, w.SizedAt)
	}
	return w.Created + 5*second
}

// PlaceOperation adds an operation, and reports whether that was possible.
func (p *Plan) PlaceOperation(l *Ledger, o *Operation, drawn *DrawnOperation, at, lasts time.Duration) bool {
	if deletes, used := p.nodes[drawn.Node]; deletes || used && o.restores != nil {
		return false // Operations on a node that does not exist fail.
	}
	if !l.Take(o.Takes, drawn.Node, timeline.Span{From: at, To: at + lasts}) {
		return false
	}
	name := p.Add(drawn.Ground, o.Name, Entry{o.Takes, drawn.Node, timeline.Span{From: at, To: at + lasts}})
	if o.OnNode {
		if p.nodes == nil {
			p.nodes, p.operated = map[string]bool{}, map[string]string{}
		}
		p.nodes[drawn.Node], p.operated[name] = o.restores != nil, drawn.Node
	}
	p.busy = append(p.busy, at)
	p.Steps = append(p.Steps, o.Steps(drawn, name, at, lasts)...)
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
func drawSettings(d Draws) (settings []string) {
	if !d.Chance("settings", 33) {
		return nil
	}
	for _, e := range extremes {
		if d.Chance(e.name, 40) {
			settings = append(settings, e.name+"="+Pick(d.Of(e.name), "value", e.values...))
		}
	}
	return settings
}

// Apply returns the scenario with a plan.
func (g *Ground) Apply(p *Plan, seed uint64) (*scenarios.Scenario, error) {
	s := *g.Scenario
	s.Source, s.Notes = nil, nil
	s.Spec.Mode, s.Spec.Seeds = sim.Hunt.String(), format.Seeds{seed}
	s.Spec.Steps, s.Spec.Rare = slices.Concat(s.Spec.Steps, MarkDisturbances(p.Steps), g.AtEnd), slices.Concat(s.Spec.Rare, p.Rare)
	for i := range s.Spec.Steps[len(s.Spec.Steps)-len(g.AtEnd):] {
		s.Spec.Steps[len(s.Spec.Steps)-1-i].At = format.Duration(max(p.Window, p.ends))
	}
	s.Spec.AcceptUnready = slices.Concat(s.Spec.AcceptUnready, s.Spec.Hunt.AcceptUnready)
	if g.Application {
		s.Spec.KeepServing = []string{judges.AllWorkloads}
	}
	s.Spec.Measure, s.Spec.Hunt = nil, format.Hunt{}
	late := format.Duration(max(p.Window, p.ends, g.Window()).Round(minute) + timeline.Convergence)
	if s.Spec.Timeout == 0 {
		s.Spec.Timeout = format.Duration(30 * minute)
	}
	s.Spec.Timeout += 2 * late // A step can end late, and what is expected after it then has its time all the same.
	s.Spec.Expect = slices.DeleteFunc(slices.Clone(s.Spec.Expect), func(e format.Expectation) bool {
		return g.Ignores(e.Name) || e.OutsideFaults == nil && (g.Passing[e.Eventually] || e.Within > 0 && g.Immediate[e.ID])
	})
	s.Spec.Expect = append(s.Spec.Expect, g.Finally...)
	for i := range s.Spec.Expect {
		if e := &s.Spec.Expect[i]; e.Within > 0 && !g.Immediate[e.ID] {
			e.Within += late
		}
	}
	for i := range s.Spec.Steps {
		step := &s.Spec.Steps[i]
		if step.Within > 0 {
			step.Within += p.patienceFor(step, late)
		}
		if k, ok := step.Do.(steps.Kubectl); ok && i < len(g.Scenario.Spec.Steps) {
			step.Do = timeline.Patient(k, late.Duration())
		}
		if _, ok := step.Do.(steps.Kubectl); ok && !step.MayFail {
			step.Retry, step.Within = true, max(step.Within, late)
		}
		if _, ok := step.Do.(steps.Chaos); ok || g.Ignores(step.Name) {
			step.MayFail = true // Beside another fault, one of the scenario's own can find nothing to act on.
		}
	}
	if p.LikeSurvey { // Until its first fault, the trial must repeat the run without faults.
		s.Spec.Mode = g.Scenario.Spec.Mode
	} else if scheduler := &s.Spec.Cluster.Scheduler; scheduler.Ties == "" && !g.StoreAlone && !g.HasRealScheduler() {
		scheduler.Ties = "random"
	}
	var err error
	for _, setting := range p.Settings {
		if err = s.Set(setting); err != nil {
			return nil, fmt.Errorf("hunt: the setting %s: %w", setting, err)
		}
	}
	s.Source = nil
	return &s, nil
}
