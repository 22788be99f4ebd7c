package health

import (
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// labelPeriod is a time in which the pods of a workload had the same sets of labels. It lasts until the next one begins.
type labelPeriod struct {
	// templates are the labels of pod templates, of which the last is the current one. There are several during a roll-out.
	templates []map[string]string
	// missing and short are the results of Outage when the period began.
	missing, short ReplicaTime
}

// SelectedOutage is the part of a workload's outage that concerns some of its pods.
type SelectedOutage struct {
	// Missing and Short are as in Workload.Outage.
	Missing, Short ReplicaTime
	// Ever and Now say whether the workload has had such pods at any time, and whether it has them now.
	Ever, Now bool
}

// OutageOf is Outage for the times at which the labels of one of the workload's templates were selected. While a roll-out changes these
// labels, a missing replica counts for both the old and the new ones.
func (w *Workload) OutageOf(now sim.Time, selects func(podLabels map[string]string) bool) (o SelectedOutage) {
	missing, short := w.Outage(now)
	for i, p := range slices.Backward(w.periods) {
		if slices.ContainsFunc(p.templates, selects) {
			o = SelectedOutage{o.Missing + missing - p.missing, o.Short + short - p.short, true, o.Now || i == len(w.periods)-1}
		}
		missing, short = p.missing, p.short
	}
	return o
}

func (w *Workload) templates() []map[string]string {
	if len(w.periods) == 0 {
		return nil
	}
	return w.periods[len(w.periods)-1].templates
}

func (w *Workload) beginPeriod(now sim.Time, templates []map[string]string) {
	missing, short := w.Outage(now)
	w.periods = append(w.periods, labelPeriod{templates, missing, short})
}

// setTemplate records the labels of the current template.
func (w *Workload) setTemplate(now sim.Time, labels map[string]string) {
	isSame := func(other map[string]string) bool { return maps.Equal(other, labels) }
	if all := w.templates(); len(all) == 0 || !isSame(all[len(all)-1]) {
		w.beginPeriod(now, append(slices.DeleteFunc(slices.Clone(all), isSame), labels))
	}
}

// dropOldTemplates forgets the earlier templates that have no pods left, unless replicas are missing, which may be theirs.
func (w *Workload) dropOldTemplates(now sim.Time) {
	all := w.templates()
	if len(all) < 2 || w.Missing() > 0 {
		return
	}
	current := all[len(all)-1]
	isUnused := func(old map[string]string) bool {
		return !slices.ContainsFunc(w.Replicas, func(p *Replica) bool {
			isCurrent := len(current) > len(old) && api.MatchesSet(current, p.Pod.Labels) // It may only add a label to the old one.
			return p.Pod.DeletionTimestamp == nil && api.MatchesSet(old, p.Pod.Labels) && !isCurrent
		})
	}
	if kept := slices.DeleteFunc(slices.Clone(all[:len(all)-1]), isUnused); len(kept) < len(all)-1 {
		w.beginPeriod(now, append(kept, current))
	}
}
