package health

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/sim"
)

// Record is the health of all workloads of a cluster.
type Record struct {
	now         func() sim.Time
	machines    *machines // nil without a cluster
	controllers controllers
	workloads   map[reports.Ref]*Workload
	replicas    map[types.UID]*Replica // by KubeletUID
	// replicated and troubled are in the order in which the workloads joined them.
	replicated, troubled []*Workload
	progress             sim.Time
	listeners            []func(*Workload, *Replica)
	// ending has the namespaces that are being deleted.
	ending   map[string]bool
	inCommit bool
}

// New returns a record that knows only what is passed to Commit.
func New(now func() sim.Time) *Record {
	return &Record{
		now: now, controllers: controllers{}, workloads: map[reports.Ref]*Workload{}, replicas: map[types.UID]*Replica{},
		ending: map[string]bool{},
	}
}

// Of returns the record of a cluster. The first call begins it. Functions that subscribe to the store later find it up to date.
func Of(c *cluster.Cluster) *Record {
	s := c.Simulation()
	return s.Attach("scenarios/health", func() any {
		r := New(s.Now)
		r.machines = &machines{cluster: c, byName: map[string]*machine{}, changed: r.recount}
		r.Load(c.Store())
		c.Store().OnCommit(func(commit cluster.Commit) { r.Commit(&commit) })
		runtime.ObserveContainers(s, r.Containers())
		return r
	}).(*Record)
}

// Lister lists objects. A *cluster.Store is one.
type Lister interface {
	List(r *api.Resource, namespace string, selector labels.Selector) []api.Object
}

// Load records the objects that exist already.
func (r *Record) Load(store Lister) {
	var all cluster.Commit
	kinds := api.Resources()
	if c, ok := store.(catalogue); ok {
		kinds = c.Resources()
	}
	for _, kind := range kinds {
		if kind == api.Pods || kind.HasPodTemplate() {
			for _, o := range store.List(kind, "", nil) {
				all.Changes = append(all.Changes, cluster.Change{Resource: kind, Key: api.KeyOf(o), New: o})
			}
		}
	}
	r.Commit(&all)
}

// Begin makes outages count from now.
func (r *Record) Begin() {
	for _, w := range r.replicated {
		*w.outage = outage{expected: min(w.Serving, w.Desired), since: r.now()}
		w.periods = []labelPeriod{{templates: w.templates()}}
	}
}

// Now returns the time of the simulation.
func (r *Record) Now() sim.Time { return r.now() }

// Workload returns the workload of an owner, or nil.
func (r *Record) Workload(ref reports.Ref) *Workload { return r.workloads[ref] }

// Replica returns the record of a pod that exists and has not ended, or nil.
func (r *Record) Replica(pod *corev1.Pod) *Replica { return r.replicas[KubeletUID(pod)] }

// ReplicasOn returns the pods of a node that have not ended.
func (r *Record) ReplicasOn(node string) []*Replica {
	if r.machines == nil || r.machines.byName[node] == nil {
		return nil
	}
	return r.machines.byName[node].replicas
}

// Replicated returns the workloads that keep a number of replicas, including deleted ones.
func (r *Record) Replicated() []*Workload { return r.replicated }

// Troubled returns the workloads that have a Series.
func (r *Record) Troubled() []*Workload { return r.troubled }

// Progress returns when a pod last got further in its life. The pods of CronJobs, and replacements of pods that keep dying, do not count.
func (r *Record) Progress() sim.Time { return r.progress }

// Serving counts the serving pods of a workload, a ReplicaSet or a Job. For a pod it is 1 or 0.
func (r *Record) Serving(o api.Object) (n int) {
	owner := OwnerOf(r.controllers, o)
	w := r.workloads[owner.Ref]
	if w == nil { // The pods of other controllers are recorded without the controller's group.
		w = r.workloads[reports.Ref{Kind: owner.Ref.Kind, Namespace: owner.Ref.Namespace, Name: owner.Ref.Name}]
	}
	if w == nil {
		return 0
	}
	if owner.Object == o {
		return w.Serving
	}
	for _, p := range w.Replicas {
		if p.Serves && (p.Pod.UID == o.GetUID() || controllerUID(p.Pod) == o.GetUID()) {
			n++
		}
	}
	return n
}

// OnChange calls f after a replica has begun or ceased to serve, and with a nil replica after Desired has changed.
func (r *Record) OnChange(f func(*Workload, *Replica)) { r.listeners = append(r.listeners, f) }

// InCommit reports whether a commit is the reason for the present call of a function of OnChange.
func (r *Record) InCommit() bool { return r.inCommit }

// Commit records a commit. A restore lists objects in any order, so owners are taken first.
func (r *Record) Commit(c *cluster.Commit) {
	r.inCommit = true
	defer func() { r.inCommit = false }()
	for i := range c.Changes {
		switch change := &c.Changes[i]; {
		case !change.Resource.HasPodTemplate():
		case change.New == nil:
			delete(r.controllers, keyOf(change.Resource, change.Key))
		default:
			r.controllers[keyOf(change.Resource, change.Key)] = change.New
		}
	}
	for i := range c.Changes {
		switch change := &c.Changes[i]; {
		case change.Resource == api.Pods:
			r.podChanged(change)
		case change.Resource == api.Namespaces:
			r.namespaceChanged(change)
		case change.Resource == api.Nodes && r.machines != nil:
			r.machines.refresh(change.Key)
		case change.Resource.HasPodTemplate():
			r.controllerChanged(change, c.Author)
		}
	}
}

func (r *Record) workload(owner Owner) *Workload {
	w := r.workloads[owner.Ref]
	if w == nil {
		w = &Workload{Owner: Owner{Ref: owner.Ref}}
		r.workloads[owner.Ref] = w
	}
	r.setObject(w, owner.Object)
	return w
}

func (r *Record) setObject(w *Workload, o api.Object) {
	if o == w.Object {
		return
	}
	w.Jobs, w.Object = w.Jobs.after(w.Object, o), o
	desired := 0
	if o != nil && api.PodTemplate(o) != nil {
		w.setTemplate(r.now(), api.PodTemplate(o).Labels)
	}
	if o != nil && o.GetDeletionTimestamp() == nil {
		replicas, keepsPods := api.ReplicasOf(o)
		if desired = int(replicas.Desired); keepsPods && w.outage == nil {
			w.Resource, w.outage, r.replicated = api.ResourceOf(o), &outage{since: r.now()}, append(r.replicated, w)
		}
	}
	if desired != w.Desired {
		w.setCounts(r.now(), w.Serving, desired)
		r.followDowntime(w)
		r.notify(w, nil)
	}
	w.dropOldTemplates(r.now())
}

// release forgets a workload that is gone, unless it has figures.
func (r *Record) release(w *Workload) {
	if _, isPod := w.Object.(*corev1.Pod); len(w.Replicas) > 0 || w.outage != nil || w.Object != nil && !isPod {
		return
	}
	delete(r.workloads, w.Ref)
	if len(w.Series) > 0 {
		r.troubled = slices.DeleteFunc(r.troubled, func(other *Workload) bool { return other == w })
	}
}

func (r *Record) controllerChanged(change *cluster.Change, by *api.Author) {
	o := cmp.Or(change.New, change.Old)
	owner, own := OwnerOf(r.controllers, o), refs.Of(o)
	if change.New != nil || owner.Ref != own {
		if w := r.workload(owner); w.Jobs != nil && change.Resource == api.Jobs {
			w.Jobs.follow(w, change, by, r.now())
		}
	}
	if w := r.workloads[own]; w != nil && (change.New == nil || owner.Ref != own) {
		r.setObject(w, nil)
		r.release(w)
	}
	if change.Old == nil || change.New == nil || controllerUID(change.Old) == controllerUID(change.New) {
		return
	}
	if former := r.workloads[OwnerOf(r.controllers, change.Old).Ref]; former != nil {
		for _, p := range slices.Clone(former.Replicas) {
			r.assign(p)
		}
	}
}

func (r *Record) podChanged(change *cluster.Change) {
	old, _ := change.Old.(*corev1.Pod)
	pod, _ := change.New.(*corev1.Pod)
	if old != nil && (pod == nil || pod.UID != old.UID || api.IsPodTerminal(pod)) {
		r.podEnded(r.Replica(old), pod)
	}
	if pod == nil || api.IsPodTerminal(pod) {
		return
	}
	p := r.Replica(pod)
	isNew := p == nil
	if isNew {
		p = &Replica{Pod: pod, created: r.now(), isPlaceholder: slices.ContainsFunc(pod.Spec.Containers, wantsPause)}
		r.replicas[KubeletUID(pod)] = p
	}
	if old, p.Pod = p.Pod, pod; old.Generation != pod.Generation {
		p.Died = nil
	}
	if p.machine == nil && pod.Spec.NodeName != "" && r.machines != nil {
		r.machines.place(p)
	}
	if isNew || controllerUID(old) != controllerUID(pod) {
		r.assign(p)
	} else if p.Workload.Object == api.Object(old) {
		p.Workload.Object = pod
	}
	r.recount(p)
	if isNew || old.Spec.NodeName != pod.Spec.NodeName || p.Serves && !p.wasReady {
		r.progressed(p)
	}
	p.wasReady = p.wasReady || p.Serves
}

// podEnded removes a replica, if there is one. last is nil if the pod was removed.
func (r *Record) podEnded(p *Replica, last *corev1.Pod) {
	if p == nil {
		return
	}
	if last != nil && last.UID == p.Pod.UID {
		p.Pod = last
		r.progressed(p)
		if p.Workload.outage != nil && last.DeletionTimestamp == nil && r.machines != nil && r.machines.endedUnprovoked(last) {
			r.died(p, runtime.Exit{Ran: r.now().Sub(p.created)})
		}
	}
	p.Gone = true
	delete(r.replicas, KubeletUID(p.Pod))
	p.machine.remove(p)
	r.leave(p)
}

// assign moves a replica to the workload that owns it.
func (r *Record) assign(p *Replica) {
	w := r.workload(OwnerOf(r.controllers, p.Pod))
	if w == p.Workload {
		return
	}
	if p.Workload != nil {
		r.leave(p)
	}
	w.add(p)
	r.recount(p)
}

func (r *Record) leave(p *Replica) {
	p.Workload.remove(p)
	r.setServes(p, false)
	p.Workload.dropOldTemplates(r.now())
	r.release(p.Workload)
}

func (r *Record) recount(p *Replica) {
	r.setServes(p, p.canServe())
	p.Workload.dropOldTemplates(r.now())
}

func (r *Record) setServes(p *Replica, serves bool) {
	if p.Serves == serves {
		return
	}
	w, change := p.Workload, -1
	if p.Serves = serves; serves {
		change = 1
	}
	w.setCounts(r.now(), w.Serving+change, w.Desired)
	r.followDowntime(w)
	r.notify(w, p)
}

func (r *Record) notify(w *Workload, p *Replica) {
	for _, f := range r.listeners {
		f(w, p)
	}
}

func (r *Record) progressed(p *Replica) {
	if p.Workload.Jobs == nil && !p.IsRetry("") {
		r.progress = r.now()
	}
}

// died records the death of a container, or of the whole pod if the exit names no container.
func (r *Record) died(p *Replica, e runtime.Exit) {
	if len(p.Workload.Series) == 0 {
		r.troubled = append(r.troubled, p.Workload)
	}
	p.openSeries(e.Container).add(p, e, r.now())
}
