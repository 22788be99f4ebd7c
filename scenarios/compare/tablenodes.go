package compare

import (
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs/traces"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// clusterNodes returns the nodes that can take jobs, as their kubelets register them. It also says what a run on them alone leaves out.
func (w *workload) clusterNodes() (nodes []*corev1.Node, assumed []string, err error) {
	s := w.cluster
	nodes, w.autoscaled, err = planning.NodesOf(s)
	if err != nil {
		return nil, nil, err
	}
	nodes = slices.DeleteFunc(nodes, takesNoJob)
	if len(nodes) == 0 {
		return nil, nil, errors.New("--cluster has no node that takes jobs: each is tainted or cordoned, or its pool begins empty")
	}
	if s.Spec.Cluster.From != "" {
		assumed = append(assumed, "the imported nodes are empty; --whole-cluster keeps their pods")
	}
	if slices.ContainsFunc(s.Spec.Cluster.NodePools, func(p format.NodePool) bool { return p.Autoscaling != nil }) {
		assumed = append(assumed, "no nodes are added or removed; --whole-cluster runs the autoscaler")
	}
	return nodes, assumed, nil
}

func takesNoJob(n *corev1.Node) bool {
	smallest := jobs.Job{Each: jobs.Resources{GPUs: min(1, traces.SizeOf(n).GPUs)}}
	return jobs.NeverFit([]jobs.Job{smallest}, []*corev1.Node{n})[0]
}
