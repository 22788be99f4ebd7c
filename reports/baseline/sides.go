package baseline

import (
	"cmp"
	"path/filepath"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// side describes one of the two reports.
type side struct {
	file, short string
	runs        int
	host        reports.Host
}

func runSide(runs []*reports.Report) side {
	if len(runs) == 0 {
		return side{}
	}
	return side{runs: len(runs), host: runs[0].Host}
}

func comparisonSide(d *comparison.Document) side {
	return side{runs: len(d.Runs()), host: reports.Host{Build: d.Binary}}
}

// NameFiles tells the result from which files the earlier and the later runs were read, so that its sheet names them.
func (r *Result) NameFiles(before, after string) {
	was, is := &r.sides[0], &r.sides[1]
	was.file, is.file = before, after
	was.short, is.short = filepath.Base(before), filepath.Base(after)
	if was.short == is.short {
		was.short, is.short = before, after
	}
}

// names returns what the earlier and the later runs are called.
func (r *Result) names() (before, after string) {
	return cmp.Or(r.sides[0].short, "baseline"), cmp.Or(r.sides[1].short, "later runs")
}

func (r *Result) subject() string {
	before, after := r.names()
	switch {
	case r.isNamed():
		return after + " against " + before
	case len(r.OtherCosts) > 0:
		return "baseline with another cost table"
	}
	return "baseline"
}

func (r *Result) isNamed() bool { return r.sides[0].file != "" }

// sideTable says where the two files come from. It leaves out what neither of them records.
func (r *Result) sideTable() sheet.Section {
	was, is := &r.sides[0], &r.sides[1]
	if !r.isNamed() {
		return sheet.Section{}
	}
	rows := [][]string{
		{"file", was.file, is.file},
		{"written", was.written(), is.written()},
		{"commit", was.host.Commit, is.host.Commit},
		{"build", was.host.Build, is.host.Build},
		{"runs", units.Grouped(int64(was.runs)), units.Grouped(int64(is.runs))},
	}
	rows = slices.DeleteFunc(rows, func(row []string) bool { return row[1]+row[2] == "" })
	return sheet.Section{Title: "The two reports", Shown: sheet.Verbose, Table: sheet.Table([]string{"report", "old", "new"}, rows)}
}

func (s *side) written() string {
	at, err := time.Parse(time.RFC3339, s.host.Time)
	if err != nil {
		return ""
	}
	return at.UTC().Format("2006-01-02 15:04 UTC")
}
