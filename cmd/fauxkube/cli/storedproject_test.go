package cli

import (
	"bytes"
	"regexp"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/scenarios/drill/project"
)

func checkStoredProjectFiles(t *testing.T, s programFolder) {
	for _, name := range []string{"fauxkube.yaml", "init-project.yaml"} {
		p, err := project.Read(s.path(name), project.NewBoundary(s.folder))
		if err != nil {
			t.Fatal(err)
		}
		stored, err := yaml.YAMLToJSON(read(t, s.path(name)))
		if err != nil {
			t.Fatal(err)
		}
		// init writes an empty list for the user to fill. Encoding leaves it out.
		wantStoredValues(t, bytes.Replace(stored, []byte(`{"except":[]}`), []byte("{}"), 1), p)
		if want := bytes.Contains(stored, []byte(`"discover":`)); (p.Discover != nil) != want {
			t.Errorf("%s: discover is %v", name, p.Discover)
		}
	}
}

// A later build adds to the stored stubs, and keeps their text. The drill of the project shows that they satisfy the manifests.
func checkStoredStubs(t *testing.T, s programFolder) {
	stored := read(t, s.path("project/stubs.yaml"))
	s.write(t, "stubs.yaml", stored)
	s.write(t, "needy.yaml", read(t, s.path("project/app.yaml")))
	s.replace(t, "needy.yaml", "name: database", "name: cache")
	s.expect(t, statusFailed, "run -f needy.yaml --nodes 1 --stubs stubs.yaml")
	added, kept := bytes.CutPrefix(read(t, s.path("stubs.yaml")), stored)
	if !kept || bytes.Count(added, []byte("\nkind: ")) != 1 || !bytes.Contains(added, []byte("name: cache")) {
		t.Errorf("want only a further stub for cache:\n%s", added)
	}
}

// One target fails, one is unchanged, and one is refused. If the fingerprint changed, GitHub would open the alert a second time.
func checkStoredProjectDrill(t *testing.T, s programFolder) {
	s.folder = s.path("project")
	s.write(t, "broken.yaml", []byte("{")) // Only a target that the change breaks is refused.
	s.replace(t, "fauxkube.yaml", "files: stubs.yaml", "files: broken.yaml")
	const line = "drill --from ../old --no-fixes --sarif new.sarif --json"
	storedOutput{file: "drill.json", line: line, status: statusBadInput}.check(t, s)
	fingerprint := regexp.MustCompile(`"fauxkube/v1": "[^"]+"`).Find(read(t, s.path("drill.sarif")))
	if now := read(t, s.path("new.sarif")); fingerprint == nil || !bytes.Contains(now, fingerprint) {
		t.Errorf("no result has the fingerprint %s:\n%s", fingerprint, now)
	}
}
