package built

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/hosting/traceback"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got the error %v, want one with %q", err, text)
	}
}

// installedGo skips the test if the version of Go is not supported.
func installedGo(t *testing.T) *toolchain {
	t.Helper()
	g, err := findGo(t.Context(), "", t.TempDir())
	if errors.Is(err, errors.ErrUnsupported) {
		t.Skip(err)
	}
	must(t, err)
	return g
}

func TestWhatCannotBeBuiltIsRefused(t *testing.T) {
	installedGo(t)
	for _, c := range []struct{ arguments, variable, want string }{
		{"./work", "", "is package work"},
		{"./...", "", "names 2 packages"},
		{"./missing", "", "not found"},
		{". -race", "", "-race cannot be used"},
		{". -unknown", "", "not defined: -unknown"},
		{".", "GOFLAGS=-race", "GOFLAGS: -race"},
		{".", "GOOS=darwin", "set GOOS=linux"},
		{".", "GOARCH=386", "linux/386"},
		{".", "PATH=", "there is no go"},
	} {
		t.Run(c.arguments+" "+c.variable, func(t *testing.T) {
			if name, value, ok := strings.Cut(c.variable, "="); ok {
				t.Setenv(name, value)
			}
			words := strings.Fields(c.arguments)
			wantError(t, Build(t.Context(), Request{Folder: "testdata/program", Package: words[0], Flags: words[1:], Output: filepath.Join(t.TempDir(), "x")}), c.want)
		})
	}
	wantError(t, Build(t.Context(), Request{Folder: "testdata/program", Package: ".", Output: "work"}), "is a folder")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	wantError(t, Build(ctx, Request{Package: ".", Output: "x"}), context.Canceled.Error())
}

func TestOtherVersionsAndSystemsAreRefused(t *testing.T) {
	g := &toolchain{GOOS: "linux", GOARCH: "arm64", GOVERSION: "go1.27.1 X:nodwarf5"}
	must(t, g.check("linux", "arm64"))
	wantError(t, g.check("darwin", "arm64"), "need Linux")
	wantError(t, g.check("linux", "s390x"), "need Linux")
	for _, g.GOVERSION = range []string{"go1.27.0", "go1.27.11-X:nojsonv2"} {
		must(t, g.check("linux", "arm64"))
	}
	for _, g.GOVERSION = range []string{"go1.26.8", "go1.99rc1", "devel", ""} {
		wantError(t, g.check("linux", "arm64"), "is not supported: set GOTOOLCHAIN=go1.27.3")
	}
}

// Tests that build a program are skipped if the error is errors.ErrUnsupported.
func TestALaterGoIsRefusedWithAToolchainThatTheModuleAccepts(t *testing.T) {
	const tooNew = " asks for go1.99, so use a newer Fauxkube, or lower its go line to 1.27.3 and set GOTOOLCHAIN=go1.27.3"
	for _, c := range []struct{ module, workspace, want string }{
		{module: "module m", want: "go1.99.0 is not supported: set GOTOOLCHAIN=go1.27.3,"},
		{module: "module m\ngo 1.26.0\ntoolchain go1.99.0", want: ": set GOTOOLCHAIN=go1.27.3,"},
		{module: "module m\ngo 1.27", want: ": set GOTOOLCHAIN=go1.27.3,"},
		{module: "module m\r\ngo 1.27.12// A comment\r\n", want: ": set GOTOOLCHAIN=go1.27.12,"},
		{module: "module m\ngo 1.99", want: "go.mod" + tooNew},
		{module: "module m\ngo 1.26", workspace: "go 1.99", want: "go.work" + tooNew},
	} {
		folder := t.TempDir()
		later := toolchain{GOOS: "linux", GOARCH: runtime.GOARCH, GOVERSION: "go1.99.0", GOMOD: filepath.Join(folder, "go.mod")}
		must(t, os.WriteFile(later.GOMOD, []byte(c.module), 0o600))
		if c.workspace != "" {
			later.GOWORK = filepath.Join(folder, "go.work")
			must(t, os.WriteFile(later.GOWORK, []byte(c.workspace), 0o600))
		}
		putOnPath(t, later)
		err := Build(t.Context(), Request{Folder: folder, Package: ".", Output: "program"})
		wantError(t, err, c.want)
		if !errors.Is(err, errors.ErrUnsupported) {
			t.Errorf("%v is not errors.ErrUnsupported", err)
		}
	}
}

// putOnPath replaces the go command by one that only prints the variables of a toolchain.
func putOnPath(t *testing.T, g toolchain) {
	variables, err := json.Marshal(g)
	must(t, err)
	folder := t.TempDir()
	must(t, os.WriteFile(filepath.Join(folder, "go"), []byte("#!/bin/sh\necho '"+string(variables)+"'\n"), 0o700))
	t.Setenv("PATH", folder)
}

// The libraries of Kubernetes ask for a new version of Go soon after its release.
func TestAModuleMayAskForTheInstalledGo(t *testing.T) {
	g := installedGo(t)
	t.Setenv("GOTOOLCHAIN", "local")
	module := fmt.Sprintf("module example.com/operator\ngo %s.0\ntoolchain %s.1\n", g.language()[len("go"):], g.language())
	must(t, buildAndRun(t, ".", map[string]string{"go.mod": module, "main.go": "package main\nfunc main() { println(7) }\n"}))
}

func TestGOFLAGSAreMerged(t *testing.T) {
	const goflags = `-mod=mod -race=false '-ldflags=-X a.b=c'`
	for given, want := range map[string]string{"-v": "-w -X a.b=c -B", "--ldflags=all=-X d.e=f": "-w -X d.e=f -B"} {
		flags, err := buildFlags(goflags, []string{given}, false)
		if must(t, err); !strings.Contains(flags[len(flags)-1], want) || !slices.Contains(flags, "-mod=readonly") {
			t.Errorf("%s: %q", given, flags)
		}
	}
	_, err := buildFlags("-overlay=x.json", nil, false)
	wantError(t, err, "GOFLAGS: -overlay")
}

func TestTheGuestImportsOnlyTheStandardLibrary(t *testing.T) {
	g := installedGo(t)
	files, err := overlayFiles(g.GOROOT, t.TempDir(), false)
	must(t, err)
	added := map[string]bool{}
	for name := range files {
		added[filepath.Dir(name)] = true
	}
	exists := func(path string) bool {
		path = filepath.Join(g.GOROOT, "src", path)
		_, err := os.Stat(path)
		return err == nil || added[path]
	}
	for name, text := range files {
		if !strings.HasSuffix(name, ".go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.ImportsOnly)
		must(t, err)
		for _, i := range file.Imports {
			if path := strings.Trim(i.Path.Value, `"`); !exists(path) && !exists("vendor/"+path) {
				t.Errorf("%s imports %s, which a standard package cannot", name, path)
			}
		}
	}
}

func TestTrimmedPathsTellWhoseCodeItIs(t *testing.T) {
	origins := map[string]traceback.Origin{"operator": traceback.Own, "example.com/operator": traceback.Own, "k8s.io/client-go@v0.20.2": traceback.Library}
	folders, err := os.ReadDir(filepath.Join(installedGo(t).GOROOT, "src"))
	must(t, err)
	for _, f := range folders {
		if f.IsDir() && f.Name() != "cmd" && f.Name() != "testdata" {
			origins[f.Name()] = traceback.Standard
		}
	}
	for folder, want := range origins {
		if got := (traceback.Frame{Function: "x.F", File: folder + "/x/x.go"}).Origin(); got != want {
			t.Errorf("%s has the origin %d, want %d", folder, got, want)
		}
	}
}

// buildAlone is Build while the tests of package child do not build. With an empty cache, both would compile the standard library.
func buildAlone(t *testing.T, r Request) error {
	t.Helper()
	lock, err := os.Open(".")
	must(t, err)
	defer lock.Close()
	_ = syscall.Flock(int(lock.Fd()), syscall.LOCK_EX) // The lock only saves time.
	return Build(t.Context(), r)
}

// buildAndRun returns the error of the build.
func buildAndRun(t *testing.T, main string, files map[string]string) error {
	t.Helper()
	r := Request{Folder: t.TempDir(), Package: main, Output: filepath.Join(t.TempDir(), "program")}
	for name, text := range files {
		path := filepath.Join(r.Folder, name)
		must(t, os.MkdirAll(filepath.Dir(path), 0o700))
		must(t, os.WriteFile(path, []byte(text), 0o600))
	}
	if err := buildAlone(t, r); err != nil {
		return err
	}
	must(t, Check(r.Output))
	outcome, printed := program(r.Output).run(t, "", nil)
	if outcome != "exit 0" || printed != "7\n" {
		t.Errorf("%s: %s", outcome, printed)
	}
	after := map[string]string{}
	must(t, fs.WalkDir(os.DirFS(r.Folder), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := os.ReadFile(filepath.Join(r.Folder, name))
		after[name] = string(data)
		return err
	}))
	if !maps.Equal(files, after) {
		t.Errorf("the module has changed: %q", after)
	}
	return nil
}
