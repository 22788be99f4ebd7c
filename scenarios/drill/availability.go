package drill

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/internal/health"
	"github.com/fauxkube/fauxkube/sim"
)

// follower counts the pods that can serve during a trial.
type follower struct {
	cluster   *cluster.Cluster
	record    *health.Record
	workloads []*Workload
	began     sim.Time
	states    []state
	// before holds the pods that were there when the trial began.
	before map[types.UID]bool
}

// state is how a workload stands.
type state struct {
	lowest    int
	short     bool // fewer pods can serve than are wanted
	fullSince sim.Time
}

// follow begins to count. The trial begins now.
func follow(run *scenarios.Execution, workloads []*Workload) *follower {
	f := &follower{cluster: run.Cluster(), workloads: workloads, began: run.Simulation().Now(), states: make([]state, len(workloads)),
		record: health.Of(run.Cluster()), before: map[types.UID]bool{}}
	for i, w := range workloads {
		for _, pod := range podsOf(f.cluster.Store(), w.object) {
			f.before[pod.UID] = true
		}
		f.states[i] = state{lowest: w.Replicas, fullSince: f.began}
	}
	f.look()
	f.record.OnChange(func(*health.Workload, *health.Replica) { f.look() })
	return f
}

func (f *follower) look() {
	now := f.cluster.Simulation().Now()
	for i, w := range f.workloads {
		s, serving, before := &f.states[i], w.serving(f.record), f.states[i].short
		s.short = serving < w.wanted(f.cluster.Store())
		switch {
		case s.short:
			s.lowest = min(s.lowest, serving)
		case before:
			s.fullSince = now
		}
	}
}

// wanted is the number of pods that a workload had before the trial, or fewer if an autoscaler has since scaled it down.
func (w *Workload) wanted(store *cluster.Store) int {
	if w.autoscaler != "" {
		if o, ok := store.Get(api.ResourceOf(w.object), api.KeyOf(w.object)); ok {
			replicas, _ := api.ReplicasOf(o)
			return min(w.Replicas, int(replicas.Desired))
		}
	}
	return w.Replicas
}

// serving counts the pods of a workload that serve in a run.
func (w *Workload) serving(record *health.Record) int {
	if known := record.Workload(w.ref); known != nil {
		return known.Serving
	}
	return 0
}

// isReady reports whether a workload's own status says that all its pods are updated and available.
func (w *Workload) isReady(store *cluster.Store) bool {
	r := api.ResourceOf(w.object)
	o, ok := store.Get(r, api.KeyOf(w.object))
	return ok && r.IsReady(o)
}

// outcome is what a trial did to a workload.
func (f *follower) outcome(i int, t trial) Outcome {
	f.look()
	s, w := f.states[i], f.workloads[i]
	o := Outcome{Trial: t.kind, Target: t.target, Trials: 1, Lowest: s.lowest, Recovered: !s.short}
	o.watched = f.cluster.Simulation().Now().Duration() - f.began.Duration()
	if t.kind == rollOut {
		o.Recovered = o.Recovered && w.isReady(f.cluster.Store()) // Old pods may serve while the new ones cannot start.
	}
	if o.Recovered {
		o.RecoverySeconds = (s.fullSince.Duration() - f.began.Duration()).Seconds()
	}
	if t.kind == drain {
		for _, pod := range podsOf(f.cluster.Store(), w.object) {
			// Pods that tolerate the taint of a drained node may come back to it: those are new.
			o.Blocked = o.Blocked || pod.Spec.NodeName == t.target && pod.DeletionTimestamp == nil && f.before[pod.UID]
		}
	}
	return o
}
