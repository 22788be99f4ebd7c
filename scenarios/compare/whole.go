package compare

import (
	"context"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/gpu/openb"
	"github.com/fauxkube/fauxkube/workloads/gpu/openb/whole"
)

// wholeMetrics are what runs through a whole cluster measure besides. A policy that draws places otherwise: it draws other numbers.
var wholeMetrics = listed("placed_otherwise", "simulated_seconds")

// runWhole runs a policy through a whole cluster, and in protocol mode beside it.
func (s *Openb) runWhole(ctx context.Context, t *openb.Trace, run comparison.Run) (comparison.Run, error) {
	placements, err := s.placeWhole(ctx, t, &run)
	if err != nil {
		return comparison.Run{}, err
	}
	otherwise, i := 0, 0
	_, err = openb.Follow(t, run.Scheduler, int64(run.Seed), openb.Ties(s.options.Ties), func(p openb.Placement) {
		if p.Node != placements[i].Node || !slices.Equal(p.GPUs, placements[i].GPUs) {
			otherwise++
		}
		i++
	})
	if err != nil {
		return comparison.Run{}, err
	}
	all := measures(openb.Replay(t, int64(run.Seed), placements))
	all = append(all, catalogue.Measure{Metric: "placed_otherwise", Value: float64(otherwise)})
	run.Measures = append(all, run.Measures...)
	return run, nil
}

// placeWhole returns the placements of a whole cluster, and records in run the time that they took.
func (s *Openb) placeWhole(ctx context.Context, t *openb.Trace, run *comparison.Run) ([]openb.Placement, error) {
	var watch *scheduler.Stopwatch
	if s.options.Stopwatch != nil {
		watch = s.options.Stopwatch()
	}
	o := whole.Options{Seed: int64(run.Seed), Ties: openb.Ties(s.options.Ties)}
	candidate := s.candidates[run.Scheduler]
	if candidate != nil {
		o.Scheduler = candidate.config
	} else {
		o.Policy = run.Scheduler
	}
	o.Started = func(x *sim.Simulation) { s.options.started(ctx, x) }
	o.Topology = func(top *cluster.Topology) {
		top.Stopwatch = watch
		if candidate != nil {
			top.Costs = candidate.withCosts(top.Costs)
		}
	}
	report := batch.ObserverOf(ctx).Run()
	o.Progress = func(decided, pods int) {
		report(func() string {
			return fmt.Sprintf("%s, seed %d, %d of %d pods", run.Scheduler, run.Seed, decided, pods)
		})
	}
	w, err := whole.Run(ctx, t, o)
	if err != nil {
		return nil, err
	}
	if watch != nil {
		run.Host, run.Decisions = watch.Spent, watch.Decisions
	}
	run.Measures = []catalogue.Measure{{Metric: "simulated_seconds", Value: w.Simulated.Seconds()}}
	return w.Placements, nil
}
