package history

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// History is what happened in a cluster from the time of a dump on. It is immutable once a Recorder has returned it.
type History struct {
	Source Source `json:"source"`
	// End is when the recording ends.
	End Moment `json:"end"`
	// Changes are in the order of time.
	Changes []Change `json:"changes"`
	Outcome
	// Omissions count what happened and is not among the changes, sorted by their text.
	Omissions []Omission `json:"omissions,omitempty"`
}

// Source says where a history comes from.
type Source string

// Values of Source.
const (
	Watch    Source = "watch"
	AuditLog Source = "audit log"
	// SimKube is a trace of SimKube. It has the pods' times to run, but does not say when or where they were scheduled.
	SimKube Source = "SimKube trace"
)

// HasFigures reports whether the Outcome shows what the scheduler did, so that a replay can be compared with it.
func (h *History) HasFigures() bool { return h.Source != SimKube }

// Moment is a time in milliseconds since the dump, or Before or Never.
type Moment int64

// The moments outside of a recording.
const (
	Before Moment = -1
	Never  Moment = -2
)

// MomentOf returns the moment at a time since the dump. An earlier time is 0.
func MomentOf(d time.Duration) Moment { return Moment(max(d, 0).Milliseconds()) }

// IsRecorded reports whether the moment lies in the recording.
func (m Moment) IsRecorded() bool { return m >= 0 }

// Duration returns the time since the dump. It is 0 for a moment outside of the recording.
func (m Moment) Duration() time.Duration { return time.Duration(max(m, 0)) * time.Millisecond }

// or returns another moment in place of Never.
func (m Moment) or(other Moment) Moment {
	if m == Never {
		return other
	}
	return m
}

// Change is something that a person or an outside program did.
type Change struct {
	At   Moment
	Verb Verb
	// Object has no status, except that of a new node. It is whole for Create. For Update it has the Fields, and otherwise only its name.
	Object api.Object
	// Fields are those that an Update has changed, such as spec.replicas or metadata.labels. Each is replaced as a whole.
	Fields []string
	// Finished says that a Job or a pod had ended when it was deleted.
	Finished bool
}

// Verb says what a Change does.
type Verb string

// Values of Verb.
const (
	// Create of a node is at the time from which it was ready for pods.
	Create Verb = "create"
	Update Verb = "update"
	Delete Verb = "delete"
	// Drain is the first eviction from a node that takes no further pods.
	Drain Verb = "drain"
	// Evict is the eviction of one pod of a workload from another node.
	Evict Verb = "evict"
	// Fail is when the node controller noticed that a node was silent, and Recover when it was ready again.
	Fail    Verb = "fail"
	Recover Verb = "recover"
)

// Omission counts things of one kind that are not replayed.
type Omission struct {
	// What continues the count, in the plural, such as "changes of Ingresses". It has no names or values from the cluster.
	What  string `json:"what"`
	Count int    `json:"count"`
}

// Outcome is what became of the pods and the roll-outs.
type Outcome struct {
	// Pods are those that had not ended before the dump, in the order in which they were first seen.
	Pods     []*Pod     `json:"pods"`
	Rollouts []*Rollout `json:"rollouts,omitempty"`
}

// Ref names a workload, or a pod that has none.
type Ref struct {
	Kind      string `json:"kind"`
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
}

// Pod is the life of one pod.
type Pod struct {
	Name string `json:"name"`
	// Owner is its topmost controller that is part of Kubernetes, such as a Deployment or a CronJob. Otherwise it is the pod itself.
	Owner Ref `json:"owner"`
	// Image is that of its first container. It stands for the template.
	Image string `json:"image"`
	Node  string `json:"node,omitempty"`
	// At has the first moment of each stage.
	At [Stages]Moment `json:"at"`
	// ExitCode is not 0 if the pod has failed.
	ExitCode int32 `json:"exitCode,omitempty"`
	// Disruption is the reason of its condition DisruptionTarget, such as PreemptionByScheduler.
	Disruption string `json:"disruption,omitempty"`
}

// Stage is a point in the life of a pod.
type Stage int

// Values of Stage. Stages is their number.
const (
	Created Stage = iota
	Bound
	Running
	Ready
	// Deleted is when it got its deletionTimestamp, Ended when its phase became Succeeded or Failed, and Gone when its object was removed.
	Deleted
	Ended
	Gone
	Stages
)

// RanToItsEnd reports whether the pod has ended by itself.
func (p *Pod) RanToItsEnd() bool {
	return p.At[Ended] != Never && p.Disruption == "" && (p.At[Deleted] == Never || p.At[Ended] <= p.At[Deleted])
}

// Rollout is a change of the template of a Deployment, a StatefulSet or a DaemonSet.
type Rollout struct {
	Workload Ref    `json:"workload"`
	At       Moment `json:"at"`
	// Converged is when all its pods were next updated and available, or when it was deleted. It may be Never.
	Converged Moment `json:"converged"`
}
