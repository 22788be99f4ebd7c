package scenarios

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/explain"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/sim"
)

// The limits of a run after its last missed deadline.
const (
	// longestDelay covers the usual timers of Kubernetes, of which the longest take 10 minutes.
	longestDelay = 20 * time.Minute
	// eventsAfterRefusal and eventsOtherwise are multiples of the failed run's events. What was refused seldom comes true.
	eventsAfterRefusal, eventsOtherwise = 1, 10
	// eventsOfAnyRun are allowed in addition.
	eventsOfAnyRun = 50_000
)

// deadline is a wait that has failed, in a run that goes on until its condition is true.
type deadline struct {
	finding       reports.Finding
	began, missed sim.Time
	// met returns the critical path of the moment at which the condition came true, or the zero path. It is nil if that is not followed.
	met func() sim.Path
	// command is nil for an expectation.
	command *awaitedObjects
}

// splitDeadlines adds the splits of a report's missed deadlines, and makes their waits the causes. It reports whether a cause has changed.
//
// A critical path is only known at its end. So the run is repeated, and goes on without further steps until the conditions are true.
func splitDeadlines(ctx context.Context, s *Scenario, o Options, report *reports.Report) bool {
	all := missedDeadlines(report)
	if len(all) == 0 {
		return false
	}
	o = o.silent()
	o.Splits, o.Explain = true, nil
	e, err := Start(s, o)
	if err != nil {
		return false
	}
	defer e.Close()
	if err := runPastDeadlines(ctx, e, all, report.Steps); err != nil || len(e.broken) > 0 {
		return false
	}
	report.Splits = slices.DeleteFunc(report.Splits, func(s reports.Split) bool { return s.Metric == reports.MissedDeadline })
	decided, findings := explain.Decided{}, report.Findings()
	for _, d := range all {
		split, found := d.split(e.run)
		if !found {
			continue
		}
		report.Splits = append(report.Splits, split)
		cause, found := explain.CauseInSplit(report, &d.finding)
		if !found || d.keepsCause(e.run, &split) {
			continue
		}
		decided.Set(&d.finding, cause)
		for i := range findings {
			f := &findings[i]
			if follows := f.Undecided || f.Source == reports.SourceObject; follows && f.Cause.Key() == d.finding.Cause.Key() {
				decided.Set(f, cause)
			}
		}
	}
	if len(decided) > 0 {
		decided.Apply(report)
	}
	return len(decided) > 0
}

// missedDeadlines returns the waits that have run out of time, the earliest first.
func missedDeadlines(report *reports.Report) (all []*deadline) {
	for _, f := range report.Findings() {
		isLate := f.Reason == reports.ReasonTimedOut || f.Reason == "ProgressDeadlineExceeded"
		if !f.Undecided && f.At != nil && (f.Code == reports.CodeExpectationOverdue || f.Source == reports.SourceStep && isLate) {
			all = append(all, &deadline{finding: f})
		}
	}
	slices.SortStableFunc(all, func(a, b *deadline) int { return cmp.Compare(*a.finding.At, *b.finding.At) })
	return all
}

// runPastDeadlines runs until all conditions are true, or a limit is reached. events are those of the failed run.
func runPastDeadlines(ctx context.Context, e *Execution, all []*deadline, events uint64) error {
	if err := e.advance(ctx, func() (sim.Time, bool) { return e.simulation.Now(), e.started || e.ended }); err != nil {
		return err
	}
	multiple := uint64(eventsAfterRefusal)
	for _, d := range all {
		d.missed = e.origin.Add(time.Duration(math.Round(*d.finding.At * float64(time.Second))))
		e.stepsEnd = d.missed
		if d.finding.Cause.Basis != reports.ByRefusal {
			multiple = eventsOtherwise
		}
		if s := e.byID[d.finding.Subject]; s != nil && d.finding.Source == reports.SourceStep {
			d.command = &awaitedObjects{run: e.run, step: s}
			e.cluster.Store().OnCommit(d.command.commit)
		}
	}
	for _, d := range all {
		if err := e.advance(ctx, func() (sim.Time, bool) { return d.missed, true }); err != nil {
			return err
		}
		d.begin(e.run)
	}
	latest, most := e.simulation.Now().Add(longestDelay), e.simulation.Steps()+min(multiple*events+eventsOfAnyRun, longestTraced)
	isOpen := func(d *deadline) bool { return d.met != nil && d.met().IsZero() }
	return e.advance(ctx, func() (sim.Time, bool) {
		now := e.simulation.Now()
		return now, now > latest || e.simulation.Steps() > most || !slices.ContainsFunc(all, isOpen)
	})
}

// begin is called at the failure. From then on, met follows the condition.
func (d *deadline) begin(r *run) {
	program := planning.ExpressionOf(r.plan, &d.finding)
	if d.finding.Source == reports.SourceExpectation {
		if spec, opened := r.judge.Awaited(d.finding.Subject); spec != nil && spec.View == "" {
			d.began, d.met = opened, r.followExpression(program, spec.Stable.Duration())
		}
		return
	}
	s := r.byID[d.finding.Subject]
	switch {
	case s == nil || !s.HasBegan:
	case s.Waiting != nil:
		d.began, d.met = s.Began, r.followExpression(s.Waiting.Program(), 0)
	case len(s.Progress.Unmet()) > 0:
		d.began, d.met = s.Began, d.command.end()
	}
}

// followExpression returns what gives the path of the moment from which an expression is true, and is so again after the time stable.
// It returns nil if the expression is true already, or can come true without an event that is its cause.
func (r *run) followExpression(program *expressions.Program, stable time.Duration) func() sim.Path {
	if program.ReadsTime || program.ReadsMetrics || len(program.Requests) > 0 {
		return nil
	}
	wait := r.judge.Await(program)
	if wait.IsSet() {
		return nil
	}
	return func() sim.Path {
		if stable > 0 && wait.IsSet() && r.simulation.Now().Sub(endOf(wait.Path)) >= stable {
			if again := r.judge.Await(program); again.IsSet() {
				stable = 0
			} else {
				wait = again
			}
		}
		if stable > 0 || wait.Err != nil {
			return sim.Path{}
		}
		return wait.Path
	}
}

func endOf(p sim.Path) sim.Time { return p.Last(0).To }

// awaitedObjects follows the objects for which a step's kubectl waits. They can all have their states before the step fails, because
// kubectl wait goes on with the next object after a timeout.
type awaitedObjects struct {
	run  *run
	step *step
	// final is what was unmet at the failure, and nil before it.
	final []kubectl.Awaited
	// path is that of the commit since which all have their states.
	path sim.Path
}

func (w *awaitedObjects) commit(c cluster.Commit) {
	all := w.final
	if all == nil {
		all = w.step.Progress.Unmet()
	} else if !w.path.IsZero() {
		return
	}
	for _, change := range c.Changes {
		isChanged := func(a kubectl.Awaited) bool { return a.Key == change.Key && a.Resource == change.Resource }
		switch i := slices.IndexFunc(all, isChanged); {
		case i < 0:
		case slices.ContainsFunc(all, w.isUnmet):
			w.path = sim.Path{}
		case !all[i].IsMet(change.Old):
			w.path = w.run.simulation.Path()
		}
	}
}

func (w *awaitedObjects) isUnmet(a kubectl.Awaited) bool {
	o, _ := w.run.cluster.Store().Get(a.Resource, a.Key)
	return !a.IsMet(o)
}

// end is called at the failure. It returns what gives the path, or nil if the command has only failed to see the states.
func (w *awaitedObjects) end() func() sim.Path {
	w.final = slices.Clone(w.step.Progress.Unmet())
	if slices.ContainsFunc(w.final, w.isUnmet) {
		w.path = sim.Path{}
	} else if w.path.IsZero() || len(w.step.Touched) < 2 {
		return nil
	}
	return func() sim.Path { return w.path }
}

// split divides the time from the start of the wait to its failure. It returns false unless the condition came true without later steps.
func (d *deadline) split(r *run) (reports.Split, bool) {
	if d.met == nil || d.met().IsZero() {
		return reports.Split{}, false
	}
	path := d.met()
	mayHaveHelped := func(s *step) bool { return s.HasBegan && s.Disturbs() && s.Began >= d.missed && s.Began <= endOf(path) }
	if slices.ContainsFunc(r.steps, mayHaveHelped) {
		return reports.Split{}, false
	}
	interval := sim.Interval{Path: path, From: d.began, To: min(d.missed, endOf(path))}
	s, redact := reports.NewSplit(metrics.Example{Interval: interval}), r.redactor()
	s.Metric, s.Ended = reports.MissedDeadline, *r.seconds(interval.To)
	if d.finding.Source == reports.SourceStep {
		s.Step = d.finding.Subject
	} else {
		s.Expectation = d.finding.Subject
	}
	for i := range s.Parts {
		s.Parts[i].Object = redact(s.Parts[i].Object)
	}
	return s, s.Seconds > 0
}

// keepsCause reports whether the recorded cause is a fault, or a refusal that still held at the deadline. It did if it is the state of
// an object, if it was made again later, or if it has lasted as long as the scenario says.
func (d *deadline) keepsCause(r *run, s *reports.Split) bool {
	c := d.finding.Cause
	if c.Fault || c.Basis != reports.ByRefusal {
		return c.Fault
	}
	named := func(ref reports.Ref) decision.Object {
		resource, _, _ := refs.Get(r.cluster.Store(), ref)
		return decision.Object{Resource: resource, Key: api.Key(ref.Namespace, ref.Name)}
	}
	ledger := r.causes.record.Decisions
	decisions := slices.Clone(ledger.About(named(c.Witness)))
	if obstacle := named(c.Object); obstacle.Resource != nil {
		decisions = append(decisions, ledger.LatestBy(obstacle))
	}
	isRepeated := slices.ContainsFunc(decisions, func(later *decision.Recorded) bool {
		return later != nil && later.Effect == decision.Refuses && later.At > d.missed && reports.CauseKind(later.Class) == c.Kind
	})
	return c.Kind == reports.CauseState || isRepeated || s.Parts[0].Basis == reports.BasisScenario
}
