// Package episodes observes a run, and writes the log from which package convergence computes its figures: what each step has changed,
// and when each subject was out of its desired state. The work for a commit does not depend on the number of steps, measures or objects.
package episodes

import (
	"cmp"
	"maps"
	"slices"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/convergence"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// State says which objects are in their desired state. It must have seen a commit before the recorder does.
type State interface {
	// IsDesired is true for an object that does not exist.
	IsDesired(r *api.Resource, key string) bool
	// IsOfCronJob reports whether an object exists because of a CronJob.
	IsOfCronJob(types.UID) bool
	// OnRefresh calls f with the objects that were judged again without a commit, as after a machine has stopped.
	OnRefresh(f func([]api.Object))
}

// Recorder writes the log of a run. It only observes.
type Recorder struct {
	// HasLifetime reports whether the scenario is going to delete a new object when its lifetime is over. It may be nil.
	HasLifetime func(api.Object) bool
	// DueAutoscalers returns those that still hold a change back. It may be nil.
	DueAutoscalers func() []*autoscalingv2.HorizontalPodAutoscaler
	// KeepsParts must be set if a scope is going to read labels.
	KeepsParts bool

	cluster    *cluster.Cluster
	state      State
	health     *health.Record
	workloadOf func(api.Object) reports.Ref
	log        convergence.Log
	order      int64
	steps
	dependents
	autoscaling

	// lagging has the objects that are not in their desired state, and open the episodes of their subjects.
	lagging map[lagKey]member
	open    map[reports.Ref]*openEpisode
	// emptied has the episodes that end with the present event, unless another of their objects begins to lag in it.
	emptied []*openEpisode
	// recounted has the workloads whose replicas the present commit has changed.
	recounted []*health.Workload
	// event is what is being recorded.
	event event
}

// lagKey identifies an object. Other keys stand for the missing replicas of a workload, and for the dependents of a removed object.
type lagKey struct {
	resource *api.Resource
	key      string
}

type openEpisode struct {
	*convergence.Episode
	members int
}

// member is an object that keeps an episode open.
type member struct {
	of     *openEpisode
	labels map[string]string
}

// NewRecorder follows a cluster that has not booted. workloadOf returns the workload of a pod or of its controller.
func NewRecorder(c *cluster.Cluster, state State, workloadOf func(api.Object) reports.Ref) *Recorder {
	r := &Recorder{
		cluster: c, state: state, health: health.Of(c), workloadOf: workloadOf,
		lagging: map[lagKey]member{}, open: map[reports.Ref]*openEpisode{}, dependents: newDependents(c.Store()),
	}
	r.byID, r.unneeded, r.stopped = map[string]*Step{}, map[string]bool{}, map[string]convergence.Moment{}
	r.health.OnChange(r.replicaChanged)
	state.OnRefresh(r.refresh)
	return r
}

// Now returns a new moment, which is later than all so far.
func (r *Recorder) Now() convergence.Moment {
	r.order++
	return convergence.Moment{At: r.cluster.Simulation().Now(), Order: r.order}
}

// Figures returns the figures of the run so far.
func (r *Recorder) Figures(end convergence.Ending) *convergence.Figures {
	log := r.log
	log.Window, log.Scaling = r.window(), r.dueScalings()
	if end.IsEarly || end.TimedOut {
		log.Resuming = r.unfinishedJobs()
	}
	if r.KeepsParts { // The parts of objects that still lag go into copies of their episodes.
		parts := map[*convergence.Episode][]convergence.Part{}
		for _, m := range r.lagging { //sim:unordered only the last end of the parts counts
			parts[m.of.Episode] = append(parts[m.of.Episode], convergence.Part{Labels: m.labels, To: convergence.Never})
		}
		log.Episodes = slices.Clone(log.Episodes)
		for i, e := range log.Episodes {
			if len(parts[e]) > 0 && e.Workload != (reports.Ref{}) {
				log.Episodes[i] = new(*e)
				log.Episodes[i].Parts = slices.Concat(e.Parts, parts[e])
			}
		}
	}
	return convergence.Compute(&log, end)
}

// Commit records a commit.
func (r *Recorder) Commit(c *cluster.Commit) {
	by := r.writerOf(c)
	for i := range c.Changes {
		change := &c.Changes[i]
		r.event = event{commit: c, change: change, by: by}
		r.followAutoscaling(change, by)
		for _, w := range r.recounted {
			r.followReplicas(w)
		}
		r.recounted = r.recounted[:0]
		r.followOwners(change)
		r.followMirrors(change)
		k, o := lagKey{change.Resource, change.Key}, change.New
		if desired := r.state.IsDesired(k.resource, k.key); !desired || k.resource == api.Pods || r.lagging[k].of != nil {
			r.set(k, o, o != nil && r.lags(k, o, desired))
		}
		if change.Resource == api.Nodes {
			node, _ := o.(*corev1.Node)
			r.followTaints(change.Key, node)
		}
		if by != nil || r.event.isScaling() {
			r.hit(r.open[r.subjectOf(cmp.Or(o, change.Old))])
		}
	}
	r.endEvent()
}

// refresh records that machines have stopped or started, or that a controller has begun to handle a kind.
func (r *Recorder) refresh(all []api.Object) {
	for _, o := range all {
		k := lagKey{api.ResourceOf(o), api.KeyOf(o)}
		r.event = event{object: o, isOfPower: !k.resource.Custom}
		r.set(k, o, r.lags(k, o, r.state.IsDesired(k.resource, k.key)))
		if pod, isPod := o.(*corev1.Pod); isPod && pod.Spec.NodeName != "" && !r.up(pod.Spec.NodeName) {
			r.hit(r.lagging[k].of)
		}
	}
	r.endEvent()
}

// replicaChanged sees a replica stop at once. The API may show that only later.
func (r *Recorder) replicaChanged(w *health.Workload, p *health.Replica) {
	if r.health.InCommit() {
		r.recounted = append(r.recounted, w)
		return
	}
	if r.event = (event{}); p != nil {
		r.event = event{object: p.Pod, isOfPower: !r.up(p.Pod.Spec.NodeName)}
	}
	if r.followReplicas(w); p != nil && !p.Serves {
		r.hit(r.open[w.Ref])
	}
	r.endEvent()
}

func (r *Recorder) up(node string) bool { return cluster.PowerOf(r.cluster, node).Up() }

func isOfWorkload(o api.Object) bool {
	resource := api.ResourceOf(o)
	return resource == api.Pods || resource.HasPodTemplate()
}

func (r *Recorder) subjectOf(o api.Object) reports.Ref {
	if isOfWorkload(o) {
		return r.workloadOf(o)
	}
	return refs.Of(o)
}

// set records whether an object lags. If it does not, o may be nil.
func (r *Recorder) set(k lagKey, o api.Object, lags bool) {
	m := r.lagging[k]
	stops := lags && k.resource == api.Pods && o.GetDeletionTimestamp() != nil
	if m.of != nil && (!lags || stops != m.of.Stops) {
		r.leave(k, m)
		m = member{}
	}
	if !lags {
		return
	}
	if m.of == nil {
		m = member{r.join(o, stops), podLabelsOf(o)}
		r.lagging[k] = m
	}
	m.of.Topics |= topicsOf(o)
}

func (r *Recorder) join(o api.Object, stops bool) *openEpisode {
	subject := r.subjectOf(o)
	e := r.open[subject]
	if e != nil && !stops {
		if e.members++; r.event.isFailure() {
			r.hit(e)
		}
		return e
	}
	triggers := []convergence.Trigger{r.trigger(o)}
	e = &openEpisode{&convergence.Episode{Subject: subject, Stops: stops, To: convergence.Never, Triggers: triggers}, 1}
	if isOfWorkload(o) {
		e.Workload = subject
	}
	if stops {
		e.Subject = refs.Of(o)
	} else {
		r.open[subject] = e
	}
	r.log.Episodes, r.event.recorded = append(r.log.Episodes, e.Episode), e
	return e
}

// hit adds the present event to an episode in progress, which may be nil.
func (r *Recorder) hit(e *openEpisode) {
	if e == nil || e == r.event.recorded {
		return
	}
	t, last := r.trigger(nil), &e.Triggers[len(e.Triggers)-1]
	if r.event.recorded = e; t.By == nil || t.By != last.By || t.Kind != last.Kind {
		e.Triggers = append(e.Triggers, t)
	}
}

func (r *Recorder) leave(k lagKey, m member) {
	e := m.of
	delete(r.lagging, k)
	if r.KeepsParts && e.Workload != (reports.Ref{}) {
		if n := len(e.Parts); n > 0 && maps.Equal(e.Parts[n-1].Labels, m.labels) {
			e.Parts = e.Parts[:n-1]
		}
		e.Parts = append(e.Parts, convergence.Part{Labels: m.labels, To: r.Now()})
	}
	if e.members--; e.members == 0 {
		r.emptied = append(r.emptied, e)
	}
}

// endEvent ends the episodes that have no object left.
func (r *Recorder) endEvent() {
	for _, e := range r.emptied {
		if e.members > 0 || e.To != convergence.Never {
			continue
		}
		if e.To, e.Path = r.Now(), r.cluster.Simulation().Path(); !e.Stops {
			delete(r.open, e.Subject)
		}
	}
	r.emptied, r.event = r.emptied[:0], event{}
}

func podLabelsOf(o api.Object) map[string]string {
	if template := api.PodTemplate(o); template != nil {
		return template.Labels
	}
	return o.GetLabels()
}
