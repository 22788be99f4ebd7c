package built

import (
	"context"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/internal/hosting/traceback"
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

func installedGo(t *testing.T) *toolchain {
	t.Helper()
	g, err := findGo(t.Context(), "", t.TempDir())
	must(t, err)
	return g
}

func TestWhatCannotBeBuiltIsRefused(t *testing.T) {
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
	g := &toolchain{GOOS: "linux", GOARCH: "arm64", GOVERSION: "go1.26.1 X:nodwarf5"}
	must(t, g.check("linux", "arm64"))
	wantError(t, g.check("darwin", "arm64"), "need Linux")
	wantError(t, g.check("linux", "s390x"), "need Linux")
	for _, g.GOVERSION = range []string{"go1.25.3", "go1.99rc1", "devel", ""} {
		wantError(t, g.check("linux", "arm64"), "is not supported: install go1.26")
	}
}

func TestGOFLAGSAreMerged(t *testing.T) {
	const goflags = `-mod=mod -race=false '-ldflags=-X a.b=c'`
	for given, want := range map[string]string{"-v": "-w -X a.b=c -B", "--ldflags=all=-X d.e=f": "-w -X d.e=f -B"} {
		flags, err := buildFlags(goflags, []string{given})
		if must(t, err); !strings.Contains(flags[len(flags)-1], want) || !slices.Contains(flags, "-mod=readonly") {
			t.Errorf("%s: %q", given, flags)
		}
	}
	_, err := buildFlags("-overlay=x.json", nil)
	wantError(t, err, "GOFLAGS: -overlay")
}

func TestTheGuestImportsOnlyTheStandardLibrary(t *testing.T) {
	g := installedGo(t)
	files, err := overlayFiles(g.GOROOT, g.language(), t.TempDir())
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
