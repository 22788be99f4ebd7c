package judges

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// presentImages ends a message with the images of the cluster's pods, except the static ones.
func presentImages(c *cluster.Cluster) string {
	var images []string
	for _, o := range c.Store().List(api.Pods, "", nil) {
		if pod := o.(*corev1.Pod); pod.Annotations[corev1.MirrorPodAnnotationKey] == "" {
			containers := slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers)
			for i := range containers {
				images = append(images, containers[i].Image)
			}
		}
	}
	if len(images) == 0 {
		return "; there are no pods"
	}
	slices.Sort(images)
	return "; the pods have the images " + format.Abridge(slices.Compact(images))
}
