package rewind

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
)

// rebuild brings back the objects whose only entry is their deletion, to which most kinds answer without the object. Their pods always
// have bodies. A twin would rebuild the owners and nodes of pods too, but a deletion is replayed only if the dump has the object.
func (r *rewinder) rebuild(lost []key) error {
	if len(lost) == 0 {
		return nil
	}
	r.dropEndedPods(lost)
	model, err := twin.Build(r.result())
	if err != nil {
		return err
	}
	rebuilt := map[key]api.Object{}
	for _, o := range model.Objects {
		if _, isCustom := o.(*api.Custom); isCustom {
			continue
		}
		if rs, isSet := o.(*appsv1.ReplicaSet); isSet && len(rs.OwnerReferences) == 0 {
			if d := deploymentOf(rs); d != nil && (rebuilt[keyOf(d)] == nil || isScaledUp(rs)) {
				rebuilt[keyOf(d)] = d
			}
		}
		if k := keyOf(o); k.kind.HasPodTemplate() || k.kind == api.Nodes {
			rebuilt[k] = o
		}
	}
	for _, k := range lost {
		switch o := rebuilt[k]; {
		case o != nil:
			r.objects[k] = o.DeepCopyObject().(api.Object)
			r.objects[k].SetUID("") // That of its deletion's entry must not differ from it.
			r.guess(guessRebuilt, k)
		case k.kind != api.ReplicaSets && k.kind != api.Jobs: // Those without active pods are past, and are cleaned up all the time.
			r.guess(guessLost, k)
		}
	}
	for _, k := range lost {
		if rs, exists := r.objects[k].(*appsv1.ReplicaSet); exists && len(rs.OwnerReferences) == 0 {
			if d := deploymentOf(rs); d != nil && r.objects[keyOf(d)] != nil {
				rs.OwnerReferences = []metav1.OwnerReference{api.ControllerRef(r.objects[keyOf(d)])}
			}
		}
	}
	return nil
}

// noteUnlisted names the namespaces, and the kinds without one, that may have lost objects of which the log shows nothing.
func (r *rewinder) noteUnlisted() {
	for _, k := range slices.SortedFunc(maps.Keys(r.unlisted), compareKeys) { //sim:unordered they are sorted
		switch namespace := (key{kind: api.Namespaces, name: k.namespace}); {
		case r.unlisted[k][0].At.After(r.until):
		case k.namespace == "":
			r.guesses[guessUnlisted] = append(r.guesses[guessUnlisted], k.kind.Name)
		case !r.trackOf(namespace).replaced || r.trackOf(namespace).deleted:
			r.guess(guessUnlisted, namespace)
		}
	}
}

// inferDeletion marks an object as deleted if a deletecollection without a response covers its nearest version.
func (r *rewinder) inferDeletion(k key) {
	t := r.trackOf(k)
	o := cmp.Or(t.first, r.before[k])
	for _, w := range r.unlisted[key{kind: k.kind, namespace: k.namespace}] {
		if selects := w.Selector(); o != nil && selects != nil && selects(o) && (t.first == nil || t.first.GetDeletionTimestamp() != nil) {
			t.deleted, r.tracks[k] = true, t
		}
	}
}

// dropEndedPods removes those whose Job is lost. They would stay for ever.
func (r *rewinder) dropEndedPods(lost []key) {
	for _, o := range r.sorted() {
		pod, isPod := o.(*corev1.Pod)
		if ref := api.ControllerOf(api.Meta(o)); isPod && api.IsPodTerminal(pod) && ref != nil && ref.Kind == api.Jobs.Kind {
			job := key{kind: api.Jobs, namespace: pod.Namespace, name: ref.Name}
			if _, isLost := slices.BinarySearchFunc(lost, job, compareKeys); isLost {
				delete(r.objects, keyOf(pod))
			}
		}
	}
}

// deploymentOf returns a Deployment that would have made a ReplicaSet, or nil if its name does not end in its hash.
func deploymentOf(rs *appsv1.ReplicaSet) *appsv1.Deployment {
	name, isHashed := strings.CutSuffix(rs.Name, "-"+rs.Labels[hashLabel])
	if !isHashed {
		return nil
	}
	template := *rs.Spec.Template.DeepCopy()
	delete(template.Labels, hashLabel)
	return &appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: rs.Namespace, CreationTimestamp: rs.CreationTimestamp},
		Spec: appsv1.DeploymentSpec{
			Replicas: rs.Spec.Replicas, Selector: &metav1.LabelSelector{MatchLabels: template.Labels}, Template: template,
		},
	}
}
