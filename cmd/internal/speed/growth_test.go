package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestAShapeFailsIfTimeOrMemoryGrowsTooFast(t *testing.T) {
	for _, c := range []struct {
		large usage // the usual size takes a second and 100 bytes
		want  string
	}{
		{usage{cpu: 13 * time.Second, peakBytes: 1300}, "13.0 13.0 ok"},
		{usage{cpu: 14 * time.Second, peakBytes: 100}, "14.0, 14.0, 14.0 1.0 GROWS TOO FAST"},
		{usage{cpu: time.Second, peakBytes: 1400}, "14.0 GROWS TOO FAST"},
		{usage{cpu: 100 * time.Second, runs: 10}, "10.0 0.0 ok"},
	} {
		at := func(scale int) work {
			return func(_, _ string) (usage, error) {
				if scale == 1 {
					return usage{cpu: time.Second, peakBytes: 100}, nil
				}
				return c.large, nil
			}
		}
		var out strings.Builder
		err := measureGrowth(&out, []shape{{name: "shape", at: at}}, "program")
		table := strings.Join(strings.Fields(out.String()), " ")
		if !strings.HasSuffix(table, c.want) || (err == nil) != strings.HasSuffix(c.want, "ok") {
			t.Errorf("want %q, got %q and %v", c.want, table, err)
		}
	}
}

func TestTheLargeSizeHasTenTimesTheObjects(t *testing.T) {
	for scale, want := range map[int]int{1: 30, largeScale: 300} {
		folder := t.TempDir()
		if err := (shape{name: "applications"}).write(folder, scale); err != nil {
			t.Fatal(err)
		}
		text, err := os.ReadFile(filepath.Join(folder, "objects.yaml"))
		if got := strings.Count(string(text), "kind: Deployment"); err != nil || got != want {
			t.Errorf("scale %d has %d Deployments, want %d: %v", scale, got, want, err)
		}
	}
}
