package experiments

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/causes/suspects"
)

// mostSingly is the largest number of suspects that are all tried one by one. More are first tried in as many groups.
const mostSingly = 6

// needed returns the suspects that the failure needs: it goes away without any one of them.
func (t *trial) needed(all group) (found []group) {
	if len(all) == 0 {
		return nil
	}
	parts := slices.Collect(slices.Chunk(all, (len(all)+mostSingly-1)/mostSingly))
	var unclear group
	for i, effect := range t.try(parts...) {
		switch part := parts[i]; {
		case len(part) == 1 && t.confirms(part, gone):
			found = append(found, part)
		case len(part) > 1 && effect == gone:
			found = append(found, t.needed(part)...)
		case len(part) > 1 && effect == unjudged:
			unclear = append(unclear, part...)
		}
	}
	if len(found) == 0 && len(unclear) < len(all) {
		return t.needed(unclear)
	}
	return found
}

// neededByRank is needed, but begins with what the record blames. If that is confirmed, one run can clear all others.
func (t *trial) neededByRank(all group) []group {
	found, others := t.needed(all.ranked(suspects.Blamed)), all.ranked(suspects.Likely, suspects.Unusual, suspects.Ordinary)
	if len(found) > 0 && len(others) > 1 && t.try(others)[0] == remains {
		return found
	}
	return append(found, t.needed(others)...)
}

// together is for a failure that no single suspect removes. It returns the fewest that do so together, or nothing.
func (t *trial) together(all group) []group {
	if len(all) < 2 || t.try(all)[0] != gone {
		return nil
	}
	for _, s := range slices.Backward(slices.Clone(all)) {
		rest := slices.DeleteFunc(slices.Clone(all), func(other *suspects.Suspect) bool { return other == s })
		if len(rest) == 0 {
			break
		}
		switch t.try(rest)[0] {
		case gone:
			all = rest
		case unjudged: // The group may still have a harmless member.
			return nil
		}
	}
	if !t.confirms(all, gone) {
		return nil
	}
	slices.SortStableFunc(all, func(a, b *suspects.Suspect) int { return cmp.Compare(group{a}.began(), group{b}.began()) })
	return []group{all}
}

// narrowed returns the parts of a confirmed suspect that the failure needs, or the suspect itself if none is confirmed.
func (t *trial) narrowed(g group) (all []group) {
	if s := g[0]; len(g) == 1 && t.isOnlyRollOut(s) {
		return []group{{s.With(suspects.Occasion, s.Rank)}}
	}
	if len(g) > 1 || len(g[0].Parts) == 0 {
		return []group{g}
	}
	parts := group(g[0].Parts)
	if len(parts) == 1 && g[0].Rank == suspects.Blamed && len(g[0].Skips) > 0 { // It is all that the step does.
		parts = group{parts[0].With(parts[0].Role, suspects.Blamed)}
	}
	found := t.withoutBreakers(t.neededByRank(parts))
	if len(found) == 0 && len(parts) <= mostSingly && len(g[0].Skips) > 0 {
		found = t.withoutBreakers(t.together(parts))
	}
	if len(found) == 0 {
		return []group{g}
	}
	for _, part := range found {
		all = append(all, t.narrowed(part)...)
	}
	return all
}

// isOnlyRollOut reports whether nothing shows that a change has done more than a restart would have.
func (t *trial) isOnlyRollOut(s *suspects.Suspect) bool {
	if s.Restart == nil {
		return false
	}
	effect := t.try(group{s.Restart})[0]
	return effect == remains || effect == unjudged && s.Step.ID != t.finding.Cause.Step
}

// withoutBreakers leaves out the changes that have only removed the failure by keeping a workload or the rest of their step from
// running.
func (t *trial) withoutBreakers(all []group) []group {
	return slices.DeleteFunc(slices.Clone(all), func(g group) bool {
		result := t.resultOf(g)
		return t.breaksWorkload(result) || len(g[0].Skips) > 0 && t.breaksStep(result, g[0].Step.ID)
	})
}

// withoutPreparations leaves out the steps that have only prepared another needed one, which fails without them.
func (t *trial) withoutPreparations(all []group) []group {
	if working := t.withoutBreakers(all); len(working) > 0 {
		all = working
	}
	return slices.DeleteFunc(slices.Clone(all), func(g group) bool {
		return slices.ContainsFunc(all, func(other group) bool { return t.breaksStep(t.resultOf(g), other[0].Step.ID) })
	})
}

// ranked returns the suspects that have one of some ranks, the best rank first.
func (g group) ranked(ranks ...suspects.Rank) group {
	g = slices.DeleteFunc(slices.Clone(g), func(s *suspects.Suspect) bool { return !slices.Contains(ranks, s.Rank) })
	slices.SortStableFunc(g, func(a, b *suspects.Suspect) int { return int(a.Rank - b.Rank) })
	return g
}
