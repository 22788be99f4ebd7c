package drill

import (
	"fmt"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports/units"
)

// someOf names the first of some workloads.
func someOf(names []string) string {
	if len(names) <= 2 {
		return strings.Join(names, " and ")
	}
	return fmt.Sprintf("%s and %d more", names[0], len(names)-1)
}

// causeSentences has Cause.Text for the kinds that need only the workloads (%[1]s) and the subject (%[2]s).
var causeSentences = map[CauseKind]string{
	CauseSingleNode:      "%[2]s is the only node for workloads",
	CauseSingleZone:      "all nodes for workloads are in the zone %[2]s",
	CauseSpotPool:        "the spot instances of the pool %[2]s can be reclaimed together, and are needed by %[1]s",
	CauseAutoscaler:      "the autoscaler %[2]s cannot add the node that its own pod needs",
	CauseNoRoom:          "the remaining nodes have too little room for %[1]s",
	CauseQuota:           "the ResourceQuota %[2]s has no room to replace a lost pod of %[1]s",
	CauseLocalVolume:     "only the lost machines can reach the volumes of %[1]s",
	CausePinned:          "only the lost machines satisfy the %[2]s of %[1]s",
	CauseNeedsRepair:     "lost replicas of %[1]s are no longer replaced on other nodes",
	CauseBarePod:         "no controller creates %[1]s again",
	CauseStuck:           "lost replicas of %[1]s are not replaced by ones that serve",
	CauseLockOut:         "the webhook %[2]s can lock the cluster out: while its pods are lost, it refuses replacements",
	CauseDoNotDisrupt:    "the annotation %[2]s forbids the eviction of %[1]s",
	CauseEvictedTogether: "no PodDisruptionBudget keeps drains from evicting the last ready replica of %[1]s",
	CauseRollOutTakesAll: "the update strategy of %[1]s stops all old pods before a new one serves",
	CauseSingleReplica:   "there is only one serving replica of %[1]s",
	CauseLostRequests:    "pods of %[1]s lose requests if they stop listening at SIGTERM",
	CauseSlowBalancer:    "pods of %[1]s end before the load balancer notices (externalTrafficPolicy: Local)",
	CauseEarlyReady:      "pods of %[1]s lose requests if they count as ready before they listen",
	CauseOpenRequests:    "the program of %[1]s ends before it has answered its open requests",
	CauseErrorAnswers:    "the program of %[1]s answers with HTTP %[2]s while its pod counts as ready",
}

// describeCause returns Cause.Text.
func describeCause(c *Cause) string {
	if c.isCollateral() {
		return describeCollateral(c)
	}
	first, names := &c.weaknesses[0], someOf(c.Workloads)
	w, o := first.workload, first.outcome
	switch c.kind {
	case CauseTogether:
		return fmt.Sprintf("all replicas of %s run %s", names, inPlaceOf(o))
	case CauseMajority:
		return fmt.Sprintf("%d of %d replicas of %s run %s, and a majority of %d is assumed to be needed", first.lost, w.quorum.members(), names, inPlaceOf(o), w.quorum.majority())
	case CauseDependency:
		return fmt.Sprintf("%s has only one pod, of %s", o.Dependency, names)
	case CauseBudget:
		return fmt.Sprintf("the PodDisruptionBudget %s blocks drains: %s", c.subject, first.blocker.Reason)
	case CauseRollOutBlocked:
		return fmt.Sprintf("new pods of %s cannot start%s", names, o.obstacle.besideOldPods())
	}
	return fmt.Sprintf(causeSentences[c.kind], names, c.subject)
}

func inPlaceOf(o *Outcome) string {
	if place := placeOf(trialKinds[o.Trial]); place != "node" {
		return "in the " + place + " " + o.Target
	}
	return "on the node " + o.Target
}

// besideOldPods continues a sentence about new pods that cannot start.
func (by obstacle) besideOldPods() string {
	why := map[string]string{
		decision.RequestsField: "no node has room", "affinity": "their affinity rules leave no spare node",
		"containers[0].ports":       "their hostPort is taken on every node",
		"topologySpreadConstraints": "their spread constraints leave no spare node", "volumes": "their volume is not available",
	}[by.Field]
	if by.Quota != "" {
		why = "the ResourceQuota " + by.Quota + " is used up"
	}
	if why == "" {
		return ""
	}
	return " while the old ones run: " + why
}

// eventOf names a trial without its target.
func eventOf(o *Outcome) string {
	if o.Trial == rollOut {
		return "a roll-out"
	}
	return "the " + o.Trial
}

func clock(seconds float64) string {
	return units.ShortClock(max(time.Duration(seconds*float64(time.Second)).Round(time.Second), time.Second))
}

// effectOf says what the trial of a weakness does to its workload, which it calls name.
func effectOf(w *weakness, name string) string {
	o, replicas, event := w.outcome, w.workload.Replicas, eventOf(w.outcome)
	lasts := "for " + clock(o.RecoverySeconds)
	switch {
	case w.harm == HarmOutage && o.DownSeconds > 0 && o.Missing < replicas:
		lasts = "for " + clock(o.DownSeconds)
	case o.Never:
		lasts = "for good"
	case !o.Recovered:
		lasts = "for more than " + clock(o.watched.Seconds())
	case o.AfterRepair:
		lasts = "until the repair (" + clock(o.RecoverySeconds) + ")"
	}
	switch {
	case w.code == CodeDrainBlocked:
		return name + " blocks " + event
	case w.harm == HarmBlocks:
		return "a roll-out of " + name + " never finishes"
	case w.harm == HarmInterrupted && o.avoidable.Unfinished+o.avoidable.Errors > 0 && o.avoidable.by(w.kind) < o.LostRequests:
		all, own := units.Count(o.LostRequests, "request"), units.Grouped(int64(o.avoidable.by(w.kind)))
		return fmt.Sprintf("%s loses %s for %s, %s of them through this defect", event, all, name, own)
	case w.harm == HarmInterrupted:
		return fmt.Sprintf("%s loses %s for %s", event, units.Count(o.avoidable.by(w.kind), "request"), name)
	case w.kind == CauseMajority:
		return fmt.Sprintf("%s leaves %s without a majority %s", event, name, lasts)
	case w.harm != HarmOutage && o.lacking() < replicas:
		return fmt.Sprintf("%s leaves %s with %d of %d replicas %s", event, name, max(replicas-max(o.lacking(), 1), o.Lowest), replicas, lasts)
	case o.Dependency != "" && name == w.workload.Name:
		name += " (" + o.Dependency + ")"
	}
	return fmt.Sprintf("%s takes %s down %s", event, name, lasts)
}

// figureOf returns the figure of an outcome that a kind of cause is about.
func figureOf(kind CauseKind, o *Outcome, replicas int) string {
	switch {
	case kind == CauseLostRequests, kind == CauseSlowBalancer, kind == CauseEarlyReady, kind == CauseOpenRequests,
		kind == CauseErrorAnswers:
		text := units.Count(o.avoidable.by(kind), "request") + " lost"
		if o.avoidable.by(kind) < o.LostRequests {
			text += " for this reason"
		}
		return text
	case o.Blocked:
		return "blocked"
	case !o.Recovered && o.Trial == rollOut:
		return "never finishes"
	case !o.Recovered && kind == CauseLockOut:
		return "never recovers"
	case o.Lowest == 0 && o.Recovered:
		return "down for " + clock(o.DownSeconds)
	}
	return fmt.Sprintf("%d of %d serving at worst", o.Lowest, replicas)
}
