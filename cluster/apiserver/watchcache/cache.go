package watchcache

import (
	"fmt"
	"iter"
	"strings"
	"unsafe"

	"github.com/tidwall/btree"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/storage"
	"github.com/fauxkube/fauxkube/cluster/internal/keyed"
)

// Config configures a cache.
type Config struct {
	Resource *api.Resource
	// Index is the field by which objects are indexed for lists and watches, such as spec.nodeName for pods; "" means
	// none.
	Index string
	// IndexValue returns the value of that field.
	IndexValue FieldGetter
}

// Cache is the watch cache of one resource in one API server. It is not ready before the first call of Replace.
type Cache struct {
	config  Config
	entries keyed.Sorted[entry]
	index   index
	bytes   int64

	history      history
	revision     uint64 // the latest known revision
	changed      uint64 // of the last change
	listRevision uint64 // of the last Replace
	exactFloor   uint64 // the oldest revision for which ListExact works

	watchers   watchers
	bookmarks  bookmarks
	generation int
	bugs       Bugs
}

// entry holds a current object.
type entry struct {
	object api.Object
	stored *storage.Stored
	size   int
}

// Item is an object in the list that fills a cache.
type Item struct {
	Key    string
	Object api.Object
	Size   int
	// Stored is the value in etcd. It may be nil.
	Stored *storage.Stored
}

// New returns an empty cache.
func New(c Config) *Cache {
	return &Cache{config: c, history: newHistory(), watchers: newWatchers()}
}

// Revision returns the etcd revision up to which the cache has all changes, or 0 before the first Replace.
func (c *Cache) Revision() uint64 { return c.revision }

// Len returns the number of objects.
func (c *Cache) Len() int { return c.entries.Len() }

// Bytes returns the total size of all objects.
func (c *Cache) Bytes() int64 { return c.bytes }

// Get returns the object with this key.
func (c *Cache) Get(key string) (api.Object, bool) {
	e, ok := c.entries.Get(key)
	return e.object, ok
}

// Find is like Get for a key in a byte slice. It also returns the key as a string. The object is nil if the key does
// not exist.
func (c *Cache) Find(key []byte) (string, api.Object) {
	it := c.Item(key)
	return it.Key, it.Object
}

// Item is like Find, and returns all that the cache knows about the key.
func (c *Cache) Item(key []byte) Item {
	place, ok := c.entries.Find(unsafe.String(unsafe.SliceData(key), len(key)))
	if !ok {
		return Item{}
	}
	return c.item(place)
}

func (c *Cache) item(place keyed.Place) Item {
	e := c.entries.Value(place)
	return Item{Key: c.entries.Key(place), Object: e.object, Size: e.size, Stored: e.stored}
}

// Each visits the objects whose keys have a prefix, in order, until visit returns false.
func (c *Cache) Each(prefix string, visit func(api.Object) bool) {
	c.entries.Ascend(prefix, func(key string, place keyed.Place) bool {
		return strings.HasPrefix(key, prefix) && visit(c.entries.Value(place).object)
	})
}

// Replace replaces the content of the cache with a list and clears the history. All watchers must have ended before.
func (c *Cache) Replace(items []Item, revision uint64) {
	if n := c.watchers.count; n > 0 && !c.bugs.SurvivesRefill {
		panic(fmt.Sprintf("watchcache: %s replaced under %d watchers", c.config.Resource, n))
	}
	c.entries, c.index, c.bytes = keyed.Sorted[entry]{}, index{}, 0
	for _, it := range items {
		c.insert(it)
	}
	c.history.clear()
	c.revision, c.listRevision, c.exactFloor = revision, revision, revision
	c.generation++
}

// Apply applies a change; a nil object means a deletion. Changes must be in order of revision. As upstream, the cache
// does not detect it if etcd violates its guarantees and repeats an older change.
func (c *Cache) Apply(key string, object api.Object, size int, revision uint64, now int64) {
	c.Change(Item{Key: key, Object: object, Size: size}, revision, now)
}

// Change is Apply for an Item.
func (c *Cache) Change(it Item, revision uint64, now int64) {
	place, exists := c.entries.Find(it.Key)
	c.revision = max(c.revision, revision)
	ch := change{key: it.Key, object: it.Object, revision: revision, at: now, size: int32(it.Size)}
	switch {
	case !exists && it.Object == nil:
		return // The deleted object was not in the latest list.
	case !exists:
		c.insert(it)
	case it.Object == nil:
		e := c.entries.Value(place)
		ch.previous, ch.size = e.object, int32(e.size)
		c.bytes -= int64(e.size)
		c.refile(place, e.object, nil)
		c.entries.Delete(place)
	default:
		e := c.entries.Value(place)
		ch.previous = e.object
		c.bytes += int64(it.Size - e.size)
		c.refile(place, e.object, it.Object)
		*e = entry{it.Object, it.Stored, it.Size}
	}
	c.changed = revision
	kept := c.history.append(ch)
	if c.history.forgot {
		c.exactFloor = max(c.exactFloor, c.history.slot(c.history.start).revision)
	}
	c.dispatch(kept)
}

// Progress records that etcd has reached a revision without further changes to this resource.
func (c *Cache) Progress(revision uint64) { c.revision = max(c.revision, revision) }

// Compact disables exact lists below a revision, because etcd could not serve them either.
func (c *Cache) Compact(revision uint64) {
	if revision <= c.exactFloor {
		return
	}
	// As upstream, which keeps one snapshot per change, start at the first change that is recent enough.
	c.exactFloor = c.revision + 1
	if i := c.history.after(revision - 1); i < c.history.end {
		c.exactFloor = c.history.slot(i).revision
	}
}

func (c *Cache) insert(it Item) {
	c.bytes += int64(it.Size)
	c.refile(c.entries.Insert(it.Key, entry{it.Object, it.Stored, it.Size}), nil, it.Object)
}

// Query describes a list request.
type Query struct {
	Key      string // if set, select only this key
	Prefix   string // of the keys: all objects of the resource, or those of a namespace
	From     string // the key at which to continue; "" starts at the prefix
	Selector *Selector
	Limit    int64 // maximum number of items; 0 means no limit
}

// Result is the result of a Query.
type Result struct {
	Items   []api.Object
	Bytes   int64  // total size of the items
	LastKey string // of the last item
	More    bool   // whether the limit was reached before the end
	Seen    int64  // number of keys in the range, regardless of selector and limit
}

// List lists the current objects.
func (c *Cache) List(q Query) Result { return collect(q, c.candidates(q)) }

// candidates returns the entries to filter: a single key, those with the selected index value, or a range of keys.
func (c *Cache) candidates(q Query) iter.Seq[Item] {
	if q.Key != "" {
		return func(yield func(Item) bool) {
			if place, ok := c.entries.Find(q.Key); ok {
				yield(c.item(place))
			}
		}
	}
	if value, ok := q.Selector.requires(c.config.Index); ok && c.config.Index != "" && q.From == "" {
		return c.ascend(c.indexed(value).Ascend, q)
	}
	return c.ascend(c.entries.Ascend, q)
}

// CanServeExact reports whether ListExact works for a revision that the cache has already reached.
func (c *Cache) CanServeExact(revision uint64) bool { return revision >= c.exactFloor }

// ListExact lists the objects as of a past revision. CanServeExact must return true for the revision.
func (c *Cache) ListExact(q Query, revision uint64) Result {
	if q.Key != "" {
		q.Prefix = q.Key // The selector's name excludes other keys with the same prefix.
	}
	first := c.history.after(revision)
	if first == c.history.end {
		return collect(q, c.ascend(c.entries.Ascend, q))
	}
	// Undo newer changes: a changed key had the state before its first change after the revision.
	was := map[string]api.Object{}
	for i := c.history.end - 1; i >= first; i-- {
		was[c.history.slot(i).key] = c.history.slot(i).previous
	}
	var past btree.Map[string, Item]
	for it := range c.ascend(c.entries.Ascend, q) {
		if _, changed := was[it.Key]; !changed {
			past.Load(it.Key, it)
		}
	}
	for key, object := range was { //sim:unordered the result is an ordered map
		if object != nil && key >= q.From && strings.HasPrefix(key, q.Prefix) {
			past.Set(key, Item{Key: key, Object: object, Size: api.SizeOf(object)})
		}
	}
	return collect(q, func(yield func(Item) bool) { past.Scan(func(_ string, it Item) bool { return yield(it) }) })
}

// ascend iterates over the query's range in key order. from visits the keys of a sorted set, starting at one.
func (c *Cache) ascend(from func(string, func(string, keyed.Place) bool), q Query) iter.Seq[Item] {
	return func(yield func(Item) bool) {
		from(max(q.Prefix, q.From), func(key string, place keyed.Place) bool {
			return strings.HasPrefix(key, q.Prefix) && yield(c.item(place))
		})
	}
}

func collect(q Query, entries iter.Seq[Item]) Result {
	var r Result
	for e := range entries {
		r.Seen++
		switch {
		case r.More:
		case q.Limit > 0 && int64(len(r.Items)) >= q.Limit:
			r.More = true
			if !q.Selector.Plain() {
				return r
			}
		case q.Selector.Matches(e.Object):
			r.Items = append(r.Items, e.Object)
			r.Bytes += int64(e.Size)
			r.LastKey = e.Key
		}
	}
	return r
}

// TooOld returns the error 410 Gone for a watch that starts before the beginning of the history.
func TooOld(revision, oldest uint64) error {
	return apierrors.NewResourceExpired(fmt.Sprintf("too old resource version: %d (%d)", revision, oldest))
}
