package released

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestOnlyNewFeaturesAreAppendedAndThenRequired(t *testing.T) {
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "1.txt"), []byte("# A comment.\nfirst\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	list, err := Read(folder)
	if err != nil {
		t.Fatal(err)
	}
	if added, err := list.Append("2.txt", []string{"second", "first", "second"}); added != 1 || err != nil {
		t.Fatalf("%d features were added, want 1: %v", added, err)
	}
	if list, err = Read(folder); err != nil {
		t.Fatal(err)
	}
	for present, want := range map[string]string{
		"first second third": "",
		"second":             "1.txt:2: released, but removed or changed: first",
		"first":              "2.txt:1: released, but removed or changed: second",
	} {
		err := list.Check(strings.Fields(present))
		if (err == nil) != (want == "") || err != nil && !strings.HasSuffix(err.Error(), want) {
			t.Errorf("with %s: got %v, want %q", present, err, want)
		}
	}
}

func TestEmptyListFails(t *testing.T) {
	list, err := Read(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if list.Check(nil) == nil {
		t.Error("an empty list passed")
	}
}
