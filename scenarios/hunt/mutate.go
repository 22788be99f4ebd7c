package hunt

import (
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/internal/record/feedback"
)

// mutation is a plan that is being made from a lead. Its first moves have the first claim on the budget.
type mutation struct {
	outline
	planner *planner
	from    *lead
	// harm is when the lead was at its worst.
	harm feedback.Span
}

// changes are the ways in which a plan builds on another.
var changes = []option[func(*mutation, draws)]{
	{value: (*mutation).press, name: "press", weight: 12},
	{value: (*mutation).add, name: "add", weight: 30},
	{value: (*mutation).retarget, name: "retarget", weight: 12},
	{value: (*mutation).replace, name: "replace", weight: 5},
	{value: (*mutation).nudge, name: "nudge", weight: 7},
	{value: (*mutation).shift, name: "shift", weight: 12},
	{value: (*mutation).stretch, name: "stretch", weight: 7},
	{value: (*mutation).repeat, name: "repeat", weight: 10},
	{value: (*mutation).join, name: "join", weight: 7},
	{value: (*mutation).drop, name: "drop", weight: 3},
	{value: (*mutation).reseed, name: "reseed", weight: 3},
}

// pressPercent is the share of plans that only press, if their lead has come close to a failure.
const pressPercent = 40

// mutate makes one to three changes to the plan of a lead.
func (pl *planner) mutate(from *lead, d draws) *outline {
	own := *pl
	own.prefersCommon = pl.ground.isAboutWorkloads() && d.chance("common", 70)
	m := &mutation{outline: outline{from.luck, slices.Clone(from.moves)}, planner: &own, from: from, harm: pl.harm(from, d)}
	if pl.ground.isAboutWorkloads() {
		m.moves = from.causes()
	}
	isPressed, _ := takeTurn(pl.rotation, d, fmt.Sprint("press ", isMargin(&from.gauge)), []option[bool]{
		{value: true, name: "yes", weight: pressPercent},
		{value: false, name: "no", weight: 100 - pressPercent},
	})
	if isPressed && pl.ground.isAboutWorkloads() && (isMargin(&from.gauge) || from.gauge.IsLoad) {
		own.prefersCommon = true
		m.press(d)
		return &m.outline
	}
	for n := range pick(d, "changes", 1, 1, 1, 2, 2, 3) {
		each := d.of(fmt.Sprint("change ", n))
		if change, _ := takeTurn(pl.rotation, each, fmt.Sprint("change ", min(n, 1)), changes); len(m.moves) > 0 {
			change(m, each)
		}
	}
	return &m.outline
}

// isNear reports whether a move can have had a part in the harm.
func isNear(m move, harm feedback.Span) bool {
	return m.at <= harm.To && m.at+m.lasts+recovery >= harm.From
}

// near returns the moves that can have had a part in a harm, or all if none has.
func near(moves []move, harm feedback.Span) []move {
	if some := slices.DeleteFunc(slices.Clone(moves), func(m move) bool { return !isNear(m, harm) }); len(some) > 0 {
		return some
	}
	return slices.Clone(moves)
}

// choose returns a move for which wanted is true, if possible one that is near the harm. It returns nil if there is none.
func (m *mutation) choose(d draws, wanted func(move) bool) *move {
	var options []option[*move]
	for i, candidate := range m.moves {
		o := option[*move]{value: &m.moves[i], weight: 1}
		if isNear(candidate, m.harm) {
			o.weight = 8
		}
		if wanted(candidate) {
			options = append(options, o)
		}
	}
	chosen, _ := pickWeighted(d, "move", options)
	return chosen
}

func anyMove(move) bool { return true }

// aimAt returns an aim at the workload that the lead is about.
func (m *mutation) aimAt(at time.Duration, d draws) aim {
	a := aim{record: m.from.Record, workload: m.planner.target(m.from.gauge.Workload), at: at, isExact: true}
	if other := m.choose(d, func(other move) bool { return other.workload != nil }); a.workload == nil && other != nil {
		a.workload = m.planner.target(other.workload.key)
	}
	if !a.hasPods() || d.chance("other workload", 35) {
		a.workload = m.planner.nextTarget(a, d)
	}
	return a
}

// press takes a pod that still serves when the harm begins. That replaces what the plan has taken, if the budget has no room for both.
func (m *mutation) press(d draws) {
	a := m.aimAt(m.harm.From+min(second, (m.harm.To-m.harm.From)/2), d)
	k, ok := m.planner.nextKind(takesPods, d)
	if sudden, exists := m.planner.nextSuddenKind(d); exists && d.chance("sudden", 50) {
		k, ok = sudden, true
	}
	if !ok {
		return
	}
	hit := m.planner.aimed(k, a, d)
	if serving := a.servingNodes(m.planner.ground); hit.hitsNode() && len(serving) > 0 {
		hit.who, hit.isPinned, hit.others = m.planner.nextNode(serving, d), true, nil
	}
	m.moves = append([]move{hit}, m.moves...)
}

// add adds a move while the harm lasts. It prefers a role that the plan lacks then.
func (m *mutation) add(d draws) {
	a := m.aimAt(timeIn(m.harm, d), d)
	if !m.planner.ground.isAboutWorkloads() {
		m.moves = append(m.planner.movesFor("", a, d), m.moves...)
		return
	}
	roles, present := slices.Clone(episodeRoles), near(m.moves, m.harm)
	for i := range roles {
		if !slices.ContainsFunc(present, func(other move) bool { return other.role() == roles[i].value }) {
			roles[i].weight *= 3
		}
	}
	r, _ := pickWeighted(d, "role", roles)
	if (r == closes || r == stalls) && d.chance("first", 70) {
		a.at = max(pick(d, "before", present...).at-second, 0)
	}
	m.moves = append(m.planner.movesFor(r, a, d), m.moves...)
}

// retarget gives a move another victim, and other details.
func (m *mutation) retarget(d draws) {
	chosen := m.choose(d, func(other move) bool { return other.hitsNode() && other.site == nil })
	if chosen == nil || d.chance("any", 25) {
		chosen = m.choose(d, anyMove)
	}
	chosen.draws = d.of("details")
	if chosen.site == nil {
		a := m.aimAt(chosen.at, d)
		chosen.workload = a.workload
		m.planner.chooseVictim(chosen, a, d)
	}
}

// replace puts another kind with the same role in the place of a move.
func (m *mutation) replace(d draws) {
	chosen := m.choose(d, func(other move) bool { return other.role() == takesPods || other.role() == stalls })
	if chosen == nil {
		return
	}
	k, ok := m.planner.nextKind(chosen.role(), d)
	if !ok {
		return
	}
	other := m.planner.aimed(k, m.aimAt(chosen.at, d), d)
	if other.hitsNode() && chosen.hitsNode() && chosen.isPinned {
		other.who, other.isPinned, other.workload, other.others = chosen.who, true, chosen.workload, nil
	}
	*chosen = other
}

// nudge makes a move a little earlier or later.
func (m *mutation) nudge(d draws) {
	chosen := m.choose(d, anyMove)
	chosen.at = max(chosen.at+pick[time.Duration](d, "direction", -1, 1)*d.lasting("by", second, 90*second), 0)
}

// shift moves the harm to a moment of the run without faults.
func (m *mutation) shift(d draws) {
	moves := near(m.moves, m.harm)
	by := timeIn(m.planner.nextMoment("shift", d).Span, d) - m.harm.From
	for _, other := range moves {
		by = max(by, -other.at)
	}
	m.moves = m.followPods(shifted(moves, by), m.planner.calm.Record, d)
	m.harm = feedback.Span{From: m.harm.From + by, To: min(m.harm.To+by, feedback.Open)}
}

// followPods gives those moves another node whose workload has left theirs.
func (m *mutation) followPods(moves []move, r *feedback.Record, d draws) []move {
	for i := range moves {
		own := &moves[i]
		a := aim{record: r, workload: own.workload, at: own.at, isExact: true}
		if used := a.nodes(m.planner.ground); own.role() == takesPods && own.hitsNode() && len(used) > 0 &&
			!slices.Contains(used, own.who) {
			own.who, own.others = pick(d, fmt.Sprint("node ", i), used...), nil
		}
	}
	return moves
}

// stretch makes a move last as long as it can, or for another time.
func (m *mutation) stretch(d draws) {
	chosen := m.choose(d, func(other move) bool { return other.lasts > second })
	if chosen == nil {
		return
	}
	shortest, longest := chosen.durations()
	if chosen.lasts < longest && d.chance("longest", 60) {
		chosen.lasts = longest
	} else {
		chosen.lasts = d.lasting("lasts", shortest, longest)
	}
}

// repeat does a move again while the harm lasts, or does all of them again as soon as the budget allows.
func (m *mutation) repeat(d draws) {
	if chosen := m.choose(d, func(other move) bool { return other.role() != takesPods }); chosen != nil && d.chance("soon", 35) {
		again := *chosen
		again.at, again.draws = again.at+gapOf(d), d.of("details")
		m.moves = append(m.moves, again)
		return
	}
	moves := near(m.moves, m.harm)
	if takers := slices.DeleteFunc(slices.Clone(moves), func(other move) bool { return other.role() != takesPods }); d.chance("less", 60) {
		moves = takers
	}
	later := m.planner.afterRecovery(&m.outline, shifted(moves, pick(d, "delay", 0, d.lasting("later", minute, 5*minute))), m.from.Record)
	m.moves = append(m.moves, m.followPods(later, m.from.Record, d)...)
}

// join adds the moves of another lead, so that the harms of both meet.
func (m *mutation) join(d draws) {
	other := m.planner.chooseLead(d)
	if other.parent == m.from.parent {
		return
	}
	harm := m.planner.harm(other, d)
	moves := m.followPods(shifted(near(other.moves, harm), timeIn(m.harm, d)-harm.From), m.from.Record, d)
	if d.chance("first", 40) {
		m.moves = append(moves, m.moves...)
	} else {
		m.moves = append(m.moves, moves...)
	}
}

// drop leaves out a move, which may have helped the application.
func (m *mutation) drop(d draws) {
	if len(m.moves) > 1 {
		i := d.below("move", len(m.moves))
		m.moves = slices.Delete(m.moves, i, i+1)
	}
}

// reseed runs the plan with other places of pods and another order of events.
func (m *mutation) reseed(d draws) {
	m.seed, m.likeSurvey = d.of("seed").key>>12, false // Short enough for every reader of JSON and YAML.
	for i := range m.moves {
		m.moves[i].isPinned = false
	}
}
