package kustomize

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

func TestEditsOnlyLocalObjects(t *testing.T) {
	const local, remote = "resources: [a.yaml]", `resources: ["https://git.example.com/base.git"]`
	for _, c := range []struct {
		name, old, present, inner string
		want                      bool
	}{
		{name: "files", old: local, present: local, want: true},
		{name: "local base", old: local, present: "resources: [inner]", inner: "resources: [../a.yaml]", want: true},
		{name: "remote base", old: remote, present: remote},
		{name: "dropped remote base", old: remote, present: local},
		{name: "remote base below", old: local, present: "bases: [inner]", inner: remote},
		{name: "chart of a component", old: local, present: "components: [inner]", inner: "helmCharts: [{name: db}]"},
		{name: "component", old: "kind: Component", present: "kind: Component"},
		{name: "cycle", old: local, present: "resources: [inner]", inner: "resources: [..]"},
	} {
		folder := t.TempDir()
		if err := os.Mkdir(filepath.Join(folder, "inner"), 0o700); err != nil {
			t.Fatal(err)
		}
		for name, text := range map[string]string{"a.yaml": "", "kustomization.yaml": c.present, "inner/kustomization.yaml": c.inner} {
			if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if got := EditsOnlyLocalObjects(folders.Disk, filepath.Join(folder, "kustomization.yaml"), []byte(c.old)); got != c.want {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}
