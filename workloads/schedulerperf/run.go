package schedulerperf

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller/manager"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Limits in simulated time for a whole workload, and for the API server's first response. Individual waits have
// upstream's limits.
const (
	limit     = 6 * time.Hour
	bootLimit = time.Minute
)

// rate is the rate limit of scheduler_perf's client: 5000 requests per second (util.go, mustSetupCluster).
var rate = settings.ClientRate{QPSMilli: 5_000_000, Burst: 5000}

// withoutAdmission lists the admission plugins that upstream disables (util.go, mustSetupCluster).
var withoutAdmission = []string{"ServiceAccount", "TaintNodesByCondition", "Priority"}

// claimControllers create, release and delete the ResourceClaims of pods. Upstream runs them too (util.go, mustSetupCluster).
var claimControllers = []string{"resourceclaim-controller", "garbage-collector-controller"}

// Options configures a run.
type Options struct {
	Seed uint64
	// Topic is the name under which upstream runs the directory. Thresholds can depend on it.
	Topic string
	// HostNow returns the host's monotonic time; nil disables measurements in real time.
	HostNow func() time.Duration
	// Paths records critical paths for Result.Bindings. That lowers the throughput in real time.
	Paths bool
}

// Run is a workload that is ready to run.
type Run struct {
	options       Options
	testCase      *Case
	workload      *Workload
	gates         map[string]bool
	configuration *config.Configuration
	steps         []named
	// hasClaims says that a step creates ResourceClaims or their templates.
	hasClaims bool
}

// named is a step with its opcode and line for error messages.
type named struct {
	step
	opcode string
	line   int
}

// Result is the result of a workload.
type Result struct {
	Case, Workload string
	Items          []DataItem
	Verdicts       []Verdict
	// Simulated is the duration in simulated time.
	Simulated time.Duration
	// Bindings is empty without Options.Paths.
	Bindings []Bindings `json:"-"`
}

// Bindings is the time from the start of a measurement until its last pod was bound.
type Bindings struct {
	Name     string
	Interval sim.Interval
}

// Prepare applies a workload's parameters and reads all files to which it refers.
func (c *Case) Prepare(w *Workload, o Options) (*Run, error) {
	fail := func(err error) error { return fmt.Errorf("%s/%s: %w", c.Name, w.Name, err) }
	if c.refusal != nil {
		return nil, fail(c.refusal)
	}
	run := &Run{options: o, testCase: c, workload: w, gates: map[string]bool{}}
	maps.Copy(run.gates, c.FeatureGates)
	maps.Copy(run.gates, w.FeatureGates)
	var err error
	if run.configuration, err = c.configuration(run.gates); err != nil {
		return nil, fail(err)
	}
	e := &environment{files: c.files, run: run, params: &params{values: w.Params, used: map[string]bool{}}}
	for i, op := range c.WorkloadTemplate.list {
		s, err := op.prepare(e)
		if err != nil {
			return nil, fail(fmt.Errorf("op %d, %s in line %d: %w", i, op.opcode, op.line, err))
		}
		run.steps = append(run.steps, named{s, op.opcode, op.line})
	}
	if unused := e.params.unused(); len(unused) > 0 {
		return nil, fail(fmt.Errorf("parameters %s are not used: they may be misspelt, or only used by upstream's Go hooks, which are not supported", strings.Join(unused, ", ")))
	}
	return run, nil
}

// HasPodGroups reports whether the workload's cluster serves PodGroups, which are simulated as in v1.36.
func (run *Run) HasPodGroups() bool { return run.gates[api.PodGroups.Gate] }

// configuration returns the scheduler's configuration with the feature gates of a workload.
func (c *Case) configuration(gates map[string]bool) (*config.Configuration, error) {
	arguments := scheduler.DefaultSettings()
	arguments.Client = rate
	o := config.Options{Gates: gates, Settings: &arguments, Minor: config.MinorFor(gates)}
	if c.SchedulerConfigPath == "" {
		return config.Default(o)
	}
	file := c.files.path(c.SchedulerConfigPath)
	data, err := c.files.read(file)
	if err != nil {
		return nil, err
	}
	return config.Load(file, data, o)
}

// topology returns a control plane without nodes.
func (run *Run) topology() cluster.Topology {
	servers := apiserver.DefaultSettings()
	servers.DisableAdmissionPlugins = withoutAdmission
	t := cluster.Topology{
		WithoutStorage: true,
		ControlPlane:   cluster.ControlPlane{APIServers: 1, EtcdMembers: 1, Cores: 16, Headless: true},
		APIServer:      &servers, Scheduler: run.configuration,
	}
	if run.HasPodGroups() {
		t.Gates = map[string]bool{api.PodGroups.Gate: true}
	}
	if run.hasClaims {
		controllers := manager.DefaultSettings()
		controllers.Client, controllers.Controllers = rate, claimControllers
		t.ControllerManager = &controllers
	}
	return t
}

// Do runs the workload on a new cluster.
func (run *Run) Do(ctx context.Context) (*Result, error) {
	s := sim.New(sim.Config{Seed: run.options.Seed, Paths: run.options.Paths})
	defer s.Close()
	defer context.AfterFunc(ctx, s.Interrupt)()
	k, err := cluster.New(s, run.topology())
	if err != nil {
		return nil, err
	}
	if err := s.Run(sim.Time(bootLimit)); err != nil {
		return nil, err
	}
	if !run.hasClaims {
		for _, p := range k.ControllerManagerProcesses() {
			p.Kill()
		}
	}
	r := newRunner(run, k)
	r.process.Go("scheduler_perf", r.run)
	for end := s.Now().Add(limit); !r.done; {
		if err := s.Run(s.Now().Add(time.Second)); err != nil {
			return nil, err
		}
		switch {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case s.Now() >= end && !r.done:
			return nil, fmt.Errorf("%s/%s: not finished after %v", run.testCase.Name, run.workload.Name, limit)
		}
	}
	r.result.Simulated = r.ended.Sub(sim.Time(bootLimit))
	return r.result, r.err
}

// runner is a running workload.
type runner struct {
	*Run
	cluster *cluster.Cluster
	process *host.Process
	names   *sim.Stream
	result  *Result
	err     error
	done    bool
	ended   sim.Time

	index   int            // of the current operation, counted as upstream
	nodes   int            // number of nodes created so far
	awaited map[string]int // by namespace: the number of pods for which no operation has waited yet

	measuring   *measurement
	onScheduled func(*corev1.Pod)
}

func newRunner(run *Run, k *cluster.Cluster) *runner {
	r := &runner{
		Run: run, cluster: k, process: k.Kubectl().Process(), awaited: map[string]int{},
		result: &Result{Case: run.testCase.Name, Workload: run.workload.Name},
	}
	r.names = r.process.Stream("scheduler_perf")
	k.Store().OnCommit(r.observe)
	return r
}

func (r *runner) client() *client.Client { return r.cluster.Kubectl() }
func (r *runner) now() sim.Time          { return r.cluster.Simulation().Now() }

// purposeName is for the random suffixes of node names.
const purposeName sim.Purpose = 0

func (r *runner) suffix() string { return api.Suffix(r.names.Uint64(purposeName)) }

func (r *runner) run(t *sim.Task) {
	for _, s := range r.steps {
		if err := s.step(r, t); err != nil {
			r.fail(fmt.Errorf("%s/%s: op %d, %s in line %d: %w", r.testCase.Name, r.workload.Name, r.index, s.opcode, s.line, err))
			break
		}
		r.index++
	}
	r.done, r.ended = true, r.now()
}

// fail stores the first error.
func (r *runner) fail(err error) {
	if r.err == nil {
		r.err = err
	}
}

// beside runs a task concurrently with the following operations. If it returns an error, the workload fails, but
// continues.
func (r *runner) beside(what string, do func(t *sim.Task) error) {
	index := r.index
	r.process.Go("scheduler_perf."+what, func(t *sim.Task) {
		if err := do(t); err != nil {
			r.fail(fmt.Errorf("%s/%s: op %d, %s: %w", r.testCase.Name, r.workload.Name, index, what, err))
		}
	})
}

// observe counts newly bound pods.
func (r *runner) observe(c cluster.Commit) {
	for i := range c.Changes {
		pod, isPod := c.Changes[i].New.(*corev1.Pod)
		if !isPod || pod.Spec.NodeName == "" {
			continue
		}
		if old, _ := c.Changes[i].Old.(*corev1.Pod); old != nil && old.Spec.NodeName != "" {
			continue
		}
		if r.measuring != nil {
			r.measuring.scheduled(pod, r.process.Path())
		}
		if r.onScheduled != nil {
			r.onScheduled(pod)
		}
	}
}
