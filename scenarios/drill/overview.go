package drill

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// overview arranges the outcomes by workload and kind of trial, for the tables and the drawings.
type overview struct {
	Compared bool
	// Failed says that the drill has failed. ChangeHarms counts what a change has harmed while it was deployed.
	Failed      bool
	ChangeHarms int
	Cards       []*card
	Workloads   []*workloadRow
	// Map and Taken, which says when the cluster was read, are set only for a page.
	Map   *clusterMap
	Taken string

	result *Result
	// links has the fragments that show trials on the map.
	links map[trialID]string
}

type trialID struct{ name, target string }

func newOverview(r *Result) *overview {
	v := &overview{result: r, links: map[trialID]string{}}
	v.Compared, v.Failed = r.isCompared(), r.Failed()
	for _, f := range r.failing() {
		if isHarmOfChange(f) {
			v.ChangeHarms++
		}
	}
	if c := r.Cluster; c != nil {
		for i, t := range c.Trials {
			v.links[trialID{t.Name, t.Target}] = fmt.Sprint("#trial-", i)
		}
	}
	v.addWorkloads()
	return v
}

// card sums up one kind of trial on the page.
type card struct {
	Trial, Title string
	// Workloads is the number of those that were tried. Harms counts them by the worst that happened to them, the worst first.
	Workloads, Survivors int
	Harms                []harmCount
	// Harmed are those that do not survive. The harm to NotCounted of them could not be avoided.
	Harmed, NotCounted int
	// Short is the number of those that only lack replicas for a time.
	Short int
	// Lost is the most requests that a workload has lost, and Loser is that workload.
	Lost  int64
	Loser string
	// Worse is the number of workloads that a change makes worse.
	Worse int
	// Fails says that such a trial fails the drill.
	Fails bool
	// Warning is a harm to the cluster rather than to a workload.
	Warning string
}

// IsOfPools reports whether the card is about the loss of pools.
func (c *card) IsOfPools() bool { return c.Trial == poolLoss }

type harmCount struct {
	Harm      Harm
	Workloads int
}

// workloadRow is a workload with its outcomes.
type workloadRow struct {
	*Workload
	Fails bool
	// Cells has an entry for each card, which is nil if the workload had no such trial. Worst is the one that stands for the workload.
	Cells []*cell
	Worst *cell
	// gravest is the worst harm in any trial, also if it is accepted or not counted.
	gravest Harm
}

// cell is an Outcome with its harm, and the link to its trial on the map.
type cell struct {
	Outcome
	Harm  Harm
	Link  string
	fails bool
}

// words describes a harm to a workload.
func (h Harm) words() string {
	return map[Harm]string{
		HarmDown: "down until a repair, or for good", HarmOutage: "down for a time", HarmDegraded: "short of room, replicas or a majority",
		HarmBlocks:  "blocking or stuck",
		HarmUnknown: "recovery not simulated", HarmInterrupted: "short of replicas for a time", HarmNone: "not affected",
	}[h]
}

// isSerious reports whether a workload with this harm has not survived its trial.
func (h Harm) isSerious() bool { return h.rank() >= HarmBlocks.rank() }

// outcomeText returns the last two columns of the terminal's table.
func outcomeText(o Outcome, replicas int) string {
	return fmt.Sprintf("%d of %d, %s", o.Lowest, replicas, o.Recovery(replicas))
}

// outcomeMark says why an outcome counts differently than its harm suggests.
func outcomeMark(o Outcome, harm Harm) string {
	switch {
	case o.Accepted != "":
		return "accepted: " + o.Accepted
	case o.Worse:
		return "worse; before: " + o.Before
	case o.Unavoidable && harm.isSerious():
		return "not counted"
	}
	return ""
}

func (v *overview) addWorkloads() {
	r := v.result
	for _, name := range trialOrder {
		if slices.ContainsFunc(r.Workloads, func(w *Workload) bool { return w.outcomeOf(name) != nil }) {
			v.Cards = append(v.Cards, &card{Trial: name, Title: strings.ToUpper(name[:1]) + name[1:]})
		}
	}
	failing, gravest := map[trialID]bool{}, map[trialID]Harm{} // by kind of trial and workload
	for _, f := range r.Findings {
		if f.Excuse == "" {
			failing[trialID{string(f.Reason), f.Subject}] = true
		}
	}
	if r.Cluster != nil {
		for _, t := range r.Cluster.Trials {
			for _, hit := range t.Victims {
				id := trialID{t.Name, hit.Workload}
				gravest[id] = worseHarm(gravest[id], hit.Harm)
			}
		}
	}
	for _, w := range r.Workloads {
		row := &workloadRow{Workload: w, Cells: make([]*cell, len(v.Cards))}
		for i, c := range v.Cards {
			o := w.outcomeOf(c.Trial)
			if o == nil {
				continue
			}
			harm := slices.MaxFunc(harmsOf(*o, w.Replicas), compareHarms)
			row.add(i, &cell{
				Outcome: *o, Harm: harm, Link: v.links[trialID{o.Trial, o.Target}],
				fails: o.fails || failing[trialID{string(trialKinds[o.Trial]), w.Name}],
			})
			harm = worseHarm(harm, gravest[trialID{c.Trial, w.Name}]) // The outcome that fails the drill need not be the worst.
			row.gravest = worseHarm(row.gravest, harm)
			c.Fails = c.Fails || row.Cells[i].fails
			c.add(w.Name, *o, harm)
		}
		v.Workloads = append(v.Workloads, row)
	}
	v.addWarnings()
}

func worseHarm(a, b Harm) Harm { return slices.MaxFunc([]Harm{a, b}, compareHarms) }

func (w *workloadRow) add(column int, c *cell) {
	w.Cells[column], w.Fails = c, w.Fails || c.fails
	if w.Worst == nil || cmp.Or(compareBools(c.fails, w.Worst.fails), compareBools(c.Worse, w.Worst.Worse),
		compareBools(w.Worst.Unavoidable, c.Unavoidable), compareHarms(c.Harm, w.Worst.Harm),
		w.Worst.Lowest-c.Lowest, cmp.Compare(c.RecoverySeconds, w.Worst.RecoverySeconds)) > 0 {
		w.Worst = c
	}
}

func (c *card) add(workload string, o Outcome, harm Harm) {
	c.Workloads++
	if lost := int64(o.LostRequests); lost > c.Lost {
		c.Lost, c.Loser = lost, workload
	}
	if harm == HarmInterrupted {
		c.Short++
	}
	if o.Worse {
		c.Worse++
	}
	if harm.rank() <= HarmInterrupted.rank() {
		c.Survivors++
		return
	}
	if c.Harmed++; o.Unavoidable {
		c.NotCounted++
	}
	i, found := slices.BinarySearchFunc(c.Harms, harm, func(h harmCount, harm Harm) int { return compareHarms(harm, h.Harm) })
	if !found {
		c.Harms = slices.Insert(c.Harms, i, harmCount{Harm: harm})
	}
	c.Harms[i].Workloads++
}

// addWarnings adds to the cards what trials did to the cluster itself.
func (v *overview) addWarnings() {
	cluster := v.result.Cluster
	if cluster == nil {
		return
	}
	for _, c := range v.Cards {
		if slices.ContainsFunc(cluster.Trials, func(t Trial) bool { return t.Name == c.Trial && t.ControlPlaneDown }) {
			c.Warning = "the control plane stops"
		}
		if c.Trial == poolUpgrade && slices.ContainsFunc(cluster.Upgrades, func(u Upgrade) bool { return u.Unfinished != "" }) {
			c.Warning = "an upgrade does not finish"
		}
	}
}
