package origins

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/sorting"
)

// Shortfall says why workloads have lacked replicas longest since a time. name is that of a workload, or "" for all.
func (t *Tracer) Shortfall(namespace, name string, since sim.Time) *Result {
	return t.result(t.shortfall(namespace, name, since))
}

func (t *Tracer) shortfall(namespace, name string, since sim.Time) *trail {
	var worst decision.Object
	var from, to sim.Time
	for _, r := range t.store.Resources() {
		if !r.HasPodTemplate() || r.ReadyWhen == "" || r == api.ReplicaSets {
			continue
		}
		for _, o := range t.everOf(r, namespace) {
			if _, own := api.SplitKey(o.Key); name != "" && own != name {
				continue
			}
			if a, b := t.longestUnready(o, since); b-a > to-from {
				worst, from, to = o, a, b
			}
		}
	}
	lacks := link{at: from, about: worst, text: "was not ready for " + duration(to.Sub(from))}
	return t.unready(worst, from+(to-from)/2).continued(lacks)
}

// longestUnready returns the longest time since another in which an object was not in its desired state. Without such a time, its first
// roll-out does not count.
func (t *Tracer) longestUnready(o decision.Object, since sim.Time) (from, to sim.Time) {
	began, wasReady := Never, since > 0
	end := func(at sim.Time) {
		if began != Never && wasReady && at-max(began, since) > to-from {
			from, to = max(began, since), at
		}
		began, wasReady = Never, true
	}
	for _, v := range t.versions[o] {
		if v.object == nil || o.Resource.IsReady(v.object) {
			end(v.at)
		} else {
			began = min(began, v.at)
		}
	}
	end(t.Now)
	return from, to
}

// SlowStart says why the pod at a percentile has taken so long until it served, or until it had a node.
func (t *Tracer) SlowStart(percentile float64, untilBound bool) *Result {
	type start struct {
		pod      decision.Object
		from, to sim.Time
	}
	var all []start
	for _, v := range t.ofKind[api.Pods] {
		old, _ := v.old.(*corev1.Pod)
		pod, _ := v.object.(*corev1.Pod)
		if old == nil || pod == nil || t.createdAt(v.of, v.at) < t.Began {
			continue
		}
		isFirstReady := !api.IsPodReady(old) && api.IsPodReady(pod) && len(t.turns(pod, v.at)) <= 1
		if untilBound && old.Spec.NodeName != pod.Spec.NodeName || !untilBound && isFirstReady {
			all = append(all, start{v.of, t.createdAt(v.of, v.at), v.at})
		}
	}
	if len(all) == 0 {
		return nil
	}
	sorting.Stable(all, func(a, b start) int { return cmp.Compare(a.to-a.from, b.to-b.from) })
	s := all[min(int(float64(len(all))*cmp.Or(percentile, 100)/100), len(all)-1)]
	found := t.pod(t.lastKnown(s.pod, s.to-1).(*corev1.Pod), s.to-1)
	return t.result(found.continued(link{at: s.to, about: s.pod, text: "took " + layout.Seconds(s.to.Sub(s.from).Seconds())}))
}

// ControlPlane returns the fault that has hit the store or the API servers during most of the slowest percent of writes.
func (t *Tracer) ControlPlane() *Result {
	slowest := t.slowestWrites()
	var found *Harm
	most := len(slowest) / 2
	for i := range t.Harms {
		h, overlaps := &t.Harms[i], 0
		for _, w := range slowest {
			if h.From <= w.to && w.from <= h.To {
				overlaps++
			}
		}
		if overlaps > most && t.hitsControlPlane(h) {
			found, most = h, overlaps
		}
	}
	if found == nil {
		return nil
	}
	longest := slowest[0]
	return t.result(t.began(found).then(link{at: longest.to, text: "writes took up to " + layout.Seconds(longest.took().Seconds())}))
}

// write is the time from a request to its commit.
type write struct{ from, to sim.Time }

func (w write) took() time.Duration { return w.to.Sub(w.from) }

// slowestWrites returns the slowest percent of the writes, the slowest first.
func (t *Tracer) slowestWrites() (all []write) {
	for _, revision := range slices.Sorted(maps.Keys(t.byRevision)) {
		if v := t.byRevision[revision]; v.author != nil && v.author.Cause != 0 && v.at >= t.Began {
			all = append(all, write{t.log.Entry(v.author.Cause).Time, v.at})
		}
	}
	sorting.Stable(all, func(a, b write) int { return cmp.Compare(b.took(), a.took()) })
	return all[:(len(all)+99)/100]
}
