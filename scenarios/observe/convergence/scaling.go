package convergence

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// scaling is a reaction of an autoscaler of pods.
type scaling struct {
	at     sim.Time
	causes []*Change
}

// loadsBehind returns the changes to which an autoscaler may have reacted. Besides the last, that is any since its previous reaction if
// it scales down, which it does only after its window. If none is recent, other changes of the workload's pods may be the reason.
func (a *attribution) loadsBehind(e *attributed, t *Trigger) []*Change {
	loads := slices.SortedStableFunc(slices.Values(t.Candidates), func(x, y Touch) int { return cmp.Compare(x.At, y.At) })
	if len(loads) == 0 {
		return nil
	}
	all, newest, reaction := a.last(loads, e, t), loads[len(loads)-1], ScaleUpReaction
	if t.Kind == reports.ScaledDown {
		reaction = a.window
	}
	previous := a.scaled[e.subjectKey()]
	isPending := func(x Touch) bool { return t.At.Sub(x.At) <= reaction && x.At >= previous.at }
	for _, x := range loads {
		if isPending(x) && t.Kind == reports.ScaledDown {
			all = append(all, x.Change)
		}
	}
	if isReplaced := newest.Change.Kind == Load || newest.Change.Kind == Traffic; !isReplaced && t.At.Sub(previous.at) <= reaction {
		all = append(all, previous.causes...) // The autoscaler may still be following the same load.
	}
	if !isPending(newest) {
		all = append(all, a.changedPodsSince(newest, e, t)...)
	}
	a.scaled[e.subjectKey()] = scaling{t.At, slices.Compact(slices.SortedFunc(slices.Values(all), byStart))}
	return all
}

// awaited returns the changes that would be blamed if autoscalers acted at the end of the run.
func (a *attribution) awaited(due []Scaling, end sim.Time) map[*Change]bool {
	all := map[*Change]bool{}
	for _, s := range due {
		t := &Trigger{Moment: Moment{end, Never.Order - 1}, Kind: reports.ScaledDown, Candidates: s.Candidates}
		for _, c := range a.loadsBehind(&attributed{Episode: &Episode{Workload: s.Workload}}, t) {
			all[c] = true
		}
	}
	return all
}

func byStart(a, b *Change) int { return cmp.Compare(a.Start.Order, b.Start.Order) }

func (a *attribution) changedPodsSince(x Touch, e *attributed, t *Trigger) (all []*Change) {
	for _, other := range slices.Backward(a.past[e.subjectKey()]) {
		if other.To.At < t.At.Add(-a.window) {
			break
		}
		for _, c := range other.causes {
			if !c.isEdit && c.Start.At > x.At {
				all = append(all, c.Change)
			}
		}
	}
	return all
}
