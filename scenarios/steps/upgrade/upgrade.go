package upgrade

import (
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

var (
	maintenanceWait = sim.AssumedWait("the upgrade of a machine", "")
	nodeCheck       = sim.AssumedWait("the upgrade's next check of a new node", "")
)

const (
	// Provisioning is the assumed time from the request for a machine until its kubelet starts. It is the median of the autoscalers' fleet.
	Provisioning = time.Minute
	// Patience is how long the upgrade waits for a new node, and for a drain that makes no progress. EKS waits 15 minutes for a drain.
	Patience = 15 * time.Minute
	// Maintenance is the assumed time for which a drained node stays cordoned if it is upgraded in place.
	Maintenance = 2 * time.Minute
	// unmounting is how long a drained node is given to release its volumes. Those that it still uses are detached only after 6 minutes.
	unmounting = time.Minute
	// poll is the time between two looks at a node or a pod.
	poll = time.Second
	// newPrefix begins the names of new nodes.
	newPrefix = "surge-"
)

// Upgrade is the upgrade of one pool. Run sets the fields after Added.
type Upgrade struct {
	Cluster *cluster.Cluster
	Pool    string
	// Only, if not empty, replaces Pool. These nodes are drained as by kubectl, which ignores Karpenter's annotation, and their new machines
	// start at once.
	Only []string
	// InPlace adds no machine: each node is drained, and uncordoned after Maintenance.
	InPlace bool
	// BudgetsOnly looks neither for annotations that block nor for pods that are stuck, and does not wait for the removal of ended pods.
	BudgetsOnly bool
	// Surge is the number of nodes that are replaced at a time. 0 means 1.
	Surge int
	// Hopeless, if not nil, reports whether it is known that waiting does not help a pod whose eviction is refused.
	Hopeless func(*corev1.Pod) bool
	// MayYield, if not nil, reports whether a pod may leave a budget that allows no eviction, as a primary does when a replica takes over.
	MayYield func(*corev1.Pod) bool
	// GoesOn, if not nil, extends the Patience of a drain for as long as it returns true.
	GoesOn func() bool
	// Draining, if not nil, is called just before the first cordon.
	Draining func()
	// Added, if not nil, is called when machines have been added.
	Added func(names []string)

	// Replaced lists the old nodes that are gone or, with InPlace, done.
	Replaced []string
	Blocks   []Block
	// Stuck lists the evicted pods that have ended, but whose objects stay. kubectl drain would wait for them for ever.
	Stuck []*corev1.Pod
	// Took is the duration without the time for which the upgrade has waited in vain.
	Took time.Duration

	wasted time.Duration
	// finalizing has the evicted pods that had finalizers when they ended.
	finalizing []*corev1.Pod
}

// Nodes lists the nodes of a pool.
func Nodes(c *cluster.Cluster, pool string) (names []string) {
	for _, n := range c.Nodes() {
		if n.Pool == pool {
			names = append(names, n.Name)
		}
	}
	return names
}

// Run replaces the nodes that the pool has now. A budget that blocks is no error.
func (u *Upgrade) Run(t *sim.Task) error {
	began := u.now()
	defer func() { u.Took = u.now() - began - u.wasted }()
	nodes, upgrade := slices.Clone(u.Only), u.replaceAll
	if len(nodes) == 0 {
		nodes = Nodes(u.Cluster, u.Pool)
	}
	if u.InPlace {
		upgrade = u.maintainAll
	}
	err := upgrade(t, slices.Chunk(nodes, max(u.Surge, 1)))
	if !u.BudgetsOnly {
		u.findStuck(t)
	}
	return err
}

// isRemoved reports whether a machine is gone, as it is if an autoscaler has removed it.
func (u *Upgrade) isRemoved(name string) bool {
	return cluster.PowerOf(u.Cluster, name) == cluster.Power{}
}

// maintainAll upgrades nodes in place. A node that was cordoned before stays so.
func (u *Upgrade) maintainAll(t *sim.Task, batches iter.Seq[[]string]) error {
	for batch := range batches {
		if batch = slices.DeleteFunc(batch, u.isRemoved); len(batch) == 0 {
			continue
		}
		open := slices.DeleteFunc(slices.Clone(batch), func(name string) bool {
			o, exists := u.Cluster.Store().Get(api.Nodes, name)
			return exists && o.(*corev1.Node).Spec.Unschedulable
		})
		if err := u.empty(t, batch); err != nil {
			return err
		}
		t.For(maintenanceWait).Sleep(Maintenance)
		if err := u.cordon(t, open, false); err != nil {
			return err
		}
		u.awaitPods(t, u.podsOn(""), func(pod *corev1.Pod) bool { return pod.Spec.NodeName != "" })
		u.Replaced = append(u.Replaced, batch...)
	}
	return nil
}

// replaceAll upgrades nodes with surge.
func (u *Upgrade) replaceAll(t *sim.Task, batches iter.Seq[[]string]) error {
	number := u.lastNumber()
	for batch := range batches {
		if len(u.Only) == 0 {
			t.For(maintenanceWait).Sleep(Provisioning)
		}
		if batch = slices.DeleteFunc(batch, u.isRemoved); len(batch) == 0 {
			continue
		}
		var added []string
		for _, old := range batch {
			number++
			added = append(added, newPrefix+strconv.Itoa(number))
			if err := u.Cluster.AddNodeLike(added[len(added)-1], old); err != nil {
				return err
			}
		}
		if u.Added != nil {
			u.Added(added)
		}
		if err := u.replace(t, batch, added); err != nil {
			return err
		}
	}
	return nil
}

func (u *Upgrade) now() time.Duration { return u.Cluster.Simulation().Now().Duration() }

// lastNumber returns the highest number of a node that an earlier upgrade has added.
func (u *Upgrade) lastNumber() (last int) {
	for _, n := range u.Cluster.Nodes() {
		if suffix, ok := strings.CutPrefix(n.Name, newPrefix); ok {
			number, _ := strconv.Atoi(suffix)
			last = max(last, number)
		}
	}
	return last
}

// replace waits for the added nodes, and then drains and removes the old ones.
func (u *Upgrade) replace(t *sim.Task, old, added []string) error {
	for _, name := range added {
		if err := u.retry(t, func() error { return u.checkUsable(name) }); err != nil {
			return err
		}
		if node, exists := u.Cluster.Store().Get(api.Nodes, name); exists {
			client.Noticed(u.Cluster.Operator(), node, nodeCheck)
		}
	}
	if err := u.empty(t, old); err != nil {
		return err
	}
	if !u.BudgetsOnly { // Otherwise a pod that has just ended stays until the garbage collector finds it, and a StatefulSet waits for that.
		u.awaitPods(t, u.podsOn(old...), func(pod *corev1.Pod) bool {
			return api.Deref(pod.DeletionGracePeriodSeconds, 0) == 0 || !api.IsPodTerminal(pod) || !cluster.PowerOf(u.Cluster, pod.Spec.NodeName).Up()
		})
	}
	for deadline := u.now() + unmounting; u.now() < deadline && t.Err() == nil && slices.ContainsFunc(old, u.usesVolumes); {
		t.Sleep(poll)
	}
	for _, name := range old {
		if fleet := u.Cluster.Fleet(); fleet != nil {
			fleet.Terminate(name) // The fleet would replace a node that is deleted.
		} else {
			u.Cluster.DeleteNode(name)
		}
		if err := u.retry(t, func() error { return client.Delete(t, u.Cluster.Kubectl(), api.Nodes, "", name, nil) }); err != nil {
			return fmt.Errorf("delete the Node %s: %w", name, err)
		}
		u.Replaced = append(u.Replaced, name)
	}
	return nil
}

// empty cordons and drains nodes.
func (u *Upgrade) empty(t *sim.Task, nodes []string) error {
	if u.Draining != nil && len(u.Replaced) == 0 {
		u.Draining()
	}
	if err := u.cordon(t, nodes, true); err != nil {
		return err
	}
	pods := u.podsOn(nodes...)
	if len(u.Only) == 0 && !u.BudgetsOnly {
		for _, name := range nodes {
			u.Blocks = append(u.Blocks, annotationBlocks(u.Cluster, name, pods)...)
		}
	}
	return u.drain(t, pods)
}

func (u *Upgrade) cordon(t *sim.Task, nodes []string, unschedulable bool) error {
	patch := &api.PatchBody{Type: types.MergePatchType, Data: fmt.Appendf(nil, `{"spec":{"unschedulable":%t}}`, unschedulable)}
	for _, name := range nodes {
		err := u.retry(t, func() error {
			_, err := client.Patch[*corev1.Node](t, u.Cluster.Kubectl(), api.Nodes, "", name, patch, "")
			return err
		})
		if err != nil {
			return fmt.Errorf("%s %s: %w", map[bool]string{true: "cordon", false: "uncordon"}[unschedulable], name, err)
		}
	}
	return nil
}

func (u *Upgrade) usesVolumes(node string) bool {
	o, exists := u.Cluster.Store().Get(api.Nodes, node)
	return exists && len(o.(*corev1.Node).Status.VolumesInUse) > 0
}

// retry calls try until it succeeds or its object is gone, for at most Patience.
func (u *Upgrade) retry(t *sim.Task, try func() error) error {
	for deadline := u.now() + Patience; ; t.Sleep(poll) {
		err := try()
		if err == nil || apierrors.IsNotFound(err) {
			return nil
		}
		if u.now() >= deadline || t.Err() != nil {
			return err
		}
	}
}

// checkUsable returns an error unless a new node is Ready and has no taint that says otherwise.
func (u *Upgrade) checkUsable(name string) error {
	o, _ := u.Cluster.Store().Get(api.Nodes, name)
	node, ok := o.(*corev1.Node)
	if ok && api.IsNodeReady(node) && !slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool {
		return t.Key == corev1.TaintNodeNotReady || t.Key == api.TaintUninitialized
	}) {
		return nil
	}
	return fmt.Errorf("the new node %s did not become Ready", name)
}
