package planning

import (
	"errors"
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
	"github.com/fauxkube/fauxkube/scenarios/inputs/webhooks"
)

// describeWebhooks tells the cluster what its webhooks answer. A scenario without steps only describes a cluster, to which clients or other
// scenarios add the webhooks.
func (p *Plan) describeWebhooks() (err error) {
	var known []webhook.Configured
	var definitions []*apiextensionsv1.CustomResourceDefinition
	add := func(o api.Object) {
		known = append(known, webhook.In(o)...)
		if d, ok := o.(*apiextensionsv1.CustomResourceDefinition); ok {
			definitions = append(definitions, d)
		}
	}
	if len(p.Scenario.Spec.Cluster.Webhooks) > 0 {
		for _, m := range p.AddOns.Manifests {
			add(m.Object())
		}
		if p.Imported != nil {
			for _, o := range p.Imported.Objects {
				add(o)
			}
		}
	}
	p.Webhooks, err = webhooks.Compile(p.Scenario, known, len(p.Steps) > 0)
	if err == nil && len(p.Steps) > 0 {
		err = errors.Join(p.Webhooks.CheckDefinitions(p.Scenario, definitions)...)
	}
	p.Cluster.Webhooks = cluster.Webhooks{Answer: p.Webhooks.Answer, Inactive: slices.Clone(p.Accepted)}
	return err
}
