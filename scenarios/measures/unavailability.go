package measures

import (
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// Missing adds up unavailability_seconds of each workload: the replicas that are missing, times how long they are, from step
// time 0 on. One of ten replicas that is away for a minute gives 60, and so do all ten for 6 seconds.
//
// A replica is missing if the workload has had it available, still asks for it, and its status does not count it as
// available: what starts for the first time is late, not missing. Workloads are Deployments, StatefulSets, DaemonSets,
// and ReplicaSets that belong to none.
type Missing struct {
	now       func() sim.Time
	workloads map[objectKey]*workload
}

// workload is the availability of one workload.
type workload struct {
	labels              map[string]string
	expected, available int64
	since               sim.Time
	// micros are replicas times microseconds.
	micros int64
	// shortMicros is like micros, with the desired replicas in place of the expected ones.
	desired, shortMicros int64
}

type objectKey struct {
	resource *api.Resource
	key      string
}

// NewMissing returns a Missing without workloads; see Begin.
func NewMissing(s *sim.Simulation) *Missing {
	return &Missing{now: s.Now, workloads: map[objectKey]*workload{}}
}

// Begin records the workloads that exist when the steps begin.
func (m *Missing) Begin(store interface {
	List(r *api.Resource, namespace string, selector labels.Selector) []api.Object
}) {
	for _, r := range api.Resources() {
		if !r.HasReplicas() {
			continue
		}
		for _, o := range store.List(r, "", nil) {
			m.note(objectKey{r, api.KeyOf(o)}, o)
		}
	}
}

// Commit records the changes of a commit.
func (m *Missing) Commit(c *cluster.Commit) {
	for i := range c.Changes {
		if change := &c.Changes[i]; change.Resource.HasReplicas() {
			m.note(objectKey{change.Resource, change.Key}, change.New)
		}
	}
}

func (m *Missing) note(k objectKey, o api.Object) {
	w := m.workloads[k]
	if o == nil {
		if w != nil {
			w.pass(m.now())
			w.desired, w.expected, w.available = 0, 0, 0
		}
		return
	}
	replicas, counts := api.ReplicasOf(o)
	if !counts || api.ControllerOf(api.Meta(o)) != nil { // The Deployment of a ReplicaSet counts.
		return
	}
	if w == nil {
		w = &workload{since: m.now(), labels: map[string]string{"kind": k.resource.Kind, "namespace": o.GetNamespace(), "workload": o.GetName()}}
		m.workloads[k] = w
	}
	w.pass(m.now())
	w.desired, w.available = int64(replicas.Desired), int64(replicas.Available)
	w.expected = min(int64(replicas.Desired), max(w.expected, w.available))
}

// pass adds the time since the last change.
func (w *workload) pass(now sim.Time) {
	w.micros, w.shortMicros, w.since = w.micros+w.lacking(w.expected, now), w.shortMicros+w.lacking(w.desired, now), now
}

// lacking returns the replicas times microseconds by which the workload has been short of a number since the last change.
func (w *workload) lacking(replicas int64, now sim.Time) int64 {
	return max(replicas-w.available, 0) * int64(now.Duration()-w.since.Duration()) / int64(time.Microsecond)
}

// SoFar is the sum over all workloads. Unlike Seconds it changes nothing, not even how later sums are rounded.
func (m *Missing) SoFar() (sum time.Duration) {
	for _, w := range m.workloads { //sim:unordered a sum of integers
		sum += time.Duration(w.micros+w.lacking(w.expected, m.now())) * time.Microsecond
	}
	return sum
}

// Shortfall is like SoFar, but also counts replicas that are late. That is what a slow autoscaler causes.
func (m *Missing) Shortfall() (sum time.Duration) {
	for _, w := range m.workloads { //sim:unordered a sum of integers
		sum += time.Duration(w.shortMicros+w.lacking(w.desired, m.now())) * time.Microsecond
	}
	return sum
}

// Seconds is the sum over the workloads that have the labels; false if there has been none.
func (m *Missing) Seconds(want map[string]string) (seconds float64, found bool) {
	var micros int64
	for _, w := range m.workloads { //sim:unordered a sum of integers
		if w.matches(want) {
			w.pass(m.now())
			micros, found = micros+w.micros, true
		}
	}
	return float64(micros) / 1e6, found
}

func (w *workload) matches(want map[string]string) bool {
	for k, v := range want { //sim:unordered all must match
		if w.labels[k] != v {
			return false
		}
	}
	return true
}
