package diagnosis

import (
	"fmt"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// explainsWorkload reports whether a pod that noWorse accepts is a reason why its workload has become worse.
func explainsWorkload(t *desired.Tracker, pod *corev1.Pod) bool {
	if t.Baseline == nil || t.Baseline.Broken(pod.UID) || t.IsPodDesired(pod) {
		return false
	}
	top := health.TopOf(t.Cluster.Store(), pod)
	return t.Baseline.Short(top.GetUID()) && !t.Desired(top)
}

// endedBeforeImport reports whether a pod had ended when it was imported.
func endedBeforeImport(t *desired.Tracker, pod *corev1.Pod) bool {
	original, ok := t.Baseline.Original(pod.UID).(*corev1.Pod)
	return ok && api.IsPodTerminal(original)
}

// codeUnreplaced is the code of the note about lost pods whose controller is not simulated.
const codeUnreplaced reports.Code = "unmanaged-pod-lost"

// unreplaced returns notes about the imported pods that have stopped running and that nothing in the simulation replaces.
func (v *Removals) unreplaced(t *desired.Tracker) (notes []reports.Note) {
	if t.Baseline == nil {
		return nil
	}
	var lost []reports.Finding
	for _, pod := range t.Baseline.Unreplaced {
		o, exists := t.Cluster.Store().Get(api.Pods, api.KeyOf(pod))
		if now, _ := o.(*corev1.Pod); t.Baseline.Broken(pod.UID) || exists && now.DeletionTimestamp == nil && !api.IsPodTerminal(now) {
			continue
		}
		f := reports.Finding{Object: judges.ObjectName(pod), Message: "it has no controller, so that nothing replaces it"}
		if owner := api.ControllerOf(&pod.ObjectMeta); owner != nil {
			f.Subject = owner.Kind + " " + api.Key(pod.Namespace, owner.Name)
			f.Message = fmt.Sprintf("its controller, %s, is not simulated; the run does not show whether it would come back", f.Subject)
		} else if v.latest[objectKey{api.Pods, api.KeyOf(pod)}] != nil {
			continue // Report says so.
		}
		i := slices.IndexFunc(lost, func(other reports.Finding) bool { return other.Subject == f.Subject })
		if i < 0 {
			i, lost = len(lost), append(lost, f)
		}
		lost[i].Objects = append(lost[i].Objects, refs.Of(pod))
	}
	for _, f := range judges.Counted(lost) {
		notes = append(notes, reports.Note{
			Kind: reports.Skipped, Code: codeUnreplaced, Subject: f.Subject, Objects: f.Objects,
			Message: f.Object + " was lost: " + f.Message,
		})
	}
	return notes
}

// atImport says what is expected of a workload that was short of pods at import, or "".
func atImport(t *desired.Tracker, o api.Object) string {
	replicas, keepsPods := api.ReplicasOf(o)
	if !keepsPods || !t.Baseline.Short(o.GetUID()) {
		return ""
	}
	return fmt.Sprintf("; it lacked pods at import too, but %d are expected", t.Baseline.Required(o.GetUID(), replicas.Desired))
}

// failedAtImport reports whether a removed Job or pod failed for a reason that was there at import.
func failedAtImport(t *desired.Tracker, r *removal) bool {
	if t.Baseline == nil {
		return false
	}
	switch original := t.Baseline.Original(r.object.GetUID()).(type) {
	case *batchv1.Job:
		return health.JobFailure(original) != nil || string(r.cause.Reason) == batchv1.JobReasonDeadlineExceeded
	case *corev1.Pod:
		return api.IsPodTerminal(original) || t.Baseline.Broken(original.UID)
	}
	return t.Baseline.Short(health.TopOf(t.Cluster.Store(), r.object).GetUID())
}

// wasOrphan reports whether an imported object lacked its owner at import.
func wasOrphan(t *desired.Tracker, o api.Object) bool {
	owners := o.GetOwnerReferences()
	return t.Baseline.Original(o.GetUID()) != nil && len(owners) > 0 && t.Baseline.Original(owners[0].UID) == nil
}
