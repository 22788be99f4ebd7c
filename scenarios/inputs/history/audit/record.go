package audit

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

// Start is the cluster at time 0 of a history.
type Start struct {
	Time    time.Time
	Objects []api.Object
	// Hashed says that the objects may have hashes in place of their values.
	Hashed bool
	// Rewound says that they were derived from later versions. Otherwise they were listed one kind after another, shortly before Time.
	Rewound bool
}

// listingTime is how long the listing of a cluster is assumed to take at most. It is that of 2,400 requests of fauxkube import.
const listingTime = 2 * time.Minute

// recording is the state of Record.
type recording struct {
	Start
	state    *State
	recorder *history.Recorder
	// pending has the latest versions from before time 0, in the order of their objects' first writes. It is nil afterwards.
	pending map[key]Version
	order   []key
	// logged has the objects whose hashes a body from the log has replaced. strangers are pods whose earlier lives are unknown.
	logged    map[key]bool
	strangers map[types.UID]bool
	// missing counts the objects that neither the start nor a creation has shown. firstMissing names one.
	missing      int
	firstMissing string
	// groups has the API groups that were written to, and owning those whose workloads have made pods.
	groups, owning map[string]bool
	// These count writes.
	bodiless, bindings, toPods int
}

// Record returns the history from a start to the end of the log, and notes about what the log lacks. Call Check first.
func (l *Log) Record(ctx context.Context, start Start) (*history.History, []reports.Note, error) {
	_, end, err := l.Span(ctx)
	if err != nil {
		return nil, nil, err
	}
	r := newRecording(start)
	from := start.Time
	if !start.Rewound {
		from = from.Add(-listingTime)
	}
	for w, err := range l.Writes(ctx) {
		if err == nil && !w.At.Before(from) {
			err = r.add(&w)
		}
		if err != nil {
			return nil, nil, err
		}
	}
	r.catchUp()
	notes := append(l.flaws(start.Time, r.recorder.Omit), r.notes()...)
	h := r.recorder.Finish(history.MomentOf(end.Sub(start.Time)))
	if r.bindings == 0 && slices.ContainsFunc(h.Pods, ranWithoutBinding) {
		return nil, nil, l.refusal("the scheduler's writes to pods/binding")
	}
	for _, group := range api.SortedKeys(r.owning) {
		if !r.groups[group] {
			return nil, nil, l.refusal("the writes to the group " + group + ", whose workloads have made pods")
		}
	}
	return h, notes, nil
}

func ranWithoutBinding(p *history.Pod) bool {
	return p.At[history.Created].IsRecorded() && p.At[history.Running].IsRecorded() && p.At[history.Bound] == history.Never
}

func newRecording(start Start) *recording {
	r := &recording{
		Start: start, state: NewState(start.Objects), recorder: history.NewRecorder(history.AuditLog, start.Objects),
		pending: map[key]Version{}, logged: map[key]bool{}, strangers: map[types.UID]bool{},
		groups: map[string]bool{}, owning: map[string]bool{},
	}
	if start.Rewound { // A later resourceVersion would make the bodies in the log look stale.
		for k, o := range r.state.objects {
			r.state.objects[k] = api.ShallowCopy(o)
			r.state.objects[k].SetResourceVersion("")
		}
	}
	return r
}

func (r *recording) add(w *Write) error {
	versions, err := r.state.Apply(*w)
	if w.Resource != nil {
		r.groups[w.Resource.Group] = true
	}
	if w.At.Before(r.Time) {
		r.postpone(versions)
		return err
	}
	r.catchUp()
	r.count(w)
	for _, v := range versions {
		r.see(w, v)
	}
	return err
}

// postpone keeps the net effect of the writes during the listing. What the dump has missed of them happens at time 0.
func (r *recording) postpone(versions []Version) {
	for _, v := range versions {
		k := keyOf(v.Object)
		if before, known := r.pending[k]; known {
			v.old, v.Created, v.isLogged = before.old, v.Created || before.Created, v.isLogged || before.isLogged
		} else {
			r.order = append(r.order, k)
		}
		r.pending[k] = v
	}
}

func (r *recording) catchUp() {
	for _, k := range r.order {
		v := r.pending[k]
		if v.old != nil && !isSame(v.old, v.Object) {
			r.recorder.SeeRemoval(0, v.old)
			v.old = nil
		}
		if v.old != nil || !v.Removed {
			r.see(&Write{}, v)
		}
	}
	r.pending, r.order = nil, nil
}

// count counts a write among the omissions, if it is one.
func (r *recording) count(w *Write) {
	if w.Resource == api.Pods {
		r.toPods++
	}
	switch {
	case w.Subresource == status && !slices.Contains(essential, w.Resource):
	case isReplayed(w.Resource) && w.lacksBody():
		r.bodiless++
		r.recorder.Omit("writes to " + plural(w.Resource) + " whose bodies the log lacks")
	case w.Subresource == binding:
		r.bindings++
	case w.Subresource == "resize":
		r.recorder.Omit("resizes of pods")
	case !isReplayed(w.Resource) && !w.isOfComponent():
		r.recorder.Omit("changes of " + plural(w.Resource))
	}
}

// plural returns a word such as NetworkPolicies. The name of an unknown kind may say something about its cluster.
func plural(r *api.Resource) string {
	if r == nil {
		return "custom objects"
	}
	stem := r.Kind
	for !strings.HasPrefix(r.Name, strings.ToLower(stem)) {
		stem = stem[:len(stem)-1]
	}
	return stem + r.Name[len(stem):]
}

func (r *recording) see(w *Write, v Version) {
	at, o := history.MomentOf(v.At.Sub(r.Time)), v.Object
	if r.isStranger(v) {
		return
	}
	if pod, isPod := o.(*corev1.Pod); isPod {
		r.checkPod(w, v, pod)
	}
	if r.Hashed {
		r.reveal(w, v)
	}
	if pod, isPod := v.old.(*corev1.Pod); isPod && (w.Verb == verbDelete || w.Verb == verbDeleteAll) && !w.isOfComponent() &&
		history.IsMadeByKubernetes(pod) && api.IsPodActive(pod) {
		r.recorder.Omit("deletions of single pods of workloads")
	}
	if kind := api.ResourceOf(o); (kind == api.ReplicaSets || kind == api.Jobs) && history.IsMadeByKubernetes(o) &&
		w.Verb != "" && w.Subresource != status && !w.isOfComponent() {
		r.recorder.Omit("changes of " + plural(kind) + " that have a controller")
	}
	if !v.Removed || w.Subresource == eviction { // A watch shows the condition of an evicted pod first.
		r.recorder.See(at, o)
	}
	if v.Removed {
		r.recorder.SeeRemoval(at, o)
	}
}

// checkPod looks for signs that the log leaves out the workloads or the nodes.
func (r *recording) checkPod(w *Write, v Version, pod *corev1.Pod) {
	if owner := api.ControllerOf(&pod.ObjectMeta); v.Created && history.IsMadeByKubernetes(pod) {
		r.owning[api.ForKind(owner.APIVersion, owner.Kind).Group] = true
	}
	if w.Subresource == binding && r.state.objects[key{resource: api.Nodes, name: pod.Spec.NodeName}] == nil {
		r.recorder.Omit("bindings to nodes that neither the dump nor the log has")
	}
}

// isStranger reports whether the recorder must not see a version. A pod that appears in the middle of its life would count as scheduled
// at once. Any other object that does so counts as created then, since its new pods are in the outcome.
func (r *recording) isStranger(v Version) bool {
	o := v.Object
	const late = 5 * time.Second // Other entries may overtake that of a creation.
	if v.old == nil && !v.Created && v.At.Sub(o.GetCreationTimestamp().Time) > late {
		r.recorder.Omit("creations of " + plural(api.ResourceOf(o)) + " that neither the dump nor the log has")
		if r.missing++; r.missing == 1 {
			r.firstMissing = api.ResourceOf(o).ObjectName(o.GetNamespace(), o.GetName())
		}
		if api.ResourceOf(o) == api.Pods {
			r.strangers[o.GetUID()] = true
		}
	}
	isStranger := r.strangers[o.GetUID()]
	if v.Removed {
		delete(r.strangers, o.GetUID())
	}
	return isStranger
}

// reveal corrects the recorder's idea of an object before its first version from the log, so that no hash counts as a change.
func (r *recording) reveal(w *Write, v Version) {
	switch k := keyOf(v.Object); {
	case k.resource == api.Pods || k.resource == api.Nodes: // No hashed field of theirs is compared.
	case v.Removed:
		delete(r.logged, k)
	case v.isLogged && !r.logged[k]:
		r.logged[k] = true
		if v.old == nil || !isSame(v.old, v.Object) {
			return
		}
		if old := revealed(v.old, v.Object, w); old != nil {
			r.recorder.See(history.Before, old)
		}
	}
}

func (r *recording) notes() (notes []reports.Note) {
	add := func(holds bool, subject, message string) {
		if holds {
			notes = append(notes, reports.Note{Kind: reports.Skipped, Code: codeIncomplete, Subject: subject, Message: message})
		}
	}
	add(r.toPods == 0, "pods", "the log has no write to a pod, so there is nothing to compare a replay with")
	add(r.bodiless > 0, "bodies", fmt.Sprintf("the log lacks the bodies of %s, so some changes may be late or missing",
		units.Count(r.bodiless, "write")))
	add(r.missing > 0, "objects", fmt.Sprintf("the log has writes to %s that it does not create and that the dump lacks, such as %s: "+
		"a file or an API server's log may be missing, or the dump may be of another cluster",
		units.Count(r.missing, "object"), r.firstMissing))
	return notes
}
