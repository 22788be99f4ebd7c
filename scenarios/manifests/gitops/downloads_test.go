package gitops

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// fakeDownloader answers with one folder, and writes down the questions.
type fakeDownloader struct {
	strings.Builder
	folder string
}

func (d *fakeDownloader) Name(RemoteSource) {}

func (d *fakeDownloader) Get(s RemoteSource) (folder, refusal string, err error) {
	if strings.Contains(s.URL, "unknown") {
		return "", "it is unknown", nil
	}
	fmt.Fprintf(d, "<%s %s %s>", s.URL, s.Chart, s.Version)
	return d.folder, "", nil
}

func filesWithRemoteParts(t *testing.T) string {
	root, files := t.TempDir(), fstest.MapFS{}
	for _, file := range [][2]string{
		{"cache/Chart.yaml", "name: web"},
		{"cache/base/kustomization.yaml", "resources: [pod.yaml]"},
		{"cache/base/pod.yaml", pod},
		{"cache/loop/kustomization.yaml", "resources: ['https://localhost/a//loop']"},
		{"own/based/kustomization.yaml", "resources: ['git@localhost:a/b/base?ref=v1', 'https://localhost/a/b/c.yaml']\nnamePrefix: my-"},
		{"own/refused/kustomization.yaml", "resources: ['https://localhost/unknown.git']"},
		{"own/outer/kustomization.yaml", "resources: [../inflated]\nnamespace: shop"},
		{"own/inflated/kustomization.yaml", "helmCharts: [{name: web, repo: 'oci://localhost', version: 1.0.0, valuesInline: {a: b}}]"},
		{"own/parent/Chart.yaml", "name: parent\ndependencies:\n- {name: web, version: 2.x, repository: 'https://localhost'}\n" +
			"- {name: db, version: 1.x, repository: 'https://localhost'}"},
		{"own/parent/Chart.lock", "dependencies: [{name: web, version: 2.1.0, repository: 'https://localhost'}]"},
		{"own/parent/charts/web/Chart.yaml", "{name: web, version: 2.0.0}"},
		{"own/parent/charts/db/Chart.yaml", "{name: db, version: 1.0.0}"},
	} {
		files[file[0]] = &fstest.MapFile{Data: []byte(file[1])}
	}
	if err := os.CopyFS(root, files); err != nil {
		t.Fatal(err)
	}
	return root
}

func downloadTranscript(t *testing.T, root, text string) string {
	given, err := Parse(folders.File{Path: filepath.Join(root, "own", "in.yaml"), Data: []byte(text)}, false)
	if err != nil {
		t.Fatal(err)
	}
	d := &fakeDownloader{folder: filepath.Join(root, "cache")}
	e := Environment{Read: folders.Disk, Exists: func(reports.Ref) bool { return false }, Note: func(...reports.Note) {}}
	e.Options = Options{Downloader: d, Skip: []string{Remote, "localhost/skipped"}, Sources: map[string]string{"own": root + "/own"}}
	e.Render = func(c Chart) ([]byte, error) {
		fmt.Fprintf(d, " in %s with %s", c.Namespace, c.Values)
		return []byte(pod), nil
	}
	units, err := Follow(given, e)
	for _, u := range units {
		for _, o := range u.Objects {
			fmt.Fprintf(d, " %s of %s", o.GetName(), filepath.Base(o.Place.File))
		}
		if u.Skipped {
			fmt.Fprint(d, " skipped", u.Withheld)
		}
	}
	return fmt.Sprint(d.String(), " ", err)
}

func TestEachUnitGetsTheVersionThatItAsksFor(t *testing.T) {
	root := filesWithRemoteParts(t)
	source := func(kind, spec string) string { return document("source.toolkit.fluxcd.io", kind, spec) }
	release := func(spec string) string { return document("helm.toolkit.fluxcd.io", HelmRelease, spec) }
	chart := func(url string) string {
		return source("HelmRepository", "url: '"+url+"'") +
			release("chart: {spec: {chart: web, version: 1.x, sourceRef: {kind: HelmRepository, name: a}}}")
	}
	artifact := func(ref string) string {
		return source("OCIRepository", "url: 'oci://localhost/web', ref: "+ref) + release("chartRef: {kind: OCIRepository, name: a}")
	}
	git := source("GitRepository", "url: 'https://localhost/a'") + flux("sourceRef: {kind: GitRepository, name: a}, path: base")
	own := func(path string) string { return argo("source: {repoURL: own, path: " + path + "}") }
	for _, c := range []struct{ given, want string }{
		{chart("https://localhost"), `^<https://localhost web 1.x>.* web of in.yaml <nil>`},
		{chart("https://localhost/skipped"), `^ skipped\[\] <nil>`},
		{chart("https://localhost/unknown"), `^ skipped.*it is unknown.* <nil>`},
		{artifact("{tag: 1.0.0, digest: 'sha256:a'}"), `^<oci://localhost/web  sha256:a>`},
		{artifact("{tag: latest}"), `^ skipped`},
		{git, `^<https://localhost/a  refs/heads/master> web of in.yaml`},
		{argo("source: {repoURL: localhost/a, chart: web, targetRevision: 2.0.0}"), `^<oci://localhost/a web 2.0.0>`},
		{argo("source: {repoURL: 'https://localhost/a', path: loop}"), `includes itself`},
		{own("based"), `^<git@localhost:a/b  v1> my-web of kustomization.yaml skipped\[\] <nil>`},
		{own("refused"), `^ skipped.*it is unknown.* <nil>`},
		{own("outer"), `^<oci://localhost web 1.0.0> in shop with .*"a":"b".* web of kustomization.yaml <nil>`},
		{own("parent"), `^<https://localhost web 2.1.0> in`},
	} {
		if got := downloadTranscript(t, root, c.given); !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("%s\nwant %s, got %s", c.given, c.want, got)
		}
	}
}
