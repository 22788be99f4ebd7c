package scheduler

import (
	"cmp"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/scheduler/cache"
	"github.com/fauxkube/fauxkube/cluster/scheduler/extender"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework/runtime"
	"github.com/fauxkube/fauxkube/cluster/scheduler/metrics"
	"github.com/fauxkube/fauxkube/cluster/scheduler/queue"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/failpoints"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/rare"
)

// Scheduler is a running replica of kube-scheduler.
type Scheduler struct {
	process *host.Process
	config  Config
	client  apiClient
	events  recorder
	known   informers
	refused recentRefusals
	// alone is nil in a whole cluster.
	alone *Alone

	symbols  *framework.Symbols
	names    *framework.PluginNames
	profiles map[string]*runtime.Framework
	watchers watchers
	queue    *queue.Queue
	cache    *cache.Cache
	snapshot *framework.Snapshot
	// algorithm is shared by all attempts, because it contains the rotating start index.
	algorithm runtime.Algorithm
	metrics   *metrics.Metrics
	// draws is the key of the next random number of the current attempt.
	draws     sim.Key
	extenders *extender.Poster
	waiting   map[uid]*waitingPod
	// preBinding has a function for each pod in PreBind, which ends that phase.
	preBinding map[uid]func(*framework.Status)

	ready     sim.Signal // set when the queue has a pod
	flush     sim.Timer
	flushKind sim.Kind
	eventKind sim.Kind
	// decided is the event kind that records decisions in the digest.
	decided sim.Kind
	ops     ops
	// attempts counts the decisions of this incarnation.
	attempts int

	// startedAt is the wall clock's time when the monotonic clock was 0.
	startedAt framework.Time
	// slowBinding is nil unless it is switched on.
	slowBinding rare.Trigger
	beforeBind  *failpoints.Point

	// Planted bugs. boundTo is the node of the last binding.
	bugs    bugs
	boundTo string
}

// Start starts a scheduler in the current incarnation of p. It starts its informers immediately, and schedules pods
// while it is the leader.
func Start(p *host.Process, c Config) *Scheduler {
	s := newScheduler(p, c)
	connection := s.connect()
	s.buildProfiles()
	s.buildQueue()
	s.known = newInformers(connection, c.PodGroups)
	s.watch()
	p.Go("scheduler", s.run)
	return s
}

func newScheduler(p *host.Process, c Config) *Scheduler {
	if c.Settings == (Settings{}) {
		c.Settings = DefaultSettings()
	}
	s := &Scheduler{
		process: p, config: c,
		symbols: framework.NewSymbols(), names: framework.NewPluginNames(),
		snapshot:   framework.NewSnapshot(),
		waiting:    map[uid]*waitingPod{},
		preBinding: map[uid]func(*framework.Status){},
		flushKind:  p.Kind("scheduler.flush", flushQueue),
		eventKind:  p.Kind("scheduler.event", func(uint64, any) {}),
		decided:    p.Kind("scheduler.decided", nil),
		extenders:  &extender.Poster{Process: p, Network: c.Network},
		ops:        newOps(p),
	}
	s.bugs, s.slowBinding = plantedIn(p), slowBinding.At(p, "")
	s.beforeBind = beforeBind.In(p)
	s.startedAt = framework.Time(p.Wall()) - framework.Time(p.Monotonic())
	s.cache = cache.New(s.symbols)
	s.cache.ForgetsPodsOfNodes = s.bugs.forgetsPodsOfNodes
	if c.PodGroups {
		s.cache.Groups = cache.NewPodGroups()
	}
	s.metrics = metrics.New(c.Metrics, s.names)
	s.algorithm = runtime.Algorithm{PercentageOfNodesToScore: c.PercentageOfNodesToScore, Tie: c.Tie}
	return s
}

// connect creates two clients with separate rate limits: one for events, and one for everything else, which it returns.
func (s *Scheduler) connect() *client.Client {
	c := s.newClient(userAgent)
	s.client = c
	instance := DefaultName
	if s.config.Host != "" {
		instance += "-" + s.config.Host
	}
	s.events = client.NewEventsV1Recorder(s.newClient(userAgent), s.process, DefaultName, instance)
	return c
}

func (s *Scheduler) newClient(agent string) *client.Client {
	candidate := *user
	candidate.Candidate = s.config.Identity
	if namespace := s.config.LeaseNamespace; agent != userAgent && namespace != "" && namespace != "kube-system" {
		candidate.Restricted = false // Whoever moves the Lease gives the scheduler a role for it.
	}
	return client.New(s.process, client.Config{
		Network: s.config.Network, Server: s.config.Server, UserAgent: agent, User: &candidate,
		Limiter: client.NewTokenBucket(s.process, s.config.Settings.Client.QPSMilli, s.config.Settings.Client.Burst).Named(rateLimitWait),
		Metrics: s.config.Metrics,
	})
}

func (s *Scheduler) buildProfiles() {
	s.profiles = map[string]*runtime.Framework{}
	profiles := s.config.Profiles
	if len(profiles) == 0 {
		profiles = []Profile{{SchedulerName: DefaultName}}
	}
	for _, p := range profiles {
		h := framework.NewHandle(p.SchedulerName, s.symbols)
		h.Bugs = s.bugs.plugins
		h.Listers = &s.known
		h.Storage = (*storage)(s)
		h.Devices = (*devices)(s)
		h.Actions = (*actions)(s)
		h.Now = func() time.Time { return s.process.Wall().Time() }
		h.Monotonic = func() time.Duration { return time.Duration(s.process.Monotonic()) }
		h.Noticed = func(o api.Object, pause *sim.Wait) { client.Noticed(s.process, o, pause) }
		h.After = func(d time.Duration, then func()) { s.process.For(pluginWait).After(d, then) }
		h.Draw = s.draw
		h.Waiting, h.Attach = (*waitingPods)(s), s.process.Attach
		h.Nominator = (*nominator)(s)
		h.Observe = s.metrics
		if s.config.PodGroups {
			h.PodGroups = (*podGroups)(s)
		}
		f, err := p.Build(&s.config, s.names, h, extender.New(s.config.Extenders, s.extenders))
		if err != nil {
			panic("scheduler: " + err.Error()) // Configurations are validated before the simulation starts.
		}
		s.profiles[p.SchedulerName] = f
		s.watchers = append(s.watchers, h.Watchers...)
		for _, row := range f.CostRows(opScore, opPlugin) {
			s.ops.score[p.SchedulerName] = append(s.ops.score[p.SchedulerName], s.process.Op(row))
		}
	}
}

// nominator implements framework.Nominator. It delegates to the queue, which is created after the profiles.
type nominator Scheduler

func (n *nominator) NominatedPods(node string) []*framework.PodInfo {
	return n.queue.NominatedPods(node)
}
func (n *nominator) HasNominated() bool { return n.queue.HasNominated() }

func (s *Scheduler) buildQueue() {
	profiles := map[string]queue.Profile{}
	var less func(a, b *framework.QueuedPodInfo) bool
	//sim:unordered builds another map; all profiles use the same order
	for name, f := range s.profiles {
		profiles[name] = queue.Profile{PreEnqueue: f.PreEnqueue(), Enqueue: s.enqueue(f), Sign: f.Sign}
		less = f.Less
	}
	var demandOf func(*framework.QueuedPodInfo) queue.Demand
	if s.alone != nil {
		demandOf = s.alone.demandOf
	}
	s.queue = queue.New(queue.Config{
		Less: less, Now: s.now, Symbols: s.symbols, Plugins: s.names, Profiles: profiles,
		InitialBackoff: s.config.InitialBackoff, MaxBackoff: s.config.MaxBackoff, MaxInUnschedulable: s.config.Settings.MaxInUnschedulable,
		Pod:     s.known.Pod,
		Ready:   s.ready.Set,
		FlushAt: s.flushAt,
		Cause:   s.process.Cause,
		Moves:   s.notePath,
		Phase:   queue.LeftoverPeriod - s.process.FirstWait("leftover", queue.LeftoverPeriod),
		Metrics: s.metrics, PodGroups: s.config.PodGroups, MissesEvents: s.bugs.missesEventsInFlight, DemandOf: demandOf,
		// The planted bug is from before this retry, which would hide it. A scheduler without a control plane must become idle.
		FlushesGated:   api.TableOf(s.process).Minor() >= 36 && !s.bugs.plugins.MissesVictims && s.alone == nil,
		NominatesGated: api.TableOf(s.process).Minor() >= 37,
	})
}

// enqueue returns a profile's registered events, without hint functions if hints are disabled.
func (s *Scheduler) enqueue(f *runtime.Framework) []framework.EnqueueExtensions {
	list := f.Enqueue()
	if s.config.WithoutHints {
		list = slices.Clone(list)
		for i := range list {
			list[i] = hintless{list[i]}
		}
	}
	return list
}

// hintless removes a plugin's hint functions.
type hintless struct{ framework.EnqueueExtensions }

func (h hintless) EventsToRegister() []framework.ClusterEventWithHint {
	events := slices.Clone(h.EnqueueExtensions.EventsToRegister())
	for i := range events {
		events[i].Hint = nil
	}
	return events
}

// now returns the time of the wall clock at the start, moved on by the monotonic clock. Durations between two times are therefore right
// although the wall clock may jump, as in Go.
func (s *Scheduler) now() framework.Time {
	return s.startedAt + framework.Time(s.process.Monotonic())
}

// flushAt sets the timer for the queue's next flush.
func (s *Scheduler) flushAt(at framework.Time) {
	s.process.Cancel(s.flush)
	// Wait at least a microsecond, because rounding in the clock could otherwise cause an endless loop.
	s.flush = s.process.For(backoffWait).At(max(at.Sub(s.now()), time.Microsecond), 0, s.flushKind, 0, s)
}

func flushQueue(_ uint64, ref any) { ref.(*Scheduler).queue.Flush() }

// run waits until the informers have synced and this replica is the leader, and then schedules pods until the process
// ends.
func (s *Scheduler) run(t *sim.Task) {
	s.extenders.Task = t
	s.known.all.Start()
	s.known.all.WaitForSync(t)
	s.lead(t)
	s.watchers.lead()
	for {
		s.scheduleOne(t, s.next(t))
	}
}

// next pops a pod. If there is none, it waits.
func (s *Scheduler) next(t *sim.Task) *framework.QueuedPodInfo {
	for {
		s.ready.Clear()
		if pod := s.queue.Pop(); pod != nil {
			return pod
		}
		t.Wait(sim.Forever, &s.ready)
	}
}

// The name of the lease, and the delay before a process that has lost it is restarted (a static pod is first restarted
// without back-off, and its container takes about a second to start).
const (
	leaseNamespace = "kube-system"
	leaseName      = "kube-scheduler"
	restartDelay   = time.Second
)

// lead waits until this replica is the leader, if leader election is enabled. When it loses the lease, the process
// exits.
func (s *Scheduler) lead(t *sim.Task) {
	if s.config.Identity == "" {
		return
	}
	var leading sim.Signal
	e := s.config.Settings.LeaderElection
	client.RunLeaderElection(s.process, s.newClient(userAgent+" leader-election"), client.LeaderConfig{
		Component: "scheduler",
		Namespace: cmp.Or(s.config.LeaseNamespace, leaseNamespace), Name: cmp.Or(s.config.LeaseName, leaseName), Identity: s.config.Identity, Metrics: s.config.Metrics,
		LeaseDuration: e.LeaseDuration, RenewDeadline: e.RenewDeadline, RetryPeriod: e.RetryPeriod,
		OnStartedLeading: leading.Set,
		OnStoppedLeading: func() { s.process.Restart(restartDelay) },
	})
	t.Wait(sim.Forever, &leading)
}

// draw returns a number in [0, n), where upstream uses math/rand.
func (s *Scheduler) draw(n int) int {
	s.draws = s.draws.Number(1)
	return int(s.process.Draw(s.draws).Below(int64(n)))
}
