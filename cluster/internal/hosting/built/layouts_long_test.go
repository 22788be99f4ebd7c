//go:build long && linux

package built

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"testing"
)

func TestEachLayoutBuildsAndStaysUnchanged(t *testing.T) {
	const (
		module  = "module example.com/operator\ngo 1.26\n"
		alone   = "package main\nfunc main() { println(7) }\n"
		user    = "package main\nimport \"example.com/lib\"\nfunc main() { println(lib.N) }\n"
		library = "package lib\nconst N = 7\n"
	)
	t.Run("one file", func(t *testing.T) {
		must(t, buildAndRun(t, "./cmd/main.go", map[string]string{"go.mod": module, "cmd/main.go": alone, "cmd/other.go": alone}))
	})
	t.Run("vendor folder", func(t *testing.T) {
		must(t, buildAndRun(t, ".", map[string]string{
			"go.mod": module + "require example.com/lib v1.0.0\n", "main.go": user, "vendor/example.com/lib/lib.go": library,
			"vendor/modules.txt": "# example.com/lib v1.0.0\n## explicit; go 1.26\nexample.com/lib\n",
		}))
	})
	t.Run("workspace", func(t *testing.T) {
		must(t, buildAndRun(t, "example.com/operator", map[string]string{
			"go.work": "go 1.26\nuse ./a\nuse ./b\n", "a/go.mod": module, "a/main.go": user, "b/go.mod": "module example.com/lib\ngo 1.26\n", "b/lib.go": library,
		}))
	})
	t.Run("toolchain in the module cache", func(t *testing.T) {
		cache := t.TempDir()
		must(t, os.Symlink(installedGo(t).GOROOT, filepath.Join(cache, "toolchain")))
		t.Setenv("GOMODCACHE", cache)
		t.Setenv("GOROOT", filepath.Join(cache, "toolchain"))
		must(t, buildAndRun(t, ".", map[string]string{"go.mod": module, "main.go": alone}))
	})
	t.Run("compile error", func(t *testing.T) {
		wantError(t, buildAndRun(t, ".", map[string]string{"go.mod": module, "main.go": alone + "var _ = missing\n"}), "main.go:3:9: undefined: missing")
	})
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
	if err := Build(t.Context(), r); err != nil {
		return err
	}
	must(t, Check(r.Output))
	if outcome, printed := program(r.Output).run(t, "", nil); outcome != "exit 0" || printed != "7\n" {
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
