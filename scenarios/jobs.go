package scenarios

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/folders"
	"github.com/fauxkube/fauxkube/scenarios/internal/jobs"
	"github.com/fauxkube/fauxkube/scenarios/internal/jobs/replay"
	"github.com/fauxkube/fauxkube/scenarios/internal/jobs/traces"
	"github.com/fauxkube/fauxkube/sim"
)

// Jobs is a step that replays a table of jobs as batch Jobs. A scenario without nodes of its own gets those of the table, if it has any.
type Jobs struct {
	Trace            string `json:"trace" jsonschema_description:"A file with a table of jobs: SWF, the output of Slurm's sacct, or CSV."`
	Columns          string `json:"columns,omitempty" jsonschema_description:"A file that maps the columns of a CSV file, or the name of a built-in mapping. Default: the format is recognised."`
	WithoutPodGroups bool   `json:"withoutPodGroups,omitempty" jsonschema_description:"Schedule the members of a job one by one. They still compute only when all run."`
	Kueue            bool   `json:"kueue,omitempty" jsonschema_description:"Submit each Job suspended, to the LocalQueue with the name of its queue."`

	NodeFailures *NodeFailures `json:"nodeFailures,omitempty" jsonschema_description:"Let each node fail at random while the table is replayed."`

	// Table, if it is not nil, is replayed in place of the file. Trace is then only its name.
	Table *jobs.Table `json:"-"`
	Line  int         `json:"-"`
	// scheduler is nil unless WithScheduler has set it.
	scheduler *replay.Scheduler
}

// Field implements format.Action.
func (Jobs) Field() string { return "jobs" }

// Description implements format.Action.
func (Jobs) Description() string {
	return "Replay a table of jobs as Jobs. The step ends when all that fit the cluster have finished."
}

// Validate implements format.Action.
func (j Jobs) Validate(report func(field, format string, args ...any)) {
	if j.Trace == "" && j.Table == nil {
		report("trace", "want a file with a table of jobs")
	}
	if j.NodeFailures != nil && j.NodeFailures.MTBF.Duration() < jobs.ShortestUptime {
		report("nodeFailures.mtbf", "want the mean time between the failures of a node, at least %v", jobs.ShortestUptime)
	}
}

func (j Jobs) prepare(p *plan, step *plannedStep) (operation, error) {
	problem := func(field string, err error) error {
		return p.problem(max(j.Line, step.Line), step.Field+".jobs"+field, err)
	}
	if slices.ContainsFunc(p.cluster.NodePools, func(n cluster.NodePool) bool { return n.Stages != nil }) {
		return nil, problem("", errors.New("nodes with KWOK stages run no containers: want nodes with kubelets"))
	}
	spec := &p.scenario.Spec.Cluster
	var nodes []*corev1.Node
	if len(spec.NodePools) > 0 {
		nodes = replay.NodesOf(p.cluster.NodePools)
	}
	if p.imported != nil {
		nodes = append(nodes, p.imported.Nodes...)
	}
	if j.Table == nil {
		mapping, err := j.mapping(p)
		if err != nil {
			return nil, problem(".columns", err)
		}
		if j.Table, err = j.read(p, traces.Options{Columns: mapping, Nodes: nodes}); err != nil {
			return nil, problem(".trace", err)
		}
	}
	if len(nodes) == 0 && len(j.Table.Nodes) > 0 {
		nodes, p.cluster.NodePools = j.Table.Nodes, replay.PoolsOf(j.Table.Nodes, p.cluster.NodePools)
	}
	if err := j.checkLimits(p); err != nil {
		return nil, problem("", err)
	}
	if err := jobs.CheckGPUs(j.Table.Jobs, nodes, gpuDriver(p)); err != nil {
		return nil, problem("", err)
	}
	rounded := 0
	if j.scheduler != nil {
		j.Table, rounded = replay.WholeGPUs(j.Table)
	}
	needs := jobs.NeedsOf(j.Table.Jobs, nodes)
	if j.scheduler != nil && needs.Devices {
		return nil, problem("", errors.New("an installed scheduler needs nodes that count their GPUs as nvidia.com/gpu"))
	}
	needs.Gangs = needs.Gangs && !j.WithoutPodGroups
	for _, gate := range replay.GangGates {
		if on, set := spec.Scheduler.FeatureGates[gate]; needs.Gangs && set && !on {
			return nil, problem("", fmt.Errorf("jobs with several members need the feature gate %s, which is switched off: set withoutPodGroups", gate))
		}
	}
	return &replayedJobs{Jobs: j, needs: needs, rounded: rounded}, nil
}

// checkLimits refuses nodes that are too large, and work that takes too long on them.
func (j Jobs) checkLimits(p *plan) error {
	nodes := replay.AllNodesOf(p.cluster.NodePools)
	if p.imported != nil {
		nodes = append(nodes, p.imported.Nodes...)
	}
	if err := jobs.CheckNodes(nodes); err != nil {
		return err
	}
	if mayGetOtherNodes(p) {
		return nil
	}
	if err := jobs.CheckWork(j.Table.Jobs, nodes, 1); err != nil {
		return fmt.Errorf("%s: %w", j.Trace, err)
	}
	return nil
}

// mayGetOtherNodes reports whether a step or an autoscaler may add nodes beyond those of the pools.
func mayGetOtherNodes(p *plan) bool {
	if a := p.cluster.Autoscaler; a != nil && (a.InstanceTypes != nil || a.IsExternal()) {
		return true
	}
	return slices.ContainsFunc(p.scenario.Spec.Steps, func(s format.Step) bool {
		adder, ok := s.Do.(format.NodeAdder)
		return ok && adder.AddedNodes() != nil
	})
}

// gpuDriver returns the first DRA driver of the cluster that has "gpu" in its name, or "".
func gpuDriver(p *plan) string {
	pools := p.scenario.Spec.Cluster.NodePools
	for i := range pools {
		for _, d := range pools[i].Devices {
			if strings.Contains(d.Driver, "gpu") {
				return d.Driver
			}
		}
	}
	if p.imported != nil {
		for _, o := range p.imported.Objects {
			if s, ok := o.(*resourcev1.ResourceSlice); ok && strings.Contains(s.Spec.Driver, "gpu") {
				return s.Spec.Driver
			}
		}
	}
	return ""
}

func (j Jobs) mapping(p *plan) (*traces.Mapping, error) {
	if m := traces.Shipped(j.Columns); m != nil || j.Columns == "" {
		return m, nil
	}
	data, err := p.read(j.Columns)
	if err != nil {
		return nil, err
	}
	return traces.ParseMapping(j.Columns, data)
}

func (j Jobs) read(p *plan, o traces.Options) (*jobs.Table, error) {
	data, err := folders.ReadLarge(p.readBinary, j.Trace)
	if err != nil {
		return nil, err
	}
	return traces.Read(j.Trace, bytes.NewReader(data), o)
}

// replayedJobs is a table that is ready to run.
type replayedJobs struct {
	Jobs
	needs jobs.Needs
	// rounded counts the jobs that replay.WholeGPUs has changed.
	rounded int
	// player is nil until the step begins.
	player *replay.Player
}

func (*replayedJobs) disturbs() bool { return true }

func (j *replayedJobs) String() string {
	return fmt.Sprintf("replay %s of %s", layout.Count(len(j.Table.Jobs), "job"), j.Table.Name)
}

func (j *replayedJobs) perform(r *run, t *sim.Task, s *step) (string, error) {
	if s.added {
		return "", errors.New("jobs can only be replayed by a step that the scenario has from its start")
	}
	s.notes = append(s.notes, j.notes()...)
	rows := j.Table.Jobs
	if n := len(rows); r.options.VaryJobs && n > 0 {
		// The run's own draws depend on the time at which the step begins, and so on the candidate.
		draws := sim.New(sim.Config{Seed: r.options.Seed, NoWatchdog: true})
		rows = jobs.Variation{Window: n, Pace: 1, Delay: jobs.Delay(rows, rows[n-1].Submit)}.Draw(rows, draws.Stream("jobs/"+s.ID))
		draws.Close()
	}
	if err := jobs.CheckBegin(rows, r.simulation.Now().Duration()); err != nil {
		return "", err
	}
	nodes := api.Items[*corev1.Node](r.cluster.Store().List(api.Nodes, "", nil))
	if err := jobs.CheckLabel(rows, nodes); err != nil && !mayGetOtherNodes(r.plan) {
		return "", fmt.Errorf("%s: %w", j.Trace, err)
	}
	var imported replay.Imported
	if from := r.plan.imported; from != nil {
		imported = replay.Imported{Nodes: from.Nodes, Pods: from.Pods}
	}
	j.player = replay.NewPlayer(r.cluster, jobLedger(r), replay.Config{
		Jobs: rows, Imported: imported, PodGroups: j.needs.Gangs, Kueue: j.Kueue, Scheduler: api.Deref(j.scheduler, replay.Scheduler{}),
		Failures: j.NodeFailures.rate(), Seed: r.options.Seed,
		NodesAreAdded: slices.ContainsFunc(r.steps, func(other *step) bool {
			adder, ok := other.Do.(format.NodeAdder)
			return ok && adder.AddedNodes() != nil && !other.hasEnded && !awaitsJobs(r, other)
		}),
		MayChange: func() bool {
			return r.lifts > 0 || slices.ContainsFunc(r.steps, func(other *step) bool { return !other.hasBegan && !awaitsJobs(r, other) })
		},
	})
	err := j.player.Run(t)
	if took := r.simulation.Now().Sub(s.began); hasDefaultTimeout(r.plan.scenario) {
		r.limit, r.closing.latest = r.limit.Add(took), r.closing.latest.Add(took)
	}
	return j.figures(s).String(), err
}

// awaitsJobs reports whether a step is a replay that has begun and not ended, or comes after one.
func awaitsJobs(r *run, s *step) bool {
	return isReplaying(s) || s.previous != nil && awaitsJobs(r, r.byID[s.previous.ID])
}

func isReplaying(s *step) bool {
	_, ok := s.operation.(*replayedJobs)
	return ok && s.hasBegan && !s.hasEnded
}

func hasDefaultTimeout(s *Scenario) bool { return s.Spec.Timeout == 0 || s.TimeoutExtensible }

func (j *replayedJobs) notes() (all []reports.Note) {
	add := func(kind reports.NoteKind, code reports.Code, text string) {
		all = append(all, reports.Note{Kind: kind, Code: code, Subject: j.Table.Name, Message: j.Table.Name + ": " + text})
	}
	if rows := traces.LeftOut(j.Table); rows != "" {
		add(reports.Skipped, "rows-left-out", "left out "+rows)
	}
	for _, text := range j.Table.Assumptions {
		add(reports.Assumed, "trace-assumed", text)
	}
	installed := api.Deref(j.scheduler, replay.Scheduler{})
	if installed.Name != "" {
		add(reports.Assumed, "decision-time-assumed", "the time of "+installed.Name+" for a decision is assumed to be 0: only its requests, rate limits and timers take simulated time")
	}
	if j.rounded > 0 {
		add(reports.Assumed, "gpus-rounded", "with every candidate, jobs that ask for a share or a model of GPU get whole ones of any model, "+
			"because an installed scheduler sees only nvidia.com/gpu; this raises the load")
	}
	if j.needs.Gangs && installed.Name != "" && installed.Groups == "" {
		add(reports.Skipped, "gangs-not-mapped", installed.Name+" gets the members of a job one by one: its manifests define neither the PodGroups of Volcano nor those of scheduler-plugins")
	}
	if j.needs.Gangs && installed.Name == "" {
		add(reports.Assumed, "jobs-need-gangs", "jobs with several members are PodGroups, so the feature gates GenericWorkload and GangScheduling are on")
	}
	if j.needs.Devices {
		add(reports.Assumed, "jobs-need-devices", "jobs ask for GPUs by annotations, so the scheduler gets the plugin GPUShare unless another one assigns GPUs")
	}
	return all
}

func (j *replayedJobs) figures(s *step) reports.ReplayedJobs {
	f := reports.ReplayedJobs{Step: s.ID, Trace: j.Table.Name, Metrics: map[string]float64{}}
	outcome := j.player.Outcome()
	for _, m := range jobs.Measure(outcome) {
		f.Metrics[m.Metric] = m.Value
	}
	for _, part := range jobs.Waiting(outcome) {
		f.Waiting = append(f.Waiting, reports.JobWaiting{Cause: string(part.Cause), Title: part.Cause.Title(), Seconds: part.Seconds})
	}
	return f
}

func jobFigures(steps []*step) (all []reports.ReplayedJobs) {
	for _, s := range steps {
		if j, ok := s.operation.(*replayedJobs); ok && j.player != nil {
			all = append(all, j.figures(s))
		}
	}
	return all
}

// jobHistory counts the jobs of the replayed tables over time, or the batch Jobs if there is no table.
func jobHistory(r *run) *reports.History {
	var census jobs.Census
	for _, s := range r.steps {
		if j, ok := s.operation.(*replayedJobs); ok && j.player != nil {
			census.Add(j.player.Outcome(), j.player.Began()-r.origin.Duration())
		}
	}
	now := r.simulation.Now()
	if h := census.History(now.Sub(r.origin)); h != nil {
		return h
	}
	return r.history.Jobs(now, r.origin)
}

// equipForJobs gives a cluster what the tables of the steps need, whichever scheduler it has been given.
func equipForJobs(p *plan, t *cluster.Topology) error {
	for _, s := range p.steps {
		if j, ok := s.operation.(*replayedJobs); ok {
			err := replay.Equip(t, j.needs)
			if err == nil && j.scheduler != nil {
				err = j.scheduler.Equip(t)
			}
			if err != nil {
				return p.problem(s.Line, s.Field+".jobs", err)
			}
		}
	}
	return nil
}

func withoutJobImage(images []string) []string {
	return slices.DeleteFunc(images, func(name string) bool { return name == replay.Image })
}

func jobLedger(r *run) *replay.Ledger {
	if r.jobs == nil {
		r.jobs = replay.Follow(r.cluster)
	}
	return r.jobs
}

// FollowJobs records the Jobs that are created from now on, and the rows of replayed tables. The result returns what has become of them.
func (e *Execution) FollowJobs() func() *jobs.Outcome {
	ledger := jobLedger(e.run)
	return func() *jobs.Outcome { return ledger.Outcome(e.simulation.Now()) }
}
