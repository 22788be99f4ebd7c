package hunt

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// record is a line of the journal.
type record struct {
	id
	Result *Result `json:"result"`
}

// Resume reads the journal of earlier hunts with the same scenario and budget. What they did with the seeds of this one counts as done. What
// they did with others does not count at all; Others tells how much that is.
func (h *Hunt) Resume(journal io.Reader) error {
	var records []record
	for d := json.NewDecoder(journal); ; {
		var r record
		if err := d.Decode(&r); errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) { // The last line may be incomplete.
			return h.resume(records)
		} else if err != nil {
			return err
		}
		records = append(records, r)
	}
}

func (h *Hunt) resume(records []record) error {
	var seeds []uint64
	for _, r := range records {
		if r.Result == nil || r.Result.Digest == "" && r.Result.Finding == nil && r.Result.Invalid == "" {
			return fmt.Errorf("seed %d has no result", r.Seed)
		}
		if h.recorded[r.id] == nil {
			h.recorded[r.id] = r.Result
			if r.original() {
				seeds = append(seeds, r.Seed)
			}
		}
	}
	for _, seed := range seeds {
		if h.asksFor(seed) {
			h.take(id{Seed: seed})
		}
	}
	h.takeVariations()
	return nil
}

// Others is how many results of earlier hunts do not count, because they are of other seeds.
func (h *Hunt) Others() int { return len(h.recorded) }

// asksFor reports whether a seed is one of the hunt's.
func (h *Hunt) asksFor(seed uint64) bool {
	return h.mine(seed) && (len(h.options.Seeds) == 0 || slices.Contains(h.options.Seeds, seed))
}

// take counts a recorded result.
func (h *Hunt) take(which id) {
	r := h.recorded[which]
	delete(h.recorded, which)
	h.count(h.trial(which), r)
}

// takeVariations counts the recorded results of variations whose turn has come, and leaves the others in h.again.
func (h *Hunt) takeVariations() {
	var left []id
	for i := 0; i < len(h.again); i++ { // Taking one can add more.
		switch which := h.again[i]; {
		case h.known[which]:
		case h.recorded[which] != nil:
			h.take(which)
		default:
			left = append(left, which)
		}
	}
	h.again = left
}

// Earlier describes the journal of a hunt that cannot be resumed, because the scenario, the options or the build were different.
type Earlier struct {
	// Path is where the journal is kept now.
	Path string
	// Build is the build that wrote it.
	Build string
	// Runs is the number of its trials, and Findings the number of different findings in them.
	Runs, Findings int
}

// openJournal opens the journal of the scenario in a folder. With fresh, an existing one is removed first.
func (f *folder) openJournal(identity string, fresh bool) (*batch.Journal[record], error) {
	if fresh {
		if err := os.Remove(f.journalPath()); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("%s cannot be removed: %w", f.journalPath(), reason(err))
		}
	}
	return batch.OpenJournal[record](f.journalPath(), batch.NewHead(journalCommand, f.subject(), identity))
}

// journalCommand is batch.Head.Command of a hunt.
const journalCommand = "hunt"

// earlierOf counts what a journal of any release contains. It skips lines that it cannot read.
func earlierOf(stored *batch.Stored) *Earlier {
	e, findings := &Earlier{Path: stored.Path, Build: stored.Head.Build}, map[findingKey]bool{}
	for _, line := range stored.Lines {
		var r record
		if json.Unmarshal(line, &r) != nil || r.Result == nil {
			continue
		}
		if e.Runs++; r.Result.Finding != nil {
			findings[r.Result.Finding.key()] = true
		}
	}
	e.Findings = len(findings)
	return e
}
