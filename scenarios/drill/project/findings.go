package project

import (
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// sharedFinding is a finding of one target, with the names of the later targets that have it too.
type sharedFinding struct {
	sheet.Finding
	// key identifies equal findings of different targets: it has the place, the text without the name of the target, and the suggested
	// entries of accept. It is empty for a finding without a place, which is never merged.
	key     string
	target  string
	alsoIn  []string
	isWorst bool
}

// findingsOf returns the findings of all targets. The worst one of each target comes first, so that one target does not hide the others.
// A mistake in a file that several targets read is listed once.
func findingsOf(parts []part) []sheet.Finding {
	var worst, others []sheet.Finding
	for _, f := range sharedFindings(parts) {
		if len(f.alsoIn) > 0 {
			f.Facts = slices.Concat([]sheet.Fact{{Label: "also in", Text: format.Abridge(f.alsoIn)}}, f.Facts)
		}
		if f.isWorst {
			worst = append(worst, f.Finding)
		} else {
			others = append(others, f.Finding)
		}
	}
	return append(worst, others...)
}

func sharedFindings(parts []part) (all []*sharedFinding) {
	first := map[string]*sharedFinding{}
	for _, p := range parts {
		for i, own := range p.sheet.Findings {
			f := p.share(own)
			if earlier := first[f.key]; earlier != nil && f.key != "" && earlier.target != p.Name {
				earlier.alsoIn = slices.Compact(append(earlier.alsoIn, p.Name))
				f = earlier
			} else {
				first[f.key] = f
				all = append(all, f)
			}
			f.isWorst = f.isWorst || i == 0
		}
	}
	return all
}

// share adds the name of the target to a finding, and the command that repeats it.
//
//wording:allow It only avoids naming a folder twice, and compares two findings whatever their words are.
func (p part) share(f sheet.Finding) *sharedFinding {
	text := strings.TrimPrefix(f.Text, p.Name+": ")
	f.Text = p.Name + ": " + text
	repeat := sheet.Repeat(p.Repeat)
	if !slices.ContainsFunc(f.Facts, func(fact sheet.Fact) bool { return fact.Label == repeat.Label }) {
		f.Facts = append(slices.Clip(f.Facts), repeat)
	}
	shared := &sharedFinding{Finding: f, target: p.Name}
	if f.Place == "" {
		return shared
	}
	shared.key = f.Place + "\n" + strings.ReplaceAll(text, "patching "+strconv.Quote(p.Name), "patching")
	for _, fact := range f.Facts {
		if fact.Command && fact.Label != repeat.Label {
			shared.key += "\n" + fact.Text
		}
	}
	return shared
}
