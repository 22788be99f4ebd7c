package cli

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/kubelet/stages"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// defaultPerfNodes is the size of SIG Scalability's smallest regular job.
const defaultPerfNodes = 100

// defaultKubeProxies keeps the 8000 Services of the load test with 5000 nodes within the memory of a laptop.
const defaultKubeProxies = 100

// Codes of the notes about perf's cluster.
const (
	codePerfCluster reports.Code = "perf-cluster"
	codeKubeProxies reports.Code = "kube-proxies-left-out"
	codeStages      reports.Code = "stages-left-out"
)

// changeTopology applies the flags for which scenarios have no field.
func (f *toolFlags) changeTopology(t *cluster.Topology) {
	if t.MaxKubeProxies = int(f.kubeProxies); f.keptStages != nil {
		t.NodePools = slices.Clone(t.NodePools)
		t.NodePools[0].Stages = f.keptStages // With --stages, there is one pool.
	}
}

// leaveOutStages sets keptStages.
func (f *toolFlags) leaveOutStages(s *scenarios.Scenario) error {
	if len(f.skipStages) == 0 {
		return nil
	}
	if f.stages == "" {
		return errors.New("--skip-stages goes with --stages")
	}
	data, err := format.ReadFile(f.stages)
	if err != nil {
		return err
	}
	set, err := stages.Load(data)
	if err != nil {
		return fmt.Errorf("%s: %w", f.stages, err)
	}
	for _, name := range f.skipStages {
		if !slices.ContainsFunc(slices.Concat(set.Pods, set.Nodes), func(c *stages.Compiled) bool { return c.Name == name }) {
			return fmt.Errorf("--skip-stages: %s has no Stage called %q", f.stages, name)
		}
	}
	skipped := func(c *stages.Compiled) bool { return slices.Contains(f.skipStages, c.Name) }
	f.keptStages = &stages.Set{Pods: slices.DeleteFunc(set.Pods, skipped), Nodes: slices.DeleteFunc(set.Nodes, skipped)}
	s.AddNote(reports.Note{Kind: reports.Skipped, Code: codeStages, Message: "Stages that were left out: " + strings.Join(f.skipStages, ", ")})
	return nil
}

func (f *toolFlags) noteKubeProxies(s *scenarios.Scenario, nodes int) {
	if nodes > int(f.kubeProxies) && f.stages == "" {
		s.AddNote(reports.Note{Kind: reports.Skipped, Code: codeKubeProxies, Message: fmt.Sprintf(
			"at most %d of %d nodes run kube-proxy, so the API server lacks the load of the others' watches; --kube-proxies sets the number", f.kubeProxies, nodes)})
	}
}

// scalabilitySettings are those of SIG Scalability's jobs (kubernetes/kops, tests/e2e/scenarios/scalability/run-test.sh).
var scalabilitySettings = []string{
	"scheduler.kube-api-qps=500", "scheduler.kube-api-burst=500",
	"controllerManager.kube-api-qps=500", "controllerManager.kube-api-burst=500",
	"controllerManager.endpoint-updates-batch-period=500ms", "controllerManager.endpointslice-updates-batch-period=500ms",
	"apiServer.max-requests-inflight=800", "apiServer.max-mutating-requests-inflight=400",
	"etcd.quota-backend-bytes=8589934592",
}

// perfCluster returns a scenario without steps that has the cluster on which a tool's benchmarks run.
func (a *app) perfCluster(f *toolFlags) (*scenarios.Scenario, error) {
	given, err := a.clusterOf(&f.runFlags)
	if err != nil {
		return nil, err
	}
	s := &scenarios.Scenario{APIVersion: format.APIVersion, Kind: format.Kind, Folders: slices.Clone(a.folders)}
	s.Spec.AcceptInactive, s.Spec.AcceptUnready = f.acceptInactive, f.acceptUnready
	switch {
	case given != nil && f.stages != "":
		err = errors.New("both --stages and --cluster: the cluster's file says what simulates its nodes; give one of them")
	case given != nil:
		scenarios.UseCluster(s, given)
	default:
		err = useScalabilityCluster(s, int(cmp.Or(f.nodes, defaultPerfNodes)), f.stages)
	}
	if err != nil {
		return nil, err
	}
	return s, f.changes.apply(s)
}

// useScalabilityCluster describes a cluster like those of SIG Scalability's jobs, whose script has one control-plane host and nodes of the type
// e2-standard-2 in three zones.
func useScalabilityCluster(s *scenarios.Scenario, nodes int, stages string) error {
	if nodes > format.MaxNodes {
		return fmt.Errorf("--nodes: %d nodes: want at most %d", nodes, format.MaxNodes)
	}
	pool, simulated := format.DefaultPool, "kubelets"
	pool.Count, pool.Capacity = nodes, map[string]string{"cpu": "2", "memory": "8Gi"}
	pool.Labels = map[string]string{"node-role.kubernetes.io/worker": ""} // kube-burner's workloads select it.
	if stages != "" {
		path, err := filepath.Abs(stages)
		if err != nil {
			return fmt.Errorf("--stages: %w", err)
		}
		pool.Kubelet.Stages, s.Folders, simulated = path, append(s.Folders, filepath.Dir(path)), "KWOK stages"
	}
	c := &s.Spec.Cluster
	c.NodePools, c.ControlPlane = []format.NodePool{pool}, format.ControlPlane{APIServers: 1, Etcd: 1, CPU: scalabilityCores(nodes)}
	for _, setting := range scalabilitySettings {
		if err := s.Set(setting); err != nil {
			return err
		}
	}
	s.AddNote(reports.Note{Kind: reports.Assumed, Code: codePerfCluster, Message: fmt.Sprintf(
		"cluster like SIG Scalability's, except for --set: %d nodes (2 cores, 8Gi, %s), one control-plane host (%d cores), "+
			"500 requests a second for scheduler and controllers", nodes, simulated, c.ControlPlane.CPU)})
	return nil
}

// scalabilityCores is 8 up to 100 nodes and 72 with 5000, as in the jobs (c5.2xlarge and c5.18xlarge), and linear in between.
func scalabilityCores(nodes int) int { return min(max(8, 8+(nodes-100)*64/4900), 1024) }
