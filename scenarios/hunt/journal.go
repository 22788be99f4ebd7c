package hunt

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
)

// record is a line of the journal.
type record struct {
	id
	Result *Result `json:"result"`
}

// Resume reads the journal of earlier hunts with the same scenario and budget. What they did with the seeds of this one counts as done. What
// they did with others does not count at all; Others tells how much that is.
func (h *Hunt) Resume(journal io.Reader) error {
	d := json.NewDecoder(journal)
	var seeds []uint64
	for {
		var r record
		err := d.Decode(&r)
		if err == io.EOF || err == io.ErrUnexpectedEOF { // The last line may be incomplete.
			break
		}
		if err != nil {
			return err
		}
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
