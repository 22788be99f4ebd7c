package desired

import (
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

// cronObject is what is known of an object that exists because of a CronJob.
type cronObject struct {
	// warned is true after a warning about the object. Such a claim does not merely wait for its volume.
	warned bool
}

// removedObject says until when a removed object is remembered.
type removedObject struct {
	uid   types.UID
	until sim.Time
}

// followCronJobs keeps track of the objects that exist because of a CronJob: its Jobs, their pods, and the claims and volumes of these.
// They come and go for ever, so a run can end while some are on their way.
func (t *Tracker) followCronJobs(change *cluster.Change) {
	switch {
	case len(t.cronObjects) == 0 && change.Resource != api.Jobs:
	case change.New != nil && change.Resource == api.Events:
		if e, ok := change.New.(*corev1.Event); ok && e.Type == corev1.EventTypeWarning && t.cronObjects[e.InvolvedObject.UID] != nil {
			t.cronObjects[e.InvolvedObject.UID].warned = true
		}
	case change.New != nil && t.cronObjects[change.New.GetUID()] == nil && t.descendsFromCronJob(change.New):
		t.cronObjects[change.New.GetUID()] = &cronObject{}
		if pod, ok := change.New.(*corev1.Pod); ok {
			t.addCronClaims(pod)
		}
	case change.Old != nil && change.New == nil && t.cronObjects[change.Old.GetUID()] != nil:
		now := t.Simulation.Now()
		for ; len(t.removed) > 0 && t.removed[0].until <= now; t.removed = t.removed[1:] {
			delete(t.cronObjects, t.removed[0].uid)
		}
		t.removed = append(t.removed, removedObject{change.Old.GetUID(), now.Add(Reaction)})
	}
}

func (t *Tracker) addCronClaims(pod *corev1.Pod) {
	for i := range pod.Spec.Volumes {
		if claim := pod.Spec.Volumes[i].PersistentVolumeClaim; claim != nil {
			t.cronClaims[api.Key(pod.Namespace, claim.ClaimName)] = true
		}
	}
}

func (t *Tracker) descendsFromCronJob(o api.Object) bool {
	switch o := o.(type) {
	case *corev1.PersistentVolume:
		return o.Spec.ClaimRef != nil && t.cronObjects[o.Spec.ClaimRef.UID] != nil
	case *storagev1.VolumeAttachment:
		volume, ok := t.Cluster.Store().Get(api.PersistentVolumes, api.Deref(o.Spec.Source.PersistentVolumeName, ""))
		if !ok {
			return false
		}
		claim := api.Deref(volume.(*corev1.PersistentVolume).Spec.ClaimRef, corev1.ObjectReference{})
		return t.cronObjects[volume.GetUID()] != nil || t.cronClaims[api.Key(claim.Namespace, claim.Name)]
	}
	owner := api.ControllerOf(api.Meta(o))
	return owner != nil && (owner.Kind == api.CronJobs.Kind || t.cronObjects[owner.UID] != nil)
}

// IsTransient reports whether an object of a CronJob is being removed or provisioned, and still has time for that.
func (t *Tracker) IsTransient(o api.Object) bool {
	known := t.cronObjects[o.GetUID()]
	if known == nil {
		return false
	}
	if a, ok := o.(*storagev1.VolumeAttachment); ok && a.Status.DetachError != nil {
		return false
	}
	if t.IsCollected(o) {
		return true
	}
	began := known.transitionOfStorage(o)
	return o.GetDeletionTimestamp() == nil && began != nil && t.Simulation.Now() < t.TimeOf(began.Time).Add(Reaction)
}

// transitionOfStorage returns since when a claim has waited for its volume, or a volume for its next phase. It is nil for anything else.
func (s *cronObject) transitionOfStorage(o api.Object) *metav1.Time {
	switch o := o.(type) {
	case *corev1.PersistentVolumeClaim:
		if o.Status.Phase == corev1.ClaimPending && !s.warned {
			return &o.CreationTimestamp
		}
	case *corev1.PersistentVolume:
		if o.Status.Phase == corev1.VolumePending || o.Status.Phase == corev1.VolumeReleased {
			return o.Status.LastPhaseTransitionTime
		}
	}
	return nil
}

// HasCronObjects reports whether any object exists because of a CronJob, or has just done so.
func (t *Tracker) HasCronObjects() bool { return len(t.cronObjects) > 0 }

// HasCompletedBefore reports whether a Job is of a CronJob whose template has led to a completed Job since the last disturbance.
// Its retries are then no finding.
func (t *Tracker) HasCompletedBefore(job *batchv1.Job) bool {
	w := t.health.Workload(health.OwnerOf(t.Cluster.Store(), job).Ref)
	return w != nil && w.Jobs != nil && w.Jobs.Completed > 0 && w.Jobs.CompletedSince >= t.disturbed
}

// WorksOnSchedule reports whether a pod does the work of a CronJob. Such pods come and go for ever, so that there is no
// moment to wait for at which all are done. A pod with a container that has failed does no work.
func (t *Tracker) WorksOnSchedule(pod *corev1.Pod) bool {
	if ref := api.ControllerOf(&pod.ObjectMeta); ref == nil || ref.Kind != api.Jobs.Kind {
		return false
	}
	job, ok := health.ControllerOf(t.Cluster.Store(), pod).(*batchv1.Job)
	if !ok || !t.isScheduled(job) {
		return false
	}
	if pod.Status.Phase == corev1.PodRunning {
		failed := func(c corev1.ContainerStatus) bool { return ContainerReason(&c) != "" }
		// A sidecar is killed when the work is done, so one exit code says nothing.
		loops := func(c corev1.ContainerStatus) bool { return c.RestartCount > 1 && failed(c) }
		return (!slices.ContainsFunc(pod.Status.ContainerStatuses, failed) || t.HasCompletedBefore(job)) &&
			!slices.ContainsFunc(pod.Status.InitContainerStatuses, loops)
	}
	return t.Age(pod) < StartTime
}

// creationTime is how long a CronJob's Job may have no pod. It covers the election of another controller manager.
const creationTime = 30 * time.Second

// isScheduled reports whether a Job belongs to a CronJob and nothing has gone wrong with it yet.
func (t *Tracker) isScheduled(job *batchv1.Job) bool {
	owner := api.ControllerOf(&job.ObjectMeta)
	return owner != nil && owner.Kind == api.CronJobs.Kind && (job.Status.Failed == 0 || t.HasCompletedBefore(job)) &&
		health.JobFailure(job) == nil && (hasPods(job) || t.Age(job) < creationTime)
}

// hasPods reports whether a Job has, or has had, a pod. One that is suspended needs none.
func hasPods(job *batchv1.Job) bool {
	s := &job.Status
	return s.Active+s.Succeeded+s.Failed+api.Deref(s.Terminating, 0) > 0 || api.Deref(job.Spec.Suspend, false)
}

// CronJobs leaves out the imported CronJobs whose template no step has changed.
func (t *Tracker) CronJobs() judges.CronJobsJudge {
	j := judges.CronJobsJudge{Start: t.Simulation.Start(), Disturbed: t.disturbed}
	for _, o := range t.Cluster.Store().List(api.CronJobs, "", nil) {
		if w := t.health.Workload(refs.Of(o)); w != nil && w.Jobs != nil && (!t.IsImported(o) || t.Baseline.HasNewTemplate(o)) {
			j.CronJobs = append(j.CronJobs, w)
		}
	}
	return j
}
