package planning

import (
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/sim"
)

// namedSecret is a Secret with the object of the manifests for which it is written. That is its Source, or a ClusterExternalSecret.
type namedSecret struct {
	manifests.NamedSecret
	Origin api.Object
}

// namedSecrets returns the Secrets that assumed add-ons write, except for kinds that are accepted as inactive.
func (p *Plan) namedSecrets() (all []namedSecret) {
	deployments, numbers := make([][]kubectl.Manifest, 1), map[string]int{}
	for _, step := range p.Scenario.Spec.Steps {
		if step.Role == format.RoleRest {
			deployments = append(deployments, nil)
		}
		numbers[step.Name] = len(deployments) - 1
	}
	for _, m := range p.AddOns.Manifests {
		n := numbers[p.AddOns.Steps[m.Object()].Name]
		deployments[n] = append(deployments[n], m)
	}
	for _, objects := range deployments {
		all = append(all, p.namedSecretsOf(objects)...)
	}
	return all
}

// namedSecretsOf is namedSecrets for one of several versions.
func (p *Plan) namedSecretsOf(deployed []kubectl.Manifest) (all []namedSecret) {
	objects, origins := slices.Clone(deployed), map[api.Object]api.Object{}
	for _, m := range deployed {
		origins[m.Object()] = m.Object()
		for _, created := range externalSecretsOf(m, deployed) {
			objects, origins[created.Object()] = append(objects, created), m.Object()
		}
	}
	for _, s := range manifests.NamedSecrets(objects) {
		origin := origins[s.Source]
		if !slices.ContainsFunc(p.Accepted, func(r *api.Resource) bool { return api.SameKind(r, api.ResourceOf(origin)) }) {
			all = append(all, namedSecret{s, origin})
		}
	}
	return all
}

// SecretWriter writes the Secrets of assumed add-ons.
type SecretWriter struct {
	Cluster *cluster.Cluster
	Secrets []namedSecret
}

// Commit does the part of add-ons such as cert-manager that pods depend on. It writes a Secret when the object that names it is
// created, and again when the Secret is created or deleted by somebody else.
func (w *SecretWriter) Commit(c *cluster.Commit) {
	for i := range w.Secrets {
		s := &w.Secrets[i]
		if slices.ContainsFunc(c.Changes, func(change cluster.Change) bool {
			isSource := api.SameKind(change.Resource, api.ResourceOf(s.Origin)) && change.Key == api.KeyOf(s.Origin)
			return (change.Old == nil || change.New == nil) && (isSource || change.Resource == api.Secrets && change.Key == s.Key())
		}) {
			w.Cluster.Simulation().World().After(0, func() {
				w.Cluster.Operator().Go("secret "+s.Key(), func(t *sim.Task) {
					for w.write(t, s) != nil {
						t.Sleep(10 * time.Second)
					}
				})
			})
		}
	}
}

// write creates a Secret, or adds the keys that it lacks. The values are empty, except for certificates that a built program may read.
func (w *SecretWriter) write(t *sim.Task, s *namedSecret) (err error) {
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.Source.GetNamespace(), Name: s.Name}}
	stored, exists := w.Cluster.Store().Get(api.Secrets, s.Key())
	if exists {
		secret = api.Shallow(stored.(*corev1.Secret))
	}
	data := map[string][]byte{}
	var values map[string][]byte
	if s.IsCertificate {
		values = w.Cluster.Containers().CertificateData(s.Key(), s.Hosts)
	}
	for _, key := range s.Keys {
		data[key] = append([]byte{}, values[key]...)
	}
	maps.Copy(data, secret.Data)
	if !w.hasSource(s) || exists && len(data) == len(secret.Data) || !exists && s.Merges {
		return nil
	}
	if secret.Data = data; exists {
		_, err = client.Update(t, w.Cluster.Kubectl(), api.Secrets, secret)
	} else {
		_, err = client.Create(t, w.Cluster.Kubectl(), api.Secrets, secret)
	}
	return err
}

func (w *SecretWriter) hasSource(s *namedSecret) bool {
	kind := api.TableOf(w.Cluster.Operator()).Counterpart(api.ResourceOf(s.Origin))
	if kind == nil {
		return false
	}
	_, exists := w.Cluster.Store().Get(kind, api.KeyOf(s.Origin))
	return exists
}

// Note says which Secrets were assumed.
func (w *SecretWriter) Note(found *judges.Found) {
	for i := range w.Secrets {
		s := &w.Secrets[i]
		keys := "the keys " + format.Abridge(s.Keys)
		switch {
		case s.Open:
			keys = "all keys that pods need"
		case len(s.Keys) == 0:
			keys = "no keys"
		case len(s.Keys) == 1:
			keys = "the key " + s.Keys[0]
		}
		source, secret := refs.Of(s.Origin), refs.To(api.Secrets, s.Key())
		n := reports.Note{
			Kind: reports.Assumed, Code: "named-secret", Subject: source.String() + " " + s.Name, Objects: []reports.Ref{source, secret},
			Message: fmt.Sprintf("secret %s is assumed to be written for %s, with %s", s.Key(), source, keys),
		}
		if _, exists := w.Cluster.Store().Get(api.Secrets, s.Key()); s.Merges && !exists {
			n.Kind, n.Message = reports.Skipped, fmt.Sprintf("%s only adds keys to secret %s, which nothing creates", source, s.Key())
		}
		found.AddNote(n)
	}
}
