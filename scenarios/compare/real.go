package compare

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/hosting/built"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// realScheduler is a candidate whose program takes the place of the scheduler's model.
type realScheduler struct {
	name, file, hash string
	metered          bool
}

// SetRealSchedulers adds a candidate for each program from foreign.Build. It replaces kube-scheduler, and gets the scenario's own
// configuration. All candidates then run on whole clusters.
//
// A candidate is named after its file, with as many folders as tell it from other schedulers. It follows Options.Schedulers or their
// default, unless they name it. It is an error if a file is no such program, or is given twice.
func (o *Options) SetRealSchedulers(files ...string) error {
	var paths []string
	for _, file := range files {
		checked, err := foreign.ControlPlane{Scheduler: file}.Checked()
		if err != nil {
			return err
		}
		paths = append(paths, checked.Scheduler)
	}
	o.real = nil
	for i, path := range paths {
		name := o.nameOfFile(path, slices.Concat(paths[:i], paths[i+1:]))
		if name == "" {
			return fmt.Errorf("scheduler: %s is given twice", files[i])
		}
		o.real = append(o.real, realScheduler{name: name, file: path, hash: batch.ProgramHash(path), metered: built.IsMetered(path)})
		o.WholeCluster = true
	}
	return nil
}

// nameOfFile returns the shortest end of an absolute path that no other path and no scheduler has, or "".
func (o *Options) nameOfFile(path string, others []string) string {
	parts := strings.Split(filepath.ToSlash(path), "/")
	for i := range slices.Backward(parts) {
		name := strings.Join(parts[i:], "/")
		_, defined := o.Defined[name]
		shared := slices.ContainsFunc(others, func(other string) bool { return strings.HasSuffix("/"+filepath.ToSlash(other), "/"+name) })
		if !defined && !shared && name != AsImported && !slices.Contains(SchedulerNames(), name) {
			return name
		}
	}
	return ""
}

// withReal returns the names of all candidates.
func (o *Options) withReal() []string {
	names := slices.Clip(o.Schedulers)
	for _, p := range o.real {
		if !slices.Contains(names, p.name) {
			names = append(names, p.name)
		}
	}
	return names
}

// findReal returns nil if no real scheduler has the name.
func (o *Options) findReal(name string) (*resolved, error) {
	i := slices.IndexFunc(o.real, func(p realScheduler) bool { return p.name == name })
	if i < 0 {
		return nil, nil
	}
	if o.Ties != "upstream" {
		return nil, cluster.OnlyModel("breaking ties by "+o.Ties, foreign.Scheduler)
	}
	s := Scheduler{
		About: "a real program with the scenario's configuration, whose computation takes no simulated time", file: o.real[i].file,
		Configuration: configuration + "# " + o.real[i].hash + "\n", // The comment is a part of the candidate's hash.
	}
	if o.real[i].metered {
		s.About = "a real program with the scenario's configuration, whose instructions and allocations take simulated time"
	}
	return s.resolve(name, o.Ties)
}

// isReal reports whether a program schedules in a candidate's runs: its own, or the one of foreign.RegisterControlPlane.
func (r *resolved) isReal() bool {
	return r.source.file != "" || foreign.RegisteredControlPlane().Scheduler != ""
}

// isMetered reports whether the computation of that program takes simulated time.
func (r *resolved) isMetered() bool {
	return r.isReal() && built.IsMetered(cmp.Or(r.source.file, foreign.RegisteredControlPlane().Scheduler))
}

// checkRegistered refuses a candidate whose configuration the registered program cannot be given.
func (r *resolved) checkRegistered() error {
	switch {
	case !r.isReal():
	case r.source.idea || r.config.QueuesJobs():
		return cluster.OnlyModel("the scheduler "+r.name, foreign.Scheduler)
	case r.config.OnlyModel() != "":
		return fmt.Errorf("scheduler %s: %w", r.name, cluster.OnlyModel(r.config.OnlyModel(), foreign.Scheduler))
	}
	return nil
}

// start begins a candidate's run in a whole cluster. watch may be nil.
func (r *resolved) start(s *scenarios.Scenario, o scenarios.Options, watch *scheduler.Stopwatch) (*scenarios.Execution, error) {
	programs := foreign.RegisteredControlPlane()
	programs.Scheduler = cmp.Or(r.source.file, programs.Scheduler)
	o.ControlPlane, o.Configure = &programs, r.configureKernel
	if r.source.file == "" {
		o.Topology = func(t *cluster.Topology) {
			t.Scheduler, t.Stopwatch, t.Costs = r.config, watch, r.withCosts(t.Costs)
		}
	}
	e, err := scenarios.Start(s, o)
	if err != nil || !r.isReal() {
		return e, err
	}
	// kube-scheduler v1.36 can compute without a pause while a gang waits. Simulated time then stands still, and the run would fail.
	if c := e.Cluster().Topology().Scheduler; c != nil && c.SchedulesGangs() {
		e.Close()
		return nil, cluster.OnlyModel("comparing on gangs", foreign.Scheduler)
	}
	return e, nil
}

// checkStart refuses a scenario that a real scheduler cannot run. It simulates nothing.
func (r *resolved) checkStart(s *scenarios.Scenario) error {
	if !r.isReal() {
		return nil
	}
	e, err := r.start(s, scenarios.Options{Seed: 1}, nil)
	if err == nil {
		e.Close()
	}
	return err
}

// seesGPUs reports whether a configuration, which may be nil, sees the GPUs that pods request with annotations.
func seesGPUs(c *config.Configuration) bool { return c != nil && c.AssignsGPUs() }

// errNoControlPlane refuses registered programs where no cluster is started.
var errNoControlPlane = errors.New("--control-plane has no effect while only the scheduler is simulated: add --whole-cluster")

// errNoSchedulers refuses real schedulers as candidates beside autoscalers or policy files.
var errNoSchedulers = errors.New("the candidates are not schedulers: use foreign.RegisterControlPlane to give all of them a real one")

// errSharedGPUs refuses a real scheduler on traces of openb's kind.
var errSharedGPUs = cluster.OnlyModel("a trace whose pods share GPUs", foreign.Scheduler)

// hasRealScheduler reports whether a program schedules in some runs.
func (o *Options) hasRealScheduler() bool {
	return len(o.real) > 0 || foreign.RegisteredControlPlane().Scheduler != ""
}

// computedMetrics consist largely of the scheduler's computation, unless pods wait for room.
var computedMetrics = []string{
	attempts, catalogue.PodStartup, catalogue.CreateToSchedule, catalogue.Throughput, catalogue.Unavailability,
	"pending_seconds_mean", "pending_seconds_p50", "pending_seconds_p90", "pending_seconds_p99",
}

func isComputed(metric string) bool {
	f, listed := catalogue.ParseFigure(metric)
	return listed && (slices.Contains(computedMetrics, f.Metric) || catalogue.IsMetered(f.Metric))
}

// hasUnlikeTimes reports whether the time of the candidates' computation cannot be compared. It can if they all are models, all are
// metered programs, or all have the same program.
func (o *Options) hasUnlikeTimes() bool {
	candidates := len(o.withReal())
	if len(o.real) == 0 || candidates == 1 {
		return false
	}
	othersAreMetered := candidates == len(o.real) || built.IsMetered(foreign.RegisteredControlPlane().Scheduler)
	return !othersAreMetered || slices.ContainsFunc(o.real, func(p realScheduler) bool { return !p.metered })
}

// errUnlikeTimes refuses a ranking that hasUnlikeTimes does not allow.
var errUnlikeTimes = errors.New("it includes the scheduler's computation, which can be compared only among models, or among programs " +
	"from fauxkube build --meter: name only such candidates in --scheduler, or choose another metric")

// checkDecides refuses a deciding metric that a real scheduler lacks, or in which the candidates cannot be compared.
func (o *Options) checkDecides(metric string) error {
	switch {
	case metric == attempts && o.hasRealScheduler():
		return cluster.OnlyModel("ranking by "+metric, foreign.Scheduler)
	case isComputed(metric) && o.hasUnlikeTimes():
		return fmt.Errorf("ranking by %s: %w", metric, errUnlikeTimes)
	}
	return nil
}

// withComputation adds to the metrics what verdicts between candidates with unlike times need.
func (o *Options) withComputation(metrics []comparison.Metric) []comparison.Metric {
	if !o.hasUnlikeTimes() {
		return metrics
	}
	metrics = slices.Clone(metrics)
	for i := range metrics {
		metrics[i].Simulated = metrics[i].Simulated || isComputed(metrics[i].Name)
	}
	return append(metrics, comparison.MetricOf(comparison.MetricDeciding))
}

// addComputation gives a run the measure of withComputation. Reports have no sums, so a high percentile stands for the mean.
func (o *Options) addComputation(run *comparison.Run, candidate *resolved, r *reports.Report) {
	if !o.hasUnlikeTimes() || candidate.isReal() && !candidate.isMetered() {
		return
	}
	seconds := r.MeteredSeconds()
	for i := range r.Latencies {
		if l := &r.Latencies[i]; l.Name == attempts {
			seconds += float64(l.Count) * l.P90 / 1000
		}
	}
	run.Measures = append(run.Measures, catalogue.Measure{Metric: comparison.MetricDeciding, Value: seconds})
}
