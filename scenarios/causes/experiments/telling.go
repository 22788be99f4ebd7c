package experiments

import (
	"cmp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/causes/suspects"
)

// telling puts the conclusion of a search into the form of reports.
type telling struct {
	conclusion
	trial *trial
}

// cause returns the cause of the finding. If nothing was confirmed, it is the recorded one with what was tried.
func (t telling) cause() reports.RootCause {
	cause := *t.trial.finding.Cause
	evidence := api.Deref(cause.Evidence, reports.Evidence{})
	race := t.trial.controls.race()
	switch {
	case len(t.causes) > 0:
		evidence = reports.Evidence{Confirmed: t.confirmations()}
		evidence.Summary, evidence.Chain = t.sentences()
		cause = t.confirmedCause(&evidence)
	case race != nil && !cause.IsEstablished():
		evidence = reports.Evidence{Summary: "this is a race: " + race.String(), Chain: t.recordedLinks()}
		cause.Basis, cause.Text = reports.ByRace, strings.Join(append([]string{evidence.Summary}, evidence.Chain...), "; ")
	}
	evidence.Fixes, evidence.Race, evidence.AdviceFailed = t.triedFixes(), race, t.refutesAdvice()
	evidence.Experiments, evidence.Seed, evidence.OutOfBudget = len(t.trial.seen), t.trial.failed.Seed, t.trial.lab.exhausted
	evidence.Cleared = t.clearedSteps()
	cause.Evidence = &evidence
	if cause.Origin != nil && (evidence.AdviceFailed || len(evidence.Fixes) > 0) {
		origin := *cause.Origin
		origin.Advice = ""
		cause.Origin = &origin
	}
	return cause
}

// confirmedCause keeps the recorded obstacle if it is a fact, or if the experiments agree with the chain.
func (t telling) confirmedCause(e *reports.Evidence) reports.RootCause {
	recorded, first := t.trial.finding.Cause, t.causes[0][0]
	links := append([]string{e.Summary}, e.Chain...)
	origin := &reports.Origin{Kind: originKind(first, recorded), Object: first.Object, Field: first.Field, Links: links}
	cause := *recorded
	hasObstacle := !slices.Contains(kindsWithoutObstacle, recorded.Kind) && (recorded.IsEstablished() || t.followsChain())
	if !hasObstacle {
		cause = reports.RootCause{Kind: reports.CauseKind(origin.Kind), Object: first.Object, Witness: recorded.Witness}
	}
	if cause.Kind == reports.CauseSetting {
		cause.Subject = first.Field
	}
	if recorded.Origin != nil && t.followsChain() {
		origin.Advice = recorded.Origin.Advice
	}
	if cause.Kind != reports.CauseWait { // Its text is the split of the time.
		cause.Text = strings.Join(links, "; ")
	}
	cause.Step, cause.Fault = "", false
	if step := t.mainStep(); step != nil {
		cause.Step, cause.Fault = step.ID, step.IsFault
	}
	cause.Basis, cause.Origin = reports.ByExperiment, origin
	return cause
}

var kindsWithoutObstacle = []reports.CauseKind{reports.CauseUntraced, reports.CauseStep, reports.CauseFault, reports.CauseField}

func originKind(s *suspects.Suspect, recorded *reports.RootCause) reports.OriginKind {
	switch o := recorded.Origin; {
	case s.Step == nil:
		return reports.OriginSetting
	case o != nil && o.Kind == reports.OriginLimit && o.Object == s.Object && s.Object != reports.Ref{}:
		return reports.OriginLimit
	case !s.IsStanding() && s.Step.IsFault:
		return reports.OriginFault
	case !s.IsStanding():
		return reports.OriginStep
	}
	return reports.OriginField
}

// mainStep returns the first step that the failure needs, or else the one that has created the origin. It is nil for a setting.
func (t telling) mainStep() *suspects.Step {
	i := slices.IndexFunc(t.causes, func(g group) bool { return !g[0].IsStanding() })
	return t.causes[max(i, 0)][0].Step
}

// clearedSteps returns the IDs of the steps without each of which the failure has remained, if nothing was confirmed.
func (t telling) clearedSteps() (ids []string) {
	for _, s := range slices.Backward(t.cleared) {
		if len(t.causes) == 0 && len(s.Skips) == 1 && s.Skips[0].Command == 0 {
			ids = append(ids, s.Step.ID)
		}
	}
	return ids
}

// followsChain reports whether the experiments have confirmed something that the chain has, and have cleared none of its steps.
func (t telling) followsChain() bool {
	isOnChain := func(s *suspects.Suspect) bool {
		return s.Rank <= suspects.Likely || !s.IsStanding() && slices.Contains(t.trial.inquiry.Chain.Steps, s.Step.ID)
	}
	isStepOfChain := func(s *suspects.Suspect) bool { return len(s.Skips) > 0 && isOnChain(s) && !t.needs(s.Step) }
	return slices.ContainsFunc(slices.Concat(t.causes...), isOnChain) && !slices.ContainsFunc(t.cleared, isStepOfChain)
}

// needs reports whether something that a step has done is confirmed.
func (t telling) needs(step *suspects.Step) bool {
	return slices.ContainsFunc(slices.Concat(t.causes...), func(s *suspects.Suspect) bool { return !s.IsStanding() && s.Step == step })
}

// refutesAdvice reports whether a change in the direction of the record's advice has not helped, or the chain was a wrong one.
func (t telling) refutesAdvice() bool {
	if t.trial.finding.Cause.Basis == reports.ByRefusal {
		return slices.ContainsFunc(t.cleared, func(s *suspects.Suspect) bool { return s.IsStanding() && s.Rank == suspects.Blamed })
	}
	isSuggested := func(s *suspects.Suspect) bool { return s.Rank <= suspects.Likely }
	return slices.ContainsFunc(t.cleared, isSuggested) || len(t.causes) > 0 && !t.followsChain()
}

// longestSummary is the length up to which a summary also names a second cause in full.
const longestSummary = 160

// sentences returns the origin with what else the failure needs, and then the other causes and the recorded links.
func (t telling) sentences() (summary string, chain []string) {
	redact, origin := t.trial.inquiry.Redact, t.causes[0]
	for _, g := range t.causes[1:] {
		chain = append(chain, redact(g.facts()))
	}
	summary = redact(origin.facts())
	if t.failedWrite != "" {
		return t.failedWrite, append([]string{summary}, chain...)
	}
	switch steps, areLater := t.otherSteps(); {
	case len(steps) > 0 && areLater && origin[0].Role != suspects.Occasion:
		summary += "; " + strings.Join(steps, " and ") + " triggered the failure"
	case len(steps) > 0:
		summary += ", together with " + strings.Join(steps, " and ")
	case len(chain) > 0 && len(summary+chain[0]) <= longestSummary:
		summary, chain = summary+", and "+chain[0], chain[1:]
	}
	return summary, append(chain, t.consequences()...)
}

// otherSteps returns the titles of the steps that the failure needs beside its origin, and whether all came after that.
func (t telling) otherSteps() (titles []string, areLater bool) {
	origin, areLater := t.causes[0], true
	for _, s := range slices.Concat(t.causes[1:]...) {
		if !s.IsStanding() && s.Step != origin[0].Step && !slices.Contains(titles, s.Step.Title) {
			titles = append(titles, s.Step.Title)
			areLater = areLater && s.Step.Began >= origin.began()
		}
	}
	const most = 3
	if len(titles) > most {
		titles = []string{titles[0], units.Count(len(titles)-1, "other step")}
	}
	return titles, areLater
}

// facts names the members of a group, and their step only once.
func (g group) facts() string {
	all := []string{g[0].Fact}
	for _, s := range g[1:] {
		fact := s.Fact
		if s.Step != nil && s.Step == g[0].Step {
			fact = strings.TrimPrefix(fact, s.Step.Title+" ") //wording:allow It only avoids saying the same twice.
		}
		all = append(all, fact)
	}
	return strings.Join(all, ", and ")
}

// mostLinks is how many recorded links follow the confirmed causes.
const mostLinks = 3

// recordedLinks returns the last links of the chain.
func (t telling) recordedLinks() (all []string) {
	story := t.trial.inquiry.Chain.Story
	for _, link := range story[max(len(story)-mostLinks, 0):] {
		all = append(all, link.Text)
	}
	return all
}

// consequences returns the recorded links that are not about steps. Of a wrong chain, only the end is known to belong to the failure.
func (t telling) consequences() []string {
	all := slices.DeleteFunc(t.recordedLinks(), func(link string) bool {
		//wording:allow It only chooses the links that are shown.
		return slices.ContainsFunc(t.trial.inquiry.Steps, func(s *suspects.Step) bool { return strings.HasPrefix(link, s.Title+" ") })
	})
	all = slices.DeleteFunc(all, t.isRefuted)
	if t.followsChain() || t.trial.finding.Cause.Basis == reports.ByRefusal {
		return all
	}
	return all[max(len(all)-1, 0):]
}

// isRefuted reports whether a link names a field of the chain that an experiment has changed in vain.
func (t telling) isRefuted(link string) bool {
	return t.trial.finding.Cause.Basis == reports.OnlySeen && slices.ContainsFunc(t.cleared, func(s *suspects.Suspect) bool {
		//wording:allow It only chooses the links that are shown.
		return s.Role == suspects.Condition && s.Rank <= suspects.Likely && strings.Contains(link, s.Field)
	})
}

func (t telling) confirmations() (all []reports.Confirmation) {
	for _, g := range t.causes {
		c := reports.Confirmation{Object: g[0].Object, Field: g[0].Field}
		var ways []string
		for _, s := range t.mildestOf(g) {
			ways = append(ways, s.Without)
		}
		for _, s := range g {
			if !s.IsStanding() && !slices.Contains(c.Steps, s.Step.ID) {
				c.Steps = append(c.Steps, s.Step.ID)
			}
		}
		c.Text = t.trial.inquiry.Redact(strings.Join(ways, " and "))
		if len(g) > 1 {
			c.Text += " together"
		}
		all = append(all, c)
	}
	return all
}

// mildestOf returns the fix that is a milder form of a cause's change, or else that change.
func (t telling) mildestOf(cause group) group {
	for _, fix := range t.fixes {
		if slices.ContainsFunc(cause[0].Milder, func(milder *suspects.Suspect) bool { return milder.ID == fix[0].ID }) {
			return fix
		}
	}
	return cause
}

func (t telling) triedFixes() (all []reports.TriedFix) {
	for _, g := range t.fixes {
		fix := reports.TriedFix{Effect: t.trial.improvement(t.trial.resultOf(g))}
		var changes []string
		for _, s := range g {
			changes = append(changes, s.Advice)
			fix.Caveat = cmp.Or(fix.Caveat, s.Caveat)
		}
		fix.Text = t.trial.inquiry.Redact(strings.Join(changes, ", and "))
		all = append(all, fix)
	}
	return all
}
