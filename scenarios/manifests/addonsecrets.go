package manifests

import (
	"cmp"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/addons/products"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// NamedSecret is a Secret that an add-on writes for an object, such as an ExternalSecret.
type NamedSecret struct {
	Source api.Object
	Name   string
	Keys   []string
	// Open says that the object does not name all keys. Keys then includes those that pods need.
	Open bool
	// Merges says that the keys are added to a Secret that something else creates.
	Merges bool
	// IsCertificate says that it has a key pair for Hosts.
	IsCertificate bool
	Hosts         []string

	// IsOwned says that the add-on deletes the Secret with its source, and the keys that the source no longer names.
	IsOwned bool
}

// Key returns the namespace and name of the Secret.
func (s *NamedSecret) Key() string { return api.Key(s.Source.GetNamespace(), s.Name) }

// NamedSecrets returns the Secrets that add-ons write for the objects.
func NamedSecrets(objects []kubectl.Manifest) (all []NamedSecret) {
	for _, m := range objects {
		for _, s := range SecretsOf(m.Object(), objects) {
			if s.Source = m.Object(); s.Name == "" {
				continue
			}
			for _, other := range objects {
				s.Merges = s.Merges || other.Resource() == api.Secrets && api.KeyOf(other.Object()) == s.Key()
				if s.Open {
					s.Keys = append(s.Keys, neededKeys(other.Object(), &s)...)
				}
			}
			s.Keys = slices.Compact(slices.Sorted(slices.Values(s.Keys)))
			all = append(all, s)
		}
	}
	return all
}

// neededKeys returns the keys of a Secret that the pods of an object read or mount.
func neededKeys(o api.Object, s *NamedSecret) (all []string) {
	if o.GetNamespace() != s.Source.GetNamespace() {
		return nil
	}
	secret := Refs(api.Secrets, o.GetNamespace(), s.Name)[0]
	list := needs.List{Has: func(ref reports.Ref) bool { return ref != secret }}
	list.Add(o)
	for _, n := range list.All {
		all = append(all, n.Keys()...)
	}
	return all
}

// SecretsOf returns the Secrets that add-ons write for one object. objects are all manifests, in which it looks for issuers and
// for pods.
func SecretsOf(o api.Object, objects []kubectl.Manifest) []NamedSecret {
	if i, ok := o.(*networkingv1.Ingress); ok {
		return ingressCertificates(i, objects)
	}
	r := api.ResourceOf(o)
	if !writesSecret(r) {
		return nil
	}
	created := products.Table{}.Created(forProducts(o))
	if len(created) == 0 {
		return nil
	}
	name, spec := created[0].Name, SpecOf(o)
	switch addons.Of(r) {
	case addons.ExternalSecrets:
		return externalSecret(name, spec)
	case addons.SealedSecrets:
		keys := append(spec.keys("encryptedData"), spec.keys("template", "data")...) // As in SealedSecret.Unseal.
		return []NamedSecret{{Name: name, Keys: keys, IsOwned: !sharesSecret(JsonOf(o))}}
	default:
		return []NamedSecret{certificate(o.GetNamespace(), spec, objects)}
	}
}

// writesSecret reports whether a run writes the Secret for the objects of a kind.
func writesSecret(r *api.Resource) bool {
	addOn := addons.Of(r)
	return addOn == addons.ExternalSecrets && r.Kind == "ExternalSecret" || addOn == addons.SealedSecrets ||
		addOn == addons.CertManager && r.Kind == "Certificate"
}

// sharesSecret matches the annotations with which a SealedSecret does not own all of its Secret.
var sharesSecret = regexp.MustCompile(`sealedsecrets\.bitnami\.com/(patch|skip-set-owner-references)":"true"`).Match

// externalSecret follows ApplyTemplate in the operator's externalsecret_controller_template.go: a template with data replaces the keys
// that were fetched, unless its mergePolicy is Merge.
func externalSecret(name string, spec Fields) []NamedSecret {
	target := spec.At("target")
	if target.Text("creationPolicy") == "None" || len(target.At("manifest")) > 0 {
		return nil
	}
	template := target.At("template")
	s := NamedSecret{
		Name: name, Keys: template.keys("data"),
		Open: len(template.List("templateFrom")) > 0, Merges: target.Text("creationPolicy") == "Merge",
		IsOwned: cmp.Or(target.Text("creationPolicy"), "Owner") == "Owner" && spec.Text("refreshPolicy") != "CreatedOnce",
	}
	if len(s.Keys) == 0 && !s.Open || template.Text("mergePolicy") == "Merge" {
		for _, item := range spec.List("data") {
			s.Keys = append(s.Keys, item.Text("secretKey"))
		}
		s.Open = s.Open || len(spec.List("dataFrom")) > 0
	}
	return []NamedSecret{s}
}

// certificate has the keys that setValues writes in cert-manager's issuing/internal/secret.go.
func certificate(namespace string, spec Fields, objects []kubectl.Manifest) NamedSecret {
	s := NamedSecret{Name: spec.Text("secretName"), Keys: []string{corev1.TLSCertKey, corev1.TLSPrivateKeyKey}, IsCertificate: true}
	s.Hosts, _, _ = unstructured.NestedStringSlice(spec, "dnsNames")
	hasCA := !isACME(cmp.Or(spec.At("issuerRef").Text("kind"), "Issuer"), namespace, spec.At("issuerRef").Text("name"), objects)
	if hasCA {
		s.Keys = append(s.Keys, "ca.crt")
	}
	for _, store := range [][2]string{{"jks", ".jks"}, {"pkcs12", ".p12"}} {
		if create, _ := spec.At("keystores", store[0])["create"].(bool); create {
			if s.Keys = append(s.Keys, "keystore"+store[1]); hasCA {
				s.Keys = append(s.Keys, "truststore"+store[1])
			}
		}
	}
	for _, format := range spec.List("additionalOutputFormats") {
		switch format.Text("type") {
		case "DER":
			s.Keys = append(s.Keys, "key.der")
		case "CombinedPEM":
			s.Keys = append(s.Keys, "tls-combined.pem")
		}
	}
	return s
}

// isACME reports whether an issuer is among the objects and uses ACME. Such issuers do not return the certificate of their CA.
func isACME(kind, namespace, name string, objects []kubectl.Manifest) bool {
	return slices.ContainsFunc(objects, func(m kubectl.Manifest) bool {
		r, o := m.Resource(), m.Object()
		return addons.Of(r) == addons.CertManager && r.Kind == kind && o.GetName() == name && (!r.Namespaced || o.GetNamespace() == namespace) &&
			len(SpecOf(o).At("acme")) > 0
	})
}

// ingressCertificates returns the Secrets of the Certificates that cert-manager creates for an annotated Ingress, if pods need them.
func ingressCertificates(i *networkingv1.Ingress, objects []kubectl.Manifest) (all []NamedSecret) {
	kind, issuer := "Issuer", i.Annotations["cert-manager.io/issuer"]
	if issuer == "" {
		kind, issuer = "ClusterIssuer", i.Annotations["cert-manager.io/cluster-issuer"]
	}
	if issuer == "" {
		return nil
	}
	missing := missingSecrets(objects, nil)[i.Namespace]
	for _, tls := range i.Spec.TLS {
		if missing[tls.SecretName] != nil {
			spec := Fields{"secretName": tls.SecretName, "issuerRef": map[string]any{"kind": kind, "name": issuer}}
			all = append(all, certificate(i.Namespace, spec, objects))
		}
	}
	return all
}
