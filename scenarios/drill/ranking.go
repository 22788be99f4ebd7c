package drill

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// The terminal shows this much of an imported cluster, unless it is verbose.
const (
	// fewWorkloads is the number up to which the table has all rows of all workloads.
	fewWorkloads   = 6
	shownWorkloads = 12
	shownAdvice    = 3
	shownLines     = 6
	noteHeight     = 4
)

// section is a list of notes of one code under a heading.
type section struct {
	heading string
	code    reports.Code
}

func sections() []section {
	return []section{
		{"Single points of failure:", CodeSinglePoint}, {"Volumes that pods cannot take elsewhere:", CodeTiedVolume},
		{"Budgets that block an upgrade:", CodeBlockingBudget}, {"Upgrades:", CodeUpgradeDuration},
	}
}

// clusterLines is the terminal output for an imported cluster.
func (r *Result) clusterLines(screen reports.Screen) []string {
	if r.Trials == 0 {
		return slices.Concat([]string{"Nothing was tried."}, r.otherFindings(screen), r.noteLines(screen))
	}
	heading := fmt.Sprintf("%s on %s", layout.Count(r.Trials, "trial"), layout.Count(r.Nodes, "node"))
	if c := r.Cluster; c.Covered > len(c.Trials) {
		heading += fmt.Sprintf(", which stand for %d: equivalent trials ran once", c.Covered)
	}
	lines := []string{heading}
	for _, sentence := range append([]string{r.tally()}, r.warnings()...) {
		lines = append(lines, layout.Wrap(sentence, "", "  ", screen.Width)...)
	}
	table, shown := r.ranking(screen)
	lines = slices.Concat(lines, r.answer().Lines("  ", screen), table, r.otherFindings(screen))
	for _, s := range sections() {
		var texts []string
		for _, n := range r.Notes {
			if n.Code == s.code {
				texts = append(texts, n.Message)
			}
		}
		if len(texts) > shownLines+1 && !screen.Verbose {
			texts = append(texts[:shownLines], fmt.Sprintf("and %d more", len(texts)-shownLines))
		}
		lines = append(lines, list(s.heading, texts, screen.Width)...)
	}
	if len(shown) > fewWorkloads && !screen.Verbose {
		shown = shown[:shownAdvice]
	}
	lines = append(lines, adviceLines(shown, screen.Width)...)
	if len(r.toAccept) > 0 {
		lines = append(lines, "", "To accept a known weakness, put it in a file for --accept:", "  accept:")
		for i, entry := range r.toAccept {
			if i == shownWorkloads && !screen.Verbose {
				lines = append(lines, fmt.Sprintf("  # and %d more; --verbose shows all", len(r.toAccept)-i))
				break
			}
			lines = append(lines, "  "+layout.Printable(entry.String()))
		}
	}
	return slices.Concat(lines, r.noteLines(screen), []string{""}, layout.Wrap(r.verdict(), "", "  ", screen.Width))
}

// verdict is the last line, which agrees with the exit status.
func (r *Result) verdict() string {
	var failing []string
	for _, f := range r.Findings {
		if name := cmp.Or(f.Object, f.Message); f.Excuse == "" && !slices.Contains(failing, name) {
			failing = append(failing, name)
		}
	}
	switch {
	case len(failing) > 0:
		return "The drill fails: " + abridge(failing)
	case r.partial:
		return "Nothing fails the drill in the trials that were run."
	}
	return "Nothing fails the drill."
}

// tally counts the workloads by what happened to them.
func (r *Result) tally() string {
	failing, known, worse, byHarm := 0, map[string]bool{}, map[string]bool{}, map[Harm]int{}
	for _, w := range r.Workloads {
		if w.NotSimulated && w.Harm == HarmOutage { // It is not known for how long.
			byHarm[HarmUnknown]++
		} else {
			byHarm[w.Harm]++
		}
		if w.fails() {
			failing++
		}
		if w.isWorse() {
			worse[w.Name] = true
		}
		known[w.Name] = true
	}
	for _, f := range r.Findings {
		if f.Code == CodeHarmedByChange {
			worse[f.Object], known[f.Object] = true, true
		}
	}
	all := layout.Count(len(known), "workload")
	switch {
	case r.Cluster.Compared && len(worse) == 0:
		return "The change makes none of " + all + " worse. What was weak before is not shown."
	case r.Cluster.Compared:
		return fmt.Sprintf("The change makes %d of %s worse. What was weak before is not shown.", len(worse), all)
	}
	var parts []string
	for _, harm := range slices.Backward(slices.SortedFunc(maps.Keys(byHarm), compareHarms)) {
		parts = append(parts, fmt.Sprintf("%d %s", byHarm[harm], harm.words()))
	}
	if i := slices.IndexFunc(r.Cluster.Trials, func(t Trial) bool { return t.Total && t.Kind != PoolLoss }); i >= 0 {
		return fmt.Sprintf("%s, all lost with the only %s. Their worst harm in the other trials: %s.", all, placeOf(r.Cluster.Trials[i].Kind), strings.Join(parts, ", "))
	}
	return fmt.Sprintf("%s, %d failing. Their worst harm: %s.", all, failing, strings.Join(parts, ", "))
}

// warnings are sentences about serious outcomes that the tally does not count.
func (r *Result) warnings() (sentences []string) {
	var stopping, unhealthy []string
	for _, p := range r.Cluster.SinglePoints {
		if p.ControlPlaneDown && !p.Total && p.Kind != PoolLoss {
			stopping = append(stopping, p.place())
		}
	}
	if len(stopping) > 0 {
		sentences = append(sentences, "The control plane stops, and no lost pod is replaced, with the loss of: "+abridge(stopping)+".")
	}
	inPool := 0
	for _, w := range r.Workloads {
		if o := w.outcomeOf(poolLoss); o != nil && o.Unavoidable && o.Lowest == 0 && !r.Cluster.Compared {
			inPool++
		}
	}
	if inPool > 0 {
		sentences = append(sentences, "Not counted: the loss of a pool takes all replicas of "+layout.Count(inPool, "workload")+".")
	}
	for _, b := range r.Cluster.Blockers {
		if b.Unhealthy && !slices.Contains(unhealthy, b.Workload) {
			unhealthy = append(unhealthy, b.Workload)
		}
	}
	if len(unhealthy) > 0 {
		sentences = append(sentences, "Not counted: an upgrade is blocked while pods of "+abridge(unhealthy)+" are unhealthy, as they were at the import.")
	}
	return sentences
}

// ranking returns the table, and the workloads in it.
func (r *Result) ranking(screen reports.Screen) (lines []string, shown []*Workload) {
	compared, all := r.Cluster.Compared, screen.Verbose || len(r.Workloads) <= fewWorkloads
	rows := [][]string{{"WORKLOAD", "TRIAL (WORST OF)", "LOWEST", "RECOVERED"}}
	if compared {
		rows[0] = append(rows[0], "BEFORE")
	}
	hidden, marked := 0, false
	for _, w := range r.Workloads {
		outcomes := slices.DeleteFunc(slices.Clone(w.Outcomes), func(o Outcome) bool {
			return compared && !o.Worse || !all && harmsOf(o, w.Replicas)[0].rank() <= HarmInterrupted.rank()
		})
		switch {
		case len(outcomes) == 0:
			continue
		case len(shown) == shownWorkloads && !screen.Verbose:
			hidden++
			continue
		}
		shown = append(shown, w)
		name := w.Name
		for _, o := range outcomes {
			row := o.row(name, w.Replicas)
			switch {
			case o.fails && !o.Unavoidable:
				row[3] += " (fails)"
			case o.Accepted != "":
				row[3] += " (accepted)"
			case o.Unavoidable && harmsOf(o, w.Replicas)[0].rank() > HarmInterrupted.rank():
				row[3], marked = row[3]+" *", true
			}
			if compared {
				row = append(row, o.Before)
			}
			rows, name = append(rows, row), ""
		}
	}
	if len(shown) == 0 {
		return nil, nil
	}
	lines = slices.Concat([]string{""}, layout.Table(rows, func(int) bool { return false }, screen.Width))
	if hidden > 0 {
		lines = append(lines, fmt.Sprintf("and %s; --verbose shows all", layout.Count(hidden, "more workload")))
	}
	if marked {
		lines = append(lines, layout.Wrap("* not counted against the workload: a whole pool or all nodes are lost, or its pods were unhealthy before", "", "  ", screen.Width)...)
	}
	return lines, shown
}
