package diagnosis

import (
	"cmp"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

func isCrash(c judges.Cause) bool { return c.Reason == reasonCrashLoop || c.Reason == reasonOOMKilled }

// Reasons that several kinds of objects have.
const (
	reasonTerminating reports.Reason = "Terminating"
	reasonCrashLoop   reports.Reason = "CrashLoopBackOff"
	reasonOOMKilled   reports.Reason = "OOMKilled"
)

// stateReason is the reason why an object that is neither a pod nor a node is not ready. Warnings about workloads are ignored: they
// may be about a problem that has passed.
func (d *diagnosis) stateReason(r *api.Resource, o api.Object) reports.Reason {
	if judges.IsUnobserved(o) {
		return "Unobserved"
	}
	switch o := o.(type) {
	case *appsv1.Deployment:
		if o.Spec.Paused {
			return "Paused"
		}
	case *appsv1.ReplicaSet:
		return cmp.Or(replicaFailure(o).Reason, judges.NotReady)
	case *batchv1.Job:
		if c := health.JobFailure(o); c != nil {
			return cmp.Or(reports.Reason(c.Reason), "Failed")
		}
		if api.Deref(o.Spec.Suspend, false) {
			return "Suspended"
		}
	case *corev1.PersistentVolumeClaim:
		if judges.IsSmaller(o) {
			return "Expanding"
		}
		return cmp.Or(d.missingVolume(o).Reason, d.missingDriver(o).Reason, d.lastWarning(r.Kind, o).Reason, judges.NotReady)
	}
	return judges.NotReady
}
