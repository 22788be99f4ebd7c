package watchcache

import (
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/internal/keyed"
)

// index has the keys of the objects by their value of Config.Index.
type index struct {
	byValue map[string]*keyed.Order // nil while nobody reads the index
	upkeep  keyed.Upkeep
}

// indexed returns the keys of the objects with a value.
func (c *Cache) indexed(value string) *keyed.Order {
	x := &c.index
	if x.upkeep.Read(c.Len()); x.byValue == nil {
		x.byValue = map[string]*keyed.Order{}
		for place, e := range c.entries.All() {
			x.add(c.config.IndexValue(e.object), c.entries.Key(place), place)
		}
	}
	if found := x.byValue[value]; found != nil {
		return found
	}
	return keyed.NewOrder()
}

// refile moves a key from the value that old has to the value that new has. Either may be nil.
func (c *Cache) refile(place keyed.Place, old, new api.Object) {
	x := &c.index
	if x.byValue == nil || old != nil && new != nil && c.config.IndexValue(old) == c.config.IndexValue(new) {
		return
	}
	if !x.upkeep.Change() {
		x.byValue = nil
		return
	}
	key := c.entries.Key(place)
	if old != nil {
		x.remove(c.config.IndexValue(old), key)
	}
	if new != nil {
		x.add(c.config.IndexValue(new), key, place)
	}
}

func (x *index) add(value, key string, place keyed.Place) {
	m := x.byValue[value]
	if m == nil {
		m = keyed.NewOrder()
		x.byValue[value] = m
	}
	m.Set(key, place)
}

func (x *index) remove(value, key string) {
	m := x.byValue[value]
	if m.Delete(key); m.Len() == 0 {
		delete(x.byValue, value)
	}
}

// AnyIndexed reports whether an object that has a value of Config.Index matches.
func (c *Cache) AnyIndexed(value string, matches func(api.Object) bool) (found bool) {
	c.indexed(value).Ascend("", func(_ string, place keyed.Place) bool {
		found = matches(c.item(place).Object)
		return !found
	})
	return found
}
