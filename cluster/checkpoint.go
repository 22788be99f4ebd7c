package cluster

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/internal/existing"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/sim"
)

// Checkpoint is the state of a simulated cluster at rest: its objects except Events, its disks, and the images on its nodes. It has no
// timers, connections or metrics. Any number of simulations with the same topology and seed can begin with it: see Topology.Checkpoint.
type Checkpoint struct {
	taken, importedAt time.Time
	// state is prepared when a simulation first needs it.
	state    func() (*Existing, error)
	disks    []*volume.Disks
	pods     []*corev1.Pod
	nodes    []*corev1.Node
	leaders  leaders
	unserved []servedPort
	attempts sim.Attempts
}

// leaders says who leads each part of the control plane.
type leaders struct {
	etcd               int
	manager, scheduler string
}

// CheckpointOf returns the present state, and has no effect on the simulation. The error names what a checkpoint cannot hold.
func CheckpointOf(c *Cluster) (*Checkpoint, error) {
	p := &Checkpoint{
		taken:      c.simulation.Start().Add(c.simulation.Now().Duration()), //sim:allow truetime it is read by an observer
		importedAt: c.importedAt(),
		pods:       api.Items[*corev1.Pod](c.store.List(api.Pods, "", nil)),
		nodes:      api.Items[*corev1.Node](c.store.List(api.Nodes, "", nil)),
		leaders:    leadersOf(c),
		unserved:   slices.Clone(c.webhooks.existing.unserved),
		attempts:   c.simulation.Attempts(),
	}
	if err := checkResumable(c, p.nodes, p.pods); err != nil {
		return nil, fmt.Errorf("cluster: no checkpoint: %w", err)
	}
	for _, disks := range c.disks {
		p.disks = append(p.disks, disks.Clone())
	}
	var objects []api.Object
	for _, r := range c.store.Resources() {
		if r != api.Events && r != api.EventsV1 {
			objects = append(objects, c.store.List(r, "", nil)...)
		}
	}
	runtimes := map[string]*runtime.Saved{}
	for _, n := range p.nodes {
		runtimes[n.Name] = runtime.Save(c.kubeletOf(n.Name).Runtime)
	}
	p.state = sync.OnceValues(func() (*Existing, error) { return simulatedState(objects, runtimes) })
	return p, nil
}

// simulatedState prepares the objects of a checkpoint. runtimes are by node.
func simulatedState(objects []api.Object, runtimes map[string]*runtime.Saved) (*Existing, error) {
	c, err := existing.Simulated(objects)
	if err != nil {
		return nil, fmt.Errorf("cluster: %w", err)
	}
	for _, name := range api.SortedKeys(c.Nodes) {
		c.Nodes[name].Runtime = runtimes[name]
	}
	e := &Existing{cluster: c}
	for _, o := range c.Objects {
		e.keys = appendKey(e.keys, o)
	}
	return e, nil
}

func leadersOf(c *Cluster) leaders {
	holder := func(key string) string {
		o, exists := c.store.Get(api.Leases, key)
		if !exists {
			return ""
		}
		return api.Deref(o.(*coordinationv1.Lease).Spec.HolderIdentity, "")
	}
	return leaders{etcd: c.EtcdLeader(), manager: holder(ManagerLease(c)), scheduler: holder(c.SchedulerLease())}
}

// Time returns when the checkpoint was taken. A simulation that begins with it should start then.
func (p *Checkpoint) Time() time.Time { return p.taken }

// Verify returns an error unless a cluster has the checkpoint's leaders, nodes and pods, with the same readiness and restarts.
func (p *Checkpoint) Verify(c *Cluster) error {
	switch {
	case leadersOf(c) != p.leaders:
		return fmt.Errorf("cluster: the leaders are %v, but were %v at the checkpoint", leadersOf(c), p.leaders)
	case !slices.Equal(c.webhooks.existing.unserved, p.unserved):
		return errors.New("cluster: other webhooks are served than at the checkpoint")
	case !slices.EqualFunc(p.nodes, api.Items[*corev1.Node](c.store.List(api.Nodes, "", nil)), isSameNode):
		return errors.New("cluster: the nodes have changed since the checkpoint")
	case !slices.EqualFunc(p.pods, api.Items[*corev1.Pod](c.store.List(api.Pods, "", nil)), isSamePod):
		return errors.New("cluster: the pods have changed since the checkpoint")
	}
	return nil
}

func isSameNode(was, is *corev1.Node) bool {
	sameTaints := slices.EqualFunc(was.Spec.Taints, is.Spec.Taints, func(a, b corev1.Taint) bool { return a.MatchTaint(&b) })
	sameVolumes := slices.Equal(was.Status.VolumesInUse, is.Status.VolumesInUse) &&
		len(was.Status.VolumesAttached) == len(is.Status.VolumesAttached)
	return was.UID == is.UID && isHealthy(is) && sameTaints && sameVolumes
}

func isSamePod(was, is *corev1.Pod) bool {
	sameAddress := was.Status.PodIP == is.Status.PodIP || api.IsPodTerminal(was) // A checkpoint has no sandbox of a pod that has ended.
	samePlace := was.Spec.NodeName == is.Spec.NodeName && sameAddress
	sameState := was.Status.Phase == is.Status.Phase && api.IsPodReady(was) == api.IsPodReady(is) && restartsOf(was) == restartsOf(is)
	return was.UID == is.UID && is.DeletionTimestamp == nil && samePlace && sameState
}

// resumeKubelet lets a kubelet that is placed with the cluster continue from the checkpoint, if there is one.
func resumeKubelet(c *Cluster, config *kubelet.Config) {
	n := c.resuming.node(config.NodeName)
	if n == nil {
		return
	}
	config.Existing = n
	config.PodCIDR = n.Object.Spec.PodCIDR
	config.StaticPods = nil // They are among the node's pods.
	config.Runtime.NetworkReadyAfter = -1
}

// resumeDisks replaces the disks with those of the checkpoint, if there is one.
func resumeDisks(c *Cluster) {
	if p := c.topology.Checkpoint; p != nil {
		c.disks = nil
		for _, disks := range p.disks {
			c.disks = append(c.disks, disks.Clone())
		}
	}
}
