//go:build long

package workloads_test

import (
	"io/fs"
	"os"
	"testing"

	"github.com/fauxkube/fauxkube/workloads/schedulerperf"
)

// Every configuration must be read, and each of the small workloads must be refused or finish.
func TestUpstreamsSchedulerBenchmarksRun(t *testing.T) {
	folder := os.Getenv("SCHEDULER_PERF")
	if folder == "" {
		t.Skip("SCHEDULER_PERF does not name the folder test/integration/scheduler_perf of Kubernetes")
	}
	files, finished := os.DirFS(folder), 0
	err := fs.WalkDir(files, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.Name() != "performance-config.yaml" {
			return err
		}
		cases, err := schedulerperf.Load(path, func(name string) ([]byte, error) { return fs.ReadFile(files, name) })
		for _, c := range cases {
			for i := range c.Workloads {
				w := &c.Workloads[i]
				run, err := c.Prepare(w, schedulerperf.Options{Seed: 1})
				if err != nil {
					t.Logf("refused %s %v", path, err)
					continue
				}
				t.Logf("accepted %s %s/%s", path, c.Name, w.Name)
				if c.Selected(w, []string{"integration-test", "short", "-performance"}) {
					if _, err := run.Do(t.Context()); err != nil {
						t.Errorf("%s: %v", path, err)
					}
					finished++
				}
			}
		}
		return err
	})
	if err != nil || finished == 0 {
		t.Errorf("%d workloads have run: %v", finished, err)
	}
}
