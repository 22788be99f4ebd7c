package gitops

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gobwas/glob"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/folders"
)

// bootstrap is the name and namespace of the source and the Kustomization that flux bootstrap creates.
const bootstrap = "flux-system"

// canonical returns a URL without scheme, credentials and .git, so that the forms of one repository's URL are equal.
func canonical(url string) string {
	_, rest, hasScheme := strings.Cut(url, "://")
	if !hasScheme {
		rest = url
	}
	host, path, _ := strings.Cut(rest, "/")
	host = strings.TrimSuffix(host[strings.LastIndex(host, "@")+1:], ":22")
	return strings.TrimSuffix(strings.ToLower(strings.TrimRight(strings.Replace(host, ":", "/", 1)+"/"+path, "/")), ".git")
}

// source is a repository, or a chart in a repository of charts. Only Flux's have a name.
type source struct{ url, chart, name, revision string }

func (s source) address() string {
	return path.Join(cmp.Or(canonical(s.url), s.name), strings.ToLower(s.chart))
}

// open returns the files of a source, or errSkipped. A flag for a chart takes precedence over one for its repository.
func (f *follower) open(u *Unit, s source) (*tree, error) {
	for _, key := range []struct{ name, below string }{{s.address(), ""}, {canonical(s.url), s.chart}, {s.name, s.chart}} {
		is := func(given string) bool { return key.name != "" && canonical(given) == key.name }
		if slices.ContainsFunc(f.Skip, is) {
			return nil, f.skip(u)
		}
		for _, given := range slices.Sorted(maps.Keys(f.Sources)) {
			if is(given) {
				t := &tree{root: filepath.Clean(f.Sources[given]), disk: f.Read}
				root, err := t.locate(t.path(key.below))
				return &tree{root: root, disk: f.Read}, err
			}
		}
	}
	if f.Checkout != nil && s.chart == "" {
		root, remotes := f.Checkout()
		if root != "" && (s.name == bootstrap || slices.ContainsFunc(remotes, func(url string) bool { return canonical(url) == s.address() })) {
			if !slices.Contains([]string{"", "HEAD", "main", "master"}, strings.TrimPrefix(s.revision, "refs/heads/")) {
				f.warn(CodeNotFollowed, "the files of the checkout stand for the revision "+s.revision, u.String())
			}
			return &tree{root: root, disk: f.Read}, nil
		}
	}
	switch {
	case s.url == "" && s.name != bootstrap:
		return nil, missingError{u.Problem("spec", "its source %s is not in the manifests: add it, or use --source %[1]s=FOLDER or --skip-source %[1]s", s.name)}
	case slices.Contains(f.Skip, "remote"):
		return nil, f.skip(u)
	}
	f.remote[s.address()] = append(f.remote[s.address()], u.String())
	return nil, errSkipped
}

func (f *follower) remoteError() error {
	if len(f.remote) == 0 {
		return nil
	}
	lines := []string{"these sources are remote, and nothing is downloaded. Map each to a local copy with --source SOURCE=FOLDER, " +
		"or leave it out with --skip-source SOURCE (--skip-source remote leaves out all of them):"}
	for _, address := range slices.Sorted(maps.Keys(f.remote)) {
		lines = append(lines, fmt.Sprintf("  %s, for %s", address, format.Abridge(slices.Compact(f.remote[address]))))
	}
	if f.remote[bootstrap] != nil {
		lines = append(lines, bootstrap+" is usually the repository of these manifests: give its top folder.")
	}
	return errors.New(strings.Join(lines, "\n"))
}

// fluxSource opens what a sourceRef or chartRef names. chart is only used for a HelmRepository.
func (f *follower) fluxSource(u *Unit, ref Reference, chart string) (*tree, error) {
	if ref.Kind == "" || ref.Name == "" {
		return nil, u.Problem("spec", "want a sourceRef with kind and name")
	}
	ref.Namespace = cmp.Or(ref.Namespace, u.GetNamespace())
	if ref.Kind == "ExternalArtifact" {
		if t, err := f.artifact(u, ref); t != nil || err != nil {
			return t, err
		}
	}
	s := source{name: ref.Name}
	if ref.Kind == "HelmRepository" {
		s.chart = chart
	}
	o, known := f.known[ref]
	if !known {
		o = newObject("", nil)
	}
	s.url = cmp.Or(o.text("spec", "url"), path.Join(o.text("spec", "endpoint"), o.text("spec", "bucketName")))
	for _, field := range []string{"commit", "name", "semver", "tag", "branch"} {
		s.revision = cmp.Or(s.revision, o.text("spec", "ref", field))
	}
	t, err := f.open(u, s)
	if err != nil {
		return nil, err
	}
	for _, field := range []string{"include", "sparseCheckout", "suspend"} {
		if value, _, _ := unstructured.NestedFieldNoCopy(o.Object, "spec", field); value != nil && value != false {
			f.notFollowed(o, "spec."+field)
		}
	}
	if s.chart != "" {
		return t, nil
	}
	return withoutIgnored(t, o.text("spec", "ignore")), nil
}

type generatorSpec struct {
	Sources []struct {
		Reference
		Alias string
	}
	Artifacts []struct {
		Name                     string
		Revision, OriginRevision harmless
		Copy                     []copyRule
	}
}

type copyRule struct {
	From, To, Strategy string
	Exclude            []string
}

// artifact returns the files that an ArtifactGenerator puts into an artifact, or nil if none does.
func (f *follower) artifact(u *Unit, ref Reference) (*tree, error) {
	for _, key := range slices.SortedFunc(maps.Keys(f.known), func(a, b Reference) int { return strings.Compare(a.Name, b.Name) }) {
		if key.Kind != "ArtifactGenerator" || key.Namespace != ref.Namespace {
			continue
		}
		spec, err := readSpec[generatorSpec](f, f.known[key])
		if err != nil {
			return nil, err
		}
		for _, a := range spec.Artifacts {
			if a.Name == ref.Name {
				return f.assemble(u, f.known[key], spec, a.Copy, &tree{root: "artifact " + a.Name, disk: f.Read, copies: map[string]string{}})
			}
		}
	}
	return nil, nil
}

func (f *follower) assemble(u *Unit, o Object, spec generatorSpec, rules []copyRule, t *tree) (*tree, error) {
	aliases := map[string]Reference{}
	for _, s := range spec.Sources {
		aliases["@"+s.Alias] = Reference{s.Kind, cmp.Or(s.Namespace, o.GetNamespace()), s.Name}
	}
	for _, rule := range rules {
		alias, pattern, _ := strings.Cut(rule.From, "/")
		ref, ok := aliases[alias]
		if !ok || ref.Kind == "ExternalArtifact" || rule.Strategy != "" && rule.Strategy != "Overwrite" {
			return nil, o.Problem("spec.artifacts", "%s: Fauxkube copies only from a repository of spec.sources, with the strategy Overwrite", rule.From)
		}
		from, err := f.fluxSource(u, ref, "")
		if err != nil {
			return nil, err
		}
		if err := rule.copy(from, pattern, t); err != nil {
			return nil, o.Problem("spec.artifacts", "%s: %v", rule.From, err)
		}
	}
	return t, nil
}

// copy works like cp -r. FOLDER/** stands for the contents of a folder.
func (c copyRule) copy(from *tree, pattern string, to *tree) error {
	pattern, contents := strings.CutSuffix(pattern, "**")
	if strings.ContainsAny(pattern, "*?[{") {
		return errors.New("the only pattern that Fauxkube follows is FOLDER/**")
	}
	start, target := from.path(pattern), strings.TrimPrefix(c.To, "@artifact")
	_, isFolder := folders.List(from.read, start)
	_, intoFolder := folders.List(to.read, to.path(target))
	if !contents && (isFolder || intoFolder || strings.HasSuffix(target, "/")) {
		target = path.Join(target, path.Base(pattern))
	}
	add := func(name string, isFolder bool) (_ bool, err error) {
		excluded := slices.ContainsFunc(c.Exclude, func(p string) bool {
			return matches(p, name, '/') || matches(p, path.Join(pattern, name), '/') || matches(strings.TrimPrefix(p, "**/"), path.Base(path.Join(pattern, name)), '/')
		})
		if !isFolder && !excluded {
			to.copies[to.path(path.Join(target, name))], err = from.locate(filepath.Join(start, name))
		}
		return contents || !excluded, err // ** matches the files of an excluded folder by themselves.
	}
	if isFolder {
		return from.walk(start, "", add)
	}
	_, err := from.read(start)
	if err == nil {
		_, err = add("", false)
	}
	return err
}

// matches is false for a malformed pattern, as in Argo CD.
func matches(pattern, name string, separators ...rune) bool {
	g, err := glob.Compile(pattern, separators...)
	return err == nil && g.Match(name)
}
