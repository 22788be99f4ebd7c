package outfile

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
)

const older = "## held: an earlier command\n"

// inNewFolder changes to a folder with a file, and returns other paths of that file.
func inNewFolder(t *testing.T) (spellings []string) {
	here := t.TempDir()
	t.Chdir(here)
	must(t, errors.Join(
		os.MkdirAll("a/b", 0o700), os.WriteFile("a/file", []byte(older), 0o600),
		os.Symlink("a/file", "soft"), os.Link("a/file", "hard"), os.Symlink("a/b", "deep"), os.Symlink("../file", "a/b/up"),
	))
	return []string{"a/file", "./a//file", filepath.Join(here, "a/file"), "soft", "hard", "deep/../file", "deep/up"}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantText(t *testing.T, path, want string) {
	t.Helper()
	data, err := os.ReadFile(path)
	if string(data) != want {
		t.Errorf("%s has %q (%v), want %q", path, data, err, want)
	}
}

func resultAt(path string) Output { return Output{Flag: "--markdown", Path: path, Writes: Markdown} }

func TestAFileThatIsReadIsKeptUnderEveryName(t *testing.T) {
	for _, path := range inNewFolder(t) {
		var early, late Set
		must(t, early.Read("a/file"))
		if early.Claim(resultAt(path)) == nil {
			t.Errorf("%s can be claimed after it was read", path)
		}
		file, err := late.Open(resultAt(path))
		must(t, err)
		if late.Read("a/file") == nil || late.LateRefusal() == nil || file.Commit() == nil {
			t.Errorf("%s can be read and then replaced", path)
		}
		early.Expire()
		late.Expire()
		wantText(t, path, older)
	}
}

func TestTwoOutputsCannotShareAFileThatIsNew(t *testing.T) {
	spellings := inNewFolder(t)
	must(t, os.Remove("a/file"))
	for _, path := range spellings {
		var s Set
		must(t, s.Claim(Output{Flag: "--junit", Path: "a/file", Writes: JUnit}))
		if refused := s.Claim(resultAt(path)) != nil; refused == (path == "hard") {
			t.Errorf("%s is refused: %v", path, refused)
		}
	}
}

func TestAnInputThatAppearsDuringTheCommandIsKept(t *testing.T) {
	inNewFolder(t)
	file, err := new(Set).Open(resultAt("new"))
	must(t, err)
	must(t, os.WriteFile("new", []byte(configMap), 0o600))
	if file.Commit() == nil {
		t.Error("the output is not refused")
	}
	wantText(t, "new", configMap)
}

func TestExpireRemovesOnlyWhatIsOlder(t *testing.T) {
	inNewFolder(t)
	var s Set
	file, err := s.Open(resultAt("soft"))
	must(t, err)
	s.Expire()
	wantText(t, "a/file", "")
	_, err = file.Write([]byte("new"))
	must(t, errors.Join(err, file.Commit()))
	s.Expire()
	wantText(t, "a/file", "new")
}

func TestOnlyOwnFilesAreHiddenInFolders(t *testing.T) {
	inNewFolder(t)
	must(t, errors.Join(os.WriteFile("a/result", []byte(older), 0o600), os.WriteFile("a/file", []byte("notes\n"), 0o600)))
	var s Set
	must(t, s.Claim(resultAt("a/result")))
	if s.Claim(resultAt("a/file")) == nil {
		t.Error("notes can be claimed")
	}
	hidden := map[string]bool{"a/result": true, "a/.result.12": true, "a/.result.yaml": false, "a/file": false, "result": false}
	for path, want := range hidden {
		if s.IsOutput(path) != want {
			t.Errorf("%s is hidden: %v", path, !want)
		}
	}
}

func TestNoOlderVerdictStaysIfAResultCannotBeWritten(t *testing.T) {
	inNewFolder(t)
	for name, text := range map[string]string{"first": older, "second": "<testsuites>", "a/file": "FKTRACE"} {
		must(t, os.WriteFile(name, []byte(text), 0o600))
	}
	var s Set
	must(t, s.Claim(Output{Flag: "--junit", Path: "second", Writes: JUnit}))
	must(t, s.Claim(Output{Flag: "--trace", Path: "a/file", Writes: Trace}))
	file, err := s.Open(resultAt("first"))
	must(t, err)
	err = file.Fill(func(w io.Writer) error {
		_, _ = io.WriteString(w, "## fai")
		return io.ErrShortWrite
	})
	if !errors.Is(err, io.ErrShortWrite) {
		t.Errorf("got %v", err)
	}
	wantText(t, "first", "")
	wantText(t, "second", "")
	wantText(t, "a/file", "FKTRACE")
}

func TestAnOutputHasNoFileUntilItIsWritten(t *testing.T) {
	t.Chdir(t.TempDir())
	file, err := new(Set).Open(resultAt("new"))
	must(t, err)
	if entries, _ := os.ReadDir("."); len(entries) > 0 {
		t.Errorf("a kill would leave %v", entries)
	}
	must(t, file.Commit())
	if entries, _ := os.ReadDir("."); len(entries) != 1 || entries[0].Name() != "new" {
		t.Errorf("an empty output leaves %v", entries)
	}
}
