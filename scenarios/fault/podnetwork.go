package fault

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/sim/network"
)

// side is one end of the traffic that a NetworkChaos affects: whole machines, and pods with a network of their own.
type side struct {
	machines []string
	pods     []*corev1.Pod
	external []podnetwork.End // from externalTargets
	// withPods says that the machines were selected as nodes, and so stand for their pods too.
	withPods bool
}

// side returns what a selector and a mode pick. Pods with hostNetwork stand for their machines.
func (i *injection) side(s *Selector, c choice) (*side, error) {
	if !s.namesPods() {
		machines, err := i.machines(s, c)
		return &side{machines: machines, withPods: true}, err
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
		case api.IsPodTerminal(pod):
		case pod.Spec.HostNetwork && pod.Spec.NodeName != "":
			if !slices.Contains(found.machines, pod.Spec.NodeName) {
				found.machines = append(found.machines, pod.Spec.NodeName)
			}
		case pod.Status.PodIP == "":
			i.spare(pod)
		case i.Cluster.PodHost(pod.Spec.NodeName) == nil:
			return nil, fmt.Errorf("pod %s is on a node that KWOK simulates, which has no network for pods: select nodes with a kubelet", api.KeyOf(pod))
		default:
			found.pods = append(found.pods, pod)
		}
	}
	if len(found.machines)+len(found.pods) == 0 {
		return nil, fmt.Errorf("none of the pods that match %v has an address", s)
	}
	slices.Sort(found.machines)
	i.markMachines(found.machines)
	return found, nil
}

// withExternal adds externalTargets to a side.
func (i *injection) withExternal(s *side, targets []string) (*side, error) {
	for _, target := range targets {
		if _, _, err := net.SplitHostPort(target); err == nil {
			return nil, fmt.Errorf("the external target %s has a port, which is not simulated: a fault affects all ports of an address", target)
		}
		ends := i.resolve(target)
		if len(ends) == 0 {
			return nil, fmt.Errorf("the external target %s is not among the scenario's cluster.network.externalHosts, and is no Service with a cluster IP", target)
		}
		s = cmp.Or(s, &side{})
		s.external = append(s.external, ends...)
	}
	return s, nil
}

// resolve returns what an external target stands for: a block of addresses, an address, or the name of an external host or a Service.
func (i *injection) resolve(target string) (ends []podnetwork.End) {
	if block, err := netip.ParsePrefix(target); err == nil {
		return []podnetwork.End{{Address: target, Block: block}}
	}
	if _, err := netip.ParseAddr(target); err == nil {
		return []podnetwork.End{{Address: target}}
	}
	target = strings.TrimSuffix(target, ".")
	for _, address := range i.Cluster.ExternalAddresses(target) {
		ends = append(ends, podnetwork.End{Address: address})
	}
	name, namespace, _ := strings.Cut(strings.TrimSuffix(strings.TrimSuffix(target, ".svc.cluster.local"), ".svc"), ".")
	if o, ok := i.Cluster.Store().Get(api.Services, api.Key(namespace, name)); ok {
		if ip := o.(*corev1.Service).Spec.ClusterIP; ip != "" && ip != corev1.ClusterIPNone {
			return []podnetwork.End{{Address: ip}}
		}
	}
	return ends
}

func (s *side) String() string {
	if s == nil {
		return "everything else"
	}
	all := slices.Clone(s.machines)
	for _, e := range s.external {
		all = append(all, e.Address)
	}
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
	ends = append(ends, s.external...)
	if machines {
		for _, name := range s.machines {
			if h := i.Cluster.PodHost(name); h != nil {
				ends = append(ends, podnetwork.End{Address: h.IP})
			}
		}
	}
	if machines && s.withPods {
		ends = append(ends, i.podAddressesOf(s.machines)...)
	}
	return ends
}

// podAddressesOf returns the ranges of some nodes, which cover later pods too, and the pods that have an address outside of them.
func (i *injection) podAddressesOf(nodes []string) (ends []podnetwork.End) {
	blocks := map[string]netip.Prefix{}
	for _, name := range nodes {
		o, exists := i.Cluster.Store().Get(api.Nodes, name)
		if !exists {
			continue
		}
		block, err := netip.ParsePrefix(o.(*corev1.Node).Spec.PodCIDR)
		blocks[name] = block
		if err == nil {
			ends = append(ends, podnetwork.End{Address: block.String(), Block: block})
		}
	}
	for _, o := range i.Cluster.Store().List(api.Pods, "", labels.Everything()) {
		pod := o.(*corev1.Pod)
		block, isSelected := blocks[pod.Spec.NodeName]
		address, err := netip.ParseAddr(pod.Status.PodIP)
		if isSelected && err == nil && !block.Contains(address) && !pod.Spec.HostNetwork {
			ends = append(ends, podnetwork.End{Address: pod.Status.PodIP, Pod: pod.UID})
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
		pods := i.Cluster.PodNetwork()
		name = i.id + "/" + name
		var x *podnetwork.Impairment
		if n.Action == "partition" {
			x = pods.Partition(name, a, b, direction)
		} else {
			x = pods.Degrade(name, a, b, direction, n.effect)
		}
		var lifts []func()
		i.noteControllers(n, from, to)
		if to == nil {
			lifts = i.holdWatches(n, from)
		} else if n.Action != "partition" { // A partition also drops packets where they arrive.
			x.FilterAtSender()
		}
		i.done.impairments = append(i.done.impairments, x)
		shown := onPackets(x, what)
		if to == nil && n.dropsAll() && slices.ContainsFunc(from.pods, i.Cluster.Containers().RunsController) {
			shown = atOnce // Its connection to the API is cut.
		}
		i.hit(what, shown, func() {
			x.Heal()
			for _, lift := range lifts {
				lift()
			}
		})
	}
	between("pods", i.ends(from, false), i.ends(to, true))
	if to != nil {
		machines := &side{machines: from.machines, withPods: from.withPods}
		between("machines", i.ends(machines, true), i.ends(to, false))
	}
	return nil
}

// bypassedReason explains Impairment.FilterAtSender (ApplyTc in controllers/chaosimpl/networkchaos/trafficcontrol).
const bypassedReason = "packets to a Service were not affected, as in Chaos Mesh, which looks for the addresses of the target's pods before kube-proxy " +
	"replaces that of the Service: name the Service in externalTargets, or use the direction from to affect the answers"

func isBypassed(x *podnetwork.Impairment) bool { return x.Bypassed() > 0 }

// onPackets is the evidence of a fault between pods.
func onPackets(x *podnetwork.Impairment, what string) evidence {
	return func() string {
		switch {
		case x.Packets() > 0:
			return ""
		case isBypassed(x):
			return idle(what + ": all packets went to the address of a Service, which Chaos Mesh does not match with a target")()
		}
		return idle(what + ": no request of a step and no probe was sent there")()
	}
}

// holdWatches keeps news of the API from the programs of pods that a fault cuts off entirely. Lesser faults leave their watches alone.
func (i *injection) holdWatches(n *NetworkChaos, s *side) (lifts []func()) {
	if !n.dropsAll() {
		return nil
	}
	for _, pod := range s.pods {
		if i.Cluster.Containers().RunsController(pod) {
			lifts = append(lifts, i.Cluster.Containers().CutOffControllers(pod.UID))
			continue
		}
		for _, p := range i.Cluster.PodHost(pod.Spec.NodeName).Runtime.ProgramsOf(pod.UID) {
			lifts = append(lifts, client.HoldWatches(p, &client.WatchFault{}))
		}
	}
	return lifts
}

func (n *NetworkChaos) dropsAll() bool {
	const everything = 1_000_000 // parts per million
	return n.Action == "partition" || max(n.effect.LossPPM, n.effect.CorruptPPM) >= everything
}

// noteControllers says if a fault would affect the connection of a real controller to the API, but cannot.
func (i *injection) noteControllers(n *NetworkChaos, from, to *side) {
	if (to == nil && !n.dropsAll() || to != nil && len(to.external) > 0) &&
		slices.ContainsFunc(from.pods, i.Cluster.Containers().RunsController) {
		i.done.notes.add(codeWeakened, "controller", "a real controller's connection to the API is affected only by a fault that drops all packets of its pod, or by one of its node")
	}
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
