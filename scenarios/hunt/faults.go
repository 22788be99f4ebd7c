package hunt

import (
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// faultKind is one kind of fault that a plan can have. Most hit one machine, which the plan names, so that a reader of the scenario
// sees who it is.
type faultKind struct {
	// name is the word for it in statistics.
	name              string
	takes             class
	hits              target
	shortest, longest time.Duration // 0 for a fault without a duration
	draw              func(f *drawnFault) fault.Spec
	// follow, if not nil, is a second fault, in the middle of the first. Some bugs need both.
	follow func(f *drawnFault) fault.Spec
}

// target is the part of a cluster that a fault hits.
type target int

const (
	onApplication  target = iota // workers, pods and volumes
	onControlPlane               // its hosts, its components and their watches
	onStore                      // the control plane too, but the fault also works if the store runs alone
	onController                 // a registered controller
)

// often is how many times a kind counts when faults are drawn; 1 for those that are not here. Most known bugs of controllers and of the
// scheduler need an old view.
var often = map[string]int{"controller manager with an old view": 6, "scheduler with an old view": 2, "stale cache": 2}

// drawnFault is what a plan has drawn for a fault.
type drawnFault struct {
	draws
	ground *Ground
	who    string // the machine or zone
	at     time.Duration
	lasts  format.Duration
	// isPinned says that a fault of pods hits only those on the node who. isAimed says that the fault is meant for a workload.
	isPinned, isAimed bool
}

// unknownVictim marks a fault whose machine is not known in advance. The budget then counts it as a machine of its own.
func (f *drawnFault) unknownVictim() { f.who = fmt.Sprintf("victim of %x at %v", f.key, f.at) }

func (f *drawnFault) victim() fault.Selector { return fault.Selector{Nodes: []string{f.who}} }

// The machines of the control plane, and all others.
// controlPlane selects the hosts of the control plane. Those of an imported cluster have names of their own.
func (g *Ground) controlPlane() fault.Selector {
	if g.imported {
		return fault.Selector{Nodes: g.hosts}
	}
	return fault.Selector{Nodes: []string{"cp-*"}}
}

const (
	second = time.Second
	minute = time.Minute
)

// faultKinds is the table of faults.
var faultKinds = []faultKind{
	{"node crash", aNode, onApplication, 5 * second, 7 * minute, nodeChaos("crash"), nil},
	{"node reboot", aNode, onApplication, 10 * second, 2 * minute, nodeChaos("reboot"), nil},
	{"node pause", aNode, onApplication, second, 4 * minute, nodeChaos("pause"), nil},
	{"node shutdown", aNode, onApplication, 30 * second, 4 * minute, nodeChaos("shutdown"), nil},
	{"slow node", aNode, onApplication, 10 * second, 3 * minute, slowMachine, nil},
	{"kubelet stop", aNode, onApplication, 5 * second, 5 * minute, nodeChaos("kubelet-stop"), nil},
	{"node partition", aNode, onApplication, 5 * second, 5 * minute, partition, nil},
	{"node packet loss", aNode, onApplication, 10 * second, 3 * minute, packetLoss, nil},
	{"pod kill", aNode, onApplication, 0, 0, podChaos("pod-kill"), nil},
	{"zone outage", aZone, onApplication, 30 * second, 5 * minute, zoneOutage, nil},

	{"control-plane host crash", aHost, onStore, 2 * second, 2 * minute, nodeChaos("crash"), nil},
	{"control-plane host pause", aHost, onStore, second, minute, nodeChaos("pause"), nil},
	{"slow control-plane host", aHost, onStore, 10 * second, 2 * minute, slowMachine, nil},
	{"control-plane host partition", aHost, onStore, second, minute, partition, nil},
	{"long control-plane host partition", aHost, onControlPlane, 30 * second, minute, partition, nil}, // kubectl gives up after 98 s.
	{"API server kill", aHost, onControlPlane, second, minute, component("apiserver", "kill"), nil},
	{"API server pause", aHost, onControlPlane, second, minute, component("apiserver", "pause"), nil},
	{"scheduler kill", nothing, onControlPlane, second, minute, component("scheduler", "kill"), nil},
	{"scheduler pause", nothing, onControlPlane, second, minute, component("scheduler", "pause"), nil},
	{"controller manager kill", nothing, onControlPlane, second, minute, component("controller-manager", "kill"), nil},
	{"controller manager pause", nothing, onControlPlane, second, minute, component("controller-manager", "pause"), nil},
	{"controller manager with an old view", nothing, onControlPlane, 30 * second, 9 * minute, oldView("controller-manager"), nil},
	{"scheduler with an old view", nothing, onControlPlane, 30 * second, 9 * minute, oldView("scheduler"), nil},
	{"kubelet with an old view", aNode, onApplication, 7 * minute, 10 * minute, blindKubelet, nil},
	{"nodes cut off", allNodes, onApplication, 30 * second, 4 * minute, nodesCutOff, nil},
	{"nodes cut off one by one", allNodes, onApplication, 30 * second, 4 * minute, swizzle, nil},
	{"controller manager restart", nothing, onControlPlane, 0, 0, component("controller-manager", "restart"), nil},

	{"etcd kill", aHost, onStore, second, minute, etcdChaos("kill"), nil},
	{"etcd pause", aHost, onStore, second, minute, etcdChaos("pause"), nil},
	{"etcd disk stall", aHost, onStore, second, 30 * second, etcdChaos("disk-stall"), nil},
	{"etcd torn write", aHost, onStore, 2 * second, minute, etcdChaos("torn-write"), nil},
	{"etcd slow disk", nothing, onStore, 5 * second, 3 * minute, slowDisk, nil},
	{"etcd clock skew", nothing, onStore, 10 * second, 3 * minute, clockSkew, nil},
	{"etcd compaction", nothing, onStore, 0, 0, compaction, nil},
	{"control-plane latency", nothing, onStore, 5 * second, 3 * minute, latency, nil},

	// Sieve's three views of a controller: a stale state, an intermediate one, and one that is never observed.
	{"stale cache", nothing, onControlPlane, 10 * second, 2 * minute, staleCache, restart},
	{"API server behind the others", aHost, onControlPlane, 10 * second, 2 * minute, behindOthers, killOther},
	{"crash between writes", nothing, onControlPlane, 0, 0, betweenWrites, nil},
	{unseenChanges, nothing, onControlPlane, 10 * second, 2 * minute, watch("coalesce"), nil},
	{"late watch", nothing, onControlPlane, 10 * second, 2 * minute, watch("delay"), nil},
	{"frozen watch", nothing, onControlPlane, 2 * second, minute, watch("freeze"), nil},
	{"expired watch", nothing, onControlPlane, 0, 0, watch("expire"), nil},
	{"broken watch", nothing, onControlPlane, 0, 0, watch("drop-connection"), nil},

	{"image pull error", aNode, onApplication, 10 * second, 3 * minute, containers("image-pull-error"), nil},
	{"container start error", aNode, onApplication, 10 * second, 2 * minute, containers("start-error"), nil},
	{"out of memory", aNode, onApplication, 0, 0, containers("oom-kill"), nil},
	{"hanging container runtime", aNode, onApplication, 5 * second, 3 * minute, containers("hang"), nil},
	{"full disk", aNode, onApplication, 30 * second, 3 * minute, nodeChaos("disk-full"), nil},
	{"failing attachments", nothing, onApplication, 10 * second, 3 * minute, volumes("attach-fail"), nil},
	{"slow detachments", nothing, onApplication, 30 * second, 5 * minute, volumes("detach-slow"), nil},
	{"clock jump", aNode, onApplication, 10 * second, 3 * minute, clockJump, nil},
	{"clock jump of a controller manager", nothing, onControlPlane, 10 * second, 3 * minute, managerClockJump, nil},
}

func nodeChaos(action string) func(*drawnFault) fault.Spec {
	return func(f *drawnFault) fault.Spec {
		return &fault.NodeChaos{Action: action, Selector: f.victim(), Duration: f.lasts}
	}
}

func slowMachine(f *drawnFault) fault.Spec {
	return &fault.NodeChaos{Action: "slow", SpeedPercent: pick(f.draws, "speed", 2, 10, 30), Selector: f.victim(), Duration: f.lasts}
}

func zoneOutage(f *drawnFault) fault.Spec {
	if f.ground.sparesHosts() {
		return &fault.NodeChaos{Action: "crash", Mode: "all", Selector: fault.Selector{Nodes: f.ground.zones[f.who]}, Duration: f.lasts}
	}
	return &fault.NodeChaos{Action: "zone-outage", Zone: f.who, Duration: f.lasts}
}

// partition cuts a machine off from everything or from the control plane only, in one direction or both.
func partition(f *drawnFault) fault.Spec {
	n := &fault.NetworkChaos{Action: "partition", Mode: "one", Selector: f.victim(), Duration: f.lasts}
	n.Direction = pick(f.draws, "direction", "both", "both", "to", "from")
	if f.chance("partial", 50) && !f.ground.sparesHosts() {
		n.Target = &fault.Target{Mode: pick(f.draws, "from all", "all", "one"), Selector: f.ground.controlPlane()}
	}
	return n
}

func packetLoss(f *drawnFault) fault.Spec {
	return &fault.NetworkChaos{
		Action: "loss", Mode: "one", Selector: f.victim(), Duration: f.lasts, Direction: "both", Loss: &fault.Share{Loss: pick(f.draws, "share", "5", "20", "60")},
	}
}

func latency(f *drawnFault) fault.Spec {
	d := f.between("latency", 10*time.Millisecond, 500*time.Millisecond).Round(10 * time.Millisecond)
	return &fault.NetworkChaos{
		Action: "delay", Mode: "all", Selector: f.ground.controlPlane(), Duration: f.lasts, Direction: "both",
		Delay: &fault.Delay{Latency: format.Duration(d), Jitter: format.Duration(d / 2)},
	}
}

// component is a fault of a component of the control plane. All schedulers or controller managers may be away at once, since pods go on
// without them.
func component(name, action string) func(*drawnFault) fault.Spec {
	return func(f *drawnFault) fault.Spec {
		c := &fault.ControlPlaneChaos{Action: action, Component: name, Duration: f.lasts, Mode: "one"}
		if name == "apiserver" {
			if slices.Index(f.ground.hosts, f.who) >= f.ground.apiServers {
				return nil
			}
			c.Selector = f.victim()
		} else if f.isAimed {
			c.Mode = "all" // One of them may be a standby.
		} else {
			c.Mode = pick(f.draws, "mode", "all", "one")
		}
		return c
	}
}

// oldView has the watches of a component bring changes of some kinds late. What the component sees does not fit together then.
func oldView(who string) func(*drawnFault) fault.Spec {
	return func(f *drawnFault) fault.Spec {
		w := &fault.WatchChaos{Action: pick(f.draws, "action", "delay", "freeze"), Mode: "all", Duration: f.lasts, Component: who}
		if who == "scheduler" && f.chance("with gaps", 40) {
			w.Action = "coalesce"
		}
		for _, name := range f.ground.changing {
			share := 30
			if name == api.Pods.Name || who == "scheduler" { // Most controllers count pods. The scheduler looks at few of the others.
				share = 50
			}
			if f.chance("late "+name, share) {
				w.Resources = append(w.Resources, name)
			}
		}
		if len(w.Resources) == 0 { // That would mean all.
			return nil
		}
		// After five minutes, controllers give up waiting for what they have created (pkg/controller.ExpectationsTimeout).
		veryLate := f.chance("very late", 60)
		if veryLate {
			w.Duration = format.Duration(12 * minute)
		}
		switch {
		case w.Action == "coalesce":
			w.Delay = format.Duration(f.lasting("gap", 5*second, 2*minute))
		case w.Action == "delay" && veryLate:
			w.Delay = format.Duration(10 * minute)
		case w.Action == "delay":
			w.Delay = format.Duration(5 * second)
			if who == "scheduler" {
				w.Delay = format.Duration(pick(f.draws, "late by", 5*second, 40*second))
			}
		}
		return w
	}
}

// blindKubelet keeps changes of pods from a kubelet whose node stays ready, for longer than controllers wait for a node.
func blindKubelet(f *drawnFault) fault.Spec {
	return &fault.WatchChaos{Action: "freeze", Component: "kubelet", Resources: []string{api.Pods.Name}, Selector: f.victim(), Duration: f.lasts}
}

// nodesCutOff separates all nodes from the control plane, while pods reach each other.
func nodesCutOff(f *drawnFault) fault.Spec {
	if len(f.ground.nodes) == 0 || f.ground.sparesHosts() {
		return nil
	}
	return &fault.NetworkChaos{
		Action: "partition", Mode: "all", Selector: fault.Selector{Nodes: f.ground.nodes}, Duration: f.lasts, Direction: "both",
		Target: &fault.Target{Mode: "all", Selector: f.ground.controlPlane()},
	}
}

func swizzle(f *drawnFault) fault.Spec {
	return &fault.NodeChaos{Action: "swizzle-clog", Mode: "all", Selector: fault.Selector{Nodes: f.ground.nodes}, Duration: f.lasts}
}

func etcdChaos(action string) func(*drawnFault) fault.Spec {
	return func(f *drawnFault) fault.Spec {
		return &fault.EtcdChaos{Action: action, Selector: f.victim(), Duration: f.lasts}
	}
}

func slowDisk(f *drawnFault) fault.Spec {
	return &fault.EtcdChaos{
		Action: "slow-fsync", Mode: pick(f.draws, "mode", "one", "all"), Duration: f.lasts,
		Delay: format.Duration(pick(f.draws, "delay", 20*time.Millisecond, 100*time.Millisecond, 500*time.Millisecond)),
	}
}

func clockSkew(f *drawnFault) fault.Spec {
	return &fault.EtcdChaos{Action: "clock-skew", DriftPPM: pick(f.draws, "drift", 50_000, -50_000, 100_000, -100_000), Duration: f.lasts}
}

func compaction(*drawnFault) fault.Spec { return &fault.EtcdChaos{Action: "compact"} }

// staleCache stops the watch cache of an API server, and restart is what then reads from it.
func staleCache(f *drawnFault) fault.Spec {
	return &fault.ControlPlaneChaos{Action: "stale-cache", Component: "apiserver", Mode: "one", Duration: f.lasts}
}

// behindOthers stops the watch cache of one API server, and killOther has the clients of another move there.
func behindOthers(f *drawnFault) fault.Spec {
	servers := f.ground.hosts[:min(f.ground.apiServers, len(f.ground.hosts))]
	i := slices.Index(servers, f.who)
	if i < 0 || len(servers) < 2 {
		return nil
	}
	behind := fault.Selector{Nodes: []string{servers[(i+1)%len(servers)]}}
	return &fault.ControlPlaneChaos{Action: "stale-cache", Component: "apiserver", Selector: behind, Duration: f.lasts}
}

func killOther(f *drawnFault) fault.Spec {
	return &fault.ControlPlaneChaos{Action: "kill", Component: "apiserver", Selector: f.victim(), Duration: f.lasts / 2}
}

func restart(f *drawnFault) fault.Spec {
	switch who := pick(f.draws, "component", "kubelet", "kubelet", "controller-manager", "scheduler"); {
	case who != "kubelet":
		return &fault.ControlPlaneChaos{Action: "restart", Component: who, Mode: "all"}
	case len(f.ground.nodes) > 0:
		node := fault.Selector{Nodes: []string{pick(f.draws, "node", f.ground.nodes...)}}
		return &fault.NodeChaos{Action: "kubelet-stop", Selector: node, Duration: format.Duration(second)}
	}
	return nil
}

func betweenWrites(f *drawnFault) fault.Spec {
	return &fault.ControlPlaneChaos{
		Action: "restart", Component: pick(f.draws, "component", "controller-manager", "controller-manager", "scheduler"), AfterWrites: 1 + f.below("writes", 30),
	}
}

func watch(action string) func(*drawnFault) fault.Spec {
	return func(f *drawnFault) fault.Spec {
		w := &fault.WatchChaos{Action: action, Component: pick(f.draws, "component", "controller-manager", "controller-manager", "scheduler", "kubelet", "kube-proxy"), Mode: "all", Duration: f.lasts}
		if action == "delay" || action == "coalesce" {
			w.Delay = format.Duration(f.lasting("delay", 100*time.Millisecond, 20*second))
		}
		if what := pick(f.draws, "resources", "", "", "pods", "nodes"); what != "" && w.Component != "kube-proxy" {
			w.Resources = []string{what}
		}
		return w
	}
}

func containers(action string) func(*drawnFault) fault.Spec {
	return func(f *drawnFault) fault.Spec {
		return &fault.RuntimeChaos{Action: action, Selector: f.victim(), Duration: f.lasts}
	}
}

// volumes returns nil where no pod has a volume that is attached.
func volumes(action string) func(*drawnFault) fault.Spec {
	return func(f *drawnFault) fault.Spec {
		if !f.ground.disks {
			return nil
		}
		return &fault.VolumeChaos{Action: action, Mode: "all", Duration: f.lasts}
	}
}

func clockJump(f *drawnFault) fault.Spec {
	return &fault.TimeChaos{Mode: "one", Selector: f.victim(), TimeOffset: pick(f.draws, "offset", "-5m", "5m", "30s"), Duration: f.lasts}
}

func managerClockJump(f *drawnFault) fault.Spec {
	if f.ground.scenario.Spec.Cluster.ControlPlane.External || f.ground.externalHosts { // The fault selects pods, and there are none.
		return nil
	}
	if slices.Contains(f.ground.replaced, foreign.ControllerManager) { // Its clock cannot jump.
		return nil
	}
	managers := fault.Selector{Namespaces: []string{"kube-system"}, LabelSelectors: map[string]string{"component": "kube-controller-manager"}}
	return &fault.TimeChaos{
		Mode: pick(f.draws, "mode", "one", "all"), Selector: managers, TimeOffset: pick(f.draws, "offset", "-5m", "5m", "30s"), Duration: f.lasts,
	}
}
