package convergence

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
	"github.com/fauxkube/fauxkube/sim"
)

// shortLived is what is known of an object that exists because of a CronJob.
type shortLived struct {
	// warned is true after a warning about the object. Such a claim does not merely wait for its volume.
	warned bool
}

// departure says until when a removed object is remembered.
type departure struct {
	uid   types.UID
	until sim.Time
}

// followTurnover keeps track of the objects that exist because of a CronJob: its Jobs, their pods, and the claims and volumes of these.
// They come and go for ever, so a run can end while some are on their way.
func (t *Tracker) followTurnover(change *cluster.Change) {
	switch {
	case len(t.turnover) == 0 && change.Resource != api.Jobs:
	case change.New != nil && change.Resource == api.Events:
		if e, ok := change.New.(*corev1.Event); ok && e.Type == corev1.EventTypeWarning && t.turnover[e.InvolvedObject.UID] != nil {
			t.turnover[e.InvolvedObject.UID].warned = true
		}
	case change.New != nil && t.turnover[change.New.GetUID()] == nil && t.descendsFromCronJob(change.New):
		t.turnover[change.New.GetUID()] = &shortLived{}
		if pod, ok := change.New.(*corev1.Pod); ok {
			t.addCronClaims(pod)
		}
	case change.Old != nil && change.New == nil && t.turnover[change.Old.GetUID()] != nil:
		now := t.simulation.Now()
		for ; len(t.departed) > 0 && t.departed[0].until <= now; t.departed = t.departed[1:] {
			delete(t.turnover, t.departed[0].uid)
		}
		t.departed = append(t.departed, departure{change.Old.GetUID(), now.Add(reaction)})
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
		return o.Spec.ClaimRef != nil && t.turnover[o.Spec.ClaimRef.UID] != nil
	case *storagev1.VolumeAttachment:
		volume, ok := t.cluster.Store().Get(api.PersistentVolumes, api.Deref(o.Spec.Source.PersistentVolumeName, ""))
		if !ok {
			return false
		}
		claim := api.Deref(volume.(*corev1.PersistentVolume).Spec.ClaimRef, corev1.ObjectReference{})
		return t.turnover[volume.GetUID()] != nil || t.cronClaims[api.Key(claim.Namespace, claim.Name)]
	}
	owner := api.ControllerOf(api.Meta(o))
	return owner != nil && (owner.Kind == api.CronJobs.Kind || t.turnover[owner.UID] != nil)
}

// isInTurnover reports whether an object of a CronJob is being removed or provisioned, and still has time for that.
func (t *Tracker) isInTurnover(o api.Object) bool {
	known := t.turnover[o.GetUID()]
	if known == nil {
		return false
	}
	if a, ok := o.(*storagev1.VolumeAttachment); ok && a.Status.DetachError != nil {
		return false
	}
	if t.isCollected(o) {
		return true
	}
	began := known.transitionOfStorage(o)
	return o.GetDeletionTimestamp() == nil && began != nil && t.simulation.Now() < t.time(began.Time).Add(reaction)
}

// transitionOfStorage returns since when a claim has waited for its volume, or a volume for its next phase. It is nil for anything else.
func (s *shortLived) transitionOfStorage(o api.Object) *metav1.Time {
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

// InTurnover returns a note about the objects of CronJobs that Diagnose leaves out because they still have time, if there are any.
func (t *Tracker) InTurnover() []reports.Note {
	if len(t.turnover) == 0 {
		return nil
	}
	var left []api.Object
	store := t.cluster.Store()
	for _, r := range store.Resources() {
		for _, o := range store.List(r, "", nil) {
			if t.isInTurnover(o) && !t.Desired(o) {
				left = append(left, o)
			}
		}
	}
	if len(left) == 0 {
		return nil
	}
	note := reports.Note{Kind: reports.Skipped, Code: "turnover-unjudged", Message: "not checked: " + judges.ObjectName(left[0])}
	for _, o := range left {
		note.Objects = append(note.Objects, refs.Of(o))
	}
	if len(left) > 1 {
		note.Message += fmt.Sprintf(" and %d more", len(left)-1)
	}
	note.Message += ", of a CronJob: the run ended during the time allowed for removal or provisioning"
	return []reports.Note{note}
}

// HasCronObjects reports whether any object exists because of a CronJob, or has just done so.
func (t *Tracker) HasCronObjects() bool { return len(t.turnover) > 0 }
