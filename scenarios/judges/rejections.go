package judges

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

const codeRejected reports.Code = "pods-rejected"

// Rejected reports whether a change of a pod is its rejection: it fails with a reason before its kubelet has reported on any container.
func Rejected(old, pod *corev1.Pod) bool {
	return old != nil && pod != nil && pod.Spec.NodeName != "" && old.Status.Phase == corev1.PodPending && len(old.Status.ContainerStatuses) == 0 &&
		pod.Status.Phase == corev1.PodFailed && pod.Status.Reason != ""
}

// RejectionsJudge notes the pods that kubelets refused to run. They may be gone by the end of a run, and then nothing else shows them.
type RejectionsJudge struct {
	Passive
	byReason map[string]*group
}

type group struct {
	first *corev1.Pod
	count int
}

// Observe implements Judge.
func (j *RejectionsJudge) Observe(c *cluster.Commit) {
	for i := range c.Changes {
		old, _ := c.Changes[i].Old.(*corev1.Pod)
		pod, _ := c.Changes[i].New.(*corev1.Pod)
		if !Rejected(old, pod) {
			continue
		}
		if j.byReason == nil {
			j.byReason = map[string]*group{}
		}
		if j.byReason[pod.Status.Reason] == nil {
			j.byReason[pod.Status.Reason] = &group{first: pod}
		}
		j.byReason[pod.Status.Reason].count++
	}
}

// Report implements Judge.
func (j *RejectionsJudge) Report() (_ []reports.Finding, notes []reports.Note) {
	for _, reason := range api.SortedKeys(j.byReason) {
		g := j.byReason[reason]
		text := fmt.Sprintf("kubelets rejected %s (%s), first %s on %s",
			units.Count(g.count, "pod"), reason, api.KeyOf(g.first), g.first.Spec.NodeName)
		if a := g.first.Annotations; a[gpu.AnnotationCount]+a[gpu.AnnotationMilli] != "" && a[gpu.AnnotationIndex] == "" {
			text += "; the scheduler sees GPUs in annotations and sizes only with spec.cluster.scheduler.policy"
		}
		notes = append(notes, reports.Note{Kind: reports.Remark, Code: codeRejected, Subject: reason, Objects: []reports.Ref{refs.Of(g.first)}, Message: text})
	}
	return nil, notes
}
