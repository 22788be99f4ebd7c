package compare

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
)

// Part is a document with the name of its file.
type Part struct {
	File     string
	Document *comparison.Document
}

// Merge puts the documents of a comparison's shards together. All must come from one build. Shards may overlap,
// but then their runs must agree.
func Merge(parts []Part) (*comparison.Document, error) {
	first := parts[0]
	type origin struct {
		file string
		run  comparison.Run
	}
	seen := map[Cell]origin{}
	var runs []comparison.Run
	for _, p := range parts {
		if a, b := first.Document.Binary, p.Document.Binary; a != b {
			return nil, fmt.Errorf("%s and %s are not of one comparison: they come from different builds, %q and %q", first.File, p.File, a, b)
		}
		if part := Differ(first.Document.Header, p.Document.Header); part != "" {
			return nil, fmt.Errorf("%s and %s are not of one comparison: they differ in %s", first.File, p.File, part)
		}
		for _, r := range p.Document.Runs() {
			c := cellOf(&r)
			if before, ok := seen[c]; !ok {
				seen[c] = origin{p.File, r}
				runs = append(runs, r)
			} else if !agree(&before.run, &r) {
				return nil, fmt.Errorf("%s and %s disagree on %s: one of them was changed, or runs of this binary do not repeat", before.file, p.File, c)
			}
		}
	}
	cells := Cells(first.Document.Header)
	if left := Without(cells, runs); len(left) > 0 {
		return nil, fmt.Errorf("%d of %d runs are in none of the files, the first of them %s", len(left), len(cells), left[0])
	}
	noteMissingFindings(first.Document.Metrics, runs)
	return comparison.New(first.Document.Header, guarded(first.Document.Metrics), runs), nil
}

// agree reports whether two runs have the same values and the same kinds of findings.
func agree(a, b *comparison.Run) bool {
	return a.SameMeasures(b) && slices.EqualFunc(a.Findings, b.Findings, func(x, y reports.Finding) bool { return x.Key() == y.Key() })
}

const codeFindingsNotRecorded reports.Code = "findings-not-recorded"

// noteMissingFindings adds a note to runs of scenarios that an older release wrote. These have no placements.
func noteMissingFindings(metrics []comparison.Metric, runs []comparison.Run) {
	for i := range runs {
		if r := &runs[i]; find(metrics, "failed_checks") != nil && r.Placements == "" && len(r.Findings)+len(r.Notes) == 0 {
			r.Notes = []reports.Note{{Kind: reports.Skipped, Code: codeFindingsNotRecorded,
				Message: "the build that wrote the parts recorded only failed steps, expectations and measures: other findings and all notes are unknown"}}
		}
	}
}
