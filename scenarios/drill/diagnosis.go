package drill

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/patches"
)

// root is equal for weaknesses that have one cause.
type root struct {
	kind CauseKind
	// subject is the place, object or field at fault, if causes of the kind have one.
	subject string
}

// diagnose returns the weaknesses that an outcome shows.
func diagnose(w *Workload, t *Trial, o *Outcome, blockers []Blocker) (all []weakness) {
	add := func(r root, harm Harm, code reports.Code) *weakness {
		warns := harm == HarmInterrupted || r.kind == CauseSingleReplica || r.kind == CauseEvictedTogether && w.budgetsUnknown && len(w.budgets) == 0
		all = append(all, weakness{workload: w, outcome: o, harm: harm, root: r, code: code, warns: warns})
		return &all[len(all)-1]
	}
	for _, b := range blockersOf(w, o, blockers) {
		r := root{CauseBudget, b.Budget}
		if b.Annotation != "" {
			r = root{CauseDoNotDisrupt, b.Annotation}
		}
		add(r, HarmBlocks, CodeDrainBlocked).blocker = &b
	}
	if harms := harmsOf(*o, w.Replicas); (!o.Recovered || o.WithoutRoom > 0) && !o.NotSimulated {
		add(whyLacking(w, t, o), harms[len(harms)-1], CodeNotRecovered)
	}
	switch {
	case o.Blocked, t.Kind == WebhookLoss, w.isPassive(): // The trial itself has deleted the pods.
	case w.belongsToNodes() && w.Replicas == 1 && o.Dependency == "": // Its node has one pod however many nodes there are.
	case o.MajorityLost && (o.Lowest > 0 || w.Replicas < w.quorum.Replicas):
		add(root{CauseMajority, w.quorum.Name}, HarmDegraded, CodeMajorityLost).lost = w.quorum.servingOn(t.Lost)
	case o.Lowest == 0 && (w.Replicas > 1 || o.Dependency == ""):
		add(whyDown(w, t, o), HarmOutage, CodeAllReplicasLost)
	case o.Lowest == 0:
		add(root{CauseDependency, w.Name}, HarmOutage, CodeDependencyDown)
	case !t.Kind.loses() && !patches.IsOfPlatform(w.object):
		for _, kind := range []CauseKind{CauseLostRequests, CauseSlowBalancer, CauseEarlyReady, CauseOpenRequests} {
			if o.avoidable.by(kind) > 0 {
				add(root{kind: kind}, HarmInterrupted, CodeRequestsLost)
			}
		}
		if o.avoidable.Errors > 0 {
			add(root{CauseErrorAnswers, fmt.Sprint(o.avoidable.Status)}, HarmInterrupted, CodeRequestsLost)
		}
	}
	return all
}

// by returns the requests that a kind of cause has lost.
func (a avoidable) by(kind CauseKind) int {
	switch kind {
	case CauseLostRequests:
		return a.Refused
	case CauseSlowBalancer:
		return a.Misrouted
	case CauseEarlyReady:
		return a.Early
	case CauseOpenRequests:
		return a.Unfinished
	case CauseErrorAnswers:
		return a.Errors
	}
	return 0
}

// blockersOf returns the blockers that count against a workload.
func blockersOf(w *Workload, o *Outcome, all []Blocker) []Blocker {
	if o.Blocked && len(all) == 0 { // Parts of release f030d107 name none for a drain.
		all = []Blocker{{Workload: w.Name, Budget: "of " + w.Name, Reason: "it allows no eviction"}}
	}
	return slices.DeleteFunc(slices.Clone(all), func(b Blocker) bool { return !o.Blocked || b.Workload != w.Name || b.Unhealthy })
}

// whyLacking returns the root of replicas that found no room or did not come back, or of a roll-out that did not finish.
func whyLacking(w *Workload, t *Trial, o *Outcome) root {
	switch by := o.obstacle; {
	case t.Kind == RollOut && o.Target == w.Name:
		return root{CauseRollOutBlocked, cmp.Or(by.Quota, by.Webhook, by.Field, w.Name)}
	case w.isBarePod():
		return root{kind: CauseBarePod}
	}
	return rootOfObstacle(w, t, o)
}

// rootOfObstacle maps what a run has recorded to the kinds of causes. The first row that applies decides. Without one, the root says
// only what was seen.
func rootOfObstacle(w *Workload, t *Trial, o *Outcome) root {
	by := o.obstacle
	for _, row := range []struct {
		applies bool
		root    root
	}{
		{by.Webhook != "", root{CauseLockOut, by.Webhook}},
		{by.Autoscaler != "", root{CauseAutoscaler, by.Autoscaler}},
		{by.Quota != "", root{CauseQuota, api.Key(w.ref.Namespace, by.Quota)}},
		{by.Claim != "" && !o.Recovered, root{kind: CauseLocalVolume}},
		{by.NoNode && w.pinnedBy() != "", root{CausePinned, w.pinnedBy()}},
		{by.NoNode || by.Field == decision.RequestsField, root{kind: CauseNoRoom}},
		{by.ControlPlane, root{CauseStuck, "control plane"}},
		{by.Terminating || t.Total, root{CauseStuck, "lost nodes"}},
	} {
		if row.applies {
			return row.root
		}
	}
	return root{CauseStuck, w.Name}
}

// whyDown returns the root of an outage.
func whyDown(w *Workload, t *Trial, o *Outcome) root {
	switch {
	case w.Replicas == 1:
		return root{kind: CauseSingleReplica}
	case t.Kind == RollOut && o.Target == w.Name:
		return root{kind: CauseRollOutTakesAll}
	case t.Kind.evicts():
		return root{kind: CauseEvictedTogether}
	case t.Kind == RollOut, len(t.Lost) > 0 && w.servingOn(t.Lost) < w.Replicas: // The trial has spared some replicas.
		return o.collateral.root()
	}
	return root{CauseTogether, placeOf(t.Kind) + " " + t.Target}
}

// wholeLoss puts a weakness down to the only node, the only zone or a pool of spot instances, if the trial has taken that away.
func wholeLoss(t *Trial, spot bool, w weakness) (weakness, bool) {
	lacksNodes := w.kind == CauseNoRoom || w.kind == CausePinned || w.kind == CauseStuck && w.outcome.WithoutRoom > 0
	switch {
	case w.warns: // It also lacks replicas, unless it has found another node.
		return w, false
	case spot && (t.Total || w.kind == CauseTogether || lacksNodes):
		w.root = root{CauseSpotPool, t.Target}
	case t.Total && t.Kind == NodeLoss:
		w.root, w.code = root{CauseSingleNode, t.Target}, CodeSingleNode
	case t.Total && t.Kind == ZoneLoss:
		w.root, w.code = root{CauseSingleZone, t.Target}, CodeSingleZone
	default:
		return w, false
	}
	return w, true
}
