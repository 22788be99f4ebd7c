package judges

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// HooksJudge records when pods were stopped whose preStop hooks take an unknown time. It ignores pods that no Service selects and
// that neither send nor receive requests. It implements Judge.
type HooksJudge struct {
	Cluster *cluster.Cluster
	Now     func() sim.Time
	// Receivers returns the containers that have received requests.
	Receivers func() []requests.Receiver
	// Accepted is true if the user accepts that such hooks take only their sleeps.
	Accepted bool
	stops    []stop
}

// stop is the grace period of such a pod.
type stop struct {
	pod      *corev1.Pod
	image    string
	from, to sim.Time
	// serves is true if requests can reach the pod.
	serves bool
}

// Observe implements Judge.
func (h *HooksJudge) Observe(commit *cluster.Commit) {
	for i := range commit.Changes {
		c := &commit.Changes[i]
		old, isPod := c.Old.(*corev1.Pod)
		if !isPod || old.DeletionTimestamp != nil || c.New != nil && c.New.GetDeletionTimestamp() == nil {
			continue
		}
		containers := slices.Concat(old.Spec.InitContainers, old.Spec.Containers)
		if k := slices.IndexFunc(containers, h.isUnknown); k >= 0 && old.Status.Phase == corev1.PodRunning {
			grace := time.Duration(api.Deref(old.Spec.TerminationGracePeriodSeconds, 0)) * time.Second
			s := stop{pod: old, image: containers[k].Image, from: h.Now(), to: h.Now().Add(grace), serves: h.serves(old)}
			h.stops = append(h.stops, s)
		}
	}
}

func (h *HooksJudge) isUnknown(c corev1.Container) bool {
	if c.Lifecycle == nil || h.Accepted {
		return false
	}
	image := h.Cluster.Image(c.Image)
	return takesUnknownTime(c.Lifecycle.PreStop, image.PreStop, image)
}

// takesUnknownTime reports whether a hook, which may be nil, neither is described nor has only plain commands.
func takesUnknownTime(hook *corev1.LifecycleHandler, described runtime.Hook, image *runtime.Image) bool {
	if hook == nil || described.Takes > 0 {
		return false
	}
	if hook.Exec == nil {
		return hook.HTTPGet != nil && image.Program == nil
	}
	_, isPlain := runtime.ResultOf(hook.Exec.Command)
	return !isPlain
}

// Pending implements Judge.
func (h *HooksJudge) Pending(*Agenda) {}

// Report implements Judge. The figures of the steps have the result.
func (h *HooksJudge) Report() ([]reports.Finding, []reports.Note) { return nil, nil }

func (h *HooksJudge) serves(pod *corev1.Pod) bool {
	for _, s := range api.Items[*corev1.Service](h.Cluster.Store().List(api.Services, pod.Namespace, nil)) {
		if len(s.Spec.Selector) > 0 && labels.SelectorFromSet(s.Spec.Selector).Matches(labels.Set(pod.Labels)) {
			return true
		}
	}
	return slices.ContainsFunc(h.Receivers(), func(r requests.Receiver) bool { return r.Pod.UID == pod.UID })
}

// WhyUnknown says why the losses of a client are not known, and what the user can supply, or returns "". It considers only the times
// for which counts is true.
func (h *HooksJudge) WhyUnknown(c *requests.Client, counts func(from, to sim.Time) bool) string {
	for _, s := range h.stops {
		from, to := max(s.from, c.Began()), min(s.to, c.Began().Add(c.Lasted()))
		if from <= to && (s.serves || c.SendsFrom(s.pod)) && counts(from, to) {
			return "a pod of " + s.image + " was stopped, whose preStop hook takes an unknown time; " +
				"set images." + s.image + ".preStop.takes"
		}
	}
	return ""
}

func anyTime(_, _ sim.Time) bool { return true }
