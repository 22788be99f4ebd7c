package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/internal/record/feedback"
	"github.com/fauxkube/fauxkube/sim/sorting"
)

// An episode is a few moves that meet at one moment. Most weaknesses show more easily the more happens at once, and shrinking
// removes what was not needed.

// fresh returns an outline that begins from the run without faults.
func (pl *planner) fresh(d draws) *outline {
	o := pl.search.calm(pl.first)
	o.moves = pl.episode(pl.nextAim(0, d), d)
	return o
}

// laterEpisodes is how many are drawn to follow the beginning of a plan. A longer run costs less than another one.
const laterEpisodes = 3

// withLaterEpisodes returns an outline that fits, with more episodes as long as something is judged.
func (pl *planner) withLaterEpisodes(o *outline, d draws) *outline {
	later := *pl
	later.rotation = pl.laterTurns
	for i := 0; i < laterEpisodes && pl.ground.isAboutWorkloads(); i++ {
		own := d.of(fmt.Sprint("episode ", i))
		moves := pl.afterRecovery(o, later.episode(later.nextAim(o.recovered(), own), own), pl.calm.Record)
		if len(o.moves)+len(moves) <= mostMoves {
			o.moves = append(o.moves, moves...)
		}
	}
	return o
}

// nextAim returns the moment of the run without faults whose turn it is, and a workload. earliest is when other moves are over.
func (pl *planner) nextAim(earliest time.Duration, d draws) aim {
	m := pl.nextMoment("moment", d)
	a := aim{record: pl.calm.Record, workload: pl.target(m.Workload), at: max(timeIn(m.Span, d), earliest), isExact: earliest == 0}
	if !a.hasPods() || d.chance("other workload", 30) {
		a.workload = pl.nextTarget(a, d)
	}
	return a
}

// recovered returns when the cluster has had the time to recover from all moves.
func (o *outline) recovered() (at time.Duration) {
	for _, m := range o.moves {
		at = max(at, m.at+m.lasts+recovery)
	}
	return at
}

// nextMoment returns the moment of the run without faults whose turn it is.
func (pl *planner) nextMoment(choice string, d draws) feedback.Moment {
	var options []option[feedback.Moment]
	for i, m := range pl.calm.Moments {
		options = append(options, option[feedback.Moment]{m, fmt.Sprint(i), m.Weight})
	}
	m, _ := takeTurn(pl.rotation, d, choice, options)
	return m
}

// timeIn returns a time at the beginning of a span, within it, or shortly before it, since some faults act late.
func timeIn(s feedback.Span, d draws) time.Duration {
	switch n := d.below("where", 100); {
	case n < 22 && s.To != feedback.Open:
		return max(s.From-d.lasting("before", second, minute), 0)
	case n < 50 && s.To != feedback.Open:
		return d.between("within", s.From, s.To)
	}
	return s.From + min(second, (s.To-s.From)/2)
}

// episode returns moves with different roles. One of them begins at the time of the aim.
func (pl *planner) episode(a aim, d draws) (moves []move) {
	roles, _ := takeTurn(pl.rotation, d, "roles", roleSets)
	offsets := offsetsOf(roles, d)
	for _, r := range roles {
		own := a
		own.at = max(a.at+offsets[r], 0)
		moves = append(moves, pl.movesFor(r, own, d.of(string(r)))...)
		if r == takesPods && len(moves) > 0 {
			a.spared = moves[0].who
		}
	}
	if len(moves) > 0 && moves[0].takes() == aNode && moves[0].isPinned && d.chance("twice on a node", 25) {
		moves = append(moves, pl.besides(moves[0], a, d.of("same node"))...)
	}
	return moves
}

// offsetsOf says when the roles of an episode begin. What only holds back comes first, since it needs the others to have an effect.
func offsetsOf(roles []role, d draws) map[role]time.Duration {
	position := func(r role) int {
		if r == closes || r == stalls {
			return -1
		}
		if r == takesPods && d.chance("last", 40) {
			return 100
		}
		return d.below("position of "+string(r), 100)
	}
	roles = sorting.Sorted(slices.Values(roles), func(a, b role) int { return position(a) - position(b) })
	offsets, at, zero := map[role]time.Duration{}, time.Duration(0), time.Duration(0)
	for i, r := range roles {
		if i > 0 && position(roles[i-1]) >= 0 {
			at += gapOf(d.of(string(r)))
		} else {
			at += second
		}
		offsets[r] = at
		if i == 0 || d.chance("on time "+string(r), 60) {
			zero = at
		}
	}
	for _, r := range roles {
		offsets[r] -= zero
	}
	return offsets
}

// gapOf draws the time between two moves that are to meet.
func gapOf(d draws) time.Duration {
	if d.chance("at once", 35) {
		return second
	}
	return d.lasting("gap", 2*second, minute)
}

// movesFor returns a move with a role, or none if no kind has it. An operation may also go to other workloads.
func (pl *planner) movesFor(r role, a aim, d draws) (moves []move) {
	k, ok := pl.nextKind(r, d)
	if !ok {
		return nil
	}
	if k.operation == nil || k.operation.onNode {
		return []move{pl.aimed(k, a, d)}
	}
	for _, t := range pl.targets {
		if k.operation.appliesTo(t.workload) && (t.workload == a.workload || len(moves) < 3 && d.chance("also "+t.key, 50)) {
			own := a
			own.workload = t.workload
			moves = append(moves, pl.aimed(k, own, d.of(t.key)))
		}
	}
	return moves
}

// nextKind returns the kind with a role whose turn it is. The role "" stands for all.
func (pl *planner) nextKind(r role, d draws) (kind, bool) {
	options := slices.DeleteFunc(slices.Clone(pl.search.kinds()), func(o option[kind]) bool { return r != "" && o.value.role() != r })
	if pl.prefersCommon {
		for i := range options {
			options[i].weight *= options[i].weight
		}
		return pickWeighted(d, "kind", options)
	}
	return takeTurn(pl.rotation, d, "kind", options)
}

// nextSuddenKind returns a fault of a pod or a node that has no duration, and so acts at once.
func (pl *planner) nextSuddenKind(d draws) (kind, bool) {
	options := slices.DeleteFunc(slices.Clone(pl.search.kinds()), func(o option[kind]) bool {
		_, longest := o.value.durations()
		return longest > 0 || !o.value.hitsNode()
	})
	return takeTurn(pl.rotation, d, "sudden", options)
}

// besides returns another move on the node of a move, for which the budget always has room.
func (pl *planner) besides(m move, a aim, d draws) []move {
	a.at = max(m.at+pick(d, "order", -second, second), 0)
	moves := pl.movesFor(takesPods, a, d)
	for i := range moves {
		if moves[i].hitsNode() {
			moves[i].who, moves[i].isPinned, moves[i].others = m.who, true, nil
		}
	}
	return moves
}

// aimed returns a move of a kind.
func (pl *planner) aimed(k kind, a aim, d draws) move {
	m := move{kind: k, draws: d.of("details"), workload: a.workload, at: a.at, lasts: durationOf(k, d)}
	pl.chooseVictim(&m, a, d)
	return m
}

// noticed is when Kubernetes has reacted to the loss of a node: --node-monitor-grace-period is 50 s, and it looks every 5 s.
const noticed = minute

// durationOf prefers durations after which Kubernetes has reacted, and the longest.
func durationOf(k kind, d draws) time.Duration {
	shortest, longest := k.durations()
	switch n := d.below("duration", 100); {
	case n < 25:
		return longest
	case n < 75 || k.role() != takesPods:
		return min(max(d.between("lasts", noticed, 2*noticed), shortest), longest)
	}
	return d.lasting("lasts", shortest, longest)
}

// afterRecovery delays moves until they follow all of an outline and fit the budget. It returns nil if nothing is judged then.
func (pl *planner) afterRecovery(o *outline, moves []move, r *feedback.Record) []move {
	before := pl.fit(o)
	moves = pl.fit(&outline{o.luck, moves}).moves
	if len(moves) == 0 {
		return nil
	}
	start := slices.MinFunc(moves, func(a, b move) int { return cmp.Compare(a.at, b.at) }).at
	for delay := max(before.recovered()-start, 0); start+delay < longestWindow+pl.ground.steps; delay += 30 * second {
		later := shifted(moves, delay)
		if len(r.Judged) > 0 && r.JudgedAt(start+delay) == 0 {
			return nil
		}
		if pl.search.fits(&outline{o.luck, slices.Concat(before.moves, later)}) {
			return later
		}
	}
	return nil
}

func shifted(moves []move, by time.Duration) []move {
	moves = slices.Clone(moves)
	for i := range moves {
		moves[i].at += by
	}
	return moves
}
