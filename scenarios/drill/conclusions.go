package drill

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// conclude sums up the trials.
func (d *drill) conclude() {
	r := d.result
	victims := map[string][]*Victim{}
	for _, t := range d.cluster.Trials {
		for i := range t.Victims {
			victims[t.Victims[i].Workload] = append(victims[t.Victims[i].Workload], &t.Victims[i])
		}
	}
	r.Workloads = []*Workload{}
	for _, w := range d.inventory.workloads {
		if !w.isPassive() && d.options.scope.Has(w.ref) || len(victims[w.Name]) > 0 {
			w.sumUp(d.cluster.Trials, victims[w.Name])
			w.lostBefore = d.baseline.lostBeforeScaleDown(w)
			r.Workloads = append(r.Workloads, w)
		}
	}
	slices.SortStableFunc(r.Workloads, func(a, b *Workload) int {
		return cmp.Or(compareBools(b.fails(), a.fails()), compareHarms(b.Harm, a.Harm), cmp.Compare(b.longestOutage(), a.longestOutage()),
			countHarm(victims[b.Name], b.Harm)-countHarm(victims[a.Name], a.Harm), b.Replicas-a.Replicas, strings.Compare(a.Name, b.Name))
	})
	for _, c := range r.Causes {
		d.report(c)
	}
	slices.SortStableFunc(d.tally.Findings, func(a, b *reports.Tallied) int { return r.rank(a) - r.rank(b) })
	d.findSinglePoints()
	if d.cluster.Compared && d.isImported() {
		r.keepWorse()
	}
	d.noteConclusions()
	if d.isComplete() {
		d.noteUnused()
	}
}

func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

func countHarm(victims []*Victim, harm Harm) (n int) {
	for _, v := range victims {
		if v.Harm == harm && !v.Outcome.Unavoidable {
			n++
		}
	}
	return n
}

// compareVictims is positive if a is the one to show: what fails the drill, or else the worse outcome.
func compareVictims(a, b *Victim) int {
	x, y := &a.Outcome, &b.Outcome
	return cmp.Or(compareBools(x.fails, y.fails), compareBools(x.Worse, y.Worse), compareBools(y.Unavoidable, x.Unavoidable), compareBools(x.Blocked, y.Blocked),
		compareHarms(a.Harm, b.Harm), y.Lowest-x.Lowest, x.lacking()-y.lacking(), cmp.Compare(x.RecoverySeconds, y.RecoverySeconds), x.LostRequests-y.LostRequests)
}

func (w *Workload) fails() bool {
	return slices.ContainsFunc(w.Outcomes, func(o Outcome) bool { return o.fails && !o.Unavoidable })
}

// longestOutage is in whole seconds, and leaves out what is Unavoidable.
func (w *Workload) longestOutage() (seconds int) {
	for _, o := range w.Outcomes {
		if !o.Unavoidable {
			seconds = max(seconds, int(o.DownSeconds))
		}
	}
	return seconds
}

func (w *Workload) isWorse() bool {
	return slices.ContainsFunc(w.Outcomes, func(o Outcome) bool { return o.Worse })
}

// sumUp sets the worst outcome of each kind of trial, and the harm.
func (w *Workload) sumUp(trials []Trial, victims []*Victim) {
	w.Harm = HarmNone
	for _, kind := range trialOrder {
		worst := Outcome{Trial: kind, Lowest: w.Replicas, Recovered: true}
		own := slices.DeleteFunc(slices.Clone(victims), func(v *Victim) bool { return v.Outcome.Trial != kind })
		if len(own) > 0 {
			worst = slices.MaxFunc(own, compareVictims).Outcome
		}
		for _, v := range own {
			worst.LostRequests = max(worst.LostRequests, v.Outcome.LostRequests)
		}
		if kind != rollOut && kind != webhookLoss && !w.belongsToNodes() && (!w.isPassive() || len(own) > 0) {
			worst.Trials = 0
			for _, t := range trials {
				if t.Name == kind {
					worst.Target, worst.Trials, worst.Covered = cmp.Or(worst.Target, t.Target), worst.Trials+1, worst.Covered+1+len(t.Equivalent)
				}
			}
		}
		if worst.Covered = max(worst.Covered, worst.Trials); worst.Trials > 0 {
			w.Outcomes = append(w.Outcomes, worst)
		}
	}
	for _, v := range victims {
		if !v.Outcome.Unavoidable && compareHarms(v.Harm, w.Harm) > 0 {
			w.Harm = v.Harm
		}
	}
}

// suggest adds an entry that would accept a weakness.
func (d *drill) suggest(w weakness) {
	all := &d.result.toAccept
	entry := acceptance{Workload: w.workload.Name, Trial: w.trialKind(), Harm: w.harm}
	if isTotal(w.code) {
		entry.Workload, entry.Harm = "*", HarmDown
	} else if w.harm == HarmDegraded {
		entry.Lowest = w.outcome.Lowest
	}
	covered := slices.ContainsFunc(*all, func(a acceptance) bool { return a.concerns(&w) && a.covers(&w, true) })
	if !w.excused && !covered {
		*all = append(*all, entry)
	}
}

func (d *drill) findSinglePoints() {
	c := d.cluster
	for _, t := range c.Trials {
		if !t.Kind.loses() {
			continue
		}
		p := SinglePoint{Kind: t.Kind, Target: t.Target, Workloads: []string{}, Total: t.Total, ControlPlaneDown: t.ControlPlaneDown && !c.Compared}
		for _, v := range t.Victims {
			if v.Outcome.Lowest > 0 || c.Compared && !v.Outcome.Worse {
				continue
			}
			if g := d.inventory.workloads[d.inventory.index[v.Workload]].gate; g.webhook != "" {
				p.Webhooks = append(p.Webhooks, g.webhook)
			}
			if p.Workloads = append(p.Workloads, v.Workload); v.Outcome.Missing == v.Replicas {
				p.Lasting = append(p.Lasting, v.Workload)
			}
		}
		p.Total = p.Total && !slices.ContainsFunc(d.result.Workloads, func(w *Workload) bool { return !w.belongsToNodes() && !slices.Contains(p.Workloads, w.Name) })
		if len(p.Workloads) > 0 || p.ControlPlaneDown {
			c.SinglePoints = append(c.SinglePoints, p)
		}
	}
	slices.SortStableFunc(c.SinglePoints, func(a, b SinglePoint) int {
		return cmp.Or(compareBools(a.Kind == PoolLoss, b.Kind == PoolLoss), compareBools(b.Total || b.ControlPlaneDown || len(b.Webhooks) > 0, a.Total || a.ControlPlaneDown || len(a.Webhooks) > 0),
			len(b.Lasting)-len(a.Lasting), len(b.Workloads)-len(a.Workloads))
	})
}

// keepWorse removes the volumes and the budgets of workloads that are no worse off than in the baseline.
func (r *Result) keepWorse() {
	worse, blocks := map[string]bool{}, map[string]bool{}
	for _, w := range r.Workloads {
		for _, o := range w.Outcomes {
			worse[w.Name], blocks[w.Name] = worse[w.Name] || o.Worse, blocks[w.Name] || o.Worse && o.Blocked
		}
	}
	r.Cluster.TiedVolumes = slices.DeleteFunc(r.Cluster.TiedVolumes, func(v TiedVolume) bool { return !worse[v.Workload] })
	r.Cluster.Blockers = slices.DeleteFunc(r.Cluster.Blockers, func(b Blocker) bool { return !blocks[b.Workload] })
}

// noteConclusions repeats the lists of Result.Cluster as notes, which all formats show.
func (d *drill) noteConclusions() {
	r, c := d.result, d.cluster
	add := func(code reports.Code, subject, text string, objects ...reports.Ref) {
		r.Notes = append(r.Notes, reports.Note{Kind: reports.Remark, Code: code, Subject: subject, Message: text, Objects: objects})
	}
	if !d.isImported() { // The lists would be about invented nodes.
		c = &Cluster{Compared: c.Compared}
	}
	for _, p := range c.SinglePoints {
		add(CodeSinglePoint, p.place(), p.String())
	}
	for _, v := range c.TiedVolumes {
		place := "zone " + v.Zone
		if v.Node != "" {
			place = "node " + v.Node
		}
		add(CodeTiedVolume, v.Claim+" of "+v.Workload, fmt.Sprintf("the volume %s ties %s to the %s", v.Claim, v.Workload, place), refs.To(api.PersistentVolumeClaims, v.Claim))
	}
	for _, w := range r.Workloads {
		if path := w.hostData(); path != "" && (!c.Compared || w.isWorse()) {
			const text = "%s may keep data in the hostPath %s; the trials assume that it starts on another node without that data"
			add(CodeTiedVolume, "hostPath of "+w.Name, fmt.Sprintf(text, w.Name, path), w.ref)
		}
	}
	for _, b := range c.Blockers {
		if b.Annotation != "" {
			continue
		}
		text := fmt.Sprintf("the budget %s of %s blocks the upgrade of the pool %s at %s: %s", b.Budget, b.Workload, b.Pool, abridge(b.Nodes), b.Reason)
		if b.Unhealthy {
			text += ". Its pods were unhealthy before the trials, so this is no finding"
		}
		add(CodeBlockingBudget, b.Budget+" of "+b.Workload+" in "+b.Pool, text, refs.To(api.PodDisruptionBudgets, b.Budget))
	}
	for _, u := range c.Upgrades {
		text := u.String()
		if c.Compared && u.Blocked > 0 && !slices.ContainsFunc(c.Blockers, func(b Blocker) bool { return b.Pool == u.Pool }) {
			text += ". The change has not caused that"
		}
		add(CodeUpgradeDuration, u.Pool, text)
	}
	if saved := c.Covered - len(c.Trials); saved > 0 {
		add(CodeEquivalentTrials, "", fmt.Sprintf("equivalent trials ran once: the loss of %s is covered by that of another node with the same pool, zone, size, labels, taints and pods",
			units.Count(saved, "node")))
	}
	for _, w := range r.Workloads {
		if i := slices.IndexFunc(w.Outcomes, func(o Outcome) bool {
			return w.needsMajority && trialKinds[o.Trial].loses() && o.Lowest > 0 && o.Lowest < w.majority() && !o.MajorityLost && !o.Unavoidable
		}); i >= 0 && !c.Compared {
			add(CodeMajorityLost, w.Name, fmt.Sprintf("%s leaves %s without a majority, which no placement on these nodes avoids", eventOf(&w.Outcomes[i]), w.Name), w.ref)
		}
	}
	isCounted := func(name string) bool {
		return slices.ContainsFunc(d.tally.Findings, func(f *reports.Tallied) bool { return f.Subject == name })
	}
	if names := slices.DeleteFunc(slices.Clone(d.byChance), isCounted); len(names) > 0 {
		add(CodeByChance, "", "worse only because of where the scheduler happened to put pods, and not counted: "+abridge(names))
	}
}

// placeOf returns what a kind of trial loses: node, zone or pool.
func placeOf(kind TrialKind) string {
	return cmp.Or(map[TrialKind]string{ZoneLoss: "zone", PoolLoss: "pool"}[kind], "node")
}

func (p SinglePoint) place() string { return placeOf(p.Kind) + " " + p.Target }

// String returns a sentence about the single point.
func (p SinglePoint) String() string {
	var effects []string
	if p.ControlPlaneDown {
		effects = append(effects, "stops the control plane")
	}
	switch lasting := len(p.Lasting); {
	case p.Total:
		effects = append(effects, "takes every workload down, because no other node is left for them")
	case lasting == 0 && len(p.Workloads) > 0:
		effects = append(effects, "takes all replicas of "+abridge(p.Workloads))
	case lasting > 0 && lasting == len(p.Workloads):
		effects = append(effects, "takes all replicas of "+abridge(p.Workloads)+", for good")
	case lasting > 0:
		effects = append(effects, fmt.Sprintf("takes all replicas of %s, and those of %s for good", abridge(p.Workloads), abridge(p.Lasting)))
	}
	if len(p.Webhooks) > 0 && !p.Total {
		effects = append(effects, "stops the creation of the pods that the webhook "+abridge(p.Webhooks)+" checks")
	}
	return "the loss of the " + p.place() + " " + strings.Join(effects, " and ")
}

// String returns a sentence about the upgrade.
func (u Upgrade) String() string {
	text := fmt.Sprintf("the upgrade of the pool %s (%s, surge %d) ", u.Pool, units.Count(u.Nodes, "node"), u.Surge)
	if u.InPlace {
		text = fmt.Sprintf("the upgrade of the pool %s (%s, in place) ", u.Pool, units.Count(u.Nodes, "node"))
	}
	took := time.Duration(u.Seconds * float64(time.Second)).Round(time.Second)
	switch {
	case u.Unfinished != "":
		return text + "does not finish: " + u.Unfinished
	case u.Blocked > 0:
		return text + fmt.Sprintf("is blocked at %s; it would otherwise take %v", units.Count(u.Blocked, "node"), took)
	}
	return text + "takes " + took.String()
}
