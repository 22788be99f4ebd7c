package fit

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/scenarios/inputs/limits"
)

// dormant is a workload that needs room later: a CronJob, a suspended Job, or one that is scaled to zero.
type dormant struct {
	name string
	// cron is nil unless it is a CronJob.
	cron *batchv1.CronJobSpec
	// pods have no node.
	pods []*resident
}

// mostDormantPods limits the work for a Job with a huge parallelism.
const mostDormantPods = 1000

func findDormant(store *cluster.Store, u usage) (all []dormant) {
	for _, kind := range countable(store) {
		for _, o := range store.List(kind, "", nil) {
			d := dormant{name: nameOf(o)}
			if job, ok := o.(*batchv1.CronJob); ok {
				d.cron = &job.Spec
			}
			if !isDormant(o) || workloadOf(store, o) != d.name {
				continue
			}
			count := replicasWhenAwake(store, o)
			exists := func(c *corev1.PersistentVolumeClaim) bool {
				_, ok := store.Get(api.PersistentVolumeClaims, api.KeyOf(c))
				return ok
			}
			p := newPattern(&workload{Object: o, store: store})
			for i := range mostDormantPods {
				pod, claims := p.replica(i)
				if i >= count && !slices.ContainsFunc(claims, exists) { // The claims of a StatefulSet tell how many replicas it had.
					break
				}
				r := newResident(admitted(store, pod), nil, store)
				r.workload = d.name
				r.setUsage(u[d.name]...)
				for _, claim := range slices.DeleteFunc(claims, exists) {
					r.constraints.AddClaim(store, claim)
				}
				d.pods = append(d.pods, r)
			}
			all = append(all, d)
		}
	}
	return all
}

func isDormant(o api.Object) bool {
	if job, ok := o.(*batchv1.Job); ok {
		return api.Deref(job.Spec.Suspend, false)
	}
	return wanted(o) == 0 && o.GetDeletionTimestamp() == nil && len(api.PodSpecOf(o).Containers) > 0 // A Rollout may lack its template.
}

// replicasWhenAwake returns a Job's parallelism, or the minimum of a workload's autoscaler, or 1.
func replicasWhenAwake(store *cluster.Store, o api.Object) int {
	n, _ := limits.Replicas(o)
	for _, h := range api.Items[*autoscalingv2.HorizontalPodAutoscaler](store.List(api.HorizontalPodAutoscalers, o.GetNamespace(), nil)) {
		if target := h.Spec.ScaleTargetRef; target.Name == o.GetName() && target.Kind == api.ResourceOf(o).Kind {
			n, _ = limits.Replicas(h)
		}
	}
	return max(1, int(n))
}

// admitted returns a pod with what the API server adds, such as the requests that follow from limits and from LimitRanges.
func admitted(store *cluster.Store, pod *corev1.Pod) *corev1.Pod {
	ctx := &registry.Context{
		Minor: store.Minor(), Gates: api.GatesOf(store.Minor(), nil), Lookup: withoutQuotas{store},
		UID: func() types.UID { return "fit" }, Random: func() uint64 { return 0 }, DryRun: true, User: &api.User{},
	}
	if created, err := registry.For(api.Pods).Create(ctx, pod.Namespace, pod.DeepCopy()); err == nil {
		return created.Object.(*corev1.Pod)
	}
	return registry.For(api.Pods).Defaulted(pod).(*corev1.Pod) // The dump may lack what the pod refers to.
}

// withoutQuotas shows admission the objects of a store, except quotas, which do not depend on nodes.
type withoutQuotas struct{ store *cluster.Store }

func (l withoutQuotas) Get(r *api.Resource, namespace, name string) api.Object {
	o, _ := l.store.Get(r, api.Key(namespace, name))
	return o
}

func (l withoutQuotas) Each(r *api.Resource, namespace string, fn func(api.Object) bool) {
	for _, o := range l.store.List(r, namespace, nil) {
		if r == api.ResourceQuotas || !fn(o) {
			return
		}
	}
}

// reservationsOf returns the sets of dormant pods that need room at the same time, as far as they have it today: each workload alone,
// and the CronJobs that can start at one moment with all that are no CronJobs. short names the workloads that lack room even alone.
func reservationsOf(all []dormant, today *placement, now time.Time) (sets [][]*resident, short []string) {
	room := today.vacancies()
	for _, d := range all {
		fitting, rest := room.place(d.pods)
		if len(rest) > 0 {
			short = append(short, d.name)
		}
		sets = append(sets, fitting)
	}
	for _, together := range startingTogether(all, now) {
		var pods []*resident
		for i := range all {
			if together.Bit(i) == 1 {
				pods = append(pods, sets[i]...)
			}
		}
		// Those with the fewest places choose first.
		places := map[*resident]int64{}
		for _, r := range pods {
			for _, n := range room {
				if r.canRunOn(n.node) {
					places[r] += n.free.times(r.need)
				}
			}
		}
		slices.SortStableFunc(pods, func(a, b *resident) int { return cmp.Compare(places[a], places[b]) })
		fitting, _ := room.place(pods)
		sets = append(sets, fitting)
	}
	return slices.DeleteFunc(sets, func(set []*resident) bool { return len(set) == 0 }), short
}

// vacancy is a node with what its pods leave free.
type vacancy struct {
	node
	pods []*resident
}

type vacancies []vacancy

// vacancies leaves out the running pods of CronJobs, because those are among the dormant ones.
func (p *placement) vacancies() (all vacancies) {
	for _, name := range api.SortedKeys(p.nodes) {
		n := p.nodes[name]
		if n.Spec.Unschedulable || !api.IsNodeReady(n) {
			continue
		}
		v := vacancy{node: node{Node: n, free: amountsOf(n.Status.Allocatable)}}
		for _, r := range p.pods[name] {
			if !isCronJob(r.workload) {
				v.pods = append(v.pods, r)
				v.free.add(r.need, -1)
			}
		}
		all = append(all, v)
	}
	return all
}

func isCronJob(workload string) bool { return strings.HasPrefix(workload, api.CronJobs.Singular+"/") }

// place puts each pod on the first node that can take it. It does not change v.
func (v vacancies) place(pods []*resident) (fitting, rest []*resident) {
	v = slices.Clone(v)
	for _, r := range pods {
		i := slices.IndexFunc(v, func(n vacancy) bool { return r.canRunOn(n.node) && !slices.ContainsFunc(n.pods, r.conflictsWith) })
		if i < 0 {
			rest = append(rest, r)
			continue
		}
		fitting, v[i].pods, v[i].free = append(fitting, r), api.Append(v[i].pods, r), maps.Clone(v[i].free)
		v[i].free.add(r.need, -1)
	}
	return fitting, rest
}

// canRunOn reports whether a node suits a dormant pod and has room for it.
func (r *resident) canRunOn(n node) bool {
	return n.free.times(r.need) > 0 && (r.Spec.NodeName == "" || r.Spec.NodeName == n.Name) && r.constraints.Suits(n.Node)
}

// reserve makes a pool keep a type and a node that can run a dormant pod, even if other pods take that room today. It returns the cells
// with such a node.
func (m *model) reserve(r *resident) cells {
	set := make([]byte, len(m.pools)*len(m.zones))
	var hosts []*pool
	for i, p := range m.pools {
		for _, n := range p.nodes {
			if r.canRunOn(n) {
				set[i*len(m.zones)+slices.Index(m.zones, n.zone)], hosts = 1, append(hosts, p)
			}
		}
	}
	if hosts = slices.Compact(hosts); len(hosts) > 0 {
		p, guest := hosts[0], *r
		first := slices.IndexFunc(p.nodes, r.canRunOn)
		guest.node = p.nodes[first].Node
		if p.guests = append(p.guests, &guest); len(hosts) == 1 && first >= p.kept {
			p.kept, p.keptFor = first+1, r.workload
		}
	}
	return cells(set)
}
