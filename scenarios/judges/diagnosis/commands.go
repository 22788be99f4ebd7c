package diagnosis

import (
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// commandsOf says how long the commands of a Job with ready pods take, or "".
func (d *diagnosis) commandsOf(o api.Object) (text string) {
	job, ok := o.(*batchv1.Job)
	if !ok || api.Deref(job.Status.Ready, 0) == 0 {
		return ""
	}
	pod := &corev1.Pod{Spec: job.Spec.Template.Spec}
	for i := range pod.Spec.Containers {
		c := &pod.Spec.Containers[i]
		switch image := d.tracker.Cluster.Container(pod, c); {
		case image.ByCommand && image.RunFor < 0:
			text += fmt.Sprintf("; container %s runs until it is stopped", c.Name)
		case image.ByCommand && image.RunFor >= time.Second:
			text += fmt.Sprintf("; container %s sleeps for %v", c.Name, image.RunFor.Truncate(time.Second))
		}
	}
	return text
}
