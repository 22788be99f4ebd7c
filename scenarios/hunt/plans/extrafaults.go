package plans

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// ExtraFaultKinds are drawn in addition to FaultKinds, so that they don't displace the faults that find the known bugs of Kubernetes.
//
// Faults that restart containers last at most a minute. The kubelet's back-off then ends within the time for recovery.
var ExtraFaultKinds = []FaultKind{
	{"container kill", OneNode, onApplication, 0, 0, podChaos("container-kill"), nil},
	{"pod failure", OneNode, onApplication, 10 * second, minute, podChaos("pod-failure"), nil},
	{"crash loop", OneNode, onApplication, 10 * second, minute, workloadContainers("crash-loop"), nil},
	{"failing liveness probes", OneNode, onApplication, 30 * second, minute, workloadContainers("liveness-failure"), nil},
	{"slow image pulls", OneNode, onApplication, 10 * second, 3 * minute, runtimeChaos("image-pull-slow"), nil},
	{"slow attachments", Nothing, onApplication, 30 * second, 5 * minute, volumes("attach-slow"), nil},
	{"failing detachments", Nothing, onApplication, 10 * second, 3 * minute, volumes("detach-fail"), nil},
	{"failing volume", OneNode, onApplication, 10 * second, 2 * minute, files("fault"), nil},
	{"wrong DNS answers", OneNode, onApplication, 5 * second, 2 * minute, dnsChaos("random"), nil},

	{"low node bandwidth", OneNode, onApplication, 10 * second, 3 * minute, badLink("bandwidth"), nil},
	{"duplicate packets", OneNode, onApplication, 10 * second, 3 * minute, badLink("duplicate"), nil},
	{"corrupt packets", OneNode, onApplication, 10 * second, 3 * minute, badLink("corrupt"), nil},
	{"reordered packets", OneNode, onApplication, 10 * second, 3 * minute, badLink("netem"), nil},

	{"rolling restart", OneHost, onControlPlane, 0, 0, rollingRestart, nil},
	{"etcd leader kill", OneHost, onStore, second, minute, leaderKill, nil},
	{"etcd full disk", OneHost, onStore, 5 * second, minute, etcdChaos("disk-full"), nil},
	{"etcd member cut off", OneHost, onStore, 5 * second, minute, etcdChaos("blackhole-until-snapshot"), nil},
	{"etcd member replacement", OneHost, onStore, 0, 0, memberReplacement, nil},
}

// workloadContainers hits the containers of one workload on one node. Jobs are spared, because they give up after some failures.
func workloadContainers(action string) func(*DrawnFault) fault.Spec {
	return func(f *DrawnFault) fault.Spec {
		if len(f.Ground.Workloads) == 0 || action == "liveness-failure" && !f.workload().HasLiveness {
			return nil
		}
		return &fault.RuntimeChaos{Action: action, Selector: f.victim(), Images: []string{f.workload().Image}, Duration: f.Lasts}
	}
}

// badLink degrades all traffic of a node.
func badLink(action string) func(*DrawnFault) fault.Spec {
	return func(f *DrawnFault) fault.Spec {
		n := &fault.NetworkChaos{Action: action, Mode: "one", Selector: f.victim(), Duration: f.Lasts, Direction: "both"}
		switch share := Pick(f.Draws, "share", "5", "20", "60"); action {
		case "bandwidth":
			n.Bandwidth = &fault.Bandwidth{Rate: Pick(f.Draws, "rate", "100kbit", "1mbit"), Limit: 100_000, Buffer: 10_000}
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

func rollingRestart(f *DrawnFault) fault.Spec {
	f.unknownVictim()
	return &fault.ControlPlaneChaos{
		Action: "rolling-restart", Component: Pick(f.Draws, "component", "apiserver", "scheduler", "controller-manager"),
	}
}

func leaderKill(f *DrawnFault) fault.Spec {
	f.unknownVictim()
	return &fault.EtcdChaos{Action: "leader-kill", Duration: f.Lasts}
}

// memberReplacement needs other members from which the new one gets the data.
func memberReplacement(f *DrawnFault) fault.Spec {
	if f.Ground.Members < 3 || slices.Index(f.Ground.Hosts, f.Who) >= f.Ground.Members {
		return nil
	}
	return &fault.EtcdChaos{Action: "member-replace", Selector: f.victim()}
}
