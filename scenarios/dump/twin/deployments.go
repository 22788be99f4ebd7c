package twin

import (
	"cmp"
	"slices"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

const (
	hashLabel          = appsv1.DefaultDeploymentUniqueLabelKey
	revisionAnnotation = "deployment.kubernetes.io/revision"
	// formerAnnotation keeps an old template different from the current one, where the dump or the model has lost the difference.
	formerAnnotation = "fauxkube.dev/former-revision"
)

func labelsOf(o api.Object) labels.Set { return o.GetLabels() }

func withHash(selector *metav1.LabelSelector, hash string) *metav1.LabelSelector {
	selector = api.Shallow(selector)
	selector.MatchLabels = api.With(selector.MatchLabels, hashLabel, hash)
	return selector
}

// assumeReplicaSets gives a ReplicaSet to each Deployment that has none. It takes the Deployment's pods that have no controller.
func (b *builder) assumeReplicaSets() {
	orphans := map[string][]*corev1.Pod{}
	for _, pod := range b.Pods {
		if ref := api.ControllerOf(&pod.ObjectMeta); ref == nil && !isMirror(pod) && api.IsPodActive(pod) {
			orphans[pod.Namespace] = append(orphans[pod.Namespace], pod)
		}
	}
	for _, d := range all[*appsv1.Deployment](b, api.Deployments) {
		if len(ownedBy[*appsv1.ReplicaSet](b, d)) > 0 || d.DeletionTimestamp != nil || d.Spec.Paused && d.Status.Replicas == 0 {
			continue
		}
		hash, template := api.TemplateHash(&d.Spec.Template, d.Status.CollisionCount, int(b.Minor)), *d.Spec.Template.DeepCopy()
		name := d.Name[:min(len(d.Name), 252-len(hash))] + "-" + hash
		if get[api.Object](b, api.ReplicaSets, d.Namespace, name) != nil {
			continue
		}
		template.Labels = api.With(template.Labels, hashLabel, hash)
		rs := assume(b, &appsv1.ReplicaSet{
			ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: d.Namespace, Labels: template.Labels, CreationTimestamp: d.CreationTimestamp},
			Spec:       appsv1.ReplicaSetSpec{Replicas: d.Spec.Replicas, Selector: withHash(d.Spec.Selector, hash), Template: template},
		})
		b.own(d, rs)
		selector := selectorOf(d)
		for _, pod := range orphans[d.Namespace] {
			if api.ControllerOf(&pod.ObjectMeta) == nil && selector.Matches(labelsOf(pod)) && sameImages(&template.Spec, &pod.Spec) {
				pod.Labels = api.With(pod.Labels, hashLabel, hash)
				b.own(rs, pod)
			}
		}
	}
}

// alignDeployments prepares the templates of Deployments, ReplicaSets and ReplicationControllers. Afterwards the template of a Deployment
// equals that of the ReplicaSet that was its current one, and that of no other.
func (b *builder) alignDeployments() {
	for _, d := range all[*appsv1.Deployment](b, api.Deployments) {
		b.alignDeployment(d)
	}
	for _, r := range []*api.Resource{api.ReplicaSets, api.ReplicationControllers} {
		for _, o := range all[api.Object](b, r) {
			if b.topOf(o) == o {
				b.prepare(o, api.PodTemplate(o), b.podsOf(o), nil)
			}
		}
	}
}

func (b *builder) alignDeployment(d *appsv1.Deployment) {
	sets := ownedBy[*appsv1.ReplicaSet](b, d)
	current := b.currentReplicaSet(d, sets)
	var own, older []*corev1.Pod
	for _, rs := range sets {
		if rs == current {
			own = b.podsOf(rs)
		} else if *rs.Spec.Replicas > 0 {
			older = append(older, b.podsOf(rs)...)
		}
	}
	b.prepare(d, &d.Spec.Template, own, b.injectedInto(older))
	for _, rs := range sets {
		if rs == current {
			continue
		}
		if *rs.Spec.Replicas > 0 {
			b.prepare(d, &rs.Spec.Template, b.podsOf(rs), nil)
		}
		if sameTemplate(rs.Spec.Template, d.Spec.Template) {
			rs.Spec.Template.Annotations = api.With(rs.Spec.Template.Annotations, formerAnnotation, rs.Name)
		}
	}
	if current == nil {
		return
	}
	before := current.Spec.Template.Labels
	current.Spec.Template, current.Spec.MinReadySeconds = *d.Spec.Template.DeepCopy(), d.Spec.MinReadySeconds
	if hash, ok := before[hashLabel]; ok {
		current.Spec.Template.Labels = api.With(current.Spec.Template.Labels, hashLabel, hash)
	}
	if !selectorOf(current).Matches(labels.Set(current.Spec.Template.Labels)) {
		current.Spec.Template.Labels, d.Spec.Template.Labels = before, api.Without(before, hashLabel)
	}
	if b.rebuilt[current.UID] && len(sets) == 1 {
		current.Spec.Replicas = d.Spec.Replicas
	}
	if revisionOf(current) == 0 {
		highest := revisionOf(slices.MaxFunc(sets, func(x, y *appsv1.ReplicaSet) int { return cmp.Compare(revisionOf(x), revisionOf(y)) }))
		revision := strconv.FormatInt(max(revisionOf(d), highest+1), 10)
		current.Annotations, d.Annotations = api.With(current.Annotations, revisionAnnotation, revision), api.With(d.Annotations, revisionAnnotation, revision)
	}
}

// currentReplicaSet returns the ReplicaSet that the real controller took for the new one, or nil if it had yet to create it.
func (b *builder) currentReplicaSet(d *appsv1.Deployment, sets []*appsv1.ReplicaSet) *appsv1.ReplicaSet {
	sets = slices.Clone(sets)
	slices.SortStableFunc(sets, func(x, y *appsv1.ReplicaSet) int { // the likeliest first
		return cmp.Or(cmp.Compare(revisionOf(y), revisionOf(x)), cmp.Compare(min(*y.Spec.Replicas, 1), min(*x.Spec.Replicas, 1)), y.CreationTimestamp.Compare(x.CreationTimestamp.Time))
	})
	find := func(is func(*appsv1.ReplicaSet) bool) *appsv1.ReplicaSet {
		if i := slices.IndexFunc(sets, is); i >= 0 {
			return sets[i]
		}
		return nil
	}
	if equal := find(func(rs *appsv1.ReplicaSet) bool { return sameTemplate(rs.Spec.Template, d.Spec.Template) }); equal != nil {
		return equal
	}
	// Templates may differ only because one was redacted, written by hand or rebuilt from pods.
	s := &d.Status
	if s.ObservedGeneration != 0 && (s.ObservedGeneration < d.Generation || s.UpdatedReplicas == 0 && *d.Spec.Replicas > 0) {
		return nil
	}
	return cmp.Or(
		find(func(rs *appsv1.ReplicaSet) bool {
			return s.UpdatedReplicas > 0 && revisionOf(d) != 0 && revisionOf(rs) == revisionOf(d)
		}),
		find(func(rs *appsv1.ReplicaSet) bool { return sameImages(&d.Spec.Template.Spec, &rs.Spec.Template.Spec) }),
		find(func(rs *appsv1.ReplicaSet) bool { return s.UpdatedReplicas > 0 && b.rebuilt[rs.UID] }), // Admission may have changed the images.
	)
}

func sameTemplate(x, y corev1.PodTemplateSpec) bool {
	x.Labels, y.Labels = api.Without(x.Labels, hashLabel), api.Without(y.Labels, hashLabel)
	return api.Same(&x, &y)
}

// revisionOf returns the revision of a Deployment or a ReplicaSet, or 0.
func revisionOf(o api.Object) int64 {
	n, _ := strconv.ParseInt(o.GetAnnotations()[revisionAnnotation], 10, 64)
	return n
}
