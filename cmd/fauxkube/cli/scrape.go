package cli

import (
	"context"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/openmetrics"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/sim/host"
)

// scrapeInterval is the interval that Grafana assumes by default.
const scrapeInterval = 15 * time.Second

// scrape makes the job record its metrics periodically. That does not change the run.
func (j *job) scrape() *openmetrics.Recorder {
	recorder, finish := openmetrics.NewRecorder(j.scenario.Metadata.Name), j.carryOut
	j.carryOut = func(ctx context.Context, run *scenarios.Execution) (*reports.Report, error) {
		s, c := run.Simulation(), run.Cluster()
		scrape := func() { recorder.Scrape(s.Start().Add(s.Now().Duration()), c.Metrics(), scrapeTargets(c)) }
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
			message := "the start-up times in the exported series lack " + layout.GroupedCount(l.Unfinished, "pod") +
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
