package manifests

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin/baseline"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// Cluster is a cluster that was imported from a dump, and to which manifests are applied. A nil *Cluster is an empty cluster.
type Cluster struct {
	Deployed
	Baseline *baseline.Baseline
	// Define adds its custom kinds to a table.
	Define func(*api.Table)
	// Hashed and Anonymized are as in dump.Dump.
	Hashed, Anonymized bool
}

// Object returns the object that a reference names, or nil. c may be nil.
func (c *Cluster) Object(ref reports.Ref) api.Object {
	if c == nil {
		return nil
	}
	return c.Baseline.Named(ref)
}

// wasBroken reports whether the cluster has an object of that name that did not work. The run then checks that it does not get worse.
func (c *Cluster) wasBroken(o api.Object) bool {
	original := c.Object(RefOf(o))
	return original != nil && c.Baseline.Broken(original.GetUID())
}

// leaveOutImmutable leaves out the objects that exist and cannot be changed, if only values that the dump lacks can differ. The API server
// would refuse even the manifest that they were made from. hashed are those of them whose values a dump from kubectl would have.
func (c *Cluster) leaveOutImmutable(s *format.Scenario, objects []kubectl.Manifest) (rest, hashed []kubectl.Manifest) {
	note := reports.Note{Kind: reports.Skipped, Code: codeImmutableKept}
	var names []string
	rest = slices.DeleteFunc(objects, func(m kubectl.Manifest) bool {
		if !c.cannotCompare(m.Object()) {
			return false
		}
		note.Objects, names = append(note.Objects, RefOf(m.Object())), append(names, Identity(m))
		if m.Resource() != api.Secrets {
			hashed = append(hashed, m)
		}
		return true
	})
	if len(names) > 0 {
		note.Message = "not applied, because they exist, are immutable, and the dump does not have their values to compare with: " + format.Abridge(names)
		s.AddNote(note)
	}
	return rest, hashed
}

// cannotCompare reports whether an object is immutable, has hidden values, and shows no change in its keys or images.
func (c *Cluster) cannotCompare(applied api.Object) bool {
	switch o := c.Object(RefOf(applied)).(type) {
	case *batchv1.Job:
		job, _ := applied.(*batchv1.Job)
		hasNewImage := job != nil && slices.ContainsFunc(job.Spec.Template.Spec.Containers, func(next corev1.Container) bool {
			return !slices.ContainsFunc(o.Spec.Template.Spec.Containers, func(old corev1.Container) bool { return old.Image == next.Image })
		})
		return c.Hashed && !hasNewImage && anyHash.Match(JsonOf(o.Spec))
	case *corev1.Pod:
		return c.Hashed && anyHash.Match(JsonOf(o.Spec))
	case *corev1.ConfigMap:
		next, ok := applied.(*corev1.ConfigMap)
		return ok && c.Hashed && api.Deref(o.Immutable, false) && hasKeys(o.Data, next.Data) && hasKeys(o.BinaryData, next.BinaryData)
	case *corev1.Secret: // Some tools dump Secrets without their keys.
		next, ok := applied.(*corev1.Secret)
		return ok && api.Deref(o.Immutable, false) && (len(o.Data) == 0 || hasKeys(o.Data, next.Data) && hasKeys(o.Data, next.StringData))
	}
	return false
}

// hasKeys reports whether stored has all keys of applied.
func hasKeys[S, A any](stored map[string]S, applied map[string]A) bool {
	return !slices.ContainsFunc(api.SortedKeys(applied), func(key string) bool {
		_, has := stored[key]
		return !has
	})
}

// adoption returns a step that gives kubectl's annotation to the objects that exist without it, if there are any. Without it, apply would
// keep the fields that a manifest no longer has, whereas Helm and server-side apply remove them.
func (c *Cluster) adoption(s *format.Scenario, objects []kubectl.Manifest, run Runner) ([]format.Step, error) {
	step := stepFor(format.RoleAdopt, run.Kubectl("apply -f -"))
	note := reports.Note{Kind: reports.Assumed, Code: codeAdopted}
	var names []string
	for _, m := range objects {
		original := c.Object(RefOf(m.Object()))
		if original == nil {
			continue
		}
		spec := replacedFields(original)
		if spec == nil || original.GetAnnotations()[corev1.LastAppliedConfigAnnotation] != "" {
			continue
		}
		text, err := json.Marshal(Fields{
			"apiVersion": m.Resource().APIVersion(), "kind": m.Resource().Kind, "spec": spec,
			"metadata": Fields{"namespace": original.GetNamespace(), "name": original.GetName()},
		})
		if err != nil {
			return nil, err
		}
		step.Manifest += fmt.Sprintf("---\n%s\n", text)
		note.Objects, names = append(note.Objects, RefOf(original)), append(names, Identity(m))
	}
	if len(names) == 0 {
		return nil, nil
	}
	note.Message = "kubectl apply has not written these, so their manifests are assumed to replace pod templates and rules, as with Helm: " + format.Abridge(names)
	s.AddNote(note)
	return []format.Step{step}, nil
}

// replacedFields returns the fields of an object's spec that come from its manifest or are defaults, or nil. Numbers of replicas and
// addresses are not among them.
func replacedFields(o api.Object) Fields {
	template := func(t *corev1.PodTemplateSpec) Fields {
		return Fields{"metadata": Fields{"labels": t.Labels}, "spec": t.Spec}
	}
	switch o := o.(type) {
	case *appsv1.Deployment:
		return Fields{
			"selector": o.Spec.Selector, "template": template(&o.Spec.Template),
			"strategy": o.Spec.Strategy, "minReadySeconds": o.Spec.MinReadySeconds,
		}
	case *appsv1.StatefulSet:
		return Fields{
			"selector": o.Spec.Selector, "template": template(&o.Spec.Template),
			"updateStrategy": o.Spec.UpdateStrategy, "minReadySeconds": o.Spec.MinReadySeconds,
		}
	case *appsv1.DaemonSet:
		return Fields{
			"selector": o.Spec.Selector, "template": template(&o.Spec.Template),
			"updateStrategy": o.Spec.UpdateStrategy, "minReadySeconds": o.Spec.MinReadySeconds,
		}
	case *api.Custom:
		if api.IsRollout(api.ResourceOf(o)) {
			spec := maps.Clone(SpecOf(o))
			delete(spec, "replicas")
			return spec
		}
	case *corev1.Service:
		ports := slices.Clone(o.Spec.Ports)
		for i := range ports {
			ports[i].NodePort = 0
		}
		return Fields{"selector": api.Without(o.Spec.Selector, rollouts.HashLabel), "ports": ports}
	case *batchv1.CronJob:
		return fieldsOf(o.Spec)
	case *policyv1.PodDisruptionBudget:
		return fieldsOf(o.Spec)
	case *autoscalingv2.HorizontalPodAutoscaler:
		return fieldsOf(o.Spec)
	case *networkingv1.NetworkPolicy:
		return fieldsOf(o.Spec)
	}
	return nil
}

func fieldsOf[Spec any](spec Spec) Fields {
	all, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(&spec) // The types of the API can be converted.
	return all
}

// prepareCluster makes the manifests applicable to an imported cluster. It leaves out immutable objects, matches hashed values,
// and adds steps that let kubectl apply take over existing objects.
func (in *Version) prepareCluster(s *format.Scenario, run Runner) error {
	c := run.Cluster
	if c == nil {
		return nil
	}
	s.AddNote(c.matchNotes(slices.Concat(in.Plain, in.Chart.Objects))...)
	before := len(in.Plain)
	var keptPlain, keptOfChart []kubectl.Manifest
	in.Plain, keptPlain = c.leaveOutImmutable(s, in.Plain)
	in.Chart.Objects, keptOfChart = c.leaveOutImmutable(s, in.Chart.Objects)
	if in.rewritten = in.rewritten || len(in.Plain) < before; len(in.Plain)+len(in.Chart.Objects) == 0 {
		return errors.New("all objects of the manifests exist and are immutable, and the dump does not have their values: there is nothing to apply")
	}
	if err := in.matchHashes(s, c, slices.Concat(keptPlain, keptOfChart)); err != nil {
		return err
	}
	secrets := &Installer{Scenario: s, Run: run, created: map[string]bool{}}
	secrets.add("correct assumed secrets", c.assumedWithOtherType(slices.Concat(in.Plain, in.Chart.Objects)), "delete -f -", "apply -f -")
	steps, err := c.adoption(s, slices.Concat(in.Plain, in.Chart.Objects), run)
	s.Spec.Steps = slices.Concat(s.Spec.Steps, steps, in.adoptData(run))
	return errors.Join(secrets.err, err)
}

// assumedWithOtherType returns the Secrets that the dump lacks, and whose type the twin has guessed wrong. A type cannot be changed.
func (c *Cluster) assumedWithOtherType(objects []kubectl.Manifest) []kubectl.Manifest {
	typeOf := func(o api.Object) corev1.SecretType { return cmp.Or(o.(*corev1.Secret).Type, corev1.SecretTypeOpaque) }
	return slices.DeleteFunc(objects, func(m kubectl.Manifest) bool {
		stored := c.Object(RefOf(m.Object()))
		return m.Resource() != api.Secrets || stored == nil || slices.Contains(c.secrets, RefOf(stored)) ||
			typeOf(stored) == typeOf(m.Object())
	})
}

// matchNotes says which objects are new, and where that is probably not meant: the workloads of the cluster are then not tested.
func (c *Cluster) matchNotes(objects []kubectl.Manifest) (notes []reports.Note) {
	if c.Anonymized {
		notes = append(notes, reports.Note{
			Kind: reports.Skipped, Code: codeAnonymized,
			Message: "the names in the dump are replaced, so the manifests match none of its namespaces and objects; import without --anonymize to test a change",
		})
	}
	var created []string
	for _, m := range objects {
		ref := RefOf(m.Object())
		if c.Object(ref) != nil {
			continue
		}
		if created = append(created, Identity(m)); !m.Resource().HasPodTemplate() {
			continue
		}
		if namespaces := c.Baseline.NamespacesOf(ref); len(namespaces) > 0 {
			notes = append(notes, reports.Note{
				Kind: reports.Skipped, Code: codeNamesake, Subject: Identity(m), Objects: []reports.Ref{ref},
				Message: fmt.Sprintf("%s is new; the one of that name in %s is not changed. "+
					"If you mean that one, give its namespace with -n",
					Identity(m), format.Abridge(namespaces)),
			})
		}
	}
	return append(notes, reports.Note{
		Kind: reports.Remark, Code: codeMatched,
		Message: fmt.Sprintf("the cluster has %d of the %d objects in the manifests; new: %s", len(objects)-len(created), len(objects), format.Abridge(created)),
	})
}

// Deployed has the facts about earlier deployments that are in a dump but not in its twin. The twin adds objects, and drops
// definitions and references to missing owners.
type Deployed struct {
	// Version is that of the API server, or empty.
	Version string
	// unowned are the objects that no controller has made.
	unowned []reports.Ref
	secrets []reports.Ref
	defined []*apiextensionsv1.CustomResourceDefinition
}

// DeployedIn collects these facts from a dump.
func DeployedIn(d *dump.Dump) Deployed {
	result := Deployed{Version: d.ServerVersion}
	for _, o := range d.Objects {
		if _, ok := o.(*corev1.Secret); ok {
			result.secrets = append(result.secrets, RefOf(o))
		}
		if definition, ok := o.(*apiextensionsv1.CustomResourceDefinition); ok {
			result.defined = append(result.defined, definition)
		} else if len(o.GetOwnerReferences()) == 0 {
			result.unowned = append(result.unowned, RefOf(o))
		}
	}
	for _, o := range d.Custom {
		if o.GetAPIVersion() == rollouts.APIVersion && o.GetKind() == rollouts.Kind && len(o.GetOwnerReferences()) == 0 {
			result.unowned = append(result.unowned, reports.Ref{Group: rollouts.Group, Kind: rollouts.Kind, Namespace: o.GetNamespace(), Name: o.GetName()})
		}
	}
	return result
}

// roots returns the objects of the twin that the dump has without an owner.
func (c *Cluster) roots() (all []api.Object) {
	if c == nil {
		return nil
	}
	for _, ref := range c.unowned {
		if o := c.Object(ref); o != nil {
			all = append(all, o)
		}
	}
	return all
}

func (c *Cluster) definitions() []*apiextensionsv1.CustomResourceDefinition {
	if c == nil {
		return nil
	}
	return c.defined
}
