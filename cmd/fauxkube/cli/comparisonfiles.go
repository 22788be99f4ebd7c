package cli

import (
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// comparisonFiles are the files that a comparison can be written to.
type comparisonFiles struct {
	json, markdown, html string
	summary              summaryFlags
}

func (f *comparisonFiles) addFlags(c *cobra.Command) {
	c.Flags().StringVar(&f.json, "json", "", "write every value of every run, and the verdicts, as JSON to `FILE`")
	c.Flags().StringVar(&f.markdown, "markdown", "", "write the report as Markdown to `FILE`")
	c.Flags().StringVar(&f.html, "html", "", "write the report to `FILE` as a self-contained HTML page with charts")
	f.summary.add(c.Flags())
}

// comparisonOutputs are those files, open, and the summary that goes into two of them.
type comparisonOutputs struct {
	json, markdown, html *output
	files                summaryFiles
	summary              *reports.Summary
}

// create opens them, so that what cannot be written is known before anything runs.
func (f *comparisonFiles) create(a *app) (o *comparisonOutputs, err error) {
	o = &comparisonOutputs{summary: a.newSummary()}
	if o.files, err = f.summary.create(a); err != nil {
		return nil, err
	}
	for _, file := range []struct {
		flag, path string
		to         **output
	}{{"--json", f.json, &o.json}, {"--markdown", f.markdown, &o.markdown}, {"--html", f.html, &o.html}} {
		if *file.to, err = a.create(file.flag, file.path); err != nil {
			defer o.discard()
			return nil, o.abort(err)
		}
	}
	return o, nil
}

func (o *comparisonOutputs) discard() {
	o.json.discard()
	o.markdown.discard()
	o.html.discard()
	o.files.discard()
}

// abort records an error that left no comparison to write, and returns it. Earlier results stay in their files.
func (o *comparisonOutputs) abort(err error) error {
	return errors.Join(err, o.files.write(aborted(o.summary, err)))
}

const codeNothingCompared reports.Code = "nothing-compared"

// write writes all files. ended is the error that stopped the runs, or nil.
func (o *comparisonOutputs) write(d *comparison.Document, ended error) error {
	s := o.summary
	s.Build, s.Tallies = d.Binary, d.Tallies()
	switch {
	case errors.As(ended, new(*batch.Bug)): // It is a finding of its run.
	case ended != nil:
		aborted(s, ended)
	case d.Partial != "":
		s.Notes = append(s.Notes, reports.Note{Kind: reports.Skipped, Code: batch.CodeShard, Message: d.Partial})
		excuseCandidates(s) // Only all shards together can show that no candidate passes.
	case d.Decided():
		excuseCandidates(s)
	case !slices.ContainsFunc(s.Tallies, func(t *reports.Tally) bool { return len(t.Findings) > 0 }):
		f := reports.Finding{Source: reports.SourceRun, Code: codeNothingCompared, Object: s.Command, Message: d.Brief(), Undecided: true}
		s.Tallies = append(s.Tallies, &reports.Tally{Name: s.Command, Findings: []*reports.Tallied{{Finding: f}}})
	}
	return errors.Join(o.json.write(d.JSON()), o.markdown.fill(d.WriteMarkdown), o.html.fill(d.WriteHTML), o.files.write(s))
}

// excuseCandidates keeps the findings of candidates from failing the command.
func excuseCandidates(s *reports.Summary) {
	for _, t := range s.Tallies {
		for _, f := range t.Findings {
			f.Excuse = reports.CannotWin
		}
	}
}

// presentComparison prints the report, or only its conclusions.
func (a *app) presentComparison(d *comparison.Document, brief bool) error {
	if brief {
		_, err := fmt.Fprintln(a.out, d.Brief())
		return err
	}
	return d.WriteTerminal(a.out, a.out.width(), a.out.useColor())
}
