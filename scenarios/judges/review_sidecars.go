package judges

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// restartedSidecars returns a note about the pods that have succeeded although a sidecar was restarted several times, if there are any.
func (i *Inactive) restartedSidecars() []reports.Note {
	note := reports.Note{Kind: reports.Remark, Code: "sidecar-restarted"}
	var first, sidecar string
	for _, o := range i.store.List(api.Pods, "", nil) {
		pod, ok := o.(*corev1.Pod)
		if !ok || pod.Status.Phase != corev1.PodSucceeded || i.isUntouched(o) {
			continue
		}
		if name := restartedSidecar(pod); name != "" {
			if first == "" {
				first, sidecar = ObjectName(o), name
			}
			note.Objects = append(note.Objects, refs.Of(o))
		}
	}
	if first == "" {
		return nil
	}
	note.Message = fmt.Sprintf("%s: completed, but its sidecar %s was restarted several times", first, sidecar)
	if more := len(note.Objects) - 1; more > 0 {
		note.Message += fmt.Sprintf("; so were sidecars of %d more", more)
	}
	return []reports.Note{note}
}

// restartedSidecar returns the name of a sidecar that was restarted several times, or "".
func restartedSidecar(pod *corev1.Pod) string {
	for i := range pod.Spec.InitContainers {
		c := &pod.Spec.InitContainers[i]
		restarted := func(s corev1.ContainerStatus) bool { return s.Name == c.Name && s.RestartCount > 1 }
		if api.IsSidecar(c) && slices.ContainsFunc(pod.Status.InitContainerStatuses, restarted) {
			return c.Name
		}
	}
	return ""
}
