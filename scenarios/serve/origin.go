package serve

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/serve/session"
	"github.com/fauxkube/fauxkube/sim"
)

// origin describes the run that clients talk to, so that it can be run again up to any moment.
type origin struct {
	scenario    *scenarios.Scenario
	options     scenarios.Options
	toItsEnd    bool
	keepJudging bool
	// webhooks is nil until the live run has started.
	webhooks *session.Webhooks

	// The following fields describe the live run when clients could first connect. opened is the time since the steps began.
	opened  time.Duration
	named   []string
	nodes   int
	failed  bool
	opening *reports.Report
}

func (o *origin) label() batch.Label {
	name := o.scenario.Metadata.Name
	return batch.Label{Run: fmt.Sprintf("scenario %s, seed %d, mode %s", name, o.options.Seed, o.options.ModeOf(o.scenario)), Repeat: o.options.Repeat, TraceName: name}
}

// The cluster's clock begins in the past, so that it shows the present when clients connect: kubectl describe computes ages from its own
// clock. These are more than an empty cluster takes to boot, and than most scenarios take. What is left of them costs start-up time.
const (
	bootHeadStart     = 20 * time.Second
	scenarioHeadStart = 15 * time.Minute
)

// headStart estimates how long it takes until clients can connect. A run ends a quiet minute after its last step.
func (o *origin) headStart() time.Duration {
	switch steps := o.scenario.Spec.Steps; {
	case !o.toItsEnd:
		return bootHeadStart
	case len(steps) == 0:
		return bootHeadStart + time.Minute
	case steps[len(steps)-1].At == 0:
		return scenarioHeadStart
	default:
		return min(bootHeadStart+steps[len(steps)-1].At.Duration()+time.Minute, scenarioHeadStart)
	}
}

// startLive starts the run that clients will talk to. Unless the scenario has a start time or a dump, the cluster's clock then shows the real time.
func (o *origin) startLive(ctx context.Context, headStart time.Duration, watch func(*sim.Simulation)) (*session.Session, error) {
	start := &o.scenario.Spec.StartTime
	twin, err := planning.TwinOf(o.scenario)
	if err != nil {
		return nil, err
	}
	followsRealTime := start.IsZero() && twin == nil
	if followsRealTime {
		start.Time = time.Now().Add(-headStart).UTC().Truncate(time.Second)
	}
	s, report, err := o.start(ctx, o.options, watch)
	if err == nil && followsRealTime && o.toItsEnd && headStart < scenarioHeadStart && s.Time().After(time.Now()) { // The head start was too short.
		start.Time = start.Add(-time.Until(s.Time())).Truncate(time.Second)
		if err = s.Run().Close(); err == nil {
			s, report, err = o.start(ctx, o.options, watch)
		}
	}
	if err != nil {
		return nil, err
	}
	run := s.Run()
	o.opened, o.named, o.nodes, o.opening = run.Now(), run.Named(), len(run.Cluster().Nodes()), report
	o.failed = run.HasFailed()
	if followsRealTime {
		if err := s.CatchUp(time.Now()); err != nil {
			_ = run.Close() // The first error is the one that matters.
			return nil, err
		}
	}
	return s, nil
}

// start runs the scenario up to where clients find it. It returns the scenario's report if its expectations are decided there.
func (o *origin) start(ctx context.Context, options scenarios.Options, watch func(*sim.Simulation)) (s *session.Session, report *reports.Report, err error) {
	run, err := scenarios.Start(o.scenario, options)
	if err != nil {
		return nil, nil, err
	}
	defer closeUnlessOpened(run, &s)
	watch(run.Simulation())
	outside := o.outside(run)
	moment := scenarios.At(0)
	if o.toItsEnd {
		moment = scenarios.End()
	}
	if err := run.RunUntil(ctx, moment); err != nil {
		return nil, nil, err
	}
	if o.toItsEnd && !o.keepJudging {
		report = run.Report()
	}
	s, err = outside.Open()
	return s, report, err
}

// outside takes the calls of webhooks that leave a run. Repetitions get the answers that the live run got.
func (o *origin) outside(run *scenarios.Execution) *session.Outside {
	if o.webhooks == nil {
		return session.NewOutside(run, o.scenario, o.options.Webhooks)
	}
	return session.RepeatOutside(run, *o.webhooks)
}

func closeUnlessOpened(run *scenarios.Execution, s **session.Session) {
	if *s == nil {
		_ = run.Close() // The caller returns the error that matters.
	}
}

// again implements rerun. Clients can only have changed what comes after the time at which they could connect.
func (o *origin) again(ctx context.Context, text string, operations []session.Operation) (s *session.Session, err error) {
	options := o.options
	options.Trace, options.Progress = nil, nil // They belong to the live run.
	if at, err := time.ParseDuration(text); err == nil && at >= o.opened {
		opened, _, err := o.start(ctx, options, func(*sim.Simulation) {})
		if err != nil {
			return nil, err
		}
		defer closeUnlessOpened(opened.Run(), &s)
		if err := opened.ReplayUntil(ctx, operations, at); err != nil {
			return nil, err
		}
		return opened, nil
	}
	run, err := scenarios.Start(o.scenario, options)
	if err != nil {
		return nil, err
	}
	defer closeUnlessOpened(run, &s)
	outside := o.outside(run)
	if i := slices.IndexFunc(o.named, func(moment string) bool { return contextName(moment) == text }); i >= 0 {
		text = o.named[i]
	}
	moment, err := run.Moment(text)
	if err != nil {
		return nil, err
	}
	if err := run.RunUntil(ctx, moment); err != nil {
		return nil, fmt.Errorf("%w; %s", err, o.onlyTimes())
	}
	if run.Now() > o.opened { // This run lacks what clients have done.
		return nil, fmt.Errorf("%s: %s", text, o.onlyTimes())
	}
	return outside.Open()
}

func (o *origin) onlyTimes() string {
	return fmt.Sprintf("from %v on, when clients could connect, only a time such as 1m10s names a moment", o.opened.Round(time.Millisecond))
}

// contextName returns a moment's name without the characters that are awkward in a command line or a path.
func contextName(moment string) string {
	return strings.NewReplacer(" ", "-", "/", "-").Replace(moment)
}

func digestText(s *session.Session) string { return fmt.Sprintf("%016x", s.Digest()) }
