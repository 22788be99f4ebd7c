package health

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kubelet/eviction"
)

// machines follows the power of the machines that pods are bound to.
type machines struct {
	cluster *cluster.Cluster
	byName  map[string]*machine
	changed func(*Replica)
}

type machine struct {
	power    cluster.Power
	up       bool
	replicas []*Replica
}

func (all *machines) place(p *Replica) {
	name := p.Pod.Spec.NodeName
	if all.byName[name] == nil {
		all.byName[name] = &machine{}
	}
	all.refresh(name)
	p.machine = all.byName[name]
	p.machine.replicas = append(p.machine.replicas, p)
}

// refresh looks at the machine that has a name now. It may have been launched or replaced since the last look.
func (all *machines) refresh(name string) {
	m := all.byName[name]
	if m == nil {
		return
	}
	if power := cluster.PowerOf(all.cluster, name); power != m.power {
		m.power = power
		power.OnChange(func() { all.refresh(name) })
	}
	if up := m.power.Up(); up != m.up {
		m.up = up
		for _, p := range m.replicas {
			all.changed(p)
		}
	}
}

func (m *machine) remove(p *Replica) {
	if m != nil {
		m.replicas = slices.DeleteFunc(m.replicas, func(other *Replica) bool { return other == p })
	}
}

// endedUnprovoked reports whether a pod has ended without having been preempted, and without a fault or a shutdown of its node.
func (all *machines) endedUnprovoked(pod *corev1.Pod) bool {
	node, exists := all.cluster.Store().Get(api.Nodes, pod.Spec.NodeName)
	kubelet := all.cluster.Kubelet(pod.Spec.NodeName)
	// A node under pressure disrupts pods, or refuses to start them. A pod that exceeds its own limits does not get the condition.
	byPressure := pod.Status.Reason == eviction.Reason && (api.PodCondition(pod, corev1.DisruptionTarget) != nil || len(pod.Status.ContainerStatuses) == 0)
	byFault := byPressure && kubelet != nil && kubelet.PressureIsInjected()
	return exists && api.IsNodeReady(node.(*corev1.Node)) && pod.Status.Reason != "Preempting" && !byFault
}
