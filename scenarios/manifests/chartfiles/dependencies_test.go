package chartfiles

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

func chartWith(t *testing.T, head, values, template string) *Chart {
	t.Helper()
	folder := t.TempDir()
	if err := os.Mkdir(filepath.Join(folder, "templates"), 0o700); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"Chart.yaml": head, "values.yaml": values, "templates/a.yaml": template} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return Open(folders.Disk, folder)
}

func TestEditsThatNoDependencyGets(t *testing.T) {
	const head = "version: 1\ndependencies: [{name: postgresql, alias: db, version: 1, condition: storage.local}]"
	const values = "size: &size 1\nreplicas: 1\ndb: {size: *size}\nglobal: {zone: a}\nstorage: {local: true}\n"
	chart := chartWith(t, head, values, "")
	for old, present := range map[string]string{"replicas: 1": "", "&size 1": "&size 2", "zone: a": "zone: b", "true": "false"} {
		want := present == ""
		if got := chart.KeepsValuesOfDependencies([]byte(values), []byte(strings.Replace(values, old, present, 1))); got != want {
			t.Errorf("%q to %q: got %v, want %v", old, present, got, want)
		}
	}
	if !KeepsDependencies([]byte(head), []byte(strings.Replace(head, "version: 1\n", "version: 2\n", 1))) {
		t.Error("the chart's own version counts as a dependency")
	}
	if KeepsDependencies([]byte(head), []byte(strings.Replace(head, "version: 1,", "version: 2,", 1))) {
		t.Error("the version of a dependency does not count")
	}
}
