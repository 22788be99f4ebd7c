package endpointutil

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// TriggerTimes remembers, per Service, the times of the changes that led to its endpoints, so that whoever programs them can
// tell how long a change took.
type TriggerTimes struct {
	// created has the time of each Service's creation.
	created map[string]time.Time
}

// NewTriggerTimes returns an empty tracker.
func NewTriggerTimes() *TriggerTimes { return &TriggerTimes{created: make(map[string]time.Time)} }

// Compute returns the earliest change that is new since the last call for the Service: a pod's last change of readiness, or
// the Service's creation; zero if nothing is.
func (t *TriggerTimes) Compute(service *corev1.Service, changes []Change) time.Time {
	key := api.KeyOf(service)
	created, known := t.created[key]
	t.created[key] = service.CreationTimestamp.Time
	if !known {
		return service.CreationTimestamp.Time
	}
	var earliest time.Time
	consider := func(at, before time.Time) {
		if at.After(before) && (earliest.IsZero() || at.Before(earliest)) {
			earliest = at
		}
	}
	for _, c := range changes {
		if c.Cur != nil {
			consider(readinessChanged(c.Cur), readinessChanged(c.Old))
		}
	}
	consider(service.CreationTimestamp.Time, created)
	return earliest
}

// readinessChanged is when the pod last became ready or unready; zero if it never did, or there is no pod.
func readinessChanged(pod *corev1.Pod) time.Time {
	if pod != nil {
		if ready := api.PodCondition(pod, corev1.PodReady); ready != nil {
			return ready.LastTransitionTime.Time
		}
	}
	return time.Time{}
}

// Forget drops a Service that is gone.
func (t *TriggerTimes) Forget(key string) { delete(t.created, key) }

// Format writes a trigger time as the annotation endpoints.kubernetes.io/last-change-trigger-time has it.
func Format(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }
