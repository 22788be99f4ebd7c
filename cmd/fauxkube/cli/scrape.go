package cli

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/openmetrics"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim/host"
)

// scrapeInterval is the interval that Grafana assumes by default.
const scrapeInterval = 15 * time.Second

// simulateEverything turns off the estimates of heartbeats and requests, which the series would lack. The command that repeats the run
// gets flags with the same effect.
func (s *source) simulateEverything() {
	s.words = slices.Clone(s.words)
	if spec := &s.scenario.Spec; !spec.AllHeartbeats {
		spec.AllHeartbeats, s.words = true, append(s.words, "--all-heartbeats")
	}
	s.makeExact("spec", s.scenario.Spec.Steps)
}

func (s *source) makeExact(parent string, list []format.Step) {
	for i := range list {
		path := fmt.Sprintf("%s.steps[%d]", parent, i)
		if q, sends := list[i].Do.(steps.Requests); sends && !q.Exact {
			q.Exact = true
			list[i].Do, s.words = q, append(s.words, "--set", path+".requests.exact=true")
		}
		s.makeExact(path, list[i].Steps)
	}
}

// scrape makes the job record its metrics periodically. That does not change the run.
func (j *job) scrape() *openmetrics.Recorder {
	recorder, finish := openmetrics.NewRecorder(j.scenario.Metadata.Name), j.carryOut
	j.carryOut = func(ctx context.Context, run *scenarios.Execution) (*reports.Report, error) {
		s, c := run.Simulation(), run.Cluster()
		scrape := func() {
			s.CatchUp()
			recorder.Scrape(s.Start().Add(s.Now().Duration()), c.Metrics(), scrapeTargets(c))
		}
		for at := time.Duration(0); run.RunUntil(ctx, scenarios.At(at)) == nil; at += scrapeInterval {
			scrape()
		}
		scrape()
		report, err := finish(ctx, run)
		if err == nil {
			noteLeftOut(report)
		}
		return report, err
	}
	return recorder
}

// noteLeftOut says how many pods the exported latencies lack.
func noteLeftOut(r *reports.Report) {
	for _, l := range r.Latencies {
		if l.Name == catalogue.PodStartup && l.Unfinished > 0 {
			message := "the start-up times in the exported series lack " + units.GroupedCount(l.Unfinished, "pod") +
				" that never ran, and the scheduler's times lack those that got no node"
			r.AddNote(reports.Note{Kind: reports.Skipped, Code: "series-leave-out-pods", Message: message})
		}
	}
}

func scrapeTargets(c *cluster.Cluster) (targets []openmetrics.Target) {
	add := func(job string, processes []*host.Process) {
		for _, p := range processes {
			targets = append(targets, openmetrics.Target{Job: job, Instance: p.Machine().Name(), Up: p.IsUp() && !p.Paused()})
		}
	}
	add(openmetrics.APIServer, c.APIServerProcesses())
	add(openmetrics.Etcd, c.EtcdProcesses())
	add(openmetrics.Scheduler, c.SchedulerProcesses())
	add(openmetrics.ControllerManager, c.ControllerManagerProcesses())
	return targets
}
