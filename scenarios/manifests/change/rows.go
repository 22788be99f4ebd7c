package change

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	references "github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

const sourceSkipped = "its source " + diff.IsSkipped

// earlier is the version that the rows of a change compare with.
type earlier struct {
	name string
	// deployment is the zero value if that version has none of the manifests.
	deployment
	edits []diff.Edit
}

// Rows is the table of the objects and files that a change touches, with what is known about each before a run.
type Rows struct {
	*diff.Diff
	// Open are the rows of objects that steps write or delete, and that are judged if the run depends on them.
	Open []*diff.Object
	// Unready are those that need not work, and that are judged only if the change repairs them.
	Unready []*diff.Object
	// Simulated are the rows of all objects that steps write and components handle, whether they can be judged or not.
	Simulated []*diff.Object
	// Secrets has the Secret that an object of an add-on stands for.
	Secrets map[reports.Ref]reports.Ref

	fields references.FieldPlaces
}

// comparer builds Rows from the documents of two versions.
type comparer struct {
	Rows
	old, present *documents
	change       *Change
	// read reads the files of the present version. It is nil for a target that is removed.
	read folders.Read
	// applied are the objects that a step writes in one of the versions.
	applied map[reports.Ref]bool
	// inactive and newKinds are copied from the assumptions.
	inactive, newKinds []string
	// causes say why unready objects do not work in the old version.
	causes []manifests.Doubt
}

// Rows compares the two versions. It returns nil if there is no old version to compare with. v may be nil, and c is nil if no change
// is deployed.
func (v *Versions) Rows(c *Change) *Rows {
	if v == nil || v.earlier == nil {
		return nil
	}
	r := &comparer{old: v.earlier.documents(), present: v.present.documents(), inactive: v.assumed.inactive, read: v.present.scenario.Read}
	r.change = cmp.Or(c, &Change{doubts: v.assumed.doubts})
	if v.earlier.in == nil && v.present.in != nil { // Then all needs are new.
		r.present.doubts = append(r.present.doubts, manifests.DoubtsAboutUsers(v.present.in.OfSkipped...)...)
	}
	r.newKinds = v.assumed.newKinds
	r.causes = v.assumed.causes
	r.Diff = &diff.Diff{From: v.earlier.name, Objects: r.compareUpgraded()}
	r.mergeUnknownFields()
	if v.HasOld() {
		r.dropSuspended(editsBetween(*v.old, v.source, nil))
	}
	r.addUnblocked(v.earlier.edits)
	r.addArrived()
	r.addHandedOver()
	r.addRemoved()
	r.addApplied(v.earlier.in, cmp.Or(r.change.deployed, v.present.in))
	for _, o := range r.Objects {
		r.setAction(o)
		r.explain(o)
		if r.applied[o.Ref] && !r.isInactive(o.Ref) {
			r.Simulated = append(r.Simulated, o)
		}
	}
	r.addFiles(v.earlier.edits, v.present.in.Edits)
	r.addUnread(v.earlier.edits, folders.Record(slices.Concat(v.files, v.options.Kustomizations)).Resolved())
	return &r.Rows
}

func (r *comparer) addApplied(old, present *manifests.Version) {
	all := present.All()
	r.applied = manifests.RefSet(all)
	if old != nil {
		all = append(all, old.All()...)
	}
	for _, m := range all {
		if _, remains := r.present.index[manifests.RefOf(m.Object())]; !remains {
			r.applied[manifests.RefOf(m.Object())] = true
		}
	}
	r.Secrets = map[reports.Ref]reports.Ref{}
	for _, s := range manifests.NamedSecrets(all) {
		r.Secrets[manifests.RefOf(s.Source)] = reports.Ref{Kind: "Secret", Namespace: s.Source.GetNamespace(), Name: s.Name}
	}
}

// addRemoved adds rows for the objects that an upgrade deletes, although an installation of the present version has them.
func (r *comparer) addRemoved() {
	for _, ref := range r.change.Removed {
		if i, exists := r.present.index[ref]; exists && len(diff.Rows(r.Diff, ref)) == 0 {
			r.Objects = append(r.Objects, &diff.Object{Ref: ref, Action: diff.Deleted, Place: r.present.all[i].Place})
		}
	}
}

func (r *comparer) setAction(o *diff.Object) {
	switch {
	case slices.Contains(r.change.Moved, o.Ref) && o.Action != diff.Changed:
		o.Action = diff.Moved
	case slices.Contains(r.change.Removed, o.Ref), o.Action == diff.Dropped && !r.applied[o.Ref] && r.wouldDelete(o.Ref):
		o.Action = diff.Deleted
	}
}

// wouldDelete reports whether its tool deletes a dropped object that is not simulated.
func (r *comparer) wouldDelete(ref reports.Ref) bool {
	next := r.present.units()
	o := &unstructured.Unstructured{Object: r.old.all[r.old.index[ref]].Content}
	mayDelete := !r.old.hooks[ref] && !r.old.given.MayDownload(ref, &r.present.given)
	return mayDelete && slices.ContainsFunc(r.old.groups, func(g manifests.Group) bool {
		return slices.Contains(g.Objects, ref) && (g.Unit == nil || g.Unit.Deletes(o, next))
	})
}

// explain sets the reason why a row is not judged. If there is none, it adds the row to Open, for the run to decide.
func (r *comparer) explain(o *diff.Object) {
	applies := func(d manifests.Doubt) bool {
		return d.Ref == o.Ref && (d.Reason != manifests.ReasonSetAside || !r.applied[o.Ref])
	} // See repairedNotes.
	doubts := slices.Concat(r.change.doubts, r.present.doubts, r.old.doubts)
	if i := slices.IndexFunc(doubts, applies); i >= 0 {
		o.NotJudged = doubts[i].Reason
		return
	}
	skipped, configured := r.unitsOf(o.Ref)
	switch isTool := r.old.tools[o.Ref] || r.present.tools[o.Ref]; {
	case skipped != nil && manifests.UnitRef(skipped) == o.Ref && skipped.LacksParameters():
		o.NotJudged = "its generator needs inputs from outside, such as clusters"
		return
	case skipped != nil && manifests.UnitRef(skipped) == o.Ref && skipped.IsSuspended():
		o.NotJudged = "it is suspended, so its objects stay as they are"
		return
	case skipped != nil && manifests.UnitRef(skipped) == o.Ref:
		o.NotJudged = sourceSkipped
		return
	case skipped != nil && len(diff.Rows(r.Diff, configured...)) == 0:
		o.NotJudged = "it configures " + manifests.UnitRef(skipped).String() + ", whose source " + diff.IsSkipped
	case isTool && len(configured) > 0 && slices.ContainsFunc(o.Fields, isAboutOrder):
	case isTool:
		o.NotJudged = "it configures Flux or Argo CD, and changes no object that is judged"
	case o.Action == diff.Moved:
	case !r.applied[o.Ref] && (r.old.hooks[o.Ref] || r.present.hooks[o.Ref]):
		o.NotJudged = "it is a hook that this deployment does not run"
	case !r.applied[o.Ref] && r.isLeftAlone(o.Ref):
		o.NotJudged = diff.OnlyInstalled
	case !r.applied[o.Ref] && slices.Contains(r.newKinds, o.Ref.Kind):
		o.NotJudged = reasonNewKind
	case r.applied[o.Ref] && r.isInactive(o.Ref) && o.Ref.Group == "" && o.Ref.Kind == api.Services.Kind:
		o.NotJudged = reasonBalancerClass
	case !r.applied[o.Ref], r.isInactive(o.Ref):
		o.NotJudged = diff.NotSimulated
	case o.Action == diff.Dropped && r.isNowSkipped(o.Ref):
		o.Action = diff.Changed
		o.NotJudged = "its new version cannot be read"
	case o.Action == diff.Dropped:
		o.NotJudged = "it has left the manifests, but nothing prunes it"
	case slices.Contains(r.change.Unready, o.Ref):
		o.NotJudged = r.whyUnready(o.Ref)
		r.Unready = append(r.Unready, o)
	default:
		r.Open = append(r.Open, o)
	}
	diff.JudgeThrough(o, diff.Rows(r.Diff, configured...))
}

// isInactive reports whether something outside handles an object. Of the Services, that is only so for those with a class.
func (r *comparer) isInactive(ref reports.Ref) bool {
	hasClass := func(d *documents) bool {
		return d.has(ref) && manifests.Fields(d.all[d.index[ref]].Content).At("spec").Text("loadBalancerClass") != ""
	}
	isService := ref.Group == "" && ref.Kind == api.Services.Kind
	return slices.Contains(r.inactive, manifests.KindOf(ref)) && (!isService || hasClass(r.old) || hasClass(r.present))
}

const reasonUnready = "the old one does not work here either"

func (r *comparer) whyUnready(ref reports.Ref) string {
	if i := slices.IndexFunc(r.causes, func(d manifests.Doubt) bool { return d.Ref == ref }); i >= 0 {
		return r.causes[i].Reason
	}
	return reasonUnready
}

// withCause adds the cause of a finding to a reason.
func withCause(reason string, f reports.Finding) string {
	if f.Cause == nil || f.Cause.Text == "" {
		return reason
	}
	start, _, _ := strings.Cut(f.Cause.Text, "; ") //wording:allow It only shortens the message.
	return reason + ": " + start
}

// isNowSkipped reports whether the present version skips the unit or the file that had an object.
func (r *comparer) isNowSkipped(ref reports.Ref) bool {
	return r.old.given.MayDownload(ref, &r.present.given) || slices.ContainsFunc(r.old.groups, func(g manifests.Group) bool {
		if g.Unit == nil || !slices.Contains(g.Objects, ref) {
			return false
		}
		next := g.Unit.Among(r.present.units())
		return next != nil && (next.Skipped && !g.Unit.SkipsSameAs(next) || ref.Kind == "Secret" && next.HasNewOpaque(g.Unit))
	})
}

// isLeftAlone reports whether an installation would write an object.
func (r *comparer) isLeftAlone(ref reports.Ref) bool {
	i, exists := r.present.index[ref]
	return exists && i < r.present.installed
}

func isAboutOrder(f diff.Field) bool {
	isBelow := func(field string) bool { return strings.HasPrefix(f.Path, "spec."+field) }
	inSpec := slices.ContainsFunc([]string{"dependsOn", "wait", "healthChecks", "storageNamespace"}, isBelow)
	return inSpec || f.Path == "chartName" || strings.HasSuffix(f.Path, "/sync-wave]")
}

// unitsOf looks at the units that an object is or configures. It returns one that is skipped, or nil, and the objects of all.
func (r *comparer) unitsOf(ref reports.Ref) (skipped *gitops.Unit, objects []reports.Ref) {
	for _, g := range slices.Concat(r.present.groups, r.old.groups) {
		u := g.Unit
		if u == nil || manifests.UnitRef(u) != ref && !u.Uses(gitops.Reference{Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name}) {
			continue
		}
		if objects = append(objects, g.Objects...); u.Skipped {
			skipped = cmp.Or(skipped, u)
		}
	}
	return skipped, objects
}

// WithoutRun returns the rows and the new notes of a change that only touches what is not simulated, so that a run would show nothing.
// For any other change it returns nil.
func (v *Versions) WithoutRun() (*Rows, []reports.Note) {
	if !v.HasOld() || v.earlier.in == nil || !reflect.DeepEqual(v.earlier.scenario.Spec.Steps, v.present.scenario.Spec.Steps) {
		return nil, nil
	}
	rows := v.Rows(nil)
	mayShow := func(f *diff.File) bool { return f.NotJudged == diff.NoObject && !diff.HasObjects(f) }
	if len(rows.Files) == 0 || slices.ContainsFunc(rows.Files, mayShow) || rows.Reservation() == "" {
		return nil, nil
	}
	if len(v.Blocked())+len(v.Shadowed()) > 0 {
		return nil, nil
	}
	for _, o := range rows.Objects {
		if o.Action != diff.Changed || !onlyConcernsSkipped(v.present.in, o.Ref) {
			return nil, nil
		}
	}
	return rows, newNotes(v.earlier.scenario, v.present.scenario)
}

// onlyConcernsSkipped reports whether an object is a unit without simulated objects, or is used by such units alone.
func onlyConcernsSkipped(in *manifests.Version, ref reports.Ref) (only bool) {
	for _, u := range in.Units() {
		if manifests.UnitRef(u) != ref && !u.Uses(gitops.Reference{Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name}) {
			continue
		}
		if !u.Skipped || u.IsPartial() {
			return false
		}
		only = true
	}
	return only
}

func newNotes(old, present *format.Scenario) []reports.Note {
	known := old.AllNotes()
	return slices.DeleteFunc(present.AllNotes(), func(n reports.Note) bool {
		isSame := func(other reports.Note) bool { return other.Code == n.Code && other.Subject == n.Subject }
		return !IsAboutComparison(n) && slices.ContainsFunc(known, isSame)
	})
}

// compareWith records in the Versions of a scenario the old version and the edits that Rows compares.
func compareWith(s *format.Scenario, old OldVersion, before deployment) {
	v := VersionsOf(s)
	v.earlier = &earlier{name: old.Name, deployment: before, edits: old.Edits}
	if old.Edits == nil {
		v.earlier.edits = v.findEdits(old)
	}
}
