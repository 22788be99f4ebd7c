package manifests

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// Releases follow pkg/action/{upgrade,rollback,validate}.go and Client.Update of Helm v4. A dump lacks Helm's own records, so the
// objects of a release are found by the metadata that Helm gives them.
const (
	managedBy        = "app.kubernetes.io/managed-by"
	releaseName      = "meta.helm.sh/release-name"
	releaseNamespace = "meta.helm.sh/release-namespace"
	resourcePolicy   = "helm.sh/resource-policy"

	applyAsHelm = "apply -f - --server-side --field-manager=helm"

	codeReleaseUpgraded reports.Code = "release-upgraded"
	codeReleaseGuessed  reports.Code = "release-guessed"
	codeValuesUnknown   reports.Code = "release-values-unknown"
)

// operation is what helm does to a release, as the names of hooks have it.
type operation string

const (
	installing  operation = "install"
	upgrading   operation = "upgrade"
	rollingBack operation = "rollback"
)

// Release is the state of a Helm release after the steps so far.
type Release struct {
	Name, Namespace string
	objects         []api.Object
	// revisions are those that steps have made. imported says that the dump has an earlier one.
	revisions []RenderedChart
	imported  bool
	// serverSide says that Helm writes it with server-side apply.
	serverSide bool
	// ofFlux says that Flux deploys it, which forces conflicts. takesOver says that it adopts the objects of others.
	ofFlux, takesOver bool
}

// Releases has the releases of a cluster by namespace/name.
type Releases map[string]*Release

// releaseOf returns the key of the release that owns an object, or "". guessed says that the dump lacks the annotations' values, as
// those of earlier versions of import do.
func releaseOf(o api.Object) (key string, guessed bool) {
	name, labels := o.GetAnnotations()[releaseName], o.GetLabels()
	switch {
	case labels[managedBy] != "Helm":
		return "", false
	case strings.HasPrefix(name, freetext.ValueHashPrefix):
		return api.Key(o.GetNamespace(), cmp.Or(labels["app.kubernetes.io/instance"], labels["release"])), true
	case name == "":
		return "", api.ResourceOf(o) == api.Secrets
	}
	return api.Key(o.GetAnnotations()[releaseNamespace], name), false
}

func (c *Cluster) releases() Releases {
	all := Releases{}
	objects := c.roots()
	for _, d := range c.definitions() {
		objects = append(objects, d)
	}
	for _, o := range objects {
		key, _ := releaseOf(o)
		namespace, name, _ := strings.Cut(key, "/")
		if name == "" {
			continue
		}
		if all[key] == nil {
			all[key] = &Release{Name: name, Namespace: namespace, imported: true}
		}
		all[key].objects = append(all[key].objects, o)
	}
	return all
}

func (r *reader) beginRevision(of *Release, rendered RenderedChart) {
	if len(of.revisions) == 0 { // An upgrade keeps the method of the installation.
		of.serverSide = rendered.HelmMajor >= 4 && !slices.ContainsFunc(of.objects, repeatsVariable)
	}
	of.revisions = append(of.revisions, rendered)
	r.Chart.Release, r.Chart.lenient = of, rendered.HelmMajor == 3
	r.scenario.AddNote(rendered.Notes...)
}

// repeatsVariable reports whether a container has a variable twice, which shows that server-side apply has not written it.
func repeatsVariable(o api.Object) bool {
	pod := api.PodSpecOf(o)
	return pod != nil && slices.ContainsFunc(slices.Concat(pod.InitContainers, pod.Containers), func(c corev1.Container) bool {
		names := map[string]bool{}
		for _, variable := range c.Env {
			names[variable.Name] = true
		}
		return len(names) < len(c.Env)
	})
}

// defineFromDump gives the twin the dump's definition for a document, if it does not serve the kind.
func (r *reader) defineFromDump(h *head) {
	if r.resources.ForKind(h.APIVersion, h.Kind) != nil || r.scenario.SkipUnknownKinds {
		return
	}
	for _, d := range r.target.definitions() {
		if d.Spec.Names.Kind == h.Kind && strings.HasPrefix(h.APIVersion, d.Spec.Group+"/") {
			kind := api.CustomResourceDefinitions
			text := JsonOf(Fields{
				"apiVersion": kind.APIVersion(), "kind": kind.Kind, "spec": d.Spec,
				"metadata": Fields{"name": d.Name, "annotations": d.Annotations},
			})
			r.resources.Expect(d)
			r.Chart.Objects = append(r.Chart.Objects, r.decode(folders.File{Path: "the dump", Data: text}, false, true)...)
		}
	}
}

// own returns an object with the metadata of the release.
func (r *Release) own(m kubectl.Manifest) (kubectl.Manifest, error) {
	labels := api.With(m.Object().GetLabels(), managedBy, "Helm")
	annotations := api.With(api.With(m.Object().GetAnnotations(), releaseName, r.Name), releaseNamespace, r.Namespace)
	return m.Edited(func(document map[string]any) {
		o := unstructured.Unstructured{Object: document}
		o.SetLabels(labels)
		o.SetAnnotations(annotations)
	})
}

// dropped returns the objects that Helm deletes when the next revision has the wanted ones.
func (r *Release) dropped(wanted map[reports.Ref]bool) []api.Object {
	return slices.DeleteFunc(slices.Clone(r.objects), func(o api.Object) bool {
		policy := o.GetAnnotations()[resourcePolicy]
		return wanted[RefOf(o)] || policy == "keep" || strings.HasPrefix(policy, freetext.ValueHashPrefix)
	})
}

// replaceObjects makes objects those of the release, and finds the ones that Helm removes.
func (r *reader) replaceObjects(path string, manifests []kubectl.Manifest) {
	of, had, wanted := r.Chart.Release, map[reports.Ref]bool{}, map[reports.Ref]bool{}
	for _, o := range of.objects {
		had[RefOf(o)] = true
	}
	var objects []api.Object
	for _, m := range manifests {
		objects = append(objects, m.Object())
		wanted[RefOf(m.Object())] = true
		if !had[RefOf(m.Object())] {
			r.Chart.added = append(r.Chart.added, m)
		}
	}
	if !of.takesOver {
		r.checkOwnership(path, wanted)
	}
	r.Chart.removed = of.dropped(wanted)
	if key := api.Key(of.Namespace, of.Name); of.imported && len(of.revisions) == 1 {
		r.scenario.AddNote(reports.Note{Kind: reports.Remark, Code: codeReleaseUpgraded, Subject: key, Message: "the cluster has the release " + key + ", so the chart upgrades it"})
		if of.revisions[0].NoValues {
			r.scenario.AddNote(reports.Note{
				Kind: reports.Assumed, Code: codeValuesUnknown, Subject: key,
				Message: "the release " + key + " gets the chart's default values; helm would reuse its previous ones, which a dump lacks: " +
					"if it has any, give the output of helm get values -o yaml as a file of values",
			})
		}
	}
	of.objects = objects
}

// checkOwnership refuses objects that exist outside of the release.
func (r *reader) checkOwnership(path string, wanted map[reports.Ref]bool) {
	own := api.Key(r.Chart.Release.Namespace, r.Chart.Release.Name)
	existing := slices.DeleteFunc(r.target.roots(), func(o api.Object) bool { key, _ := releaseOf(o); return r.releases[key] != nil })
	for _, key := range api.SortedKeys(r.releases) {
		existing = append(existing, r.releases[key].objects...)
	}
	var foreign, unsure []string
	for _, o := range existing {
		switch key, guessed := releaseOf(o); {
		case !wanted[RefOf(o)] && key != own:
		case guessed:
			unsure = append(unsure, titleOf(o))
		case key == "":
			foreign = append(foreign, titleOf(o)+" (of no release)")
		case key != own:
			foreign = append(foreign, titleOf(o)+" (of "+key+")")
		}
	}
	if len(unsure) > 0 {
		r.scenario.AddNote(reports.Note{
			Kind: reports.Assumed, Code: codeReleaseGuessed, Subject: own,
			Message: "the dump lacks Helm's annotations, so the release " + own + " is recognised by labels; import again to be sure about " + format.Abridge(unsure),
		})
	}
	r.problems = append(r.problems, ownershipError(path, r.Chart.Release, foreign))
}

// releasedFields returns further fields of a stored object that an upgrade replaces. Data is left alone if the chart has none, because
// programs fill such objects.
func releasedFields(stored, wanted api.Object) Fields {
	blank := func(keys []string) Fields {
		data := Fields{}
		for _, key := range keys {
			data[key] = ""
		}
		return data
	}
	switch wanted := wanted.(type) {
	case *corev1.ConfigMap:
		if len(wanted.Data) > 0 {
			return Fields{"data": blank(api.SortedKeys(stored.(*corev1.ConfigMap).Data))}
		}
	case *corev1.Secret:
		if len(wanted.Data)+len(wanted.StringData) > 0 {
			return Fields{"data": blank(api.SortedKeys(stored.(*corev1.Secret).Data))}
		}
	}
	if r := api.ResourceOf(stored); r == api.Ingresses || r == api.ResourceQuotas {
		all, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(stored) // The types of the API can be converted.
		return Fields{"spec": all["spec"]}
	}
	return nil
}

// upgraded returns the objects of the releases that are upgraded.
func (in *Contents) upgraded() (all []kubectl.Manifest) {
	if in.Chart.operation == upgrading {
		all = slices.Clone(in.Chart.Objects)
	}
	if in.Sync != nil {
		for _, u := range in.Sync.Units {
			if c := in.Sync.Charts[u]; c != nil && u.Upgraded != "" {
				all = append(all, c.Objects...)
			}
		}
	}
	return all
}

// adoptData returns a step that marks the releasedFields as applied, without changing them.
func (in *Contents) adoptData(run Runner) []format.Step {
	var lines []string
	for _, m := range in.upgraded() {
		stored := run.Cluster.Object(RefOf(m.Object()))
		if stored == nil {
			continue
		}
		if applied := releasedFields(stored, m.Object()); applied != nil {
			patch := Fields{"metadata": Fields{"annotations": Fields{corev1.LastAppliedConfigAnnotation: string(JsonOf(applied))}}}
			lines = append(lines, "patch "+TargetOf(stored)+" -p "+layout.Command(string(JsonOf(patch))))
		}
	}
	if len(lines) == 0 {
		return nil
	}
	return []format.Step{{Name: "adopt data", Do: run.Kubectl(lines...)}}
}
