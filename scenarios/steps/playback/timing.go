package playback

import (
	"cmp"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
	"github.com/fauxkube/fauxkube/sim"
)

// timing implements runtime.Timing. What the scenario says about an image takes precedence over the recording.
type timing struct {
	cluster *cluster.Cluster
	records *records
	omit    func(what string)
	// owners sees only Jobs.
	owners *history.Observer
	lives  map[types.UID]*life
	// origin is time 0. Pods that are bound earlier count from then.
	origin sim.Time
}

// life is a pod of the run that has a node.
type life struct {
	*entry
	pod      *corev1.Pod
	template template
	// deletedAt is 0 until its deletion begins.
	boundAt, deletedAt sim.Time
	// borrowed is true as long as an interruption would give the entry back. timed says that a container has got its times.
	borrowed, timed bool
}

func newTiming(c *cluster.Cluster, r *records, omit func(string)) *timing {
	t := &timing{cluster: c, records: r, omit: omit, owners: history.NewObserver(), lives: map[types.UID]*life{}}
	t.origin = t.origin.Add(twin.Lead)
	runtime.UseTiming(c.Simulation(), t)
	return t
}

func (t *timing) now() sim.Time { return t.cluster.Simulation().Now() }

// begin gives the pods that ran at the start their remaining time.
func (t *timing) begin() {
	t.origin = t.now()
	for _, pod := range api.Items[*corev1.Pod](t.cluster.Store().List(api.Pods, "", nil)) {
		if l, node := t.lives[pod.UID], t.cluster.Kubelet(pod.Spec.NodeName); l != nil && !l.timed && l.borrowed && node != nil {
			node.Runtime.Retime(pod.UID)
		}
	}
}

// see follows a version of a pod or a workload.
func (t *timing) see(o api.Object, gone bool) {
	switch o := o.(type) {
	case *corev1.Pod:
		t.seePod(o, gone)
	case *batchv1.Job:
		if t.owners.See(0, o); gone {
			t.owners.SeeRemoval(0, o)
		}
	}
}

func (t *timing) seePod(pod *corev1.Pod, gone bool) {
	l := t.lives[pod.UID]
	if l == nil {
		if gone || pod.Spec.NodeName == "" || !api.IsPodActive(pod) {
			return
		}
		l = t.bind(pod)
	}
	leaves, disrupted := gone || pod.DeletionTimestamp != nil, api.PodCondition(pod, corev1.DisruptionTarget) != nil
	if l.borrowed && (leaves || api.IsPodTerminal(pod)) {
		// What has deleted a pod in the recording, such as the suspension of its Job, happens in the run too.
		if l.borrowed = false; disrupted || leaves && !l.deleted {
			t.records.giveBack(l.template, l.entry)
		}
	}
	if node := t.cluster.Kubelet(pod.Spec.NodeName); leaves && l.deletedAt == 0 {
		if l.deletedAt = t.now(); node != nil && pod.Status.Phase == corev1.PodPending {
			node.Runtime.StartNow(pod.UID)
		}
	}
	if gone {
		delete(t.lives, pod.UID)
	}
}

func (t *timing) bind(pod *corev1.Pod) *life {
	l := &life{pod: pod, template: t.records.templateOf(pod, t.owners.OwnerOf(pod)), boundAt: t.now()}
	var isOwn bool
	l.entry, isOwn = t.records.take(pod, l.template)
	t.lives[pod.UID] = l
	if pod.Spec.RestartPolicy == corev1.RestartPolicyAlways {
		return l
	}
	switch l.borrowed = isOwn; {
	case l.takes[running] == unknown:
		t.omit("run times of pods whose image never ran to its end, which are assumed")
	case l.unfinished || l.takes[running] == endless && !l.deleted:
		t.omit("run times of pods that had not finished when the recording ended")
	case !isOwn:
		t.omit("run times of further pods, which get the median of their image")
	}
	return l
}

// Start implements runtime.Timing.
func (t *timing) Start(a runtime.Attempt, image *runtime.Image) {
	l := t.lives[a.Pod]
	if l == nil || image.Program != nil || image.Idle {
		return
	}
	l.timed = true
	i := slices.IndexFunc(l.pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == a.Container })
	if i < 0 { // The time to start includes that of the init containers.
		if l.takes[starting] != unknown && image.Observed {
			image.Startup, image.ReadyIn = -1, 0
			if a.ToCompletion && image.ExitCode == 0 {
				image.RunFor = shortestRun
			}
		}
		return
	}
	untilRunning := t.untilRunning(l, a, image)
	if l.takes[readying] != unknown && (image.Observed || image.ReadyIn == 0) {
		holdProbe(image, &l.pod.Spec.Containers[i], l.takes[readying])
	}
	isFree := image.Observed || image.ByCommand || image.RunFor == 0 && image.Work.Run == 0
	switch run := l.takes[running]; {
	case !a.ToCompletion || run == unknown || !isFree:
	case run == endless || untilRunning >= endless:
		image.RunFor, image.ByCommand = -1, false
	default: // A run that is shorter than the kubelet's delay begins earlier.
		untilExit := untilRunning + run - kubelet.ExitDelay
		untilRunning = max(min(untilRunning, untilExit), 0)
		if image.RunFor, image.ByCommand = max(untilExit-untilRunning, shortestRun), false; image.Observed || image.ExitCode == 0 {
			image.ExitCode = l.exitCode
		}
	}
	image.Startup = orNone(untilRunning)
}

// shortestRun stands for no time, since a RunFor of 0 means the default.
const shortestRun = time.Millisecond

// orNone returns a time for a field of an image in which 0 means the default.
func orNone(d time.Duration) time.Duration { return cmp.Or(max(d, 0), -1) }

// untilRunning returns what is left of the time to start. If the run has used up more, as after a fault, all later phases are later too.
func (t *timing) untilRunning(l *life, a runtime.Attempt, image *runtime.Image) time.Duration {
	start := l.takes[starting]
	switch {
	case l.deletedAt != 0:
		return 0
	case start == unknown || a.Restarts > 0 || !image.Observed && image.Startup != 0:
		return max(cmp.Or(image.Startup, runtime.DefaultStartup), 0)
	}
	isProbed := func(c corev1.Container) bool { return c.ReadinessProbe != nil || c.StartupProbe != nil }
	if !a.ToCompletion && !slices.ContainsFunc(l.pod.Spec.Containers, isProbed) { // It is ready as soon as it runs.
		start += max(l.takes[readying], 0)
	}
	if start >= endless {
		return endless
	}
	return max(max(l.boundAt, t.origin).Add(start).Sub(t.now()), 0)
}

// holdProbe makes the probe that decides a container's readiness pass at the tick that is nearest to a time after its start.
func holdProbe(image *runtime.Image, c *corev1.Container, ready time.Duration) {
	kind, probe := runtime.Readiness, c.ReadinessProbe
	if probe == nil {
		kind, probe = runtime.Startup, c.StartupProbe
	}
	if image.ReadyIn = 0; probe != nil {
		period := time.Duration(probe.PeriodSeconds) * time.Second
		image.FailFor[kind] = ready - period/2 - time.Duration(probe.SuccessThreshold-1)*period
	}
}

// Stop implements runtime.Timing.
func (t *timing) Stop(a runtime.Attempt, image *runtime.Image) {
	l := t.lives[a.Pod]
	switch {
	case l == nil || !image.Observed && (image.StopAfter > 0 || image.IgnoreSIGTERM):
	case l.deletedAt != 0 && l.takes[stopping] != unknown:
		image.StopAfter, image.IgnoreSIGTERM = orNone(l.deletedAt.Add(l.takes[stopping]).Sub(t.now())), false
	case l.deletedAt == 0 && !a.ToCompletion && l.pod.Spec.RestartPolicy != corev1.RestartPolicyAlways: // The run time includes sidecars.
		image.StopAfter, image.IgnoreSIGTERM = -1, false
	}
}
