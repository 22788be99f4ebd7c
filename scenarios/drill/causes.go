package drill

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
)

// Cause is one reason for harm, with all that it leads to in the trials.
type Cause struct {
	// ID is the subject of the reports.RootCause of its finding.
	ID   string    `json:"id"`
	Kind CauseKind `json:"kind"`
	// Text says what is wrong, Effect what its first trial does, and Reason what the cluster reports about that.
	Text   string `json:"text"`
	Effect string `json:"effect"`
	Reason string `json:"reason,omitempty"`
	// Workloads are those that have the weakness or suffer from it, the worst first. Dependents need one of them.
	Workloads  []string    `json:"workloads"`
	Dependents []string    `json:"dependents,omitempty"`
	Trials     []TrialKind `json:"trials"`
	// SeenIn has the trials in words, and Effects the worst effect on each workload in each kind of trial.
	SeenIn  string   `json:"seenIn,omitempty"`
	Effects []string `json:"effects,omitempty"`
	// Before is the outcome of the first trial in the drill that this one is compared with.
	Before string `json:"before,omitempty"`
	// Acceptance says which entry of Options.Accept accepts it, or falls short.
	Acceptance string `json:"acceptance,omitempty"`
	// Warning and Accepted say why it does not fail the drill.
	Warning  bool `json:"warning,omitempty"`
	Accepted bool `json:"accepted,omitempty"`
	// Fixes have helped in trials. NoFix says why there is none for some workloads.
	Fixes []Fix  `json:"fixes,omitempty"`
	NoFix string `json:"noFix,omitempty"`
	// Advice is what no patch can do. It was not tried.
	Advice string `json:"advice,omitempty"`

	root
	// weaknesses begin with the one that the texts describe.
	weaknesses []weakness
	weight     float64
	// tried are the workloads for which a change was tried, with any result.
	tried []*Workload
	// measured is nil unless there are Fixes.
	measured *measuredFix
}

// CauseKind says what is wrong.
type CauseKind string

// Values of CauseKind.
const (
	CauseSingleNode      CauseKind = "single-node"
	CauseSingleZone      CauseKind = "single-zone"
	CauseSpotPool        CauseKind = "spot-pool"          // workloads depend on one pool of spot instances
	CauseTogether        CauseKind = "together"           // all replicas are on one node or in one zone
	CauseMajority        CauseKind = "majority"           // so is a majority that the workload needs
	CauseDependency      CauseKind = "dependency"         // other workloads need a single pod
	CauseLockOut         CauseKind = "lock-out"           // a webhook refuses replacements
	CauseAutoscaler      CauseKind = "autoscaler"         // the autoscaler needs a node that only it could add
	CauseNoRoom          CauseKind = "no-room"            // the remaining nodes are too full
	CauseQuota           CauseKind = "quota"              // a ResourceQuota refuses replacements
	CauseLocalVolume     CauseKind = "local-volume"       // no remaining node reaches a volume
	CausePinned          CauseKind = "pinned"             // no remaining node satisfies the pods' rules
	CauseBarePod         CauseKind = "bare-pod"           // a pod has no owner
	CauseStuck           CauseKind = "stuck"              // replicas stop or do not come back for another reason
	CauseNeedsRepair     CauseKind = "needs-repair"       // a change makes replicas wait for their machine
	CauseBudget          CauseKind = "budget"             // a PodDisruptionBudget blocks drains
	CauseDoNotDisrupt    CauseKind = "do-not-disrupt"     // an annotation does
	CauseEvictedTogether CauseKind = "evicted-together"   // drains evict the last replica
	CauseRollOutBlocked  CauseKind = "roll-out-blocked"   // a roll-out never finishes
	CauseRollOutTakesAll CauseKind = "roll-out-takes-all" // a roll-out stops the last replica
	CauseSingleReplica   CauseKind = "single-replica"
	CauseLostRequests    CauseKind = "lost-requests" // pods stop listening while they still get requests
	CauseSlowBalancer    CauseKind = "slow-balancer" // pods end before a load balancer notices
	CauseEarlyReady      CauseKind = "early-ready"   // pods get requests before they listen
	CauseOpenRequests    CauseKind = "open-requests" // built programs end before they have answered
	CauseErrorAnswers    CauseKind = "error-answers" // built programs answer with errors while they count as ready
)

// explainedBy returns the kinds of causes of which a weakness is only a consequence, if the same workload has one of them.
func (w *weakness) explainedBy() []CauseKind {
	lasting := []CauseKind{CauseSingleNode, CauseBarePod, CausePinned, CauseLocalVolume, CauseAutoscaler, CauseLockOut, CauseStuck}
	if trialKinds[w.outcome.Trial] == RollOut && (w.kind == CauseDependency || w.kind == CauseSingleReplica) {
		// A roll-out loses no node, so more or other nodes do not help.
		return slices.DeleteFunc([]CauseKind{CauseDependency, CauseLockOut}, func(kind CauseKind) bool { return kind == w.kind })
	}
	switch w.kind {
	case CauseSingleZone, CauseSpotPool, CauseDependency:
		return []CauseKind{CauseSingleNode}
	case CauseSingleReplica:
		return append(lasting, CauseDependency)
	case CauseTogether:
		return []CauseKind{CausePinned, CauseTogether}
	case CauseMajority:
		return []CauseKind{CauseTogether}
	case CauseNeedsRepair:
		return append(lasting, CauseTogether, CauseMajority)
	case CauseEvictedTogether:
		return append(lasting, CauseTogether)
	case CauseNoRoom:
		return []CauseKind{CauseAutoscaler, CausePinned}
	case CauseStuck:
		if !w.isCollateral() {
			return lasting
		}
	case CauseRollOutBlocked:
		if w.outcome.obstacle.Field == "" && w.outcome.obstacle.Quota == "" {
			return []CauseKind{CauseStuck, CauseLockOut}
		}
	case CauseBudget:
		if !w.blocker.Permanent {
			return append(lasting, CauseNoRoom, CauseQuota)
		}
	}
	return nil
}

// rootAmong follows explainedBy through the weaknesses of one workload. What fails is never hidden behind what does not.
func (w *weakness) rootAmong(own []*weakness) *weakness {
	for _, kind := range w.explainedBy() {
		i := slices.IndexFunc(own, func(other *weakness) bool {
			return other.kind == kind && !other.isCollateral() && other.excused == w.excused && (w.warns || !other.warns)
		})
		if i >= 0 && own[i] != w {
			return own[i].rootAmong(own)
		}
	}
	return w
}

// forGood is the time that stands for harm without an end when causes are ranked.
const forGood = 24 * time.Hour

// weight is the share of a workload that is down times the seconds, for itself and for each workload that needs it.
func (w *weakness) weight() float64 {
	o, replicas := w.outcome, float64(max(w.workload.Replicas, 1))
	seconds := o.RecoverySeconds
	if !o.Recovered && w.code == CodeNotRecovered {
		seconds = forGood.Seconds()
	}
	switch {
	case w.harm == HarmBlocks:
		return 1
	case w.harm == HarmInterrupted:
		return float64(o.avoidable.by(w.kind)) / clients.Rate
	case w.harm == HarmOutage:
		seconds = cmp.Or(o.DownSeconds, seconds)
	case w.kind != CauseMajority:
		seconds = seconds * float64(max(o.lacking(), 1)) / replicas
	}
	return float64(seconds * float64(1+len(w.dependents())))
}

// dependents names the workloads that have lost a dependency.
func (w *weakness) dependents() (names []string) {
	for _, dependency := range w.workload.provides {
		for _, ref := range dependency.Dependents {
			if w.outcome.Dependency != "" && w.harm.includes(HarmOutage) {
				names = append(names, nameOf(ref))
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// compareWeaknesses puts the most ordinary kind of trial first, and then the greatest harm. For lost requests only their number counts.
func compareWeaknesses(a, b weakness) int {
	order := func(w weakness) int {
		if w.harm == HarmInterrupted {
			return len(trialOrder)
		}
		return slices.Index(trialOrder, w.outcome.Trial)
	}
	return cmp.Or(order(a)-order(b), cmp.Compare(b.weight(), a.weight()))
}

// groupByCause returns the causes of weaknesses: those that fail, the warnings, and the accepted ones, each by their weight.
func groupByCause(all []weakness) (causes []*Cause) {
	all = slices.SortedStableFunc(slices.Values(all), compareWeaknesses)
	own := map[*Workload][]*weakness{}
	for i := range all {
		own[all[i].workload] = append(own[all[i].workload], &all[i])
	}
	for i := range all {
		first := all[i].rootAmong(own[all[i].workload])
		at := slices.IndexFunc(causes, func(c *Cause) bool {
			return c.root == first.root && c.Warning == first.warns && c.Accepted == first.excused
		})
		if at < 0 {
			at, causes = len(causes), append(causes, &Cause{Kind: first.kind, root: first.root, Warning: first.warns, Accepted: first.excused})
		}
		causes[at].weaknesses = append(causes[at].weaknesses, all[i])
	}
	for _, c := range causes {
		c.sumUp()
	}
	slices.SortStableFunc(causes, func(a, b *Cause) int {
		return cmp.Or(compareBools(a.Accepted, b.Accepted), compareBools(a.Warning, b.Warning), cmp.Compare(b.weight, a.weight))
	})
	return causes
}

// sumUp sets what follows from the weaknesses.
func (c *Cause) sumUp() {
	slices.SortStableFunc(c.weaknesses, func(a, b weakness) int { return compareBools(b.root == c.root, a.root == c.root) })
	worst := map[string]float64{}
	for _, w := range c.weaknesses {
		c.Workloads, c.Trials = appendNew(c.Workloads, w.workload.Name), appendNew(c.Trials, trialKinds[w.outcome.Trial])
		c.Dependents, worst[w.workload.Name] = appendNew(c.Dependents, w.dependents()...), max(worst[w.workload.Name], w.weight())
	}
	for _, name := range c.Workloads {
		c.weight += worst[name]
	}
	first := &c.weaknesses[0]
	c.ID, c.Text, c.Effect = strings.TrimSpace(string(c.kind)+" "+c.subject), describeCause(c), effectOf(first, first.workload.Name)
	c.SeenIn, c.Effects, c.Before, c.Acceptance = seenIn(c), detailsOf(c), first.outcome.beforeInWords(), first.verdict
	if first.code == CodeNotRecovered || first.outcome.obstacle.ControlPlane {
		c.Reason = first.outcome.Reason
	} else if first.isCollateral() || first.kind == CauseNoRoom {
		c.Reason = first.outcome.collateral.Text
	}
}

func appendNew[T comparable](list []T, items ...T) []T {
	for _, item := range items {
		if !slices.Contains(list, item) {
			list = append(list, item)
		}
	}
	return list
}
