package judges

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
)

// overfilledHostPaths describes the writes to hostPath volumes that real nodes would have had no room for.
func (j *AssumptionsJudge) overfilledHostPaths() (all []string) {
	if !j.describesVolumes() {
		return nil
	}
	written := map[string]int64{} // by node
	for _, pod := range api.Items[*corev1.Pod](j.Cluster.Store().List(api.Pods, "", nil)) {
		for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
			all = append(all, j.addWrites(written, pod, &c)...)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func (j *AssumptionsJudge) describesVolumes() bool {
	for _, image := range j.Cluster.Topology().Images { //sim:unordered any one suffices
		if len(image.Volumes) > 0 {
			return true
		}
	}
	return false
}

// addWrites adds what a container has written to the disk of its node, and describes the writes that exceed it.
func (j *AssumptionsJudge) addWrites(written map[string]int64, pod *corev1.Pod, c *corev1.Container) (excess []string) {
	node, placed := j.Cluster.Store().Get(api.Nodes, pod.Spec.NodeName)
	age, started := j.runTime(pod, c.Name)
	if !placed || !started {
		return nil
	}
	courses, room := j.Cluster.Image(c.Image).Volumes, node.(*corev1.Node).Status.Allocatable.StorageEphemeral().Value()
	for _, folder := range api.SortedKeys(courses) {
		if len(courses[folder]) == 0 || !writesToHost(pod, kubelet.MountOf(c, folder)) {
			continue
		}
		written[pod.Spec.NodeName] += courses[folder].At(age)
		if room > 0 && written[pod.Spec.NodeName] > room {
			excess = append(excess, fmt.Sprintf("what %s writes to %s: it would fill the disk of its node, but a hostPath takes no space. "+
				"Describe it as usage.writableLayer to see the evictions", c.Image, folder))
		}
	}
	return excess
}

// runTime returns how long a container has run, and false if it does not run and has not ended.
func (j *AssumptionsJudge) runTime(pod *corev1.Pod, name string) (time.Duration, bool) {
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		switch state := c.State; {
		case c.Name != name:
		case state.Running != nil:
			now := j.Simulation.Start().Add(j.Simulation.Now().Duration())
			return max(now.Sub(state.Running.StartedAt.Time), 0), true
		case state.Terminated != nil:
			return max(state.Terminated.FinishedAt.Sub(state.Terminated.StartedAt.Time), 0), true
		}
	}
	return 0, false
}

// writesToHost reports whether a mount, which may be nil, is a writable hostPath.
func writesToHost(pod *corev1.Pod, m *corev1.VolumeMount) bool {
	if m == nil || m.ReadOnly {
		return false
	}
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == m.Name && v.HostPath != nil })
}
