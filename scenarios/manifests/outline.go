package manifests

import (
	"errors"
	"reflect"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// Outline summarises some manifests without making a scenario of them.
type Outline struct {
	// Objects are those that could be read, except for those of Argo CD and Flux. Units counts the latter if they deploy others.
	Objects []reports.Ref
	Units   int
	// Partial says that a part of a given chart or kustomization is left out.
	Partial bool
	// LacksNamespace says that an object is in a namespace that nothing creates.
	LacksNamespace bool
	// Sources has the folders that units name in each repository that has no local copy.
	Sources map[string][]string
	// Values are the files of values that units name, by their paths in their repositories.
	Values []string
	// Unbuilt are the absolute paths of the files that only units which cannot be built have read.
	Unbuilt []string
	// Cluster is the one that a run would have, and OtherClusters are those whose units are left out.
	Cluster       string
	OtherClusters []string
	// Overridden names the units with a workload of which a later unit has another version, and Overriding those later ones.
	Overridden, Overriding []reports.Ref
}

// ReadOutline returns the outline of some manifests. If it returns an error, the outline describes the part that could be read.
func ReadOutline(files []string, o Options) (Outline, error) {
	s := &format.Scenario{SkipUnknownKinds: o.SkipUnknownKinds, FromCluster: true}
	s.Spec = format.Spec{AcceptInactive: o.AcceptInactive, AssumeAddOns: true, Kubernetes: o.Kubernetes}
	o.Variant.Flaws = flaws.Any()
	r := newReader(s, o, nil)
	_, err := r.readAll(files, o)
	outline := Outline{Units: len(r.units), Partial: r.partial, Sources: map[string][]string{}}
	for _, m := range r.All() {
		outline.Objects = append(outline.Objects, RefOf(m.Object()))
	}
	isLacking := func(name string) bool { return !slices.Contains(r.Namespaces, name) }
	outline.LacksNamespace = slices.ContainsFunc(r.missingNamespaces(o), isLacking)
	for _, u := range r.units {
		outline.addUnit(u, r.Sync == nil)
	}
	outline.Unbuilt = unbuiltFiles(r.units)
	outline.addOverrides(r.Applied())
	return outline, errors.Join(err, ErrorsOf(r.Flaws.Found()))
}

func unbuiltFiles(units []*gitops.Unit) []string {
	var unbuilt, built folders.Record
	for _, u := range units {
		if u.SetAside {
			unbuilt = append(unbuilt, u.Files.Resolved()...)
		} else {
			built = append(built, u.Files.Resolved()...)
		}
	}
	return slices.DeleteFunc(unbuilt, built.Has)
}

func (o *Outline) addOverrides(all []applied) {
	first := map[reports.Ref]applied{}
	for _, m := range all {
		if m.Unit == nil || !HasReplicas(m.Object()) {
			continue
		}
		earlier, isTwice := first[RefOf(m.Object())]
		if !isTwice {
			first[RefOf(m.Object())] = m
		} else if earlier.Unit != m.Unit && !reflect.DeepEqual(api.PodSpecOf(earlier.Object()), api.PodSpecOf(m.Object())) {
			o.Overridden = AppendNew(o.Overridden, UnitRef(earlier.Unit))
			o.Overriding = AppendNew(o.Overriding, UnitRef(m.Unit))
		}
	}
}

func (o *Outline) addUnit(u *gitops.Unit, withObjects bool) {
	o.Values = append(o.Values, u.ValueFiles()...)
	lacking := u.UnmappedSources()
	for _, address := range api.SortedKeys(lacking) {
		o.Sources[address] = append(o.Sources[address], lacking[address]...)
	}
	if name, isLeftOut := u.Cluster(); isLeftOut {
		o.OtherClusters = AppendNew(o.OtherClusters, name)
	} else if len(u.Objects) > 0 {
		o.Cluster = name
	}
	if !withObjects {
		return
	}
	for _, object := range u.Objects {
		o.Objects = append(o.Objects, UnitRef(&gitops.Unit{Object: object}))
	}
}
