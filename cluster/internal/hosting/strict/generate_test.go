package strict

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// If this fails with a new version of Go, compare edits.go with its sources, and run the test with the tag long.
func TestEveryPlaceIsFoundInThisVersionOfGo(t *testing.T) {
	source := filepath.Join(goRoot(t), "src")
	files, err := strictFiles(source, "VARIABLE", edits)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range edits {
		name, text := e.file, files[e.file]
		original, err := os.ReadFile(filepath.Join(source, name))
		if err != nil || text == string(original) || strings.Count(text, "\n") != strings.Count(string(original), "\n") {
			t.Errorf("%s is unchanged, or has other line numbers: %v", name, err)
		}
	}
	if Built() {
		t.Error("a program without the overlay says that it has it")
	}
}

func TestAnUnknownVersionOfGoIsRefused(t *testing.T) {
	root, folder := t.TempDir(), filepath.Join(t.TempDir(), "overlay")
	if err := write(filepath.Join(root, "src", procFile), []byte("package runtime\n\nfunc schedinit() {\n}\n\nfunc other() {\n\tgoenvs()\n}\n")); err != nil {
		t.Fatal(err)
	}
	_, err := Generate(root, "VARIABLE", folder)
	if place := new(PlaceError); !errors.As(err, &place) || place.Function != "schedinit" || place.Found != 0 {
		t.Errorf("error: %v", err)
	}
	if _, err := os.Stat(folder); err == nil {
		t.Error("a part of the overlay was written")
	}
}

func goRoot(t *testing.T) string {
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(root))
}
