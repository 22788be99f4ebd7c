package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/authorization"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/cluster/apiserver/storage"
	"github.com/fauxkube/fauxkube/cluster/etcd/backup"
	"github.com/fauxkube/fauxkube/cluster/etcd/mvcc"
	"github.com/fauxkube/fauxkube/cluster/internal/existing"
	"github.com/fauxkube/fauxkube/sim"
)

// Existing is the state of a cluster that ran before the simulation begins. It is immutable, and any number of simulations can share it.
//
// The store begins with its objects, and the containers of its ready pods run from the start. A node that had stopped reporting stays
// down. A node that was not ready or under pressure, and a bound pod that was not ready, keep their state. Addresses of nodes and pods are
// replaced where the simulated network cannot use them.
type Existing struct {
	cluster *existing.Cluster
	// keys are those of the built-in kinds. Custom objects belong to a simulation's own table of resources.
	keys []mvcc.Revision
}

// NewExisting prepares the objects of a running cluster, which it does not change. They must have what an API server sets: defaults,
// UIDs, creation times and generations. Custom objects are *api.Custom of any Table, and their definitions must be among the objects.
// usage is what containers use, by namespace/pod/container; it may be nil. New pods use the mean of their workload's.
func NewExisting(objects []api.Object, usage map[string]corev1.ResourceList) (*Existing, error) {
	c, err := existing.New(objects, usage)
	if err != nil {
		return nil, fmt.Errorf("cluster: %w", err)
	}
	e := &Existing{cluster: c, keys: make([]mvcc.Revision, 0, len(c.Objects))}
	for _, o := range c.Objects {
		e.keys = appendKey(e.keys, authorization.Upgraded(o))
	}
	return e, nil
}

// WithUsage returns a copy with the usage that was measured for some pods, which need not be among its objects. So the replacements of
// pods that were taken off their nodes use what those did.
func (e *Existing) WithUsage(pods []*corev1.Pod, usage map[string]corev1.ResourceList) *Existing {
	c := *e.cluster
	c.Usage = existing.UsageOf(pods, usage)
	return &Existing{cluster: &c, keys: e.keys}
}

// firstRevision is that of the first write to an empty store.
const firstRevision = 2

// appendKey stores an object at the next revision.
func appendKey(keys []mvcc.Revision, o api.Object) []mvcc.Revision {
	revision, stored := int64(firstRevision+len(keys)), storage.NewStored(o, nil)
	stored.At(revision) // It sets the resource version, and is not changed afterwards.
	return append(keys, mvcc.Revision{KeyValue: mvcc.KeyValue{
		Key: registry.For(api.ResourceOf(o)).Key(o.GetNamespace(), o.GetName()), Value: stored, CreateRevision: revision, ModRevision: revision, Version: 1,
	}})
}

// backup returns the content of the store, and defines the custom kinds in a simulation's table.
func (e *Existing) backup(table *api.Table) (*backup.Backup, error) {
	for _, d := range e.cluster.Definitions {
		table.Define(d)
	}
	keys := slices.Clip(e.keys)
	for _, o := range e.cluster.Custom {
		was := api.ResourceOf(o)
		r := table.ForKind(was.APIVersion(), was.Kind)
		if r == nil {
			return nil, fmt.Errorf("cluster: %s %s has no CustomResourceDefinition", was.Kind, api.KeyOf(o))
		}
		stored := api.Shallow(o)
		stored.Schema = r // Its fields are those of the version in the dump.
		keys = appendKey(keys, stored.As(r.Stored()))
	}
	revision := int64(firstRevision + len(keys))
	snapshot, err := mvcc.Import(keys, revision, revision)
	if err != nil {
		return nil, fmt.Errorf("cluster: %w", err)
	}
	return &backup.Backup{Keys: snapshot}, nil
}

// node returns an existing node, or nil. e may be nil.
func (e *Existing) node(name string) *existing.Node {
	if e == nil {
		return nil
	}
	return e.cluster.Nodes[name]
}

// checkExisting makes sure that each existing node gets a machine.
func (t Topology) checkExisting() error {
	for _, name := range t.ControlPlane.Hosts {
		if t.Existing.node(name) == nil || !t.ControlPlane.Headless {
			return fmt.Errorf("cluster: control-plane host %s: want an existing node, and a headless control plane", name)
		}
	}
	if t.Existing == nil {
		return nil
	}
	if t.Restore != nil {
		return errors.New("cluster: a backup cannot be restored into an existing cluster")
	}
	named := map[string]bool{}
	for _, p := range t.NodePools {
		for _, name := range p.Names {
			named[name] = p.Stages == nil
		}
	}
	for _, name := range api.SortedKeys(t.Existing.cluster.Nodes) {
		if !named[name] {
			return fmt.Errorf("cluster: the existing node %s is in no pool with kubelets", name)
		}
	}
	return nil
}

// beginWith has the store begin with a backup, a checkpoint or an existing cluster, if the topology has one.
func (c *Cluster) beginWith(t *Topology) (err error) {
	s := c.simulation
	if c.store.backup = t.Restore; t.Restore != nil {
		s.World().After(0, func() { c.store.replace(t.Restore, s.Now()) })
	}
	if t.Checkpoint != nil {
		s.ContinueAttempts(t.Checkpoint.attempts)
		if c.resuming, err = t.Checkpoint.state(); err != nil {
			return err
		}
	}
	state := cmp.Or(c.resuming, t.Existing)
	if state == nil {
		return nil
	}
	b, err := state.backup(c.store.resources)
	if err != nil {
		return err
	}
	c.store.backup = b
	if t.Existing != nil {
		c.store.OnCommit(c.webhooks.followExisting)
	}
	c.store.checks.TakeFirstStateAsGiven()
	first := c.store.takeOver(b, s.Now()) // Before any watch begins, so that all are checked.
	s.World().After(0, func() { c.store.announce(first) })
	return nil
}

// machineName returns the name for a machine that is no node. It differs from the usual one if an existing node has that.
func (t *Topology) machineName(usual string) string {
	for t.Existing.node(usual) != nil {
		usual += "-simulated"
	}
	return usual
}

// importedAt returns the time of the existing cluster's state, or zero if there is none.
func (c *Cluster) importedAt() time.Time {
	if p := c.topology.Checkpoint; p != nil {
		return p.importedAt
	}
	if c.topology.Existing == nil {
		return time.Time{}
	}
	return c.simulation.Start()
}

// origin keeps new UIDs apart from those in a dump or a backup, which a simulation with the same seed may have written.
func (c *Cluster) origin() sim.Key {
	key := sim.NewKey("uid").Number(uint64(c.importedAt().Unix()))
	if b := c.topology.Restore; b != nil {
		return key.Number(uint64(b.Revision()))
	}
	return key
}
