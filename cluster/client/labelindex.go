package client

import (
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// labelIndex files items under the values of one label. The store makes it when a selector first asks for a value of the label.
type labelIndex struct {
	label   string
	buckets map[string]*sortedItems
}

// refile moves an item from the value that old has to the value that new has. Either may be nil.
func (x *labelIndex) refile(it *item, old, new api.Object) {
	if old != nil && new != nil && api.SharedMap(api.Meta(old).Labels, api.Meta(new).Labels) {
		return
	}
	was, had := x.valueOf(old)
	is, has := x.valueOf(new)
	if had == has && was == is {
		return
	}
	if had {
		bucket := x.buckets[was]
		bucket.remove(it)
		if bucket.len() == 0 {
			delete(x.buckets, was)
		}
	}
	if has {
		bucket := x.buckets[is]
		if bucket == nil {
			bucket = &sortedItems{}
			x.buckets[is] = bucket
		}
		bucket.insert(it)
	}
}

func (x *labelIndex) valueOf(o api.Object) (value string, has bool) {
	if o == nil {
		return "", false
	}
	value, has = api.Meta(o).Labels[x.label]
	return value, has
}

// narrow returns items among which are all that the selector matches, and what is left to check about them. If the selector asks for values of
// labels, these are the items with the rarest of them.
func (s *store) narrow(selector labels.Selector) (among *sortedItems, rest labels.Requirements) {
	requirements, selectable := selector.Requirements()
	if !selectable {
		return &sortedItems{}, nil
	}
	answered := -1
	for i := range requirements {
		label := requirements[i].Key()
		value, one := selector.RequiresExactMatch(label)
		if !one {
			continue
		}
		bucket := s.labelled(label).buckets[value]
		if bucket == nil {
			return &sortedItems{}, nil
		}
		if answered < 0 || bucket.len() < among.len() {
			among, answered = bucket, i
		}
	}
	if answered < 0 {
		return s.all(), requirements
	}
	for i := range requirements {
		if i != answered {
			rest = append(rest, requirements[i])
		}
	}
	return among, rest
}

// labelled returns the index of a label.
func (s *store) labelled(label string) *labelIndex {
	for _, x := range s.labels {
		if x.label == label {
			return x
		}
	}
	x := &labelIndex{label: label, buckets: map[string]*sortedItems{}}
	s.labels = append(s.labels, x)
	for place, e := range s.items.All() {
		x.refile(s.item(place), nil, e.object)
	}
	return x
}
