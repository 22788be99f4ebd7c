package cluster

import (
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/cluster/apiserver/storage"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/etcd"
	"github.com/fauxkube/fauxkube/cluster/etcd/backup"
	"github.com/fauxkube/fauxkube/cluster/etcd/mvcc"
	"github.com/fauxkube/fauxkube/cluster/internal/keyed"
	"github.com/fauxkube/fauxkube/cluster/invariants"
	"github.com/fauxkube/fauxkube/cluster/watchcheck"
	"github.com/fauxkube/fauxkube/sim"
)

// Store shows the committed state of the cluster: what any member of etcd has applied first, whatever caches believe.
// It is an observer: no component can reach it.
type Store struct {
	canonical   *etcd.Canonical
	backup      *backup.Backup // what the store began with; nil if it was empty
	kinds       api.PerResource[objects]
	resources   *api.Table
	keys        int
	checked     int64 // the newest revision that the checks have received
	subscribers []func(Commit)
	// watchChecker receives each change first.
	watchChecker *watchcheck.Checker
	checks       *invariants.Checker
	heartbeats   *client.Heartbeats
	// unwatched is for how long watchChecker has skipped watches, up to the commit at committedAt.
	unwatched   time.Duration
	committedAt sim.Time
	// world follows the critical path of each commit for the subscribers, and revisions keeps it for informers.
	world     *sim.Process
	revisions *client.RevisionPaths
}

// objects are those of one kind, by key.
type objects struct {
	keyed.Sorted[api.Object]
	indexes []*labelIndex
}

// set returns what was there before, nil if nothing was.
func (o *objects) set(key string, object api.Object) (old api.Object) {
	place, ok := o.Find(key)
	if ok {
		at := o.Value(place)
		old, *at = *at, object
	} else {
		place = o.Insert(key, object)
	}
	for _, index := range o.indexes {
		index.move(key, place, old, object)
	}
	return old
}

// remove returns what was there, nil if nothing was.
func (o *objects) remove(key string) (old api.Object) {
	if place, ok := o.Find(key); ok {
		old = *o.Value(place)
		for _, index := range o.indexes {
			index.move(key, place, old, nil)
		}
		o.Delete(place)
	}
	return old
}

// withPrefix visits the objects whose keys have a prefix, in order, until visit returns false.
func (o *objects) withPrefix(prefix string, visit func(key string, object api.Object) bool) {
	o.among(o, prefix, visit)
}

// among is withPrefix for some of the objects.
func (o *objects) among(some sortedKeys, prefix string, visit func(key string, object api.Object) bool) {
	some.Ascend(prefix, func(key string, place keyed.Place) bool {
		return strings.HasPrefix(key, prefix) && visit(key, *o.Value(place))
	})
}

// Commit is one revision of the store.
type Commit struct {
	Revision int64
	At       sim.Time
	Changes  []Change
	// Author is whose request led to the commit; nil if that is unknown, as for a restore.
	Author *api.Author
}

// IsByAdministrator reports whether a step of the scenario or a client of a session has made the commit.
func (c *Commit) IsByAdministrator() bool {
	return c.Author != nil && c.Author.User != nil && c.Author.User.Name == administratorName
}

const administratorName = "kubernetes-admin"

// Change is what a revision did to one object: Old is nil where it was created, New where it was deleted.
type Change struct {
	Resource *api.Resource
	// Key is namespace/name, or name.
	Key      string
	Old, New api.Object
}

func newStore(s *sim.Simulation) *Store {
	store := &Store{canonical: etcd.NewCanonical(s), resources: api.TableOf(s), heartbeats: client.HeartbeatsOf(s.World())}
	store.world, store.revisions = s.World(), client.RevisionPathsOf(s.World())
	store.canonical.Subscribe(store.commit)
	return store
}

// begin takes another history in the place of the present one: that of a store which begins with a backup.
func (s *Store) begin(canonical *etcd.Canonical, b *backup.Backup, now sim.Time) {
	s.canonical, s.backup = canonical, b
	canonical.Subscribe(s.commit)
	s.replace(b, now)
}

// replace takes over what a backup holds, and tells the difference to what was there as one commit.
func (s *Store) replace(b *backup.Backup, now sim.Time) { s.announce(s.takeOver(b, now)) }

func (s *Store) announce(commit Commit) {
	for _, f := range s.subscribers {
		f(commit)
	}
}

// takeOver is replace without telling the subscribers.
func (s *Store) takeOver(b *backup.Backup, now sim.Time) Commit {
	before := s.kinds
	s.kinds, s.keys = nil, 0
	commit := Commit{Revision: b.Revision(), At: now}
	for _, kv := range b.Keys.Living() {
		s.keys++
		object, r, key := objectOf(kv)
		if r == nil {
			continue
		}
		if r.OnDemand {
			s.resources.Use(r)
		}
		change := Change{Resource: r, Key: key, Old: before.At(r).remove(key), New: object}
		s.kinds.At(r).set(key, object)
		commit.Changes = append(commit.Changes, change)
	}
	for _, r := range s.resources.Resources() {
		before.At(r).withPrefix("", func(key string, o api.Object) bool {
			commit.Changes = append(commit.Changes, Change{Resource: r, Key: key, Old: o})
			return true
		})
	}
	s.heartbeats.Reset()
	s.checked = b.Revision()
	s.unwatched, s.committedAt = s.unwatchedUntil(now), now
	s.watchChecker.Reset(b.Revision())
	s.checkAnew(b.Revision(), now)
	return commit
}

// commit takes over one revision.
func (s *Store) commit(c etcd.Commit) {
	var changes []Change
	s.checked = c.Revision
	s.unwatched, s.committedAt = s.unwatchedUntil(c.Time), c.Time
	s.watchChecker.Advance(c.Revision)
	s.checks.Commit(c.Revision, c.Time, c.Author)
	for i := range c.Events {
		change, ok := s.apply(&c.Events[i])
		if !ok {
			continue
		}
		if change.Resource == api.Leases {
			if change.Old != nil {
				change.Old = s.heartbeats.Renewed(change.Old)
			}
			s.heartbeats.Committed(change.Old, change.New)
		}
		s.watchChecker.Change(change.Resource, change.Old, change.New)
		s.checks.Change(change.Resource, change.Old, change.New)
		if len(s.subscribers) > 0 {
			changes = append(changes, change)
		}
		if log := s.world.Log(); log != nil {
			logChange(log, &c, &change)
		}
	}
	commit := Commit{Revision: c.Revision, At: c.Time, Changes: changes}
	commit.Author, _ = c.Author.(*api.Author)
	applying := s.world.Path()
	if commit.Author != nil {
		s.world.Rejoin(commit.Author.Path, nil)
	}
	s.revisions.Add(c.Revision, s.world.Path())
	s.announce(commit)
	s.world.Follow(applying)
}

// apply takes over one change; false for keys that hold no object of the API, such as allocators and the API servers'
// own leases.
func (s *Store) apply(e *mvcc.Event) (Change, bool) {
	if e.Type == mvcc.Delete {
		s.keys--
		old, r, key := objectOf(e.PrevKV)
		if r == nil {
			return Change{}, false
		}
		s.kinds.At(r).remove(key)
		return Change{Resource: r, Key: key, Old: old}, true
	}
	if e.PrevKV == nil {
		s.keys++
	}
	object, r, key := objectOf(e.KV)
	if r == nil {
		return Change{}, false
	}
	old := s.kinds.At(r).set(key, object)
	return Change{Resource: r, Key: key, Old: old, New: object}, true
}

// objectOf is the object in a key value, with its resource and key; a nil resource where it holds none.
func objectOf(kv *mvcc.KeyValue) (api.Object, *api.Resource, string) {
	if kv == nil {
		return nil, nil, ""
	}
	stored, ok := kv.Value.(*storage.Stored)
	if !ok {
		return nil, nil, ""
	}
	object := stored.At(kv.ModRevision)
	r := api.ResourceOf(object)
	if r == nil {
		return nil, nil, ""
	}
	// The same kind may lie elsewhere for other purposes: /registry/masterleases holds Endpoints.
	key, ok := strings.CutPrefix(kv.Key, registry.For(r).KeyPrefix)
	m := api.Meta(object)
	if !ok || !strings.HasSuffix(key, m.Name) || len(key) != api.KeyLength(m.Namespace, m.Name) {
		return nil, nil, ""
	}
	return object, r, key
}

// Resources are those of which the store may hold objects: custom resources in the version in which they are stored.
func (s *Store) Resources() []*api.Resource {
	return slices.DeleteFunc(slices.Clone(s.resources.Resources()), func(r *api.Resource) bool { return r.Stored() != r })
}

// Minor returns the minor version of Kubernetes that the cluster simulates.
func (s *Store) Minor() int { return s.resources.Minor() }

// Get returns an object by its key, namespace/name or name. It is shared: do not change it.
func (s *Store) Get(r *api.Resource, key string) (api.Object, bool) {
	o, ok := s.kinds.At(r.Stored()).Get(key)
	return s.heartbeats.Renewed(o), ok
}

// List returns the objects of a namespace ("" is all) that the selector matches (nil is all), sorted by key.
func (s *Store) List(r *api.Resource, namespace string, selector labels.Selector) []api.Object {
	r = r.Stored()
	var found []api.Object
	all := s.kinds.At(r)
	if namespace == "" && selector == nil && all.Len() > 0 {
		found = make([]api.Object, 0, all.Len())
	}
	all.among(all.candidates(selector), api.Key(namespace, ""), func(_ string, o api.Object) bool {
		if selector == nil || selector.Empty() || selector.Matches(labels.Set(o.GetLabels())) {
			found = append(found, s.heartbeats.Renewed(o))
		}
		return true
	})
	return found
}

// Count counts the objects of a kind.
func (s *Store) Count(r *api.Resource) int { return s.kinds.At(r.Stored()).Len() }

// Revision is the newest committed revision.
func (s *Store) Revision() int64 { return s.canonical.Revision() }

// Keys counts the keys of the store.
func (s *Store) Keys() int { return s.keys }

// OnCommit calls f at each commit, in order. f must not act on the simulated world.
func (s *Store) OnCommit(f func(Commit)) { s.subscribers = append(s.subscribers, f) }

// Canonical is the history of the store, for observers.
func (c *Cluster) Canonical() *etcd.Canonical { return c.store.canonical }
