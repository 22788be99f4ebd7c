package convergence

import (
	"cmp"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
)

// cause says why an object is reported. The zero value means that nothing is wrong.
type cause struct {
	reason reports.Reason
	text   string
}

func causef(reason reports.Reason, format string, args ...any) cause {
	return cause{reason, fmt.Sprintf(format, args...)}
}

func (c cause) found() bool { return c.reason != "" }

func (c cause) isCrash() bool { return c.reason == reasonCrashLoop || c.reason == reasonOOMKilled }

// Reasons that several kinds of objects have.
const (
	reasonTerminating reports.Reason = "Terminating"
	reasonNotReady    reports.Reason = "NotReady"
	reasonNoMatch     reports.Reason = "SelectsNothing"
	reasonCrashLoop   reports.Reason = "CrashLoopBackOff"
	reasonOOMKilled   reports.Reason = "OOMKilled"
)

// stateReason is the reason why an object that is neither a pod nor a node is not ready. Warnings about workloads are ignored: they
// may be about a problem that has passed.
func (d *diagnosis) stateReason(r *api.Resource, o api.Object) reports.Reason {
	if isUnobserved(o) {
		return "Unobserved"
	}
	switch o := o.(type) {
	case *appsv1.Deployment:
		if o.Spec.Paused {
			return "Paused"
		}
	case *appsv1.ReplicaSet:
		return cmp.Or(replicaFailure(o).reason, reasonNotReady)
	case *batchv1.Job:
		if c := health.JobFailure(o); c != nil {
			return cmp.Or(reports.Reason(c.Reason), "Failed")
		}
		if api.Deref(o.Spec.Suspend, false) {
			return "Suspended"
		}
	case *corev1.PersistentVolumeClaim:
		if isSmaller(o) {
			return "Expanding"
		}
		return cmp.Or(d.missingVolume(o).reason, d.missingDriver(o).reason, d.lastWarning(r.Kind, o).reason, reasonNotReady)
	}
	return reasonNotReady
}
