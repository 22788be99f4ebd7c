package controller

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/sim/failpoints"
)

// bugs are those that can be planted in controllers. Each controller asks for its own when it starts.
var bugs = []failpoints.Bug{
	{Name: "persistentvolume/binds-twice", What: "a claim gets a volume that another claim has"},
	{Name: "persistentvolume/forgets-claims", What: "a bound volume is released although its claim exists"},
	{Name: "attachdetach/attaches-twice", What: "a volume is attached to a second node while the first still has it"},
	{Name: "replicaset/creates-twice", What: "a ReplicaSet creates what it lacks, and once more"},
	{Name: "replicaset/deletes-one-more", What: "a ReplicaSet that shrinks loses one pod too many"},
	{Name: "deployment/cleans-up-early", What: "old ReplicaSets are cleaned up before the roll-out is over"},
	{Name: "deployment/ignores-surge", What: "the new ReplicaSet gets all its pods at once"},
	{Name: "deployment/ignores-availability", What: "the old ReplicaSets lose all their pods at once"},
	{Name: "deployment/takes-one-more", What: "an old ReplicaSet that shrinks loses one pod more than may be missing"},
	{Name: "job/exceeds-parallelism", What: "a Job that lacks pods creates one too many"},
	{Name: "cronjob/ignores-forbid", What: "a CronJob starts a Job beside another that it should wait for"},
	{Name: "statefulset/kills-at-once", What: "a StatefulSet deletes its pods without a grace period"},
	{Name: "statefulset/ignores-order", What: "an ordered StatefulSet creates all its pods at once"},
	{Name: "daemonset/creates-twice", What: "a DaemonSet gives a node that lacks a pod two of them"},
	{Name: "podautoscaler/ignores-bounds", What: "an autoscaler goes beyond its maximum"},
	{Name: "disruption/allows-one-more", What: "a budget allows one disruption too many"},
	{Name: "tainteviction/never-cancels", What: "an eviction is not cancelled when the taint goes"},
	{Name: "tainteviction/ignores-toleration-seconds", What: "a pod that tolerates a taint for a while is evicted at once"},
	{Name: "nodelifecycle/ignores-leases", What: "renewals of a node's Lease are not counted as a sign of life"},
	{Name: "podgc/ignores-nodes", What: "new nodes are not noticed, and the API server is not asked whether nodes exist"},
	{Name: "garbagecollector/errors-mean-absence", What: "an owner that cannot be read is taken for gone"},
	{Name: "garbagecollector/deletes-owned", What: "an object goes with the first of its owners"},
	{Name: "garbagecollector/forgets-orphans", What: "dependents that are to be left behind keep their reference to the owner"},
	{Name: "garbagecollector/misses-dependents", What: "of the dependents of an owner that has gone the first is not looked at"},
	{Name: "resourceclaim/releases-early", What: "a claim loses its devices although a pod uses them"},
	{Name: "servicelb/forgets-addresses", What: "a load balancer gets an address that another one has"},
	{Name: "endpointslice/misses-unready", What: "an event is dropped: a pod that is not ready any more"},
	{Name: "namespace/leaves-content", What: "a namespace goes without its content"},
	{Name: "nodelifecycle/sleeps", What: "the nodes are never monitored"},
	{Name: "nodeipam/forgets-ranges", What: "a range that was given to a node counts as free"},

	{Name: "cronjob/gives-up", Issue: "kubernetes 36311", What: "a CronJob that has missed 100 starts never starts again"},
	{Name: "deployment/collides-with-itself", Issue: "kubernetes 43948", What: "a ReplicaSet that the informer does not show yet is taken for another one with the same hash"},
	{Name: "statefulset/collides-with-itself", Issue: "kubernetes 56355", What: "a revision that the informer does not show yet is taken for another one with the same hash"},
	{Name: "statefulset/uses-dying-claims", Issue: "kubernetes 83282, 113139", What: "a pod is created with a claim that is being deleted, which never comes back"},
	{Name: "disruption/overwrites-evictions", Issue: "kubernetes 82149, 105326", What: "after a conflict the status of a budget is written as it was computed before"},
	{Name: "persistentvolume/starts-empty", Issue: "kubernetes 48081", What: "a controller that starts looks at volumes before it knows any claim"},
	{Name: "persistentvolume/believes-cache", Issue: "kubernetes 66287, 105131", What: "a claim that the informer does not show yet is taken for gone"},
	{Name: "podautoscaler/counts-surge", Issue: "kubernetes 72775, 84142", What: "the additional pods of a roll-out are taken for wanted ones"},
	{Name: "nodeipam/forgets-at-restart", Issue: "kubernetes 29058", What: "a controller that starts does not know which ranges the nodes have"},
	{Name: "nodeipam/releases-early", Issue: "kubernetes 127792", What: "the range of a node is free as soon as the node's deletion begins"},
	{Name: "nodelifecycle/evicts-all", Issue: "kubernetes 28832", What: "nodes are given up although all seem to be lost"},
	{Name: "replicaset/stops-waiting", Issue: "kubernetes 129795", What: "after five minutes, a ReplicaSet counts its pods although the informer does not show those that it has created"},
	{Name: "daemonset/stops-waiting", Issue: "kubernetes 54096", What: "after five minutes, a DaemonSet counts its pods although the informer does not show those that it has created"},
	{Name: "job/stops-waiting", Issue: "kubernetes 130683, 62772", What: "after five minutes, a Job counts its pods although the informer does not show those that it has created"},
	{Name: "endpointslice/believes-cache", Issue: "kubernetes 92928", What: "slices that the informer does not show yet are created again"},
	{Name: "endpointslice/ignores-deletions", Issue: "kubernetes 85353", What: "slices that somebody has deleted are not created again"},
	{Name: "garbagecollector/believes-graph", Issue: "kubernetes 88097", What: "an owner that no informer has shown yet is taken for gone"},
	{Name: "job/forgets-orphans", Issue: "kubernetes 109429", What: "a pod keeps its finalizer if nobody saw its Job go"},
	{Name: "persistentvolume/binds-claims-first", Issue: "kubernetes PR 16432", What: "a claim is written before its volume, which another claim can get meanwhile"},
	{Name: "cronjob/believes-cache", Issue: "kubernetes 86647", What: "a running Job that the informer does not show yet is taken for gone"},
	{Name: "nodelifecycle/trusts-clocks", Issue: "kubernetes 108844, 113081", What: "a jump of the time of day counts as silence of the nodes"},
	{Name: "replicaset/swallows-time-outs", Issue: "kubernetes 67662", What: "a pod whose creation has timed out counts as created"},
	{Name: "job/finishes-early", Issue: "kubernetes 108645, PR 119159", What: "a Job finishes while pods still have its finalizer, which is then never removed"},
	{Name: "nodelifecycle/marks-once", Issue: "kubernetes 48681, 50067", What: "the pods of a lost node are not marked as not ready if the first attempt fails"},
	{Name: "attachdetach/forces-healthy", Issue: "kubernetes 106710", What: "after six minutes, a volume is detached from a healthy node that still has it mounted"},
	{Name: "attachdetach/lists-once", Issue: "kubernetes 37586", What: "a node that registers again is not told which volumes are attached to it"},
	{Name: "tainteviction/cancels-with-last-taint", Issue: "kubernetes 90794", What: "an eviction is cancelled only if the node has no other taint"},
}

// Bugs lists the bugs that can be planted in controllers.
func Bugs() []failpoints.Bug { return bugs }

// Planted reports whether a bug is planted.
func (e *Env) Planted(name string) bool {
	if !slices.ContainsFunc(bugs, func(b failpoints.Bug) bool { return b.Name == name }) {
		panic(fmt.Sprintf("controller: the bug %s is not in the list", name))
	}
	return failpoints.Planted(e.Process, name)
}
