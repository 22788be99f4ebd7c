package compare

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

// subject returns the comparison with a size of the pool.
func (s *sizer) subject(count int) (*Arrivals, error) {
	if a := s.sized[count]; a != nil {
		return a, nil
	}
	w, err := s.given.timelines[0].resized(s.setting(), strconv.Itoa(count))
	if err != nil {
		return nil, fmt.Errorf("with %s: %w", units.Count(count, "node"), err)
	}
	t, err := newTimeline(w, s.options.Loads[0], &s.options)
	if err != nil {
		return nil, fmt.Errorf("with %s: %w", units.Count(count, "node"), err)
	}
	s.sized[count] = &Arrivals{options: s.options, timelines: []*timeline{t}, candidates: s.given.candidates}
	return s.sized[count], nil
}

// try runs a scheduler with a size. The first seed runs alone, because it shows most sizes to be too small.
func (s *sizer) try(ctx context.Context, scheduler string, count int) (*SizeTrial, error) {
	what := fmt.Sprintf("%s with %s", scheduler, units.Count(count, "node"))
	if s.Progress != nil {
		s.Progress(what)
	}
	ctx = batch.InStage(ctx, what)
	a, err := s.subject(count)
	if err != nil {
		return nil, err
	}
	table := a.timelines[0].table
	t := &SizeTrial{Nodes: count, Holds: true, Worst: make([]*float64, len(s.requirements))}
	t.DollarsPerHour = jobs.DollarsPerHour(table.Nodes)
	if never := neverFitting(table); len(never) > 0 && !s.options.WholeCluster {
		t.failFor(neverFitReason(len(never), len(table.Jobs), never[0]), mayComeToFit(never, count))
		return t, nil
	}
	seeds := a.Header().Seeds
	for _, some := range [][]uint64{seeds[:1], seeds[1:]} {
		if !t.Holds || len(some) == 0 {
			break
		}
		runs, err := s.run(ctx, a, scheduler, some)
		if err != nil {
			return nil, err
		}
		for i := range runs {
			s.judge(t, &runs[i])
		}
	}
	if i := slices.Index(t.Worst, nil); t.Holds && i >= 0 {
		return nil, fmt.Errorf("--require %s: no run has such a job: give a larger --window, or none", s.Require[i])
	}
	return t, nil
}

func neverFitting(t *jobs.Table) (never []*jobs.Job) {
	for i, is := range jobs.NeverFit(t.Jobs, t.Nodes) {
		if is {
			never = append(never, &t.Jobs[i])
		}
	}
	return never
}

func neverFitReason(never, all int, first *jobs.Job) string {
	return fmt.Sprintf("%d of %s can never fit: %s", never, units.Count(all, "job"), asks(first))
}

// mayComeToFit reports whether a larger pool could hold some jobs. It cannot if it has a node for each member of one.
func mayComeToFit(never []*jobs.Job, count int) bool {
	return !slices.ContainsFunc(never, func(j *jobs.Job) bool { return int(j.Members) <= count })
}

func (s *sizer) run(ctx context.Context, a *Arrivals, scheduler string, seeds []uint64) ([]comparison.Run, error) {
	runs := make([]comparison.Run, len(seeds))
	do := func(ctx context.Context, seed uint64) (comparison.Run, error) {
		r, err := new(RunOptions).runCell(ctx, a, Cell{Scheduler: scheduler, Scenario: a.timelines[0].name, Seed: seed})
		for i := range s.requirements {
			if statistic := s.requirements[i].statistic; statistic != nil {
				addStatistic(&r, statistic)
			}
		}
		if r.Jobs != nil {
			account := r.Jobs.Account()
			r.Jobs = &comparison.Jobs{Account: func() *comparison.JobAccount { return account }}
		}
		return r, err
	}
	_, err := batch.Run(ctx, batch.Options{Jobs: s.Jobs}, seeds, do, func(i int, r comparison.Run, err error) error {
		runs[i] = r
		return err
	})
	return runs, err
}

// judge adds a run to the trial of its size.
func (s *sizer) judge(t *SizeTrial, r *comparison.Run) {
	t.Seeds++
	t.runs = append(t.runs, comparison.Run{Scheduler: r.Scheduler, Seed: r.Seed, Measures: r.Measures, Findings: r.Findings})
	t.notes = append(t.notes, r.Notes...)
	var waiting []reports.WaitingPart
	if r.Jobs != nil {
		waiting = r.Jobs.Account().Waiting
		t.growing += r.Jobs.Account().QueueGrows
	}
	t.QueueGrows = comparison.QueueGrowsNote(t.growing/float64(t.Seeds)) != nil
	if t.Holds { // The causes are those of the first run that fails, if one does.
		t.Waiting = waiting
	}
	if never, _ := valueOf(r, "jobs_never_fit"); never > 0 {
		t.failFor(fmt.Sprintf("%s can never fit", units.Count(int(never), "job")), true)
	}
	if len(r.Findings) > 0 {
		t.broken = t.Holds && r.Findings[0].Code == CodeSchedulerFailed
		t.failFor(r.Findings[0].Message, s.lacksRoom(waiting))
	}
	t.addWork(r)
	for i := range s.requirements {
		required := &s.requirements[i]
		value, measured := valueOf(r, required.Name)
		if !measured { // A window may have none of the selected jobs.
			continue
		}
		t.Worst[i] = new(max(value, *cmp.Or(t.Worst[i], &value)))
		if !required.isMetBy(value) {
			t.failFor(fmt.Sprintf("%s is %s with seed %d", required.Title, required.amount(value), r.Seed), s.lacksRoom(waiting))
		}
	}
}

// addWork adds what a run has used and lost. Seeds must count it already.
func (t *SizeTrial) addWork(r *comparison.Run) {
	use, measured := valueOf(r, "gpu_use")
	if !measured {
		use, _ = valueOf(r, "cpu_use")
	}
	t.UsePercent += (use - t.UsePercent) / float64(t.Seeds)
	gpuHours, _ := valueOf(r, "lost_gpu_hours")
	cpuHours, _ := valueOf(r, "lost_cpu_hours")
	t.lostGPUHours += gpuHours
	t.lostCPUHours += cpuHours
}

func valueOf(r *comparison.Run, metric string) (value float64, measured bool) {
	for _, m := range r.Measures {
		if m.Metric == metric {
			return m.Value, true
		}
	}
	return 0, false
}

// lacksRoom reports whether some job has waited for room.
func (s *sizer) lacksRoom(parts []reports.WaitingPart) bool {
	regardless := []reports.WaitingCause{reports.WaitedForOrder, reports.WaitedForQuota, reports.WaitedOtherwise}
	if s.options.WholeCluster { // There, an interrupted job waits for the control plane even if it has room.
		regardless = append(regardless, reports.WaitedAfterPreemption, reports.WaitedAfterFailure)
	}
	return slices.ContainsFunc(parts, func(p reports.WaitingPart) bool { return !slices.Contains(regardless, p.Cause) })
}
