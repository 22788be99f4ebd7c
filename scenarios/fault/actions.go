package fault

import (
	"slices"
	"strings"
)

// Action is one thing that a kind of chaos document can do. Hunts and the generator of random scenarios choose from these.
type Action struct {
	// Name is the value of spec.action. It is empty if the kind has no such field.
	Kind, Name string
	// OnStore is true if the action has something to act on when the store runs alone.
	OnStore bool
	// Permanent is true if the action cannot be undone, and therefore takes no duration.
	Permanent bool
	// LosesData is true if the action can destroy data that was synced to a disk.
	LosesData bool
	// Composed is true if the action injects other faults.
	Composed bool
	// OnController is true if the action needs a real controller.
	OnController bool
}

// actions has a row for each action of each kind in Kinds.
var actions = []Action{
	{Kind: "PodChaos", Name: "pod-kill"},
	{Kind: "PodChaos", Name: "pod-failure"},
	{Kind: "PodChaos", Name: "container-kill"},

	{Kind: "NetworkChaos", Name: "partition", OnStore: true},
	{Kind: "NetworkChaos", Name: "delay", OnStore: true},
	{Kind: "NetworkChaos", Name: "loss", OnStore: true},
	{Kind: "NetworkChaos", Name: "duplicate", OnStore: true},
	{Kind: "NetworkChaos", Name: "corrupt", OnStore: true},
	{Kind: "NetworkChaos", Name: "bandwidth", OnStore: true},
	{Kind: "NetworkChaos", Name: "netem", OnStore: true},

	{Kind: "IOChaos", Name: "latency"},
	{Kind: "IOChaos", Name: "fault"},
	{Kind: "IOChaos", Name: "mistake", LosesData: true},

	{Kind: "DNSChaos", Name: "error"},
	{Kind: "DNSChaos", Name: "random"},

	{Kind: "TimeChaos", OnStore: true},
	{Kind: "StressChaos"},
	{Kind: "Schedule", OnStore: true, Composed: true},
	{Kind: "Workflow", OnStore: true, Composed: true},

	{Kind: "NodeChaos", Name: "crash", OnStore: true},
	{Kind: "NodeChaos", Name: "reboot", OnStore: true},
	{Kind: "NodeChaos", Name: "shutdown", OnStore: true},
	{Kind: "NodeChaos", Name: "pause", OnStore: true},
	{Kind: "NodeChaos", Name: "slow", OnStore: true},
	{Kind: "NodeChaos", Name: "kubelet-stop", OnStore: true},
	{Kind: "NodeChaos", Name: "disk-full", OnStore: true},
	{Kind: "NodeChaos", Name: "zone-outage", OnStore: true},
	{Kind: "NodeChaos", Name: "swizzle-clog", OnStore: true},

	{Kind: "ControlPlaneChaos", Name: "kill"},
	{Kind: "ControlPlaneChaos", Name: "leader-kill"},
	{Kind: "ControlPlaneChaos", Name: "pause"},
	{Kind: "ControlPlaneChaos", Name: "restart"},
	{Kind: "ControlPlaneChaos", Name: "rolling-restart"},
	{Kind: "ControlPlaneChaos", Name: "stale-cache"},

	{Kind: "EtcdChaos", Name: "kill", OnStore: true},
	{Kind: "EtcdChaos", Name: "leader-kill", OnStore: true},
	{Kind: "EtcdChaos", Name: "pause", OnStore: true},
	{Kind: "EtcdChaos", Name: "compact", OnStore: true, Permanent: true},
	{Kind: "EtcdChaos", Name: "member-replace", OnStore: true, Permanent: true},
	{Kind: "EtcdChaos", Name: "blackhole-until-snapshot", OnStore: true},
	{Kind: "EtcdChaos", Name: "bit-rot", OnStore: true, Permanent: true, LosesData: true},
	{Kind: "EtcdChaos", Name: "clock-skew", OnStore: true},
	{Kind: "EtcdChaos", Name: "disk-full", OnStore: true},
	{Kind: "EtcdChaos", Name: "disk-loss", OnStore: true, Permanent: true, LosesData: true},
	{Kind: "EtcdChaos", Name: "disk-stall", OnStore: true},
	{Kind: "EtcdChaos", Name: "lost-fsync", OnStore: true, LosesData: true},
	{Kind: "EtcdChaos", Name: "slow-fsync", OnStore: true},
	{Kind: "EtcdChaos", Name: "torn-write", OnStore: true},

	{Kind: "WatchChaos", Name: "drop-connection"},
	{Kind: "WatchChaos", Name: "delay"},
	{Kind: "WatchChaos", Name: "freeze"},
	{Kind: "WatchChaos", Name: "expire"},
	{Kind: "WatchChaos", Name: "coalesce"},

	{Kind: "RuntimeChaos", Name: "image-pull-error"},
	{Kind: "RuntimeChaos", Name: "image-pull-slow"},
	{Kind: "RuntimeChaos", Name: "start-error"},
	{Kind: "RuntimeChaos", Name: "crash-loop"},
	{Kind: "RuntimeChaos", Name: "liveness-failure"},
	{Kind: "RuntimeChaos", Name: "oom-kill"},
	{Kind: "RuntimeChaos", Name: "hang"},

	{Kind: "VolumeChaos", Name: "attach-fail"},
	{Kind: "VolumeChaos", Name: "attach-slow"},
	{Kind: "VolumeChaos", Name: "detach-fail"},
	{Kind: "VolumeChaos", Name: "detach-slow"},

	{Kind: "ControllerChaos", Name: "kill", OnController: true},
	{Kind: "ControllerChaos", Name: "kill-after-write", OnController: true},
	{Kind: "ControllerChaos", Name: "lose-answer", OnController: true},
	{Kind: "ControllerChaos", Name: "refuse-write", OnController: true},
	{Kind: "ControllerChaos", Name: "freeze-watch", OnController: true},
	{Kind: "ControllerChaos", Name: "delay-watch", OnController: true},
	{Kind: "ControllerChaos", Name: "miss-changes", OnController: true},
	{Kind: "ControllerChaos", Name: "stale-restart", OnController: true},
	{Kind: "ControllerChaos", Name: delayLocks, OnController: true},

	{Kind: "ProgramChaos", Name: ProgramPause, OnController: true},
	{Kind: "ProgramChaos", Name: ProgramKill, OnController: true},
	{Kind: "ProgramChaos", Name: ProgramPowerLoss, OnController: true},
	{Kind: "ProgramChaos", Name: ProgramFailpoint, OnController: true},

	{Kind: "FailpointChaos", OnStore: true},
}

// Actions returns all actions, in the order of Kinds.
func Actions() []Action { return slices.Clone(actions) }

// String returns the kind and the name, such as "NodeChaos crash".
func (a Action) String() string { return strings.TrimSuffix(a.Kind+" "+a.Name, " ") }

// NotHunted returns why hunts never draw the action, or "" if they do.
func (a Action) NotHunted() string {
	switch {
	case a.LosesData:
		return "they destroy data, so nothing has to recover when they end"
	case a.Composed:
		return "they only repeat and combine other faults"
	case a.Kind == "ControlPlaneChaos" && a.Name == "leader-kill":
		return "they draw kill, which hits the leader too"
	}
	return ""
}

// IsPermanent reports whether an EtcdChaos action cannot be undone. Such an action has no duration.
func IsPermanent(action string) bool {
	return slices.ContainsFunc(actions, func(a Action) bool { return a.Kind == "EtcdChaos" && a.Name == action && a.Permanent })
}

// actionNames returns the values that spec.action can have in a kind.
func actionNames(kind string) (names []string) {
	for _, a := range actions {
		if a.Kind == kind && a.Name != "" {
			names = append(names, a.Name)
		}
	}
	return names
}
