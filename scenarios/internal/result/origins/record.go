package origins

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/sorting"
)

// Record has the versions of a run's objects. It stays empty in a run without a log.
type Record struct {
	store     *cluster.Store
	log       *sim.Log
	Decisions *decision.Ledger

	all        []*version
	versions   map[decision.Object][]*version
	ofKind     map[*api.Resource][]*version
	byRevision map[int64]*version
	// controlled has the objects that have ever had a controller, by its UID.
	controlled map[types.UID][]decision.Object
	// serving has the times at which a pod began and ceased to serve, in turn.
	serving map[types.UID][]sim.Time
	// steps has the IDs of steps by their entries in the log.
	steps map[sim.Cause]string
}

// version is a change of an object. old is nil if it was created, and object if it was removed.
type version struct {
	of          decision.Object
	old, object api.Object
	at          sim.Time
	author      *api.Author
}

// NewRecord begins the record of a cluster.
func NewRecord(c *cluster.Cluster, decisions *decision.Ledger) *Record {
	r := &Record{store: c.Store(), log: c.Simulation().Log(), Decisions: decisions}
	if r.log == nil {
		return r
	}
	r.versions, r.ofKind, r.byRevision = map[decision.Object][]*version{}, map[*api.Resource][]*version{}, map[int64]*version{}
	r.controlled, r.serving, r.steps = map[types.UID][]decision.Object{}, map[types.UID][]sim.Time{}, map[sim.Cause]string{}
	replicas := health.Of(c)
	replicas.OnChange(func(_ *health.Workload, p *health.Replica) {
		if p != nil && p.Serves != (len(r.serving[p.Pod.UID])%2 == 1) {
			r.serving[p.Pod.UID] = append(r.serving[p.Pod.UID], replicas.Now())
		}
	})
	return r
}

// HasLog reports whether the record has the past.
func (r *Record) HasLog() bool { return r.log != nil }

// NoteStep says that an entry of the log is one of a step.
func (r *Record) NoteStep(entry sim.Cause, id string) { r.steps[entry] = id }

// Commit must be called for each commit.
func (r *Record) Commit(c *cluster.Commit) {
	for i := range c.Changes {
		switch change := &c.Changes[i]; {
		case change.Resource == api.Leases:
		case r.log != nil:
			r.add(c, change)
		case change.New == nil:
			r.Decisions.Forget(decision.Object{Resource: change.Resource, Key: change.Key})
		}
	}
}

func (r *Record) add(c *cluster.Commit, change *cluster.Change) {
	v := &version{
		of:     decision.Object{Resource: change.Resource, Key: change.Key},
		old:    change.Old,
		object: change.New,
		at:     c.At,
		author: c.Author,
	}
	if owner := health.ManagerOf(v.latest()); owner != nil && (v.old == nil || health.ManagerOf(v.old) == nil) {
		r.controlled[owner.UID] = append(r.controlled[owner.UID], v.of)
	}
	r.all = append(r.all, v)
	r.versions[v.of] = append(r.versions[v.of], v)
	r.ofKind[change.Resource] = append(r.ofKind[change.Resource], v)
	r.byRevision[c.Revision] = v
}

// latest returns the object after the change, or before its removal.
func (v *version) latest() api.Object { return cmp.Or(v.object, v.old) }

// deletes reports whether the change removes the object or marks it for deletion, and is the first to do so.
func (v *version) deletes() bool {
	return v.old != nil && v.old.GetDeletionTimestamp() == nil && (v.object == nil || v.object.GetDeletionTimestamp() != nil)
}

// gracePeriod returns the time that a deletion gives a pod to stop. The version may be nil.
func (v *version) gracePeriod() time.Duration {
	if v == nil || v.object == nil {
		return 0
	}
	return time.Duration(api.Deref(v.object.GetDeletionGracePeriodSeconds(), 0)) * time.Second
}

// upTo returns the versions that are not later than a time.
func upTo(all []*version, at sim.Time) []*version {
	n, _ := slices.BinarySearchFunc(all, at+1, func(v *version, at sim.Time) int { return cmp.Compare(v.at, at) })
	return all[:n]
}

// history returns the versions of an object up to a time, without those of an earlier object with the same name.
func (r *Record) history(o decision.Object, at sim.Time) []*version {
	all := upTo(r.versions[o], at)
	for i, v := range slices.Backward(all) {
		if v.old == nil {
			return all[i:]
		}
	}
	return all
}

// lastWhere returns the last version of an object up to a time that satisfies a condition, or nil.
func (r *Record) lastWhere(o decision.Object, at sim.Time, is func(*version) bool) *version {
	for _, v := range slices.Backward(r.history(o, at)) {
		if is(v) {
			return v
		}
	}
	return nil
}

// get returns an object as it was at a time, or nil.
func (r *Record) get(o decision.Object, at sim.Time) api.Object {
	all := r.versions[o]
	switch earlier := upTo(all, at); {
	case len(earlier) > 0:
		return earlier[len(earlier)-1].object
	case len(all) > 0:
		return all[0].old
	case o.Resource == nil:
		return nil
	}
	if present, exists := r.store.Get(o.Resource, o.Key); exists {
		return present
	}
	return nil
}

// lastKnown is get, but returns the last version of an object that was removed.
func (r *Record) lastKnown(o decision.Object, at sim.Time) api.Object {
	if all := upTo(r.versions[o], at); len(all) > 0 {
		return all[len(all)-1].latest()
	}
	return r.get(o, at)
}

// everOf returns all objects of a kind that have existed in a namespace, or in any if that is "". They are sorted.
func (r *Record) everOf(kind *api.Resource, namespace string) (all []decision.Object) {
	for _, o := range r.store.List(kind, namespace, nil) {
		all = append(all, decision.Object{Resource: kind, Key: api.KeyOf(o)})
	}
	for _, v := range r.ofKind[kind] {
		if v.object == nil && (namespace == "" || v.old.GetNamespace() == namespace) {
			all = append(all, v.of)
		}
	}
	sorting.Sort(all, func(a, b decision.Object) int { return cmp.Compare(a.Key, b.Key) })
	return slices.Compact(all)
}

// list returns the objects of a kind at a time. A nil selector matches all.
func (r *Record) list(kind *api.Resource, namespace string, selector labels.Selector, at sim.Time) (all []api.Object) {
	if changes := r.ofKind[kind]; len(changes) == 0 || changes[len(changes)-1].at <= at {
		return r.store.List(kind, namespace, selector)
	}
	for _, name := range r.everOf(kind, namespace) {
		if o := r.get(name, at); o != nil && (selector == nil || selector.Matches(labels.Set(o.GetLabels()))) {
			all = append(all, o)
		}
	}
	return all
}

// decided returns the latest decision of a topic about an object between two times that satisfies a condition, or nil.
func (r *Record) decided(o decision.Object, topic decision.Topic, from, to sim.Time, is func(*decision.Recorded) bool) *decision.Recorded {
	for _, d := range slices.Backward(r.Decisions.About(o)) {
		if d.Topic == topic && d.At >= from && d.At <= to && is(d) {
			return d
		}
	}
	return nil
}

func anyEffect(*decision.Recorded) bool { return true }

func acts(d *decision.Recorded) bool { return d.Effect == decision.Acts }
