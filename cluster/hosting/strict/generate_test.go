package strict

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// After a change of the edits, also run the tests with the tag long, with each supported version of Go.
func TestEveryPlaceIsFoundInThisVersionOfGo(t *testing.T) {
	source := filepath.Join(goRoot(t), "src")
	files, err := strictFiles(source, "VARIABLE")
	must(t, err)
	own, err := editsFor(source)
	must(t, err)
	for _, e := range slices.Concat(own, programEdits) {
		name, text := e.file, files[e.file]
		original, err := os.ReadFile(filepath.Join(source, name))
		if err != nil || text == string(original) || strings.Count(text, "\n") != strings.Count(string(original), "\n") {
			t.Errorf("%s is unchanged, or has other line numbers: %v", name, err)
		}
	}
}

func TestChangedSourcesAreRefused(t *testing.T) {
	err := generateFrom(t, "const Version = 27\n")
	if place := new(PlaceError); !errors.As(err, &place) || place.Function != "schedinit" || place.Found != 0 {
		t.Errorf("error: %v", err)
	}
}

func TestALaterVersionOfGoIsRefused(t *testing.T) {
	err := generateFrom(t, "const Version = 99\n")
	if !errors.Is(err, errors.ErrUnsupported) || !strings.HasPrefix(err.Error(), "go1.99 is not supported: install go1.27") {
		t.Errorf("error: %v", err)
	}
}

// generateFrom returns the error of ProgramFiles for sources in which the first place is missing.
func generateFrom(t *testing.T, version string) error {
	root := t.TempDir()
	const proc = "package runtime\n\nfunc schedinit() {\n}\n\nfunc other() {\n\tgoenvs()\n}\n"
	must(t, write(filepath.Join(root, "src", procFile), []byte(proc)))
	must(t, write(filepath.Join(root, "src", versionFile), []byte(version)))
	_, refusal := ProgramFiles(root, "VARIABLE")
	return refusal
}

// goRoot returns the folder of the installed Go. It skips the test if that version is not supported.
func goRoot(t *testing.T) string {
	out, err := exec.Command("go", "env", "GOROOT").Output()
	must(t, err)
	root := strings.TrimSpace(string(out))
	_, err = editsFor(filepath.Join(root, "src"))
	if errors.Is(err, errors.ErrUnsupported) {
		t.Skip(err)
	}
	return root
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
