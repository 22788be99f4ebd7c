package steps

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/sim"
)

// reboot takes the power of nodes for a while and waits until all have come back: their kubelets have reported another
// boot, and they are Ready. Nobody may have noticed that they were away.
func reboot(r Run, t *sim.Task, s *Step, names []string) error {
	limit := sim.Forever
	if s.Within > 0 {
		limit = s.Within.Duration()
	}
	began := r.Simulation().Now()
	returns := make([]*expressions.Program, 0, len(names))
	for _, name := range names {
		_, hardware := fault.Machine(r.Cluster(), name)
		if program := returned(r.Cluster(), name, hardware != nil); program != nil {
			returns = append(returns, program)
		}
		fault.SwitchOf(r.Cluster(), name).Reboot()
	}
	t.Sleep(min(fault.RebootTakes, limit))
	for _, program := range returns {
		left := limit
		if limit != sim.Forever {
			left = max(limit-(r.Simulation().Now().Duration()-began.Duration()), 0)
		}
		if err := s.await(t, r.Judge().Await(program), left); err != nil {
			return err
		}
	}
	return nil
}

// returned is the expression that says that a node has come back from a reboot that is about to begin; nil for a machine
// that is no node of the cluster. Nodes simulated by KWOK report no boots.
func returned(in *cluster.Cluster, name string, boots bool) *expressions.Program {
	o, ok := in.Store().Get(api.Nodes, name)
	if !ok && in.Node(name) == nil {
		return nil
	}
	text := fmt.Sprintf("ready(get('Node', '%s'))", name)
	if node, isNode := o.(*corev1.Node); isNode && boots {
		text = fmt.Sprintf("get('Node', '%s').status.nodeInfo.bootID != '%s' && %s", name, node.Status.NodeInfo.BootID, text)
	}
	program, err := expressions.Compile(text, nil)
	if err != nil {
		panic(fmt.Sprintf("scenarios: %s: %v", text, err))
	}
	return program
}
