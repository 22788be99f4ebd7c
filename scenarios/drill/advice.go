package drill

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/scenarios/causes/patches"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
)

const boundsHint = "(--set pool.NAME.autoscaling=MIN:MAX gives its bounds)"

// standingAdvice has Cause.Advice for the kinds for which it is always the same.
var standingAdvice = map[CauseKind]string{
	CauseSingleNode:   "add a node",
	CauseSingleZone:   "add nodes in other zones",
	CauseSpotPool:     "let some replicas run in another pool that has room for all",
	CauseAutoscaler:   "run the autoscaler on nodes that it does not manage",
	CauseNoRoom:       "add nodes on which these pods can run, or let a node autoscaler do so " + boundsHint,
	CauseQuota:        "raise the quota by the pods of one node",
	CauseLocalVolume:  "move the data to a volume that other machines can attach, or accept that it has to be restored",
	CausePinned:       "select nodes by a label that other nodes and replacements have too",
	CauseBarePod:      "if it has to keep running, make it a Deployment or a StatefulSet",
	CauseDoNotDisrupt: "if the pods may be interrupted, give the NodePool a terminationGracePeriod",
	CauseEarlyReady:   "add a readinessProbe",
	CauseErrorAnswers: "let a readinessProbe fail for as long as the program cannot serve",
	CauseOpenRequests: "finish them after SIGTERM, as http.Server.Shutdown does, within terminationGracePeriodSeconds",
}

// adviceFor returns Cause.Advice. It asks for more replicas only of programs that are known to keep no state.
// It leaves out what a trial has tested, and what the objects do already.
func adviceFor(c *Cause, autoscaled bool) string {
	first := &c.weaknesses[0]
	w, trial := first.workload, trialKinds[first.outcome.Trial]
	switch c.kind {
	case CauseTogether, CauseMajority:
		return whatHolds(c, w, trial)
	case CauseDependency:
		switch kind := w.provides[0].Kind; {
		case w.Wanted > 1: // It asks for a second pod, which was not ready.
		case kind == clients.DNS:
			return "run a second pod on another node; a DNS server keeps no state"
		case kind != clients.VolumeServer && !w.mayKeepState():
			return "if its manual allows that, run a second pod on another node"
		}
	case CauseNoRoom:
		if autoscaled {
			return "add nodes on which these pods can run, or allow the node autoscaler more of them " + boundsHint
		}
	case CauseBudget:
		if w.Replicas == 1 && len(w.budgets) == 1 {
			return "the budget protects the only replica: move that pod by hand before each drain, " +
				"or allow its eviction and accept the outage"
		} else if w.Replicas == 2 && w.hasMembers() && len(w.budgets) == 1 && first.blocker.Permanent {
			return "set maxUnavailable: 1 only if one of the two members can serve alone"
		}
	case CauseRollOutBlocked:
		if w.singleNode != "" && first.outcome.obstacle.Field == "volumes" && len(c.Fixes) == 0 {
			return "only one node can use the volume " + w.singleNode + ": give each pod its own, or use one with ReadWriteMany"
		}
	case CauseEarlyReady:
		if !mayNeedProbe(c) {
			return ""
		}
	case CauseEvictedTogether:
		if w.budgetsUnknown {
			return "dump the budgets too, since this dump may lack them"
		}
	}
	return standingAdvice[c.kind]
}

// whatHolds is the advice for replicas that no spread constraint can separate.
func whatHolds(c *Cause, w *Workload, trial TrialKind) string {
	place, pin := placeOf(trial), w.pinnedBy()
	switch {
	case trial == PoolLoss:
		return "keep a majority off the spot instances"
	case pin == "nodeName" || pin != "" && (w.reach[trial] < 2 || c.kind == CauseMajority && !w.canKeepMajority(w.reach[trial])):
		return fmt.Sprintf("the %s of %s admits too few %ss: loosen it, or add nodes that satisfy it", pin, w.Name, place)
	case patches.IsManaged(w.object):
		return spreadByOperator(w.pods[0], trial)
	case patches.StaysTogether(w.object, topologyKeyOf(trial)):
		return fmt.Sprintf("the pods' affinity to each other keeps them in one %s: widen its topologyKey, or accept the outage", place)
	case len(c.Fixes) > 0 || c.NoFix == "" && w.hostData() == "":
		return ""
	case w.singleNode != "":
		return "only one node can use the volume " + w.singleNode + ": use one with ReadWriteMany"
	case heldBack(w.object) != "":
		return fmt.Sprintf("spread the pods over %ss, and replace them by hand, since %s", place, heldBack(w.object))
	case w.hostData() != "" || len(claimsOf(w.pods[0])) > 0:
		return "the pods cannot take their data along: move that of a replica to another " + place
	}
	return ""
}

// mayNeedProbe reports whether a cause has a workload that lacks a readiness probe, and for which none was tried.
func mayNeedProbe(c *Cause) bool {
	lacksProbe := func(container corev1.Container) bool { return container.ReadinessProbe == nil }
	return slices.ContainsFunc(c.weaknesses, func(w weakness) bool {
		return !slices.Contains(c.tried, w.workload) && slices.ContainsFunc(w.workload.pods[0].Spec.Containers, lacksProbe)
	})
}

// topologyKeyOf returns the label of what a trial takes away.
func topologyKeyOf(trial TrialKind) string {
	if trial == ZoneLoss {
		return corev1.LabelTopologyZone
	}
	return corev1.LabelHostname
}

// spreadByOperator is the advice for the pods of an operator that one trial takes together.
func spreadByOperator(pod *corev1.Pod, trial TrialKind) string {
	key := topologyKeyOf(trial)
	action := "spread the pods"
	for _, c := range pod.Spec.TopologySpreadConstraints {
		switch {
		case c.TopologyKey != key:
		case c.WhenUnsatisfiable == corev1.DoNotSchedule && c.MaxSkew == 1:
			return ""
		default:
			action = "require an even spread (DoNotSchedule, maxSkew 1)"
		}
	}
	return fmt.Sprintf("%s over %ss in the settings of their operator", action, placeOf(trial))
}
