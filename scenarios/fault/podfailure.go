package fault

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

// replaceImages makes pods fail as Chaos Mesh does: by replacing the images of their containers by one that does nothing. The kubelet
// then replaces the containers. As in a real cluster, a container without command and probes is ready nevertheless.
func (i *injection) replaceImages(pods []*corev1.Pod) error {
	for _, pod := range pods {
		name := "pod " + api.KeyOf(pod)
		if _, static := pod.Annotations[corev1.MirrorPodAnnotationKey]; static {
			i.hit(name+" is static, so that its images are not replaced", idle("the images of static pods are not replaced"), nil)
			continue
		}
		if node := pod.Spec.NodeName; node != "" {
			if _, err := i.kubelet(node); err != nil {
				return err
			}
		}
		images := map[string]string{} // that were replaced, by container
		err := i.patchImages(i.task, pod, func(c *corev1.Container) {
			if c.Image == runtime.PauseImage || c.Image == runtime.PauseWithCommand {
				return // Another fault has replaced it, and restores it.
			}
			images[c.Name] = c.Image
			if c.Image = runtime.PauseImage; len(c.Command) > 0 {
				c.Image = runtime.PauseWithCommand
			}
		})
		if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
			continue // It is gone.
		}
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		e, failed, h := whileRunning(pod), target{property: replacedImages, name: string(pod.UID)}, &hold{}
		if len(images) == 0 && !i.breakages().has(failed) {
			e = idle("another fault had replaced the images already")
		}
		i.hit(name+" fails", e, i.keep(failed, h, func([]*hold) {}))
		h.of.onRepair = append(h.of.onRepair, func() { i.restoreImages(pod, images) })
	}
	return nil
}

// restorePeriod is how often restoring the images is tried while the API server can't be reached.
const restorePeriod = 5 * time.Second

func (i *injection) restoreImages(pod *corev1.Pod, images map[string]string) {
	i.Cluster.Operator().Go("restore images of "+api.KeyOf(pod), func(t *sim.Task) {
		for {
			err := i.patchImages(t, pod, func(c *corev1.Container) {
				if image, replaced := images[c.Name]; replaced {
					c.Image = image
				}
			})
			if err == nil || apierrors.IsNotFound(err) || apierrors.IsConflict(err) || apierrors.IsInvalid(err) {
				return
			}
			t.Sleep(restorePeriod)
		}
	})
}

// patchImages changes the containers of a pod.
func (i *injection) patchImages(t *sim.Task, pod *corev1.Pod, change func(c *corev1.Container)) error {
	const bytesPerContainer = 80
	containers := len(pod.Spec.InitContainers) + len(pod.Spec.Containers)
	body := controller.WithUID(api.Pods, pod.UID, bytesPerContainer*containers, func(old api.Object) (api.Object, error) {
		next := old.(*corev1.Pod).DeepCopy()
		for n := range next.Spec.InitContainers {
			change(&next.Spec.InitContainers[n])
		}
		for n := range next.Spec.Containers {
			change(&next.Spec.Containers[n])
		}
		return next, nil
	})
	_, err := client.Patch[*corev1.Pod](t, i.kubectl(), api.Pods, pod.Namespace, pod.Name, body, "")
	return err
}
