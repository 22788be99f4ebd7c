package mutants

import (
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
)

// known are bugs that Kubernetes or etcd once had, each with the scenario of testdata/known in which a hunt finds it, and the beginning
// of what it finds. Quick ones need few seeds.
var known = []knownBug{
	{"etcd/index-before-state", "store", "promise: a member starts only from a snapshot that is part of the cluster's history", false},
	{"etcd/state-before-index", "store", "promise: a member starts only from a snapshot that is part of the cluster's history", false},
	{"etcd/watches-share-start", "store", "promise: a watch from a revision begins with the first event from there on", false},
	{"etcd/restore-skips-events", "store", "promise: ", false},
	{"etcd/progress-out-of-step", "store", "promise: when a watch tells a revision", true},
	{"etcd/progress-behind-start", "store", "promise: when a watch tells a revision", false},
	{"etcd/changes-told-again", "store", "promise: a watch tells no event twice", true},
	{"etcd/revision-from-records", "store", "promise: after all faults have ended, all members eventually have the same data", false},
	{"etcd/compaction-drops-delete", "store", "promise: after all faults have ended, all members eventually have the same data", false},
	{"etcd/watch-misses-delete", "store", "promise: a watch from a revision begins with the first event from there on", false},
	{"etcd/old-leader-revokes", "store", "promise: a lease lasts for its full TTL", false},
	{"etcd/read-before-applied", "store", "promise: a linearizable read", true},
	{"etcd/txn-reads-own-floor", "store", "promise: all members apply the same entries", false},

	{"scheduler/forgets-pods-of-nodes", "full", "promise: the scheduler never overcommits a node", false},
	{"scheduler/misses-lost-nodes", "fleet", "promise: the scheduler binds no pods to nodes that were deleted long before", false},
	{"scheduler/misses-lost-pods", "queue", "unsettled: pod: cannot be scheduled", false},
	{"scheduler/misses-events-in-flight", "queue", "unsettled: pod: cannot be scheduled", false},
	{"scheduler/misses-victims", "urgent", "unsettled: pod: cannot be scheduled", false},
	{"scheduler/forgets-written-claims", "learning", "promise: a device is allocated to one claim at a time", false},
	{"scheduler/retries-bound", "queue", "promise: the scheduler stops trying pods that are bound", false},
	{"scheduler/expires-assumed", "machines", "promise: the scheduler never overcommits a node", false},
	{"kubelet/ends-early", "turns", "step: trained", true},
	{"kubelet/recomputes-phase", "overdue", "promise: a kubelet never changes its mind about whether a pod has succeeded", false},
	{"informer/lists-any-state", "turnover", "promise: a kubelet that starts runs no pods that were deleted before", false},
	{"watchcache/delivers-again", "shop", "promise: a watch from a revision begins with the first event from there on", false},
	{"apiserver/needs-no-leader", "apart", "promise: an API server notices within 140 s that its member of etcd has no leader", true},
	{"apiserver/stays-behind", "apart", "promise: an API server notices within 140 s that its member of etcd has no leader", true},
	{"watchcache/survives-refill", "shop", "promise: a watch from a revision begins with the first event from there on", false},
	{"kubelet/admits-finished", "full", "promise: a kubelet never changes its mind about whether a pod has succeeded", false},

	{"cronjob/gives-up", "suspended", "step: runs", true},
	{"deployment/collides-with-itself", "shop", "promise: a Deployment has one ReplicaSet for each template", false},
	{"statefulset/collides-with-itself", "data", "promise: a StatefulSet has one revision for each template", false},
	{"statefulset/uses-dying-claims", "data", "unsettled: pod: cannot be scheduled", false},
	{"disruption/overwrites-evictions", "busy", "promise: the disruption controller never forgets an eviction", false},
	{"podautoscaler/counts-surge", "busy", "promise: an autoscaler adds replicas only because of a metric", false},
	{"nodeipam/forgets-at-restart", "renewal", "promise: each node has its own pod CIDR", false},
	{"nodeipam/releases-early", "renewal", "promise: each node has its own pod CIDR", false},
	{"nodelifecycle/evicts-all", "busy", "promise: nodes are not given up while none is ready", false},
	{"tainteviction/cancels-with-last-taint", "busy", "promise: a pod is evicted because of a taint", false},
	{"replicaset/stops-waiting", "growing", "promise: a ReplicaSet", false},
	{"daemonset/stops-waiting", "growing", "promise: a node has one pod of a DaemonSet", false},
	{"job/stops-waiting", "growing", "promise: a Job never", false},
	{"job/forgets-orphans", "jobs", "unsettled: ", false},
	{"endpointslice/believes-cache", "routes", "step: addresses-of-", false},
	{"endpointslice/ignores-deletions", "routes", "step: addresses-of-", false},
	{"garbagecollector/believes-graph", "growing", "promise: the garbage collector never deletes an object", false},
	{"persistentvolume/binds-claims-first", "claims", "promise: a volume is bound to one claim at most", false},
	{"cronjob/believes-cache", "jobs", "promise: a CronJob with", false},
	{"nodelifecycle/trusts-clocks", "shop", "promise: a node that renews", false},
	{"leaderelection/trusts-clocks", "shop", "promise: a Lease changes", false},
	{"persistentvolume/believes-cache", "disks", "promise: a volume is released only", false},
	{"persistentvolume/starts-empty", "data", "promise: a volume is released only", false},
	{"replicaset/swallows-time-outs", "shop", "unsettled: deployment", false},
	{"job/finishes-early", "batch", "unsettled: pod: is being deleted", false},
	{"nodelifecycle/marks-once", "lost-node", "promise: the pods of a lost node are marked as not ready", false},
	{"attachdetach/forces-healthy", "forced", "promise: a volume is never detached from a healthy node that uses it", false},
	{"attachdetach/lists-once", "data", "unsettled: pod: ", false},
	{"scheduler/keeps-rejection", "queue", "unsettled: pod: ", false},
	{"kubelet/revives-finished", "full", "promise: a pod that has succeeded or failed never runs again", false},

	{"etcd/single-member-acks", "single", "promise: ", true},
	{"etcd/starved-watch-skips", "starving", "promise: a watch", true},
	{"etcd/future-watch-lowered", "broad", "promise: a watch", false},
	{"etcd/read-index-reused", "slow paths", "promise: a linearizable read", false},
}

// attacks take the place of a scenario for bugs that need denser faults than a hunt draws.
var attacks = map[string]attack{"single": single, "starving": starving, "broad": broad, "slow paths": slowPaths}

// budgets are for bugs that need more than one node to be in trouble, which few plans have otherwise.
var budgets = map[string]*plans.Budget{
	"nodelifecycle/evicts-all":    {Nodes: 100, Hosts: -1},
	"attachdetach/forces-healthy": {Nodes: 100, Hosts: -1},
}

type knownBug struct {
	bug, scenario, finds string
	quick                bool
}

// timesKnown counts the rows of a bug.
func timesKnown(bug string) (n int) {
	for _, k := range known {
		if k.bug == bug {
			n++
		}
	}
	return n
}
