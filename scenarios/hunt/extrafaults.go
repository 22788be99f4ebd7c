package hunt

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// extraFaultKinds are drawn in addition to faultKinds, so that they don't displace the faults that find the known bugs of Kubernetes.
//
// Faults that restart containers last at most a minute. The kubelet's back-off then ends within the time for recovery.
var extraFaultKinds = []faultKind{
	{"container kill", aNode, onApplication, 0, 0, podChaos("container-kill"), nil},
	{"pod failure", aNode, onApplication, 10 * second, minute, podChaos("pod-failure"), nil},
	{"crash loop", aNode, onApplication, 10 * second, minute, workloadContainers("crash-loop"), nil},
	{"failing liveness probes", aNode, onApplication, 30 * second, minute, workloadContainers("liveness-failure"), nil},
	{"slow image pulls", aNode, onApplication, 10 * second, 3 * minute, containers("image-pull-slow"), nil},
	{"slow attachments", nothing, onApplication, 30 * second, 5 * minute, volumes("attach-slow"), nil},
	{"failing detachments", nothing, onApplication, 10 * second, 3 * minute, volumes("detach-fail"), nil},
	{"failing volume", aNode, onApplication, 10 * second, 2 * minute, files("fault"), nil},
	{"wrong DNS answers", aNode, onApplication, 5 * second, 2 * minute, dnsChaos("random"), nil},

	{"low node bandwidth", aNode, onApplication, 10 * second, 3 * minute, badLink("bandwidth"), nil},
	{"duplicate packets", aNode, onApplication, 10 * second, 3 * minute, badLink("duplicate"), nil},
	{"corrupt packets", aNode, onApplication, 10 * second, 3 * minute, badLink("corrupt"), nil},
	{"reordered packets", aNode, onApplication, 10 * second, 3 * minute, badLink("netem"), nil},

	{"rolling restart", aHost, onControlPlane, 0, 0, rollingRestart, nil},
	{"etcd leader kill", aHost, onStore, second, minute, leaderKill, nil},
	{"etcd full disk", aHost, onStore, 5 * second, minute, etcdChaos("disk-full"), nil},
	{"etcd member cut off", aHost, onStore, 5 * second, minute, etcdChaos("blackhole-until-snapshot"), nil},
	{"etcd member replacement", aHost, onStore, 0, 0, memberReplacement, nil},
}

// workloadContainers hits the containers of one workload on one node. Jobs are spared, because they give up after some failures.
func workloadContainers(action string) func(*drawnFault) fault.Spec {
	return func(f *drawnFault) fault.Spec {
		if len(f.ground.workloads) == 0 || action == "liveness-failure" && !f.workload().hasLiveness {
			return nil
		}
		return &fault.RuntimeChaos{Action: action, Selector: f.victim(), Images: []string{f.workload().image}, Duration: f.lasts}
	}
}

// badLink degrades all traffic of a node.
func badLink(action string) func(*drawnFault) fault.Spec {
	return func(f *drawnFault) fault.Spec {
		n := &fault.NetworkChaos{Action: action, Mode: "one", Selector: f.victim(), Duration: f.lasts, Direction: "both"}
		switch share := pick(f.draws, "share", "5", "20", "60"); action {
		case "bandwidth":
			n.Bandwidth = &fault.Bandwidth{Rate: pick(f.draws, "rate", "100kbit", "1mbit"), Limit: 100_000, Buffer: 10_000}
		case "duplicate":
			n.Duplicate = &fault.Share{Duplicate: share}
		case "corrupt":
			n.Corrupt = &fault.Share{Corrupt: share}
		case "netem":
			n.Delay = &fault.Delay{Latency: format.Duration(50 * time.Millisecond), Reorder: &fault.Reorder{Reorder: share}}
		}
		return n
	}
}

func rollingRestart(f *drawnFault) fault.Spec {
	f.unknownVictim()
	return &fault.ControlPlaneChaos{Action: "rolling-restart", Component: pick(f.draws, "component", "apiserver", "scheduler", "controller-manager")}
}

func leaderKill(f *drawnFault) fault.Spec {
	f.unknownVictim()
	return &fault.EtcdChaos{Action: "leader-kill", Duration: f.lasts}
}

// memberReplacement needs other members from which the new one gets the data.
func memberReplacement(f *drawnFault) fault.Spec {
	if f.ground.members < 3 || slices.Index(f.ground.hosts, f.who) >= f.ground.members {
		return nil
	}
	return &fault.EtcdChaos{Action: "member-replace", Selector: f.victim()}
}
