package experiments

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/suspects"
)

// search finds the cause of one finding.
type search struct {
	*trial
	// steps are the suspects that leave a step out, and standing those that change manifests or settings.
	steps, standing group
	// cures have each removed the failure. Some of them are only advice.
	cures []group
}

// conclusion is the result of a search.
type conclusion struct {
	// causes are what the failure needs, the origin first.
	causes []group
	fixes  []group
	// cleared are the suspects without which the failure has remained.
	cleared group
	// failedWrite is a sentence about the step that the causes have made fail, or empty.
	failedWrite string
}

func (s *search) conclude() conclusion {
	s.trySteps()
	s.tryStanding()
	if len(s.cures) == 0 { // In a group, a step that the run needs can have hidden the harmful one.
		s.tryEach(s.steps)
	}
	if len(s.cures) == 0 && !s.finding.Cause.IsEstablished() {
		s.control(controlsIfNot + 1)
	}
	failedWrite := s.explainByFailedWrite()
	causes := s.causes()
	return conclusion{
		causes: causes, fixes: s.fixes(causes), cleared: s.with(remains, slices.Concat(s.steps, s.standing)), failedWrite: failedWrite,
	}
}

func (s *search) trySteps() {
	s.steps = suspects.OfSteps(s.inquiry)
	found := s.withoutPreparations(s.neededByRank(s.steps))
	if len(found) == 0 {
		found = s.together(slices.Concat(s.with(better, s.steps), s.with(remains, s.steps), suspects.OfLaterSteps(s.inquiry)))
	}
	for _, g := range found {
		s.cures = append(s.cures, s.narrowed(g)...)
	}
}

// tryStanding looks for what the steps have run into. The better the answer so far, the fewer suspects it tries.
func (s *search) tryStanding() {
	var steps []*suspects.Step
	for _, suspect := range slices.Concat(s.cures...) {
		steps = append(steps, suspect.Step)
	}
	s.standing = slices.Concat(suspects.OfObjects(s.inquiry, steps), suspects.Remedies(s.inquiry, steps), suspects.OfSettings(s.inquiry))
	s.tryEach(s.standing.ranked(suspects.Blamed))
	s.tryEach(s.standing.ranked(suspects.Likely))
	isRecorded := s.finding.Cause.Basis == reports.ByRefusal
	if isRecorded && (s.hasMistake() || s.finding.Cause.Kind == reports.CauseMissing) {
		return
	}
	s.tryEach(s.standing.ranked(suspects.Unusual))
	if !s.hasMistake() {
		s.tryLacksTogether()
	}
	if !isRecorded && !s.hasOrigin() {
		s.tryEach(s.standing.ranked(suspects.Ordinary))
	}
}

// tryLacksTogether is for a workload that lacks several protections, such as a probe and a hook.
func (s *search) tryLacksTogether() {
	isOther := func(x *suspects.Suspect) bool { return x.Role != suspects.Lack || !x.CanBeCause() }
	lacks := slices.DeleteFunc(slices.Clone(s.standing), isOther)
	found := s.together(slices.Concat(s.with(better, lacks), s.with(remains, lacks)))
	s.cures = append(s.cures, s.withoutBreakers(found)...)
}

// reserve is the number of experiments that are kept for confirming a suspect and for advice.
const reserve = 4

// tryEach tries suspects one by one. Together, one change could bring a failure back that another has removed.
func (s *search) tryEach(all group) {
	for len(all) > 0 {
		n := min(len(all), mostSingly, max(s.lab.affordable()-reserve, 1))
		if len(s.cures) > 0 && s.lab.affordable() < reserve {
			s.lab.exhausted = true
			return
		}
		found := s.withoutBreakers(s.needed(all[:n]))
		s.cures = append(s.cures, slices.DeleteFunc(found, s.blocksNeededStep)...)
		all = all[n:]
	}
}

// blocksNeededStep reports whether a change only makes a step fail that the failure needs, as a stricter disruption budget does to a drain.
func (s *search) blocksNeededStep(g group) bool {
	return slices.ContainsFunc(s.cures, func(cure group) bool {
		return cure[0].Step != nil && s.breaksStep(s.resultOf(g), cure[0].Step.ID)
	})
}

// hasMistake reports whether a change, a field or a setting of the user is confirmed.
func (s *search) hasMistake() bool { return s.hasCause(suspects.Ceiling) }

// hasOrigin reports whether more is confirmed than ordinary values and operations.
func (s *search) hasOrigin() bool { return s.hasCause(suspects.Behaviour) }

// addsLittle reports whether a cure only works around a better explanation.
func (s *search) addsLittle(cure *suspects.Suspect) bool {
	switch {
	case cure.Rank == suspects.Blamed:
		return false
	case cure.Role == suspects.Lack:
		return s.hasCause(suspects.Change)
	}
	return cure.Role == suspects.Circumstance && s.hasCause(suspects.Defect)
}

// hasCause reports whether a suspect with a role, or with an earlier one, is confirmed.
func (s *search) hasCause(role suspects.Role) bool {
	return slices.ContainsFunc(s.cures, func(g group) bool { return g[0].CanBeCause() && g[0].Role <= role })
}

// with returns the suspects that were tried alone and had an effect.
func (s *search) with(e effect, all group) group {
	return slices.DeleteFunc(slices.Clone(all), func(x *suspects.Suspect) bool { return s.effectIn(s.resultOf(group{x})) != e })
}

// causes returns the cures that name a cause, the origin first.
func (s *search) causes() (all []group) {
	slices.SortStableFunc(s.cures, s.compareCauses)
	for _, g := range s.cures {
		repeats := slices.ContainsFunc(all, func(known group) bool { return isAboutTheSame(known[0], g[0]) })
		if g[0].CanBeCause() && !repeats && !s.addsLittle(g[0]) {
			all = append(all, g)
		}
	}
	return all
}

// compareCauses orders by role. Within a role, the step with which the chain begins comes first.
func (s *search) compareCauses(a, b group) int {
	rank := func(g group) suspects.Rank {
		if !g[0].IsStanding() && g[0].Step.ID == s.finding.Cause.Step {
			return suspects.Blamed - 1
		}
		return g[0].Rank
	}
	return cmp.Or(cmp.Compare(a[0].Role, b[0].Role), cmp.Compare(rank(a), rank(b)), cmp.Compare(a.began(), b.began()))
}

func (g group) began() float64 {
	if g[0].Step == nil {
		return 0
	}
	return g[0].Step.Began
}

// isAboutTheSame reports whether a later suspect only names the field or the object of an earlier one again.
func isAboutTheSame(earlier, later *suspects.Suspect) bool {
	isWhole := later.Field == "" && later.Role != suspects.Lack
	return later.IsStanding() && earlier.Object == later.Object && (earlier.Field == later.Field && later.Field != "" || isWhole)
}

// mostFixes is how many fixes are shown.
const mostFixes = 2

// fixes returns the changes that can be advised. More nodes come last. Those that only lessen the failure count if none
// removes it.
func (s *search) fixes(causes []group) (all []group) {
	var fixed group
	cures, addsNodes := slices.Concat(causes, s.cures), func(g group) bool { return g[0].AddsNodes() }
	for _, g := range append(slices.DeleteFunc(slices.Clone(cures), addsNodes), cures...) {
		hasSameField := func(known *suspects.Suspect) bool { return known.Object == g[0].Object && known.Field == g[0].Field }
		if slices.ContainsFunc(fixed, hasSameField) || len(all) == mostFixes {
			continue
		}
		if fix := s.mildest(g); fix != nil {
			all = append(all, fix)
			fixed = append(fixed, g[0])
		}
	}
	if s.hasCause(suspects.Change) { // To take the change back is better than any partial fix.
		return all
	}
	for _, suspect := range s.with(better, s.standing) {
		if g := (group{suspect}); len(all) == 0 && s.canAdvise(g) && s.confirms(g, better) {
			all = append(all, g)
		}
	}
	return all
}

// mildest returns the smallest form of a cure that can be advised, or nil.
func (s *search) mildest(cure group) group {
	for _, milder := range cure[0].Milder {
		g := group{milder.With(milder.Role, suspects.Blamed)} // The cure has shown that the field matters.
		if len(cure) == 1 && s.confirms(g, gone) && s.canAdvise(g) {
			return g
		}
	}
	if s.canAdvise(cure) {
		return cure
	}
	return nil
}

// canAdvise reports whether a user can make a change that was tried, and whether nothing else has failed because of it.
func (s *search) canAdvise(g group) bool {
	isUnfit := func(x *suspects.Suspect) bool { return !s.inquiry.CanAdvise(x) }
	return !slices.ContainsFunc(g, isUnfit) && len(s.newFindings(s.resultOf(g))) == 0
}
