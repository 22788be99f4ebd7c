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
	"github.com/fauxkube/fauxkube/scenarios/internal/folders"
	"github.com/fauxkube/fauxkube/scenarios/internal/gitops"
	"github.com/fauxkube/fauxkube/scenarios/kubectl"
)

// follows reports whether the objects of Argo CD and Flux are followed. Unless a source is named, they are unknown kinds like any other
// to a run that skips those, and they are left to the programs of a run that has some.
func (o Options) follows() bool {
	return o.GitOps != nil && (!o.SkipUnknownKinds && len(o.Programs) == 0 || len(o.GitOps.Sources)+len(o.GitOps.Skip) > 0)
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

// units follows the objects that were taken out of the files.
func (r *reader) units(o Options, cluster *Cluster) ([]*gitops.Unit, error) {
	t := r.roots
	if r.roots = nil; t == nil || !t.found {
		return nil, nil
	}
	r.rewritten = true
	var given []gitops.Object
	for i, file := range t.files {
		objects, err := gitops.Parse(file, t.generated[i])
		if err != nil {
			return nil, err
		}
		for _, object := range objects {
			object.SetNamespace(cmp.Or(object.GetNamespace(), o.Namespace))
		}
		given = append(given, objects...)
	}
	return gitops.Follow(given, gitops.Environment{
		Options: *o.GitOps, Read: r.scenario.Read, APIVersions: apiVersions(r.resources), Inactive: o.AcceptInactive, Note: r.scenario.AddNote,
		Exists: func(ref reports.Ref) bool { return cluster.object(ref) != nil },
	})
}

// follow adds the objects of all units to plain, and plans their order. Files with Argo CD's annotations are one application.
func (r *reader) follow(o Options, cluster *Cluster) error {
	units, err := r.units(o, cluster)
	annotated := o.GitOps != nil && o.Chart == "" &&
		slices.ContainsFunc(r.plain, func(m kubectl.Manifest) bool { return hasAnnotation(m, argoHook) || hasAnnotation(m, argoWave) })
	if err != nil || len(units) == 0 && !annotated {
		return err
	}
	p := &syncPlan{cluster: cluster, tracks: map[*gitops.Unit]*track{}, units: units, annotated: annotated, given: r.plain}
	objects := r.decodeUnits(units)
	p.addGiven(o.Chart != "")
	for _, u := range units {
		var namespace []kubectl.Manifest
		if u.NewNamespace != nil {
			file, _ := u.NewNamespace.Text()
			namespace = r.decode(file, false, true)
		}
		if p.addUnit(u, namespace, objects[u]); u.Parent == nil {
			r.namespaces = append(r.namespaces, u.GetNamespace())
		}
	}
	if err := errors.Join(r.problems...); err != nil {
		return err
	}
	if err := p.link(); err != nil {
		return err
	}
	r.sync, r.plain = p, p.distinct(r.scenario)
	r.scenario.AddNote(p.notes()...)
	if i := slices.IndexFunc(units, func(u *gitops.Unit) bool { return u.Skipped }); i >= 0 &&
		!slices.ContainsFunc(r.all(), func(m kubectl.Manifest) bool { return api.PodSpecOf(m.Object()) != nil }) {
		return units[i].Problem("", "it is skipped or suspended, and no workload is left to test: map a source with --source SOURCE=FOLDER")
	}
	return nil
}

// decodeUnits decodes the objects of each unit. If a source is skipped, so are the custom kinds that nothing defines.
func (r *reader) decodeUnits(units []*gitops.Unit) map[*gitops.Unit][]kubectl.Manifest {
	for _, u := range units {
		for _, object := range u.Objects {
			file, _ := object.Text()
			kubectl.ExpectDefinitions(file.Data, r.resources)
			r.scenario.Source = append(r.scenario.Source, bytes.TrimSpace(file.Data)...)
		}
		r.scenario.Source = fmt.Appendf(r.scenario.Source, "\n# %s %v", u, u.UnstructuredContent()["spec"])
	}
	defer func(namespace string) { r.namespace = namespace }(r.namespace)
	incomplete := slices.ContainsFunc(units, func(u *gitops.Unit) bool { return u.Skipped })
	all := map[*gitops.Unit][]kubectl.Manifest{}
	var undefined []string
	for _, u := range units {
		r.namespace = u.Target
		for _, object := range u.Objects {
			file, generated := object.Text()
			before := len(r.problems)
			decoded := r.decode(file, false, generated)
			if incomplete && errors.As(errors.Join(r.problems[before:]...), new(*api.ErrNotServed)) && mayBeDefined(object.GroupVersionKind().Group) {
				r.problems, undefined = r.problems[:before], append(undefined, strings.ToLower(object.GetKind())+" "+object.GetName())
			}
			if u.GetKind() == gitops.Kustomization && len(decoded) == 1 && object.GetNamespace() == "" && decoded[0].Object().GetNamespace() != "" {
				r.problems = append(r.problems, u.Problem("spec.targetNamespace", "%s %s has no namespace, which Flux refuses", object.GetKind(), object.GetName()))
			}
			all[u] = append(all[u], decoded...)
		}
	}
	if len(undefined) > 0 {
		r.scenario.AddNote(reports.Note{
			Kind: reports.Skipped, Code: gitops.CodeSkipped,
			Message: "left out, because their definitions are assumed to come from a skipped source: " + format.Abridge(undefined),
		})
	}
	return all
}

// mayBeDefined reports whether a group can have custom kinds.
func mayBeDefined(group string) bool {
	return strings.Contains(group, ".") && !slices.ContainsFunc(api.NewTable().Resources(), func(r *api.Resource) bool { return r.Group == group })
}
