package cli

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/listing"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/hunks"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/revision"
)

// undoing runs scenarios with parts of a change undone. It edits a copy of the files, so that it makes no difference how a scenario
// comes to read them.
type undoing struct {
	old   *oldSuite
	draft *revision.Version
	files []*editedFile
	// pair is the scenario that is being searched. known has its runs by their inputs.
	pair  *scenarioPair
	known map[string][]*reports.Report
}

// editedFile is a file that differs between the versions.
type editedFile struct {
	*hunks.File
	path string
	// first is the index of its first hunk among all edits. inDraft is its content there.
	first   int
	inDraft []byte
}

// mostExperiments limits how often the seeds of one scenario run again. That is enough to find one in a hundred edits.
const mostExperiments = 16

var (
	errNoMoreExperiments = errors.New("no more experiments may be made")
	errNotRebuilt        = errors.New("the edits do not turn the old version into the present one")
)

// blame looks for the edits that have made something worse.
func (o *oldSuite) blame(ctx context.Context, compared *baseline.Result) {
	from := &o.suite.flags.from
	if !compared.HasSymptoms() {
		return
	}
	if err := from.version.MakeDraft(); err != nil {
		message := "the edits were not undone to find the cause: " + err.Error()
		o.suite.notes = append(o.suite.notes, reports.Note{Kind: reports.Skipped, Code: reports.CodeNotTraced, Message: message})
		return
	}
	u := &undoing{old: o, draft: from.version}
	var edits []baseline.Edit
	files := slices.DeleteFunc(slices.Clone(from.edits), func(e diff.Edit) bool { return max(len(e.Old), len(e.Present)) >= editBytes })
	var versions []hunks.Versions
	for _, e := range files {
		versions = append(versions, hunks.Versions{Old: e.Old, Present: e.Present})
	}
	for i, old := range hunks.FollowMoves(versions) {
		e := files[i]
		f := &editedFile{File: hunks.Compare(old, e.Present), path: e.Path, first: len(edits), inDraft: e.Old}
		for _, h := range f.Hunks {
			edits = append(edits, baseline.Edit{Place: reports.Place{File: e.Path, Line: h.Line}, Field: h.Field, Change: h.Change})
		}
		u.files = append(u.files, f)
	}
	compared.Blame(edits, u.canUndo, func(later []*reports.Report, undone []int) ([]*reports.Report, error) {
		return u.rerun(ctx, later, undone)
	})
}

// canUndo is a baseline.CanUndo.
func (u *undoing) canUndo(later []*reports.Report, undone []int) bool {
	_, err := u.load(u.old.pairs[keyOfRun(later[0])], undone)
	return err == nil
}

// rerun is a baseline.Rerun. It runs nothing if the inputs are those of one of the two versions, or of an earlier experiment.
func (u *undoing) rerun(ctx context.Context, later []*reports.Report, undone []int) ([]*reports.Report, error) {
	if p := u.old.pairs[keyOfRun(later[0])]; p != u.pair {
		u.pair, u.known = p, map[string][]*reports.Report{p.oldInputs: u.old.counterparts(later), p.presentInputs: later}
		if whole, err := u.load(p, nil); err != nil || inputsOfSource(whole) != p.presentInputs {
			return nil, errNotRebuilt
		}
	}
	s, err := u.load(u.pair, undone)
	if err != nil {
		return nil, err
	}
	inputs, flags := inputsOfSource(s), u.old.suite.flags
	if runs := u.known[inputs]; runs != nil {
		return runs, nil
	}
	const versions = 2
	if flags.noExperiments || len(u.known) >= versions+mostExperiments {
		return nil, errNoMoreExperiments
	}
	var jobs []job
	for _, r := range later {
		jobs = append(jobs, flags.job(s, r.Seed))
	}
	u.known[inputs], err = u.old.run(ctx, jobs, later)
	return u.known[inputs], err
}

// load writes the draft with some edits undone, and loads the scenario from it.
func (u *undoing) load(p *scenarioPair, undone []int) (source, error) {
	for _, f := range u.files {
		text := f.Without(func(hunk int) bool { return slices.Contains(undone, f.first+hunk) })
		if bytes.Equal(text, f.inDraft) {
			continue
		}
		if err := u.draft.Write(f.path, text); err != nil {
			return source{}, err
		}
		f.inDraft = text
	}
	present := p.present.scenario
	all, err := u.old.load(u.draft, listing.Explicit(u.draft.Path(present.File)))
	if errors.Is(err, errInterrupted) {
		return source{}, err
	}
	for _, name := range []string{present.Title(), p.old.scenario.Title()} {
		if i := slices.IndexFunc(all, func(s source) bool { return s.scenario.Title() == name }); i >= 0 && err == nil {
			adoptStepIDs(all[i].scenario, present)
			return all[i], nil
		}
	}
	return source{}, baseline.ErrInvalid
}
