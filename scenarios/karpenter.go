package scenarios

import (
	"errors"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
)

// hasKarpenterObjects reports whether the dump or the steps so far have NodePools or node classes.
func (p *plan) hasKarpenterObjects() bool {
	return len(p.addOnObjects(addons.Karpenter)) > 0 || p.imported != nil && len(p.imported.Autoscalers.NodePools) > 0
}

// withKarpenter returns the scenario with Karpenter as its autoscaler if it has none, but objects for Karpenter. Otherwise it returns nil.
func (p *plan) withKarpenter() *Scenario {
	if p.scenario.Spec.Cluster.Autoscaler != "" || !p.hasKarpenterObjects() {
		return nil
	}
	s := *p.scenario
	if s.Spec.Cluster.Autoscaler = karpenter.Name; p.deploysKarpenter() {
		s.Spec.Cluster.Autoscaler = cluster.ExternalAutoscaler
	}
	return &s
}

// installKarpenter lets Karpenter read the NodePools of the steps, and refuses those that it can't simulate.
func (p *plan) installKarpenter() (err error) {
	c, a := &p.scenario.Spec.Cluster, p.cluster.Autoscaler
	scaled := slices.ContainsFunc(p.cluster.NodePools, func(n cluster.NodePool) bool { return n.Scaling != nil })
	switch active := a != nil && a.Name == karpenter.Name && p.hasKarpenterObjects(); {
	case a.IsExternal():
		return p.installExternalAutoscaler()
	case c.Autoscaler == karpenter.Name && p.deploysKarpenter():
		return p.problem(0, "spec.cluster.autoscaler", errors.New("the manifests start the real Karpenter, so the model must not run: want external"))
	case c.InstanceTypes != nil && !p.hasKarpenterObjects() && p.imported == nil:
		return p.problem(0, "spec.cluster.instanceTypes", errors.New("only Karpenter's NodePools use instance types, and the manifests have none"))
	case c.Autoscaler == karpenter.Name && !active && !scaled && a != nil:
		return p.problem(0, "spec.cluster.autoscaler", errors.New("no node pool can be scaled: apply a NodePool, or add autoscaling: {max: N} to a pool"))
	case !active:
		return nil
	}
	if a.InstanceTypes, err = p.builder.InstanceTypes(); err != nil {
		return err
	}
	if p.imported != nil {
		p.builder.NoteUnsupported(&p.cluster)
	}
	problems := p.checkNodePoolSettings(scaled)
	for _, m := range p.addOnObjects(addons.Karpenter) {
		// With SkipUnknownKinds, the run notes the object as inactive instead.
		if wrong := new(karpenter.FieldError); errors.As(p.cluster.CheckKarpenter(m.Object().(*api.Custom)), &wrong) && !p.scenario.SkipUnknownKinds {
			problems = append(problems, p.objectProblem(m, wrong.Field, errors.New(wrong.Problem)))
		}
	}
	return errors.Join(problems...)
}

// checkNodePoolSettings refuses settings of the NodePool that offers the pools with autoscaling, if there are none.
func (p *plan) checkNodePoolSettings(scaled bool) (problems []error) {
	for _, s := range p.scenario.Spec.Cluster.Karpenter.Settings {
		if !scaled && strings.Contains(s.Name, ".") { // Karpenter's own arguments have no dot.
			problems = append(problems, s.Errorf("applies only to pools with autoscaling; set it in the NodePool"))
		}
	}
	return problems
}
