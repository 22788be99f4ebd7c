package diagnosis

import (
	"path"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
)

// filled finds claims to which a pod's containers have written more than fits, according to their images. The program gets an error then,
// and what it does about that is not simulated.
func (d *diagnosis) filled(pod *corev1.Pod, tolerated *judges.Tolerated) {
	for _, list := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range list {
			c := &list[i]
			image := d.tracker.Cluster.Image(c.Image)
			for _, folder := range api.SortedKeys(image.Volumes) {
				claim := d.claimAt(pod, c, folder)
				if claim == nil {
					continue
				}
				size := claim.Status.Capacity[corev1.ResourceStorage]
				after, fills := image.Volumes[folder].Reaches(size.Value() + 1)
				if fills && after <= longestRun(d.tracker, pod, c.Name) && !tolerated.Excuses(claim) {
					why := judges.NewCausef("NoSpaceLeft", "it has %s, which container %s of pod %s fills %v after its start: "+
						"further writes fail, and what the program does then is not simulated",
						size.String(), c.Name, api.KeyOf(pod), after.Round(time.Second))
					d.addAs(reports.CodeVolumeFull, claim, why)
				}
			}
		}
	}
}

// claimAt returns the bound claim on whose volume a folder of a container is, nil if there is none or the container cannot write to it.
func (d *diagnosis) claimAt(pod *corev1.Pod, c *corev1.Container, folder string) *corev1.PersistentVolumeClaim {
	m := kubelet.MountOf(c, path.Join(folder, "file"))
	if m == nil || m.ReadOnly {
		return nil
	}
	for i := range pod.Spec.Volumes {
		name, _ := api.ClaimOf(pod, &pod.Spec.Volumes[i])
		if pod.Spec.Volumes[i].Name != m.Name || name == "" {
			continue
		}
		if o, ok := d.store.Get(api.PersistentVolumeClaims, api.Key(pod.Namespace, name)); ok && o.(*corev1.PersistentVolumeClaim).Status.Phase == corev1.ClaimBound {
			return o.(*corev1.PersistentVolumeClaim)
		}
	}
	return nil
}

// longestRun returns how long a container has run without interruption at most, as far as its status tells.
func longestRun(t *desired.Tracker, pod *corev1.Pod, container string) (longest time.Duration) {
	for _, list := range [][]corev1.ContainerStatus{pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses} {
		for i := range list {
			s := &list[i]
			if s.Name != container {
				continue
			}
			if s.State.Running != nil {
				longest = t.Simulation.Now().Sub(t.TimeOf(s.State.Running.StartedAt.Time)) + time.Second
			}
			for _, end := range []*corev1.ContainerStateTerminated{s.State.Terminated, s.LastTerminationState.Terminated} {
				if end != nil {
					longest = max(longest, end.FinishedAt.Sub(end.StartedAt.Time)+time.Second)
				}
			}
		}
	}
	return longest
}
