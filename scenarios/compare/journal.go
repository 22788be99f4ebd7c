package compare

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// journalEntry is a run with the index of its cell.
type journalEntry = batch.Entry[comparison.Run]

// journalHead identifies a comparison. Its inputs are the header as JSON.
func journalHead(h comparison.Header) batch.Head {
	inputs, err := json.Marshal(h)
	if err != nil {
		panic(fmt.Sprintf("compare: a header cannot be encoded: %v", err))
	}
	return batch.Head{Version: batch.JournalVersion, Command: "compare", Subject: h.Subject, Inputs: string(inputs), Build: h.Binary}
}

// Journal is a file with the finished runs of a comparison. On a nil Journal every method does nothing.
//
// Deprecated: Set RunOptions.Journal.
type Journal struct{ kept *keptRuns }

type keptRuns struct {
	*batch.Journal[journalEntry]
	cells []Cell
}

// OpenJournal continues the file of that name, or begins it, and returns the runs in it. Runs of another comparison are
// an error, since nobody asked to lose them.
//
// Deprecated: Set RunOptions.Journal.
func OpenJournal(path string, h comparison.Header) (*Journal, []comparison.Run, error) {
	runs, err := storedRuns(path, h)
	if err != nil {
		return nil, nil, err
	}
	file, err := batch.OpenJournal[journalEntry](path, journalHead(h))
	if err != nil {
		return nil, nil, err
	}
	j := &Journal{&keptRuns{file, Cells(h)}}
	if file.Replaced != nil { // It has the old format.
		for i := 0; i < len(runs) && err == nil; i++ {
			err = j.Append(runs[i])
		}
		if err == nil {
			err = os.Remove(file.Replaced.Path)
		}
	}
	if err != nil {
		return nil, nil, errors.Join(err, j.Close())
	}
	return j, runs, nil
}

// storedRuns reads a journal of any version, which must be that of a comparison with the header h.
func storedRuns(path string, h comparison.Header) (runs []comparison.Run, err error) {
	stored, err := batch.ReadJournal(path)
	if stored == nil {
		return nil, err
	}
	var found comparison.Header
	if json.Unmarshal([]byte(stored.Head.Inputs), &found) != nil || stored.Head.Command != "compare" {
		return nil, fmt.Errorf("%s is not the journal of a comparison: move it away", path)
	}
	if part := Differ(found, h); part != "" {
		return nil, fmt.Errorf("%s holds finished runs of another comparison, which differs in %s: remove it, or name another file for the results", path, part)
	}
	if stored.Head.Version == batch.ComparisonJournalV0 {
		return batch.Records[comparison.Run](stored)
	}
	entries, err := batch.Records[journalEntry](stored)
	for _, e := range entries {
		runs = append(runs, e.Result)
	}
	return runs, err
}

// Append writes down a finished run.
func (j *Journal) Append(r comparison.Run) error {
	if j == nil {
		return nil
	}
	return j.kept.Append(journalEntry{Job: slices.Index(j.kept.cells, cellOf(&r)), Result: r})
}

// Close keeps the file for the next time.
func (j *Journal) Close() error {
	if j == nil {
		return nil
	}
	return j.kept.Close()
}

// Remove takes the file away: everything in it is elsewhere.
func (j *Journal) Remove() error {
	if j == nil {
		return nil
	}
	return j.kept.Remove()
}
