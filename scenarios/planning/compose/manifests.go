package compose

import (
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// Starters returns first scenarios for manifests, to be saved in a folder and edited. They name the manifests' files instead of
// containing their objects. The last one does what that of FromManifests does. If the manifests have workloads that can be restarted,
// one before it also restarts them, and expects that they keep a replica; its notes name those that need not.
// A chart becomes a helm step. Clusters and standard input are refused.
func Starters(files []string, o manifests.Options, folder string) ([]*format.Scenario, error) {
	return manifests.Starters(files, o, Runner(nil), folder)
}

// Runner returns the kinds of steps with which package manifests makes scenarios. cluster may be nil.
func Runner(cluster *manifests.Cluster) manifests.Runner {
	return manifests.Runner{
		Kubectl:    func(lines ...string) format.Action { return steps.Kubectl{Commands: lines} },
		Wait:       func(expression string) format.Action { return steps.Wait(expression) },
		Helm:       func(step manifests.ChartStep) format.Action { return steps.Helm(step) },
		Metrics:    steps.ExternalMetrics,
		UseCluster: func(s, cluster *format.Scenario) { UseCluster(s, planning.WithoutHistory(cluster)) },
		Cluster:    cluster,
		Ending:     desired.QuietPeriod + desired.Patience,
	}
}

// ManifestCluster returns the dump that a scenario begins with, or nil.
func ManifestCluster(s *format.Scenario) (*manifests.Cluster, error) {
	if s == nil {
		return nil, nil
	}
	_, from, err := planning.WithCluster(planning.WithoutHistory(s))
	if err != nil || from == nil {
		return nil, err
	}
	return &manifests.Cluster{Baseline: from.Baseline, Define: from.Define, Hashed: from.Hashed, Anonymized: from.Anonymized,
		Deployed: from.Deployed}, nil
}
