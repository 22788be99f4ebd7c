package steps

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
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs/traces"
	"github.com/fauxkube/fauxkube/scenarios/steps/replay"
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
	// Scheduler is nil unless compose.WithScheduler has set it.
	Scheduler *replay.Scheduler `json:"-"`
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

func (j Jobs) prepare(p *Preparation, step *Planned) (Operation, error) {
	problem := func(field string, err error) error {
		return p.Problem(max(j.Line, step.Line), step.Field+".jobs"+field, err)
	}
	if slices.ContainsFunc(p.Cluster.NodePools, func(n cluster.NodePool) bool { return n.Stages != nil }) {
		return nil, problem("", errors.New("nodes with KWOK stages run no containers: want nodes with kubelets"))
	}
	spec := &p.Scenario.Spec.Cluster
	var nodes []*corev1.Node
	if len(spec.NodePools) > 0 {
		nodes = replay.NodesOf(p.Cluster.NodePools)
	}
	if p.Dump != nil {
		nodes = append(nodes, p.Dump.Nodes...)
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
		nodes, p.Cluster.NodePools = j.Table.Nodes, replay.PoolsOf(j.Table.Nodes, p.Cluster.NodePools)
	}
	if err := j.checkLimits(p); err != nil {
		return nil, problem("", err)
	}
	if err := jobs.CheckGPUs(j.Table.Jobs, nodes, p.GPUDriver()); err != nil {
		return nil, problem("", err)
	}
	rounded := 0
	if j.Scheduler != nil {
		j.Table, rounded = replay.WholeGPUs(j.Table)
	}
	needs := jobs.NeedsOf(j.Table.Jobs, nodes)
	if j.Scheduler != nil && needs.Devices {
		return nil, problem("", errors.New("an installed scheduler needs nodes that count their GPUs as nvidia.com/gpu"))
	}
	j.WithoutPodGroups = j.WithoutPodGroups && !p.variation.PodGroups
	needs.Gangs = needs.Gangs && !j.WithoutPodGroups
	for _, gate := range []string{"GenericWorkload", "GangScheduling"} {
		if on, set := spec.Scheduler.FeatureGates[gate]; needs.Gangs && set && !on {
			return nil, problem("", fmt.Errorf("jobs with several members need the feature gate %s, which is switched off: set withoutPodGroups", gate))
		}
	}
	return &replayedJobs{Jobs: j, needs: needs, rounded: rounded}, nil
}

// checkLimits refuses nodes that are too large, and work that takes too long on them.
func (j Jobs) checkLimits(p *Preparation) error {
	nodes := replay.AllNodesOf(p.Cluster.NodePools)
	if p.Dump != nil {
		nodes = append(nodes, p.Dump.Nodes...)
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
func mayGetOtherNodes(p *Preparation) bool {
	if a := p.Cluster.Autoscaler; a != nil && (a.InstanceTypes != nil || a.IsExternal()) {
		return true
	}
	return slices.ContainsFunc(p.Scenario.Spec.Steps, func(s format.Step) bool {
		adder, ok := s.Do.(format.NodeAdder)
		return ok && adder.AddedNodes() != nil
	})
}

// GPUDriver returns the first DRA driver of the cluster that has "gpu" in its name, or "".
func (p *Preparation) GPUDriver() string {
	pools := p.Scenario.Spec.Cluster.NodePools
	for i := range pools {
		for _, d := range pools[i].Devices {
			if strings.Contains(d.Driver, "gpu") {
				return d.Driver
			}
		}
	}
	if p.Dump != nil {
		for _, o := range p.Dump.Objects {
			if s, ok := o.(*resourcev1.ResourceSlice); ok && strings.Contains(s.Spec.Driver, "gpu") {
				return s.Spec.Driver
			}
		}
	}
	return ""
}

func (j Jobs) mapping(p *Preparation) (*traces.Mapping, error) {
	if m := traces.Shipped(j.Columns); m != nil || j.Columns == "" {
		return m, nil
	}
	data, err := p.read(j.Columns)
	if err != nil {
		return nil, err
	}
	return traces.ParseMapping(j.Columns, data)
}

func (j Jobs) read(p *Preparation, o traces.Options) (*jobs.Table, error) {
	data, err := folders.ReadLarge(p.ReadBinary, j.Trace)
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
	player  *replay.Player
	cluster *cluster.Cluster
}

func (*replayedJobs) Disturbs() bool { return true }

func (j *replayedJobs) String() string {
	return fmt.Sprintf("replay %s of %s", units.Count(len(j.Table.Jobs), "job"), j.Table.Name)
}

func (j *replayedJobs) Perform(r Run, t *sim.Task, s *Step) (string, error) {
	if s.Added {
		return "", errors.New("jobs can only be replayed by a step that the scenario has from its start")
	}
	s.Notes = append(s.Notes, j.notes()...)
	rows := j.Table.Jobs
	if n := len(rows); r.Work().VaryJobs && n > 0 {
		// The run's own draws depend on the time at which the step begins, and so on the candidate.
		draws := sim.New(sim.Config{Seed: r.Work().Seed, NoWatchdog: true})
		rows = jobs.Variation{Window: n, Pace: 1, Delay: jobs.Delay(rows, rows[n-1].Submit)}.Draw(rows, draws.Stream("jobs/"+s.ID))
		draws.Close()
	}
	if err := jobs.CheckBegin(rows, r.Simulation().Now().Duration()); err != nil {
		return "", err
	}
	nodes := api.Items[*corev1.Node](r.Cluster().Store().List(api.Nodes, "", nil))
	if err := jobs.CheckLabel(rows, nodes); err != nil && !mayGetOtherNodes(r.Work().plan) {
		return "", fmt.Errorf("%s: %w", j.Trace, err)
	}
	var imported replay.Imported
	if from := r.Work().plan.Dump; from != nil {
		imported = replay.Imported{Nodes: from.Nodes, Pods: from.Pods}
	}
	j.cluster = r.Cluster()
	j.player = replay.NewPlayer(r.Cluster(), r.Work().JobLedger(r.Cluster()), replay.Config{
		Jobs: rows, Imported: imported, PodGroups: j.needs.Gangs, Kueue: j.Kueue, Scheduler: api.Deref(j.Scheduler, replay.Scheduler{}),
		Failures: j.NodeFailures.rate(), Seed: r.Work().Seed,
		NodesAreAdded: slices.ContainsFunc(r.Work().steps, func(other *Step) bool {
			adder, ok := other.Do.(format.NodeAdder)
			return ok && adder.AddedNodes() != nil && !other.HasEnded && !r.Work().awaitsJobs(other)
		}),
		MayChange: func() bool {
			return r.AwaitsLift() || slices.ContainsFunc(r.Work().steps,
				func(other *Step) bool { return !other.HasBegan && !r.Work().awaitsJobs(other) })
		},
	})
	err := j.player.Run(t)
	r.Prolong(r.Simulation().Now().Sub(s.Began))
	return j.figures(s, r.Work()).String(), err
}

// awaitsJobs reports whether a step is a replay that has begun and not ended, or comes after one.
func (w *Work) awaitsJobs(s *Step) bool {
	return isReplaying(s) || s.Previous != nil && w.awaitsJobs(w.byID[s.Previous.ID])
}

func isReplaying(s *Step) bool {
	_, ok := s.Operation.(*replayedJobs)
	return ok && s.HasBegan && !s.HasEnded
}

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
	installed := api.Deref(j.Scheduler, replay.Scheduler{})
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
		add(reports.Assumed, "jobs-need-gangs", "jobs with several members are PodGroups, so the feature gates for gangs are on")
	}
	if j.needs.Devices {
		add(reports.Assumed, "jobs-need-devices", "jobs ask for GPUs by annotations, so the scheduler gets the plugin GPUShare unless another one assigns GPUs")
	}
	return all
}

func (j *replayedJobs) figures(s *Step, w *Work) reports.ReplayedJobs {
	f := reports.ReplayedJobs{Step: s.ID, Trace: j.Table.Name, Metrics: map[string]float64{}}
	outcome := j.player.Outcome()
	w.Prices.LabelNodes(j.cluster, outcome.Nodes)
	for _, m := range jobs.Measure(outcome) {
		f.Metrics[m.Metric] = m.Value
	}
	for _, part := range jobs.Waiting(outcome) {
		f.Waiting = append(f.Waiting, reports.JobWaiting{Cause: string(part.Cause), Title: part.Cause.Title(), Seconds: part.Seconds})
	}
	return f
}

// JobFigures returns the figures of each table whose replay has begun.
func (w *Work) JobFigures() (all []reports.ReplayedJobs) {
	for _, s := range w.steps {
		if j, ok := s.Operation.(*replayedJobs); ok && j.player != nil {
			all = append(all, j.figures(s, w))
		}
	}
	return all
}

// JobHistory counts the jobs of the replayed tables between two times. It returns nil if there is no table.
func (w *Work) JobHistory(origin, now sim.Time) *reports.History {
	var census jobs.Census
	for _, s := range w.steps {
		if j, ok := s.Operation.(*replayedJobs); ok && j.player != nil {
			census.Add(j.player.Outcome(), j.player.Began()-origin.Duration())
		}
	}
	return census.History(now.Sub(origin))
}

// IsReplaying reports whether a replay of jobs has begun and not ended.
func (w *Work) IsReplaying() bool { return slices.ContainsFunc(w.steps, isReplaying) }

// EndedJobs says how many jobs of the step's table have ended. It is empty unless the step has begun to replay one.
func (s *Step) EndedJobs() string {
	if j, ok := s.Operation.(*replayedJobs); ok && j.player != nil {
		return fmt.Sprintf("%d of %s ended", j.player.EndedJobs(), units.Count(len(j.Table.Jobs), "job"))
	}
	return ""
}

// EquipForJobs gives a cluster what the tables of the steps need, whichever scheduler it has been given.
func (p *Preparation) EquipForJobs(t *cluster.Topology) error {
	for _, s := range p.Steps {
		if j, ok := s.Operation.(*replayedJobs); ok {
			err := replay.Equip(t, j.needs)
			if err == nil && j.Scheduler != nil {
				err = j.Scheduler.Equip(t)
			}
			if err != nil {
				return p.Scenario.Relocate(p.Problem(s.Line, s.Field+".jobs", err))
			}
		}
	}
	return nil
}

// WithoutJobImage leaves out the image of replayed jobs, since the user has not described it.
func WithoutJobImage(images []string) []string {
	return slices.DeleteFunc(images, func(name string) bool { return name == replay.Image })
}

// JobLedger returns the record of what becomes of Jobs. The first call starts it.
func (w *Work) JobLedger(c *cluster.Cluster) *replay.Ledger {
	if w.Jobs == nil {
		w.Jobs = replay.Follow(c)
	}
	return w.Jobs
}

// NodeFailures says how often nodes fail during a step Jobs.
type NodeFailures struct {
	MTBF   format.Duration  `json:"mtbf" jsonschema_description:"The mean time between the failures of one node."`
	Repair *format.Duration `json:"repair,omitempty" jsonschema_description:"How long a failed node is down. Default: 1h."`
}

// rate returns the failures. f may be nil.
func (f *NodeFailures) rate() jobs.Failures {
	if f == nil {
		return jobs.Failures{}
	}
	rate := jobs.Failures{Every: f.MTBF.Duration(), Repair: jobs.DefaultRepair}
	if f.Repair != nil {
		rate.Repair = f.Repair.Duration()
	}
	return rate
}

// IsReplay reports whether a step replays a table of jobs.
func IsReplay(s *Planned) bool {
	_, is := s.Do.(Jobs)
	return is
}
