package hunt

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/search"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
)

// partResult is the result of a trial in a part.
type partResult struct {
	trials.Result
	// Beyond is Trial.Beyond, for a build that draws other plans.
	Beyond string `json:"beyond,omitempty"`
}

func isOfCalmRun(key string) bool { return strings.HasSuffix(key, trials.CalmSuffix) }

func batchName(s *scenarios.Scenario) string { return "the hunt in " + s.Metadata.Name }

// openParts opens the results of Options.Split. If time limits the hunt, the merge takes the seeds that the shards had time for.
func (h *Hunt) openParts(g *plans.Ground) (err error) {
	o := &h.options
	if o.Split == nil {
		return nil
	}
	if name := batchName(g.Scenario); o.Split.OfOtherBuild() {
		h.parts, err = batch.AsPlanned[*partResult](o.Split, name)
	} else {
		h.parts, err = batch.Open[*partResult](o.Split, name, identity(g, *o))
	}
	if err != nil || o.Split.Sharding() || o.For == 0 {
		return err
	}
	o.Seeds, o.For = nil, 0
	for _, key := range h.parts.Keys() {
		if seed, err := strconv.ParseUint(key, 10, 64); err == nil {
			o.Seeds = append(o.Seeds, seed)
		}
	}
	if slices.Sort(o.Seeds); len(o.Seeds) == 0 {
		return errors.New("no shard has tried anything: --for is too short")
	}
	h.seeds = newSeedList(o.Seeds)
	return nil
}

// timeNotes says for how many seeds the shards of a merged hunt had time, if time limits it.
func (o *Outcome) timeNotes() []reports.Note {
	seeds, counts := o.Hunt.options.Seeds, make([]int, o.options.Split.Merged())
	if len(counts) == 0 || o.options.For == 0 || o.options.Split.OfOtherBuild() { // That may divide the seeds in another way.
		return nil
	}
	for _, seed := range seeds {
		counts[search.BlockNumber(seed)%uint64(len(counts))]++
	}
	least := slices.Min(counts)
	return []reports.Note{{Kind: reports.Remark, Code: "seeds-of-shards", Message: fmt.Sprintf("the shards had time for %s: at most %d each, and shard %d/%d for %d",
		units.Count(len(seeds), "seed"), slices.Max(counts), slices.Index(counts, least)+1, len(counts), least)}}
}

// notInParts returns the first trial of next that has to run, or nil. It counts those before it, whose results are known.
func (h *Hunt) notInParts(ctx context.Context, next func() *trials.Trial) *trials.Trial {
	for t := next(); t != nil && ctx.Err() == nil; t = next() {
		r, found, err := h.parts.Get(t.Origin.ID.Key())
		if err != nil {
			h.Err = err
			return nil
		}
		if !found {
			return t
		}
		h.Done(t, &r.Result)
	}
	return nil
}

// extent says what the trials took: the host's time, or a number of shards.
func (o *Outcome) extent() string {
	if shards := o.options.Split.Merged(); shards > 0 {
		return units.Count(shards, "shard")
	}
	return units.Moment(o.Took.Seconds())
}

// addToPart keeps the result of a shard's trial. It leaves out the host's time, so that a shard always gives the same part.
// Of shards that share a block, only one keeps each result.
func (h *Hunt) addToPart(t *trials.Trial, r *trials.Result) {
	if h.Err == nil && h.asksFor(t.Origin.ID.Seed) {
		kept := partResult{*r, t.Beyond}
		kept.Host = 0
		h.Err = h.parts.Put(t.Origin.ID.Key(), &kept)
	}
}
