package lint

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
)

// Other products, such as Traefik and cert-manager, follow references between objects. They do not run in a simulation, so these rules
// follow the references instead. The fields of custom kinds come from the table in cluster/addons/products.

// reference is the name of an object in a field of another.
type reference struct {
	// target has no API group, because Traefik has two.
	target reports.Ref
	// port is the number or name of a Service's port, or empty.
	port  string
	field string
	// isAddress says that the field has a host name or a URL. That may lead out of the cluster, or past a headless Service to its pods.
	isAddress bool
}

// traefikSuffix ends the name NAMESPACE-NAME@kubernetescrd, which Traefik gives to a Middleware.
const traefikSuffix = "@kubernetescrd"

func (r reference) leadsTo(o api.Object) bool {
	ref := refs.Of(o)
	isNamed := ref.Name == r.target.Name && (ref.Namespace == "" || ref.Namespace == r.target.Namespace)
	return ref.Kind == r.target.Kind && (isNamed || ref.Namespace+"-"+ref.Name+traefikSuffix == r.target.Name)
}

// deletedTargets returns the objects that still refer to one which the change deletes.
func (d *Change) deletedTargets() (all []Mistake) {
	for _, gone := range d.deleted() {
		if r := api.ResourceOf(gone); isDerived(gone) || r != api.Services && !r.Custom && len(d.Products) == 0 {
			continue // No built-in reference leads to it. This spares reading the other targets.
		}
		target := refs.Of(gone)
		remaining := d.Remaining(target)
		if mayReplace(remaining, target) {
			continue
		}
		users := d.usersAmong(remaining)
		check := func(user reports.Ref, references []reference) {
			for _, r := range references {
				if r.leadsTo(gone) && !slices.ContainsFunc(users, r.leadsTo) {
					text := "still names the deleted " + refs.Title(target) + " in " + r.field
					all = append(all, Mistake{Object: user, Part: target.String(), Others: []reports.Ref{target}, Text: text})
				}
			}
		}
		for _, o := range users {
			check(refs.Of(o), d.referencesOf(o))
		}
		for _, o := range remaining.Unserved {
			user := reports.Ref{Group: o.GroupVersionKind().Group, Kind: o.GetKind(), Namespace: o.GetNamespace(), Name: o.GetName()}
			check(user, d.referencesOfFields(o))
		}
	}
	return all
}

// missingPorts returns the objects that newly refer to a port which its Service lacks.
func (d *Change) missingPorts() []Mistake {
	return onlyNew(d.portsLacking(d.Before), d.portsLacking(d.kept()))
}

func (d *Change) portsLacking(version []api.Object) (all []Mistake) {
	objects := byRef(version)
	for _, o := range version {
		for _, r := range d.referencesOf(o) {
			s, isService := objects[r.target].(*corev1.Service)
			if isService && lacksPort(s, r.port) && (!r.isAddress || s.Spec.ClusterIP != corev1.ClusterIPNone) {
				text := "needs the port " + r.port + " of " + refs.Title(r.target) + ", which lacks it"
				part := r.target.String() + ":" + r.port
				all = append(all, Mistake{Object: refs.Of(o), Part: part, Others: []reports.Ref{r.target}, Text: text})
			}
		}
	}
	return all
}

// missingTargets returns the objects that refer to one which neither version has, and which the old version does not refer to.
// The cluster may have it all the same.
func (d *Change) missingTargets() (all []Mistake) {
	if len(d.Before) == 0 {
		return nil
	}
	wasNamed, known := map[reports.Ref]bool{}, slices.Concat(d.Before, d.After)
	for _, o := range d.Before {
		for _, r := range d.referencesOf(o) {
			wasNamed[r.target] = true
		}
	}
	for _, o := range d.kept() {
		for _, r := range d.referencesOf(o) {
			isOfOtherProvider := strings.Contains(r.target.Name, "@") && !strings.HasSuffix(r.target.Name, traefikSuffix)
			if r.isAddress || isOfOtherProvider || wasNamed[r.target] || slices.ContainsFunc(known, r.leadsTo) || d.mayExist(r) {
				continue
			}
			text := "names the " + r.target.Kind + " " + r.target.Name + " in " + r.field + ", which the manifests do not have"
			all = append(all, Mistake{Object: refs.Of(o), Part: r.target.String(), Text: text})
		}
	}
	return all
}

// mayExist reports whether another target has the object of a reference, or something that is not simulated deploys to its namespace.
func (d *Change) mayExist(r reference) bool {
	remaining := d.Remaining(r.target)
	isBeside := func(t change.Tenant) bool { return t.Namespace == r.target.Namespace }
	return slices.ContainsFunc(remaining.Objects, r.leadsTo) || slices.ContainsFunc(remaining.Unseen, isBeside) ||
		remaining.MayCreate != nil && remaining.MayCreate(r.target)
}

func (d *Change) referencesOf(o api.Object) []reference {
	switch o := o.(type) {
	case *corev1.Service:
		return referenceToAddress(o.Spec.ExternalName, "", "spec.externalName")
	case *networkingv1.Ingress:
		return referencesOfAnnotations(o)
	case *api.Custom:
		tree, _ := o.Tree() // An object that cannot be read names nothing.
		return d.referencesOfFields(&unstructured.Unstructured{Object: tree})
	}
	return nil
}

func (d *Change) referencesOfFields(o *unstructured.Unstructured) (all []reference) {
	for _, t := range d.Products.Named(o) {
		r := reference{target: reports.Ref{Kind: t.Kind.Kind, Namespace: t.Namespace, Name: t.Name}, port: t.Port, field: t.Field}
		// A field without a kind matches several rows, such as those of Issuer and ClusterIssuer. The first has the default.
		hasDefault := slices.ContainsFunc(all, func(first reference) bool {
			return first.field == r.field && first.target.Name == t.Name && first.target.Kind != r.target.Kind
		})
		if t.Kind.Kind == api.Services.Kind && strings.ContainsAny(t.Name, ".:") {
			all = append(all, referenceToAddress(t.Name, t.Port, t.Field)...)
		} else if !hasDefault {
			all = append(all, r)
		}
	}
	return all
}

// referencesOfAnnotations knows those of cert-manager, Traefik and ingress-nginx.
func referencesOfAnnotations(ingress *networkingv1.Ingress) (all []reference) {
	const issuer, authURL = "cert-manager.io/issuer", "nginx.ingress.kubernetes.io/auth-url"
	add := func(kind, annotation string) {
		for name := range strings.SplitSeq(ingress.Annotations[annotation], ",") {
			if target := (reports.Ref{Kind: kind, Namespace: ingress.Namespace, Name: strings.TrimSpace(name)}); target.Name != "" {
				all = append(all, reference{target: target, field: "the annotation " + annotation})
			}
		}
	}
	add("ClusterIssuer", "cert-manager.io/cluster-issuer")
	add(cmp.Or(ingress.Annotations[issuer+"-kind"], "Issuer"), issuer)
	add("Middleware", "traefik.ingress.kubernetes.io/router.middlewares")
	return append(all, referenceToAddress(ingress.Annotations[authURL], "", "the annotation "+authURL)...)
}

// referenceToAddress returns one reference if a host name or URL has the form NAME.NAMESPACE or NAME.NAMESPACE.svc..., and else none.
// A name without a dot would be resolved in the namespace of the other product.
func referenceToAddress(host, port, field string) []reference {
	if u, err := url.Parse(host); err == nil && u.Host != "" {
		host, port = u.Hostname(), cmp.Or(u.Port(), map[string]string{"http": "80", "https": "443"}[u.Scheme])
	}
	labels := strings.Split(host, ".")
	if len(labels) < 2 || len(labels) > 2 && labels[2] != "svc" {
		return nil
	}
	return []reference{{target: refs.To(api.Services, api.Key(labels[1], labels[0])), port: port, field: field, isAddress: true}}
}
