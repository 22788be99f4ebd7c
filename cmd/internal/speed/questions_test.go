package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestBothProgramsAreAskedForTheirEffort(t *testing.T) {
	program := script(t, `for file; do :; done; echo '{"kernelEvents": 1234567, "writes": 890}' >"$file"`)
	release := script(t, `for file; do :; done; echo '{"kernelEvents": 12, "writes": 3}' >"$file"`)
	a, err := row{work: question(wholeCluster).run}.compare(program, release)
	if err != nil || !strings.HasSuffix(a.program.String(), "1,234,567 events, 890 writes") || a.release.effort != (effort{12, 3}) {
		t.Errorf("got %v and %v, %v", a.program, a.release, err)
	}
}

func TestTheTwoVersionsOf50WorkloadsDifferInOneImage(t *testing.T) {
	folder := t.TempDir()
	if _, err := newImage(folder); err != nil {
		t.Fatal(err)
	}
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join(folder, name))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	old, next := read("old.yaml"), read("new.yaml")
	if strings.Count(old, "image:") != 50 || old == next || strings.Replace(old, "/w2:1", "/w2:2", 1) != next {
		t.Errorf("got\n%s", next)
	}
}
