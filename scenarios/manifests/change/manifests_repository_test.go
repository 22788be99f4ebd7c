package change_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// repository is a case with Argo CD or Flux. A folder that has rendered.yaml is a chart that prints this file.
type repository struct {
	name string
	// root is given with -f. files are those of the source, by their paths.
	root  string
	files map[string]string
	// causes has a part of the text of each cause, in order. It is empty if the run holds.
	causes []string
	// waiting names the units under the first cause, ready an expectation that holds, and note the code of a note.
	waiting, ready string
	note           reports.Code
	// refusal is a part of the error, if the repository is refused.
	refusal string
}

func application(name, spec string) string {
	return object("argoproj.io/v1alpha1", "Application", "name: "+name+", namespace: argocd", "spec: {"+spec+
		" project: default, source: {repoURL: 'https://example.com/r', path: "+name+"}, "+
		"destination: {server: 'https://kubernetes.default.svc', namespace: default}}")
}

const sourceRef = "sourceRef: {kind: GitRepository, name: flux-system, namespace: flux-system}"

func kustomization(name, spec string) string {
	return object("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "name: "+name+", namespace: default",
		"spec: {"+spec+" interval: 1m, prune: true, path: "+name+", "+sourceRef+"}")
}

func helmRelease(name, namespace, spec string) string {
	return object("helm.toolkit.fluxcd.io/v2", "HelmRelease", "name: "+name+", namespace: "+namespace,
		"spec: {"+spec+" interval: 1m, chart: {spec: {chart: "+name+", "+sourceRef+"}}}")
}

// app returns a Deployment in the namespace default. pod and container end in a comma if they are given.
func app(name, pod, container string) string {
	return object("apps/v1", "Deployment", "name: "+name+", namespace: default", "spec: {selector: {matchLabels: {app: "+name+"}}, "+
		"template: {metadata: {labels: {app: "+name+"}}, spec: {"+pod+" containers: [{"+container+" name: c, image: shop/web}]}}}")
}

// template and inCRDs return documents as helm prints them.
func template(documents ...string) string { return printed("templates", documents) }
func inCRDs(documents ...string) string   { return printed("crds", documents) }

func printed(folder string, documents []string) (text string) {
	for _, d := range documents {
		text += strings.Replace(d, "---\n", "---\n# Source: chart/"+folder+"/file.yaml\n", 1)
	}
	return text
}

func (r repository) scenario(t *testing.T) (*scenarios.Scenario, error) {
	t.Helper()
	folder := t.TempDir()
	write := func(name, text string) {
		path := filepath.Join(folder, name)
		if err := os.MkdirAll(filepath.Dir(path), fs.ModePerm); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("root.yaml", r.root)
	for name, text := range r.files {
		write(filepath.Join("source", name), text)
		if filepath.Base(name) == "rendered.yaml" {
			write(filepath.Join("source", filepath.Dir(name), "Chart.yaml"), "{apiVersion: v2, name: chart, version: 1.0.0}")
		}
	}
	source := filepath.Join(folder, "source")
	return scenarios.FromManifests([]string{filepath.Join(folder, "root.yaml")}, options{
		AcceptInactive: r.inactive(),
		GitOps: &gitops.Options{
			Sources: map[string]string{"example.com/r": source, "flux-system": source},
			Render: func(c gitops.Chart) ([]byte, error) {
				return os.ReadFile(filepath.Join(c.Path, "rendered.yaml"))
			},
		},
	})
}

func (r repository) inactive() []string {
	for _, text := range r.files {
		if strings.Contains(text, "widgets.example.com") {
			return []string{"Widget"}
		}
	}
	return nil
}

func checkRepositories(t *testing.T, all []repository) {
	for _, r := range all {
		t.Run(r.name, func(t *testing.T) {
			t.Parallel()
			s, err := r.scenario(t)
			if r.refusal != "" || err != nil {
				if err == nil || r.refusal == "" || !strings.Contains(err.Error(), r.refusal) {
					t.Fatalf("the error is %v, want %q", err, r.refusal)
				}
				return
			}
			report, err := scenarios.Run(t.Context(), s, scenarios.Options{Seed: 1, NoExperiments: true})
			if err != nil {
				t.Fatal(err)
			}
			r.compare(t, report)
		})
	}
}

func (r repository) compare(t *testing.T, report *reports.Report) {
	t.Helper()
	causes := wording.SheetFindings(report, report.Findings())
	if len(causes) != len(r.causes) {
		t.Fatalf("the causes are %+v, want %q", causes, r.causes)
	}
	waiting := ""
	for i, c := range causes {
		lines := append([]string{c.Text}, c.Chain...)
		if at := slices.IndexFunc(c.Facts, func(f sheet.Fact) bool { return f.Label == "recorded" || f.Label == "cause" }); at >= 0 {
			lines = append(lines, c.Facts[at].Text)
		}
		if !strings.Contains(strings.Join(lines, "; "), r.causes[i]) {
			t.Errorf("cause %d is %q, want one with %q", i+1, lines, r.causes[i])
		}
		for _, fact := range c.Facts {
			if i == 0 && fact.Label == "waiting for it" {
				waiting = fact.Text
			}
		}
	}
	equal(t, "waiting", waiting, r.waiting)
	isReady := func(e reports.Expectation) bool { return e.ID == r.ready && e.Verdict == reports.Held }
	if r.ready != "" && !slices.ContainsFunc(report.Expectations, isReady) {
		t.Errorf("%q has not held", r.ready)
	}
	if r.note != "" && !slices.ContainsFunc(report.AllNotes(), func(n reports.Note) bool { return n.Code == r.note }) {
		t.Errorf("no note has the code %s", r.note)
	}
}
