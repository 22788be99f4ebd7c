package convergence

import (
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// forgetting is how long a container must run until its kubelet forgets that it crashed before: twice the longest back-off.
// What ends more often is in CrashLoopBackOff sooner or later, even if it is ready now and then.
const forgetting = 10 * time.Minute

// end is a container's end that follows from what the scenario says of its image, or from its command.
type end struct {
	after time.Duration // The time since the container's start.
	why   string
	fault bool // Each start ends like this.
}

// foreseen returns the next end of a container, or false if it runs for ever.
func foreseen(c *corev1.Container, image *runtime.Image) (end, bool) {
	if image.RunFor > 0 && image.ByCommand {
		return end{image.RunFor, fmt.Sprintf("ends with exit code %d after %v, as its command says", image.ExitCode, image.RunFor.Truncate(10*time.Millisecond)), true}, true
	}
	if image.RunFor > 0 {
		return end{image.RunFor, fmt.Sprintf("ends with exit code %d after %v, as its image describes", image.ExitCode, image.RunFor), image.Crashes == 0}, true
	}
	return foreseenKill(c, image)
}

// foreseenFailure returns how each start of a container of a Job fails, or false if the container may succeed.
func foreseenFailure(pod *corev1.Pod, c *corev1.Container, image *runtime.Image) (end, bool) {
	runFor := image.RunFor
	if runFor == 0 && !restarts(pod, c) {
		runFor = runtime.DefaultRunFor
	}
	if kill, ok := foreseenKill(c, image); ok && (runFor <= 0 || kill.after < runFor) {
		return kill, true
	}
	exit, _ := foreseen(c, image)
	return exit, image.RunFor > 0 && exit.fault && (image.ExitCode != 0 || image.OOMKilled)
}

// foreseenKill returns when a memory limit or a probe ends a container that does not exit before.
func foreseenKill(c *corev1.Container, image *runtime.Image) (end, bool) {
	if limit := c.Resources.Limits.Memory().Value(); limit > 0 && len(image.Memory) > 0 {
		if after, ok := image.Memory.Reaches(limit + 1); ok { // A container may use all of its limit.
			after = after.Truncate(10 * time.Millisecond)
			return end{after, fmt.Sprintf("is killed after %v, since it then uses as much memory as its limit allows, as its image describes", after), true}, true
		}
	}
	// The liveness probe begins once the startup probe has succeeded.
	begins := time.Duration(0)
	if p := c.StartupProbe; p != nil {
		if e, fails := failing("startupProbe", p, image.FailStartup, image.ReadyIn); fails {
			return e, true
		}
		begins = max(image.ReadyIn, time.Duration(p.InitialDelaySeconds)*time.Second)
	}
	if p := c.LivenessProbe; p != nil {
		if e, fails := failing("livenessProbe", p, image.FailLiveness, image.ReadyIn-begins); fails {
			e.after += begins
			return e, true
		}
	}
	return end{}, false
}

// commandsOf says how long the commands of a Job with ready pods take, or "".
func (d *diagnosis) commandsOf(o api.Object) (text string) {
	job, ok := o.(*batchv1.Job)
	if !ok || api.Deref(job.Status.Ready, 0) == 0 {
		return ""
	}
	pod := &corev1.Pod{Spec: job.Spec.Template.Spec}
	for i := range pod.Spec.Containers {
		c := &pod.Spec.Containers[i]
		switch image := d.tracker.cluster.Container(pod, c); {
		case image.ByCommand && image.RunFor < 0:
			text += fmt.Sprintf("; container %s runs until it is stopped", c.Name)
		case image.ByCommand && image.RunFor >= time.Second:
			text += fmt.Sprintf("; container %s sleeps for %v", c.Name, image.RunFor.Truncate(time.Second))
		}
	}
	return text
}

// failing returns when a probe has a container killed that answers after some time, or never. The API server has set the defaults.
func failing(name string, p *corev1.Probe, never bool, readyIn time.Duration) (end, bool) {
	after := time.Duration(p.InitialDelaySeconds+p.PeriodSeconds*p.FailureThreshold) * time.Second
	if !never && after >= readyIn {
		return end{}, false
	}
	return end{after + time.Duration(p.TimeoutSeconds)*time.Second, fmt.Sprintf("is killed after %v, since its %s fails, as its image describes", after, name), true}, true
}
