package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/compare"
)

// drawable is a result whose page has charts.
type drawable interface {
	Sheet() *sheet.Sheet
	Page() *sheet.Sheet
}

// drawnIfWanted returns the sheet of a result, with charts only if a page is to be written.
func drawnIfWanted(files *resultWriter, d drawable) *sheet.Sheet {
	if files.wantsPage() {
		return d.Page()
	}
	return d.Sheet()
}

const codeNothingCompared reports.Code = "nothing-compared"

// comparisonResult completes the summary, and returns it with the sheet. ended is the error that stopped the runs, or nil.
func comparisonResult(files *resultWriter, s *reports.Summary, d *comparison.Document, ended error) result {
	shown := drawnIfWanted(files, d)
	if wording.AddNotes(shown, s.Notes...); ended != nil {
		shown.Status = sheet.Undecided
	}
	s.Build, s.Tallies = d.Binary, d.Tallies()
	switch {
	case errors.As(ended, new(*batch.Bug)): // It is a finding of its run.
	case ended != nil:
		aborted(s, ended)
	case d.Partial != "":
		shown.Status = sheet.Done
		s.Notes = append(s.Notes, reports.Note{Kind: reports.Skipped, Code: batch.CodeShard, Message: d.Partial})
		excuseCandidates(s) // Only all shards together can show that no candidate passes.
	case d.Decided():
		excuseCandidates(s)
	case !slices.ContainsFunc(s.Tallies, func(t *reports.Tally) bool { return len(t.Findings) > 0 }):
		f := reports.Finding{Source: reports.SourceRun, Code: codeNothingCompared, Object: s.Command, Message: d.Brief(), Undecided: true}
		s.Tallies = append(s.Tallies, &reports.Tally{Name: s.Command, Findings: []*reports.Tallied{{Finding: f}}})
	}
	return result{sheet: shown, summary: s, csv: d.WriteCSV, json: func(w io.Writer) error {
		_, err := w.Write(d.JSON())
		return err
	}}
}

// excuseCandidates keeps the findings of candidates from failing the command.
func excuseCandidates(s *reports.Summary) {
	for _, t := range s.Tallies {
		for _, f := range t.Findings {
			f.Excuse = reports.CannotWin
		}
	}
}

// rowFlags name the files with many rows for each run.
var rowFlags = []string{"jobs-csv", podsCSVFlag}

func errRowsInShards(flag string) error {
	return fmt.Errorf("--%s does not work across shards, which keep no such rows: give each machine its own --seeds instead", flag)
}

// runWithRows runs a comparison, and writes the files of rowFlags if all runs are done.
func runWithRows(ctx context.Context, a *app, subject compare.Subject, o compare.RunOptions) (*comparison.Document, error) {
	var files []*output
	for i, to := range []*io.Writer{&o.JobsCSV, &o.PodsCSV} {
		path := flagValue(a.command, rowFlags[i])
		if path == "" {
			continue
		}
		if o.Shard.Of > 0 || o.Split != nil {
			return nil, errRowsInShards(rowFlags[i])
		}
		file, err := a.create("--"+rowFlags[i], path)
		if err != nil {
			return nil, err
		}
		defer file.discard()
		*to, files = file, append(files, file)
	}
	d, err := compare.Run(ctx, subject, o)
	for _, file := range files {
		if err == nil {
			err = file.commit()
		} else if ctx.Err() != nil {
			err = errInterrupted
		}
	}
	return d, err
}
