package search

import (
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/observe/feedback"
)

// mutation is a plan that is being made from a lead. Its first moves have the first claim on the budget.
type mutation struct {
	plans.Outline
	planner *planner
	from    *lead
	// harm is when the lead was at its worst.
	harm feedback.Span
}

// changes are the ways in which a plan builds on another.
var changes = []option[func(*mutation, plans.Draws)]{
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
func (pl *planner) mutate(from *lead, d plans.Draws) *plans.Outline {
	own := *pl
	own.prefersCommon = pl.ground.IsAboutWorkloads() && d.Chance("common", 70)
	m := &mutation{
		Outline: plans.Outline{Luck: from.Luck, Moves: slices.Clone(from.Moves)}, planner: &own, from: from, harm: pl.harm(from, d),
	}
	if pl.ground.IsAboutWorkloads() {
		m.Moves = from.causes()
	}
	isPressed := pl.isDue(d, fmt.Sprint("press ", isMargin(&from.gauge)), pressPercent)
	if isPressed && pl.ground.IsAboutWorkloads() && (isMargin(&from.gauge) || from.gauge.IsLoad) {
		own.prefersCommon = true
		m.press(d)
		return &m.Outline
	}
	for n := range plans.Pick(d, "changes", 1, 1, 1, 2, 2, 3) {
		each := d.Of(fmt.Sprint("change ", n))
		if change, _ := takeTurn(pl.rotation, each, fmt.Sprint("change ", min(n, 1)), changes); len(m.Moves) > 0 {
			change(m, each)
		}
	}
	return &m.Outline
}

// isNear reports whether a move can have had a part in the harm.
func isNear(m plans.Move, harm feedback.Span) bool {
	return m.At <= harm.To && m.At+m.Lasts+plans.Recovery >= harm.From
}

// near returns the moves that can have had a part in a harm, or all if none has.
func near(moves []plans.Move, harm feedback.Span) []plans.Move {
	if some := slices.DeleteFunc(slices.Clone(moves), func(m plans.Move) bool { return !isNear(m, harm) }); len(some) > 0 {
		return some
	}
	return slices.Clone(moves)
}

// choose returns a move for which wanted is true, if possible one that is near the harm. It returns nil if there is none.
func (m *mutation) choose(d plans.Draws, wanted func(plans.Move) bool) *plans.Move {
	var options []option[*plans.Move]
	for i, candidate := range m.Moves {
		o := option[*plans.Move]{value: &m.Moves[i], weight: 1}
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

func anyMove(plans.Move) bool { return true }

// aimAt returns an aim at the workload that the lead is about.
func (m *mutation) aimAt(at time.Duration, d plans.Draws) Aim {
	a := Aim{Record: m.from.Record, Workload: m.planner.target(m.from.gauge.Workload), At: at, isExact: true}
	if other := m.choose(d, func(other plans.Move) bool { return other.Workload != nil }); a.Workload == nil && other != nil {
		a.Workload = m.planner.target(other.Workload.Key)
	}
	if !a.hasPods() || d.Chance("other workload", 35) {
		a.Workload = m.planner.nextTarget(a, d)
	}
	return a
}

// press takes a pod that still serves when the harm begins. That replaces what the plan has taken, if the budget has no room for both.
func (m *mutation) press(d plans.Draws) {
	a := m.aimAt(m.harm.From+min(time.Second, (m.harm.To-m.harm.From)/2), d)
	k, ok := m.planner.nextKind(TakesPods, d)
	if sudden, exists := m.planner.nextSuddenKind(d); exists && d.Chance("sudden", 50) {
		k, ok = sudden, true
	}
	if !ok {
		return
	}
	hit := m.planner.aimed(k, a, d)
	if serving := a.servingNodes(m.planner.ground); hit.HitsNode() && len(serving) > 0 {
		hit.Who, hit.IsPinned, hit.Others = m.planner.nextNode(serving, d), true, nil
	}
	m.Moves = append([]plans.Move{hit}, m.Moves...)
}

// add adds a move while the harm lasts. It prefers a role that the plan lacks then.
func (m *mutation) add(d plans.Draws) {
	a := m.aimAt(timeIn(m.harm, d), d)
	if !m.planner.ground.IsAboutWorkloads() {
		m.Moves = append(m.planner.movesFor("", a, d), m.Moves...)
		return
	}
	roles, present := slices.Clone(episodeRoles), near(m.Moves, m.harm)
	for i := range roles {
		if !slices.ContainsFunc(present, func(other plans.Move) bool { return RoleOf(other.Kind) == roles[i].value }) {
			roles[i].weight *= 3
		}
	}
	r, _ := pickWeighted(d, "role", roles)
	if (r == closes || r == stalls) && d.Chance("first", 70) {
		a.At = max(plans.Pick(d, "before", present...).At-time.Second, 0)
	}
	m.Moves = append(m.planner.movesFor(r, a, d), m.Moves...)
}

// retarget gives a move another victim, and other details.
func (m *mutation) retarget(d plans.Draws) {
	chosen := m.choose(d, func(other plans.Move) bool { return other.HitsNode() && other.Site == nil })
	if chosen == nil || d.Chance("any", 25) {
		chosen = m.choose(d, anyMove)
	}
	chosen.Draws = d.Of("details")
	if chosen.Site == nil {
		a := m.aimAt(chosen.At, d)
		chosen.Workload = a.Workload
		m.planner.chooseVictim(chosen, a, d)
	}
}

// replace puts another kind with the same role in the place of a move.
func (m *mutation) replace(d plans.Draws) {
	chosen := m.choose(d, func(other plans.Move) bool { return RoleOf(other.Kind) == TakesPods || RoleOf(other.Kind) == stalls })
	if chosen == nil {
		return
	}
	k, ok := m.planner.nextKind(RoleOf(chosen.Kind), d)
	if !ok {
		return
	}
	other := m.planner.aimed(k, m.aimAt(chosen.At, d), d)
	if other.HitsNode() && chosen.HitsNode() && chosen.IsPinned {
		other.Who, other.IsPinned, other.Workload, other.Others = chosen.Who, true, chosen.Workload, nil
	}
	*chosen = other
}

// nudge makes a move a little earlier or later.
func (m *mutation) nudge(d plans.Draws) {
	chosen := m.choose(d, anyMove)
	chosen.At = max(chosen.At+plans.Pick[time.Duration](d, "direction", -1, 1)*d.Lasting("by", time.Second, 90*time.Second), 0)
}

// shift moves the harm to a moment of the run without faults.
func (m *mutation) shift(d plans.Draws) {
	moves := near(m.Moves, m.harm)
	by := timeIn(m.planner.nextMoment("shift", d).Span, d) - m.harm.From
	for _, other := range moves {
		by = max(by, -other.At)
	}
	m.Moves = m.followPods(shifted(moves, by), m.planner.calm.Record, d)
	m.harm = feedback.Span{From: m.harm.From + by, To: min(m.harm.To+by, feedback.Open)}
}

// followPods gives those moves another node whose workload has left theirs.
func (m *mutation) followPods(moves []plans.Move, r *feedback.Record, d plans.Draws) []plans.Move {
	for i := range moves {
		own := &moves[i]
		a := Aim{Record: r, Workload: own.Workload, At: own.At, isExact: true}
		if used := a.Nodes(m.planner.ground); RoleOf(own.Kind) == TakesPods && own.HitsNode() && len(used) > 0 &&
			!slices.Contains(used, own.Who) {
			own.Who, own.Others = plans.Pick(d, fmt.Sprint("node ", i), used...), nil
		}
	}
	return moves
}

// stretch makes a move last as long as it can, or for another time.
func (m *mutation) stretch(d plans.Draws) {
	chosen := m.choose(d, func(other plans.Move) bool { return other.Lasts > time.Second })
	if chosen == nil {
		return
	}
	shortest, longest := chosen.Durations()
	if chosen.Lasts < longest && d.Chance("longest", 60) {
		chosen.Lasts = longest
	} else {
		chosen.Lasts = d.Lasting("lasts", shortest, longest)
	}
}

// repeat does a move again while the harm lasts, or does all of them again as soon as the budget allows.
func (m *mutation) repeat(d plans.Draws) {
	if chosen := m.choose(d, func(other plans.Move) bool { return RoleOf(other.Kind) != TakesPods }); chosen != nil &&
		d.Chance("soon", 35) {
		again := *chosen
		again.At, again.Draws = again.At+gapOf(d), d.Of("details")
		m.Moves = append(m.Moves, again)
		return
	}
	moves := near(m.Moves, m.harm)
	if takers := slices.DeleteFunc(slices.Clone(moves), func(other plans.Move) bool {
		return RoleOf(other.Kind) != TakesPods
	}); d.Chance("less", 60) {
		moves = takers
	}
	later := m.planner.afterRecovery(&m.Outline, shifted(moves,
		plans.Pick(d, "delay", 0, d.Lasting("later", time.Minute, 5*time.Minute))), m.from.Record)
	m.Moves = append(m.Moves, m.followPods(later, m.from.Record, d)...)
}

// join adds the moves of another lead, so that the harms of both meet.
func (m *mutation) join(d plans.Draws) {
	other := m.planner.chooseLead(d)
	if other.parent == m.from.parent {
		return
	}
	harm := m.planner.harm(other, d)
	moves := m.followPods(shifted(near(other.Moves, harm), timeIn(m.harm, d)-harm.From), m.from.Record, d)
	if d.Chance("first", 40) {
		m.Moves = append(moves, m.Moves...)
	} else {
		m.Moves = append(m.Moves, moves...)
	}
}

// drop leaves out a move, which may have helped the application.
func (m *mutation) drop(d plans.Draws) {
	if len(m.Moves) > 1 {
		i := d.Below("move", len(m.Moves))
		m.Moves = slices.Delete(m.Moves, i, i+1)
	}
}

// reseed runs the plan with other places of pods and another order of events.
func (m *mutation) reseed(d plans.Draws) {
	m.Seed, m.LikeSurvey = d.Of("seed").Key>>12, false // Short enough for every reader of JSON and YAML.
	for i := range m.Moves {
		m.Moves[i].IsPinned = false
	}
}
