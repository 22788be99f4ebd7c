package steps

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/judges/expectations"
	"github.com/fauxkube/fauxkube/scenarios/judges/placement"
	"github.com/fauxkube/fauxkube/scenarios/observe/episodes"
	"github.com/fauxkube/fauxkube/scenarios/steps/playback"
	"github.com/fauxkube/fauxkube/scenarios/steps/replay"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/objects"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// Run is a run, as the operation of one step sees it.
type Run interface {
	Simulation() *sim.Simulation
	Cluster() *cluster.Cluster
	// Work returns what the steps of the run share.
	Work() *Work
	// Judge returns what evaluates expressions, and Tracker what knows whether the cluster is in its desired state.
	Judge() *expectations.Judge
	Tracker() *desired.Tracker
	// Faults returns what the faults of this step act on.
	Faults() *fault.World
	// AwaitsLift reports whether a fault of any step is still to be lifted.
	AwaitsLift() bool
	// IsDefined reports whether the definition of a custom kind is established.
	IsDefined(kind *api.Resource) bool
	// BeforeChange must be called before a command changes objects.
	BeforeChange()
	// Changes records what the step changes, for its convergence. Kubectl returns a client whose writes count as the step's.
	Changes() *episodes.Step
	Kubectl() *client.Client
	// Sends says that the step has started a client.
	Sends(c *requests.Client)
	// Prolong adds time to the scenario's timeout, unless the user has set that.
	Prolong(d time.Duration)
}

// Work has the steps of a run, and what they have started that outlasts them.
type Work struct {
	plan *Preparation
	// Seed and VaryJobs are as in scenarios.Options.
	Seed     uint64
	VaryJobs bool
	// WritesNothing is set for the repetition of a run that has written its files.
	WritesNothing bool
	// Traffic is nil without requests and applications.
	Traffic *requests.Traffic
	// Prices are those of an imported cluster, for the cost of replayed jobs.
	Prices placement.Prices

	steps []*Step
	byID  map[string]*Step
	// expiring are the workloads of steps that delete their objects after some time.
	expiring []arrivals
	// saved are the backups that the run has written, by path.
	saved map[string][]byte
	// Loads are the workloads that steps have begun.
	Loads []*objects.Load
	// names is nil until the first of them begins.
	names *objects.Names
	// Clients send the requests of steps.
	Clients []SendingStep
	// Jobs is nil until something asks what becomes of Jobs.
	Jobs *replay.Ledger
	// History sees the run from time 0 until the end of the recording that it plays. Like player, it is nil without the step History.
	History *history.Observer
	player  *playback.Player
	// Benchmark and Driver are nil until a step of a benchmark begins.
	Benchmark *benchmark.Run
	Driver    benchmark.Driver
}

// NewWork returns the work of a run that has no steps yet.
func NewWork(p *Preparation) *Work {
	return &Work{plan: p, byID: map[string]*Step{}, saved: map[string][]byte{}}
}

// Add adds a step that has not begun.
func (w *Work) Add(planned *Planned) *Step {
	s := &Step{Planned: planned}
	w.steps, w.byID[s.ID] = append(w.steps, s), s
	if a, ok := s.Operation.(arrivals); ok && a.Lifetime != nil {
		w.expiring = append(w.expiring, a)
	}
	return s
}

// lasting is an operation that goes on after its step has ended.
type lasting interface {
	// lasts returns for how long, and what goes on.
	lasts() (d time.Duration, what string)
}

// LastingOperations returns the operations that have outlasted their steps.
func (w *Work) LastingOperations() (all []judges.Operation) {
	for _, s := range w.steps {
		if l, ok := s.Operation.(lasting); ok && s.HasEnded {
			d, what := l.lasts()
			all = append(all, judges.Operation{Step: s.ID, Title: s.Title(), What: what, From: s.Ended, For: d})
		}
	}
	return all
}

// GoesOn reports whether the requests, loads or workloads of finished steps have not reached their end yet. limit is as in LastDeparture.
func (w *Work) GoesOn(now, limit sim.Time) bool {
	for _, s := range w.steps {
		l, ok := s.Operation.(lasting)
		if !ok || !s.HasEnded {
			continue
		}
		d, _ := l.lasts()
		if sends, ok := l.(Sender); ok && sends.For > 0 {
			d = sends.For // Without the wait for the last responses.
		}
		if now < s.Ended.Add(d) {
			return true
		}
	}
	return now < w.LastDeparture(limit)
}

// LastDeparture returns when the last object of a workload leaves. Workloads that last beyond a limit are not waited for.
func (w *Work) LastDeparture(limit sim.Time) (last sim.Time) {
	for _, l := range w.Loads {
		if leaves := l.LastDeparture(); leaves <= limit {
			last = max(last, leaves)
		}
	}
	return last
}
