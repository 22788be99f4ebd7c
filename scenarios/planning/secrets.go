package planning

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
	"github.com/fauxkube/fauxkube/scenarios/inputs/secrets"
)

// FollowSecrets collects the values of all Secrets that the store gets, and what warnings quote of pods.
func (p *Plan) FollowSecrets(in *cluster.Cluster) {
	in.Store().OnCommit(func(c cluster.Commit) {
		for i := range c.Changes {
			if event, ok := c.Changes[i].New.(*corev1.Event); ok && event.Type == corev1.EventTypeWarning {
				addQuotesOf(event, in)
			}
			if c.Changes[i].Resource != api.Secrets {
				continue
			}
			for _, o := range []api.Object{c.Changes[i].Old, c.Changes[i].New} {
				if secret, ok := o.(*corev1.Secret); ok {
					p.Secrets.AddSecret(secret)
				}
			}
		}
	})
}

// addQuotesOf adds what a warning about a pod may quote of its hooks and probes.
func addQuotesOf(warning *corev1.Event, c *cluster.Cluster) {
	about := &warning.InvolvedObject
	if about.Kind != api.Pods.Kind || about.FieldPath == "" { // Those about containers have a path.
		return
	}
	if pod, exists := c.Store().Get(api.Pods, api.Key(about.Namespace, about.Name)); exists {
		freetext.QuotesOf(c.Simulation()).AddHandlers(pod)
	}
}

// Redactor returns a function that hides the free text of quoted objects, and the values of Secrets. needed is false if there are none.
func (p *Plan) Redactor(c *cluster.Cluster) (redact func(string) string, needed bool) {
	quotes := freetext.QuotesOf(c.Simulation())
	known := p.knownSecrets(c)
	redact = func(text string) string { return known.Secrets.Redact(quotes.Hide(known.HideCommands(text))) }
	return redact, !quotes.Empty() || !known.Empty() || known.HasCommands()
}

// knownSecrets returns the values of the Secrets in the scenario, in its files, and in the store up to now.
func (p *Plan) knownSecrets(c *cluster.Cluster) *secrets.Set {
	known := &p.Secrets
	if parts := 1 + len(p.Scenario.Spec.Steps); p.scannedParts != parts { // A large scenario takes long, and only gains steps.
		p.scannedParts = parts
		known.ScanNode(format.NodeOf(p.Scenario))
	}
	for _, o := range c.Store().List(api.Secrets, "", nil) { // A restored store has some from the start.
		known.AddSecret(o.(*corev1.Secret))
	}
	if from := p.Imported; from != nil && len(from.secrets) > 0 {
		for _, secret := range from.secrets {
			known.AddSecret(secret)
		}
		for _, o := range from.Objects {
			known.AddName(o.GetName())
		}
	}
	return known
}
