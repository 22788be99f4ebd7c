package standin

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

const (
	// unhealthyGate keeps the copy of a pod that was not ready from becoming ready. Nothing says that a new pod would fare better.
	unhealthyGate = "fauxkube.dev/not-ready-before-the-trial"
	// longestBackOff bounds the wait for a pod that keeps failing. It is the DaemonSet controller's.
	longestBackOff = 15 * time.Minute
)

// keeper keeps one pod in existence.
type keeper struct {
	loop
	operator *operator
	entry    *entry
	original *corev1.Pod
	// creates is false if the keeper only takes the pod off a cordoned node.
	creates bool
	// name is that of the present pod, and renamed counts its changes.
	name    string
	renamed int
	backOff time.Duration
}

func (o *operator) keep(e *entry, pod *corev1.Pod, creates bool) {
	k := &keeper{operator: o, entry: e, original: pod, creates: creates, name: pod.Name}
	k.sync, o.keepers[k.key()] = k.reconcile, k
	if e.PerNode {
		o.perNode[pod.Spec.NodeName] = append(o.perNode[pod.Spec.NodeName], k)
		if o.nodeOf(pod).cordoned {
			o.wake(&k.loop)
		}
	}
}

func (k *keeper) key() string { return api.Key(k.original.Namespace, k.name) }

func (k *keeper) reconcile(t *sim.Task) error {
	o := k.operator
	pod, node := o.pod(k.key()), o.nodeOf(k.original)
	switch {
	case k.entry.PerNode && node.cordoned && pod != nil && !staysInDrain(pod):
		return o.remove(t, pod)
	case !k.creates || k.entry.PerNode && !node.isUsable() || k.hasLostOwner():
		return nil
	case pod == nil:
	case k.isStranded(pod):
		return client.Delete(t, o.cluster.Kubectl(), api.Pods, pod.Namespace, pod.Name, metav1.NewDeleteOptions(0))
	case pod.DeletionTimestamp == nil && api.IsPodTerminal(pod):
		t.Sleep(k.backOff)
		err := o.remove(t, pod)
		if err == nil {
			k.backOff = min(2*k.backOff+reaction, longestBackOff)
		}
		return err
	case pod.DeletionTimestamp != nil && k.entry.Replace == whenTerminating:
		delete(o.keepers, k.key())
		k.renamed++
		k.name = fmt.Sprintf("%s-r%d", k.original.Name, k.renamed)
		o.keepers[k.key()] = k
	default:
		return nil
	}
	_, err := client.Create(t, o.cluster.Kubectl(), api.Pods, k.newPod())
	return err
}

// isStranded reports whether the operator gives a pod up because its node is not ready.
func (k *keeper) isStranded(pod *corev1.Pod) bool {
	return k.entry.Replace == whenNodeNotReady && pod.Spec.NodeName != "" && !k.operator.nodeOf(pod).ready
}

// staysInDrain reports whether a pod's controller is a DaemonSet of any group.
func staysInDrain(pod *corev1.Pod) bool {
	ref := api.ControllerOf(&pod.ObjectMeta)
	return ref != nil && ref.Kind == api.DaemonSets.Kind
}

// hasLostOwner reports whether the garbage collector would delete a new pod.
func (k *keeper) hasLostOwner() bool {
	ref, c := health.ManagerOf(k.original), k.operator.cluster
	if ref == nil {
		return false
	}
	r := api.TableOf(c.Simulation()).ForKind(ref.APIVersion, ref.Kind)
	if r == nil {
		return false
	}
	key := ref.Name
	if r.Namespaced {
		key = api.Key(k.original.Namespace, ref.Name)
	}
	owner, exists := c.Store().Get(r, key)
	return !exists || owner.GetUID() != ref.UID
}

// newPod returns the original without what admission, the scheduler and components that are not simulated have added or would act on.
func (k *keeper) newPod() *corev1.Pod {
	was := k.original.DeepCopy()
	pod := &corev1.Pod{Spec: was.Spec, ObjectMeta: metav1.ObjectMeta{
		Namespace: was.Namespace, Name: k.name, Labels: was.Labels, Annotations: was.Annotations, OwnerReferences: was.OwnerReferences,
	}}
	s := &pod.Spec
	s.Priority, s.PreemptionPolicy, s.Overhead, s.EphemeralContainers, s.ReadinessGates = nil, nil, nil, nil, nil
	if s.NodeName != "" && !api.IsPodReady(was) {
		s.ReadinessGates = []corev1.PodReadinessGate{{ConditionType: unhealthyGate}}
	}
	if s.NodeName != "" && !slices.Contains(k.operator.cluster.SchedulerNames(), s.SchedulerName) {
		s.SchedulerName = corev1.DefaultSchedulerName
	}
	if !k.entry.PerNode {
		s.NodeName = ""
	}
	if d := k.operator.databaseOf(was); d != nil {
		pod.Labels = d.labelsOf(pod)
	}
	return pod
}
