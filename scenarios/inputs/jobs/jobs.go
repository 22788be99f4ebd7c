// Package jobs has the table of jobs on which schedulers are compared, and the record of what became of each job. Traces of all formats
// are read into a Table. A run at either level of detail turns it into Records, and all metrics of finished work come from those.
package jobs

import (
	"time"

	corev1 "k8s.io/api/core/v1"
)

// Job is a row of a table. It computes for Duration while all its members run.
type Job struct {
	// Name and Queue are the trace's own texts, and need not be valid or unique names of objects.
	Name, Queue string
	// Submit counts from the first job. Estimate is 0 if the trace has none; schedulers are then told the Duration.
	Submit, Duration, Estimate time.Duration
	Members, Priority          int32
	// Each is what one member requests.
	Each     Resources
	Recovery Recovery
	Slowdown Slowdown
	// Constraints is nil for the jobs of a table.
	Constraints *Constraints
	// Line is that of its row, or 0.
	Line int
}

// Resources are the requests of a member.
type Resources struct {
	MilliCPU, MemoryBytes int64
	// GPUs is the number of devices, and GPUMilli the thousandths of each.
	GPUs, GPUMilli int32
	// GPUModels lists the acceptable models, separated by |. "" accepts all.
	GPUModels string
}

// Table is a workload.
type Table struct {
	Name, Format string
	// Jobs are sorted by Submit.
	Jobs []Job
	// Nodes is empty unless the trace describes its cluster.
	Nodes   []*corev1.Node
	LeftOut []Omission
	// Assumptions are sentences about what the trace does not say.
	Assumptions []string
}

// Omission counts the rows of a trace that are no jobs for one reason.
type Omission struct {
	Reason          string
	Rows, FirstLine int
}

// State is how a job has ended.
type State string

// Values of State.
const (
	Finished   State = "finished"
	NeverFits  State = "never-fits" // not even the empty cluster holds it, so it was not submitted
	Failed     State = "failed"     // it was rejected, killed or deleted
	Unfinished State = "unfinished" // it still waited or ran when nothing made progress any more
)

// Record is what became of a job. Its times count as Job.Submit does.
type Record struct {
	Job   *Job
	State State
	// Start is when all members ran in its last attempt, and End when it ended, or else when the run did.
	Start, End time.Duration
	// Waited is the time between Submit and End in which not all members had a node.
	Waited time.Duration
	Waits  []Wait
	// Saved is the time of the attempts that were cut short until their last checkpoint. Lost is the rest of their time, and Restart, which
	// is the time that the last attempt took to restart.
	Saved, Lost, Restart time.Duration
	// Slowed is the time that the job took longer because its members were apart, and Checkpointing the time of its checkpoints.
	// Neither includes lost time.
	Slowed, Checkpointing time.Duration
	// Preemptions counts the attempts that a scheduler or a queue ended, and Restarts those that ended because a member was lost.
	Preemptions, Restarts int32
	// Earlier has the attempts in which the job computed and was cut short.
	Earlier []Earlier
	// Nodes has the node of each member in its last attempt, as an index in Outcome.Nodes.
	Nodes []int32
}

// Earlier is an attempt that was cut short.
type Earlier struct {
	Start, End time.Duration
	Nodes      []int32
}

// Outcome is the result of a run.
type Outcome struct {
	// Records are in the order of the jobs.
	Records []Record
	Nodes   []*corev1.Node
	// Stays may leave out the last attempt of a finished job, which then holds its Nodes from Start to End.
	Stays []Stay
	// Resizes and Capacities are in the order of time. Without Capacities, each node has its allocatable resources all the time.
	Resizes    []Resize
	Capacities []Capacity
	// Offers are in the order of time. Without them, each node takes jobs all the time.
	Offers []Offer
	// Background has the pods that belong to the nodes themselves, such as those of DaemonSets. They keep no node in use.
	Background []Stay
}

// Offer says what a node offers from a time on. Object is nil while the node is gone or down.
type Offer struct {
	Node   int32
	At     time.Duration
	Object *corev1.Node
	GPUs   int64
}

// Amounts are thousandths of CPUs and of GPUs.
type Amounts struct{ CPU, GPU int64 }

// Amounts returns what a member holds.
func (r Resources) Amounts() Amounts {
	return Amounts{r.MilliCPU, int64(r.GPUs) * r.GPURequest().Milli}
}

// NoJob is Stay.Record for a pod that belongs to no job. It counts only for cost and energy.
const NoJob = -1

// Stay is the time of a pod on a node.
type Stay struct {
	// Record and Node are indexes in the Outcome.
	Record, Node int32
	From, To     time.Duration
	Holds        Amounts
	// Useful is false if the pod's work was lost.
	Useful bool
	// Pods is the number of equal pods that the stay stands for, or 0 for one. Holds and MemoryBytes are their sums.
	Pods        int32
	MemoryBytes int64
	// Shares has the devices of a pod that holds parts of GPUs, if those are known.
	Shares []int
}

// Resize says that a job wants More members from a time on, or fewer if More is negative.
type Resize struct {
	Record, More int32
	At           time.Duration
}

// Capacity says how many thousandths of GPUs a node has from a time on.
type Capacity struct {
	Node int32
	At   time.Duration
	GPU  int64
}
