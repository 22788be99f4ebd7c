package baseline

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
)

// matching has the seeds that cannot be compared, by the reason.
type matching struct {
	missing, added, failedBefore, twiceBefore, twice []uint64
	// broke held in the baseline. worse failed there too, but has a further finding.
	broke, worse failures
	// unknownInput is why a run that held in the baseline is not decided.
	unknownInput string
}

// failures are seeds that fail, with the answer of the first.
type failures struct {
	seeds []uint64
	first reports.Answer
}

func (f *failures) add(seed uint64, a reports.Answer) {
	if f.seeds = append(f.seeds, seed); len(f.seeds) == 1 {
		f.first = a
	}
}

// uniqueSeeds keeps one run per seed, preferring a failed one, and also returns the duplicate seeds.
func uniqueSeeds(runs []*reports.Report) (kept []*reports.Report, again []uint64) {
	for _, r := range runs {
		i := slices.IndexFunc(kept, func(k *reports.Report) bool { return k.Seed == r.Seed })
		if i < 0 {
			kept = append(kept, r)
			continue
		}
		if !slices.Contains(again, r.Seed) {
			again = append(again, r.Seed)
		}
		if kept[i].Held() && !r.Held() {
			kept[i] = r
		}
	}
	return kept, again
}

// match pairs runs by seed, and reports those that cannot be compared. In the pairs of failed, at least one run has not held.
func (s *Scenario) match(before, after []*reports.Report) (pairs, failed []pair) {
	var m matching
	before, m.twiceBefore = uniqueSeeds(before)
	after, m.twice = uniqueSeeds(after)
	for _, r := range before {
		if find(after, r.Seed) == nil && !r.Extra {
			m.missing = append(m.missing, r.Seed)
		}
	}
	for _, r := range after {
		switch b := find(before, r.Seed); {
		case b == nil && r.Extra:
		case b == nil:
			m.added = append(m.added, r.Seed)
		case b.Mode != r.Mode:
			text := fmt.Sprintf("cannot be compared with seed %d: the mode is %s, and was %s", r.Seed, r.Mode, b.Mode)
			s.problem(codeNotComparable, []uint64{r.Seed}, text)
		case b.Held() && r.Held():
			pairs = append(pairs, pair{b, r})
			s.Seeds = append(s.Seeds, r.Seed)
		default:
			m.addFailed(pair{b, r})
			failed = append(failed, pair{b, r})
		}
	}
	s.report(&m)
	return pairs, failed
}

func (m *matching) addFailed(p pair) {
	if all := p.after.Findings(); p.before.Held() && len(all) > 0 && all[0].Code == reports.CodeUnknownInput {
		m.unknownInput = all[0].Message // Failures would have come first.
		return
	}
	if p.before.Held() {
		m.broke.add(p.after.Seed, p.after.Answer())
		return
	}
	m.failedBefore = append(m.failedBefore, p.after.Seed)
	if f := newFailure(p.before, p.after); f != nil {
		m.worse.add(p.after.Seed, p.after.AnswerTo(f))
	}
}

// report adds the problems and notes about seeds that were not compared.
func (s *Scenario) report(m *matching) {
	s.unknownInput = m.unknownInput
	if f := m.broke; len(f.seeds) > 0 {
		s.problem(codeFailedNow, f.seeds, fmt.Sprintf("failed with %s, but held in the baseline: %s", seedList(f.seeds), describe(f.first)))
		s.broke = fmt.Sprintf("%s now fails with %s: %s", s.Name, units.Count(len(f.seeds), "seed"), f.first.Text)
	}
	if f := m.worse; len(f.seeds) > 0 {
		text := fmt.Sprintf("has a finding with %s that the baseline lacks: %s", seedList(f.seeds), describe(f.first))
		s.problem(codeNewFailure, f.seeds, text)
		s.broke = cmp.Or(s.broke, fmt.Sprintf("%s fails in a new way: %s", s.Name, f.first.Text))
	}
	for _, note := range []struct {
		seeds []uint64
		code  reports.Code
		text  string
	}{
		{m.missing, codeSeedsNotRun, "only the baseline has"},
		{m.added, codeSeedsNotInBaseline, "the baseline lacks"},
		{m.failedBefore, codeFailedInBaseline, "failed in the baseline, and not compared:"},
		{m.twiceBefore, codeSeedsTwiceInBaseline, "counted once, though the baseline has several runs of"},
		{m.twice, codeSeedsTwice, "counted once, though there are several runs of"},
	} {
		if len(note.seeds) > 0 {
			s.note(reports.Skipped, note.code, note.text+" "+seedList(note.seeds))
		}
	}
	if len(s.Seeds) == 0 && len(s.Problems) == 0 && len(m.added) > 0 { // A run that failed only in the baseline is not a problem.
		s.problem(codeNotComparable, m.added, "was not compared: the baseline lacks "+seedList(m.added))
	}
}

// describe returns the result of a run that failed, with its cause if that is known.
func describe(a reports.Answer) string {
	text := a.Text
	if a.Check != "" {
		text = a.Check + ": " + text
	}
	if a.Established {
		text += "; cause: " + a.Cause
	}
	return text
}

func find(runs []*reports.Report, seed uint64) *reports.Report {
	if i := slices.IndexFunc(runs, func(r *reports.Report) bool { return r.Seed == seed }); i >= 0 {
		return runs[i]
	}
	return nil
}
