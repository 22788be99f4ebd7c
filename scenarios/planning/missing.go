package planning

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/manifests/missing"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// AppliedObjects returns the objects of all steps, whether they have run or not.
func (p *Plan) AppliedObjects() (all []api.Object) {
	for _, m := range p.AddOns.Manifests {
		if p.RoleOf(p.AddOns.Steps[m.Object()].Step) != format.RoleAdopt {
			all = append(all, m.Object())
		}
	}
	return all
}

// IsExcused reports whether the user accepts that an object does not work.
func (p *Plan) IsExcused(o api.Object) bool {
	return slices.ContainsFunc(p.Tolerated, func(pattern judges.Pattern) bool { return pattern.Matches(o) }) ||
		slices.ContainsFunc(p.Accepted, func(r *api.Resource) bool { return api.SameKind(r, api.ResourceOf(o)) })
}

// WrittenSecrets returns those that add-ons create.
func (p *Plan) WrittenSecrets() (all []reports.Ref) {
	for i := range p.AddOnSecrets {
		if s := &p.AddOnSecrets[i]; !s.Merges {
			all = append(all, refs.To(api.Secrets, s.Key()))
		}
	}
	return all
}

// CheckedNamespaces returns the namespaces that steps get by name.
func (p *Plan) CheckedNamespaces() (all []missing.Check) {
	for _, step := range p.Steps {
		k, _ := step.Do.(steps.Kubectl)
		for _, line := range k.Commands {
			s := kubectl.Scan(line)
			if s.Verb != "get" || len(s.Args) == 0 || api.ForName(s.Args[0].Value) != api.Namespaces {
				continue
			}
			for _, name := range s.Args[1:] {
				all = append(all, missing.Check{Step: step.ID, Namespace: name.Value})
			}
		}
	}
	return all
}

// MayLaunch returns a test for the nodes that the cluster's autoscaler might launch.
func (p *Plan) MayLaunch() func(*needs.Nodes) bool {
	var keys []string
	objects := p.AppliedObjects()
	if p.Imported != nil {
		objects = slices.Concat(objects, p.Imported.Objects, p.Imported.Autoscalers.Objects)
	}
	for _, o := range objects {
		if karpenter.IsNodePool(api.ResourceOf(o)) {
			keys = append(keys, needs.NodePoolKeys(o)...)
		}
	}
	for i := range p.Cluster.NodePools {
		if pool := &p.Cluster.NodePools[i]; pool.Scaling != nil {
			keys = slices.Concat(keys, api.SortedKeys(pool.Labels), []string{"pool"})
		}
	}
	return func(n *needs.Nodes) bool { return p.Cluster.Autoscaler != nil && n.MayBeLaunched(keys) }
}
