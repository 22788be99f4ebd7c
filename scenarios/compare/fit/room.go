package fit

import (
	"encoding/json"
	"io"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/reports"
)

// The versions of the results in JSON. Later releases only add keys.
const (
	RoomVersion = "fauxkube.dev/fit-replicas/v1"
	PlanVersion = "fauxkube.dev/fit-nodes/v1"
)

// Room says how many more replicas of a workload fit.
type Room struct {
	Version string `json:"version"`
	// Workload is kind/namespace/name.
	Workload string `json:"workload"`
	// Replicas is the number that the workload wants in the cluster as it was read. It is 0 for a workload that manifests add.
	Replicas int `json:"replicas"`
	// Wanted is the number that it wants after the manifests, and Unplaced how many of those have no node.
	Wanted   int `json:"wanted"`
	Unplaced int `json:"unplaced,omitempty"`
	// More is the number that fit beyond Replicas. It is a lower bound if Stop.Cause is StopLimit.
	More int `json:"more"`
	// Unknown says why More is not the real number, and is empty if it is. UpperBound is true if the real number is not larger.
	Unknown    string `json:"unknown,omitempty"`
	UpperBound bool   `json:"upperBound,omitempty"`
	// Requests are those of one replica, as the scheduler counts them.
	Requests corev1.ResourceList `json:"requests"`
	Stop     Stop                `json:"stop"`
	// Pools and Nodes say where the further replicas go. They are sorted by name, and include those that get none.
	Pools []PoolRoom     `json:"pools"`
	Nodes []NodeRoom     `json:"nodes"`
	Notes []reports.Note `json:"notes,omitempty"`
}

// PoolRoom is the sum over a pool's nodes.
type PoolRoom struct {
	Name  string `json:"name"`
	Nodes int    `json:"nodes"`
	More  int    `json:"more"`
}

// NodeRoom is the share of one node.
type NodeRoom struct {
	Name string `json:"name"`
	Pool string `json:"pool,omitempty"`
	Zone string `json:"zone,omitempty"`
	More int    `json:"more"`
	// Reasons are why the scheduler rejects the node for the next replica: those of the first filter that does.
	Reasons []string `json:"reasons,omitempty"`
}

// Stop says what stops the next replica.
type Stop struct {
	Cause StopCause `json:"cause"`
	// Message is for people. It quotes the component that has refused the replica.
	Message string `json:"message"`
	// Reasons are the scheduler's, the most frequent first. There are none if it has rejected the pod without looking at nodes.
	Reasons []Reason `json:"reasons,omitempty"`
}

// Reason is a reason of the scheduler, and the number of nodes to which it applies.
type Reason struct {
	Reason string `json:"reason"`
	Nodes  int    `json:"nodes"`
}

// StopCause is the kind of a Stop.
type StopCause string

// Values of StopCause.
const (
	StopScheduler StopCause = "scheduler" // it finds no node
	StopAdmission StopCause = "admission" // the API server refuses the pod or its claim, as for a ResourceQuota
	StopVolume    StopCause = "volume"    // a claim gets no volume, or another node has the volume
	StopKubelet   StopCause = "kubelet"   // a replica was bound, and then refused or evicted
	StopUsage     StopCause = "usage"     // its node has too little left beside what pods were measured to use
	StopLimit     StopCause = "limit"     // Options.Limit was reached
)

// Short reports whether manifests raise the number of replicas beyond what fits.
func (r *Room) Short() bool {
	return r.Wanted > r.Replicas+r.More && r.Wanted > r.Replicas && r.Stop.Cause != StopLimit
}

// WriteJSON writes the result as indented JSON.
func (r *Room) WriteJSON(w io.Writer) error { return indented(w).Encode(r) }

func indented(w io.Writer) *json.Encoder {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	return encoder
}
