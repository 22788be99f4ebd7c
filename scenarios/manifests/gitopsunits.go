package manifests

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kustomize"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// follows reports whether the objects of Argo CD and Flux are followed to their sources. With SkipUnknownKinds or Programs, they
// are followed only if the user has mapped or skipped a source, or allowed downloads.
func (o Options) follows() bool {
	return o.Downloads() || o.GitOps != nil && (!o.SkipUnknownKinds && len(o.Programs) == 0 || len(o.GitOps.Sources)+len(o.GitOps.Skip) > 0)
}

// roots collects the files that the user has given, for package gitops. A nil one collects nothing.
type roots struct {
	files     []folders.File
	generated []bool
	found     bool
}

// take returns a file without the objects of Argo CD and Flux.
func (t *roots) take(file folders.File, generated bool, inactive []string) []byte {
	if t == nil {
		return file.Data
	}
	rest, found := gitops.Without(file, inactive)
	t.files, t.generated, t.found = append(t.files, file), append(t.generated, generated), t.found || found
	return rest
}

// buildGiven builds a kustomization of -k. One that has objects of Argo CD or Flux may do without its remote parts.
func (r *reader) buildGiven(folder string, o Options, w *kustomize.Warnings) ([]byte, error) {
	data, err := w.Build(r.scenario.Read, folder)
	if err == nil || !o.follows() {
		return data, err
	}
	if o.Downloads() {
		return r.buildDownloading(folder, o, w)
	}
	data, leftOut, restErr := gitops.BuildRoot(*o.GitOps, r.scenario.Read, w, folder)
	if len(leftOut) == 0 && restErr == nil && (len(data) > 0 || o.MayBeEmpty()) {
		return data, nil
	}
	if errors.As(restErr, new(gitops.UnrestrictedError)) {
		return nil, restErr
	}
	_, hasUnits := gitops.Without(folders.File{Data: data}, o.AcceptInactive)
	allowed := slices.Contains(o.GitOps.Skip, gitops.Remote)
	if len(leftOut) == 0 || !hasUnits && !allowed {
		return nil, err
	}
	r.partial = true
	r.Given.LeftOut = append(r.Given.LeftOut, leftOut...)
	if !allowed {
		return data, err
	}
	r.scenario.AddNote(reports.Note{
		Kind: reports.Skipped, Code: gitops.CodeSkipped,
		Message: "left out of " + folder + " because of skipped sources: " + format.Abridge(leftOut),
	})
	return data, restErr
}

// readUnits takes the objects of Argo CD and Flux out of the files, and follows them and those of the chart. It precedes the
// decoding of the files, whose definitions may come from a source.
func (r *reader) readUnits(files []folders.File, o Options, cluster *Cluster) (err error) {
	t := r.roots
	for i := range files {
		files[i].Data = t.take(files[i], i >= len(r.files), o.AcceptInactive)
	}
	if r.roots = nil; t == nil || !t.found {
		return nil
	}
	r.rewritten = true
	for _, file := range r.Platform.values {
		t.take(file, false, nil)
	}
	var given []gitops.Object
	for i, file := range t.files {
		objects, err := gitops.Parse(file, t.generated[i])
		if err != nil {
			return err
		}
		for _, object := range objects {
			object.SetNamespace(cmp.Or(object.GetNamespace(), o.Namespace))
		}
		if slices.Contains(o.Kustomizations, file.Path) {
			placeBuiltUnits(objects, kustomize.OriginsIn(r.scenario.Read, file.Path))
		}
		given = append(given, objects...)
	}
	read := folders.WithFixedLayout(r.scenario.Read)
	r.units, err = gitops.Follow(given, gitops.Environment{
		Options: *o.GitOps, Read: read, Capabilities: r.capabilities(), Inactive: o.AcceptInactive, Note: r.scenario.AddNote,
		KubeVersion: r.chartVersion(), Exists: func(ref reports.Ref) bool { return cluster.Object(ref) != nil },
		Stored: r.lookup, Releases: api.SortedKeys(r.installedReleases()), LastRevision: r.lastRevision, Flaws: r.Flaws,
		Earlier: r.variant.Previous.units(), RaisesVersions: r.variant.RaisesVersions, Resumed: r.variant.Resumed,
		Holds: r.variant.Holds.Units,
	})
	for i := range files {
		files[i].Data = gitops.WithoutUnfinished(files[i], r.units)
	}
	for _, u := range r.units {
		if u.Hold != nil {
			r.doubtAbout(UnitRef(u), u.Hold.Reason)
		}
		r.doubtWithheld(u)
		r.doubtLackedInputs(u)
		for _, object := range u.Objects {
			file, _ := object.Text()
			kubectl.ExpectDefinitions(file.Data, r.resources)
			r.scenario.Source = append(r.scenario.Source, bytes.TrimSpace(file.Data)...)
		}
		r.scenario.Source = fmt.Appendf(r.scenario.Source, "\n# %s %v", u, u.UnstructuredContent()["spec"])
	}
	r.problems = append(r.problems, err)
	return nil
}

// follow adds the objects of all units to Plain, and plans their order. Given files with Argo CD's annotations count as one
// application.
func (r *reader) follow(o Options) error {
	annotated := o.GitOps != nil && o.Chart == "" &&
		slices.ContainsFunc(r.Plain, func(m kubectl.Manifest) bool { return hasAnnotation(m, ArgoHook) || hasAnnotation(m, argoWave) })
	if len(r.units) == 0 && !annotated {
		return nil
	}
	p := r.newPlan(annotated)
	p.addWaves(nil, r.Plain)
	r.decodeUnits(p)
	if err := r.problem(); err != nil {
		return err
	}
	r.Sync, r.Plain = p, p.distinct(r.scenario)
	r.scenario.AddNote(p.notes()...)
	p.keepMoved(r.All())
	return nil
}

func (r *reader) newPlan(annotated bool) *syncPlan {
	return &syncPlan{
		cluster: r.target, Units: r.units, annotated: annotated, given: r.Plain,
		Charts: map[*gitops.Unit]*chart{}, waves: map[*gitops.Unit]waves{}, newNamespace: map[*gitops.Unit][]kubectl.Manifest{},
	}
}

// decodeUnits adds the objects of each unit to a plan.
func (r *reader) decodeUnits(p *syncPlan) {
	defer func(namespace string) { r.namespace = namespace }(r.namespace)
	definers := r.definers()
	for _, u := range p.Units {
		r.namespace = u.Target
		r.setAsideIfStuck(u)
		before := len(r.problems)
		if u.GetKind() == gitops.HelmRelease {
			p.addChart(u, r.decodeRelease(u, definers))
		} else {
			p.addWaves(u, r.asWritten(u, r.decodeUnit(u)))
		}
		r.doubtUnwritten(u)
		if r.target != nil {
			r.noteHashes(u.String(), textOf(u))
		}
		err := r.Flaws.Remaining(r.problems[before:]...)
		r.problems = append(r.problems[:before], u.Fails(err))
		if err != nil {
			u.Refuse()
		}
		if u.NewNamespace != nil {
			file, _ := u.NewNamespace.Text()
			p.newNamespace[u] = r.decode(file, false, true)
			p.namespaces = append(p.namespaces, p.newNamespace[u]...)
		}
		if u.Parent == nil {
			r.Namespaces = append(r.Namespaces, u.GetNamespace())
		}
	}
	r.problems = append(r.problems, gitops.Advice(p.Units, r.partial))
	if len(r.undefined) > 0 {
		r.scenario.AddNote(reports.Note{
			Kind: reports.Skipped, Code: gitops.CodeSkipped,
			Message: "left out, because their definitions are assumed to come from a skipped source: " + format.Abridge(slices.Compact(r.undefined)),
		})
	}
}

func textOf(u *gitops.Unit) (text []byte) {
	for _, object := range u.Objects {
		file, _ := object.Text()
		text = append(text, file.Data...)
	}
	return text
}

func (r *reader) decodeUnit(u *gitops.Unit) (all []kubectl.Manifest) {
	for _, object := range u.Objects {
		file, generated := object.Text()
		first := len(r.problems)
		decoded := r.decode(file, false, generated)
		r.placeMistakesAt(first, object.Place)
		r.setPlace(cmp.Or(object.Place, u.Place), decoded...)
		if u.GetKind() == gitops.Kustomization && len(decoded) == 1 && object.GetNamespace() == "" && decoded[0].Object().GetNamespace() != "" {
			r.problems = append(r.problems, u.WithoutNamespace(object))
		}
		all = append(all, decoded...)
	}
	return all
}

// withoutUndefined takes the errors about custom kinds out of those of a file, if a skipped source may define them.
func (r *reader) withoutUndefined(path string, err error) error {
	var joined interface{ Unwrap() []error }
	isSkipped := func(u *gitops.Unit) bool { return u.Skipped && !u.SetAside }
	if !errors.As(err, &joined) || !r.partial && !slices.ContainsFunc(r.units, isSkipped) {
		return err
	}
	var others []error
	for _, problem := range joined.Unwrap() {
		if kind := new(api.ErrNotServed); errors.As(problem, &kind) && MayBeDefined(kind) {
			r.undefined = append(r.undefined, fmt.Sprintf("%s (%s)", kind.Kind, path))
		} else {
			others = append(others, problem)
		}
	}
	return errors.Join(others...)
}

// MayBeDefined reports whether the group of a kind can have custom kinds.
func MayBeDefined(kind *api.ErrNotServed) bool {
	group, _, _ := strings.Cut(kind.APIVersion, "/")
	return strings.Contains(group, ".") && !slices.ContainsFunc(api.NewTable().Resources(), func(r *api.Resource) bool { return r.Group == group })
}
