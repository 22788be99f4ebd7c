package manifests

import (
	"errors"
	"path/filepath"
	"slices"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	references "github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// SkippedUnits returns the units whose objects are unknown. The plan may be nil.
func (p *syncPlan) SkippedUnits() []*gitops.Unit {
	if p == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(p.Units), func(u *gitops.Unit) bool { return !u.Skipped || u.SetAside })
}

// nothingLeft is the error for a plan that has skipped units and no workload.
func (p *syncPlan) nothingLeft() error {
	if notes := p.RefusedInputNotes(); len(notes) > 0 {
		return &format.Error{What: notes[0].Message}
	}
	for _, u := range p.SkippedUnits() {
		if len(u.Withheld) > 0 {
			return u.Problem("", "its source is not downloaded, and no workload is left to test: %s", u.Withheld[0].Reason)
		}
	}
	return p.SkippedUnits()[0].Problem("",
		"it is skipped or suspended, and no workload is left to test: map a source with --source SOURCE=FOLDER")
}

// SkipsRemote reports whether the user asked to skip all remote sources.
func (o Options) SkipsRemote() bool {
	return o.GitOps != nil && slices.Contains(o.GitOps.Skip, gitops.Remote)
}

// leavesOutChart reports whether the given chart fails without its skipped dependencies, and notes that. If the version before it did
// without them, the change has broken it.
func (r *reader) leavesOutChart(request ChartRequest, o Options, err error) bool {
	hasWorked := o.Variant.Previous != nil && len(o.Variant.Previous.Last.Chart.Objects) > 0
	if err == nil || len(request.Without) == 0 || hasWorked || !o.MayBeEmpty() {
		return false
	}
	var values [][]byte
	for _, file := range append([]string{filepath.Join(o.Chart, "values.yaml")}, o.Values...) {
		data, _ := r.scenario.Read(file) // A chart need not have values.
		values = append(values, data)
	}
	if !gitops.FailsForDependency(err, values) {
		return false
	}
	message := o.Chart + " is left out, because it fails without its skipped dependencies"
	r.scenario.AddNote(reports.Note{Kind: reports.Skipped, Code: gitops.CodeSkipped, Subject: o.Chart, Message: message})
	return true
}

// unknownParts returns a skipped unit for each namespace of a given chart or kustomization that lacks a part.
func (in *Version) unknownParts() (all []*gitops.Unit) {
	if !in.Given.IsPartial || len(in.Units()) > 0 {
		return nil
	}
	for _, o := range ObjectsIn(in.All()) {
		if namespace := o.GetNamespace(); namespace != "" && !mayDeployTo(all, namespace) {
			all = append(all, gitops.Unknown(namespace))
		}
	}
	return all
}

// assumeSkipped keeps the run from judging what skipped sources would create, and says so in one note.
func (in *Version) assumeSkipped(s *format.Scenario, c *Cluster, v Variant) error {
	skipped := append(in.Sync.SkippedUnits(), in.unknownParts()...)
	if len(skipped) == 0 {
		return nil
	}
	objects, p := in.Needs(s), v.Previous
	own := p.ownObjects(in)
	isOwn := func(n *needs.Need) bool { return own[RefOf(n.Object)] || in.isOfOwnTemplates(RefOf(n.Object), p) }
	lacking := slices.DeleteFunc(in.lackedFrom(skipped, objects, c), isOwn)
	in.OfSkipped = slices.DeleteFunc(in.lackedFrom(skipped, in.Needs(&format.Scenario{}), c), isOwn)
	in.doubtNewNeeds(p)
	assumed, err := manifestsOf(s, lacking)
	in.Platform.Objects = append(in.Platform.Objects, p.keepingImmutable(assumed)...)
	note := reports.Note{Kind: reports.Assumed, Code: codeSourceAssumed}
	var names []string
	for _, n := range lacking {
		note.Objects, names = append(note.Objects, RefOf(n.Object)), append(names, references.Title(RefOf(n.Object)))
	}
	storage, storageErr := in.assumeStorage(s, c)
	names = append(names, storage...)
	for _, m := range in.Lasting() {
		o := m.Object()
		if c.Object(RefOf(o)) != nil || !mayDeployTo(skipped, o.GetNamespace()) {
			continue
		}
		if what := unknownTarget(o, objects, c); what != "" {
			s.Spec.AcceptUnready = append(slices.Clip(s.Spec.AcceptUnready), PatternOf(RefOf(o)))
			note.Objects, names = append(note.Objects, RefOf(o)), append(names, what+" of "+Identity(m))
		}
	}
	if len(names) > 0 {
		note.Subject = format.Abridge(names)
		note.Message = "not checked, because they are assumed to come from a skipped source: " + note.Subject
		s.AddNote(note)
	}
	return errors.Join(err, storageErr)
}

// assumeStorage installs the CSI drivers that are not well known, and gives an empty volume to the claims that an operator would fill.
// It returns names for a note.
func (in *Contents) assumeStorage(s *format.Scenario, c *Cluster) (names []string, err error) {
	for _, name := range neededDrivers(in.All()) {
		drivers := &s.Spec.Cluster.CSIDrivers
		if c == nil && name != "" && len(name) <= LongestDriverName && !volume.TraitsOf(name).Known && !slices.Contains(*drivers, name) {
			*drivers = append(*drivers, name)
			names = append(names, "the driver "+name)
		}
	}
	for i, m := range in.Plain {
		claim, isClaim := m.Object().(*corev1.PersistentVolumeClaim)
		if !isClaim || claim.Spec.DataSourceRef == nil || claim.Spec.DataSourceRef.APIGroup == nil || c.Object(RefOf(claim)) != nil {
			continue
		}
		in.Plain[i], err = m.Edited(func(document map[string]any) {
			unstructured.RemoveNestedField(document, "spec", "dataSourceRef")
			unstructured.RemoveNestedField(document, "spec", "dataSource")
		})
		if err != nil {
			return nil, err
		}
		names = append(names, "the data of "+Identity(m))
	}
	return names, nil
}

// IsAboutSkipped reports whether an entry of spec.acceptUnready is for an object that refers to one of a skipped source, or that is
// known to work in an old version.
func IsAboutSkipped(s *format.Scenario, pattern string) bool {
	return slices.ContainsFunc(s.AllNotes(), func(n reports.Note) bool {
		isAssumed := n.Code == codeSourceAssumed || n.Code == CodeOldVersionAssumed
		return isAssumed && slices.ContainsFunc(n.Objects, func(ref reports.Ref) bool { return PatternOf(ref) == pattern })
	})
}

func mayDeployTo(units []*gitops.Unit, namespace string) bool {
	return slices.ContainsFunc(units, func(u *gitops.Unit) bool { return u.MayDeployTo(namespace) })
}

// lackedFrom returns stubs for what the objects lack in the namespaces to which skipped units may deploy.
func (in *Version) lackedFrom(skipped []*gitops.Unit, objects *needs.Objects, c *Cluster) []*needs.Need {
	given, used := in.Provided(), map[string]bool{}
	for _, m := range in.All() {
		used[m.Object().GetNamespace()] = true
	}
	isAssumed := func(ref reports.Ref) bool {
		if ref.Kind == api.Namespaces.Kind { // It is only needed for a backend.
			return !used[ref.Name] && !slices.Contains(BuiltInNamespaces, ref.Name) && mayDeployTo(skipped, ref.Name)
		}
		isOfAPIServer := ref == Refs(api.Services, metav1.NamespaceDefault, "kubernetes")[0]
		return ref.Namespace != "" && mayDeployTo(skipped, ref.Namespace) && !isOfAPIServer
	}
	list := objects.Needs(func(ref reports.Ref) bool {
		return !isAssumed(ref) || given[ref] || c.Object(ref) != nil || objects.Provides(ref)
	})
	for _, n := range list.All {
		for _, o := range n.Objects() {
			o.SetAnnotations(map[string]string{references.StubAnnotation: "true"})
		}
	}
	return list.All
}

// unknownTarget names what an object scales or selects, if no known object is that. Otherwise it returns "".
func unknownTarget(o api.Object, objects *needs.Objects, c *Cluster) string {
	if target, least := needs.ScaleTarget(o); least > 0 && !api.IsRollout(api.ResourceOf(o)) {
		if objects.Get(target) != nil || c.Object(target) != nil {
			return ""
		}
		return "the target"
	}
	selector := podsSelectedBy(o)
	if selector == nil {
		return ""
	}
	selects := func(w api.Object) bool {
		return w.GetNamespace() == o.GetNamespace() && judges.SelectsPodsOf(selector, w)
	}
	if slices.ContainsFunc(c.roots(), selects) || slices.ContainsFunc(objects.All(), selects) {
		return ""
	}
	return "the pods"
}

// podsSelectedBy returns the selector of a Service or budget, or nil.
func podsSelectedBy(o api.Object) labels.Selector {
	switch o := o.(type) {
	case *corev1.Service:
		if len(o.Spec.Selector) > 0 {
			return labels.SelectorFromSet(o.Spec.Selector)
		}
	case *policyv1.PodDisruptionBudget:
		if selector, err := metav1.LabelSelectorAsSelector(o.Spec.Selector); err == nil && o.Spec.Selector != nil {
			return selector
		}
	}
	return nil
}
