package baseline

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// Codes of the notes about two comparisons.
const (
	codeWinnerChanged reports.Code = "winner-changed"
	codeOtherWorkload reports.Code = "other-workload"
)

// winners are those of a scenario in two comparisons. A name is empty if no candidate is better than all others.
type winners struct {
	scenario      string
	before, after string
	// edited says that the scenario or its trace has changed.
	edited bool
}

func (w winners) changed() bool { return w.before != w.after }

// sentence describes a change.
func (w winners) sentence() string {
	switch {
	case w.after == "":
		return fmt.Sprintf("%s no longer wins on %s", w.before, w.scenario)
	case w.before == "":
		return fmt.Sprintf("%s now wins on %s, which had no winner", w.after, w.scenario)
	}
	return fmt.Sprintf("the winner on %s is now %s, and was %s", w.scenario, w.after, w.before)
}

// newWinner describes the first winner that has changed, or returns "".
func (r *Result) newWinner() string {
	changed := slices.DeleteFunc(slices.Clone(r.winners), func(w winners) bool { return !w.changed() })
	switch len(changed) {
	case 0:
		return ""
	case 1:
		return changed[0].sentence()
	}
	return fmt.Sprintf("%s (1 of %d changed winners)", changed[0].sentence(), len(changed))
}

func (r *Result) winnerNotes() (all []reports.Note) {
	for _, w := range r.winners {
		if w.changed() {
			all = append(all, reports.Note{Kind: reports.Remark, Code: codeWinnerChanged, Subject: w.scenario, Message: w.sentence()})
		}
		if w.edited {
			text := w.scenario + ": the scenario or its trace has changed, so the figures may differ for that reason alone"
			all = append(all, reports.Note{Kind: reports.Remark, Code: codeOtherWorkload, Subject: w.scenario, Message: text})
		}
	}
	return all
}

// winnerTable has the changed winners first.
func (r *Result) winnerTable() sheet.Section {
	var changed, same [][]string
	for _, w := range r.winners {
		row := []string{w.scenario, cmp.Or(w.before, "no winner"), cmp.Or(w.after, "no winner")}
		if w.changed() {
			changed = append(changed, row)
		} else {
			same = append(same, row)
		}
	}
	return sheet.Section{Table: sheet.Table([]string{"scenario", "winner was", "winner is"}, slices.Concat(changed, same))}
}
