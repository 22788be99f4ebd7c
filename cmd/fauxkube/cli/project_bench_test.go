//go:build unix

package cli

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// BenchmarkChangedTarget changes one of ten targets that each have the example application. It compares the processor time of the
// project's drill with that of the target's own, both with an empty cache of charts.
func BenchmarkChangedTarget(b *testing.B) {
	program := buildProgram(b)
	shop, err := os.ReadFile(filepath.Join(repository, "scenarios/examples/shop.yaml"))
	if err != nil {
		b.Fatal(err)
	}
	for _, tool := range []struct{ field, file, text, manifest string }{
		{field: "kustomize", file: "kustomization.yaml", text: "resources: [shop.yaml]\n", manifest: "shop.yaml"},
		{field: "chart", file: "Chart.yaml", text: "{apiVersion: v2, name: shop, version: 1.0.0}\n", manifest: "templates/shop.yaml"},
	} {
		b.Run(tool.field, func(b *testing.B) {
			if _, err := exec.LookPath("helm"); err != nil && tool.field == "chart" {
				b.Skip(err)
			}
			b.Chdir(b.TempDir())
			text := "apiVersion: fauxkube.dev/v1alpha1\nkind: Project\ntargets:\n"
			for _, name := range strings.Split("abcdefghij", "") {
				text += fmt.Sprintf("- {name: %s, %s: %[1]s}\n", name, tool.field)
				writeBelow(b, name, tool.file, []byte(tool.text))
				writeBelow(b, name, tool.manifest, append([]byte("# "+name+"\n"), shop...)) // Equal charts would share the cache.
			}
			writeBelow(b, ".", "fauxkube.yaml", []byte(text))
			timeOf(b, "sh", "-c", "git init -q && git add . && git -c user.name=a -c user.email=a@example.com commit -qm old")
			writeBelow(b, "e", tool.manifest, bytes.Replace(shop, []byte("image: "), []byte("image: mirror/"), 1))
			compareDrills(b, program, "--"+tool.field, "e")
		})
	}
}

func compareDrills(b *testing.B, program string, target ...string) {
	var own, whole time.Duration
	for b.Loop() {
		own += timeOf(b, program, append([]string{"drill", "--from", "HEAD"}, target...)...)
		whole += timeOf(b, program, "drill", "--from", "HEAD")
	}
	ratio := whole.Seconds() / own.Seconds()
	b.ReportMetric(whole.Seconds()/float64(b.N), "cpu_s/op")
	b.ReportMetric(ratio, "times_the_target")
	if ratio > 1.5 {
		b.Errorf("the project takes %.2f times as long as its changed target, want at most 1.5", ratio)
	}
}

func writeBelow(b *testing.B, folder, name string, data []byte) {
	b.Helper()
	path := filepath.Join(folder, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		b.Fatal(err)
	}
	if err := os.WriteFile(path, data, 0o600); err != nil {
		b.Fatal(err)
	}
}

// timeOf returns the processor time of a program that succeeds, and of the programs that it runs.
func timeOf(b *testing.B, program string, args ...string) time.Duration {
	b.Helper()
	c, home := exec.Command(program, args...), b.TempDir()
	c.Env = append(os.Environ(), "GOMAXPROCS=2", "HOME="+home, "XDG_CACHE_HOME="+home)
	output, err := c.CombinedOutput()
	if err != nil || bytes.Contains(output, []byte("nothing differs")) {
		b.Fatalf("%s %s: %v\n%s", program, args, err, output)
	}
	return c.ProcessState.UserTime() + c.ProcessState.SystemTime()
}
