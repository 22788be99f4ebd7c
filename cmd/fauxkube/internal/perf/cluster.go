// Package perf has what the command perf adds to the packages of the three tools: the cluster on which ClusterLoader2 and kube-burner
// run, and the selection, runs and result of scheduler_perf's workloads.
package perf

import (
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

// DefaultNodes is the size of SIG Scalability's smallest regular job.
const DefaultNodes = 100

// DefaultKubeProxies keeps the 8000 Services of the load test with 5000 nodes within the memory of a laptop.
const DefaultKubeProxies = 100

// Codes of the notes about perf's cluster.
const (
	codePerfCluster reports.Code = "perf-cluster"
	codeKubeProxies reports.Code = "kube-proxies-left-out"
	codeStages      reports.Code = "stages-left-out"
)

// Nodes says how the nodes of a benchmark are simulated.
type Nodes struct {
	KubeProxies int
	// Stages is a file with KWOK's Stages, or empty for kubelets. SkipStages names those to leave out.
	Stages     string
	SkipStages []string
	// kept is nil without SkipStages.
	kept *stages.Set
}

// ChangeTopology applies the flags for which scenarios have no field.
func (n *Nodes) ChangeTopology(t *cluster.Topology) {
	if t.MaxKubeProxies = n.KubeProxies; n.kept != nil {
		t.NodePools = slices.Clone(t.NodePools)
		t.NodePools[0].Stages = n.kept // With --stages, there is one pool.
	}
}

// LeaveOutStages checks SkipStages and adds their note. Call it before ChangeTopology.
func (n *Nodes) LeaveOutStages(s *scenarios.Scenario) error {
	if len(n.SkipStages) == 0 {
		return nil
	}
	if n.Stages == "" {
		return errors.New("--skip-stages goes with --stages")
	}
	data, err := format.ReadFile(n.Stages)
	if err != nil {
		return err
	}
	set, err := stages.Load(data)
	if err != nil {
		return fmt.Errorf("%s: %w", n.Stages, err)
	}
	for _, name := range n.SkipStages {
		if !slices.ContainsFunc(slices.Concat(set.Pods, set.Nodes), func(c *stages.Compiled) bool { return c.Name == name }) {
			return fmt.Errorf("--skip-stages: %s has no Stage called %q", n.Stages, name)
		}
	}
	skipped := func(c *stages.Compiled) bool { return slices.Contains(n.SkipStages, c.Name) }
	n.kept = &stages.Set{Pods: slices.DeleteFunc(set.Pods, skipped), Nodes: slices.DeleteFunc(set.Nodes, skipped)}
	s.AddNote(reports.Note{Kind: reports.Skipped, Code: codeStages, Message: "Stages that were left out: " + strings.Join(n.SkipStages, ", ")})
	return nil
}

// NoteKubeProxies adds a note if some nodes have no kube-proxy.
func (n *Nodes) NoteKubeProxies(s *scenarios.Scenario, nodes int) {
	if nodes > n.KubeProxies && n.Stages == "" {
		s.AddNote(reports.Note{Kind: reports.Skipped, Code: codeKubeProxies, Message: fmt.Sprintf(
			"at most %d of %d nodes run kube-proxy, so the API server lacks the load of the others' watches; --kube-proxies sets the number", n.KubeProxies, nodes)})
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

// UseScalabilityCluster describes a cluster like those of SIG Scalability's jobs, whose script has one control-plane host and nodes of the type
// e2-standard-2 in three zones.
func UseScalabilityCluster(s *scenarios.Scenario, nodes int, stages string) error {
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
