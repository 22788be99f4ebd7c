package scenarios

import (
	"errors"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/secrets"
)

// followSecrets collects the values of all Secrets that the store gets.
func (e *Execution) followSecrets() {
	e.cluster.Store().OnCommit(func(c cluster.Commit) {
		for i := range c.Changes {
			if c.Changes[i].Resource != api.Secrets {
				continue
			}
			for _, o := range []api.Object{c.Changes[i].Old, c.Changes[i].New} {
				if secret, ok := o.(*corev1.Secret); ok {
					e.plan.secrets.AddSecret(secret)
				}
			}
		}
	})
}

// knownSecrets returns the values of the Secrets in the scenario, in its files, and in the store up to now.
func (p *plan) knownSecrets(c *cluster.Cluster) *secrets.Set {
	known := &p.secrets
	known.Scan(string(format.Encode(p.scenario)))
	for _, o := range c.Store().List(api.Secrets, "", nil) { // A restored store has some from the start.
		known.AddSecret(o.(*corev1.Secret))
	}
	if from := p.imported; from != nil && len(from.secrets) > 0 {
		for _, secret := range from.secrets {
			known.AddSecret(secret)
		}
		for _, o := range from.Objects {
			known.AddName(o.GetName())
		}
	}
	return known
}

// redacted removes the values of Secrets from the errors of a scenario, which quote its commands.
func (p *plan) redacted(err error) error {
	if err != nil {
		p.secrets.Scan(string(format.Encode(p.scenario)))
		redactErrors(err, p.secrets.Redact)
	}
	return err
}

func redactErrors(err error, redact func(string) string) {
	var joined interface{ Unwrap() []error }
	var problem *format.Error
	if errors.As(err, &problem) {
		problem.What = redact(problem.What)
	}
	if errors.As(err, &joined) {
		for _, part := range joined.Unwrap() {
			redactErrors(part, redact)
		}
	}
}

// Redactor returns a function that replaces the values of the run's Secrets in a text. Reports are already redacted. Use it for
// other texts about the run that people may pass on.
func (e *Execution) Redactor() func(string) string { return e.plan.knownSecrets(e.cluster).Redact }
