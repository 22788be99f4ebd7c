package experiments

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/causes/suspects"
	"github.com/fauxkube/fauxkube/scenarios/causes/variation"
	"github.com/fauxkube/fauxkube/sim"
)

// Runner runs a variation of the failed run, and stops it after a number of events. It is called from several goroutines.
type Runner func(ctx context.Context, v variation.Variation, events uint64) (*reports.Report, error)

// group is some suspects that are taken away together.
type group []*suspects.Suspect

// world is a variation that should make no difference. The zero value is the failed run itself.
type world struct {
	nudge      int
	seedOffset uint64
}

// experiment is one run.
type experiment struct {
	group
	world
}

func (e experiment) variation() variation.Variation {
	v := variation.Variation{Nudge: e.nudge, SeedOffset: e.seedOffset}
	for _, s := range e.group {
		v = v.With(s.Variation)
	}
	return v
}

// experimentKey is equal for equal experiments.
type experimentKey string

func (e experiment) key() experimentKey {
	var ids []string
	for _, s := range e.group {
		ids = append(ids, s.ID)
	}
	slices.Sort(ids)
	return experimentKey(fmt.Sprint(e.world, ids))
}

// lab runs experiments within a budget, and each of them once.
type lab struct {
	budget
	ctx    context.Context
	runner Runner
	// results has nil for a variation that is not a valid scenario.
	results map[experimentKey]*reports.Report
	// exhausted says that an experiment was not made or was stopped.
	exhausted bool
	// bugs has the panics of experiments.
	bugs error
}

func newLab(ctx context.Context, c *Case) *lab {
	results := map[experimentKey]*reports.Report{experiment{}.key(): c.Report}
	return &lab{ctx: ctx, runner: c.Run, budget: budgetFor(c.Report, c.ManifestBytes()), results: results}
}

// run makes experiments side by side. It leaves out the last ones if the budget is too small.
func (l *lab) run(all ...experiment) {
	open := slices.DeleteFunc(slices.Clone(all), l.has)
	if len(open) > l.affordable() {
		open, l.exhausted = open[:l.affordable()], true
	}
	if len(open) == 0 {
		return
	}
	events := l.share(len(open))
	pool := batch.Pool[experiment, *reports.Report]{Do: func(ctx context.Context, e experiment) (*reports.Report, error) {
		run := func(func(*sim.Simulation)) (*reports.Report, error) { return l.runner(ctx, e.variation(), events) }
		return batch.Guard(batch.Label{Run: "an experiment"}, run)
	}}
	next := func() (e experiment, more bool) {
		if more = len(open) > 0; more {
			e, open = open[0], open[1:]
		}
		return e, more
	}
	_ = pool.Run(l.ctx, next, l.record) // Its only error is the end of the context, which Investigate checks.
}

func (l *lab) has(e experiment) bool {
	_, known := l.results[e.key()]
	return known
}

func (l *lab) record(e experiment, result *reports.Report, err error) error {
	if bug, isBug := errors.AsType[*batch.Bug](err); isBug {
		l.bugs = errors.Join(l.bugs, bug)
	}
	if err != nil {
		l.results[e.key()] = nil
		return nil
	}
	l.results[e.key()] = result
	l.charge(result)
	l.exhausted = l.exhausted || result.Partial != ""
	return nil
}
