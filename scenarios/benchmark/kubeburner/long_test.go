//go:build long

package kubeburner_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/benchmark/kubeburner"
)

// KUBE_BURNER_WORKLOADS is the folder examples/workloads of kube-burner's repository.
func TestKubeBurnersOwnExamplesRun(t *testing.T) {
	folder := os.Getenv("KUBE_BURNER_WORKLOADS")
	if folder == "" {
		t.Skip("KUBE_BURNER_WORKLOADS is not set")
	}
	for name, pods := range map[string]int{"kubelet-density": 25, "kubelet-density-heavy": 20, "kubelet-density-cni": 200, "api-intensive": 20} {
		t.Run(name, func(t *testing.T) {
			var options kubeburner.Options
			if name == "api-intensive" {
				options.Overrides = []string{"jobs.0.jobIterations=20"}
			}
			b, err := kubeburner.Load(filepath.Join(folder, name, name+".yml"), options)
			if err != nil {
				t.Fatal(err)
			}
			o := runLoaded(t, b, 5, 1).held()
			want(t, "measured pods", len(o.documents("podLatencyMeasurement-"+name)), pods)
			want(t, "passed", o.passed(), true)
		})
	}
}
