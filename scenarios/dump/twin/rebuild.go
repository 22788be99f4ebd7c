package twin

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/daemonset"
)

// rebuildOwners rebuilds the missing controllers of active pods from the pods.
func (b *builder) rebuildOwners() {
	missing := func(pod *corev1.Pod) *metav1.OwnerReference {
		ref := api.ControllerOf(&pod.ObjectMeta)
		if ref == nil || ref.Name == "" || !createsPods(resourceOf(ref)) || !api.IsPodActive(pod) || get[api.Object](b, resourceOf(ref), pod.Namespace, ref.Name) != nil {
			return nil
		}
		return ref
	}
	for _, g := range groupByOwner(b.Pods, missing) {
		pods := api.Items[*corev1.Pod](g.members)
		m := metav1.ObjectMeta{Name: g.ref.Name, Namespace: g.namespace, UID: g.ref.UID, CreationTimestamp: newest(pods).CreationTimestamp}
		template, count := templateOf(pods, g.ref.Name), new(int32(len(pods)))
		selector := &metav1.LabelSelector{MatchLabels: template.Labels}
		switch resourceOf(&g.ref) {
		case api.ReplicaSets:
			b.rebuildReplicaSet(m, template, pods)
		case api.ReplicationControllers:
			assume(b, &corev1.ReplicationController{ObjectMeta: m, Spec: corev1.ReplicationControllerSpec{Replicas: count, Selector: template.Labels, Template: &template}})
		case api.StatefulSets:
			b.rebuildStatefulSet(m, template, pods)
		case api.DaemonSets:
			b.rebuildDaemonSet(m, template, pods)
		case api.Jobs:
			if template.Spec.RestartPolicy == corev1.RestartPolicyAlways {
				template.Spec.RestartPolicy = corev1.RestartPolicyNever
			}
			assume(b, &batchv1.Job{ObjectMeta: m, Spec: batchv1.JobSpec{Parallelism: count, ManualSelector: new(true), Selector: selector,
				Template: template}})
		}
	}
}

// ownerLabel selects the pods of a rebuilt controller that have no other label in common.
const ownerLabel = "fauxkube.dev/owner"

// isPodLabel reports whether a controller or the API server sets a label on each pod separately.
func isPodLabel(key string) bool {
	switch key {
	case appsv1.ControllerRevisionHashLabelKey, generationLabel, appsv1.StatefulSetPodNameLabel, appsv1.PodIndexLabel, batchv1.JobCompletionIndexAnnotation,
		corev1.LabelTopologyZone, corev1.LabelTopologyRegion:
		return true
	}
	return false
}

// commonLabels returns the labels that all pods have, without those that are set on each pod separately.
func commonLabels(pods []*corev1.Pod) map[string]string {
	common := maps.Clone(pods[0].Labels)
	maps.DeleteFunc(common, func(key, value string) bool {
		return isPodLabel(key) || slices.ContainsFunc(pods, func(p *corev1.Pod) bool { other, has := p.Labels[key]; return !has || other != value })
	})
	return common
}

// templateOf returns a template from which pods like the newest one come.
func templateOf(pods []*corev1.Pod, owner string) corev1.PodTemplateSpec {
	if len(commonLabels(pods)) == 0 {
		for _, pod := range pods {
			pod.Labels = api.With(pod.Labels, ownerLabel, api.SafeEncode(owner[max(len(owner)-63, 0):]))
		}
	}
	pod := newest(pods)
	t := corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: commonLabels(pods), Annotations: pod.Annotations}, Spec: *pod.Spec.DeepCopy()}
	s := &t.Spec
	s.NodeName, s.Priority, s.PreemptionPolicy, s.Overhead, s.EphemeralContainers, s.SchedulingGates = "", nil, nil, nil, nil, nil
	s.Volumes = slices.DeleteFunc(s.Volumes, func(v corev1.Volume) bool { return isTokenVolume(v.Name) })
	for _, c := range containersOf(s) {
		c.VolumeMounts = slices.DeleteFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return isTokenVolume(m.Name) })
	}
	unmergeLabelKeys(s)
	return t
}

func isTokenVolume(name string) bool { return strings.HasPrefix(name, "kube-api-access-") }

// unmergeLabelKeys removes the requirements that an API server has derived from matchLabelKeys and mismatchLabelKeys.
func unmergeLabelKeys(s *corev1.PodSpec) {
	unmerge := func(selector *metav1.LabelSelector, keys []string) {
		if selector != nil {
			selector.MatchExpressions = slices.DeleteFunc(selector.MatchExpressions, func(e metav1.LabelSelectorRequirement) bool { return slices.Contains(keys, e.Key) })
		}
	}
	terms := func(required []corev1.PodAffinityTerm, preferred []corev1.WeightedPodAffinityTerm) {
		for _, w := range preferred {
			required = api.Append(required, w.PodAffinityTerm)
		}
		for _, t := range required {
			unmerge(t.LabelSelector, slices.Concat(t.MatchLabelKeys, t.MismatchLabelKeys))
		}
	}
	for _, c := range s.TopologySpreadConstraints {
		unmerge(c.LabelSelector, c.MatchLabelKeys)
	}
	if a := s.Affinity; a != nil && a.PodAffinity != nil {
		terms(a.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution, a.PodAffinity.PreferredDuringSchedulingIgnoredDuringExecution)
	}
	if a := s.Affinity; a != nil && a.PodAntiAffinity != nil {
		terms(a.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution, a.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution)
	}
}

func (b *builder) rebuildReplicaSet(m metav1.ObjectMeta, template corev1.PodTemplateSpec, pods []*corev1.Pod) {
	m.Labels = template.Labels
	rs := &appsv1.ReplicaSet{ObjectMeta: m, Spec: appsv1.ReplicaSetSpec{
		Replicas: new(int32(len(pods))), Selector: &metav1.LabelSelector{MatchLabels: template.Labels}, Template: template,
	}}
	if d := b.deploymentOf(m.Namespace, m.Name); d != nil && selectorOf(d).Matches(labelsOf(rs)) {
		rs.OwnerReferences = []metav1.OwnerReference{api.ControllerRef(d)}
		if hash, ok := template.Labels[hashLabel]; ok {
			rs.Spec.Selector = withHash(d.Spec.Selector, hash)
		}
	}
	b.rebuilt[assume(b, rs).UID] = true
}

// ordinalOf returns the ordinal of a StatefulSet's pod, or -1 if the name is not that of one.
func ordinalOf(set, pod string) int32 {
	digits, ok := strings.CutPrefix(pod, set+"-")
	if n, err := strconv.ParseUint(digits, 10, 31); ok && err == nil {
		return int32(n)
	}
	return -1
}

func (b *builder) rebuildStatefulSet(m metav1.ObjectMeta, template corev1.PodTemplateSpec, pods []*corev1.Pod) {
	sample := newest(pods)
	first, last := max(ordinalOf(m.Name, sample.Name), 0), int32(0)
	spec := appsv1.StatefulSetSpec{ServiceName: template.Spec.Subdomain, Selector: &metav1.LabelSelector{MatchLabels: template.Labels}}
	for _, pod := range pods {
		if ordinal := ordinalOf(m.Name, pod.Name); ordinal >= 0 {
			first, last = min(first, ordinal), max(last, ordinal)
		}
		if pod.Labels[revisionLabel] != sample.Labels[revisionLabel] {
			spec.UpdateStrategy.Type = appsv1.OnDeleteStatefulSetStrategyType
		}
	}
	if spec.Replicas = new(last - first + 1); first > 0 {
		spec.Ordinals = &appsv1.StatefulSetOrdinals{Start: first}
	}
	template.Spec.Hostname, template.Spec.Subdomain = "", ""
	template.Spec.Volumes = slices.DeleteFunc(template.Spec.Volumes, func(v corev1.Volume) bool {
		if v.PersistentVolumeClaim == nil || v.PersistentVolumeClaim.ClaimName != v.Name+"-"+sample.Name {
			return false
		}
		claim := corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: v.Name}, Spec: assumedClaimSpec()}
		if dumped := get[*corev1.PersistentVolumeClaim](b, api.PersistentVolumeClaims, m.Namespace, v.PersistentVolumeClaim.ClaimName); dumped != nil {
			claim.Spec = dumped.Spec
			claim.Spec.VolumeName = ""
		}
		spec.VolumeClaimTemplates = append(spec.VolumeClaimTemplates, claim)
		return true
	})
	spec.Template = template
	assume(b, &appsv1.StatefulSet{ObjectMeta: m, Spec: spec})
}

func (b *builder) rebuildDaemonSet(m metav1.ObjectMeta, template corev1.PodTemplateSpec, pods []*corev1.Pod) {
	spec := appsv1.DaemonSetSpec{Selector: &metav1.LabelSelector{MatchLabels: template.Labels}}
	sample, has := newest(pods), map[string]bool{}
	for _, pod := range pods {
		has[api.TargetNode(pod)] = true
		if pod.Labels[revisionLabel] != sample.Labels[revisionLabel] {
			spec.UpdateStrategy.Type = appsv1.OnDeleteDaemonSetStrategyType
		}
	}
	// The controller has replaced the node affinity of each pod by the name of its node.
	if template.Spec.Affinity == nil {
		template.Spec.Affinity = &corev1.Affinity{}
	}
	template.Spec.Affinity.NodeAffinity = nil
	var with, without []*corev1.Node
	runsOn := daemonRunsOn(&template.Spec)
	for _, n := range b.Nodes {
		if has[n.Name] {
			with = append(with, n)
		} else if runsOn(n) {
			without = append(without, n)
		}
	}
	if len(without) > 0 {
		template.Spec.Affinity.NodeAffinity = &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
			NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: []corev1.NodeSelectorRequirement{separate(with, without)}}},
		}}
	}
	spec.Template = template
	assume(b, &appsv1.DaemonSet{ObjectMeta: m, Spec: spec})
}

// daemonRunsOn returns a function that reports whether a node gets a pod of a DaemonSet.
func daemonRunsOn(spec *corev1.PodSpec) func(*corev1.Node) bool {
	affinity, tolerations := nodeaffinity.GetRequiredNodeAffinity(&corev1.Pod{Spec: *spec}), daemonset.Tolerations(spec)
	repels := func(t *corev1.Taint) bool { return t.Effect != corev1.TaintEffectPreferNoSchedule }
	return func(n *corev1.Node) bool {
		matches, _ := affinity.Match(n) // A term that cannot be parsed matches nothing.
		_, untolerated := corev1helpers.FindMatchingUntoleratedTaint(klog.Logger{}, n.Spec.Taints, tolerations, repels, false)
		return matches && !untolerated && (spec.NodeName == "" || spec.NodeName == n.Name)
	}
}

// separate returns a requirement that some nodes meet and others do not. It uses the label with the fewest values, so that new nodes of the
// same pools are likely to meet it too.
func separate(with, without []*corev1.Node) corev1.NodeSelectorRequirement {
	best := corev1.NodeSelectorRequirement{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpDoesNotExist}
	if len(with) == 0 {
		return best
	}
	for _, key := range api.SortedKeys(with[0].Labels) {
		values := map[string]bool{}
		lacks := slices.ContainsFunc(with, func(n *corev1.Node) bool { v, has := n.Labels[key]; values[v] = true; return !has })
		overlaps := slices.ContainsFunc(without, func(n *corev1.Node) bool { v, has := n.Labels[key]; return has && values[v] })
		isBetter := best.Values == nil || len(values) < len(best.Values) || len(values) == len(best.Values) && best.Key == corev1.LabelHostname
		if !lacks && (!overlaps && isBetter || key == corev1.LabelHostname && best.Values == nil) {
			best = corev1.NodeSelectorRequirement{Key: key, Operator: corev1.NodeSelectorOpIn, Values: api.SortedKeys(values)}
		}
	}
	return best
}
