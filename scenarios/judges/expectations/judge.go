package expectations

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// Source is where expressions find objects and metrics: the store, or an API server's cache.
type Source interface {
	Get(r *api.Resource, key string) (api.Object, bool)
	List(r *api.Resource, namespace string, selector labels.Selector) []api.Object
	Metric(name string, labels map[string]string) (float64, bool)
	// File returns the content of a file on the volume of a claim (namespace/name), or false if there is none.
	File(claim, path string) (string, bool)
	// Requests returns what became of the requests of a step; see expressions.View.
	Requests(step, since string) (*requests.Stats, bool)
	// Serving counts the pods of a workload that can really serve; see expressions.View.
	Serving(o api.Object) (int, bool)
}

// Change names an object that a commit, or a cache's event, changed; the key "" is all objects of the kind.
type Change struct {
	Resource *api.Resource
	Key      string
	// Old and New are the object before and after the change, as far as it existed. Both are nil if they are unknown.
	Old, New api.Object
}

// Judge decides the expectations of one run.
type Judge struct {
	// Revision, if not nil, returns the current revision of the store, for findings.
	Revision func() int64
	// IsSilent, if not nil, reports whether a node is down, or its kubelet does not run.
	IsSilent func(node string) bool
	// Extension, if not nil, returns how much more time an extensible eventually gets after it has waited for so long.
	Extension func(waited time.Duration) time.Duration
	// UnknownLosses, if not nil, says why the losses of a step are not known, or returns "". It considers only the times for which counts
	// is true. The step "" stands for all steps.
	UnknownLosses func(step string, counts func(from, to sim.Time) bool) string

	simulation *sim.Simulation
	origin     sim.Time
	steps      map[string]*stepTimes
	sources    map[string]*source
	// restless are the watches whose value may change without a change of what they read: time, metrics.
	restless []*watch
	trials   []*trial
	// serving are the watches that call serving, and servingTimer is their next evaluation.
	serving      []*watch
	servingTimer sim.Timer
	// noticedBy is when the cluster has had the time to notice the last fault.
	noticedBy    sim.Time
	disturbances int // counts the calls of Disturbing
	// hit has the objects that faults have hit, each with the time by which the cluster has noticed that.
	hit   map[reports.Ref]sim.Time
	notes []reports.Note
	// faultRevision is the revision of the store when a fault last acted.
	faultRevision int64
	// undecided is the index of the trial that Undecided asks first: the one that needed time when it was called last.
	undecided int
	// outside has the state of the expectations with outsideFaults.
	outside []*outside
	// namespaces are those that have changed: some may be gone.
	namespaces map[string]bool
	// round numbers notifications, so that each watch is evaluated once in each.
	round uint64
	// cause says what is being notified, for messages.
	cause string
	// revision is that of the commit that is being notified, 0 otherwise.
	revision int64
	// fromScratch makes every evaluation look at all objects. Tests compare the verdicts.
	fromScratch bool
	// onChange is called when the run may no longer be needed.
	onChange func()
	// onFailure is called when an expectation fails, with what its expression reads.
	onFailure func(id string, reads []expressions.Lookup)
	observer  MarginObserver
}

// stepTimes are when a step began and ended.
type stepTimes struct {
	began, ended       sim.Time
	hasBegan, hasEnded bool
}

// source is a Source with the watches on it. readers has their programs, in the same order.
type source struct {
	Source
	watches []*watch
	readers expressions.Readers
}

// watch evaluates a program when it may have changed.
type watch struct {
	program *expressions.Program
	view    expressions.View
	// counting is view, or nil if the watch is on an API server's cache, which empties without notice when the server stops.
	counting *expressions.CountingView
	active   bool
	// passive is set by Observe.
	passive bool
	round   uint64
	look    func()
	metrics metricReads
}

// New returns a judge without expectations. store is what expressions see that name no view.
func New(s *sim.Simulation, store Source) *Judge {
	j := &Judge{simulation: s, steps: map[string]*stepTimes{}, sources: map[string]*source{}, namespaces: map[string]bool{}}
	j.hit = map[reports.Ref]sim.Time{}
	j.AddView("", store)
	return j
}

// OnChange sets what is called after each verdict, and whenever else Undecided may have become false.
func (j *Judge) OnChange(f func()) { j.onChange = f }

// OnFailure sets what is called when an expectation fails, with what its expression has looked up.
func (j *Judge) OnFailure(f func(id string, reads []expressions.Lookup)) { j.onFailure = f }

func (j *Judge) changed() {
	if j.onChange != nil {
		j.onChange()
	}
}

// AddView makes a view known under its name.
func (j *Judge) AddView(name string, s Source) {
	j.sources[name] = &source{Source: s}
}

// Expect adds an expectation. It is an error if it names a view that does not exist.
func (j *Judge) Expect(e *format.Expectation, p *expressions.Program) error {
	s := j.sources[e.View]
	if s == nil {
		return fmt.Errorf("no API server is called %q", e.View)
	}
	t := &trial{judge: j, spec: e, result: reports.Expectation{ID: e.ID, Text: p.Text, Verdict: reports.NotSeen}}
	t.watch = j.watch(p, s, t.look)
	switch {
	case e.Always != "":
		t.kind, t.result.Kind = always, "always"
	case e.Never != "":
		t.kind, t.result.Kind = never, "never"
	case e.Finally != "":
		t.kind, t.result.Kind = finally, "finally"
	default:
		t.kind, t.result.Kind = eventually, "eventually"
	}
	if t.ranges = p.Ranges(t.kind != never); t.kind == never {
		p.Found.TrackGone()
	}
	j.trials = append(j.trials, t)
	return nil
}

func (j *Judge) watch(p *expressions.Program, s *source, look func()) *watch {
	w := &watch{program: p, look: look}
	w.view = view{judge: j, Source: s, metrics: &w.metrics}
	if s == j.sources[""] && !j.fromScratch {
		w.counting = &expressions.CountingView{View: w.view}
		w.view = w.counting
	}
	s.watches = append(s.watches, w)
	s.readers.Add(p)
	if p.ReadsServing {
		j.serving = append(j.serving, w)
	}
	if p.ReadsTime || p.ReadsMetrics {
		j.restless = append(j.restless, w)
	}
	return w
}

// Begin is the start of the run: times count from here, and windows without a first bound open.
func (j *Judge) Begin() {
	j.origin = j.simulation.Now()
	j.cause = "at the start"
	for _, t := range j.trials {
		if t.opener() == (format.After{}) {
			t.open()
		}
	}
}

// Commit must be called for each commit of the store, after the store shows it.
func (j *Judge) Commit(revision int64, changes []Change) {
	j.round++
	j.revision = revision
	defer func() { j.revision = 0 }()
	j.hideLeftovers(changes)
	var touched []*watch
	store, described := j.sources[""], false
	for i := range changes {
		if changes[i].Resource == api.Namespaces {
			j.namespaces[changes[i].Key] = true
		}
		if !store.readers.Read(changes[i].Resource) {
			continue
		}
		if !described {
			j.cause, described = "revision "+strconv.FormatInt(revision, 10)+" changed "+changes[i].Resource.Kind+" "+changes[i].Key, true
		}
		touched = store.appendTouched(touched, changes[i])
	}
	j.notify(touched)
	if len(j.restless) > 0 {
		j.cause = fmt.Sprintf("at revision %d", revision)
		j.notify(j.restless)
	}
}

// IsRestless reports whether an expression of time or metrics is being watched.
func (j *Judge) IsRestless() bool {
	return slices.ContainsFunc(j.restless, func(w *watch) bool { return w.active && !w.passive })
}

// activate begins to watch an expression. One of time or metrics is evaluated at each heartbeat, so these need their timers.
func (j *Judge) activate(w *watch) {
	if w.active = true; w.program.ReadsTime || w.program.ReadsMetrics {
		j.simulation.WakeDormant()
	}
}

// RenewalSkipped must be called for each renewal of a Lease that is left out. It has expressions of time and metrics evaluated, as its
// commit would.
func (j *Judge) RenewalSkipped() {
	j.round++
	j.cause = "as time passed"
	j.notify(j.restless)
}

// ViewChanged must be called for each change of a view.
func (j *Judge) ViewChanged(name string, c Change) {
	s := j.sources[name]
	if !s.readers.Read(c.Resource) {
		return
	}
	j.round++
	j.cause = fmt.Sprintf("%s saw a change of %s %s", name, c.Resource.Kind, c.Key)
	j.notify(s.appendTouched(nil, c))
}

// appendTouched tells the watches that a change touches about it, and appends them.
func (s *source) appendTouched(touched []*watch, c Change) []*watch {
	for _, i := range s.readers.TouchedBy(c.Resource, c.Key, c.Old, c.New) {
		w := s.watches[i]
		switch touched = append(touched, w); {
		case w.counting == nil:
		case w.active:
			w.counting.Changed(c.Resource, c.Key)
		default:
			w.counting.Changed(c.Resource, "") // It may never be evaluated again.
		}
	}
	return touched
}

func (j *Judge) notify(watches []*watch) {
	for _, w := range watches {
		if w.active && w.round != j.round {
			w.round = j.round
			w.look()
		}
	}
}

func (j *Judge) step(id string) *stepTimes {
	s := j.steps[id]
	if s == nil {
		s = &stepTimes{}
		j.steps[id] = s
	}
	return s
}

// StepBegan must be called when a step begins.
func (j *Judge) StepBegan(id string) {
	s := j.step(id)
	s.began, s.hasBegan = j.simulation.Now(), true
	for _, t := range j.trials {
		if t.spec.Until.Step == id {
			j.later(t.spec.Until.Pause, "step "+id+" began", t.close)
		}
	}
}

// StepEnded must be called when a step has ended.
func (j *Judge) StepEnded(id string) {
	s := j.step(id)
	s.ended, s.hasEnded = j.simulation.Now(), true
	for _, t := range j.trials {
		if t.opener().Step == id {
			j.later(t.opener().Pause, "step "+id+" ended", t.open)
		}
	}
	j.round++
	j.cause = "step " + id + " ended"
	j.notify(j.restless)
}

// GiveUp leaves the expectations undecided that wait for steps which will never end. why is a clause.
func (j *Judge) GiveUp(steps []string, why string) {
	isAmong := func(id string) bool { return id != "" && slices.Contains(steps, id) }
	for _, t := range j.trials {
		if !t.decided && (isAmong(t.opener().Step) || isAmong(t.spec.Until.Step) && !j.step(t.spec.Until.Step).hasBegan) {
			t.decide(reports.NotSeen, "not decided: %s", why)
		}
	}
}

// Drop removes all expectations. They get no verdict, and the run no longer waits for them.
func (j *Judge) Drop() {
	for _, t := range j.trials {
		t.decided, t.watch.active = true, false
		j.simulation.Cancel(t.progress.deadline)
		j.simulation.Cancel(t.progress.stableTimer)
	}
	j.trials, j.outside, j.undecided = nil, nil, 0
}

// RequestsChanged must be called after each request, for expressions that read requests.
func (j *Judge) RequestsChanged() {
	j.round++
	j.cause = "after a request"
	for _, w := range j.restless {
		if w.active && len(w.program.Requests) > 0 {
			w.round = j.round
			w.look()
		}
	}
}

// later runs fn after a pause. It is the world's event, since what runs now may be a simulated process.
func (j *Judge) later(pause format.Duration, cause string, fn func()) {
	if pause == 0 {
		j.cause = cause
		fn()
		return
	}
	j.after(pause.Duration(), fmt.Sprintf("%v after %s", pause, cause), fn)
}

func (j *Judge) after(d time.Duration, cause string, fn func()) sim.Timer {
	return j.simulation.World().After(d, func() {
		j.cause = cause
		fn()
	})
}

// Undecided reports whether the run must go on for a verdict, given that all steps have ended.
func (j *Judge) Undecided() bool {
	for range j.trials {
		if j.trials[j.undecided].needsTime() {
			return true
		}
		j.undecided = (j.undecided + 1) % len(j.trials)
	}
	return false
}

// Watches reports whether an expectation reads a kind, and is open: it has no verdict, or has got one only from the run's end.
// With nil, any open expectation counts.
func (j *Judge) Watches(r *api.Resource) bool {
	return slices.ContainsFunc(j.trials, func(t *trial) bool {
		return (!t.decided || t.lasted) && (r == nil || slices.Contains(t.watch.program.Reads, r))
	})
}

// FirstFailure is when the first expectation failed, if one has.
func (j *Judge) FirstFailure() (at sim.Time, failed bool) {
	for _, t := range j.trials {
		if t.decided && t.result.Verdict == reports.Failed && (!failed || t.decidedAt < at) {
			at, failed = t.decidedAt, true
		}
	}
	return at, failed
}

// Verdict returns an expectation's verdict so far, and when it was reached. It is reports.NotSeen as long as there is none.
func (j *Judge) Verdict(id string) (reports.Verdict, sim.Time) {
	for _, t := range j.trials {
		if t.result.ID == id && t.decided {
			return t.result.Verdict, t.decidedAt
		}
	}
	return reports.NotSeen, 0
}

// Ending is how a run ends.
type Ending struct {
	// Why says so in words where it was not that everything had been decided.
	Why string
	// TimedOut: the scenario's time is up, which fails what has not come true.
	TimedOut bool
	// Broken: somebody stopped the run, so that what held so far may not be called held.
	Broken bool
}

// Finish decides what is left and returns all verdicts, in the order in which the expectations were added.
func (j *Judge) Finish(e Ending) []reports.Expectation {
	results := make([]reports.Expectation, 0, len(j.trials))
	for _, t := range j.trials {
		t.finish(e)
		results = append(results, t.result)
	}
	return results
}

// clock is the time since the start of the run, as people read it.
func (j *Judge) clock(at sim.Time) string { return j.sinceOrigin(at).Round(time.Millisecond).String() }

func (j *Judge) sinceOrigin(at sim.Time) time.Duration { return at.Duration() - j.origin.Duration() }

func (j *Judge) seconds(at sim.Time) *float64 {
	s := j.sinceOrigin(at).Seconds()
	return &s
}

// view is a Source with the run's clock: what expressions see.
type view struct {
	Source
	judge   *Judge
	metrics *metricReads
}

func (v view) Now() time.Time {
	s := v.judge.simulation
	return s.Start().Add(s.Now().Duration())
}

func (v view) Since(step string) (time.Duration, bool) {
	s := v.judge.steps[step]
	if s == nil || !s.hasEnded {
		return 0, false
	}
	return v.judge.simulation.Now().Duration() - s.ended.Duration(), true
}

// View returns what expressions see of the store.
func (j *Judge) View() expressions.View {
	return view{judge: j, Source: j.sources[""], metrics: &metricReads{}}
}
