package refs

import (
	"cmp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

// Locator gives findings and notes their places in the user's files.
type Locator struct {
	Objects reports.Places
	// Parts has the places of a scenario's steps, expectations and measures.
	Parts map[Part]reports.Place
	// Setting returns the place of a field of spec.cluster. It may be nil.
	Setting func(field string) reports.Place
	// Changed are the objects of a change. They are blamed before those that have stayed the same.
	Changed []reports.Ref
	// Fields has more exact places for some of them.
	Fields FieldPlaces
	// Store shows who owns an object. It may be nil.
	Store Store
}

// Part is a step, an expectation or a measure.
type Part struct {
	Source reports.Source
	ID     string
}

// mostRelated limits the related places of a finding, which can be about thousands of objects.
const mostRelated = 10

// PlaceFinding replaces the places of a finding. The first is that of the object that is to blame.
func (l *Locator) PlaceFinding(f *reports.Finding) { l.Blame(f) }

// Blame is PlaceFinding for a caller that knows objects which are to blame before all others.
func (l *Locator) Blame(f *reports.Finding, first ...reports.Ref) {
	var all []reports.RelatedPlace
	add := func(place reports.Place, text string) {
		isKnown := slices.ContainsFunc(all, func(known reports.RelatedPlace) bool { return known.Place == place })
		if place.File != "" && !isKnown && len(all) <= mostRelated {
			all = append(all, reports.RelatedPlace{Place: place, Text: text})
		}
	}
	if f.Code == reports.CodeAssertionFailed {
		add(f.Place, "the assertion")
	}
	add(l.confirmed(f.Cause))
	var written []reports.Ref
	for _, ref := range slices.Concat(first, l.changedPolicies(f), suspects(f)) {
		written = append(written, l.written(ref, mostOwners))
	}
	for _, ref := range append(l.changedAmong(written), written...) {
		add(cmp.Or(l.Fields.namedBy(f, ref), l.Objects[ref]), Title(ref))
	}
	add(l.Parts[Part{Source: f.Source, ID: f.Subject}], "the "+string(f.Source))
	if f.Cause != nil {
		add(l.Parts[Part{Source: reports.SourceStep, ID: f.Cause.Step}], "the step with which it began")
	}
	f.Place, f.Related = reports.Place{}, nil
	if len(all) > 0 {
		f.Place, f.Related = all[0].Place, append(f.Related, all[1:]...)
	}
}

// ReasonDenied is that of a finding about requests which NetworkPolicies keep out.
const ReasonDenied reports.Reason = "DeniedByPolicy"

// changedPolicies returns the changed NetworkPolicies in the namespace of such a finding.
func (l *Locator) changedPolicies(f *reports.Finding) []reports.Ref {
	if f.Reason != ReasonDenied || len(f.Objects) == 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(l.Changed), func(ref reports.Ref) bool {
		return ref.Kind != api.NetworkPolicies.Kind || !sharesNamespace(f.Objects[0], ref)
	})
}

// changedAmong returns the suspects that a change touches. If there are none, it returns a changed object if only one file can be the
// cause: the only one with changes in the suspects' namespaces, or else the only one of the whole change.
func (l *Locator) changedAmong(suspects []reports.Ref) []reports.Ref {
	isUnchanged := func(ref reports.Ref) bool { return !slices.Contains(l.Changed, ref) }
	if changed := slices.DeleteFunc(slices.Clone(suspects), isUnchanged); len(changed) > 0 || len(suspects) == 0 {
		return changed
	}
	var placed, near []reports.Ref
	for _, ref := range l.Changed {
		if l.Objects[ref].File == "" {
			continue
		}
		placed = append(placed, ref)
		if slices.ContainsFunc(suspects, func(other reports.Ref) bool { return sharesNamespace(other, ref) }) {
			near = append(near, ref)
		}
	}
	if len(near) == 0 {
		near = placed
	}
	isElsewhere := func(ref reports.Ref) bool { return l.Objects[ref].File != l.Objects[near[0]].File }
	if len(near) == 0 || slices.ContainsFunc(near, isElsewhere) {
		return nil
	}
	return near[:1]
}

// sharesNamespace reports whether another object is in the namespace of an object, or is that namespace.
func sharesNamespace(object, other reports.Ref) bool {
	return object.Namespace != "" && (other.Namespace == object.Namespace || other == To(api.Namespaces, object.Namespace))
}

// confirmed returns the place of an origin that an experiment has confirmed, if that is a step or a setting. c may be nil.
func (l *Locator) confirmed(c *reports.RootCause) (place reports.Place, text string) {
	switch {
	case c == nil || c.Basis != reports.ByExperiment || c.Origin == nil:
	case c.Origin.Kind == reports.OriginStep, c.Origin.Kind == reports.OriginFault:
		return l.Parts[Part{Source: reports.SourceStep, ID: c.Step}], "the step with which it began"
	case c.Origin.Kind == reports.OriginSetting && l.Setting != nil:
		return l.Setting(c.Origin.Field), "the setting"
	}
	return reports.Place{}, ""
}

// PlaceNote gives a note the place of the first of its objects that has one.
func (l *Locator) PlaceNote(n *reports.Note) {
	n.Place = reports.Place{}
	for _, ref := range n.Objects {
		if n.Place = l.Objects[l.written(ref, mostOwners)]; n.Place.File != "" {
			return
		}
	}
}

// suspects returns the objects of a finding and of its cause, with those first that are nearest to its origin.
func suspects(f *reports.Finding) (all []reports.Ref) {
	if c := f.Cause; c != nil {
		if c.Origin != nil {
			all = append(all, c.Origin.Object)
		}
		all = append(all, c.Object)
		for _, ref := range f.Objects {
			if c.Kind == reports.CauseBudget && ref.Kind == api.PodDisruptionBudgets.Kind {
				all = append(all, ref)
			}
		}
		all = append(all, c.Witness)
	}
	all = append(all, f.Objects...)
	for _, m := range f.Missing {
		all = append(all, m.NeededBy...)
	}
	return all
}

// mostOwners ends a cycle of owner references.
const mostOwners = 8

// written returns an object itself or its nearest owner, whichever has a place. It returns the zero value if none has.
func (l *Locator) written(ref reports.Ref, owners int) reports.Ref {
	if _, has := l.Objects[ref]; has {
		return ref
	}
	if owners == 0 || ref.Name == "" {
		return reports.Ref{}
	}
	for _, owner := range l.ownersOf(ref) {
		if found := l.written(owner, owners-1); found != (reports.Ref{}) {
			return found
		}
	}
	return reports.Ref{}
}

// ownersOf returns the owners of an object. If it no longer exists, it returns those that would have given it its name.
func (l *Locator) ownersOf(ref reports.Ref) (owners []reports.Ref) {
	if l.Store == nil {
		return namesakes(ref)
	}
	_, o, exists := Get(l.Store, ref)
	if !exists {
		return namesakes(ref)
	}
	for _, owner := range api.Meta(o).OwnerReferences {
		group := owner.APIVersion[:max(strings.IndexByte(owner.APIVersion, '/'), 0)]
		anywhere := reports.Ref{Group: group, Kind: owner.Kind, Name: owner.Name}
		beside := anywhere
		beside.Namespace = ref.Namespace
		owners = append(owners, beside, anywhere) // The reference does not say whether the owner has a namespace.
	}
	return owners
}

// namesakes returns the objects whose controllers would call an object as it is called: by their own name and a suffix.
func namesakes(ref reports.Ref) (owners []reports.Ref) {
	name := ref.Name[:max(strings.LastIndexByte(ref.Name, '-'), 0)]
	var kinds []*api.Resource
	switch ref.Kind {
	case api.Pods.Kind:
		kinds = []*api.Resource{api.StatefulSets, api.DaemonSets, api.ReplicationControllers, api.ReplicaSets, api.Jobs}
	case api.ReplicaSets.Kind:
		kinds = []*api.Resource{api.Deployments}
	case api.Jobs.Kind:
		kinds = []*api.Resource{api.CronJobs}
	}
	for _, kind := range kinds {
		owners = append(owners, To(kind, api.Key(ref.Namespace, name)))
	}
	return owners
}
