package rewind

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history/audit"
)

// A cluster renews Leases every few seconds, but a log may be filtered. Up to quietTime without a write counts as complete, and a log must
// begin within longestSilence, the period in which each kubelet reports its status (nodeStatusReportFrequency).
const (
	quietTime      = time.Minute
	longestSilence = 5 * time.Minute
)

// What Dump.Guesses say.
const (
	guessEdit      = "the log does not show what the first edit has changed, so it may be in effect from the start"
	guessOtherKind = "objects of kinds that are not replayed have changed or gone, and are as in the later dump"
	guessLost      = "objects were deleted, the log has no body of them, and they are missing"
	guessUnlisted  = "many objects were deleted at once, the log does not list them, and some may be missing"
	guessRebuilt   = "objects were deleted, the log has no body of them, and they are rebuilt from their pods"
	guessReplicas  = "replicas were set while pods were missing or rolling out, so the earlier number is estimated"
	guessTemplate  = "the earlier template is gone, so only the images and resources of its pods are restored"
	guessReadiness = "pods have restarted or been unready, and the log does not show whether they were ready"
	guessTaints    = "the taints of nodes were replaced, and those that their pods do not tolerate are assumed to be new"
)

type rewinder struct {
	scan
	today *dump.Dump
	// objects are those at the time. Those of history.Kinds are copies.
	objects map[key]api.Object
	// dumped are the objects of the later dump.
	dumped map[key]api.Object
	// owned are the objects that each one controls.
	owned map[types.UID][]api.Object
	// pods are the active ones by their node.
	pods    map[string][]*corev1.Pod
	guesses map[string][]string
}

// To returns the cluster as it was at a time before a dump, which it does not change. The writes are in the order of time, and may begin
// before that time and end after the dump. The result has no History. It has values from the log, so scrub it even if it is Hashed.
func To(ctx context.Context, today *dump.Dump, writes iter.Seq2[audit.Write, error], since time.Time) (*dump.Dump, error) {
	switch {
	case today.Anonymized:
		return nil, errors.New("an anonymized dump cannot be rewound, because the log has other names: use one without --anonymize")
	case today.Time.Before(since.Truncate(time.Second)):
		return nil, fmt.Errorf("the dump of %s cannot be rewound to %s, which is later", stamp(today.Time), stamp(since))
	}
	r := &rewinder{
		scan: scan{
			since: since, until: today.Time, state: audit.NewState(nil), before: map[key]api.Object{}, tracks: map[key]*track{},
			unlisted: map[key][]audit.Write{},
		},
		today: today, objects: map[key]api.Object{}, dumped: map[key]api.Object{}, owned: map[types.UID][]api.Object{},
		pods: map[string][]*corev1.Pod{}, guesses: map[string][]string{},
	}
	for w, err := range writes {
		if err = cmp.Or(err, ctx.Err()); err == nil {
			err = r.see(w)
		}
		if err != nil {
			return nil, err
		}
	}
	if err := r.checkTimes(); err != nil {
		return nil, err
	}
	r.noteUnlisted()
	inexact, lost := r.chooseVersions()
	r.undo(inexact)
	if err := r.rebuild(lost); err != nil {
		return nil, err
	}
	return r.result(), nil
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

func (r *rewinder) checkTimes() error {
	switch {
	case r.end.IsZero():
		return errors.New("the log has no writes")
	case r.end.Before(r.since):
		return fmt.Errorf("the log ends at %s, before %s: give an earlier --since, or the later files of the log",
			stamp(r.end), stamp(r.since))
	case r.begin.Sub(r.since) > longestSilence:
		return fmt.Errorf("the log begins at %s, so the cluster cannot be rewound to %s: give a later --since, or its earlier files",
			stamp(r.begin), stamp(r.since))
	case r.begin.Sub(r.since) > quietTime:
		r.guesses[fmt.Sprintf("the log begins only at %s, and changes before that are not undone", stamp(r.begin))] = nil
	}
	if r.endsEarly() {
		r.guesses[fmt.Sprintf("the log ends at %s and the dump is of %s; edits and deletions between them are not undone",
			stamp(r.end), stamp(r.today.Time))] = nil
	}
	return nil
}

func (r *rewinder) endsEarly() bool { return r.today.Time.Sub(r.end) > quietTime }

func (r *rewinder) guess(what string, k key) {
	r.guesses[what] = append(r.guesses[what], k.kind.ObjectName(k.namespace, k.name))
}

func compareKeys(a, b key) int {
	return cmp.Or(a.kind.ID-b.kind.ID, cmp.Compare(a.namespace, b.namespace), cmp.Compare(a.name, b.name))
}

// chooseVersions fills objects. It returns those that are from after the time, and the names of those that existed and have no version.
func (r *rewinder) chooseVersions() (inexact []api.Object, lost []key) {
	for _, o := range r.today.Objects {
		r.dumped[keyOf(o)] = o
	}
	//sim:unordered they are sorted
	keys := slices.AppendSeq(slices.AppendSeq(slices.Collect(maps.Keys(r.dumped)), maps.Keys(r.before)), maps.Keys(r.tracks))
	slices.SortFunc(keys, compareKeys)
	kinds := history.Kinds()
	for _, k := range slices.Compact(keys) {
		r.inferDeletion(k)
		t := r.trackOf(k)
		o, isExact := r.choose(k, t)
		switch {
		case !slices.Contains(kinds, k.kind):
			if t.deleted || t.blind && o != nil {
				r.guess(guessOtherKind, k)
			}
		case o != nil:
			if o = o.DeepCopyObject().(api.Object); !isExact {
				inexact = append(inexact, o)
			}
		case t.deleted:
			lost = append(lost, k)
		}
		if o != nil && k.kind != api.Leases { // They were renewed after the time.
			r.objects[k] = o
			if ref := api.ControllerOf(api.Meta(o)); ref != nil {
				r.owned[ref.UID] = append(r.owned[ref.UID], o)
			}
		}
	}
	return inexact, lost
}

func (r *rewinder) trackOf(k key) *track { return cmp.Or(r.tracks[k], &track{}) }

// choose returns the version of an object that is nearest to the time, or nil.
func (r *rewinder) choose(k key, t *track) (o api.Object, isExact bool) {
	existed := func(o api.Object) api.Object {
		if o == nil || r.isLate(o.GetCreationTimestamp()) || t.successor != "" && o.GetUID() == t.successor {
			return nil
		}
		return o
	}
	before, later, dumped := r.before[k], existed(t.first), existed(r.dumped[k])
	switch {
	case r.tracks[k] == nil && !r.endsEarly() && r.today.Covers(k.kind.GroupKind()):
		return dumped, false
	case later == nil, dumped != nil && r.isNearer(dumped, later):
		later, t.edit = dumped, nil
	}
	// Some policies log no status of pods.
	pod, isPod := before.(*corev1.Pod)
	if before == nil || isPod && pod.Spec.NodeName != "" && pod.Status.StartTime == nil && later != nil {
		return later, false
	}
	return before, true
}

// isNearer reports whether the dump was taken before an object's first body. A hashed template would seem to differ from that body's.
func (r *rewinder) isNearer(dumped, first api.Object) bool {
	return api.ParseRV(dumped.GetResourceVersion()) < api.ParseRV(first.GetResourceVersion()) &&
		!(r.today.Hashed && api.ResourceOf(dumped).HasPodTemplate())
}

// undo takes back what happened to objects after the time. Pods come first, because they are the evidence for the others.
func (r *rewinder) undo(inexact []api.Object) {
	kinds := history.Kinds()
	slices.SortStableFunc(inexact, func(a, b api.Object) int {
		return slices.Index(kinds, api.ResourceOf(b)) - slices.Index(kinds, api.ResourceOf(a))
	})
	for _, o := range inexact {
		if pod, isPod := o.(*corev1.Pod); isPod {
			t := r.trackOf(keyOf(o))
			r.undoPod(pod, t, r.undoDeletion(o, t))
		}
	}
	all := r.sorted()
	for _, o := range all {
		if pod, isPod := o.(*corev1.Pod); isPod && api.IsPodActive(pod) {
			r.pods[pod.Spec.NodeName] = append(r.pods[pod.Spec.NodeName], pod)
		}
	}
	for _, o := range inexact {
		r.undoObject(o, r.trackOf(keyOf(o)))
	}
	for _, o := range all {
		if d, isDeployment := o.(*appsv1.Deployment); isDeployment {
			r.alignReplicaSets(d)
		}
	}
}

func (r *rewinder) undoObject(o api.Object, t *track) {
	r.undoDeletion(o, t)
	switch o := o.(type) {
	case *corev1.Node:
		r.undoNode(o, t)
	case *corev1.PersistentVolumeClaim:
		r.undoBinding(o, t)
	case *appsv1.Deployment:
		r.undoDeployment(o, t)
	case *appsv1.ReplicaSet, *corev1.ReplicationController:
		r.undoScaling(o, t, int32(len(r.activePods(o))), true)
	case *appsv1.StatefulSet:
		r.undoStatefulSet(o, t)
	case *appsv1.DaemonSet:
		r.undoDaemonSet(o, t)
	case *batchv1.Job:
		r.undoJob(o, t)
	case *batchv1.CronJob:
		r.undoCronJob(o, t)
	}
	// A Recorder compares specs only if the generation differs, and a twin trusts a status only if it does not.
	if generation := o.GetGeneration() - 1; generation > 0 && (t.edit != nil || t.scaled) {
		o.SetGeneration(generation)
		if seen := observedGeneration(o); seen != nil {
			*seen = generation
		}
	}
	if t.blind || t.edit.remains() {
		r.guess(guessEdit, keyOf(o))
	}
}

// undoDeletion reports whether an object was deleted after the time.
func (r *rewinder) undoDeletion(o api.Object, t *track) bool {
	m := api.Meta(o)
	if m.DeletionTimestamp == nil {
		return false
	}
	if pod, isPod := o.(*corev1.Pod); isPod && t.confirmed && !t.deleted && !isMirror(pod) {
		// It was terminating. The kubelet's request has overwritten since when.
		grace := api.Deref(pod.Spec.TerminationGracePeriodSeconds, corev1.DefaultTerminationGracePeriodSeconds)
		m.DeletionTimestamp, m.DeletionGracePeriodSeconds = new(api.Time(r.since.Add(time.Duration(grace-1)*time.Second))), &grace
		return false
	}
	asked := metav1.NewTime(m.DeletionTimestamp.Add(-time.Duration(api.Deref(m.DeletionGracePeriodSeconds, 0)) * time.Second))
	if !r.isLate(asked) && !(t.deleted && r.mayBeLate(asked)) {
		return false
	}
	m.DeletionTimestamp, m.DeletionGracePeriodSeconds = nil, nil
	m.Finalizers = slices.DeleteFunc(m.Finalizers, func(f string) bool {
		return f == metav1.FinalizerDeleteDependents || f == metav1.FinalizerOrphanDependents
	})
	if namespace, is := o.(*corev1.Namespace); is {
		namespace.Status = corev1.NamespaceStatus{Phase: corev1.NamespaceActive}
	}
	return true
}

// undoBinding makes a claim pending if its volume was provisioned after the time.
func (r *rewinder) undoBinding(claim *corev1.PersistentVolumeClaim, t *track) {
	volume := r.dumped[key{kind: api.PersistentVolumes, name: claim.Spec.VolumeName}]
	if volume != nil && r.isLate(volume.GetCreationTimestamp()) {
		claim.Spec.VolumeName, claim.Status = "", corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimPending}
		delete(claim.Annotations, claims.BindCompleted)
		delete(claim.Annotations, claims.BoundByController)
		t.edit.undone("spec.volumeName", true)
	}
}

func (r *rewinder) sorted() (objects []api.Object) {
	for _, k := range slices.SortedFunc(maps.Keys(r.objects), compareKeys) { //sim:unordered they are sorted
		objects = append(objects, r.objects[k])
	}
	return objects
}

func (r *rewinder) result() *dump.Dump {
	d := *r.today
	d.Time, d.History, d.Objects = r.since.UTC(), nil, r.sorted()
	d.Custom = slices.DeleteFunc(slices.Clone(d.Custom), func(o *unstructured.Unstructured) bool {
		return r.isLate(o.GetCreationTimestamp())
	})
	d.Guesses = slices.Clone(d.Guesses)
	for _, what := range api.SortedKeys(r.guesses) {
		d.Guesses = append(d.Guesses, dump.Guess{What: what, Objects: slices.Compact(slices.Sorted(slices.Values(r.guesses[what])))})
	}
	return &d
}
