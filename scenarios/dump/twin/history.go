package twin

import (
	"cmp"
	"reflect"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

// Lead is how long before its dump the simulation of a replay begins. A twin boots in about 11 s, and waits for the rest.
const Lead = 20 * time.Second

// Replay is a history as a simulation repeats it.
type Replay struct {
	Recording *history.History
	// Start is the wall-clock time at which the simulation must begin.
	Start time.Time
	// Changes are those of the recording as the simulated API servers accept them, in the order of time.
	Changes []history.Change
	// Operated has the pods of the model that an operator would create again, as it would send them.
	Operated []*corev1.Pod
}

// BuildForReplay is Build for the runs that play the history of a dump. The dump must have one.
func BuildForReplay(d *dump.Dump) (*Model, error) {
	return build(d, &Replay{Recording: d.History})
}

// beginReplay adapts the objects of the dump, before anything else has changed them.
func (b *builder) beginReplay() {
	b.Replay.Start = cmp.Or(b.dump.Time, b.Time).Add(-Lead)
	b.written = map[history.Ref]corev1.PodTemplateSpec{}
	for _, o := range b.workloads() {
		b.written[history.RefOf(o)] = *api.PodTemplate(o)
	}
	b.takeChanges()
	b.releaseFromRollouts()
	b.restartUnready()
}

// takeChanges copies the changes. Namespaces and classes exist from the start instead, so that what names them does not have to wait.
func (b *builder) takeChanges() {
	named := []*api.Resource{api.Namespaces, api.PriorityClasses, api.RuntimeClasses, api.StorageClasses}
	for _, c := range b.Replay.Recording.Changes {
		r := api.ResourceOf(c.Object)
		if c.Verb == history.Create && slices.Contains(named, r) && get[api.Object](b, r, "", c.Object.GetName()) == nil {
			add(b, c.Object)
			continue
		}
		b.Replay.Changes = append(b.Replay.Changes, c)
	}
}

// releaseFromRollouts takes the ReplicaSets away from Argo's Rollouts. The history has what the real controller did to them, and the
// simulated one would undo that.
func (b *builder) releaseFromRollouts() {
	for _, rs := range all[*appsv1.ReplicaSet](b, api.ReplicaSets) {
		if ref := api.ControllerOf(&rs.ObjectMeta); ref != nil && ref.APIVersion == rollouts.APIVersion && ref.Kind == rollouts.Kind {
			rs.OwnerReferences = nil
		}
	}
	for _, u := range b.dump.Custom {
		name, _, _ := unstructured.NestedString(u.Object, "spec", "workloadRef", "name")
		if d := get[*appsv1.Deployment](b, api.Deployments, u.GetNamespace(), name); d != nil && isRollout(u) {
			d.Spec.Selector = api.Shallow(d.Spec.Selector) // The Deployment that has the template must not adopt them.
			d.Spec.Selector.MatchExpressions = api.Append(d.Spec.Selector.MatchExpressions,
				metav1.LabelSelectorRequirement{Key: rollouts.HashLabel, Operator: metav1.LabelSelectorOpDoesNotExist})
		}
	}
}

// restartUnready lets the kubelets start the pods that were not ready yet and got further later. Otherwise they would stay as they are.
func (b *builder) restartUnready() {
	for _, p := range b.Replay.Recording.Pods {
		if p.At[history.Bound] != history.Before || !p.At[history.Ready].IsRecorded() && !p.RanToItsEnd() {
			continue
		}
		if pod := get[*corev1.Pod](b, api.Pods, p.Owner.Namespace, p.Name); pod != nil && api.IsPodActive(pod) && !api.IsPodReady(pod) {
			pod.Status = corev1.PodStatus{}
		}
	}
}

// prepareChanges does to the objects of the changes what Build has done to those of the dump, and assumes what they name.
func (b *builder) prepareChanges() {
	for i := range b.Replay.Changes {
		c := &b.Replay.Changes[i]
		if c.Verb != history.Create && c.Verb != history.Update {
			continue
		}
		c.Object = c.Object.DeepCopyObject().(api.Object)
		if name := c.Object.GetNamespace(); name != "" && b.objects[api.Namespaces][name] == nil {
			assume(b, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}})
		}
		if hasPodSpec(c) {
			c.Object = b.preparePodSpec(c.Object)
		}
		withoutAllocations(c)
	}
	for _, u := range b.Unmanaged {
		for _, ref := range u.Pods {
			pod := unbound(get[*corev1.Pod](b, api.Pods, ref.Namespace, ref.Name)).DeepCopy()
			withoutAdmission(&pod.Spec)
			b.Replay.Operated = append(b.Replay.Operated, pod)
		}
	}
}

// hasPodSpec reports whether a change sets the spec of a pod, or a template.
func hasPodSpec(c *history.Change) bool {
	sets := c.Verb == history.Create || slices.Contains(c.Fields, history.Template) || slices.Contains(c.Fields, "spec.jobTemplate")
	return sets && api.PodSpecOf(c.Object) != nil
}

// laterSpecs returns those of the pods and templates that the changes set.
func (b *builder) laterSpecs() (specs []*corev1.PodSpec) {
	for i := range b.Replay.Changes {
		if c := &b.Replay.Changes[i]; hasPodSpec(c) {
			specs = append(specs, api.PodSpecOf(c.Object))
		}
	}
	return specs
}

func (b *builder) preparePodSpec(o api.Object) api.Object {
	o = defaulted(o)
	if t := api.PodTemplate(o); t != nil {
		if written, known := b.written[history.RefOf(o)]; known {
			b.carryOver(t, &written, o)
		}
		t.Finalizers = nil
	}
	spec := api.PodSpecOf(o)
	if len(spec.SchedulingGates) > 0 { // A history has no updates of pods.
		spec.SchedulingGates = nil
		b.note(schedulingGates, o)
	}
	withoutSysctls(spec)
	b.simulate(o, spec, nil)
	b.assumeFor(o, spec)
	switch o := o.(type) {
	case *corev1.Pod:
		withoutAdmission(spec)
	case *batchv1.Job:
		withoutGeneratedSelector(o)
	}
	return o
}

// carryOver gives a new template what the model has added to the workload's first one, as far as the new one leaves that part as written.
func (b *builder) carryOver(t, written *corev1.PodTemplateSpec, workload api.Object) {
	first := get[api.Object](b, api.ResourceOf(workload), workload.GetNamespace(), workload.GetName())
	if first == nil {
		return
	}
	prepared := api.PodTemplate(first).DeepCopy()
	for _, key := range api.SortedKeys(prepared.Labels) {
		if _, isWritten := written.Labels[key]; !isWritten && t.Labels[key] == "" {
			t.Labels = api.With(t.Labels, key, prepared.Labels[key])
		}
	}
	before, after := reflect.ValueOf(written.Spec), reflect.ValueOf(prepared.Spec)
	for field, value := range reflect.ValueOf(&t.Spec).Elem().Fields() {
		if equality.Semantic.DeepEqual(value.Interface(), before.FieldByIndex(field.Index).Interface()) {
			value.Set(after.FieldByIndex(field.Index))
		}
	}
	for _, c := range containersOf(&t.Spec) {
		if was := containerNamed(&written.Spec, c.Name); was != nil && equality.Semantic.DeepEqual(c.Resources, was.Resources) {
			c.Resources = api.Deref(containerNamed(&prepared.Spec, c.Name), *c).Resources
		}
	}
	addContainers(&t.Spec, &prepared.Spec, &written.Spec)
}

// refillNamespaces follows each creation of a namespace that was deleted before by those of its Secrets, ConfigMaps and ServiceAccounts.
func (b *builder) refillNamespaces() {
	inside := map[string][]api.Object{}
	for _, r := range []*api.Resource{api.Secrets, api.ConfigMaps, api.ServiceAccounts} {
		for _, o := range all[api.Object](b, r) {
			if name := o.GetName(); (r != api.ServiceAccounts || name != defaultAccount) && name != rootCA {
				inside[o.GetNamespace()] = append(inside[o.GetNamespace()], o)
			}
		}
	}
	var changes []history.Change
	for _, c := range b.Replay.Changes {
		if changes = append(changes, c); c.Verb == history.Create && api.ResourceOf(c.Object) == api.Namespaces {
			for _, o := range inside[c.Object.GetName()] {
				changes = append(changes, history.Change{At: c.At, Verb: history.Create, Object: o})
			}
		}
	}
	b.Replay.Changes = changes
}

// recordedImageBytes is so small that a pull takes no time beyond the registry's answer. The recorded times include the real pulls.
const recordedImageBytes = 1 << 10

// workedImages returns the images of the pods that worked at some time of the recording.
func (b *builder) workedImages() (names []string) {
	for _, p := range b.Replay.Recording.Pods {
		if p.At[history.Ready] != history.Never || p.RanToItsEnd() && p.ExitCode == 0 {
			names = append(names, p.Image)
		}
	}
	return names
}
