package twin

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

const (
	// longestStart bounds a plausible time to readiness. A pod that became ready later than that has probably been unready in between.
	longestStart = 10 * time.Minute
	// longestStartup is below the kubelet's --runtime-request-timeout of 2 minutes.
	longestStartup = 100 * time.Second
)

// evidence is what the pods of a dump show about one image.
type evidence struct {
	// readyIn and runFor are the times that containers took to become ready, and that init containers took to end.
	readyIn, runFor []time.Duration
	// patience is how long probes may fail before some container of the image is killed.
	patience time.Duration
	uses     int
	// keepsRunning: some container of the image is not an init container that ends.
	keepsRunning bool
	// onlyInJobs: all its containers are main containers of pods that end. runs: one of them is running.
	onlyInJobs, runs   bool
	worked, pulled     bool
	crashes, pullFails bool
}

// evidenceByImage has evidence by the plain names of images.
type evidenceByImage map[string]*evidence

// see adds what the spec of a pod shows.
func (images evidenceByImage) see(spec *corev1.PodSpec) {
	for i, c := range containersOf(spec) {
		name := runtime.Plain(c.Image)
		if images[name] == nil {
			images[name] = &evidence{patience: longestStart, onlyInJobs: true}
		}
		e := images[name]
		e.uses, e.patience = e.uses+1, min(e.patience, patienceOf(c))
		e.keepsRunning = e.keepsRunning || i >= len(spec.InitContainers) || api.IsSidecar(c)
		e.onlyInJobs = e.onlyInJobs && i >= len(spec.InitContainers) && spec.RestartPolicy != corev1.RestartPolicyAlways
	}
}

// learnImages describes the images by how their containers behaved. Only a failure to pull applies to all workloads. In a replay,
// everything does, because the history corrects it for each pod.
func (b *builder) learnImages() {
	images := evidenceByImage{}
	for _, o := range b.workloads() {
		images.see(api.PodSpecOf(o))
	}
	for _, pod := range b.Pods {
		images.see(&pod.Spec)
	}
	for _, pod := range b.Pods {
		observe(pod, images)
	}
	if b.Replay != nil {
		for _, spec := range b.laterSpecs() {
			images.see(spec)
		}
		for _, name := range b.workedImages() {
			if e := images[runtime.Plain(name)]; e != nil {
				e.worked = true
			}
		}
	}
	b.Images = map[string]runtime.Image{}
	for _, name := range api.SortedKeys(images) {
		// A name without a tag would describe all tags.
		e, hasTag := images[name], name != runtime.Repository(name)
		image := &runtime.Image{Observed: true}
		if hasTag && e.pullFails && !e.worked && !e.pulled && !e.crashes {
			image.PullError = "the image could not be pulled when the cluster was dumped"
		} else if hasTag && b.Replay != nil {
			image = image.With(e.describe())
		}
		if b.Replay != nil {
			image.Bytes = recordedImageBytes
		}
		if b.Replay != nil || image.PullError != "" {
			b.Images[name] = *image
		}
	}
	if b.Replay == nil {
		b.learnWorkloads(images)
	}
}

// learnWorkloads adds to the images what the pods of each workload show. whole is the evidence of all pods.
func (b *builder) learnWorkloads(whole evidenceByImage) {
	pods := map[runtime.Workload][]*corev1.Pod{}
	for _, pod := range b.Pods {
		w := runtime.WorkloadOf(pod)
		pods[w] = append(pods[w], pod)
	}
	for w, own := range pods { //sim:unordered each workload has its own entries
		images := evidenceByImage{}
		for _, pod := range own {
			images.see(&pod.Spec)
		}
		for name, e := range images { //sim:unordered each is changed by itself
			e.uses, e.patience = whole[name].uses, whole[name].patience
		}
		for _, pod := range own {
			observe(pod, images)
		}
		for name, e := range images { //sim:unordered each image has its own entry
			if seen, image := e.describe(), b.Images[name]; seen != (runtime.Seen{}) && name != runtime.Repository(name) {
				if image.Seen == nil {
					image.Observed, image.Seen = true, map[runtime.Workload]runtime.Seen{}
				}
				image.Seen[w], b.Images[name] = seen, image
			}
		}
	}
}

// patienceOf returns how long a container can fail all probes without being restarted.
func patienceOf(c *corev1.Container) time.Duration {
	p := c.StartupProbe
	if p == nil {
		p = c.LivenessProbe
	}
	if p == nil {
		return longestStart
	}
	return time.Duration(int64(p.InitialDelaySeconds)+int64(p.FailureThreshold-1)*int64(p.PeriodSeconds)-1) * time.Second
}

// observe adds what the status of a pod shows.
func observe(pod *corev1.Pod, images evidenceByImage) {
	var slowest *corev1.Container
	var started time.Time
	restarted := false
	for _, c := range containersOf(&pod.Spec) {
		e, s := images[runtime.Plain(c.Image)], statusOf(pod, c.Name)
		e.worked = e.worked || api.IsPodReady(pod) || pod.Status.Phase == corev1.PodSucceeded
		e.runs = e.runs || api.IsPodActive(pod) && api.IsPodReady(pod)
		if s == nil {
			continue
		}
		ended := s.State.Terminated
		e.worked = e.worked || s.Ready || ended != nil && ended.ExitCode == 0 || s.State.Running != nil && s.RestartCount == 0
		e.pulled = e.pulled || s.State.Waiting == nil || s.RestartCount > 0
		if w := s.State.Waiting; w != nil {
			e.crashes, e.pullFails = e.crashes || w.Reason == "CrashLoopBackOff", e.pullFails || w.Reason == "ImagePullBackOff" || w.Reason == "ErrImagePull"
		}
		if ended != nil && ended.ExitCode == 0 && !ended.StartedAt.IsZero() {
			e.runFor = append(e.runFor, ended.FinishedAt.Sub(ended.StartedAt.Time))
		}
		restarted = restarted || s.RestartCount > 0
		// Of several containers with probes, the rarest image is the application's. The others are sidecars.
		if probed := c.ReadinessProbe != nil || c.StartupProbe != nil; probed && s.State.Running != nil && (slowest == nil || e.uses < images[runtime.Plain(slowest.Image)].uses) {
			slowest, started = c, s.State.Running.StartedAt.Time
		}
	}
	ready := api.PodCondition(pod, corev1.ContainersReady)
	if slowest == nil || restarted || ready == nil || ready.Status != corev1.ConditionTrue {
		return
	}
	if took := ready.LastTransitionTime.Sub(started); took >= 0 && took <= longestStart {
		e := images[runtime.Plain(slowest.Image)]
		e.readyIn = append(e.readyIn, withoutProbeDelay(took, slowest))
	}
}

// withoutProbeDelay estimates when a program was ready from when its probes showed it.
func withoutProbeDelay(took time.Duration, c *corev1.Container) time.Duration {
	p := c.ReadinessProbe
	if c.StartupProbe != nil {
		p = c.StartupProbe
	}
	period := time.Duration(p.PeriodSeconds) * time.Second
	if took <= time.Duration(p.InitialDelaySeconds)*time.Second+period { // The first probe may have succeeded.
		return 0
	}
	return took - period/2
}

func statusOf(pod *corev1.Pod, container string) *corev1.ContainerStatus {
	for _, list := range [][]corev1.ContainerStatus{pod.Status.ContainerStatuses, pod.Status.InitContainerStatuses} {
		for i := range list {
			if list[i].Name == container {
				return &list[i]
			}
		}
	}
	return nil
}

// describe returns the behaviour of the containers. It is zero if the dump shows nothing that differs from the defaults.
func (e *evidence) describe() (seen runtime.Seen) {
	switch readyIn, runFor := median(e.readyIn), median(e.runFor); {
	case e.crashes && !e.worked:
		return runtime.Seen{RunFor: time.Second, ExitCode: 1, FailReadiness: true}
	case e.onlyInJobs && e.runs: // By default a replacement would end at once, and free its room.
		seen.RunFor = -1
	case !e.keepsRunning && runFor > runtime.DefaultRunFor && runFor <= longestStart:
		seen.RunFor = runFor
	case readyIn > 0:
		// Liveness probes fail for as long as ReadyIn lasts. What they would not wait for goes before the start of the container.
		seen.ReadyIn = max(min(readyIn, e.patience), 0)
		seen.Startup = min(runtime.DefaultStartup+readyIn-seen.ReadyIn, longestStartup)
	}
	return seen
}

func median(samples []time.Duration) time.Duration {
	if len(samples) == 0 {
		return 0
	}
	slices.Sort(samples)
	return samples[len(samples)/2]
}
