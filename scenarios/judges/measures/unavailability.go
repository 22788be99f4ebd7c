package measures

import (
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// Workloads chooses workloads and their pods. The zero value chooses all.
type Workloads struct {
	// Labels may have the keys kind, namespace and workload.
	Labels map[string]string
	// Selector is for the labels of pods. It may be nil.
	Selector labels.Selector
}

// IsAll reports whether nothing is left out.
func (w Workloads) IsAll() bool { return len(w.Labels) == 0 && w.Selector == nil }

// Covers reports whether a workload is chosen whose pods have some labels.
func (w Workloads) Covers(workload reports.Ref, podLabels map[string]string) bool {
	if w.Selector != nil && !w.Selector.Matches(labels.Set(podLabels)) {
		return false
	}
	return len(w.Labels) == 0 ||
		api.MatchesSet(w.Labels, map[string]string{"kind": workload.Kind, "namespace": workload.Namespace, "workload": workload.Name})
}

// Missing is the sum over some workloads of the replicas that were missing, times how long they were, from step time 0 on. One of ten
// replicas that is away for a minute gives 60 seconds, and so do all ten for 6 seconds.
type Missing struct {
	// Unavailability counts a replica if it has served, is still asked for, and cannot serve now. Shortfall also counts the replicas that
	// start for the first time, which a slow autoscaler delays.
	Unavailability, Shortfall health.ReplicaTime
	// Found is false if none of the workloads has existed.
	Found bool
	// Lasts is true if a replica is missing now.
	Lasts bool
}

// Missing adds up the chosen Deployments, StatefulSets, DaemonSets, and ReplicaSets that belong to none of these.
func (w Workloads) Missing(record *health.Record) (m Missing) {
	for _, one := range record.Replicated() {
		o := one.OutageOf(record.Now(), func(podLabels map[string]string) bool { return w.Covers(one.Ref, podLabels) })
		m = Missing{m.Unavailability + o.Missing, m.Shortfall + o.Short, m.Found || o.Ever, m.Lasts || o.Now && one.Missing() > 0}
	}
	return m
}

// Nanoseconds returns the unavailability in the unit of a report's totals.
func (m Missing) Nanoseconds() int64 { return int64(m.Unavailability) * int64(time.Microsecond) }
