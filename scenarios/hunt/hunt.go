package hunt

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/search"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
	"github.com/fauxkube/fauxkube/scenarios/observe/feedback"
)

// Hunt keeps what has been tried and found. It is used from one goroutine.
type Hunt struct {
	ground  *plans.Ground
	options Options
	budget  plans.Budget
	search  *search.Search
	seeds   seedList
	next    int // see seedAt
	// started are the trials of seeds that have been handed out, and known those that have been counted.
	started, known map[trials.ID]bool
	// again are the parts of trials that failed beyond the budget, their operations that failed, and plans without rare events.
	again []trials.ID
	// journal is that of Run, or nil.
	journal *batch.Journal[record]
	// parts has the results of Options.Split, or is nil.
	parts *batch.Results[*partResult]
	// recorded are the results of earlier hunts that this one has not asked for so far.
	recorded map[trials.ID]record

	// Tried counts the trials, Varied those among them that follow up on a seed. Simulated are their seconds after the boot.
	Tried     int
	Varied    int
	Simulated float64
	// LeftOut is how many trials ended with a finding that the options leave out. What they would have found later is unknown.
	LeftOut int
	// flooded counts the others that a flood of pods has ended.
	flooded int
	// Scheduling is how long pods waited for the scheduler.
	Scheduling Waits
	// groups are the findings that the hunt looks for, and filtered those that the options or the scenario leave out.
	groups, filtered map[findings.Key]*Group
	// drilled are the findings of the drill, and repeats counts those of trials that only repeat them.
	drilled []drillFinding
	repeats int
	// paused are the simulated seconds in which each check did not judge.
	paused map[reports.Guarantee]float64
	kinds  map[string]*KindFigures
	marks  map[string]int
	// unjudged counts the trials that could not judge each expectation, and missed those in which a fault of the scenario could not be injected.
	unjudged, missed map[string]int
	// unknown has the trials in which each check read lost requests that were not known.
	unknown map[string]unknownCheck
	// judged says for each expectation with outsideFaults how much of it the trials have judged.
	judged map[string]judgement
	// withExpectations counts the trials that ran with the expectations of the scenario.
	withExpectations int
	// ignored counts the trials that ended with each bug of Kubernetes that the scenario ignores.
	ignored map[string]int
	// vanished has the notes of Result.Vanished, by code and subject.
	vanished        map[string]vanishing
	excused         excusedOutages
	exploration     exploration
	services        serviceTally
	outages, losses worstHarms
	// failsAlone says for each kind of operation that was repeated alone whether it ever failed again.
	failsAlone map[string]bool
	// compared counts the trials whose end state was compared, and uncompared the others by reason.
	compared   int
	uncompared map[string]int
	// recordings is Trial.Recordings.
	recordings string
	// tookNode says that a fault or an operation has hit a node.
	tookNode bool
	// Err is the first error of the journal.
	Err error
}

// KindFigures are what a hunt has measured for a kind of fault or operation.
type KindFigures struct {
	Kind string
	// Count is how often it happened. Failed is how often it could not, the last time because of Reason.
	Count, Failed int
	Reason        string
	FailedSeed    uint64
	// Worst is the longest time in seconds until everything was as desired again, with its seed.
	Sum, Worst float64
	WorstSeed  uint64
	Settled    int
}

// Waits are the 99th percentiles of the time that pods waited, one for each run, in milliseconds.
type Waits struct {
	Sum, Worst float64
	WorstSeed  uint64
	Runs       int
}

func (w *Waits) add(ms float64, seed uint64) {
	if ms == 0 {
		return // There was no pod.
	}
	w.Sum, w.Runs = w.Sum+addend(ms), w.Runs+1
	if ms > w.Worst || ms == w.Worst && seed < w.WorstSeed {
		w.Worst, w.WorstSeed = ms, seed
	}
}

// addend rounds a number to about a millionth, in binary. Sums of such numbers below 2^33 are exact, so they do not depend on the order in
// which trials end.
func addend(x float64) float64 { return math.Ldexp(math.Round(math.Ldexp(x, 20)), -20) }

// New begins a hunt.
func New(g *plans.Ground, o Options) *Hunt {
	h := &Hunt{
		ground: g, options: o, budget: plans.DefaultBudget, known: map[trials.ID]bool{}, started: map[trials.ID]bool{},
		seeds: newSeedList(o.Seeds),
		kinds: map[string]*KindFigures{}, marks: map[string]int{}, recorded: map[trials.ID]record{},
		unjudged: map[string]int{}, missed: map[string]int{}, unknown: map[string]unknownCheck{},
		ignored: map[string]int{}, groups: map[findings.Key]*Group{}, filtered: map[findings.Key]*Group{},
		paused: map[reports.Guarantee]float64{},
		judged: map[string]judgement{}, vanished: map[string]vanishing{}, uncompared: map[string]int{}, failsAlone: map[string]bool{},
	}
	if o.filters(findings.Expectation) {
		h.ground = g.WithoutExpectations()
	}
	if o.Application {
		own := *h.ground
		own.Application, h.ground = true, &own
	}
	if o.Budget != nil {
		h.budget = *o.Budget
	}
	h.search = search.New(h.ground, h.budget, o.Random)
	return h
}

// planOf returns the plan of a trial, and the ground on which it takes place.
func (h *Hunt) planOf(which trials.ID) (*plans.Plan, *plans.Ground) {
	if which.Calm {
		return h.search.Calm(which.Seed).Build(h.ground, h.budget), h.ground
	}
	h.catchUp(which.Seed)
	p, g := h.search.Plan(which.Seed), h.ground.ForSeed(which.Seed)
	if which.Part > 0 {
		p.Keep(g.Retries(p, h.budget)[which.Part-1])
	}
	if which.WithoutRare {
		p.Rare = nil
	}
	if which.Alone > 0 {
		return g.Alone(p, which.Alone-1, h.budget, h.search.Record(which.Seed)), g.WithoutExpectations()
	}
	return p, g
}

// trial returns a trial, which depends on nothing but the scenario, the budget and the id.
func (h *Hunt) trial(which trials.ID) *trials.Trial {
	p, g := h.planOf(which)
	return h.trialOf(which, p, g)
}

func (h *Hunt) trialOf(which trials.ID, p *plans.Plan, g *plans.Ground) *trials.Trial {
	seed := p.Seed
	s, err := g.Apply(p, seed)
	if err != nil {
		panic(err)
	}
	t := &trials.Trial{
		Seed: seed, File: s.File, Folders: s.Folders, Scenario: string(format.Encode(s)), Beyond: p.Beyond,
		Cluster: h.ground.ClusterFile, Rechecks: g.Rechecks(),
		Origin: trials.Origin{Items: p.Items, ID: which, Cache: s.Cache},
	}
	t.Origin.Plan, t.Origin.Nodes, t.Followed = p, g.Nodes, h.search.BlockOf(which.Seed).Followed()
	for _, step := range p.Steps {
		t.Origin.Added = append(t.Origin.Added, step.Name)
	}
	t.JudgedRequests = g.JudgedRequests
	t.Controllers, t.Recordings = g.Controllers != nil, h.recordings
	t.EndState, t.Origin.Uncompared = g.EndStateCheck(p, t.Origin.Added)
	return t
}

// Done takes the result of a trial.
func (h *Hunt) Done(t *trials.Trial, r *trials.Result) {
	t.Origin.Recording, r.Recording = r.Recording, "" // The file does not outlast the hunt.
	if t.Origin.Plan != nil {
		trials.AddFiredFailpoints(r, t.Origin.Plan)
	}
	if h.options.Journal != nil && h.Err == nil {
		line, err := json.Marshal(record{t.Origin.ID, t.Origin.OnlyTeaches, r})
		if err == nil {
			_, err = h.options.Journal.Write(append(line, '\n'))
		}
		h.Err = err
	}
	if h.Err == nil {
		h.Err = h.journal.Append(record{t.Origin.ID, t.Origin.OnlyTeaches, r})
	}
	h.search.Learn(t.Origin.ID, r)
	if !t.Origin.OnlyTeaches {
		h.count(t, r)
	}
}

func (h *Hunt) count(t *trials.Trial, r *trials.Result) {
	h.known[t.Origin.ID] = true
	h.Tried++
	if r.Feedback != nil {
		t.Origin.LostNodes = r.Feedback.LostUntil(cmp.Or(timeline.Seconds(r.FailedAt), feedback.Open))
	}
	if !t.Origin.ID.Original() {
		h.Varied++
	}
	h.Simulated += addend(r.Simulated - r.Boot)
	for _, m := range r.Marks {
		h.marks[m]++
	}
	if t.Origin.ID.Original() {
		h.measure(t, r)
	}
	h.repeatFailedOperations(t, r)
	h.exploration.add(t, r)
	h.services.add(t, r)
	h.countVanished(t, r)
	h.countExcused(t, r)
	h.countOmissions(r)
	h.countJudged(t, r)
	h.countEndState(t, r)
	isBeyond := t.Beyond != ""
	h.countFindings(t, r)
	h.countHarms(t, r, isBeyond || t.Beyond != "")
}

func (h *Hunt) countFindings(t *trials.Trial, r *trials.Result) {
	t.Origin.Services = r.Services
	t.Origin.FailedAt = timeline.Seconds(r.FailedAt)
	if r.Invalid != "" {
		h.found(t, findings.InvalidTrial(r.InvalidField, r.Invalid))
		return
	}
	if t.Origin.ID.Alone > 0 && isRefusal(t, r.Finding) {
		return
	}
	h.foundOutages(t, r)
	f := trials.FirstFinding(r, h.options.Only)
	if r.Flooded && f != nil {
		h.flooded++
	}
	if r.Finding != f {
		addTo(h.filtered, t, r.Finding)
	}
	if i := slices.IndexFunc(r.Later, h.isWrongResult); i >= 0 && !h.options.filters(findings.Controller) && !findings.IsBug(f.Class) {
		f = r.Later[i] // The fault limit may excuse the first finding, but not this one.
	}
	switch {
	case f == nil && r.Finding != nil:
		h.LeftOut++
	case f == nil, f.Class == findings.Outage:
	case f.Upstream != "" && h.ground.Ignores(f.Upstream):
		h.ignored[f.Upstream]++
		addTo(h.filtered, t, f)
	default:
		if f != r.Finding {
			t.Only = []findings.Class{f.Class} // What repeats the trial is to look for this finding and not for the first one.
		}
		h.found(t, f)
	}
}

// measure adds up how long it took to settle after each fault and operation.
func (h *Hunt) measure(t *trials.Trial, r *trials.Result) {
	h.Scheduling.add(r.Scheduling, t.Origin.ID.Seed)
	for _, i := range t.Origin.Items {
		if slices.Contains(r.Waiting, i.Step) {
			continue
		}
		k := h.kinds[i.Kind]
		if k == nil {
			k = &KindFigures{Kind: i.Kind}
			h.kinds[i.Kind] = k
		}
		if reason, failed := r.Failed[i.Step]; failed {
			if k.Failed++; t.Origin.ID.Seed >= k.FailedSeed {
				k.Reason, k.FailedSeed = reason, t.Origin.ID.Seed
			}
			continue
		}
		k.Count++
		h.tookNode = h.tookNode || i.Class != plans.Nothing && i.Class != plans.OneHost
		seconds, settled := r.Convergence[i.Step]
		if !settled || h.ground.Controllers.IsPeriodic() {
			continue
		}
		k.Settled++
		k.Sum += addend(seconds)
		if seconds > k.Worst || seconds == k.Worst && t.Origin.ID.Seed > k.WorstSeed {
			k.Worst, k.WorstSeed = seconds, t.Origin.ID.Seed
		}
	}
}

// Groups are the findings, those within the budget first, then by how often they occur.
func (h *Hunt) Groups() []*Group { return sorted(h.groups) }

// Figures are the measurements, by kind of fault and operation.
func (h *Hunt) Figures() []*KindFigures {
	var all []*KindFigures
	for _, k := range h.kinds { //sim:unordered sorted below
		all = append(all, k)
	}
	slices.SortFunc(all, func(a, b *KindFigures) int { return cmp.Or(cmp.Compare(b.Worst, a.Worst), cmp.Compare(a.Kind, b.Kind)) })
	return all
}

// Marks are the rare states that were reached, each with the number of trials.
func (h *Hunt) Marks() map[string]int { return h.marks }

// Idle returns why a hunt shows nothing although it has tried something: no fault and no operation took place, or no trial could judge an
// expectation. Otherwise it returns nil.
func (h *Hunt) Idle() error {
	for _, name := range slices.Sorted(maps.Keys(h.unjudged)) {
		if h.unjudged[name] == h.Tried {
			return fmt.Errorf("no run could judge %q: the time between its steps never came", name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(h.unknown)) {
		if u := h.unknown[name]; u.runs == h.Tried && !h.Failed() {
			return fmt.Errorf("no run could judge %q: %s", name, u.why)
		}
	}
	for _, n := range h.judgedNotes() {
		if n.Code == codeNeverJudged && h.withExpectations > 0 && !h.Failed() {
			return fmt.Errorf("no run could judge %q outside of faults: try more seeds, or a shorter recovery", n.Subject)
		}
	}
	if h.services.unfinished > 0 && h.services.finished == 0 && h.expectsVerdicts() && !h.Failed() {
		return errors.New("no client finished in any run with a fault, so this shows nothing")
	}
	if h.Tried > 0 && h.LeftOut+h.flooded == h.Tried && !h.Failed() {
		return errors.New("no run came to its end, so this shows nothing")
	}
	if h.Tried == 0 || h.Failed() || slices.ContainsFunc(h.Figures(), func(k *KindFigures) bool { return k.Count > 0 }) {
		return nil
	}
	for _, k := range h.Figures() {
		if k.Failed > 0 {
			return fmt.Errorf("no fault and no operation took place, so this shows nothing: %s: %s", k.Kind, k.Reason)
		}
	}
	return errors.New("no fault and no operation took place, so this shows nothing")
}

// Failed reports whether something broke within the budget.
func (h *Hunt) Failed() bool {
	return slices.ContainsFunc(h.Groups(), func(g *Group) bool { return g.Beyond == "" })
}
