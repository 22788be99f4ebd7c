package rollouts

import (
	"cmp"
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
)

const deadlineAnnotation = "scale-down-deadline"

// Defaults of utils/defaults.
const defaultHistoryLimit, defaultScaleDownDelaySeconds = 10, 30

// hashOf identifies a ReplicaSet. One in a dump that was written by hand may lack the label.
func hashOf(rs *appsv1.ReplicaSet) Name     { return Name(cmp.Or(rs.Labels[HashLabel], rs.Name)) }
func size(rs *appsv1.ReplicaSet) int32      { return *rs.Spec.Replicas }
func available(rs *appsv1.ReplicaSet) int32 { return min(rs.Status.AvailableReplicas, size(rs)) }

func total(sets []*appsv1.ReplicaSet, of func(*appsv1.ReplicaSet) int32) (n int32) {
	for _, rs := range sets {
		n += of(rs)
	}
	return n
}

func withHash(sets []*appsv1.ReplicaSet, hash Name) *appsv1.ReplicaSet {
	if i := slices.IndexFunc(sets, func(rs *appsv1.ReplicaSet) bool { return hashOf(rs) == hash }); i >= 0 {
		return sets[i]
	}
	return nil
}

func byAge(a, b *appsv1.ReplicaSet) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) }

// findSets lists the ReplicaSets, and creates that of the present template if necessary.
func (p *pass) findSets() error {
	all, err := client.ListAll[*appsv1.ReplicaSet](p.t, p.client, api.ReplicaSets, p.object.Namespace, nil)
	if err != nil {
		return err
	}
	fresh := p.defaulted(&appsv1.ReplicaSet{Spec: appsv1.ReplicaSetSpec{Replicas: new(int32), Template: *p.Spec.Template.DeepCopy()}}).(*appsv1.ReplicaSet)
	// The hash must differ from that of a workloadRef's Deployment.
	want, hash := p.Spec.bare(fresh), api.TemplateHash(&fresh.Spec.Template, new(int32(-1)), api.DefaultMinor)
	for _, rs := range all {
		if !metav1.IsControlledBy(rs, p.object) {
			continue
		}
		rs = api.Shallow(rs)
		p.sets = append(p.sets, rs)
		if (p.next == nil || hashOf(rs) == p.Status.CurrentPodHash) && (hashOf(rs) == Name(hash) || equality.Semantic.DeepEqual(p.Spec.bare(rs), want)) {
			p.next = rs
		}
	}
	if slices.SortStableFunc(p.sets, byAge); p.next != nil {
		return nil
	}
	t := &fresh.Spec.Template
	t.Labels, fresh.Spec.Selector = api.With(t.Labels, HashLabel, hash), p.Spec.Selector.DeepCopy()
	fresh.Spec.Selector.MatchLabels = api.With(fresh.Spec.Selector.MatchLabels, HashLabel, hash)
	fresh.ObjectMeta = metav1.ObjectMeta{
		Name: p.object.Name + "-" + hash, Namespace: p.object.Namespace, Labels: t.Labels, OwnerReferences: []metav1.OwnerReference{api.ControllerRef(p.object)},
	}
	p.avoidStablePods(&t.Spec)
	if fresh, err = client.Create(p.t, p.client, api.ReplicaSets, fresh); err == nil {
		p.next = api.Shallow(fresh)
		p.sets = append(p.sets, p.next)
	}
	return err
}

// avoidStablePods adds the strategy's antiAffinity.
func (p *pass) avoidStablePods(pod *corev1.PodSpec) {
	rule := p.Spec.shared().AntiAffinity
	if rule == nil || p.Status.StableRS == "" {
		return
	}
	term := corev1.PodAffinityTerm{TopologyKey: corev1.LabelHostname, Namespaces: []string{p.object.Namespace}, LabelSelector: &metav1.LabelSelector{
		MatchExpressions: []metav1.LabelSelectorRequirement{{Key: HashLabel, Operator: metav1.LabelSelectorOpIn, Values: []string{string(p.Status.StableRS)}}},
	}}
	pod.Affinity = cmp.Or(pod.Affinity, &corev1.Affinity{})
	a := cmp.Or(pod.Affinity.PodAntiAffinity, &corev1.PodAntiAffinity{})
	if pod.Affinity.PodAntiAffinity = a; rule.Preferred == nil {
		a.RequiredDuringSchedulingIgnoredDuringExecution = append(a.RequiredDuringSchedulingIgnoredDuringExecution, term)
		return
	}
	a.PreferredDuringSchedulingIgnoredDuringExecution = append(a.PreferredDuringSchedulingIgnoredDuringExecution,
		corev1.WeightedPodAffinityTerm{Weight: rule.Preferred.Weight, PodAffinityTerm: term})
}

// bare returns the template of a ReplicaSet without what the controller adds.
func (s *spec) bare(rs *appsv1.ReplicaSet) *corev1.PodTemplateSpec {
	t := rs.Spec.Template.DeepCopy()
	delete(t.Labels, HashLabel)
	s.assign(&t.ObjectMeta, role{})
	if t.Spec.Affinity == nil {
		return t
	}
	added := func(t corev1.PodAffinityTerm) bool {
		return t.LabelSelector != nil && len(t.LabelSelector.MatchExpressions) == 1 && t.LabelSelector.MatchExpressions[0].Key == HashLabel
	}
	if a := t.Spec.Affinity.PodAntiAffinity; a != nil {
		a.RequiredDuringSchedulingIgnoredDuringExecution = slices.DeleteFunc(a.RequiredDuringSchedulingIgnoredDuringExecution, added)
		a.PreferredDuringSchedulingIgnoredDuringExecution = slices.DeleteFunc(a.PreferredDuringSchedulingIgnoredDuringExecution,
			func(t corev1.WeightedPodAffinityTerm) bool { return added(t.PodAffinityTerm) })
		if a.Size() == 0 {
			t.Spec.Affinity.PodAntiAffinity = nil
		}
	}
	if t.Spec.Affinity.Size() == 0 {
		t.Spec.Affinity = nil
	}
	return t
}

// assign replaces the labels and annotations of any role by those of one, and reports whether that changes them.
func (s *spec) assign(m *metav1.ObjectMeta, to role) (changed bool) {
	stable, next := s.roles()
	for _, of := range []func(*metav1.ObjectMeta) *map[string]string{
		func(m *metav1.ObjectMeta) *map[string]string { return &m.Labels },
		func(m *metav1.ObjectMeta) *map[string]string { return &m.Annotations },
	} {
		values := *of(m)
		for _, key := range slices.Concat(api.SortedKeys(*of(&stable.metadata)), api.SortedKeys(*of(&next.metadata))) {
			if value, has := (*of(&to.metadata))[key]; has {
				values = api.With(values, key, value)
			} else if value, has := (*of(&s.Template.ObjectMeta))[key]; has {
				values = api.With(values, key, value)
			} else {
				values = api.Without(values, key)
			}
		}
		changed = changed || !maps.Equal(values, *of(m))
		*of(m) = values
	}
	return changed
}

// prepareSets gives each ReplicaSet and its pods the metadata of their role, and deletes those beyond the history's limit.
func (p *pass) prepareSets() {
	stable, next := p.Spec.roles()
	roles := map[*appsv1.ReplicaSet]role{p.next: next}
	roles[p.stable] = stable
	excess := len(p.sets) - len(roles) - int(p.Spec.historyLimit())
	for _, rs := range p.sets {
		to, inUse := roles[rs]
		if !inUse && excess > 0 && size(rs)+rs.Status.Replicas == 0 && p.err == nil {
			excess, p.err = excess-1, client.Delete(p.t, p.client, api.ReplicaSets, rs.Namespace, rs.Name, nil)
			continue
		}
		if p.Spec.assign(&rs.Spec.Template.ObjectMeta, to) && p.err == nil {
			var pods []*corev1.Pod
			pods, p.err = client.ListAll[*corev1.Pod](p.t, p.client, api.Pods, rs.Namespace, api.Selector(rs.Spec.Selector))
			for _, pod := range pods {
				if pod = api.Shallow(pod); p.Spec.assign(&pod.ObjectMeta, to) {
					write(p, pod)
				}
			}
			p.save(rs)
		}
		if inUse && rs.Annotations[deadlineAnnotation] != "" {
			rs.Annotations = api.Without(rs.Annotations, deadlineAnnotation)
			p.save(rs)
		}
	}
	if p.next.Spec.MinReadySeconds != p.Spec.MinReadySeconds {
		p.next.Spec.MinReadySeconds = p.Spec.MinReadySeconds
		p.save(p.next)
	}
}

func (p *pass) save(rs *appsv1.ReplicaSet) { *rs = *write(p, api.Shallow(rs)) }

func (p *pass) resize(rs *appsv1.ReplicaSet, n int32) {
	if size(rs) != n {
		rs.Spec.Replicas = &n
		p.save(rs)
	}
}

// others are the ReplicaSets that have replicas, and are neither stable nor new.
func (p *pass) others() []*appsv1.ReplicaSet {
	return slices.DeleteFunc(slices.Clone(p.sets), func(rs *appsv1.ReplicaSet) bool { return rs == p.next || rs == p.stable || size(rs) == 0 })
}

// retire scales the other ReplicaSets to zero. Those that are delayed, or were before, first wait for scaleDownDelaySeconds.
func (p *pass) retire(delayed bool) {
	for _, rs := range p.others() {
		deadline, err := time.Parse(time.RFC3339, rs.Annotations[deadlineAnnotation])
		if err != nil && delayed {
			deadline = client.Now(p.env.Process).Add(time.Duration(api.Deref(p.Spec.shared().ScaleDownDelaySeconds, defaultScaleDownDelaySeconds)) * time.Second)
			rs.Annotations = api.With(rs.Annotations, deadlineAnnotation, deadline.UTC().Format(time.RFC3339))
			p.save(rs)
		}
		if p.hasPassed(deadline) {
			p.resize(rs, 0)
		}
	}
}
