package batch

import (
	"context"
	"errors"
	"fmt"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
)

// Options say how Run runs its jobs. They correspond to the flags --jobs, --shard and --journal.
type Options struct {
	// Jobs is the largest number of jobs that run at once. 0 means one for each processor.
	Jobs  int
	Shard Shard
	// Journal, if not empty, is the file that keeps the results until all jobs have ended. Head must then identify the jobs.
	Journal string
	Head    Head
	// Complete, if not nil, is called instead of removing the journal, so that the caller can save the results first.
	Complete func()
	// Begin, if not nil, is called before the first job with the number of results in the journal, and with the journal that was moved
	// out of the way, or nil.
	Begin func(resumed int, replaced *Stored)
	// Split, if not nil, takes the place of Shard and Journal. A shard puts the results into its part, and calls neither Begin nor done. A
	// merge calls done for all jobs, in their order. Name tells the batch from others of the same Split.
	Split *Split
	Name  string
}

// The codes of the notes of Run.
const (
	CodeShard           reports.Code = "shard"            // other shards have the remaining runs
	CodeResumed         reports.Code = "resumed"          // some results come from the journal
	CodeJournalReplaced reports.Code = "journal-replaced" // a journal was not resumed
)

// Run runs jobs as a List, and opens and removes its journal. The journal stays if a job has no result. The notes say which jobs did
// not run here, and why.
func Run[J, R any](ctx context.Context, o Options, jobs []J, do func(context.Context, J) (R, error), done func(int, R, error) error) (notes []reports.Note, err error) {
	list := List[J, R]{Pool: Pool[J, R]{Size: o.Jobs, Do: do}, Jobs: jobs, Shard: o.Shard}
	if o.Split != nil {
		return o.Split.BuildNotes(), runSplit(ctx, o, list, done)
	}
	part := len(list.Part())
	if part == 0 && len(jobs) > 0 {
		return nil, fmt.Errorf("--shard %s has nothing to run: there are more shards than the %s", o.Shard, units.Count(len(jobs), "run"))
	}
	if part < len(jobs) {
		notes = append(notes, reports.Note{Kind: reports.Skipped, Code: CodeShard, Message: fmt.Sprintf("shard %s has %d of %d runs; the verdict says nothing about the others", o.Shard, part, len(jobs))})
	}
	var replaced *Stored
	if o.Journal != "" {
		if list.Journal, err = OpenJournal[Entry[R]](o.Journal, o.Head); err != nil {
			return notes, err
		}
		replaced = list.Journal.Replaced
	}
	resumed := len(list.Resumed())
	notes = append(notes, journalNotes(o, replaced, resumed)...)
	if o.Begin != nil {
		o.Begin(resumed, replaced)
	}
	complete := true
	err = list.Run(ctx, func(i int, result R, err error) error {
		complete = complete && err == nil
		return done(i, result, err)
	})
	if err != nil || !complete {
		return notes, errors.Join(err, list.Journal.Close())
	}
	if o.Complete != nil && o.Journal != "" {
		o.Complete()
		return notes, list.Journal.Close()
	}
	return notes, list.Journal.Remove()
}

func journalNotes(o Options, replaced *Stored, resumed int) []reports.Note {
	switch {
	case resumed > 0:
		return []reports.Note{{Kind: reports.Remark, Code: CodeResumed,
			Message: fmt.Sprintf("resumed: %s had %s", o.Journal, units.Count(resumed, "finished run"))}}
	case replaced == nil:
		return nil
	}
	why := "other inputs"
	if replaced.Head.Build != o.Head.Build {
		why = "another build (" + replaced.Head.Build + ")"
	}
	return []reports.Note{{
		Kind: reports.Remark, Code: CodeJournalReplaced,
		Message: fmt.Sprintf("not resumed: %s had %s of %s; it is now %s",
			o.Journal, units.Count(len(replaced.Lines), "finished run"), why, replaced.Path),
	}}
}
