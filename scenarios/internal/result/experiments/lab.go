package experiments

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/variation"
	"github.com/fauxkube/fauxkube/scenarios/internal/result/suspects"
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

// The budget, in events of the simulator. The benchmarks failing-small and failing-3k hold a failed run to 20 and to 5 times the cost of a
// plain one.
const (
	// runsIfSmall and runsIfLarge are multiples of the failed run's events. Between the two sizes, the multiple falls with the pods.
	runsIfSmall, runsIfLarge = 16, 3
	podsIfSmall              = 500
	// eventsOfStarts is added for small runs. Starting the program costs as much as 35,000 events, which experiments do not pay.
	eventsOfStarts = runsIfSmall * 35_000
	// mostEvents take about two minutes of processor time.
	mostEvents = 40_000_000
)

func budgetFor(failed *reports.Report) uint64 {
	pods := uint64(failed.Cluster.PodsAtEnd)
	if pods <= podsIfSmall {
		return min(runsIfSmall*failed.Steps+eventsOfStarts, mostEvents)
	}
	return min(max(runsIfSmall*podsIfSmall/pods, runsIfLarge)*expectedEvents(failed), mostEvents)
}

// expectedEvents is the least that is reserved for an experiment.
func expectedEvents(failed *reports.Report) uint64 { return failed.Steps + failed.Steps/8 + 1 }

// lab runs experiments within a budget, and each of them once.
type lab struct {
	ctx            context.Context
	runner         Runner
	left, expected uint64
	// results has nil for a variation that is not a valid scenario.
	results map[experimentKey]*reports.Report
	// exhausted says that an experiment was not made or was stopped.
	exhausted bool
	// bugs has the panics of experiments.
	bugs error
}

func newLab(ctx context.Context, runner Runner, failed *reports.Report) *lab {
	results := map[experimentKey]*reports.Report{experiment{}.key(): failed}
	return &lab{ctx: ctx, runner: runner, left: budgetFor(failed), expected: expectedEvents(failed), results: results}
}

// affordable returns how many more experiments the budget allows.
func (l *lab) affordable() int { return int(l.left / l.expected) }

// run makes experiments side by side. It leaves out the last ones if the budget is too small.
func (l *lab) run(all ...experiment) {
	open := slices.DeleteFunc(slices.Clone(all), l.has)
	if len(open) > l.affordable() {
		open, l.exhausted = open[:l.affordable()], true
	}
	if len(open) == 0 {
		return
	}
	events := l.left / uint64(len(open))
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
	l.left -= min(result.Steps, l.left)
	l.exhausted = l.exhausted || result.Partial != ""
	return nil
}
