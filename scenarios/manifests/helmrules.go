package manifests

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// This file has the reasons for which Helm refuses a chart that it can render. They follow pkg/action/{install,hooks,validate}.go.

// definitionName returns the name of the definition of an object's kind.
func definitionName(m kubectl.Manifest) string { return m.Resource().Name + "." + m.Resource().Group }

// definedSoFar returns the names of the definitions that the dump and earlier inputs have.
func (r *reader) definedSoFar() map[string]bool {
	names := map[string]bool{}
	for _, kind := range r.resources.Resources() {
		names[kind.Name+"."+kind.Group] = kind.Custom
	}
	for _, d := range r.target.definitions() {
		names[d.Name] = true
	}
	return names
}

// skipsDefinition reports whether a document of the folder crds is not written. defines says that missing ones are created.
func (r *reader) skipsDefinition(d chartDocument, defines bool) bool {
	c := &r.Chart
	if defines && (c.definitionPolicy == "CreateReplace" || c.operation == installing && r.variant.Previous == nil) {
		return false
	}
	var h head
	_ = yaml.Unmarshal(d.text, &h) // Decoding the objects reports what is wrong.
	ref := Refs(api.CustomResourceDefinitions, "", h.Metadata.Name)[0]
	isSame := func(d *apiextensionsv1.CustomResourceDefinition) bool { return d.Name == ref.Name }
	isImported := c.definitionPolicy == "" && slices.ContainsFunc(r.target.definitions(), isSame)
	if defines && !r.variant.Previous.has(ref) && !isImported {
		return false
	}
	r.doubtAbout(ref, "the upgrade does not write it, because it is in the chart's folder crds")
	return true
}

// checkDefinitions refuses an object whose kind only a template of the same chart defines. Helm looks up all kinds before it runs a hook
// or creates an object.
func (c *chart) checkDefinitions(templated []kubectl.Manifest) error {
	definitions, _ := splitDefinitions(templated)
	for _, d := range definitions {
		name, users := d.Object().GetName(), slices.Concat(c.hooksBefore(d), c.Objects)
		i := slices.IndexFunc(users, func(m kubectl.Manifest) bool { return definitionName(m) == name })
		if i >= 0 && !c.defined[name] && !c.InCRDs[name] {
			const text = "helm finds no matches for the kind %s, because it has not yet created the definition in its templates: " +
				"move %s to the folder crds, or install it first"
			return users[i].Problem("kind", fmt.Errorf(text, users[i].Resource().Kind, name))
		}
	}
	return nil
}

// hooksBefore returns the hooks that Helm runs before it creates a definition.
func (c *chart) hooksBefore(definition kubectl.Manifest) (earlier []kubectl.Manifest) {
	o := definition.Object()
	events := annotationWords(o, HelmHook)
	hooks := c.Before
	switch {
	case len(events) == 0:
		return ObjectsOf(c.Before)
	case !slices.Contains(events, c.preEvent()):
		earlier, hooks = ObjectsOf(c.Before), c.after
	}
	weight, _ := strconv.Atoi(o.GetAnnotations()["helm.sh/hook-weight"])
	for _, h := range hooks {
		if cmp.Or(cmp.Compare(h.weight, weight), strings.Compare(h.Object().GetName(), o.GetName())) < 0 {
			earlier = append(earlier, h.Manifest)
		}
	}
	return earlier
}

// checkRepeats refuses an object that a chart has twice. Only Helm 4 accepts that, and not behind Flux's post-renderer.
func (c *chart) checkRepeats(objects []kubectl.Manifest) error {
	if !c.Release.ofFlux && (!c.lenient || c.operation != installing) {
		return nil
	}
	seen := map[reports.Ref]bool{}
	for _, m := range objects {
		if seen[RefOf(m.Object())] {
			return m.Problem("metadata.name", fmt.Errorf("the chart has %s twice, which Helm 3 and Flux refuse", Identity(m)))
		}
		seen[RefOf(m.Object())] = true
	}
	return nil
}

// checkName refuses a hook with generateName, unless Helm 3 only creates it. Otherwise Helm deletes or applies it by its name.
func (c *chart) checkName(m kubectl.Manifest, h *head) error {
	onlyCreates := !c.Release.serverSide && !slices.Contains(h.deletePolicies(), beforeCreation)
	if h.Metadata.Name != "" || h.Metadata.GenerateName == "" || onlyCreates {
		return nil
	}
	return m.Problem("metadata.generateName", errors.New("helm refuses a hook without a name: resource name may not be empty"))
}

// refuseTakeover refuses the objects that the release adds, if they exist without its metadata. existing are the objects that steps or
// files have created: see checkOwnership for those of a dump. createsNamespace says that helm has --create-namespace.
func (r *reader) refuseTakeover(path string, existing []api.Object, createsNamespace bool) {
	of := r.Chart.Release
	if of == nil {
		return
	}
	owners := map[reports.Ref]string{}
	for _, o := range existing {
		owners[RefOf(o)], _ = releaseOf(o)
	}
	// Helm looks for the objects before it creates the namespace. Helm 3 then fails to create those that have appeared.
	namespace := of.Namespace
	if createsNamespace && !of.isOfHelm3() && r.target.Object(Refs(api.Namespaces, "", namespace)[0]) == nil {
		namespace = ""
	}
	var foreign []string
	for _, m := range r.Chart.added {
		ref := RefOf(m.Object())
		owner, exists := owners[ref]
		switch {
		case r.target.Object(ref) != nil, r.target != nil && m.Resource() == api.CustomResourceDefinitions && !exists:
		case exists && owner != api.Key(of.Namespace, of.Name):
			foreign = append(foreign, Identity(m)+" (of "+cmp.Or(owner, "no release")+")")
		case exists:
		case isBuiltIn(m, namespace):
			foreign = append(foreign, Identity(m)+" (of Kubernetes itself)")
		case m.Resource() == api.Namespaces && ref.Name == namespace:
			foreign = append(foreign, Identity(m)+" (it must exist before the release; Helm 4 accepts it with --create-namespaces)")
		}
	}
	r.problems = append(r.problems, ownershipError(path, of, foreign))
}

func (r *Release) isOfHelm3() bool { return r.revisions[len(r.revisions)-1].HelmMajor == 3 }

// isBuiltIn reports whether each cluster has an object once it has the namespace of a release.
func isBuiltIn(m kubectl.Manifest, namespace string) bool {
	o := m.Object()
	inNamespace := o.GetNamespace() == namespace || slices.Contains(BuiltInNamespaces, o.GetNamespace())
	switch m.Resource() {
	case api.Namespaces:
		return slices.Contains(BuiltInNamespaces, o.GetName())
	case api.ServiceAccounts:
		return inNamespace && o.GetName() == "default"
	case api.ConfigMaps:
		return inNamespace && o.GetName() == "kube-root-ca.crt"
	case api.Services:
		return api.KeyOf(o) == "default/kubernetes"
	}
	return false
}

// ownershipError returns nil if there are no foreign objects.
func ownershipError(path string, of *Release, foreign []string) error {
	if len(foreign) == 0 {
		return nil
	}
	const text = "helm refuses the release %s, because these objects exist with other ownership metadata: %s; " +
		"check the release's name and namespace, or, if Helm does not deploy them, give the output of helm template to -f"
	return &format.Error{File: path, What: fmt.Sprintf(text, api.Key(of.Namespace, of.Name), format.Abridge(foreign))}
}
