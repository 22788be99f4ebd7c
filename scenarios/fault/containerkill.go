package fault

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// killContainers kills containers of pods with SIGKILL: those with the given names, or else the first one of each pod. The kubelet
// starts them again.
func (i *injection) killContainers(pods []*corev1.Pod, names []string) error {
	for _, pod := range pods {
		if pod.Spec.NodeName == "" {
			i.spare(pod)
			continue
		}
		node, err := i.kubelet(pod.Spec.NodeName)
		if err != nil {
			return err
		}
		static := pod.Annotations[corev1.MirrorPodAnnotationKey] // The UID that the kubelet knows a static pod by.
		for _, name := range i.containers(pod, names) {
			if !node.Machine.Up() || !node.Runtime.Kill(cmp.Or(types.UID(static), pod.UID), name, runtime.ReasonError) {
				i.spare(pod)
				continue
			}
			i.hit("container "+name+" of pod "+api.KeyOf(pod)+" killed", atOnce, nil)
		}
	}
	if len(i.done.Victims) > 0 {
		return nil
	}
	return noContainer(names)
}
