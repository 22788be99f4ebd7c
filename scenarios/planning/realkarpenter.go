package planning

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// KarpenterImage is the image of the autoscaler real-karpenter. Its program is scenarios/controllers/karpenter. It differs from the
// images of real providers, so that manifests that deploy one of those keep getting the model.
const KarpenterImage = "fauxkube/karpenter"

// ErrNoKarpenter says how to get the program of the autoscaler real-karpenter.
var ErrNoKarpenter = errors.New("real-karpenter has no program: run `make controllers` in Fauxkube's repository, " +
	"and add --program " + KarpenterImage + "=bin/controllers/karpenter")

// IsKarpenterImage reports whether a program that is registered under a name runs as the autoscaler real-karpenter.
func IsKarpenterImage(name string) bool {
	return containers.MatchImage(KarpenterImage, []string{name}) != ""
}

// expectRealKarpenter defines Karpenter's kinds, before the steps are read. The program adds their schemas when it starts.
func (p *Plan) expectRealKarpenter() {
	if p.Scenario.Spec.Cluster.Autoscaler != cluster.RealKarpenter {
		return
	}
	claims := &addons.Kind{Group: "karpenter.sh", Kind: "NodeClaim", Plural: "nodeclaims", Versions: []string{"v1"}, ClusterScoped: true}
	for _, kind := range []*addons.Kind{addons.Find("karpenter.sh", "NodePool"), claims} {
		d := kind.Definition()
		p.Resources.Expect(d)
		p.Cluster.Definitions = append(p.Cluster.Definitions, d)
	}
}

// installExternalAutoscaler fills the cloud's catalogue, and installs the real Karpenter if the scenario names it.
func (p *Plan) installExternalAutoscaler() (err error) {
	a, objects := p.Cluster.Autoscaler, p.AddOnObjects(addons.Karpenter)
	if len(objects) > 0 || p.Scenario.Spec.Cluster.InstanceTypes != nil {
		if a.InstanceTypes, err = p.Builder.InstanceTypes(); err != nil {
			return err
		}
	}
	for _, m := range objects {
		if karpenter.IsNodePool(m.Resource()) {
			a.Zones = append(a.Zones, karpenter.NamedZones(m.Object().(*api.Custom))...)
		}
	}
	var typeNames []string
	for i := range p.Cluster.NodePools {
		if pool := &p.Cluster.NodePools[i]; pool.Scaling != nil {
			if pool.Labels[corev1.LabelInstanceTypeStable] == "" {
				pool.Labels = api.With(pool.Labels, corev1.LabelInstanceTypeStable, pool.Name)
			}
			name := pool.Labels[corev1.LabelInstanceTypeStable]
			if slices.Contains(typeNames, name) {
				return p.Problem(0, fmt.Sprintf("spec.cluster.nodePools[%d].labels", i),
					fmt.Errorf("with the autoscaler %s, each pool needs an instance type of its own, but two have %s", a.Name, name))
			}
			typeNames = append(typeNames, name)
		}
	}
	if a.Name != cluster.RealKarpenter {
		return nil
	}
	if err := p.checkRealKarpenter(len(typeNames) > 0); err != nil {
		return err
	}
	pool := ""
	if len(typeNames) > 0 {
		pool = a.Karpenter.NodePoolSpec()
	}
	arguments := []string{"--node-classes=" + strings.Join(p.defineNodeClasses(), ","), "--node-pool=" + pool}
	a.Objects = karpenterObjects(append(arguments, a.Karpenter.Arguments()...))
	return nil
}

// checkRealKarpenter refuses what only the model can do.
func (p *Plan) checkRealKarpenter(scaled bool) error {
	refuse := func(field, text string) error { return p.Problem(0, "spec.cluster."+field, errors.New(text)) }
	objects := p.AddOnObjects(addons.Karpenter)
	switch {
	case p.Imported != nil:
		return refuse("autoscaler", "real-karpenter can't take over the nodes of an imported cluster")
	case scaled && p.Cluster.Autoscaler.InstanceTypes != nil:
		return refuse("autoscaler", "real-karpenter offers either pools with autoscaling, or instance types for NodePools, but the scenario has both")
	case !scaled && len(objects) == 0:
		return refuse("autoscaler", "no node pool can be scaled: apply a NodePool, or add autoscaling: {max: N} to a pool")
	}
	problems := p.checkNodePoolSettings(scaled)
	for i, pool := range p.Cluster.NodePools {
		if pool.Scaling != nil && (pool.Scaling.Min > 0 || len(pool.Taints) > 0) {
			problems = append(problems, refuse(fmt.Sprintf("nodePools[%d]", i), "the real Karpenter has neither a min nor taints for an instance type: leave them out, or apply NodePools"))
		}
	}
	for _, m := range objects {
		if r := m.Resource(); !karpenter.IsNodePool(r) && !slices.ContainsFunc(providedClasses, func(k *addons.Kind) bool { return k.Group == r.Group }) {
			problems = append(problems, p.objectProblem(m, "kind", errors.New("real-karpenter supports only EC2NodeClass, AKSNodeClass and KWOKNodeClass")))
		}
	}
	return errors.Join(problems...)
}

// defineNodeClasses makes the cluster serve, from its boot, the kinds of node classes that the manifests have, and KWOKNodeClass.
func (p *Plan) defineNodeClasses() (kinds []string) {
	for i, k := range providedClasses {
		if d := k.Definition(); p.Resources.ForName(d.Name) != nil || i == len(providedClasses)-1 {
			if kinds = append(kinds, k.Kind); !slices.Contains(p.AddOns.Assumed, k) {
				p.Cluster.Definitions = append(p.Cluster.Definitions, d)
			}
		}
	}
	return kinds
}

// deploysKarpenter reports whether the manifests start a built program with karpenter as an element of its image's name.
func (p *Plan) deploysKarpenter() bool {
	registered := foreign.Images()
	isKarpenter := func(c corev1.Container) bool {
		repository := "/" + runtime.Repository(runtime.Canonical(c.Image))
		return strings.Contains(repository+"/", "/karpenter/") &&
			slices.ContainsFunc(registered, func(name string) bool { return strings.HasSuffix(repository, "/"+runtime.Plain(name)) })
	}
	return len(registered) > 0 && slices.ContainsFunc(p.AddOns.Manifests, func(m kubectl.Manifest) bool {
		spec := api.PodSpecOf(m.Object())
		return spec != nil && slices.ContainsFunc(spec.Containers, isKarpenter)
	})
}

var providedClasses = []*addons.Kind{
	addons.Find("karpenter.k8s.aws", "EC2NodeClass"), addons.Find("karpenter.azure.com", "AKSNodeClass"), addons.Find("karpenter.kwok.sh", "KWOKNodeClass"),
}
