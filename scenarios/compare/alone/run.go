package alone

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/cluster/scheduler/jobinfo"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/gpu/arrivals"
)

// Config configures a run.
type Config struct {
	// Jobs are sorted by Submit. The scheduler learns of the Nodes in their order. Run changes neither.
	Jobs  []jobs.Job
	Nodes []*corev1.Node
	// Scheduler is the default one if it is nil. Run adds what the jobs need; see jobs.Needs.
	Scheduler *config.Configuration
	Seed      uint64
	Stopwatch *scheduler.Stopwatch
	Failures  jobs.Failures
	// Started, if set, gets the simulation before the scheduler starts.
	Started func(*sim.Simulation)
	// Gauges, if set, asks for Result.Gauges.
	Gauges *Window
}

// Result is the result of a run.
type Result struct {
	jobs.Outcome
	Gauges *arrivals.Result
	// Attempts counts the scheduler's attempts for pods, and Placed the pods that it bound.
	Attempts, Placed int
	// LastRejection is the message of the last attempt that failed, if jobs are unfinished.
	LastRejection string
}

// patience is how long a run goes on while no job runs or is still to come. A plugin may wait for a time of day.
const patience = 25 * time.Hour

// Run runs the jobs until all have finished, or nothing makes progress. An impossible placement is an error, and so
// is work beyond jobs.MaxTime.
func Run(ctx context.Context, c Config) (*Result, error) {
	r := &run{needs: jobs.NeedsOf(c.Jobs, c.Nodes), nodes: newNodes(c.Nodes), members: map[types.UID]*member{}}
	r.resumed = map[int]*resumed{}
	settings, err := schedulerConfig(&c, r.needs)
	if err != nil {
		return nil, err
	}
	settings.OnAttempt = func(string) { r.result.Attempts++ }
	r.result.Outcome = jobs.Outcome{Records: newRecords(&c), Nodes: c.Nodes}
	r.gauges = newWindowMeter(&c, r.nodes)
	r.simulation = sim.New(sim.Config{Seed: c.Seed, NoWatchdog: true})
	defer r.simulation.Close()
	if c.Started != nil {
		c.Started(r.simulation)
	}
	if r.scheduler, err = scheduler.StartAlone(r.simulation, settings, c.Nodes, r); err != nil {
		return nil, err
	}
	r.holds = jobinfo.HoldsOf(r.simulation.Attach)
	r.holds.Changed = r.holdChanged
	r.awaitNext()
	r.awaitFailures(c.Failures, c.Seed)
	report := batch.ObserverOf(ctx).Run()
	r.simulation.StopWhen(func() bool {
		if r.simulation.Steps()%reportEverySteps == 0 {
			report(r.describeState)
		}
		return r.isOver() || ctx.Err() != nil
	})
	for !r.isOver() && !r.simulation.Idle() {
		next, _ := r.simulation.Next()
		if err := cmp.Or(r.simulation.Run(max(next, r.simulation.Now()).Add(patience)), ctx.Err()); err != nil {
			return nil, err
		}
	}
	return r.finish(), nil
}

// reportEverySteps take some milliseconds.
const reportEverySteps = 256

// describeState tells a batch.Observer how far the run has come.
func (r *run) describeState() string {
	ended := 0
	for i := range r.result.Records {
		if r.result.Records[i].State != jobs.Unfinished {
			ended++
		}
	}
	return fmt.Sprintf("seed %d, %d of %d jobs ended", r.simulation.Seed(), ended, len(r.result.Records))
}

func schedulerConfig(c *Config, needs jobs.Needs) (s scheduler.Config, err error) {
	given := c.Scheduler
	if given == nil {
		if given, err = config.Default(config.Options{}); err != nil {
			return s, err
		}
	}
	if !slices.Contains(given.SchedulerNames(), scheduler.DefaultName) {
		return s, errors.New("no profile is called " + scheduler.DefaultName + ", so none would schedule the jobs: choose one with FILE#PROFILE")
	}
	if given, err = given.Over(config.Base{SharedGPUs: needs.Devices, Gangs: needs.Gangs}); err != nil {
		return s, err
	}
	given.Apply(&s)
	s.Stopwatch = c.Stopwatch
	return s, nil
}

func newRecords(c *Config) []jobs.Record {
	records := make([]jobs.Record, len(c.Jobs))
	for i, never := range jobs.NeverFit(c.Jobs, c.Nodes) {
		records[i] = jobs.Record{Job: &c.Jobs[i], State: jobs.Unfinished}
		if never {
			records[i].State, records[i].End = jobs.NeverFits, c.Jobs[i].Submit
		}
	}
	return records
}

// run implements scheduler.Owner.
type run struct {
	simulation *sim.Simulation
	scheduler  *scheduler.Alone
	holds      *jobinfo.Holds
	// queued is true once a queue inside of the scheduler has held a job.
	queued bool
	needs  jobs.Needs
	nodes  *nodes
	gauges windowMeter
	common commonParts
	result Result

	members map[types.UID]*member
	// resumed has the jobs that were interrupted and have not ended, by their index.
	resumed map[int]*resumed
	// next is the index of the next job to be submitted. interrupted has those of the jobs that need new pods.
	next        int
	interrupted []int
	running     int
	finished    int
	// allowance is added to patience if jobs may have to wait for repairs.
	allowance time.Duration
	// progress is when a job was last submitted or ended.
	progress time.Duration
}

func (r *run) now() time.Duration { return r.simulation.Now().Duration() }

func (r *run) isOver() bool {
	longest := patience
	if r.holds.AwaitsRound {
		longest = jobs.LongestPause
	}
	isStuck := r.now() > r.progress+longest+r.allowance
	return r.next == len(r.result.Records) && r.running == 0 && (len(r.members)+len(r.interrupted) == 0 || isStuck)
}

func (r *run) awaitNext() {
	if r.next < len(r.result.Records) {
		// The second event lets the jobs that end at that instant go first.
		r.simulation.After(max(r.result.Records[r.next].Job.Submit-r.now(), 0), func() { r.simulation.After(0, r.submit) })
	}
}

func (r *run) submit() {
	for records := r.result.Records; r.next < len(records) && records[r.next].Job.Submit <= r.now(); r.next++ {
		if records[r.next].State != jobs.NeverFits {
			r.createPods(r.next)
		}
	}
	r.awaitNext()
}

// finish returns a result that does not keep the scheduler in memory.
func (r *run) finish() *Result {
	r.closeWindow()
	for _, m := range r.members { //sim:unordered each changes only its own record
		if a := m.attempt; m == &a.members[0] {
			r.result.Records[a.index].AddWait(jobs.Wait{From: a.since, To: r.progress, Cause: a.cause})
		}
	}
	result := r.result
	for i := range result.Records {
		if record := &result.Records[i]; record.State == jobs.Unfinished {
			record.End = r.progress
			record.Waits, record.Waited = waitsUntil(record.Waits, r.progress)
			result.LastRejection = r.scheduler.LastRejection()
		}
	}
	return &result
}

// waitsUntil cuts off the waits after a time, and returns the length of the others.
func waitsUntil(all []jobs.Wait, end time.Duration) (kept []jobs.Wait, waited time.Duration) {
	for _, w := range all {
		w.To = min(w.To, end)
		if w.From < w.To {
			kept = append(kept, w)
			waited += w.To - w.From
		}
	}
	return kept, waited
}
