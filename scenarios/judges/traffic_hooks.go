package judges

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// HooksJudge records when pods were stopped whose preStop hooks take an unknown time. It implements Judge.
type HooksJudge struct {
	Cluster *cluster.Cluster
	Now     func() sim.Time
	stops   []stop
}

// stop is the grace period of such a pod.
type stop struct {
	image    string
	from, to sim.Time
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
			h.stops = append(h.stops, stop{containers[k].Image, h.Now(), h.Now().Add(grace)})
		}
	}
}

func (h *HooksJudge) isUnknown(c corev1.Container) bool {
	hook := api.Deref(c.Lifecycle, corev1.Lifecycle{}).PreStop
	if hook == nil || h.Cluster.Image(c.Image).PreStop.Takes > 0 {
		return false
	}
	if hook.Exec == nil {
		return hook.HTTPGet != nil && h.Cluster.Image(c.Image).Program == nil
	}
	_, isPlain := runtime.ResultOf(hook.Exec.Command)
	return !isPlain
}

// Pending implements Judge.
func (h *HooksJudge) Pending(*Agenda) {}

// Report implements Judge. The figures of the steps have the result.
func (h *HooksJudge) Report() ([]reports.Finding, []reports.Note) { return nil, nil }

// doubt says why the losses of a client are not known, or returns "".
func (h *HooksJudge) doubt(c TrafficClient) string {
	end, ended := c.Ended()
	for _, s := range h.stops {
		if s.to >= c.Began() && (!ended || s.from <= end) {
			return "a pod of " + s.image + " was stopped, whose preStop hook takes an unknown time"
		}
	}
	return ""
}
