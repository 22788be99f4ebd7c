package manifests

import (
	"bytes"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	references "github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// platform is what exists before the manifests are applied: the user's stubs, and what skipped sources are assumed to create.
type platform struct {
	// earlyNamespaces is Allowances.EarlyNamespaces.
	earlyNamespaces []string
	// Objects do not include the Nodes.
	Objects []kubectl.Manifest
	nodes   []*corev1.Node
	// values are the documents from which Flux may take variables and values.
	values []folders.File
}

// takeStubs moves the stubs from the files to the platform. It leaves out the files that have nothing else.
func (r *reader) takeStubs(files []folders.File) (rest []folders.File) {
	var stubs []folders.File
	for _, file := range files {
		own, others := SplitStubs(file)
		if stubs = append(stubs, own...); len(own) == 0 || len(stream.Split(others.Data)) > 0 {
			rest = append(rest, others)
		}
	}
	if len(stubs) == 0 {
		return files
	}
	r.rewritten, r.files = true, nil
	for _, file := range rest {
		r.files = append(r.files, file.Path)
	}
	r.paths = slices.DeleteFunc(r.paths, func(path string) bool {
		return !slices.ContainsFunc(r.files, func(file string) bool { return isBelow(file, path) })
	})
	r.decodeStubs(stubs)
	return rest
}

// SplitStubs returns a file for each stub, and the file without them. All documents keep their line numbers.
func SplitStubs(file folders.File) (stubs []folders.File, others folders.File) {
	text := format.Text(file.Data)
	if !bytes.Contains(text, []byte(references.StubAnnotation)) {
		return nil, file
	}
	lines, newline := bytes.SplitAfter(text, []byte("\n")), []byte("\n")
	for _, d := range stream.Split(text) {
		var head metav1.PartialObjectMetadata
		if yaml.Unmarshal(d.Text, &head) != nil || head.Annotations[references.StubAnnotation] != "true" || d.Rejected != "" {
			continue // Decoding the file reports what is wrong.
		}
		stubs = append(stubs, folders.File{Path: file.Path, Data: append(bytes.Repeat(newline, d.Line-1), d.Text...)})
		for i := range bytes.Count(bytes.TrimSuffix(d.Text, newline), newline) + 1 {
			lines[min(d.Line-1+i, len(lines)-1)] = newline
		}
	}
	if len(stubs) == 0 {
		return nil, file
	}
	return stubs, folders.File{Path: file.Path, Data: bytes.Join(lines, nil)}
}

// decodeStubs decodes files with one stub each. They may be in any namespace, whatever -n says.
func (r *reader) decodeStubs(files []folders.File) {
	defer func(t *roots) { r.roots = t }(r.roots)
	r.roots = nil
	for _, file := range files {
		kubectl.ExpectDefinitions(file.Data, r.resources)
		r.scenario.Source = append(r.scenario.Source, bytes.TrimSpace(file.Data)...)
	}
	p := &r.Platform
	for _, file := range files {
		for _, m := range r.decode(file, false, false) {
			p.Objects = slices.DeleteFunc(p.Objects, func(earlier kubectl.Manifest) bool { return Identity(earlier) == Identity(m) })
			p.Objects = append(p.Objects, m)
			if hasValues(m.Object()) {
				p.values = append(p.values, file)
			}
		}
	}
}

// hasValues reports whether an object is a ConfigMap, or a Secret that the user has filled in. Another Secret counts as unknown.
func hasValues(o api.Object) bool {
	s, isSecret := o.(*corev1.Secret)
	if !isSecret {
		return api.ResourceOf(o) == api.ConfigMaps
	}
	return slices.ContainsFunc(api.SortedKeys(s.Data), func(key string) bool { return len(s.Data[key]) > 0 }) ||
		slices.ContainsFunc(api.SortedKeys(s.StringData), func(key string) bool { return s.StringData[key] != "" })
}

// sortStubs drops the stubs of objects that the manifests or the cluster have, and moves the Nodes to Platform.nodes. The stub of
// a namespace is kept even if the manifests have it, because they may create it too late.
func (in *Version) sortStubs(s *format.Scenario, c *Cluster) {
	p, given := &in.Platform, RefSet(in.All())
	var kept []kubectl.Manifest
	var used, unused []string
	for _, m := range p.Objects {
		if ref := RefOf(m.Object()); given[ref] && m.Resource() != api.Namespaces || c.Object(ref) != nil {
			unused = append(unused, Identity(m))
			continue
		}
		used = append(used, Identity(m))
		if n, isNode := m.Object().(*corev1.Node); isNode {
			p.nodes = append(p.nodes, n)
		} else {
			kept = append(kept, m)
		}
	}
	p.Objects = kept
	note := func(text string, names []string) {
		if len(names) > 0 {
			s.AddNote(reports.Note{Kind: reports.Assumed, Code: codeStubs, Subject: text, Message: text + ": " + format.Abridge(names)})
		}
	}
	note("stubs that exist first, and are not judged", used)
	note("stubs that are left out, because the manifests or the cluster have the object", unused)
}

// WithPlatform returns all objects after those of the platform. Namespaces that the platform needs come first, also those of the manifests.
func (in *Version) WithPlatform() []kubectl.Manifest {
	return slices.Concat(in.platformNamespaces(), in.Platform.Objects, in.All())
}

// platformNamespaces returns the namespaces that are stubs, and those of the manifests that have stubs in them. The version of
// the manifests wins, because it has the marks of its owner.
func (in *Version) platformNamespaces() (all []kubectl.Manifest) {
	wanted := map[string]bool{}
	for _, name := range in.Platform.earlyNamespaces {
		wanted[name] = true
	}
	for _, m := range in.Platform.Objects {
		wanted[m.Object().GetNamespace()] = true
		if m.Resource() == api.Namespaces {
			wanted[m.Object().GetName()] = true
		}
	}
	for _, m := range slices.Concat(in.All(), in.Platform.Objects) {
		if name := m.Object().GetName(); m.Resource() == api.Namespaces && wanted[name] {
			all, wanted[name] = append(all, m), false
		}
	}
	return all
}

// addPlatform adds the steps that create the platform. The namespaces that addNamespaces creates must exist.
func (in *Version) addPlatform(s *format.Scenario, run Runner) error {
	i := &Installer{Scenario: s, Run: run, created: map[string]bool{}}
	var namespaces []kubectl.Manifest
	var names []string
	for _, m := range in.platformNamespaces() {
		if !run.exists(RefOf(m.Object())) {
			namespaces, names = append(namespaces, m), append(names, m.Object().GetName())
		}
	}
	if i.add("namespaces of stubs", namespaces, "apply -f -"); len(names) > 0 {
		s.Spec.Steps = append(s.Spec.Steps, format.Step{
			Name: "accounts of stubs", Do: run.Wait(accounts(names)), Within: format.Duration(time.Minute),
		})
	}
	definitions, objects := splitDefinitions(InKindOrder(in.Platform.Objects))
	definitions = append(definitions, in.platformDefinitions()...)
	i.add("definitions of stubs", definitions, applyForced, i.awaitDefinitions(definitions))
	objects = slices.DeleteFunc(objects, func(m kubectl.Manifest) bool { return m.Resource() == api.Namespaces })
	i.write(format.Step{Name: "stubs", Do: run.Kubectl("apply -f -"), MayFail: true}, objects) // Without one, its users fail.
	return i.err
}

// platformDefinitions returns the definitions of the manifests that stubs need.
func (in *Version) platformDefinitions() []kubectl.Manifest {
	definitions, _ := splitDefinitions(in.All())
	return slices.DeleteFunc(definitions, func(d kubectl.Manifest) bool {
		isOfKind := func(m kubectl.Manifest) bool { return definitionName(m) == d.Object().GetName() }
		return !slices.ContainsFunc(in.Platform.Objects, isOfKind)
	})
}
