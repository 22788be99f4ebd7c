package plans

import (
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
)

// FaultKind is one kind of fault that a plan can have. Most hit one machine, which the plan names, so that a reader of the scenario
// sees who it is.
type FaultKind struct {
	// Name is the word for it in statistics.
	Name              string
	Takes             Class
	hits              target
	shortest, Longest time.Duration // 0 for a fault without a duration
	Draw              func(f *DrawnFault) fault.Spec
	// Follow, if not nil, is a second fault, in the middle of the first. Some bugs need both.
	Follow func(f *DrawnFault) fault.Spec
}

// target is the part of a cluster that a fault hits.
type target int

const (
	onApplication  target = iota // workers, pods and volumes
	onControlPlane               // its hosts, its components and their watches
	onStore                      // the control plane too, but the fault also works if the store runs alone
	onController                 // a real controller
	onService                    // a built server or client
)

// Often is how many times a kind counts when faults are drawn; 1 for those that are not here. Most known bugs of controllers and of the
// scheduler need an old view.
var Often = map[string]int{"controller manager with an old view": 6, "scheduler with an old view": 2, "stale cache": 2}

// DrawnFault is what a plan has drawn for a fault.
type DrawnFault struct {
	Draws
	Ground *Ground
	Who    string // the machine or zone
	at     time.Duration
	Lasts  format.Duration
	// program is the victim of one of ServiceFaultKinds.
	program *surveys.Program
	// isPinned says that a fault of pods hits only those on the node who. isAimed says that the fault is meant for a workload.
	isPinned, isAimed bool
}

// unknownVictim marks a fault whose machine is not known in advance. The budget then counts it as a machine of its own.
func (f *DrawnFault) unknownVictim() { f.Who = fmt.Sprintf("victim of %x at %v", f.Key, f.at) }

func (f *DrawnFault) victim() fault.Selector { return fault.Selector{Nodes: []string{f.Who}} }

// The machines of the control plane, and all others.
// controlPlane selects the hosts of the control plane. Those of an imported cluster have names of their own.
func (g *Ground) controlPlane() fault.Selector {
	if g.Imported {
		return fault.Selector{Nodes: g.Hosts}
	}
	return fault.Selector{Nodes: []string{"cp-*"}}
}

const (
	second = time.Second
	minute = time.Minute
)

// FaultKinds is the table of faults.
var FaultKinds = []FaultKind{
	{"node crash", OneNode, onApplication, 5 * second, 7 * minute, nodeChaos("crash"), nil},
	{"node reboot", OneNode, onApplication, 10 * second, 2 * minute, nodeChaos("reboot"), nil},
	{"node pause", OneNode, onApplication, second, 4 * minute, nodeChaos("pause"), nil},
	{"node shutdown", OneNode, onApplication, 30 * second, 4 * minute, nodeChaos("shutdown"), nil},
	{"slow node", OneNode, onApplication, 10 * second, 3 * minute, slowMachine, nil},
	{"kubelet stop", OneNode, onApplication, 5 * second, 5 * minute, nodeChaos("kubelet-stop"), nil},
	{"node partition", OneNode, onApplication, 5 * second, 5 * minute, partition, nil},
	{"node packet loss", OneNode, onApplication, 10 * second, 3 * minute, packetLoss, nil},
	{"pod kill", OneNode, onApplication, 0, 0, podChaos("pod-kill"), nil},
	{"zone outage", OneZone, onApplication, 30 * second, 5 * minute, zoneOutage, nil},

	{"control-plane host crash", OneHost, onStore, 2 * second, 2 * minute, nodeChaos("crash"), nil},
	{"control-plane host pause", OneHost, onStore, second, minute, nodeChaos("pause"), nil},
	{"slow control-plane host", OneHost, onStore, 10 * second, 2 * minute, slowMachine, nil},
	{"control-plane host partition", OneHost, onStore, second, minute, partition, nil},
	{"long control-plane host partition", OneHost, onControlPlane, 30 * second, minute, partition, nil}, // kubectl gives up after 98 s.
	{"API server kill", OneHost, onControlPlane, second, minute, component("apiserver", "kill"), nil},
	{"API server pause", OneHost, onControlPlane, second, minute, component("apiserver", "pause"), nil},
	{"scheduler kill", Nothing, onControlPlane, second, minute, component("scheduler", "kill"), nil},
	{"scheduler pause", Nothing, onControlPlane, second, minute, component("scheduler", "pause"), nil},
	{"controller manager kill", Nothing, onControlPlane, second, minute, component("controller-manager", "kill"), nil},
	{"controller manager pause", Nothing, onControlPlane, second, minute, component("controller-manager", "pause"), nil},
	{"controller manager with an old view", Nothing, onControlPlane, 30 * second, 9 * minute, oldView("controller-manager"), nil},
	{"scheduler with an old view", Nothing, onControlPlane, 30 * second, 9 * minute, oldView("scheduler"), nil},
	{"kubelet with an old view", OneNode, onApplication, 7 * minute, 10 * minute, blindKubelet, nil},
	{"nodes cut off", AllNodes, onApplication, 30 * second, 4 * minute, nodesCutOff, nil},
	{"nodes cut off one by one", AllNodes, onApplication, 30 * second, 4 * minute, swizzle, nil},
	{"controller manager restart", Nothing, onControlPlane, 0, 0, component("controller-manager", "restart"), nil},

	{"etcd kill", OneHost, onStore, second, minute, etcdChaos("kill"), nil},
	{"etcd pause", OneHost, onStore, second, minute, etcdChaos("pause"), nil},
	{"etcd disk stall", OneHost, onStore, second, 30 * second, etcdChaos("disk-stall"), nil},
	{"etcd torn write", OneHost, onStore, 2 * second, minute, etcdChaos("torn-write"), nil},
	{"etcd slow disk", Nothing, onStore, 5 * second, 3 * minute, slowDisk, nil},
	{"etcd clock skew", Nothing, onStore, 10 * second, 3 * minute, clockSkew, nil},
	{"etcd compaction", Nothing, onStore, 0, 0, compaction, nil},
	{"control-plane latency", Nothing, onStore, 5 * second, 3 * minute, latency, nil},

	// Sieve's three views of a controller: a stale state, an intermediate one, and one that is never observed.
	{"stale cache", Nothing, onControlPlane, 10 * second, 2 * minute, staleCache, restart},
	{"API server behind the others", OneHost, onControlPlane, 10 * second, 2 * minute, behindOthers, killOther},
	{"crash between writes", Nothing, onControlPlane, 0, 0, betweenWrites, nil},
	{UnseenChanges, Nothing, onControlPlane, 10 * second, 2 * minute, watch("coalesce"), nil},
	{"late watch", Nothing, onControlPlane, 10 * second, 2 * minute, watch("delay"), nil},
	{"frozen watch", Nothing, onControlPlane, 2 * second, minute, watch("freeze"), nil},
	{"expired watch", Nothing, onControlPlane, 0, 0, watch("expire"), nil},
	{"broken watch", Nothing, onControlPlane, 0, 0, watch("drop-connection"), nil},

	{"image pull error", OneNode, onApplication, 10 * second, 3 * minute, runtimeChaos("image-pull-error"), nil},
	{"container start error", OneNode, onApplication, 10 * second, 2 * minute, runtimeChaos("start-error"), nil},
	{"out of memory", OneNode, onApplication, 0, 0, runtimeChaos("oom-kill"), nil},
	{"hanging container runtime", OneNode, onApplication, 5 * second, 3 * minute, runtimeChaos("hang"), nil},
	{"full disk", OneNode, onApplication, 30 * second, 3 * minute, nodeChaos("disk-full"), nil},
	{"failing attachments", Nothing, onApplication, 10 * second, 3 * minute, volumes("attach-fail"), nil},
	{"slow detachments", Nothing, onApplication, 30 * second, 5 * minute, volumes("detach-slow"), nil},
	{"clock jump", OneNode, onApplication, 10 * second, 3 * minute, clockJump, nil},
	{"clock jump of a controller manager", Nothing, onControlPlane, 10 * second, 3 * minute, managerClockJump, nil},
}

func nodeChaos(action string) func(*DrawnFault) fault.Spec {
	return func(f *DrawnFault) fault.Spec {
		return &fault.NodeChaos{Action: action, Selector: f.victim(), Duration: f.Lasts}
	}
}

func slowMachine(f *DrawnFault) fault.Spec {
	return &fault.NodeChaos{Action: "slow", SpeedPercent: Pick(f.Draws, "speed", 2, 10, 30), Selector: f.victim(), Duration: f.Lasts}
}

func zoneOutage(f *DrawnFault) fault.Spec {
	if f.Ground.SparesHosts() {
		return &fault.NodeChaos{Action: "crash", Mode: "all", Selector: fault.Selector{Nodes: f.Ground.Zones[f.Who]}, Duration: f.Lasts}
	}
	return &fault.NodeChaos{Action: "zone-outage", Zone: f.Who, Duration: f.Lasts}
}

// partition cuts a machine off from everything or from the control plane only, in one direction or both.
func partition(f *DrawnFault) fault.Spec {
	n := &fault.NetworkChaos{Action: "partition", Mode: "one", Selector: f.victim(), Duration: f.Lasts}
	n.Direction = Pick(f.Draws, "direction", "both", "both", "to", "from")
	if f.Chance("partial", 50) && !f.Ground.SparesHosts() {
		n.Target = &fault.Target{Mode: Pick(f.Draws, "from all", "all", "one"), Selector: f.Ground.controlPlane()}
	}
	return n
}

func packetLoss(f *DrawnFault) fault.Spec {
	return &fault.NetworkChaos{
		Action: "loss", Mode: "one", Selector: f.victim(), Duration: f.Lasts, Direction: "both",
		Loss: &fault.Share{Loss: Pick(f.Draws, "share", "5", "20", "60")},
	}
}

func latency(f *DrawnFault) fault.Spec {
	d := f.Between("latency", 10*time.Millisecond, 500*time.Millisecond).Round(10 * time.Millisecond)
	return &fault.NetworkChaos{
		Action: "delay", Mode: "all", Selector: f.Ground.controlPlane(), Duration: f.Lasts, Direction: "both",
		Delay: &fault.Delay{Latency: format.Duration(d), Jitter: format.Duration(d / 2)},
	}
}

// component is a fault of a component of the control plane. All schedulers or controller managers may be away at once, since pods go on
// without them.
func component(name, action string) func(*DrawnFault) fault.Spec {
	return func(f *DrawnFault) fault.Spec {
		c := &fault.ControlPlaneChaos{Action: action, Component: name, Duration: f.Lasts, Mode: "one"}
		if name == "apiserver" {
			if slices.Index(f.Ground.Hosts, f.Who) >= f.Ground.ApiServers {
				return nil
			}
			c.Selector = f.victim()
		} else if f.isAimed {
			c.Mode = "all" // One of them may be a standby.
		} else {
			c.Mode = Pick(f.Draws, "mode", "all", "one")
		}
		return c
	}
}

// oldView has the watches of a component bring changes of some kinds late. What the component sees does not fit together then.
func oldView(who string) func(*DrawnFault) fault.Spec {
	return func(f *DrawnFault) fault.Spec {
		w := &fault.WatchChaos{Action: Pick(f.Draws, "action", "delay", "freeze"), Mode: "all", Duration: f.Lasts, Component: who}
		if who == "scheduler" && f.Chance("with gaps", 40) {
			w.Action = "coalesce"
		}
		for _, name := range f.Ground.Changing {
			share := 30
			if name == api.Pods.Name || who == "scheduler" { // Most controllers count pods. The scheduler looks at few of the others.
				share = 50
			}
			if f.Chance("late "+name, share) {
				w.Resources = append(w.Resources, name)
			}
		}
		if len(w.Resources) == 0 { // That would mean all.
			return nil
		}
		// After five minutes, controllers give up waiting for what they have created (pkg/controller.ExpectationsTimeout).
		veryLate := f.Chance("very late", 60)
		if veryLate {
			w.Duration = format.Duration(12 * minute)
		}
		switch {
		case w.Action == "coalesce":
			w.Delay = format.Duration(f.Lasting("gap", 5*second, 2*minute))
		case w.Action == "delay" && veryLate:
			w.Delay = format.Duration(10 * minute)
		case w.Action == "delay":
			w.Delay = format.Duration(5 * second)
			if who == "scheduler" {
				w.Delay = format.Duration(Pick(f.Draws, "late by", 5*second, 40*second))
			}
		}
		return w
	}
}

// blindKubelet keeps changes of pods from a kubelet whose node stays ready, for longer than controllers wait for a node.
func blindKubelet(f *DrawnFault) fault.Spec {
	return &fault.WatchChaos{
		Action: "freeze", Component: "kubelet", Resources: []string{api.Pods.Name}, Selector: f.victim(), Duration: f.Lasts,
	}
}

// nodesCutOff separates all nodes from the control plane, while pods reach each other.
func nodesCutOff(f *DrawnFault) fault.Spec {
	if len(f.Ground.Nodes) == 0 || f.Ground.SparesHosts() {
		return nil
	}
	return &fault.NetworkChaos{
		Action: "partition", Mode: "all", Selector: fault.Selector{Nodes: f.Ground.Nodes}, Duration: f.Lasts, Direction: "both",
		Target: &fault.Target{Mode: "all", Selector: f.Ground.controlPlane()},
	}
}

func swizzle(f *DrawnFault) fault.Spec {
	return &fault.NodeChaos{Action: "swizzle-clog", Mode: "all", Selector: fault.Selector{Nodes: f.Ground.Nodes}, Duration: f.Lasts}
}

func etcdChaos(action string) func(*DrawnFault) fault.Spec {
	return func(f *DrawnFault) fault.Spec {
		return &fault.EtcdChaos{Action: action, Selector: f.victim(), Duration: f.Lasts}
	}
}

func slowDisk(f *DrawnFault) fault.Spec {
	return &fault.EtcdChaos{
		Action: "slow-fsync", Mode: Pick(f.Draws, "mode", "one", "all"), Duration: f.Lasts,
		Delay: format.Duration(Pick(f.Draws, "delay", 20*time.Millisecond, 100*time.Millisecond, 500*time.Millisecond)),
	}
}

func clockSkew(f *DrawnFault) fault.Spec {
	return &fault.EtcdChaos{Action: "clock-skew", DriftPPM: Pick(f.Draws, "drift", 50_000, -50_000, 100_000, -100_000), Duration: f.Lasts}
}

func compaction(*DrawnFault) fault.Spec { return &fault.EtcdChaos{Action: "compact"} }

// staleCache stops the watch cache of an API server, and restart is what then reads from it.
func staleCache(f *DrawnFault) fault.Spec {
	return &fault.ControlPlaneChaos{Action: "stale-cache", Component: "apiserver", Mode: "one", Duration: f.Lasts}
}

// behindOthers stops the watch cache of one API server, and killOther has the clients of another move there.
func behindOthers(f *DrawnFault) fault.Spec {
	servers := f.Ground.Hosts[:min(f.Ground.ApiServers, len(f.Ground.Hosts))]
	i := slices.Index(servers, f.Who)
	if i < 0 || len(servers) < 2 {
		return nil
	}
	behind := fault.Selector{Nodes: []string{servers[(i+1)%len(servers)]}}
	return &fault.ControlPlaneChaos{Action: "stale-cache", Component: "apiserver", Selector: behind, Duration: f.Lasts}
}

func killOther(f *DrawnFault) fault.Spec {
	return &fault.ControlPlaneChaos{Action: "kill", Component: "apiserver", Selector: f.victim(), Duration: f.Lasts / 2}
}

func restart(f *DrawnFault) fault.Spec {
	switch who := Pick(f.Draws, "component", "kubelet", "kubelet", "controller-manager", "scheduler"); {
	case who != "kubelet":
		return &fault.ControlPlaneChaos{Action: "restart", Component: who, Mode: "all"}
	case len(f.Ground.Nodes) > 0:
		node := fault.Selector{Nodes: []string{Pick(f.Draws, "node", f.Ground.Nodes...)}}
		return &fault.NodeChaos{Action: "kubelet-stop", Selector: node, Duration: format.Duration(second)}
	}
	return nil
}

func betweenWrites(f *DrawnFault) fault.Spec {
	return &fault.ControlPlaneChaos{
		Action: "restart", Component: Pick(f.Draws, "component", "controller-manager", "controller-manager", "scheduler"),
		AfterWrites: 1 + f.Below("writes", 30),
	}
}

func watch(action string) func(*DrawnFault) fault.Spec {
	return func(f *DrawnFault) fault.Spec {
		w := &fault.WatchChaos{Action: action, Component: Pick(f.Draws, "component", "controller-manager", "controller-manager",
			"scheduler", "kubelet", "kube-proxy"), Mode: "all", Duration: f.Lasts}
		if action == "delay" || action == "coalesce" {
			w.Delay = format.Duration(f.Lasting("delay", 100*time.Millisecond, 20*second))
		}
		if what := Pick(f.Draws, "resources", "", "", "pods", "nodes"); what != "" && w.Component != "kube-proxy" {
			w.Resources = []string{what}
		}
		return w
	}
}

func runtimeChaos(action string) func(*DrawnFault) fault.Spec {
	return func(f *DrawnFault) fault.Spec {
		return &fault.RuntimeChaos{Action: action, Selector: f.victim(), Duration: f.Lasts}
	}
}

// volumes returns nil where no pod has a volume that is attached.
func volumes(action string) func(*DrawnFault) fault.Spec {
	return func(f *DrawnFault) fault.Spec {
		if !f.Ground.Disks {
			return nil
		}
		return &fault.VolumeChaos{Action: action, Mode: "all", Duration: f.Lasts}
	}
}

func clockJump(f *DrawnFault) fault.Spec {
	return &fault.TimeChaos{Mode: "one", Selector: f.victim(), TimeOffset: Pick(f.Draws, "offset", "-5m", "5m", "30s"), Duration: f.Lasts}
}

func managerClockJump(f *DrawnFault) fault.Spec {
	if f.Ground.Scenario.Spec.Cluster.ControlPlane.External || f.Ground.ExternalHosts { // The fault selects pods, and there are none.
		return nil
	}
	if slices.Contains(f.Ground.Replaced, foreign.ControllerManager) { // Its clock cannot jump.
		return nil
	}
	managers := fault.Selector{
		Namespaces: []string{"kube-system"}, LabelSelectors: map[string]string{"component": "kube-controller-manager"},
	}
	return &fault.TimeChaos{
		Mode: Pick(f.Draws, "mode", "one", "all"), Selector: managers, TimeOffset: Pick(f.Draws, "offset", "-5m", "5m", "30s"),
		Duration: f.Lasts,
	}
}
