package gitops

import (
	"cmp"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
)

// RemoteSource is a version of a chart or of a git repository, as a manifest names it. Its fields are not validated.
type RemoteSource struct {
	// URL is that of a repository. Chart is empty for git, and if the URL names the chart itself.
	URL, Chart string
	// Version is a chart's version, range or digest, or a revision of git. If it is empty, it is the highest version, or HEAD.
	Version string
	IsGit   bool
	// MayBeRange says that a revision of git can be a range of tags.
	MayBeRange bool
	// IsStrict says that a range takes only tags with three numbers, as in Flux.
	IsStrict bool
	// PlainHTTP says that a registry has no TLS.
	PlainHTTP bool
}

// Downloader provides remote sources.
type Downloader interface {
	// Get returns the folder of a source, or the reason why it must not be downloaded. It gives the same answer each time.
	Get(RemoteSource) (folder, refusal string, err error)
	// Name is told of the repositories that the manifests name, even if nothing of them is needed.
	Name(RemoteSource)
}

// Withheld is a source that the Downloader has refused.
type Withheld struct {
	Address, Reason string
	// NamedBy is the source of Flux that has the address, or the zero value.
	NamedBy reports.Ref
}

// fetched is a source that the Downloader has provided.
type fetched struct{ address, folder string }

// downloads gets remote sources, and remembers their folders.
type downloads struct {
	// from may be nil.
	from     Downloader
	read     folders.Read
	warnings *warningList
	fetched  []fetched
}

// canDownload is false for an address or version with a made-up value.
func (d *downloads) canDownload(s source) bool {
	r := s.remote
	return d.from != nil && r.URL != "" && !s.isBootstrap && !strings.Contains(r.URL+r.Chart+r.Version, freetext.StandIn)
}

// download returns the files of a source, or errSkipped.
func (d *downloads) download(u *Unit, s source) (*tree, error) {
	folder, refusal, err := d.from.Get(s.remote)
	address, _, _ := strings.Cut(s.address(), "?")
	switch {
	case err != nil:
		return nil, u.aboutSource(err)
	case refusal != "":
		u.Skipped = true
		if w := (Withheld{Address: address, Reason: refusal, NamedBy: s.object}); !slices.Contains(u.Withheld, w) {
			u.Withheld = append(u.Withheld, w)
		}
		d.warnings.add(CodeSkipped, "not downloaded, and not tested ("+refusal+")", u.title())
		return nil, errSkipped
	}
	d.fetched = append(d.fetched, fetched{address: address, folder: folder})
	t := &tree{root: folder, disk: d.read, isPackage: !s.remote.IsGit}
	if s.remote.IsGit && t.find(folder, ".gitmodules") != "" {
		d.warnings.add(CodeNotFollowed, "submodules are not downloaded", address)
	}
	return t, nil
}

// title also names the unit of a Given, which has only a path.
func (u *Unit) title() string {
	if u.GetKind() == "" {
		return u.File
	}
	return u.String()
}

// aboutSource gives an error about a download the place of its unit.
func (u *Unit) aboutSource(err error) error {
	if u.GetKind() == "" {
		return &format.Error{File: u.File, What: err.Error(), Cause: err}
	}
	problem, _ := errors.AsType[*format.Error](u.Problem("spec", "%v", err)) // Problem returns no other type.
	if problem.Line == 0 && u.Place.Line > 0 {
		problem.File, problem.Line = u.Place.File, u.Place.Line
	}
	return problem
}

// placeDownloaded gives downloaded objects the place of their unit, which the user can edit.
func (d *downloads) placeDownloaded(u *Unit, objects []Object) {
	for i, o := range objects {
		has := func(one fetched) bool {
			return strings.HasPrefix(cmp.Or(o.Place.File, o.File), one.folder+string(filepath.Separator))
		}
		if slices.ContainsFunc(d.fetched, has) {
			objects[i].Place = u.Place
		}
	}
}

func (d *downloads) name(r RemoteSource) {
	if d.from != nil && !strings.Contains(r.URL, freetext.StandIn) {
		d.from.Name(r)
	}
}

// nameRepositories tells the Downloader of the addresses in an object of the tools.
func (d *downloads) nameRepositories(o Object) {
	switch o.GetKind() {
	case "GitRepository", "HelmRepository", "OCIRepository":
		d.name(repositoryOf(o))
	case Application:
		var spec applicationSpec
		_ = decode(o.Object["spec"], &spec) // Its unit reports mistakes.
		for _, s := range spec.sources() {
			d.name(s.remote())
		}
	}
}

func repositoryOf(o Object) RemoteSource {
	insecure, _, _ := unstructured.NestedBool(o.Object, "spec", "insecure")
	url := o.text("spec", "url")
	return RemoteSource{URL: url, IsGit: o.GetKind() == "GitRepository", PlainHTTP: insecure && strings.HasPrefix(url, "oci://")}
}

// fluxRemote returns what a unit needs of a source of Flux. It is the zero value if neither helm nor git can get that.
func fluxRemote(u *Unit, o Object, chart string) RemoteSource {
	r := repositoryOf(o)
	switch {
	case r.IsGit:
		r.Version, r.MayBeRange = gitRevision(o)
		r.IsStrict = r.MayBeRange
	case u.GetKind() != HelmRelease:
		return RemoteSource{}
	case o.GetKind() == "HelmRepository":
		r.Chart, r.Version = chart, u.wantedVersion
	case o.GetKind() == "OCIRepository" && artifactVersion(o) != "":
		r.Version = artifactVersion(o)
	default:
		return RemoteSource{}
	}
	return r
}

// gitRevision has the precedence and the default of GitRepositoryRef in source-controller's API.
func gitRevision(o Object) (revision string, isRange bool) {
	ref := func(field string) string { return o.text("spec", "ref", field) }
	switch {
	case ref("commit") != "" || ref("name") != "":
		return cmp.Or(ref("commit"), ref("name")), false
	case ref("semver") != "":
		return ref("semver"), true
	case ref("tag") != "":
		return "refs/tags/" + ref("tag"), false
	}
	return "refs/heads/" + cmp.Or(ref("branch"), "master"), false
}

// artifactVersion returns what an OCIRepository selects, or "" if helm cannot ask for that, as for the tag latest.
func artifactVersion(o Object) string {
	ref := func(field string) string { return o.text("spec", "ref", field) }
	tag, pinned, _ := strings.Cut(strings.ReplaceAll(ref("tag"), "_", "+"), "@")
	_, noVersion := semver.StrictNewVersion(strings.TrimPrefix(tag, "v"))
	switch {
	case ref("digest") != "" || ref("semver") != "" && ref("semverFilter") != "":
		return ref("digest")
	case noVersion != nil:
		tag = ""
	}
	return cmp.Or(ref("semver"), pinned, tag)
}

// remote is fluxRemote for Argo CD, which writes the registry of a chart without a scheme.
func (s argoSource) remote() RemoteSource {
	r := RemoteSource{URL: s.RepoURL, Chart: s.Chart, Version: s.TargetRevision}
	switch {
	case strings.HasPrefix(r.URL, "oci://") && s.Helm == nil && s.Chart == "": // It may have plain manifests.
		return RemoteSource{}
	case strings.HasPrefix(r.URL, "oci://"):
		r.Chart = ""
	case s.Chart == "":
		_, noVersion := semver.NewVersion(r.Version)
		r.IsGit, r.MayBeRange = true, noVersion != nil
	case !strings.Contains(r.URL, "://"):
		r.URL = "oci://" + r.URL
	}
	return r
}
