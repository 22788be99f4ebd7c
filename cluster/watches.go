package cluster

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/invariants"
	"github.com/fauxkube/fauxkube/cluster/watchcheck"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// keepPromises has everything checked that Kubernetes promises beyond its watches.
func (c *Cluster) keepPromises() {
	c.store.checks = invariants.New(invariants.Config{
		Resources: c.store.resources, Store: committed{c.store}, Found: c.found, Served: c.served, Incarnation: c.incarnationOf, Following: c.following,
		SkippedRenewal: c.store.heartbeats.SkippedAt, Unfiltered: c.topology.Scheduler != nil && !c.topology.Scheduler.Filters(),
		ControllerManager: judgedManagerSettings(c), Scheduler: c.topology.schedulerSettings(),
		ManagerLease: ManagerLease(c), SchedulerLease: c.SchedulerLease(),
	})
	client.ObserveBackOffs(c.simulation, func(p *host.Process, r *api.Resource, wait time.Duration) {
		c.store.checks.BacksOff(p, r, c.simulation.Now(), wait)
	})
}

// incarnationOf returns how often the kubelet of a node has started.
func (c *Cluster) incarnationOf(node string) uint32 {
	if n := c.Node(node); n != nil && n.kubelet != nil {
		return n.kubelet.Process.Incarnation()
	}
	return 0
}

// served is what the API servers that run have of an object.
func (c *Cluster) served(r *api.Resource, key string) []api.Object {
	var all []api.Object
	for _, h := range c.hosts {
		if h.apiServer == nil {
			continue
		}
		if o, ok := h.apiServer.Get(r, key); ok {
			all = append(all, o)
		}
	}
	return all
}

// committed shows the store to the checks.
type committed struct{ *Store }

func (s committed) InNamespace(r *api.Resource, namespace string, f func(api.Object) bool) {
	s.kinds.At(r).withPrefix(namespace+"/", func(_ string, o api.Object) bool { return f(o) })
}

// checkAnew has the checks begin with what is there.
func (s *Store) checkAnew(revision int64, now sim.Time) {
	s.checks.Reset(revision, now)
	for _, r := range s.resources.Resources() {
		s.each(r, func(o api.Object) { s.checks.Change(r, nil, o) })
	}
}

// following lists the API servers that work and take their caches of a resource for up to date, although their member of etcd has no leader.
func (c *Cluster) following(r *api.Resource) (all []invariants.Follower) {
	for _, h := range c.hosts {
		if h.apiServer == nil || h.member == nil || h.member.running == nil || h.member.running.Leader() != 0 {
			continue
		}
		if s := h.apiServer.running(); s != nil && !h.apiServer.process.Paused() && s.Follows(r) {
			all = append(all, h.apiServer)
		}
	}
	return all
}

// watchTheWatches has every watch of the cluster checked, and what the store's members agree on.
func (c *Cluster) watchTheWatches() {
	c.store.watchChecker = watchcheck.NewChecker(c.store.resources, c.store.eachUnordered, c.found)
	c.store.resources.OnAdd(c.store.watchChecker.Add)
	c.store.canonical.OnViolation(c.found)
	client.Observe(c.simulation, informers{c})
}

// OnViolation sets the function that is called when a check fails: a guarantee of watches, the equality of etcd's members,
// the capacity of GPUs, or one of package invariants. Without it, a failed check panics. f must not influence the simulation.
func (c *Cluster) OnViolation(f func(error)) { c.violated = f }

// found tells of a violation.
func (c *Cluster) found(err error) {
	if c.violated == nil {
		panic(err)
	}
	c.violated(err)
}

// Watched counts what has been checked, by watchcheck.Level.
func (c *Cluster) Watched() []watchcheck.Stats {
	all := c.store.watchChecker.Stats()
	return all[:]
}

// each visits the objects of a kind.
func (s *Store) each(r *api.Resource, f func(api.Object)) {
	s.kinds.At(r).withPrefix("", func(_ string, o api.Object) bool {
		f(o)
		return true
	})
}

// eachUnordered is each for those to whom the order does not matter.
func (s *Store) eachUnordered(r *api.Resource, f func(api.Object)) {
	for _, o := range s.kinds.At(r).All() {
		f(o)
	}
}

// informers has the watch checker look at informers, and the checks at what clients do not know.
type informers struct{ cluster *Cluster }

// Lost tells the checks that a client may do again what is done.
func (o informers) Lost(r *api.Request) { o.cluster.store.checks.Lost(r) }

// auditStart tells the checks that a container starts.
func (c *Cluster) auditStart(pod types.UID, key string, kubelet *host.Process) {
	c.store.checks.Starts(pod, key, kubelet.Incarnation())
}

// Refused tells the checks of a write that the API server considers invalid.
func (o informers) Refused(r *api.Request, err error) { o.cluster.store.checks.Refused(r, err) }

func (o informers) Informer(p *host.Process, i *client.Informer) client.InformerObserver {
	if i.Resource() == api.Leases && needsHeartbeats(p) {
		p.DisturbUntil() // For the rest of the run.
	}
	options := i.Options()
	entry := registry.For(i.Resource())
	selector, err := apiserver.Select(entry, options.Namespace, "", options.LabelSelector, options.FieldSelector)
	if err != nil {
		return nil // The API server will say so.
	}
	return o.cluster.store.watchChecker.Informer(p, i, entry.Storage, selector, entry.Storage != entry.Resource || registry.ConvertsByWebhook(i.Resource()))
}
