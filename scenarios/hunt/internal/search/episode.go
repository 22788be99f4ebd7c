package search

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/observe/feedback"
)

// An episode is a few moves that meet at one moment. Most weaknesses show more easily the more happens at once, and shrinking
// removes what was not needed.

// fresh returns an outline that begins from the run without faults.
func (pl *planner) fresh(d plans.Draws) *plans.Outline {
	o := pl.search.Calm(pl.first)
	o.Moves = pl.episode(pl.nextAim(0, d), d)
	return o
}

// laterEpisodes is how many are drawn to follow the beginning of a plan. A longer run costs less than another one.
const laterEpisodes = 3

// withLaterEpisodes returns an outline that fits, with more episodes as long as something is judged.
func (pl *planner) withLaterEpisodes(o *plans.Outline, d plans.Draws) *plans.Outline {
	later := *pl
	later.rotation = pl.laterTurns
	for i := 0; i < laterEpisodes && pl.ground.IsAboutWorkloads(); i++ {
		own := d.Of(fmt.Sprint("episode ", i))
		moves := later.deny(recoveredAt(o), own)
		if len(moves) == 0 {
			moves = later.episode(later.nextAim(recoveredAt(o), own), own)
		}
		moves = pl.afterRecovery(o, moves, pl.calm.Record)
		if len(o.Moves)+len(moves) <= mostMoves {
			o.Moves = append(o.Moves, moves...)
		}
	}
	return o
}

// nextAim returns the moment of the run without faults whose turn it is, and a workload. earliest is when other moves are over.
func (pl *planner) nextAim(earliest time.Duration, d plans.Draws) Aim {
	m := pl.nextMoment("moment", d)
	a := Aim{Record: pl.calm.Record, Workload: pl.target(m.Workload), At: max(timeIn(m.Span, d), earliest), isExact: earliest == 0}
	if !a.hasPods() || d.Chance("other workload", 30) {
		a.Workload = pl.nextTarget(a, d)
	}
	return a
}

// recoveredAt returns when the cluster has had the time to recover from all moves.
func recoveredAt(o *plans.Outline) (at time.Duration) {
	for _, m := range o.Moves {
		at = max(at, m.At+m.Lasts+plans.Recovery)
	}
	return at
}

// nextMoment returns the moment of the run without faults whose turn it is.
func (pl *planner) nextMoment(choice string, d plans.Draws) feedback.Moment {
	var options []option[feedback.Moment]
	for i, m := range pl.calm.Moments {
		options = append(options, option[feedback.Moment]{m, fmt.Sprint(i), m.Weight})
	}
	m, _ := takeTurn(pl.rotation, d, choice, options)
	return m
}

// timeIn returns a time at the beginning of a span, within it, or shortly before it, since some faults act late.
func timeIn(s feedback.Span, d plans.Draws) time.Duration {
	switch n := d.Below("where", 100); {
	case n < 22 && s.To != feedback.Open:
		return max(s.From-d.Lasting("before", time.Second, time.Minute), 0)
	case n < 50 && s.To != feedback.Open:
		return d.Between("within", s.From, s.To)
	}
	return s.From + min(time.Second, (s.To-s.From)/2)
}

// episode returns moves with different roles. One of them begins at the time of the aim.
func (pl *planner) episode(a Aim, d plans.Draws) (moves []plans.Move) {
	roles, _ := takeTurn(pl.rotation, d, "roles", roleSets)
	offsets := offsetsOf(roles, d)
	for _, r := range roles {
		own := a
		own.At = max(a.At+offsets[r], 0)
		moves = append(moves, pl.movesFor(r, own, d.Of(string(r)))...)
		if r == TakesPods && len(moves) > 0 {
			a.spared = moves[0].Who
		}
	}
	if len(moves) > 0 && moves[0].Takes() == plans.OneNode && moves[0].IsPinned && d.Chance("twice on a node", 25) {
		moves = append(moves, pl.besides(moves[0], a, d.Of("same node"))...)
	}
	return moves
}

// offsetsOf says when the roles of an episode begin. What only holds back comes first, since it needs the others to have an effect.
func offsetsOf(roles []role, d plans.Draws) map[role]time.Duration {
	position := func(r role) int {
		if r == closes || r == stalls {
			return -1
		}
		if r == TakesPods && d.Chance("last", 40) {
			return 100
		}
		return d.Below("position of "+string(r), 100)
	}
	roles = slices.SortedStableFunc(slices.Values(roles), func(a, b role) int { return position(a) - position(b) })
	offsets, at, zero := map[role]time.Duration{}, time.Duration(0), time.Duration(0)
	for i, r := range roles {
		if i > 0 && position(roles[i-1]) >= 0 {
			at += gapOf(d.Of(string(r)))
		} else {
			at += time.Second
		}
		offsets[r] = at
		if i == 0 || d.Chance("on time "+string(r), 60) {
			zero = at
		}
	}
	for _, r := range roles {
		offsets[r] -= zero
	}
	return offsets
}

// gapOf draws the time between two moves that are to meet.
func gapOf(d plans.Draws) time.Duration {
	if d.Chance("at once", 35) {
		return time.Second
	}
	return d.Lasting("gap", 2*time.Second, time.Minute)
}

// movesFor returns a move with a role, or none if no kind has it. An operation may also go to other workloads.
func (pl *planner) movesFor(r role, a Aim, d plans.Draws) (moves []plans.Move) {
	k, ok := pl.nextKind(r, d)
	if !ok {
		return nil
	}
	if k.Operation == nil || k.Operation.OnNode {
		return []plans.Move{pl.aimed(k, a, d)}
	}
	for _, t := range pl.targets {
		if k.Operation.AppliesTo(t.Workload) && (t.Workload == a.Workload || len(moves) < 3 && d.Chance("also "+t.Key, 50)) {
			own := a
			own.Workload = t.Workload
			moves = append(moves, pl.aimed(k, own, d.Of(t.Key)))
		}
	}
	return moves
}

// nextKind returns the kind with a role whose turn it is. The role "" stands for all.
func (pl *planner) nextKind(r role, d plans.Draws) (plans.Kind, bool) {
	options := slices.DeleteFunc(slices.Clone(pl.search.kinds()), func(o option[plans.Kind]) bool {
		return r != "" && RoleOf(o.value) != r
	})
	if pl.prefersCommon {
		for i := range options {
			options[i].weight *= options[i].weight
		}
		return pickWeighted(d, "kind", options)
	}
	return takeTurn(pl.rotation, d, "kind", options)
}

// nextSuddenKind returns a fault of a pod or a node that has no duration, and so acts at once.
func (pl *planner) nextSuddenKind(d plans.Draws) (plans.Kind, bool) {
	options := slices.DeleteFunc(slices.Clone(pl.search.kinds()), func(o option[plans.Kind]) bool {
		_, longest := o.value.Durations()
		return longest > 0 || !o.value.HitsNode()
	})
	return takeTurn(pl.rotation, d, "sudden", options)
}

// besides returns another move on the node of a move, for which the budget always has room.
func (pl *planner) besides(m plans.Move, a Aim, d plans.Draws) []plans.Move {
	a.At = max(m.At+plans.Pick(d, "order", -time.Second, time.Second), 0)
	moves := pl.movesFor(TakesPods, a, d)
	for i := range moves {
		if moves[i].HitsNode() {
			moves[i].Who, moves[i].IsPinned, moves[i].Others = m.Who, true, nil
		}
	}
	return moves
}

// aimed returns a move of a kind.
func (pl *planner) aimed(k plans.Kind, a Aim, d plans.Draws) plans.Move {
	m := plans.Move{Kind: k, Draws: d.Of("details"), Workload: a.Workload, At: a.At, Lasts: durationOf(k, d)}
	pl.chooseVictim(&m, a, d)
	return m
}

// noticed is when Kubernetes has reacted to the loss of a node: --node-monitor-grace-period is 50 s, and it looks every 5 s.
const noticed = time.Minute

// durationOf prefers durations after which Kubernetes has reacted, and the longest.
func durationOf(k plans.Kind, d plans.Draws) time.Duration {
	shortest, longest := k.Durations()
	switch n := d.Below("duration", 100); {
	case n < 25:
		return longest
	case n < 75 || RoleOf(k) != TakesPods:
		return min(max(d.Between("lasts", noticed, 2*noticed), shortest), longest)
	}
	return d.Lasting("lasts", shortest, longest)
}

// afterRecovery delays moves until they follow all of an outline and fit the budget. It returns nil if nothing is judged then.
func (pl *planner) afterRecovery(o *plans.Outline, moves []plans.Move, r *feedback.Record) []plans.Move {
	before := pl.fit(o)
	moves = pl.fit(&plans.Outline{Luck: o.Luck, Moves: moves}).Moves
	if len(moves) == 0 {
		return nil
	}
	start := slices.MinFunc(moves, func(a, b plans.Move) int { return cmp.Compare(a.At, b.At) }).At
	recovered := pl.dependentsRecoveredAt(before)
	for delay := max(recovered-start, 0); start+delay < plans.LongestWindow+pl.ground.Steps; delay += 30 * time.Second {
		later := shifted(moves, delay)
		if len(r.Judged) > 0 && r.JudgedAt(start+delay) == 0 {
			return nil
		}
		if pl.search.fits(&plans.Outline{Luck: o.Luck, Moves: slices.Concat(before.Moves, later)}) {
			return later
		}
	}
	return nil
}

func shifted(moves []plans.Move, by time.Duration) []plans.Move {
	moves = slices.Clone(moves)
	for i := range moves {
		moves[i].At += by
	}
	return moves
}
