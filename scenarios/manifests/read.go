package manifests

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kustomize"
	"github.com/fauxkube/fauxkube/scenarios/inputs/limits"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// standardInput is what the file "-" is called, because in a step that name means the step's manifest.
const standardInput = "/dev/stdin"

// SkippedObject is an object that is left out because the simulated cluster does not serve its kind.
type SkippedObject struct {
	file string
	Kind *api.ErrNotServed
	Raw  map[string]any
}

// reader decodes the inputs of a scenario. It collects all errors.
type reader struct {
	Version
	scenario  *format.Scenario
	resources *api.Table
	namespace string
	problems  []error
	// target is the cluster that a chart is rendered for, with its releases.
	target   *Cluster
	releases Releases
	// lookup may be nil.
	lookup Lookup
	roots  *roots
	units  []*gitops.Unit
	// undefined names what is left out with a skipped source.
	undefined []string
	// partial says that a part of a given kustomization is left out.
	partial bool
	variant Variant
}

// ReadInputs reads files, kustomizations and the chart, and follows the units among them. It gives the scenario its name and adds
// notes to it, but no steps. cluster may be nil.
func ReadInputs(s *format.Scenario, paths []string, o Options, cluster *Cluster) (*Version, error) {
	return newReader(s, o, cluster).readAll(paths, o)
}

func newReader(s *format.Scenario, o Options, cluster *Cluster) *reader {
	return &reader{
		Version:  Version{programs: o.Programs, products: o.Products},
		scenario: s, resources: api.NewTable(), namespace: o.Namespace, target: cluster,
		lookup: cluster.lookup(),
	}
}

// beginWith gives the reader what is known before it reads any file.
func (r *reader) beginWith(v Variant) {
	r.variant, r.rewritten = v, v.Inline
	r.Flaws = cmp.Or(v.Ledger, flaws.NewLedger(v.Flaws))
	r.Holds = v.Holds
	r.continueFrom(v.Previous)
	r.decodeStubs(v.Assumed)
	r.Platform.earlyNamespaces = v.EarlyNamespaces
}

func (r *reader) readAll(paths []string, o Options) (*Version, error) {
	s, cluster := r.scenario, r.target
	if cluster != nil {
		cluster.Define(r.resources)
	}
	r.beginWith(o.Variant)
	if o.follows() {
		r.roots = &roots{}
	}
	paths, o = r.Holds.withoutUnbuilt(o).withoutDeleted(paths)
	o.Read = r.Given.recording(o)
	sources := r.takeStubs(r.readFiles(paths, o))
	var warnings kustomize.Warnings
	for _, folder := range o.Kustomizations {
		data, err := r.buildReadable(folder, o, &warnings)
		sources, r.problems = append(sources, folders.File{Path: folder, Data: data}), append(r.problems, err)
	}
	s.AddNote(warnings.Notes()...)
	for _, source := range sources {
		kubectl.ExpectDefinitions(source.Data, r.resources)
		s.Source = append(s.Source, format.Text(source.Data)...)
	}
	if o.Variant.RollsBack {
		of := o.Variant.Previous.Last.Chart.Release
		r.rollBack(api.Key(of.Namespace, of.Name))
		r.partial = r.partial || o.Variant.WasPartial
	} else if o.Chart != "" {
		r.readChart(o)
	}
	if o.generates() {
		r.Namespaces = []string{o.Namespace}
	}
	r.finishGiven(sources)
	if err := r.readUnits(sources, o, cluster); err != nil {
		return nil, errors.Join(append(r.problems, err)...)
	}
	r.decodePlain(sources)
	r.refuseTakeover(o.Chart, o.Variant.WithoutMoved(append(o.Variant.Previous.unreleased(), ObjectsIn(r.Plain)...)), o.CreateNamespaces)
	if r.problem() != nil {
		r.decodeUnits(r.newPlan(false)) // One attempt shows all errors.
		return nil, errors.Join(r.problems...)
	}
	ran := map[reports.Ref]bool{}
	for _, m := range r.Plain {
		ran[RefOf(m.Object())] = hasRun(m.Object())
	}
	plain, notes, err := kubectl.FromCluster(r.Plain)
	if err != nil {
		return nil, err
	}
	r.Plain = plain
	r.rewritten = r.rewritten || len(r.Flaws.Found()) > 0
	s.AddNote(slices.Concat(nodeNotes(r.All(), o), notes)...)
	if err := r.assumeReferences(ran, cluster); err != nil {
		return nil, err
	}
	if err := r.follow(o); err != nil {
		return nil, err
	}
	s.AddNote(r.orderNotes()...)
	names := slices.DeleteFunc(slices.Concat([]string{o.Chart}, o.Kustomizations, r.files), func(name string) bool { return name == "" })
	if r.isEmpty() && !o.MayBeEmpty() {
		return nil, r.nothingToApply(paths, names, notes)
	}
	if len(r.units) > 0 && !o.generates() {
		names = r.paths // The first file of a folder would name only one of its units.
	}
	s.Metadata.Name = NameOf(cmp.Or(r.Chart.name, cmp.Or(names...)))
	return &r.Version, kubectl.Count(new(limits.Totals), r.All())
}

// nothingToApply returns the error for inputs without an object. paths are the given ones, and names what has been read.
func (r *reader) nothingToApply(paths, names []string, notes []reports.Note) error {
	if len(r.Sync.SkippedUnits()) > 0 {
		return r.Sync.nothingLeft()
	}
	if len(names) == 0 && len(r.Platform.Objects) > 0 {
		return &format.Error{File: strings.Join(paths, ", "), What: "there are only stubs: give the manifests too"}
	}
	what := "there is no object in it that is served"
	if slices.ContainsFunc(notes, func(n reports.Note) bool { return n.Code == kubectl.CodeNodesLeftOut }) {
		what = "it has Nodes, and nothing to apply; --cluster FILE runs on these nodes"
	}
	return &format.Error{File: strings.Join(names, ", "), What: what}
}

// decodePlain decodes the files, and the kustomizations that follow them. It notes objects that replace an earlier one.
func (r *reader) decodePlain(sources []folders.File) {
	type place struct {
		path   string
		object api.Object
	}
	earlier := map[string]place{}
	r.defines = map[string]bool{}
	for i, source := range sources {
		isBuilt := i >= len(r.files)
		first := len(r.problems)
		objects := r.decode(source, r.namespace != "", isBuilt)
		r.placePlain(source.Path, isBuilt, objects)
		if isBuilt {
			r.placeMistakesInBuild(first, source.Path)
			r.Namespaces = append(r.Namespaces, onlyNamespace(objects))
		}
		for _, m := range objects {
			r.defines[source.Path] = r.defines[source.Path] || m.Resource() == api.CustomResourceDefinitions
			key := m.Resource().Group + " " + Identity(m)
			if first, ok := earlier[key]; ok && !reflect.DeepEqual(first.object, m.Object()) {
				r.scenario.AddNote(reports.Note{
					Kind: reports.Skipped, Code: gitops.CodeGivenTwice, Subject: Identity(m),
					Objects: Refs(m.Resource(), m.Object().GetNamespace(), m.Object().GetName()),
					Message: fmt.Sprintf("%s is given twice: the one in %s is applied over the one in %s",
						Identity(m), source.Path, first.path),
				})
			}
			earlier[key] = place{source.Path, m.Object()}
		}
		r.Plain, r.origins = append(r.Plain, objects...), append(r.origins, origin{source.Path, objects})
	}
}

// onlyNamespace returns the namespace of the objects if they have only one, as after a kustomization's field namespace.
func onlyNamespace(objects []kubectl.Manifest) (only string) {
	for _, m := range objects {
		namespace := m.Object().GetNamespace()
		if only = cmp.Or(only, namespace); namespace != "" && namespace != only {
			return ""
		}
	}
	return only
}

// readFiles reads files and folders. The scenario gets the same bytes whenever it reads them again, also from a pipe.
func (r *reader) readFiles(paths []string, o Options) (all []folders.File) {
	read, kept := o.Read, map[string][]byte{}
	if read == nil {
		read = folders.Disk
	}
	r.scenario.Read = func(path string) ([]byte, error) {
		if data, ok := kept[path]; ok {
			return data, nil
		}
		return read(path)
	}
	keep := func(path string) ([]byte, error) {
		data, err := r.scenario.Read(path)
		if err == nil {
			kept[path] = data
		}
		return data, err
	}
	for _, path := range paths {
		if path == "-" && o.Stdin != nil {
			path, kept[standardInput] = standardInput, o.Stdin
		}
		found, notes, err := folders.Expand(keep, path, o.Recursive)
		r.paths, r.problems = append(r.paths, path), append(r.problems, r.unlessSetAside(err, path))
		r.scenario.AddNote(notes...)
		for _, file := range found {
			file.Data = r.Flaws.Readable(file, gitops.CheckDocument)
			all, r.files = append(all, file), append(r.files, file.Path)
		}
	}
	return all
}

// decode returns the objects of a file. explicit refuses those that name another namespace.
func (r *reader) decode(file folders.File, explicit, generated bool) []kubectl.Manifest {
	file.Data = r.roots.take(file, generated, r.scenario.Spec.AcceptInactive)
	objects, err := r.decodeReadable(file, func(part folders.File) ([]kubectl.Manifest, error) {
		return r.decodeStrictly(r.decrypted(part), explicit, generated)
	})
	r.problems = append(r.problems, err)
	return r.edited(r.adapted(r.onLargeNodes(r.withoutRefused(objects))))
}

func (r *reader) decodeStrictly(file folders.File, explicit, generated bool) ([]kubectl.Manifest, error) {
	s := r.scenario
	objects, err := kubectl.ParseManifests(file.Path, file.Data, cmp.Or(r.namespace, metav1.NamespaceDefault), explicit, kubectl.Files{
		SkipUnknownKinds: s.SkipUnknownKinds, SkipKinds: s.Spec.AcceptInactive, Resources: r.resources, Generated: generated, Noted: s.AddNote,
		Lenient: r.Chart.lenient,
		Skipped: func(file string, kind *api.ErrNotServed, raw map[string]any) {
			r.Skipped = append(r.Skipped, SkippedObject{file, kind, raw})
		},
		Assumed: func(*addons.Kind) {}, // The run installs the definitions.
		Minor:   int(versions.Parse(s.Spec.Kubernetes)),
	})
	err = r.withoutUndefined(file.Path, err)
	for i, m := range objects {
		if needsName(m) && err == nil {
			objects[i], err = r.named(m, file.Path)
		} else if meta := api.Meta(m.Object()); meta.Name == "" && err == nil {
			what := "a " + m.Resource().Kind + " has no name"
			if meta.GenerateName != "" {
				what = fmt.Sprintf("from %s: cannot use generate name with apply; give it a name, or use kubectl create in a scenario", meta.GenerateName)
			}
			err = &format.Error{File: file.Path, What: what}
		} else if err == nil && r.Flaws != nil {
			err = checkKey(m)
		}
	}
	return objects, err
}

// nodeNotes says that Nodes in manifests do not get machines.
func nodeNotes(objects []kubectl.Manifest, o Options) []reports.Note {
	if o.assumesMachines() || !slices.ContainsFunc(objects, func(m kubectl.Manifest) bool { return m.Resource() == api.Nodes }) {
		return nil
	}
	return []reports.Note{{Kind: reports.Skipped, Code: codeNodesApplied, Message: "the Nodes in the manifests get no machines; use --cluster FILE to run on these nodes"}}
}

// tooLongNotes names the definitions that kubectl's client-side apply cannot create.
func tooLongNotes(objects []kubectl.Manifest) (notes []reports.Note) {
	for _, m := range objects {
		if name := m.Object().GetName(); m.Resource() == api.CustomResourceDefinitions && m.TooLongToApply() {
			notes = append(notes, reports.Note{
				Kind: reports.Assumed, Code: codeTooLongToApply, Subject: name, Objects: Refs(m.Resource(), "", name),
				Message: fmt.Sprintf("customresourcedefinition %s is too long for kubectl apply without --server-side: "+
					"a real cluster answers metadata.annotations: Too long", name),
			})
		}
	}
	return notes
}

// NameOf returns a valid scenario name that is derived from a path.
func NameOf(path string) string {
	base := filepath.Base(path)
	name := strings.ToLower(strings.TrimSuffix(base, filepath.Ext(base)))
	name = strings.Trim(regexp.MustCompile(`[^a-z0-9]+`).ReplaceAllString(name, "-"), "-")
	if name == "" {
		return "manifests"
	}
	return name[:min(len(name), 63)]
}
