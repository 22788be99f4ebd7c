package gitops

import (
	"cmp"
	"errors"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gobwas/glob"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
	"github.com/fauxkube/fauxkube/workloads/inputs"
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

// publicName is canonical for outputs.
func publicName(url string) string { return canonical(freetext.PublicAddress(url)) }

// source is a repository, or a chart in a repository of charts. Only Flux's have a name.
type source struct {
	url, chart, name, revision string
	// path is the folder that the unit reads.
	path string
	// isBootstrap says that this is the repository from which Flux is installed.
	isBootstrap bool
	// isPushed says that it is an OCI artifact or a bucket.
	isPushed bool
	// isBase says that kustomize fetches it, so that the checkout does not stand for it.
	isBase bool
	// remote is the zero value if it cannot be downloaded.
	remote RemoteSource
	// object is the source of Flux, or the zero value.
	object reports.Ref
}

func (s source) address() string {
	return path.Join(cmp.Or(publicName(s.url), s.name), strings.ToLower(s.chart))
}

// open returns the files of a source, or errSkipped. A flag for a chart takes precedence over one for its repository.
func (f *follower) open(u *Unit, s source) (*tree, error) {
	for _, key := range []struct{ name, below string }{{s.address(), ""}, {canonical(s.url), s.chart}, {s.name, s.chart}} {
		is := func(given string) bool { return key.name != "" && canonical(given) == key.name }
		if slices.ContainsFunc(f.Skip, is) {
			return nil, f.skip(u, s.address())
		}
		for _, given := range slices.Sorted(maps.Keys(f.Sources)) {
			if is(given) {
				t := &tree{root: filepath.Clean(f.Sources[given]), disk: f.Read}
				root, err := t.locate(t.path(key.below))
				if err != nil {
					return nil, err
				}
				return f.atRevision(u, s, root)
			}
		}
	}
	if s.chart == "" && !s.isBase {
		root, remotes := f.checkout(u)
		if root != "" && (s.isBootstrap || slices.ContainsFunc(remotes, func(url string) bool { return canonical(url) == s.address() })) {
			f.compareRevision(u, s, root)
			if s.isPushed { // Such an artifact is often made of a subfolder.
				root = cmp.Or(f.folderWith(u.root(), u.root().text("spec", "path")), root)
			}
			return f.atRevision(u, s, root)
		}
	}
	switch {
	case s.url == "" && !s.isBootstrap:
		return nil, errWaiting
	case !slices.Contains(f.Skip, Remote) && f.guess(u, s):
		return f.open(u, s)
	case f.downloads.canDownload(s):
		return f.downloads.download(u, s)
	}
	return nil, f.leaveOut(u, s.address(), true)
}

// checkout returns the root and the remotes of the git checkout from which a unit is reached.
func (f *follower) checkout(u *Unit) (root string, remotes []string) {
	switch {
	case f.CheckoutOf != nil:
		return f.CheckoutOf(u.root().File)
	case f.Checkout != nil:
		return f.Checkout()
	}
	return "", nil
}

// compareRevision warns if the checkout stands for a branch or tag that is neither the usual one nor its own.
func (f *follower) compareRevision(u *Unit, s source, root string) {
	revision := strings.TrimPrefix(s.revision, "refs/heads/")
	if f.folderOfRevision(s, root) != "" {
		return
	}
	if f.headOf(root) == "ref: refs/heads/"+revision {
		return
	}
	f.warnings.add(CodeNotFollowed, "the files of the checkout stand for the revision "+s.revision, u.String())
	u.revision = revision
	u.otherRevision = !s.isBootstrap && (u.Parent == nil || u.Parent.revision != revision)
}

// confinement is a guard of inputs that takes a refused read for the cause of a later error.
type confinement interface{ Allows(path string) error }

// headOf returns the text of a checkout's file HEAD, or "" if that cannot be read.
func (f *follower) headOf(root string) string {
	path := filepath.Join(root, ".git", "HEAD")
	if guard, isConfined := inputs.CurrentGuard().(confinement); isConfined && guard.Allows(path) != nil {
		return ""
	}
	head, _ := f.Read(path) // A linked worktree has none.
	return strings.TrimSpace(string(head))
}

// guess maps the source of a given unit to the checkout if that has the unit's folder, as it does in a fork or a mirror. This is an
// error, but it lets the same attempt find the errors behind it.
func (f *follower) guess(u *Unit, s source) bool {
	isGiven := u.Parent == nil || u.Parent.Parent == nil && u.Parent.GetKind() == applicationSet
	if !isGiven || s.chart != "" || f.Sources[s.address()] != "" {
		return false
	}
	root := f.folderWith(u, s.path)
	if root == "" {
		return false
	}
	f.Sources[s.address()] = root
	f.guessed = append(f.guessed, s.address())
	problem := u.Problem("spec", "its source %s is not known to be this checkout, which has the folder %s", s.address(), s.path)
	if s.url == "" && !s.isBootstrap {
		problem = u.Fails(missingError{problem, Reference{s.object.Kind, s.object.Namespace, s.object.Name}})
	}
	f.problems = append(f.problems, problem)
	return true
}

// folderWith returns the outermost folder that has a subfolder, from the root of the checkout down to a unit's given file, or "".
func (f *follower) folderWith(u *Unit, subfolder string) (found string) {
	root, _ := f.checkout(u)
	if root == "" || strings.Trim(subfolder, "./") == "" {
		return ""
	}
	t := &tree{root: root, disk: f.Read}
	for _, folder := range append(t.above(f.folderOf(u.root().File)), root) {
		if _, isFolder := folders.List(t.read, filepath.Join(folder, subfolder)); isFolder {
			found = folder
		}
	}
	return found
}

// fluxSource opens what a sourceRef or chartRef names. below is the chart of a HelmRepository, and otherwise a folder.
func (f *follower) fluxSource(u *Unit, field string, ref Reference, below string) (*tree, error) {
	if ref.Kind == "" || ref.Name == "" {
		return nil, u.Problem(field, "want a kind and a name")
	}
	ref.Namespace = cmp.Or(ref.Namespace, u.GetNamespace())
	if slices.Contains(f.Skip, ref.fullName()) {
		return nil, f.skip(u, ref.Name)
	}
	f.read(u, ref)
	if ref.Kind == "ExternalArtifact" {
		if t, err := f.artifact(u, ref); t != nil || err != nil {
			return t, err
		}
	}
	o, s := f.describe(u, ref, below)
	t, err := f.open(u, s)
	if errors.Is(err, errWaiting) && f.stage >= assumeOthers {
		_, hasSimilar := f.known.similar(ref)
		hasOther := hasSimilar || f.assumed[Reference{ref.Kind, ref.Namespace, bootstrap}] // Then that one is the checkout.
		switch _, known := f.known[ref]; {
		case known: // It has no URL. Its own error says so, unless another controller provides it.
			return nil, f.leaveOut(u, ref.Name, true)
		case f.adopt(u, ref) || !hasOther && f.guess(u, s):
			return f.fluxSource(u, field, ref, below)
		case f.mayBeHidden():
			return nil, f.skip(u, ref.Name)
		}
		return nil, f.missing(u, field, ref)
	}
	if ref.Kind == "HelmRepository" && s.url != "" && strings.HasPrefix(s.url, "oci://") != (o.text("spec", "type") == "oci") {
		return nil, refusedError{u.Problem(field, "%s must have the type oci if, and only if, its URL begins with oci://", ref)}
	}
	if err != nil {
		return nil, err
	}
	for _, field := range []string{"include", "sparseCheckout", "suspend"} {
		if value, _, _ := unstructured.NestedFieldNoCopy(o.Object, "spec", field); value != nil && value != false {
			f.warnings.notFollowed(o, "spec."+field)
		}
	}
	if s.chart != "" || t.isPackage {
		return t, nil
	}
	return f.withoutIgnored(t, o.text("spec", "ignore")), nil
}

// describe returns the object of a source, which is empty if it is unknown, and what it says.
func (f *follower) describe(u *Unit, ref Reference, below string) (Object, source) {
	o, known := f.known[ref]
	if !known {
		o = newObject("", nil)
	}
	s := source{name: ref.Name, path: below, isPushed: ref.Kind != "GitRepository"}
	if ref.Kind == "HelmRepository" {
		s.chart = below
	} else if ref.Name == bootstrap {
		f.assumed[ref] = f.assumed[ref] || u.Parent == nil // Flux may be installed in another namespace.
		s.isBootstrap = known || f.assumed[ref] || ref.Namespace == bootstrap
	}
	s.url = cmp.Or(o.text("spec", "url"), path.Join(o.text("spec", "endpoint"), o.text("spec", "bucketName")))
	for _, field := range []string{"commit", "name", "semver", "tag", "branch"} {
		s.revision = cmp.Or(s.revision, o.text("spec", "ref", field))
	}
	s.object = reports.Ref{Group: o.GroupVersionKind().Group, Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name}
	s.remote = fluxRemote(u, o, below)
	return o, s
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
	for _, key := range f.known.ofKind("ArtifactGenerator") {
		if key.Namespace != ref.Namespace {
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
		if !ok {
			return nil, o.Problem("spec.artifacts", "%s: spec.sources has no such alias", rule.From)
		}
		hasWildcard := strings.ContainsAny(strings.TrimSuffix(pattern, "**"), "*?[{")
		if hasWildcard || ref.Kind == "ExternalArtifact" || rule.Strategy != "" && rule.Strategy != "Overwrite" {
			return nil, f.leaveOut(u, "artifacts that are merged, nested or copied by another pattern than FOLDER/**", false)
		}
		from, err := f.fluxSource(u, "spec.sourceRef", ref, "")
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
