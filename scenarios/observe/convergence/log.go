package convergence

import (
	"math"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// Log is all that convergences are computed from.
type Log struct {
	Changes  []*Change
	Touches  []Touch
	Episodes []*Episode
	// Window is the longest time for which an autoscaler of pods holds a change back.
	Window time.Duration
	// Scaling has the workloads whose autoscalers still hold a change back, each with the Candidates that its trigger would have.
	Scaling []Scaling
	// Resuming has the subjects that would have had another episode if the run had gone on, such as a Job that needs more pods.
	Resuming map[reports.Ref]bool
}

// Scaling is a change of a workload's size that is still to come.
type Scaling struct {
	Workload   reports.Ref
	Candidates []Touch
}

// Ending says when a run has ended, and what it has not waited for.
type Ending struct {
	At sim.Time
	// IsEarly is true if it has not waited for the cluster at all. TimedOut is true if a limit of time has ended it.
	IsEarly, TimedOut bool
}

// Moment is a time in a run. Order increases with each moment of a log, and so decides within one instant.
type Moment struct {
	At    sim.Time
	Order int64
}

// Never is the moment of what has not happened.
var Never = Moment{math.MaxInt64, math.MaxInt64}

// Change is something that a step does, and that has a time of its own: all its commands, one arrival, one firing of a fault, or a repair.
type Change struct {
	// Step is empty for the writes of a client that is no step.
	Step  string
	Kind  ChangeKind
	Start Moment
	// Acts are the later moments at which it wrote an object, or at which its fault was in place.
	Acts []Moment
	// Lifted is Never while a fault is in place, and zero for a change that does not last.
	Lifted Moment
	// Delay is how long its effect may take to show. It is 0 if that is at once.
	Delay time.Duration
	// Varied is nil unless an autoscaler of pods may react to the change. It returns when the change last varied.
	Varied func() sim.Time
}

// ChangeKind says what a change does.
type ChangeKind uint8

// Values of ChangeKind.
const (
	Write  ChangeKind = iota
	Fault             // also the addition, start or stop of machines
	Repair            // the end of a fault
	Load
	Traffic // requests; they change nothing themselves, so only the episodes that they cause count
)

// Touch says that a change was aimed at a pod, a node or a custom object. The zero Target is the whole cluster.
type Touch struct {
	Moment
	Change *Change
	Target reports.Ref
}

// Episode is a longest time in which a subject is out of its desired state.
type Episode struct {
	// Workload is the subject, or that of a pod that stops. It is zero for nodes and other objects.
	Subject, Workload reports.Ref
	// Stops is true for the episode of a pod that is being deleted.
	Stops bool
	// Triggers has what began the episode, and then what has hit the subject during it.
	Triggers []Trigger
	// To is Never while the episode lasts. Path is the critical path at its end.
	To     Moment
	Path   sim.Path
	Topics Topic
	// Parts is empty unless the log is to answer for selectors.
	Parts []Part
}

// From returns the beginning of an episode.
func (e *Episode) From() Moment { return e.Triggers[0].Moment }

// Part says until when the pods with some labels, or their controller, were out of their desired state.
type Part struct {
	Labels map[string]string
	To     Moment
}

// Topic says which objects a controller may create or delete for the sake of an episode.
type Topic uint8

// Values of Topic.
const (
	Nodes   Topic = 1 << iota // the subject is a node, or has a pod that fits on none
	Storage                   // the subject is a claim, volume or attachment, or uses claims
)

// Trigger is an event that takes a subject out of its desired state.
type Trigger struct {
	Moment
	Kind reports.Trigger
	// By is the change that has written the object, or nil.
	By *Change
	// Pod and Node say where it happened. Owner is the object whose controller may have acted. Each may be zero.
	Pod, Node, Owner reports.Ref
	// Candidates are the changes that an autoscaler may have reacted to, each with the time at which it last varied.
	Candidates []Touch
}
