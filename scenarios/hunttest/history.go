package hunttest

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// move is what a case asks of its simulation: to start, to perform a step, or to finish.
type move struct {
	// key is equal for equal moves.
	key string
	// start is set for the first move, step for the following ones, and neither for the last. A later move can have start too: the run
	// then begins anew with a scenario that has all steps so far, and more expectations.
	start *scenarios.Scenario
	step  *format.Step
	// text describes the step.
	text string
}

// outcome is all that a test can learn of a move.
type outcome struct {
	key    string
	writes []write
	now    time.Duration
	row    reports.Step
	// failures are the findings and errors with which the run has ended, and details says more about them.
	failures, details []string
	// hasFindings is true if the report has some, so that a run of the scenario would not hold either.
	hasFindings bool
}

// write is a commit of the store.
type write struct {
	at      time.Duration
	changes []cluster.Change
}

// history is a simulation with the outcomes of its moves.
type history struct {
	run      scenarios.Driver
	outcomes []*outcome
	// writes are those of the current move.
	writes []write
	// reached is where the simulation has last stopped.
	reached position
}

// simulate makes a move. The error says that the move is invalid.
func (h *history) simulate(ctx context.Context, m move) (err error) {
	previous := h.run
	switch {
	case m.start != nil:
		err = h.start(m.start)
	case m.step != nil:
		err = h.run.Add(*m.step)
	}
	if err != nil {
		return err
	}
	o := &outcome{key: m.key}
	isLast := m.start == nil && m.step == nil
	if err := h.run.Continue(ctx, func() bool { return !isLast && h.run.Idle() }); err != nil {
		o.failures = []string{err.Error()}
	}
	h.reached = positionOf(h.run.Simulation())
	if m.start != nil {
		if previous.Execution != nil && !isAtSameWrite(previous, h.run) {
			return errors.New("with these expectations, the earlier actions take another course: put them into the scenario of Start")
		}
		h.followStore()
	}
	if m.step != nil {
		o.row, _ = h.run.Outcome(m.step.Name)
	}
	o.now = h.run.Now()
	o.writes, h.writes = h.writes, nil
	if h.run.Ended() {
		h.judge(ctx, o, isLast)
	}
	h.outcomes = append(h.outcomes, o)
	return nil
}

// start replaces the run by a new one. After an error, the old one stays.
func (h *history) start(s *scenarios.Scenario) error {
	run, err := scenarios.Drive(s, scenarios.Options{Seed: s.Spec.Seeds[0]})
	if err == nil {
		h.close()
		h.run = run
	}
	return err
}

// isAtSameWrite compares two runs without their digests, which also cover the timers of expectations.
func isAtSameWrite(a, b scenarios.Driver) bool {
	return a.Now() == b.Now() && a.Cluster().Store().Revision() == b.Cluster().Store().Revision()
}

// followStore records the present objects as one write, and then all commits.
func (h *history) followStore() {
	store := h.run.Cluster().Store()
	h.writes = []write{{h.run.Now(), contentsOf(store)}}
	store.OnCommit(func(c cluster.Commit) { h.writes = append(h.writes, write{h.run.Now(), slices.Clone(c.Changes)}) })
}

// judge adds the findings of a run that has ended.
func (h *history) judge(ctx context.Context, o *outcome, isLast bool) {
	report, err := h.run.Finish(ctx)
	if err != nil {
		o.failures = append(o.failures, err.Error())
		return
	}
	o.hasFindings = !report.Held()
	for _, f := range report.Findings() {
		o.failures = append(o.failures, f.String())
		o.details = append(o.details, f.Details...)
	}
	if len(o.failures) == 0 && !isLast {
		o.failures = []string{"the run ended before the test did"}
	}
}

// beginsWith reports whether these were the first moves.
func (h *history) beginsWith(moves []move) bool {
	same := func(o *outcome, m move) bool { return o.key == m.key }
	return len(h.outcomes) >= len(moves) && slices.EqualFunc(h.outcomes[:len(moves)], moves, same)
}

// catchUp makes those of the moves that it has not made yet. If the run fails before the last, they all have that outcome.
func (h *history) catchUp(ctx context.Context, moves []move) error {
	for _, m := range moves[len(h.outcomes):] {
		if n := len(h.outcomes); n > 0 && len(h.outcomes[n-1].failures) > 0 {
			h.outcomes = append(h.outcomes, h.outcomes[n-1])
		} else if err := h.simulate(ctx, m); err != nil {
			return err
		}
	}
	return nil
}

func (h *history) close() {
	if h.run.Execution != nil {
		_ = h.run.Close() // Only a trace can fail.
	}
}

// memory has the histories that were used last. To shrink one number, rapid tries hundreds of inputs, most of which lead to the same
// few sequences of moves. Equal moves have equal outcomes, so these cases need no simulation. Their checks in Go still run.
type memory struct{ histories []*history }

// rememberedHistories is small, because each holds a whole cluster.
const rememberedHistories = 8

// find returns a history that begins with the moves, or nil.
func (m *memory) find(moves []move) *history {
	if i := slices.IndexFunc(m.histories, func(h *history) bool { return h.beginsWith(moves) }); i >= 0 {
		return m.histories[i]
	}
	return nil
}

func (m *memory) keep(h *history) {
	others := slices.DeleteFunc(m.histories, func(other *history) bool { return other == h })
	m.histories = append([]*history{h}, others[:min(len(others), rememberedHistories-1)]...)
}
