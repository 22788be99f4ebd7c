package fit

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
)

// pattern makes the further replicas of a workload.
type pattern struct {
	*workload
	template *corev1.PodTemplateSpec
	// gated is true if the template has scheduling gates, which the replicas do not get.
	gated bool
}

// revisionAnnotation numbers the ReplicaSets of a Deployment.
const revisionAnnotation = "deployment.kubernetes.io/revision"

func newPattern(w *workload) *pattern {
	p := &pattern{workload: w}
	if pod, ok := w.Object.(*corev1.Pod); ok {
		p.template = (&corev1.PodTemplateSpec{ObjectMeta: pod.ObjectMeta, Spec: pod.Spec}).DeepCopy()
		p.template.Spec.NodeName, p.template.Spec.EphemeralContainers = "", nil
		delete(p.template.Annotations, corev1.MirrorPodAnnotationKey)
	} else {
		p.template = api.PodTemplate(w.Object).DeepCopy()
		p.addRevisionLabel()
	}
	spec := &p.template.Spec
	p.gated, spec.SchedulingGates = len(spec.SchedulingGates) > 0, nil
	// A replica that ended would leave its room to the next one. A deadline stays, because the scopes of quotas depend on it.
	spec.RestartPolicy = corev1.RestartPolicyAlways
	if spec.ActiveDeadlineSeconds != nil {
		spec.ActiveDeadlineSeconds = new(int64(math.MaxInt32))
	}
	shortenGracePeriod(spec)
	return p
}

// shortenGracePeriod lets a deleted replica go at once. The API server refuses a hook that sleeps for longer than the grace period.
func shortenGracePeriod(spec *corev1.PodSpec) {
	const seconds = 1
	spec.TerminationGracePeriodSeconds = new(int64(seconds))
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		if c.Lifecycle == nil {
			continue
		}
		for _, hook := range []*corev1.LifecycleHandler{c.Lifecycle.PostStart, c.Lifecycle.PreStop} {
			if hook != nil && hook.Sleep != nil {
				hook.Sleep.Seconds = min(hook.Sleep.Seconds, seconds)
			}
		}
	}
}

// addRevisionLabel adds the label of the newest revision, which matchLabelKeys may refer to.
func (p *pattern) addRevisionLabel() {
	if set, ok := p.Object.(*appsv1.StatefulSet); ok && set.Status.UpdateRevision != "" {
		p.template.Labels = api.With(p.template.Labels, appsv1.StatefulSetRevisionLabel, set.Status.UpdateRevision)
	}
	newest := -1
	for _, set := range p.replicaSets() {
		if rollouts.IsCurrent(p.Object, set) {
			p.template = set.Spec.Template.DeepCopy()
			return
		}
		if revision, _ := strconv.Atoi(set.Annotations[revisionAnnotation]); revision > newest {
			newest = revision
			p.template = set.Spec.Template.DeepCopy() // A paused Deployment scales this, whatever its own template is.
		}
	}
}

// check refuses a workload whose pods the simulated scheduler would never see.
func (p *pattern) check(schedulers []string) error {
	spec := &p.template.Spec
	switch {
	case len(spec.Containers) == 0:
		return fmt.Errorf("%s has no pod template: the dump lacks its ReplicaSets, or its workloadRef is missing", nameOf(p.Object))
	case spec.NodeName != "":
		return fmt.Errorf("%s sets spec.nodeName, so no scheduler places its pods", nameOf(p.Object))
	case spec.SchedulerName != "" && !slices.Contains(schedulers, spec.SchedulerName):
		return fmt.Errorf("%s wants the scheduler %s, which is not simulated", nameOf(p.Object), spec.SchedulerName)
	}
	return nil
}

// replica returns a further pod, and the claims that a StatefulSet creates for it. number begins at 0.
//
// The pod has the workload's labels, so that affinities and spread constraints count it. Its controller is the namespace, so that the
// workload neither adopts nor deletes it.
func (p *pattern) replica(number int) (pod *corev1.Pod, claims []*corev1.PersistentVolumeClaim) {
	const longestPrefix = 40
	namespace, _ := p.store.Get(api.Namespaces, p.GetNamespace())
	prefix := p.GetName()[:min(len(p.GetName()), longestPrefix)]
	pod = &corev1.Pod{Spec: p.template.Spec, ObjectMeta: metav1.ObjectMeta{
		Namespace: p.GetNamespace(), Name: fmt.Sprintf("%s-fit-%d", strings.TrimRight(prefix, ".-"), number+1), Labels: p.template.Labels, Annotations: p.template.Annotations,
		OwnerReferences: []metav1.OwnerReference{api.ControllerRef(namespace)},
	}}
	set, ok := p.Object.(*appsv1.StatefulSet)
	if !ok {
		return pod, nil
	}
	ordinal := int(api.Deref(set.Spec.Ordinals, appsv1.StatefulSetOrdinals{}).Start) + wanted(set) + number
	for _, template := range set.Spec.VolumeClaimTemplates {
		claim := &corev1.PersistentVolumeClaim{Spec: template.Spec, ObjectMeta: metav1.ObjectMeta{
			Namespace: set.Namespace, Name: fmt.Sprintf("%s-%s-%d", template.Name, set.Name, ordinal), Labels: template.Labels, Annotations: template.Annotations,
		}}
		others := slices.DeleteFunc(slices.Clone(pod.Spec.Volumes), func(v corev1.Volume) bool { return v.Name == template.Name })
		pod.Spec.Volumes = append(others, corev1.Volume{Name: template.Name, VolumeSource: corev1.VolumeSource{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim.Name},
		}})
		claims = append(claims, claim)
	}
	return pod, claims
}

// singleNodeClaim returns a claim that all replicas share although only one node can attach it, or "". The scheduler ignores that limit.
func (p *pattern) singleNodeClaim() string {
	pod, own := p.replica(0)
	for _, v := range pod.Spec.Volumes[:len(pod.Spec.Volumes)-len(own)] {
		if v.PersistentVolumeClaim == nil {
			continue
		}
		o, ok := p.store.Get(api.PersistentVolumeClaims, api.Key(pod.Namespace, v.PersistentVolumeClaim.ClaimName))
		if ok && slices.Equal(o.(*corev1.PersistentVolumeClaim).Spec.AccessModes, []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}) {
			return o.GetName()
		}
	}
	return ""
}
