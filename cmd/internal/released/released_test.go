package released

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestExceptions(t *testing.T) {
	for _, c := range []struct{ name, except, present, want string }{
		{"none", "", "second", "f9a0d32.txt:1: released, but removed or changed: first"},
		{"needed", "# The reason.\nfirst", "second", ""},
		{"not needed", "first", "first second", "except.txt:1: an exception, but present: first"},
		{"of a later release", "second", "first", "8ec1a8b.txt:1: released, but removed or changed: second"},
		{"unknown", "third", "first second", "except.txt:1: only lines of f9a0d32.txt may be exceptions: third"},
	} {
		folder := t.TempDir()
		for file, text := range map[string]string{firstFile: "first\n", "8ec1a8b.txt": "second\n", exceptFile: c.except} {
			if err := os.WriteFile(filepath.Join(folder, file), []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		list, err := Read(folder)
		if err != nil {
			t.Fatal(err)
		}
		err = list.Check(Present{Features: strings.Fields(c.present)})
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.name, err, c.want)
		}
	}
}

func TestEmptyListFails(t *testing.T) {
	list, err := Read(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if list.Check(Present{}) == nil {
		t.Error("an empty list passed")
	}
}
