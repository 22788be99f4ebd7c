package fault

import (
	"errors"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// containers returns the names of the containers that containerNames selects in a pod: the first one if there are no names, and none if
// the pod has no such container (pkg/selector/container). Unlike in Chaos Mesh, a name can also be that of an init container.
func (i *injection) containers(pod *corev1.Pod, names []string) (found []string) {
	if len(names) == 0 {
		return []string{pod.Spec.Containers[0].Name}
	}
	for n, c := range slices.Concat(pod.Spec.Containers, pod.Spec.InitContainers) {
		if !slices.Contains(names, c.Name) {
			continue
		}
		found = append(found, c.Name)
		if n >= len(pod.Spec.Containers) {
			i.done.notes.add(codeRejected, "containerNames", "Chaos Mesh would not select %s, which is among the initContainers of pod %s", c.Name, api.KeyOf(pod))
		}
	}
	if len(found) == 0 {
		i.done.notes.add(codeWeakened, "containerNames", "pod %s was selected, but has none of the containerNames", api.KeyOf(pod))
	}
	return found
}

// runsAny reports whether a pod is running and has a container that containerNames selects. It notes why not.
func (i *injection) runsAny(pod *corev1.Pod, names []string) bool {
	if pod.Status.Phase != corev1.PodRunning && i.staticProcess(pod) == nil {
		i.spare(pod)
		return false
	}
	return len(i.containers(pod, names)) > 0
}

func noContainer(names []string) error {
	return errors.New(strings.TrimSpace("the selected pods have no running container " + strings.Join(names, " or ")))
}

// spare notes that a selected pod is left alone, because what the fault acts on does not run.
func (i *injection) spare(pod *corev1.Pod) {
	if api.IsPodActive(pod) { // The others have a note already.
		i.done.notes.add(codeDiffers, "not-running", "pod %s was selected, but is left alone since it is not running; Chaos Mesh would try again until it is", api.KeyOf(pod))
	}
}
