package controllercheck

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// A periodic controller has other objects at the end of each run, so they cannot be compared. This file checks that it creates each once.

// generated follows the objects that controllers create with generateName.
type generated struct {
	// latest has the last object with each content, and exists those that nobody has deleted.
	latest map[content]reports.Ref
	exists map[reports.Ref]bool
	// distinct counts the contents by kind, and repeated those that were created more than once.
	distinct, repeated map[string]int
	creations          map[content]int
	// suspects become duplicates if both objects still exist when the next one of their family is created.
	suspects   map[family][]duplicate
	duplicates []duplicate
}

// content is a digest of a new object without its name and UID.
type content [sha256.Size]byte

// family is the objects of one kind and owner.
type family struct {
	kind  string
	owner types.UID
}

type duplicate struct{ first, second reports.Ref }

func contentOf(kind string, o api.Object) content {
	text, all := fmt.Appendln(nil, kind, o.GetNamespace(), o.GetGenerateName()), flattener{}.of(o)
	for _, path := range sortedKeys(all) {
		values := slices.DeleteFunc(all[path], func(v string) bool { return v == o.GetName() || v == string(o.GetUID()) })
		text = fmt.Appendf(text, "%s %q", path, values)
	}
	return sha256.Sum256(text)
}

func (g *generated) follow(c *cluster.Change, byController bool) {
	if c.New == nil || c.New.GetDeletionTimestamp() != nil {
		delete(g.exists, refs.To(c.Resource, c.Key))
	} else if byController && c.Old == nil && c.New.GetGenerateName() != "" {
		g.add(refs.To(c.Resource, c.Key), c.New)
	}
}

func (g *generated) add(ref reports.Ref, o api.Object) {
	if g.latest == nil {
		*g = generated{
			latest: map[content]reports.Ref{}, exists: map[reports.Ref]bool{}, distinct: map[string]int{}, repeated: map[string]int{},
			creations: map[content]int{}, suspects: map[family][]duplicate{},
		}
	}
	of := family{kind: kindOf(ref.String())}
	if owners := o.GetOwnerReferences(); len(owners) > 0 {
		of.owner = owners[0].UID
	}
	key := contentOf(of.kind, o)
	if g.creations[key]++; g.creations[key] == 2 {
		g.repeated[of.kind]++
	}
	if first, known := g.latest[key]; known {
		g.suspects[of] = append(g.suspects[of], duplicate{first, ref})
	} else {
		g.distinct[of.kind]++
		for _, d := range g.suspects[of] {
			if g.exists[d.first] && g.exists[d.second] {
				g.duplicates = append(g.duplicates, d)
			}
		}
		delete(g.suspects, of)
	}
	g.latest[key], g.exists[ref] = ref, true
}

func (d duplicate) kind() string { return kindOf(d.second.String()) }

func (d duplicate) difference(pattern string) Difference {
	return Difference{Stated: format.ObjectState{Object: pattern, Unique: true}, Finding: reports.Finding{
		Code: reports.CodeEndStateDiffers, Reason: reasonDuplicate, Subject: d.kind(), Object: pattern, Objects: []reports.Ref{d.first, d.second},
		Message: fmt.Sprintf("the controller creates it twice, as %s and %s", d.first.Name, d.second.Name),
	}}
}

// leastDistinct is how many different objects a run must have to show that a controller does not repeat them.
const leastDistinct = 3

func (r *Reference) learnUnique(states []*State) {
	r.Unique = map[string]bool{}
	for _, kind := range sortedKeys(r.Open) {
		distinct, repeated := 0, 0
		var duplicates []duplicate
		for _, s := range states {
			distinct, repeated = max(distinct, s.generated.distinct[kind]), max(repeated, s.generated.repeated[kind])
			duplicates = append(duplicates, s.generated.duplicates...)
		}
		switch i := slices.IndexFunc(duplicates, func(d duplicate) bool { return d.kind() == kind }); {
		case distinct < leastDistinct || r.Accepted.cover(kind, ""):
		case repeated == 0:
			r.Unique[kind] = true
		case i >= 0 && 2*repeated < distinct:
			r.Duplicated = append(r.Duplicated, duplicates[i].first.String()+" and "+duplicates[i].second.Name)
		}
	}
}

// duplicates returns the first duplicate of a kind that has none without faults.
func (r *Reference) duplicates(s *State) []Difference {
	for _, d := range s.generated.duplicates {
		if r.Unique[d.kind()] {
			return []Difference{d.difference(r.general(s, d.second.String()))}
		}
	}
	return nil
}

// VaryingKinds returns the kinds with objects that controllers write, and that only some of the runs end with.
func (r *Reference) VaryingKinds() (kinds []string) {
	for _, name := range sortedKeys(r.Groups) {
		if g := r.Groups[name]; g.Written && g.Varies && !r.Accepted.cover(kindOf(name), "") {
			kinds = append(kinds, kindOf(name))
		}
	}
	return slices.Compact(kinds)
}
