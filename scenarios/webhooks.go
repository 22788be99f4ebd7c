package scenarios

import (
	"errors"
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
	"github.com/fauxkube/fauxkube/scenarios/internal/actions/webhooks"
)

// describeWebhooks tells the cluster what its webhooks answer. A scenario without steps only describes a cluster, to which clients or other
// scenarios add the webhooks.
func (p *plan) describeWebhooks() (err error) {
	var known []webhook.Configured
	var definitions []*apiextensionsv1.CustomResourceDefinition
	add := func(o api.Object) {
		known = append(known, webhook.In(o)...)
		if d, ok := o.(*apiextensionsv1.CustomResourceDefinition); ok {
			definitions = append(definitions, d)
		}
	}
	if len(p.scenario.Spec.Cluster.Webhooks) > 0 {
		for _, m := range p.addOns.manifests {
			add(m.Object())
		}
		if p.imported != nil {
			for _, o := range p.imported.Objects {
				add(o)
			}
		}
	}
	p.webhooks, err = webhooks.Compile(p.scenario, known, len(p.steps) > 0)
	if err == nil && len(p.steps) > 0 {
		err = errors.Join(p.webhooks.CheckDefinitions(p.scenario, definitions)...)
	}
	p.cluster.Webhooks = cluster.Webhooks{Answer: p.webhooks.Answer, Inactive: slices.Clone(p.accepted)}
	return err
}

// failedWebhookCalls counts the calls so far whose failure has refused a request.
func failedWebhookCalls(in *cluster.Cluster) (n int64) {
	for _, use := range in.WebhookUses() {
		n += use.Failed - use.Unchecked
	}
	return n
}
