package twin

import (
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kinds"
)

// simulate takes out of a template what new pods would wait for in vain, because the component that acts on it is not simulated.
func (b *builder) simulate(workload api.Object, spec *corev1.PodSpec, pods []*corev1.Pod) {
	// A scheduler that has placed none of the pods may not exist.
	isServed := len(pods) == 0 || slices.ContainsFunc(pods, func(p *corev1.Pod) bool { return p.Spec.NodeName != "" })
	if spec.SchedulerName != corev1.DefaultSchedulerName && isServed {
		spec.SchedulerName = corev1.DefaultSchedulerName
		b.note(otherScheduler, workload)
	}
	if len(spec.ReadinessGates) > 0 || slices.ContainsFunc(pods, func(p *corev1.Pod) bool { return len(p.Spec.ReadinessGates) > 0 }) {
		spec.ReadinessGates = nil
		b.note(readinessGates, workload)
	}
	if len(spec.SchedulingGates) > 0 && isServed && len(pods) > 0 {
		spec.SchedulingGates = nil
		b.note(schedulingGates, workload)
	}
	if slices.ContainsFunc(pods, api.IsPodReady) {
		withoutSysctls(spec)
	}
	if withoutDevices(spec) {
		b.note(devicesLeftOut, workload)
	}
	b.simulateVolumes(workload, spec)
}

// withoutSysctls removes the sysctls of a pod that has run. The real kubelets allow them, but the twin's have the default list.
func withoutSysctls(spec *corev1.PodSpec) {
	if c := spec.SecurityContext; c != nil && len(c.Sysctls) > 0 {
		spec.SecurityContext = api.Shallow(c)
		spec.SecurityContext.Sysctls = nil
	}
}

// withoutDevices removes the claims for devices. The twin's nodes have no drivers that could prepare them.
func withoutDevices(spec *corev1.PodSpec) (had bool) {
	if len(spec.ResourceClaims) == 0 {
		return false
	}
	spec.ResourceClaims, spec.Containers, spec.InitContainers = nil, slices.Clone(spec.Containers), slices.Clone(spec.InitContainers)
	for _, c := range containersOf(spec) {
		c.Resources.Claims = nil
	}
	return true
}

// simulateVolumes replaces inline volumes of types that are not simulated, such as nfs and csi, by empty directories.
func (b *builder) simulateVolumes(o api.Object, spec *corev1.PodSpec) {
	for i, v := range spec.Volumes {
		if v.Projected != nil || v.ConfigMap != nil || v.EmptyDir != nil || kinds.Inactive(&corev1.Pod{Spec: corev1.PodSpec{Volumes: spec.Volumes[i : i+1]}}) == "" {
			continue
		}
		spec.Volumes = api.Replace(spec.Volumes, i, corev1.Volume{Name: v.Name, VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}})
		if api.ResourceOf(o) != api.Pods || api.ControllerOf(api.Meta(o)) == nil {
			b.note(inlineVolumes, o)
		}
	}
}

// removeFinalizers takes off nodes, pods and templates the finalizers that nothing in the twin would remove. They would block every drain.
// An object that is stuck keeps them.
func (b *builder) removeFinalizers() {
	remove := func(o api.Object, m *metav1.ObjectMeta) {
		if len(m.Finalizers) == 0 || b.overdue(m.DeletionTimestamp) {
			return
		}
		kept := slices.DeleteFunc(slices.Clone(m.Finalizers), func(f string) bool {
			return f != batchv1.JobTrackingFinalizer && f != metav1.FinalizerDeleteDependents && f != metav1.FinalizerOrphanDependents
		})
		if len(kept) < len(m.Finalizers) {
			m.Finalizers = kept
			b.note(finalizersRemoved, o)
		}
	}
	for _, n := range b.Nodes {
		if n.DeletionTimestamp == nil { // Otherwise the finalizer is all that keeps it.
			remove(n, &n.ObjectMeta)
		}
	}
	for _, pod := range b.Pods {
		remove(pod, &pod.ObjectMeta)
	}
	for _, o := range b.workloads() {
		remove(o, &api.PodTemplate(o).ObjectMeta)
	}
}

// removeDeadlines takes activeDeadlineSeconds off the pods and Jobs that have not ended. The dump does not say when they would finish, so
// the twin keeps them running. Templates keep their deadlines.
func (b *builder) removeDeadlines() {
	if b.Replay != nil {
		return
	}
	for _, pod := range b.Pods {
		if pod.Spec.ActiveDeadlineSeconds != nil && api.IsPodActive(pod) {
			pod.Spec.ActiveDeadlineSeconds = nil
			b.note(deadlinesRemoved, pod)
		}
	}
	for _, job := range all[*batchv1.Job](b, api.Jobs) {
		if job.Spec.ActiveDeadlineSeconds != nil && ending(job) == nil && len(active(b.podsOf(job))) > 0 {
			job.Spec.ActiveDeadlineSeconds = nil
			b.note(deadlinesRemoved, job)
		}
	}
}
