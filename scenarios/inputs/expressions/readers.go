package expressions

import (
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Readers finds the programs that a change touches, without asking all of them. The zero value has no programs.
type Readers struct {
	programs []*Program
	kinds    api.PerResource[readersOfKind]
}

// readersOfKind has the numbers of the programs that read a kind, by what they read.
type readersOfKind struct {
	all, everything []int
	// byNamespace has the lists whose selectors require no particular label, and byLabel the others.
	byKey, byNamespace map[string][]int
	byLabel            map[labelled][]int
	// labels are the keys of the labels in byLabel.
	labels []string
}

// labelled stands for the objects of a namespace that have a label.
type labelled struct{ namespace, key, value string }

// Add adds a program. Programs are numbered from 0 in the order in which they are added.
func (x *Readers) Add(p *Program) {
	number := len(x.programs)
	x.programs = append(x.programs, p)
	for _, n := range p.reaches {
		k := x.kinds.At(n.resource)
		if k.all == nil {
			k.byKey, k.byNamespace, k.byLabel = map[string][]int{}, map[string][]int{}, map[labelled][]int{}
		}
		if k.all = append(k.all, number); n.everything {
			k.everything = append(k.everything, number)
		}
		for key := range n.keys { //sim:unordered fills a map
			k.byKey[key] = append(k.byKey[key], number)
		}
		for namespace := range n.namespaces { //sim:unordered fills a map
			k.byNamespace[namespace] = append(k.byNamespace[namespace], number)
		}
		for namespace, selectors := range n.selected { //sim:unordered TouchedBy sorts what it finds
			for _, selector := range selectors {
				k.addSelector(number, namespace, selector)
			}
		}
	}
}

func (k *readersOfKind) addSelector(number int, namespace string, selector labels.Selector) {
	requirements, _ := selector.Requirements()
	for _, r := range requirements {
		if value, exact := selector.RequiresExactMatch(r.Key()); exact {
			l := labelled{namespace, r.Key(), value}
			if k.byLabel[l] = append(k.byLabel[l], number); !slices.Contains(k.labels, l.key) {
				k.labels = append(k.labels, l.key)
			}
			return
		}
	}
	k.byNamespace[namespace] = append(k.byNamespace[namespace], number)
}

// Read reports whether any program reads a kind.
func (x *Readers) Read(r *api.Resource) bool { return x.kinds.At(r).all != nil }

// TouchedBy returns the sorted numbers of the programs whose own TouchedBy is true. The key "" touches all that read the kind.
func (x *Readers) TouchedBy(r *api.Resource, key string, before, after api.Object) []int {
	k := x.kinds.At(r)
	if key == "" {
		return slices.Clone(k.all)
	}
	namespace, _ := api.SplitKey(key)
	found := slices.Concat(k.everything, k.byKey[key], k.byNamespace[namespace])
	if before == nil && after == nil && len(k.labels) > 0 {
		found = append(found, k.all...)
	}
	for _, label := range k.labels {
		for _, o := range [...]api.Object{before, after} {
			if o != nil {
				found = append(found, k.byLabel[labelled{namespace, label, o.GetLabels()[label]}]...)
			}
		}
	}
	slices.Sort(found)
	return slices.DeleteFunc(slices.Compact(found), func(i int) bool { return !x.programs[i].TouchedBy(r, key, before, after) })
}
