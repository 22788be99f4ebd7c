package past

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

// Record has the versions of a run's objects. It stays empty in a run without a log. Callers only read its fields.
type Record struct {
	Store     *cluster.Store
	Log       *sim.Log
	Decisions *decision.Ledger

	// All has the versions in the order of their commits. The maps have the same ones.
	All        []*Version
	Versions   map[decision.Object][]*Version
	OfKind     map[*api.Resource][]*Version
	ByRevision map[int64]*Version
	// controlled has the objects that have ever had a controller, by its UID.
	controlled map[types.UID][]decision.Object
	// serving has the times at which a pod began and ceased to serve, in turn.
	serving map[types.UID][]sim.Time
	// steps has the IDs of steps by their entries in the log.
	steps map[sim.Cause]string
}

// NewRecord begins the record of a cluster.
func NewRecord(c *cluster.Cluster, decisions *decision.Ledger) *Record {
	r := &Record{Store: c.Store(), Log: c.Simulation().Log(), Decisions: decisions}
	if r.Log == nil {
		return r
	}
	r.Versions, r.OfKind, r.ByRevision = map[decision.Object][]*Version{}, map[*api.Resource][]*Version{}, map[int64]*Version{}
	r.controlled, r.serving, r.steps = map[types.UID][]decision.Object{}, map[types.UID][]sim.Time{}, map[sim.Cause]string{}
	replicas := health.Of(c)
	replicas.OnChange(func(_ *health.Workload, p *health.Replica) {
		if r.HasLog() && p != nil && p.Serves != (len(r.serving[p.Pod.UID])%2 == 1) {
			r.serving[p.Pod.UID] = append(r.serving[p.Pod.UID], replicas.Now())
		}
	})
	return r
}

// HasLog reports whether the record has the past.
func (r *Record) HasLog() bool { return r.Log != nil }

// Drop frees the past. From then on, the record is that of a run without a log.
func (r *Record) Drop() {
	*r = Record{Store: r.Store, Decisions: r.Decisions}
	r.Decisions.DropPast()
}

// NoteStep says that an entry of the log is one of a step.
func (r *Record) NoteStep(entry sim.Cause, id string) { r.steps[entry] = id }

// Commit must be called for each commit.
func (r *Record) Commit(c *cluster.Commit) {
	for i := range c.Changes {
		switch change := &c.Changes[i]; {
		case change.Resource == api.Leases:
		case r.Log != nil:
			r.add(c, change)
		case change.New == nil:
			r.Decisions.Forget(decision.Object{Resource: change.Resource, Key: change.Key})
		}
	}
}

func (r *Record) add(c *cluster.Commit, change *cluster.Change) {
	v := &Version{
		Of:     decision.Object{Resource: change.Resource, Key: change.Key},
		Old:    change.Old,
		Object: change.New,
		At:     c.At,
		Author: c.Author,
	}
	if owner := health.ManagerOf(v.Latest()); owner != nil && (v.Old == nil || health.ManagerOf(v.Old) == nil) {
		r.controlled[owner.UID] = append(r.controlled[owner.UID], v.Of)
	}
	r.All = append(r.All, v)
	r.Versions[v.Of] = append(r.Versions[v.Of], v)
	r.OfKind[change.Resource] = append(r.OfKind[change.Resource], v)
	r.ByRevision[c.Revision] = v
}

// History returns the versions of an object up to a time, without those of an earlier object with the same name.
func (r *Record) History(o decision.Object, at sim.Time) []*Version {
	all := UpTo(r.Versions[o], at)
	for i, v := range slices.Backward(all) {
		if v.Old == nil {
			return all[i:]
		}
	}
	return all
}

// LastWhere returns the last version of an object up to a time that satisfies a condition, or nil.
func (r *Record) LastWhere(o decision.Object, at sim.Time, is func(*Version) bool) *Version {
	for _, v := range slices.Backward(r.History(o, at)) {
		if is(v) {
			return v
		}
	}
	return nil
}

// Deletion returns the version up to a time that has removed an object or marked it for deletion, or nil.
func (r *Record) Deletion(o decision.Object, at sim.Time) *Version {
	return r.LastWhere(o, at, (*Version).Deletes)
}

// Get returns an object as it was at a time, or nil.
func (r *Record) Get(o decision.Object, at sim.Time) api.Object {
	all := r.Versions[o]
	switch earlier := UpTo(all, at); {
	case len(earlier) > 0:
		return earlier[len(earlier)-1].Object
	case len(all) > 0:
		return all[0].Old
	case o.Resource == nil:
		return nil
	}
	if present, exists := r.Store.Get(o.Resource, o.Key); exists {
		return present
	}
	return nil
}

// LastKnown is Get, but returns the last version of an object that was removed.
func (r *Record) LastKnown(o decision.Object, at sim.Time) api.Object {
	if all := UpTo(r.Versions[o], at); len(all) > 0 {
		return all[len(all)-1].Latest()
	}
	return r.Get(o, at)
}

// EverOf returns all objects of a kind that have existed in a namespace, or in any if that is "". They are sorted.
func (r *Record) EverOf(kind *api.Resource, namespace string) (all []decision.Object) {
	for _, o := range r.Store.List(kind, namespace, nil) {
		all = append(all, decision.Object{Resource: kind, Key: api.KeyOf(o)})
	}
	for _, v := range r.OfKind[kind] {
		if v.Object == nil && (namespace == "" || v.Old.GetNamespace() == namespace) {
			all = append(all, v.Of)
		}
	}
	slices.SortFunc(all, func(a, b decision.Object) int { return cmp.Compare(a.Key, b.Key) })
	return slices.Compact(all)
}

// List returns the objects of a kind at a time. A nil selector matches all.
func (r *Record) List(kind *api.Resource, namespace string, selector labels.Selector, at sim.Time) (all []api.Object) {
	if changes := r.OfKind[kind]; len(changes) == 0 || changes[len(changes)-1].At <= at {
		return r.Store.List(kind, namespace, selector)
	}
	for _, name := range r.EverOf(kind, namespace) {
		if o := r.Get(name, at); o != nil && (selector == nil || selector.Matches(labels.Set(o.GetLabels()))) {
			all = append(all, o)
		}
	}
	return all
}

// Decided returns the latest decision of a topic about an object between two times that satisfies a condition, or nil.
func (r *Record) Decided(o decision.Object, topic decision.Topic, from, to sim.Time, is func(*decision.Recorded) bool) *decision.Recorded {
	for _, d := range slices.Backward(r.Decisions.About(o)) {
		if d.Topic == topic && d.At >= from && d.At <= to && is(d) {
			return d
		}
	}
	return nil
}
