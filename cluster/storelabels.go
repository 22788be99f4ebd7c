package cluster

import (
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/internal/keyed"
)

// labelIndex has the objects of a kind by the value of one label. It is made by the first list that selects by that label.
type labelIndex struct {
	label   string
	byValue map[string]*keyed.Order
}

// maxLabelIndexes limits the indexes of a kind, since each slows down its commits.
const maxLabelIndexes = 8

// sortedKeys are keys of objects, with their places.
type sortedKeys interface {
	Len() int
	Ascend(from string, visit func(string, keyed.Place) bool)
}

// candidates returns objects among which are all that a selector matches.
func (o *objects) candidates(selector labels.Selector) sortedKeys {
	if selector == nil {
		return o
	}
	var best sortedKeys = o
	requirements, _ := selector.Requirements()
	for i := range requirements {
		label := requirements[i].Key()
		value, exact := selector.RequiresExactMatch(label)
		if !exact {
			continue
		}
		index := o.indexOf(label)
		if index == nil {
			continue
		}
		having := index.byValue[value]
		if having == nil {
			return keyed.NewOrder()
		}
		if having.Len() < best.Len() {
			best = having
		}
	}
	return best
}

// indexOf returns nil if the kind has too many indexes for another.
func (o *objects) indexOf(label string) *labelIndex {
	for _, index := range o.indexes {
		if index.label == label {
			return index
		}
	}
	if len(o.indexes) == maxLabelIndexes {
		return nil
	}
	index := &labelIndex{label, map[string]*keyed.Order{}}
	for place, object := range o.All() {
		index.move(o.Key(place), place, nil, object)
	}
	o.indexes = append(o.indexes, index)
	return index
}

// move follows the change of an object. old is nil if it was created, and now if it was deleted.
func (x *labelIndex) move(key string, p keyed.Place, old, now api.Object) {
	from, had := x.valueOf(old)
	to, has := x.valueOf(now)
	if had == has && from == to {
		return
	}
	if had {
		if x.byValue[from].Delete(key); x.byValue[from].Len() == 0 {
			delete(x.byValue, from)
		}
	}
	if has {
		if x.byValue[to] == nil {
			x.byValue[to] = keyed.NewOrder()
		}
		x.byValue[to].Set(key, p)
	}
}

func (x *labelIndex) valueOf(o api.Object) (value string, has bool) {
	if o != nil {
		value, has = o.GetLabels()[x.label]
	}
	return value, has
}
