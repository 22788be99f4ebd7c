package measures

import (
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
	"github.com/fauxkube/fauxkube/sim"
)

// Missing adds up unavailability_seconds of each workload: the replicas that are missing, times how long they are, from step
// time 0 on. One of ten replicas that is away for a minute gives 60, and so do all ten for 6 seconds.
//
// A replica is missing if it has served, is still asked for, and cannot serve now: what starts for the first time is late, not missing.
// Workloads are Deployments, StatefulSets, DaemonSets, and ReplicaSets that belong to none, whoever owns them.
type Missing struct {
	record *health.Record
	// fed is true if the record follows a cluster by itself.
	fed bool
}

// MissingOf returns the Missing of a cluster. It needs no calls of Commit.
func MissingOf(c *cluster.Cluster) *Missing { return &Missing{health.Of(c), true} }

// NewMissing returns a Missing without workloads; see Begin.
//
// Deprecated: Use MissingOf, which also knows when machines and containers stop.
func NewMissing(s *sim.Simulation) *Missing { return &Missing{record: health.New(s.Now)} }

// Begin records the workloads that exist when the steps begin.
func (m *Missing) Begin(store interface {
	List(r *api.Resource, namespace string, selector labels.Selector) []api.Object
}) {
	if !m.fed {
		m.record.Load(store)
	}
	m.record.Begin()
}

// Commit records the changes of a commit.
func (m *Missing) Commit(c *cluster.Commit) {
	if !m.fed {
		m.record.Commit(c)
	}
}

// SoFar is the sum over all workloads.
func (m *Missing) SoFar() time.Duration {
	missing, _, _ := m.sum(nil)
	return time.Duration(missing) * time.Microsecond
}

// Shortfall is like SoFar, but also counts replicas that are late. That is what a slow autoscaler causes.
func (m *Missing) Shortfall() time.Duration {
	_, short, _ := m.sum(nil)
	return time.Duration(short) * time.Microsecond
}

// Seconds is the sum over the workloads that have the labels; false if there has been none.
func (m *Missing) Seconds(want map[string]string) (seconds float64, found bool) {
	missing, _, found := m.sum(want)
	return missing.Seconds(), found
}

func (m *Missing) sum(want map[string]string) (missing, short health.ReplicaTime, found bool) {
	for _, w := range m.record.Replicated() {
		if len(want) == 0 || api.MatchesSet(want, map[string]string{"kind": w.Ref.Kind, "namespace": w.Ref.Namespace, "workload": w.Ref.Name}) {
			a, b := w.Outage(m.record.Now())
			missing, short, found = missing+a, short+b, true
		}
	}
	return missing, short, found
}
