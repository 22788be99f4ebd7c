package invariants

// ID identifies a guarantee: lower-case words with hyphens.
type ID string

// Check is an invariant. Its exceptions are documented at the function that checks it.
type Check struct {
	// ID identifies the check in reports. It never changes, even if Promise is reworded.
	ID ID
	// Promise is the guarantee. It is part of the error message.
	Promise string
	// Cost describes when the check does work, and how much.
	Cost string
	// Bugs contains the names of planted bugs that the check detects.
	Bugs []string

	start func(c *Checker, broken report)
}

// Checks returns all checks.
func Checks() []Check { return table }

var table []Check

// The table is set in init to avoid an initialisation cycle, because the functions refer to it when they report a
// violation.
func init() {
	table = []Check{
		{"replicaset-size", "a ReplicaSet never creates or deletes more pods than necessary to reach its size", "a map entry for each pod that comes to count or ceases to", []string{"replicaset/creates-twice", "replicaset/deletes-one-more"}, checkReplicas},
		{"rollout-max-surge", "a rolling update never exceeds maxSurge", "a sum over its ReplicaSets for each change of a size", []string{"deployment/ignores-surge"}, checkSurge},
		{"rollout-max-unavailable", "a rolling update never exceeds maxUnavailable", "likewise", []string{"deployment/ignores-availability", "deployment/takes-one-more"}, checkAvailability},
		{"rollout-history", "a ReplicaSet with pods is never deleted as old history", "a comparison for each change of a ReplicaSet", []string{"deployment/cleans-up-early"}, checkHistory},
		{"deployment-templates", "a Deployment has one ReplicaSet for each template", "a look at the namespace's ReplicaSets for each new one", nil, checkTemplates},
		{"job-parallelism", "a Job never has more active pods than its parallelism", "a map entry for each Job, and a count for each of its pods that begins or ends", []string{"job/exceeds-parallelism"}, checkParallelism},
		{"cronjob-forbid", "a CronJob with concurrency policy Forbid never starts a Job beside another", "a lookup for each Job that a CronJob starts", []string{"cronjob/ignores-forbid"}, checkForbid},
		{"autoscaler-bounds", "an autoscaler keeps the number of replicas within its bounds", "a comparison for each change of an autoscaler", []string{"podautoscaler/ignores-bounds"}, checkAutoscalers},
		{"autoscaler-growth", "an autoscaler adds replicas only because of a metric", "a map entry for each autoscaler", nil, checkGrowth},
		{"statefulset-identity", "a StatefulSet's pod is never replaced while it may still run", "a comparison for each pod that goes", []string{"statefulset/kills-at-once"}, checkIdentities},
		{"statefulset-order", "an ordered StatefulSet creates a pod only if those before it are ready", "lookups for each pod that it creates", []string{"statefulset/ignores-order"}, checkOrder},
		{"statefulset-revisions", "a StatefulSet has one revision for each template", "a look at the namespace's revisions for each new one", nil, checkRevisions},
		{"daemonset-one-per-node", "a node has one pod of a DaemonSet, or two during an update with surge", "a map entry for each such pod", []string{"daemonset/creates-twice"}, checkDaemons},
		{"eviction-budget", "evictions respect disruption budgets", "a look at the namespace's budgets for each eviction", []string{"apiserver/evicts-past-budgets"}, checkBudgets},
		{"budget-status", "a disruption budget's status never allows more disruptions than its spec", "some arithmetic for each change of its status", []string{"disruption/allows-one-more"}, checkBudgetStatus},
		{"budget-disrupted-pods", "the disruption controller never forgets an eviction", "a map entry for each eviction", nil, checkDisrupted},
		{"taint-eviction", "a pod is evicted because of a taint only if it does not tolerate the taint", "a map entry for each node", []string{"tainteviction/never-cancels", "tainteviction/ignores-toleration-seconds"}, checkEvictions},
		{"node-lease-honored", "a node that renews its Lease is never marked as not ready", "a lookup when a node is given up", []string{"nodelifecycle/ignores-leases"}, checkSilence},
		{"node-loss-noticed", "a node that stops renewing its Lease is marked as not ready", "a look at each node every minute", []string{"nodelifecycle/sleeps"}, checkNoticed},
		{"lost-node-pods-unready", "the pods of a lost node are marked as not ready", "a map entry for each ready pod", nil, checkMarked},
		{"node-full-outage", "nodes are not given up while none is ready", "a map entry for each node", nil, checkOutage},
		{"pod-gc-node", "the pod garbage collector deletes pods only if their node does not exist", "a map entry for each node", []string{"podgc/ignores-nodes"}, checkAbandoned},
		{"gc-owner-exists", "the garbage collector never deletes an object whose owner exists", "lookups for each object that the garbage collector deletes", []string{"garbagecollector/errors-mean-absence", "garbagecollector/deletes-owned"}, checkOwners},
		{"gc-orphans", "the garbage collector never deletes orphaned dependents", "a map entry for each owner that was deleted like that", []string{"garbagecollector/forgets-orphans"}, checkOrphans},
		{"gc-dependents", "the garbage collector deletes the dependents of deleted owners", "a map entry for each owner", []string{"garbagecollector/misses-dependents"}, checkDependents},
		{"scheduler-capacity", "the scheduler never overcommits a node", "sums of requests for each pod that is bound or ends", []string{"scheduler/forgets-assumed"}, checkOvercommit},
		{"scheduler-placement", "the scheduler respects cordons, taints, node selectors and node affinity", "a look at the node for each pod that is bound", []string{"scheduler/misses-cordons"}, checkPlacement},
		{"scheduler-deleted-nodes", "the scheduler binds no pods to nodes that were deleted long before", "a map entry for each deleted node", nil, checkGhostNodes},
		{"scheduler-bound-pods", "the scheduler stops trying pods that are bound", "a map entry for each bound pod that it could not bind", nil, checkRetries},
		{"pod-binding", "a bound pod never moves to another node", "a comparison for each change of a pod", []string{"apiserver/binds-again"}, checkBinding},
		{"kubelet-deleted-pods", "a kubelet that starts runs no pods that were deleted before", "a map entry for each deleted pod", nil, checkGhostPods},
		{"kubelet-own-pods", "a kubelet updates only the status of its own node's pods", "likewise", []string{"kubelet/takes-all-pods"}, checkReporter},
		{"kubelet-valid-status", "the API server never refuses a pod's status from its kubelet as invalid", "a lookup for each such refusal", []string{"kubelet/misstates-qos"}, checkStatuses},
		{"pod-finished", "a pod that has succeeded or failed never runs again", "likewise", []string{"kubelet/revives-finished"}, checkFinished},
		{"pod-outcome", "a kubelet never changes its mind about whether a pod has succeeded", "likewise", nil, checkOutcome},
		{"container-restart-never", "a container with restart policy Never runs only once", "likewise", []string{"kubelet/restarts-never"}, checkRestarts},
		{"pod-removal", "a pod is removed only after its containers have terminated", "likewise, for each pod that goes", []string{"kubelet/removes-early"}, checkEnding},
		{"pod-grace-period", "a deleted pod disappears soon after its grace period", "a timer for each deletion", []string{"kubelet/misses-deletions"}, checkTermination},
		{"endpoint-readiness", "an endpoint is ready only if its pod is", "a map entry for each endpoint, a timer for each write and each pod that ceases to be ready", []string{"endpointslice/misses-unready"}, checkEndpoints},
		{"lease-holder", "a Lease changes its holder only if it has expired or was released", "a comparison for each renewal", []string{"leaderelection/ignores-holder"}, checkLeases},
		{"apiserver-leaderless-etcd", "an API server notices within 140 s that its member of etcd has no leader",
			"a look at each server every 2 s", nil, checkCaches},
		{"finalizers", "an object with finalizers is never removed", "a comparison for each object that goes", []string{"apiserver/ignores-finalizers"}, checkFinalizers},
		{"namespace-terminating", "no objects are created in a terminating namespace", "a lookup for each new object while there is such a namespace", []string{"apiserver/ignores-terminating"}, checkNamespaces},
		{"namespace-empty", "a namespace is removed only when it is empty", "a lookup in each kind for each namespace that goes", []string{"namespace/leaves-content"}, checkEmptied},
		{"node-pod-cidr", "each node has its own pod CIDR", "a map entry for each node", []string{"nodeipam/forgets-ranges"}, checkPodRanges},
		{"service-addresses", "Services never share cluster IPs, load-balancer addresses or node ports", "a map entry for each address and port", []string{"servicelb/forgets-addresses"}, checkServiceAddresses},
		{"volume-attachment", "a volume is attached to one node at a time", "a map entry for each attached volume", []string{"attachdetach/attaches-twice"}, checkAttachments},
		{"volume-detachment", "a volume is never detached from a healthy node that uses it", "a map entry for each node that uses volumes", nil, checkDetachments},
		{"volume-binding", "a volume is bound to one claim at most", "a map entry for each bound claim", []string{"persistentvolume/binds-twice"}, checkClaims},
		{"volume-release", "a volume is released only when its claim is gone", "a lookup for each volume that is released", []string{"persistentvolume/forgets-claims"}, checkReleases},
		{"device-allocation", "a device is allocated to one claim at a time", "a map entry for each allocated device", []string{"scheduler/forgets-devices"}, checkDevices},
		{"device-reservation", "a claim keeps its devices while a pod uses them", "a lookup for each claim that loses its devices", []string{"resourceclaim/releases-early"}, checkReservations},
		{"resource-quota", "admission never exceeds a resource quota", "a comparison for each change of a quota", []string{"apiserver/exceeds-quotas"}, checkQuotas},
	}
}
