package fault

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/sim/network"
)

// side is one end of the traffic that a NetworkChaos affects: whole machines, and pods with a network of their own.
type side struct {
	machines []string
	pods     []*corev1.Pod
	external []string // addresses outside of the cluster
}

// side returns what a selector and a mode pick. Pods with hostNetwork stand for their machines.
func (i *injection) side(s *Selector, c choice) (*side, error) {
	if !s.namesPods() {
		machines, err := i.machines(s, c)
		return &side{machines: machines}, err
	}
	return i.podSide(s, c)
}

// podSide is side for a selector that always means pods.
func (i *injection) podSide(s *Selector, c choice) (*side, error) {
	pods, err := i.pods(s, c)
	if err != nil {
		return nil, err
	}
	found := &side{}
	for _, pod := range pods {
		switch {
		case pod.Spec.HostNetwork && pod.Spec.NodeName != "":
			if !slices.Contains(found.machines, pod.Spec.NodeName) {
				found.machines = append(found.machines, pod.Spec.NodeName)
			}
		case pod.Status.PodIP == "":
		case i.Cluster.PodHost(pod.Spec.NodeName) == nil:
			return nil, fmt.Errorf("pod %s is on a node that KWOK simulates, which has no network for pods: select nodes with a kubelet", api.KeyOf(pod))
		default:
			found.pods = append(found.pods, pod)
		}
	}
	if len(found.machines)+len(found.pods) == 0 {
		return nil, fmt.Errorf("none of the pods that match %v has an address yet", s)
	}
	slices.Sort(found.machines)
	i.markMachines(found.machines)
	return found, nil
}

// withExternal adds servers outside of the cluster to a side.
func (i *injection) withExternal(s *side, targets []string) (*side, error) {
	for _, target := range targets {
		addresses := i.Cluster.ExternalAddresses(target)
		if len(addresses) == 0 {
			return nil, fmt.Errorf("the external target %s is not among the scenario's cluster.network.externalHosts", target)
		}
		s = cmp.Or(s, &side{})
		s.external = append(s.external, addresses...)
	}
	return s, nil
}

func (s *side) String() string {
	if s == nil {
		return "everything else"
	}
	all := slices.Concat(s.machines, s.external)
	for _, pod := range s.pods {
		all = append(all, "pod "+api.KeyOf(pod))
	}
	return strings.Join(all, ", ")
}

// ends returns the pods, and the addresses of the machines if those are wanted too.
func (i *injection) ends(s *side, machines bool) []podnetwork.End {
	if s == nil {
		return nil
	}
	ends := []podnetwork.End{}
	for _, pod := range s.pods {
		ends = append(ends, podnetwork.End{Address: pod.Status.PodIP, Pod: pod.UID})
	}
	for _, address := range s.external {
		ends = append(ends, podnetwork.End{Address: address})
	}
	if machines {
		for _, name := range s.machines {
			if h := i.Cluster.PodHost(name); h != nil {
				ends = append(ends, podnetwork.End{Address: h.IP})
			}
		}
	}
	return ends
}

// impair lets n act on the traffic of single pods: that of the pods in from, and that between the machines in from and the pods
// in to.
func (i *injection) impair(n *NetworkChaos, from, to *side, direction network.Direction, what string) error {
	if to != nil {
		if err := cmp.Or(i.checkPrograms(from, to), i.checkPrograms(to, from)); err != nil {
			return err
		}
	}
	between := func(name string, a, b []podnetwork.End) {
		if len(a) == 0 || b != nil && len(b) == 0 {
			return
		}
		net := i.Cluster.PodNetwork()
		name = i.id + "/" + name
		var x *podnetwork.Impairment
		if n.Action == "partition" {
			x = net.Partition(name, a, b, direction)
		} else {
			x = net.Degrade(name, a, b, direction, n.effect)
		}
		var lifts []func()
		if to == nil {
			lifts = i.holdWatches(n, from)
		}
		sent := func() bool { return x.Packets() > 0 }
		i.hit(what, waitsFor(sent, "%s: no request of a step and no probe was sent there", what), func() {
			x.Heal()
			for _, lift := range lifts {
				lift()
			}
		})
	}
	between("pods", i.ends(from, false), i.ends(to, true))
	if to != nil {
		machines := &side{machines: from.machines}
		between("machines", i.ends(machines, true), i.ends(to, false))
	}
	return nil
}

// holdWatches keeps news of the API from the programs of pods that a fault cuts off entirely. Lesser faults leave their watches alone.
func (i *injection) holdWatches(n *NetworkChaos, s *side) (lifts []func()) {
	const everything = 1_000_000 // parts per million
	if n.Action != "partition" && max(n.effect.LossPPM, n.effect.CorruptPPM) < everything {
		return nil
	}
	for _, pod := range s.pods {
		for _, p := range i.Cluster.PodHost(pod.Spec.NodeName).Runtime.ProgramsOf(pod.UID) {
			lifts = append(lifts, client.HoldWatches(p, &client.WatchFault{}))
		}
	}
	return lifts
}

// checkPrograms refuses pods whose programs have connections to the API servers, if the other end has machines. They lead
// from machine to machine in the simulation.
func (i *injection) checkPrograms(s, other *side) error {
	if len(other.machines) == 0 {
		return nil
	}
	for _, pod := range s.pods {
		if i.Cluster.PodHost(pod.Spec.NodeName).Runtime.HasProgram(pod.UID) {
			return fmt.Errorf("pod %s is also connected to the API servers, and that connection cannot be affected alone: select its node, or only pods as the other end",
				api.KeyOf(pod))
		}
	}
	return nil
}
