//go:build long

package clusterloader

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

func TestUpstreamsTestsHold(t *testing.T) {
	folder := os.Getenv("CLUSTERLOADER2")
	if folder == "" {
		t.Skip("CLUSTERLOADER2 does not name the folder clusterloader2 of kubernetes/perf-tests")
	}
	const nodes = 10
	cluster := &scenarios.Scenario{APIVersion: format.APIVersion, Kind: format.Kind}
	cluster.Spec.Cluster.NodePools = []format.NodePool{{Name: "node", Count: nodes}}
	for _, name := range []string{"load", "batch", "node-throughput", "pod-startup-latency"} {
		t.Run(name, func(t *testing.T) {
			all, err := Load(filepath.Join(folder, "testing", name, "config.yaml"), Options{Nodes: nodes})
			if err != nil {
				t.Fatal(err)
			}
			if name == "load" { // Its verdict depends on two measurements that are not simulated: see doc.go.
				all[0].Accepted = []benchmark.Check{"ClusterOOMsTracker", "SystemPodMetrics"}
			}
			report, err := scenarios.Run(t.Context(), compose.UseBenchmark(cluster, all[0]), scenarios.Options{Seed: 1})
			if err != nil {
				t.Fatal(err)
			}
			if !report.Held() || len(report.Measures) == 0 {
				t.Errorf("%d measures, with %v", len(report.Measures), report.Findings())
			}
		})
	}
}
