package invariants

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// SchedulerJob is what JobOf returns for a scheduler.
const SchedulerJob = schedulerUser

const accountPrefix = "system:serviceaccount:kube-system:"

// judgedJobs are the users of the controllers about which there are checks.
var judgedJobs = []string{
	deploymentController, replicaSetController, jobController, cronJobController, disruptionController, garbageCollector,
	podGarbageCollector, quotaController, endpointController, statefulSetController, daemonSetController, nodeController, autoscaler,
	attacher, volumeBinder,
}

// JobOf returns the user of the component whose client has a name, or "" if no check is about that component. The name is the last part
// of the User-Agent in Kubernetes' programs: "scheduler", or the controller's service account with or without its namespace.
func JobOf(client string) string {
	if client == "scheduler" {
		return SchedulerJob
	}
	account := strings.TrimPrefix(client, accountPrefix)
	for _, user := range judgedJobs {
		if user[len(accountPrefix):] == account {
			return user
		}
	}
	return ""
}

// duty says that a component writes something for each new object of a resource, and which checks look only at its writes.
type duty struct {
	user     string
	resource *api.Resource
	// isWork, if not nil, selects the objects.
	isWork func(api.Object) bool
	checks []ID
}

func duties() []duty {
	return []duty{
		{replicaSetController, api.ReplicaSets, nil, []ID{"replicaset-size"}},
		{deploymentController, api.Deployments, nil, []ID{
			"rollout-max-surge", "rollout-max-unavailable", "rollout-history", "deployment-templates",
		}},
		{jobController, api.Jobs, nil, []ID{"job-parallelism"}},
		{autoscaler, api.HorizontalPodAutoscalers, nil, []ID{"autoscaler-growth"}},
		{statefulSetController, api.StatefulSets, nil, []ID{"statefulset-identity", "statefulset-order", "statefulset-revisions"}},
		{daemonSetController, api.DaemonSets, nil, []ID{"daemonset-one-per-node"}},
		{disruptionController, api.PodDisruptionBudgets, nil, []ID{"budget-status", "budget-disrupted-pods"}},
		{schedulerUser, api.Pods, needsNode, []ID{
			"scheduler-capacity", "scheduler-placement", "scheduler-deleted-nodes", "scheduler-bound-pods",
		}},
	}
}

// safetyOf lists the checks that look at what a controller writes. They have nothing to judge while it is switched off.
type safetyOf struct {
	controller, user string
	checks           []ID
}

func safetyChecks() []safetyOf {
	return []safetyOf{
		{"replicaset-controller", replicaSetController, []ID{"replicaset-size"}},
		{"deployment-controller", deploymentController, []ID{
			"rollout-max-surge", "rollout-max-unavailable", "rollout-history", "deployment-templates",
		}},
		{"job-controller", jobController, []ID{"job-parallelism"}},
		{"cronjob-controller", cronJobController, []ID{"cronjob-forbid"}},
		{"horizontal-pod-autoscaler-controller", autoscaler, []ID{"autoscaler-bounds", "autoscaler-growth"}},
		{"statefulset-controller", statefulSetController, []ID{"statefulset-identity", "statefulset-order", "statefulset-revisions"}},
		{"daemonset-controller", daemonSetController, []ID{"daemonset-one-per-node"}},
		{"disruption-controller", disruptionController, []ID{"budget-status", "budget-disrupted-pods"}},
		{"taint-eviction-controller", "", []ID{"taint-eviction"}}, // It shares its user with the next one.
		{"node-lifecycle-controller", nodeController, []ID{"node-lease-honored", "lost-node-pods-unready", "node-full-outage"}},
		{"pod-garbage-collector-controller", podGarbageCollector, []ID{"pod-gc-node"}},
		{"garbage-collector-controller", garbageCollector, []ID{"gc-owner-exists", "gc-orphans"}},
		{"persistentvolume-attach-detach-controller", attacher, []ID{"volume-detachment"}},
		{"persistentvolume-binder-controller", volumeBinder, []ID{"volume-release"}},
	}
}

// countSwitchedOff counts the check that is being started as paused while its controller is switched off.
func (c *Checker) countSwitchedOff(id ID, all []safetyOf) {
	for _, s := range all {
		if slices.Contains(s.checks, id) && !c.config.ControllerManager.Runs(s.controller) {
			c.pausedBy(c.switchedOff(s.controller, s.user))
		}
	}
}

func needsNode(o api.Object) bool {
	pod, _ := o.(*corev1.Pod)
	return pod != nil && pod.Spec.NodeName == "" && len(pod.Spec.SchedulingGates) == 0
}

// unseenJob is a duty that has had work since a time.
type unseenJob struct {
	duty
	since sim.Time
}

// dutyPatience is how long a component may take for its first write.
const dutyPatience = 30 * time.Second

// followJobs notes when a component gets its first work. Objects that the store begins with need none.
func (c *Checker) followJobs() {
	for _, d := range duties() {
		waits := false
		on(c, d.resource, func(old, o api.Object) {
			if old == nil && !waits && c.now > 0 && (d.isWork == nil || d.isWork(o)) {
				waits, c.unseenJobs = true, append(c.unseenJobs, unseenJob{d, c.now})
			}
		})
	}
}

// noteAuthor is called for each commit.
func (c *Checker) noteAuthor() {
	if c.author == nil || c.author.User == nil {
		return
	}
	if job := c.author.User.Job; job != "" && !c.author.User.Component { // A program of the control plane obeys the settings.
		c.seenJobs[job] = true
	}
	if len(c.unseenJobs) > 0 {
		c.unseenJobs = slices.DeleteFunc(c.unseenJobs, func(j unseenJob) bool { return c.by(j.user) })
	}
}

// neverSaw reports whether the component of a check has had work for a while, and none of the writes since was recognized as its own.
func (c *Checker) neverSaw(id ID) bool {
	return slices.ContainsFunc(c.unseenJobs, func(j unseenJob) bool {
		return slices.Contains(j.checks, id) && c.now.Sub(j.since) >= dutyPatience
	})
}
