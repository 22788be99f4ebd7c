// Package uses finds out what the workloads of a run depended on: other workloads, outside hosts, DNS, webhooks, registries, volumes,
// peers, metrics and the control plane.
//
// It reads the pods that the run had, the applications that describe them, and the objects at its end. It does not follow single
// requests, so it costs the run nothing. A feedback.Record says when the pods started and where they ran.
package uses

// Kind says what is used.
type Kind string

// The kinds of uses.
const (
	Call        Kind = "call"        // of another workload
	Connections Kind = "connections" // that a pool keeps open
	OutsideHost Kind = "outside host"
	DNS         Kind = "DNS"
	Webhook     Kind = "webhook"
	Registry    Kind = "registry" // of an image that is pulled at every start
	Volume      Kind = "volume"
	Files       Kind = "files"
	Peers       Kind = "peers"
	Metrics     Kind = "metrics" // for an autoscaler

	// ControlPlane is used by a workload that begins late, such as a CronJob or a release. Something may count on its being on time.
	ControlPlane Kind = "control plane"
)

// Need is a set of things that fail without what is used. It is empty for an optional call.
type Need uint8

// The members of a Need.
const (
	ToCreate Need = 1 << iota // a new pod
	ToStart                   // any start of a container
	ToLive                    // a liveness probe
	ToServe                   // requests, or a readiness probe
)

// Has reports whether two sets have a member in common.
func (n Need) Has(other Need) bool { return n&other != 0 }

// Use is one thing that a workload depends on.
type Use struct {
	Kind Kind
	// User and Provider are workloads, named as in a feedback.Record. Provider is empty unless one of those serves what is used.
	User, Provider string
	// Name is that of an outside host or an image.
	Name string
	Need Need
}
