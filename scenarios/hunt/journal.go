package hunt

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// record is a line of the journal.
type record struct {
	id
	// OnlyTeaches says that the trial ran for the plans of later seeds, and did not count.
	OnlyTeaches bool    `json:"onlyTeaches,omitempty"`
	Result      *Result `json:"result"`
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
	var plans []id
	for _, r := range records {
		if r.Result == nil || r.Result.Digest == "" && r.Result.Finding == nil && r.Result.Invalid == "" {
			return fmt.Errorf("seed %d has no result", r.Seed)
		}
		if h.recorded[r.id].Result == nil {
			h.recorded[r.id] = r
			h.search.learn(r.id, r.Result)
			if r.id == (id{Seed: r.Seed, Variation: r.Variation}) {
				plans = append(plans, r.id)
			}
		}
	}
	for _, which := range plans {
		if h.asksFor(which.Seed) {
			h.take(which)
		}
	}
	h.takeFollowUps()
	return nil
}

// Others is how many results of earlier hunts do not count, because they are of other seeds.
func (h *Hunt) Others() (n int) {
	for _, r := range h.recorded { //sim:unordered a count
		if !r.OnlyTeaches {
			n++
		}
	}
	return n
}

// take counts a recorded result.
func (h *Hunt) take(which id) {
	r := h.recorded[which]
	delete(h.recorded, which)
	h.count(h.trial(which), r.Result)
}

// takeFollowUps counts the recorded results of the trials in h.again, and leaves the others there.
func (h *Hunt) takeFollowUps() {
	var left []id
	for i := 0; i < len(h.again); i++ { // Taking one can add more.
		switch which := h.again[i]; {
		case h.known[which]:
		case h.recorded[which].Result != nil:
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
		if json.Unmarshal(line, &r) != nil || r.Result == nil || r.OnlyTeaches {
			continue
		}
		if e.Runs++; r.Result.Finding != nil {
			findings[r.Result.Finding.key()] = true
		}
	}
	e.Findings = len(findings)
	return e
}
