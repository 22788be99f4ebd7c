package knownbugs

import (
	"slices"
	"strings"
	"time"

	discoveryv1 "k8s.io/api/discovery/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

const (
	// lateAfter is the EndpointSlice controller's first back-off. A write that it sees earlier delays nothing for long.
	lateAfter = time.Second
	// stalledAfter is for how long it must then leave the Service alone.
	stalledAfter = time.Minute
)

// sliceWrites has the last write of the EndpointSlice controller for each Service, unless the controller has seen it in time.
type sliceWrites struct {
	open []*sliceWrite
	// wasStalled says that a write has stalled its Service before the next one came.
	wasStalled bool
}

type sliceWrite struct {
	service  string
	revision int64
	at       sim.Time
	// isLate says that the controller has not seen it within lateAfter, and isSeen that it has by now.
	isLate, isSeen bool
	// hadWork says that a pod of the namespace has changed before the controller has seen it.
	hadWork bool
}

func (w *sliceWrite) stalls(now sim.Time) bool {
	return w.isLate && w.hadWork && now.Sub(w.at) >= stalledAfter
}

func (all *sliceWrites) stalled(now sim.Time) bool {
	return all.wasStalled || slices.ContainsFunc(all.open, func(w *sliceWrite) bool { return w.stalls(now) })
}

func (all *sliceWrites) written(change *cluster.Change, c *cluster.Commit) {
	if change.New == nil || change.New.GetLabels()[discoveryv1.LabelManagedBy] != "endpointslice-controller.k8s.io" {
		return
	}
	service := api.Key(change.New.GetNamespace(), change.New.GetLabels()[discoveryv1.LabelServiceName])
	all.open = slices.DeleteFunc(all.open, func(w *sliceWrite) bool {
		all.wasStalled = all.wasStalled || w.service == service && w.stalls(c.At)
		return w.service == service
	})
	all.open = append(all.open, &sliceWrite{service: service, revision: c.Revision, at: c.At})
}

func (all *sliceWrites) podChanged(key string) {
	namespace := key[:strings.IndexByte(key, '/')+1]
	for _, w := range all.open {
		w.hadWork = w.hadWork || !w.isSeen && strings.HasPrefix(w.service, namespace)
	}
}

// poll asks which of the writes the controller has seen.
func (all *sliceWrites) poll(now sim.Time, isUnseen func(revision int64) bool) {
	all.open = slices.DeleteFunc(all.open, func(w *sliceWrite) bool {
		if w.isSeen || now.Sub(w.at) < lateAfter {
			return false
		}
		w.isSeen = !isUnseen(w.revision)
		w.isLate = w.isLate || !w.isSeen
		return w.isSeen && (!w.isLate || !w.hadWork)
	})
}
