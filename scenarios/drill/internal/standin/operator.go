package standin

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

// An operator is assumed to react to a change after reaction. After each failure it waits twice as long, up to longestRetry.
const (
	reaction     = time.Second
	longestRetry = 16 * time.Second
)

// operator stands in for all operators of one cluster.
type operator struct {
	table   *Table
	cluster *cluster.Cluster
	// keepers are found by the key of their present pod, and perNode by the name of their node.
	keepers   map[string]*keeper
	perNode   map[string][]*keeper
	databases map[databaseKey]*database
	// switching are the databases that react to a cordon.
	switching []*database
}

// Start acts from now on for the operators of the pods that a cluster has. Call it once, while the simulation is paused.
func (t *Table) Start(c *cluster.Cluster) {
	o := &operator{table: t, cluster: c, keepers: map[string]*keeper{}, perNode: map[string][]*keeper{}, databases: map[databaseKey]*database{}}
	var instances []*corev1.Pod
	for _, pod := range api.Items[*corev1.Pod](c.Store().List(api.Pods, "", nil)) {
		e := t.find(pod)
		creates := e.isOperated(pod) && !e.isFinite(pod)
		if !creates && e == usual || !api.IsPodActive(pod) || o.hasRealOperator(pod) {
			continue
		}
		if creates || e.PerNode {
			o.keep(e, pod, creates)
		}
		if e.Primary != nil {
			o.notePrimary(e.Primary, pod)
			instances = append(instances, pod)
		}
	}
	for _, pod := range instances {
		o.instanceChanged(pod)
	}
	if len(o.keepers)+len(o.databases) > 0 {
		c.Store().OnCommit(o.observe)
	}
}

// hasRealOperator reports whether a real controller handles the kind of a pod's owner.
func (o *operator) hasRealOperator(pod *corev1.Pod) bool {
	ref := health.ManagerOf(pod)
	return ref != nil && slices.ContainsFunc(o.cluster.Containers().ControllerActivities(), func(a *containers.ControllerActivity) bool {
		return slices.ContainsFunc(a.Handles(), func(r *api.Resource) bool { return r.GroupKind() == kindOf(ref) })
	})
}

// observe only wakes the loops that a commit concerns. They act later, in tasks of their own.
func (o *operator) observe(commit cluster.Commit) {
	for i := range commit.Changes {
		change := &commit.Changes[i]
		switch change.Resource {
		case api.Pods:
			pod, exists := change.New.(*corev1.Pod)
			if !exists {
				pod = change.Old.(*corev1.Pod)
			}
			if k := o.keepers[change.Key]; k != nil && (!exists || !api.IsPodActive(pod) || k.isStranded(pod)) {
				o.wake(&k.loop)
			}
			if len(o.databases) > 0 {
				o.instanceChanged(pod)
			}
		case api.Nodes:
			if stateOf(change.Old) == stateOf(change.New) {
				continue
			}
			for _, k := range o.perNode[change.Key] {
				o.wake(&k.loop)
			}
			for _, d := range o.switching {
				o.wake(&d.loop)
			}
		}
	}
}

// loop is a reconciliation that has a task only while there is work.
type loop struct {
	sync         func(*sim.Task) error
	due, running bool
}

func (o *operator) wake(l *loop) {
	if l.due = true; l.running {
		return
	}
	l.running = true
	o.cluster.Operator().Go("stand-in for an operator", func(t *sim.Task) {
		for delay := reaction; l.due && t.Err() == nil; {
			t.Sleep(delay)
			l.due = false
			if l.sync(t) == nil {
				delay = reaction
			} else {
				l.due, delay = true, min(2*delay, longestRetry)
			}
		}
		l.running = false
	})
}

type nodeState struct{ ready, cordoned bool }

func (s nodeState) isUsable() bool { return s.ready && !s.cordoned }

// drainTaints are what autoscalers set instead of a cordon.
var drainTaints = []string{"ToBeDeletedByClusterAutoscaler", "karpenter.sh/disrupted"}

func stateOf(o api.Object) nodeState {
	node, exists := o.(*corev1.Node)
	if !exists {
		return nodeState{}
	}
	tainted := slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool { return slices.Contains(drainTaints, t.Key) })
	return nodeState{ready: api.IsNodeReady(node), cordoned: node.Spec.Unschedulable || tainted}
}

func (o *operator) nodeOf(pod *corev1.Pod) nodeState {
	node, _ := o.cluster.Store().Get(api.Nodes, pod.Spec.NodeName)
	return stateOf(node)
}

// pod returns nil if there is no pod with the key.
func (o *operator) pod(key string) *corev1.Pod {
	found, _ := o.cluster.Store().Get(api.Pods, key)
	pod, _ := found.(*corev1.Pod)
	return pod
}

func (o *operator) remove(t *sim.Task, pod *corev1.Pod) error {
	if pod.DeletionTimestamp != nil {
		return nil
	}
	err := client.Delete(t, o.cluster.Kubectl(), api.Pods, pod.Namespace, pod.Name, metav1.NewPreconditionDeleteOptions(string(pod.UID)))
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}
