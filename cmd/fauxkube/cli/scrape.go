package cli

import (
	"context"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports"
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
		return finish(ctx, run)
	}
	return recorder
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
