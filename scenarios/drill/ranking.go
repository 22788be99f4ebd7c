package drill

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// A table of up to fewRows is shown in full. Otherwise it is folded, after the worst trial of each of the worstWorkloads.
const (
	fewRows        = 10
	worstWorkloads = 5
)

// section is a list of notes of one code under a heading.
type section struct {
	heading string
	code    reports.Code
}

func sections() []section {
	return []section{
		{"Single points of failure", CodeSinglePoint}, {"Volumes that pods cannot take elsewhere", CodeTiedVolume},
		{"Budgets that block an upgrade", CodeBlockingBudget}, {"Upgrades", CodeUpgradeDuration},
	}
}

// conclusions returns the lists about an imported cluster.
func (r *Result) conclusions() (all []sheet.Section) {
	if r.Cluster == nil || r.Trials == 0 {
		return nil
	}
	for _, s := range sections() {
		var texts []string
		for _, n := range r.Notes {
			if n.Code == s.code {
				texts = append(texts, n.Message)
			}
		}
		if s.code == CodeBlockingBudget {
			texts = append(texts, r.aboutBudgets()...)
		}
		shown := sheet.Folded
		if s.code == CodeUpgradeDuration { // No finding and no table has it.
			shown = sheet.Everywhere
		}
		all = append(all, sheet.Section{Title: s.heading, Shown: shown, Lines: sheet.Lines(texts...)})
	}
	return all
}

const codeTwinWithoutBudgets reports.Code = "twin-without-budgets"

// aboutBudgets says whether the list of blocking budgets can be trusted.
func (r *Result) aboutBudgets() []string {
	switch {
	case slices.ContainsFunc(r.Notes, func(n reports.Note) bool { return n.Code == codeTwinWithoutBudgets }):
		return []string{"The list may be incomplete: the dump may lack budgets."}
	case len(r.Cluster.Upgrades) == 0:
		return []string{"Not known: no upgrade was tried."}
	case len(r.Cluster.Blockers) == 0 && !r.Cluster.Compared:
		return []string{"None found."}
	}
	return nil
}

// warnings are sentences about serious outcomes that the verdict does not count.
func (r *Result) warnings() (sentences []string) {
	var unhealthy []string
	if stopping := r.stopsControlPlane(); len(stopping) > 0 {
		sentences = append(sentences, "The control plane stops, and no lost pod is replaced, with the loss of: "+abridge(stopping)+".")
	}
	inPool := 0
	for _, w := range r.Workloads {
		if o := w.outcomeOf(poolLoss); o != nil && o.Unavoidable && o.Lowest == 0 && !r.Cluster.Compared {
			inPool++
		}
	}
	if inPool > 0 {
		sentences = append(sentences, "Not counted: the loss of a pool takes all replicas of "+units.Count(inPool,
			"workload")+"; only spot pools are expected to be lost as a whole.")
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

// tables has a row for each workload and kind of trial. After a change it has only what is worse.
func (v *overview) tables() []sheet.Section {
	header := sheet.Cells("workload", "trial (worst of)", "fewest serving", "recovered", "requests lost")
	all := sheet.Section{Title: "Workloads"}
	if v.Compared {
		header[len(header)-1].Text, all.Title = "before", "What the change makes worse"
	} else if inv := v.result.inventory; inv == nil || inv.clients.Entries == 0 {
		header = header[:len(header)-1]
	}
	all.Table = [][]sheet.Cell{header}
	worst := sheet.Section{Title: "The worst workloads", Table: [][]sheet.Cell{header}}
	for _, w := range slices.SortedStableFunc(slices.Values(v.Workloads), mostHarmedFirst) {
		for _, c := range w.Cells {
			if c == nil || v.Compared && !c.Worse {
				continue
			}
			row := c.cells(w.Workload)[:len(header)]
			if all.Table = append(all.Table, row); c == w.Worst && len(worst.Table) <= worstWorkloads {
				worst.Table = append(worst.Table, row)
			}
		}
	}
	switch rows := len(all.Table) - 1; {
	case rows == 0:
		return nil
	case rows <= fewRows:
		return []sheet.Section{all}
	}
	all.Title, all.Shown = all.Title+", with each kind of trial", sheet.Folded
	return []sheet.Section{worst, all}
}

// mostHarmedFirst puts the workloads that fail before the others, and then those whose row shows a serious harm.
func mostHarmedFirst(a, b *workloadRow) int {
	x, y := cmp.Or(a.Worst, &cell{}), cmp.Or(b.Worst, &cell{})
	return cmp.Or(compareBools(b.Fails, a.Fails), compareBools(y.Harm.isSerious(), x.Harm.isSerious()))
}

func (c *cell) lostText(w *Workload) string {
	switch count := units.Grouped(int64(c.LostRequests)); {
	case w.LossesNotJudged == "":
		return count
	case c.LostRequests > 0:
		return "at least " + count
	}
	return "not judged"
}

func (c *cell) cells(w *Workload) []sheet.Cell {
	row := sheet.Cells(append(c.row(w.Name, w.Replicas), cmp.Or(c.Before, c.lostText(w)))...)
	row[1].Link = c.Link
	if row[3].Text == notAffected && c.LostRequests > 0 {
		row[3].Text = "stayed up"
	}
	if c.Harm.isSerious() {
		row[3].Status = sheet.Harmed
	}
	if c.Before == "" && c.LostRequests > 0 {
		row[4].Status = sheet.Harmed
	}
	switch recovery := &row[3]; {
	case c.fails:
		recovery.Text, recovery.Status = recovery.Text+" (fails)", sheet.Failed
	case c.Accepted != "":
		recovery.Text += " (accepted)"
	case c.Unavoidable && c.Harm.isSerious():
		recovery.Text += " (not counted)"
	}
	return row
}

// row is an outcome's row of the table. "(12 for 50)" says that 12 trials stand for 50.
func (o Outcome) row(workload string, replicas int) []string {
	trial := o.Trial
	if o.Covered > o.Trials {
		trial += fmt.Sprintf(" (%d for %d)", o.Trials, o.Covered)
	} else if o.Trials > 1 {
		trial += fmt.Sprintf(" (%d)", o.Trials)
	}
	return []string{workload, trial, fmt.Sprintf("%d of %d", o.Lowest, replicas), o.Recovery(replicas)}
}

const notAffected = "not affected"

// Recovery returns the words of the table's last column. replicas is that of the outcome's workload.
func (o Outcome) Recovery(replicas int) string {
	switch {
	case o.Blocked:
		return "drain blocked"
	case !o.Recovered && o.Trial == rollOut:
		return "never finishes"
	case o.NotSimulated:
		return "not simulated"
	case o.Never:
		return "never"
	case !o.Recovered && o.watched == 0:
		return "not while watched"
	case !o.Recovered && o.watched < time.Minute:
		return "not in " + units.ShortClock(o.watched.Truncate(time.Second))
	case !o.Recovered:
		return "not in " + units.ShortClock(o.watched.Truncate(time.Minute))
	case o.Lowest >= replicas:
		return notAffected
	}
	return "after " + units.ShortClock(time.Duration(o.RecoverySeconds*float64(time.Second)).Round(time.Second))
}
