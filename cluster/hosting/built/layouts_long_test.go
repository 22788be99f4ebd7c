//go:build long && linux

package built

import (
	"archive/zip"
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestEachLayoutBuildsAndStaysUnchanged(t *testing.T) {
	installedGo(t)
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
	t.Run("required module", func(t *testing.T) {
		publish(t, "example.com/other", map[string]string{
			"go.mod": "module example.com/other\ngo 1.26\n", "internal/lib/lib.go": library,
			"cmd/main.go": strings.Replace(user, "example.com/lib", "example.com/other/internal/lib", 1),
		})
		files := map[string]string{"go.mod": module + "require example.com/other v1.0.0\n", "go.sum": sumsOf(t, "example.com/other")}
		must(t, buildAndRun(t, "example.com/other/cmd", files))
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

// publish makes v1.0.0 of a module the only one that the go command can download. It gets an empty module cache.
func publish(t *testing.T, module string, files map[string]string) {
	t.Helper()
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	for name, text := range files {
		file, err := w.Create(module + "@v1.0.0/" + name)
		must(t, err)
		_, err = file.Write([]byte(text))
		must(t, err)
	}
	must(t, w.Close())
	proxy := t.TempDir()
	versions := filepath.Join(proxy, module, "@v")
	must(t, os.MkdirAll(versions, 0o700))
	for ending, text := range map[string]string{"zip": archive.String(), "mod": files["go.mod"], "info": `{"Version": "v1.0.0"}`} {
		must(t, os.WriteFile(filepath.Join(versions, "v1.0.0."+ending), []byte(text), 0o600))
	}
	t.Setenv("GOPROXY", "file://"+proxy)
	t.Setenv("GOSUMDB", "off")
	t.Setenv("GOMODCACHE", t.TempDir())
	t.Setenv("GOFLAGS", "-modcacherw")
}

// sumsOf returns the lines of go.sum for v1.0.0 of a module.
func sumsOf(t *testing.T, module string) string {
	t.Helper()
	get := exec.CommandContext(t.Context(), "go", "get", module+"@v1.0.0")
	get.Dir = t.TempDir()
	must(t, os.WriteFile(filepath.Join(get.Dir, "go.mod"), []byte("module sums\n"), 0o600))
	must(t, get.Run())
	sums, err := os.ReadFile(filepath.Join(get.Dir, "go.sum"))
	must(t, err)
	return string(sums)
}
