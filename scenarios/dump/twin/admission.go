package twin

import (
	"cmp"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
)

// The programs of mutating webhooks do not run in the twin. What they have added to a workload's pods is therefore written into its template, so that new
// pods are as large as the old ones and go to the same nodes.

// injection is what a pod has beyond the containers of its template.
type injection struct {
	pod      *corev1.Pod
	template *corev1.PodSpec
}

// injectedInto returns what was injected into the newest of some pods, or nil. It serves for a new template that has no pods yet.
func (b *builder) injectedInto(pods []*corev1.Pod) *injection {
	pod := newest(active(pods))
	if pod == nil {
		return nil
	}
	return &injection{pod, api.PodSpecOf(b.controllerOf(pod))}
}

// prepare makes a template of a workload yield pods like the given ones, which were made from it. other may be nil.
func (b *builder) prepare(workload api.Object, t *corev1.PodTemplateSpec, pods []*corev1.Pod, other *injection) {
	written := t.Spec
	*t = *t.DeepCopy()
	if running := active(pods); len(running) > 0 {
		pods = running
	}
	switch {
	case len(pods) > 0:
		sample := newest(pods)
		if addContainers(&t.Spec, &sample.Spec, &t.Spec) {
			b.note(carriedContainers, workload)
		}
		if carryResources(&t.Spec, pods) {
			b.note(carriedResources, workload)
		}
		if placed := carryPlacement(&t.Spec, &sample.Spec, api.ResourceOf(workload) == api.DaemonSets); b.carryLabels(t, pods) || placed {
			b.note(carriedPlacement, workload)
		}
		b.carrySecurity(&t.Spec, sample)
		if scheduler := sample.Spec.SchedulerName; scheduler != corev1.DefaultSchedulerName && scheduler != t.Spec.SchedulerName {
			b.note(otherScheduler, workload)
		}
	case other != nil && addContainers(&t.Spec, &other.pod.Spec, other.template):
		b.note(carriedContainers, workload)
	}
	for i := range t.Spec.Containers {
		if name := t.Spec.Containers[i].Name; t == api.PodTemplate(workload) && containerNamed(&written, name) == nil {
			b.Injected[workload.GetUID()] = append(b.Injected[workload.GetUID()], name)
		}
	}
	b.simulate(workload, &t.Spec, pods)
}

// addContainers adds the containers that a pod has and its own template lacks, with their volumes.
func addContainers(to, pod, template *corev1.PodSpec) (added bool) {
	inject := func(list *[]corev1.Container, from []corev1.Container) {
		var before, after []corev1.Container
		side := &before
		for i := range from {
			if containerNamed(template, from[i].Name) != nil || containerNamed(to, from[i].Name) != nil {
				side = &after
				continue
			}
			c := from[i].DeepCopy()
			c.VolumeMounts = slices.DeleteFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return isTokenVolume(m.Name) })
			for _, v := range pod.Volumes {
				mounted := slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == v.Name })
				if mounted && !slices.ContainsFunc(to.Volumes, func(have corev1.Volume) bool { return have.Name == v.Name }) {
					to.Volumes = append(to.Volumes, v)
				}
			}
			*side, added = append(*side, *c), true
		}
		if len(before)+len(after) > 0 {
			*list = slices.Concat(before, *list, after)
		}
	}
	inject(&to.InitContainers, pod.InitContainers)
	inject(&to.Containers, pod.Containers)
	return added
}

// carryResources gives each container the highest requests and limits that it has in any of its ordinary pods.
func carryResources(spec *corev1.PodSpec, pods []*corev1.Pod) (changed bool) {
	for _, c := range containersOf(spec) {
		requests, limits, seen := corev1.ResourceList{}, corev1.ResourceList{}, false
		for _, pod := range ordinary(c, pods) {
			if same := containerNamed(&pod.Spec, c.Name); same != nil {
				raise(requests, same.Resources.Requests)
				raise(limits, same.Resources.Limits)
				seen = true
			}
		}
		implied := impliedRequests(c)
		for name, q := range implied { //sim:unordered builds another map
			if _, has := requests[name]; !has { // The pods were written by hand.
				requests[name] = q
			}
		}
		if !seen || sameAmounts(requests, implied) && (len(limits) == 0 || sameAmounts(limits, c.Resources.Limits)) {
			continue
		}
		for name, q := range limits { //sim:unordered builds another map
			if q.Cmp(requests[name]) < 0 {
				limits[name] = requests[name]
			}
		}
		c.Resources.Requests, c.Resources.Limits, changed = requests, limits, true
	}
	return changed
}

// impliedRequests returns the requests of a container in a pod. A pod requests what its template only limits.
func impliedRequests(c *corev1.Container) corev1.ResourceList {
	implied := corev1.ResourceList{}
	maps.Copy(implied, c.Resources.Limits)
	maps.Copy(implied, c.Resources.Requests)
	return implied
}

// ordinary returns the pods in which a container has the size of its template, or else the size that more than half of them share.
// The others were resized one by one. If there is no such size, it returns all pods.
func ordinary(template *corev1.Container, pods []*corev1.Pod) []*corev1.Pod {
	like := func(size *corev1.Container) []*corev1.Pod {
		requests := impliedRequests(size)
		return slices.DeleteFunc(slices.Clone(pods), func(pod *corev1.Pod) bool {
			c := containerNamed(&pod.Spec, template.Name)
			return c == nil || !sameAmounts(impliedRequests(c), requests) || !sameAmounts(c.Resources.Limits, size.Resources.Limits)
		})
	}
	if same := like(template); len(same) > 0 {
		return same
	}
	for _, pod := range pods[:len(pods)/2+1] { // A majority has one of these.
		if c := containerNamed(&pod.Spec, template.Name); c != nil {
			if same := like(c); 2*len(same) > len(pods) {
				return same
			}
		}
	}
	return pods
}

func raise(most, other corev1.ResourceList) {
	for name, q := range other { //sim:unordered maxima
		if have, has := most[name]; !has || q.Cmp(have) > 0 {
			most[name] = q
		}
	}
}

func sameAmounts(x, y corev1.ResourceList) bool {
	for name, q := range x { //sim:unordered all must be equal
		if other, has := y[name]; !has || q.Cmp(other) != 0 {
			return false
		}
	}
	return len(x) == len(y)
}

// carryPlacement copies what decides where a pod goes. A DaemonSet keeps its nodes, since its controller chooses them before admission.
func carryPlacement(spec, pod *corev1.PodSpec, isDaemon bool) (changed bool) {
	if spec.PriorityClassName == "" && pod.PriorityClassName != "" {
		spec.PriorityClassName, changed = pod.PriorityClassName, true
	}
	if spec.RuntimeClassName == nil && pod.RuntimeClassName != nil {
		spec.RuntimeClassName, changed = pod.RuntimeClassName, true
	}
	if isDaemon {
		return changed
	}
	known := slices.Concat(spec.Tolerations, registry.NodeTolerations(defaultTolerationSeconds, defaultTolerationSeconds))
	for _, t := range pod.Tolerations {
		if !slices.ContainsFunc(known, func(k corev1.Toleration) bool {
			return k.MatchToleration(&t) && equality.Semantic.DeepEqual(k.TolerationSeconds, t.TolerationSeconds)
		}) {
			spec.Tolerations, changed = append(spec.Tolerations, t), true
		}
	}
	for _, key := range api.SortedKeys(pod.NodeSelector) {
		if _, has := spec.NodeSelector[key]; !has {
			spec.NodeSelector, changed = api.With(spec.NodeSelector, key, pod.NodeSelector[key]), true
		}
	}
	if pod.Affinity == nil && len(pod.TopologySpreadConstraints) == 0 {
		return changed
	}
	from := corev1.PodSpec{Affinity: pod.Affinity, TopologySpreadConstraints: pod.TopologySpreadConstraints}
	from = *from.DeepCopy()
	unmergeLabelKeys(&from)
	if len(spec.TopologySpreadConstraints) == 0 && len(from.TopologySpreadConstraints) > 0 {
		spec.TopologySpreadConstraints, changed = from.TopologySpreadConstraints, true
	}
	have, got := api.Deref(spec.Affinity, corev1.Affinity{}), api.Deref(from.Affinity, corev1.Affinity{})
	merged := corev1.Affinity{
		NodeAffinity: cmp.Or(got.NodeAffinity, have.NodeAffinity), PodAffinity: cmp.Or(have.PodAffinity, got.PodAffinity),
		PodAntiAffinity: cmp.Or(have.PodAntiAffinity, got.PodAntiAffinity),
	}
	if !api.Same(&merged, &have) {
		spec.Affinity, changed = &merged, true
	}
	return changed
}

// carryLabels adds the labels that all pods have and by which Services or budgets select them.
func (b *builder) carryLabels(t *corev1.PodTemplateSpec, pods []*corev1.Pod) (changed bool) {
	if b.selectingKeys == nil {
		b.selectingKeys = b.findSelectingKeys()
	}
	common := commonLabels(pods)
	for _, key := range api.SortedKeys(common) {
		if _, has := t.Labels[key]; !has && key != hashLabel && !isJobLabel(key) && b.selectingKeys[[2]string{pods[0].Namespace, key}] {
			t.Labels, changed = api.With(t.Labels, key, common[key]), true
		}
	}
	return changed
}

// findSelectingKeys returns the namespaces and label keys of the selectors of Services and budgets.
func (b *builder) findSelectingKeys() map[[2]string]bool {
	keys := map[[2]string]bool{}
	for _, s := range all[*corev1.Service](b, api.Services) {
		for _, key := range api.SortedKeys(s.Spec.Selector) {
			keys[[2]string{s.Namespace, key}] = true
		}
	}
	for _, budget := range all[*policyv1.PodDisruptionBudget](b, api.PodDisruptionBudgets) {
		requirements, _ := api.Selector(budget.Spec.Selector).Requirements()
		for _, r := range requirements {
			keys[[2]string{budget.Namespace, r.Key()}] = true
		}
	}
	return keys
}

// carrySecurity copies the security contexts in a namespace that enforces a standard. On OpenShift only admission makes pods meet it.
func (b *builder) carrySecurity(spec *corev1.PodSpec, pod *corev1.Pod) {
	namespace := get[*corev1.Namespace](b, api.Namespaces, "", pod.Namespace)
	if namespace == nil || namespace.Labels["pod-security.kubernetes.io/enforce"] != "restricted" {
		return
	}
	if !api.Same(pod.Spec.SecurityContext, &corev1.PodSecurityContext{}) {
		spec.SecurityContext = pod.Spec.SecurityContext
	}
	for _, c := range containersOf(spec) {
		if same := containerNamed(&pod.Spec, c.Name); same != nil && same.SecurityContext != nil {
			c.SecurityContext = same.SecurityContext
		}
	}
}
