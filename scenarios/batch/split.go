package batch

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
)

// Split is one side of a command that is spread over machines: a shard, which runs its jobs and makes a Part, or the merge, which
// takes the results from all parts. Both sides prepare the same jobs from the same inputs. A nil Split is a command that runs on one
// machine. It is used from one goroutine.
type Split struct {
	// Progress, if not nil, is called with the number of a shard's runs whenever one has ended.
	Progress func(runs int)

	// own is the part that a shard makes, and size the bytes of its results.
	own         *Part
	size        int
	journalPath string
	journal     *Journal[partRecord]

	// parts are those of a merge, in the order of their shards. problem is why they cannot be merged.
	parts   []*Part
	problem error

	begun bool
}

// partRecord is a line of the journal of a shard.
type partRecord struct {
	Batch  string          `json:"batch"`
	Key    string          `json:"key"`
	Result json.RawMessage `json:"result"`
}

// NewShard returns the Split of a shard of a command line. journal, if not empty, is the file from which a killed shard resumes.
func NewShard(command []string, shard Shard, journal string) *Split {
	return &Split{own: &Part{Version: PartVersion, Build: Build(), Command: command, Shard: shard, Batches: map[string]*partBatch{}}, journalPath: journal}
}

// Sharding reports whether this is a shard. A shard sums nothing up, and has no verdict.
func (s *Split) Sharding() bool { return s != nil && s.own != nil }

// Merged returns the number of parts of a merge, and otherwise 0.
func (s *Split) Merged() int {
	if s == nil {
		return 0
	}
	return len(s.parts)
}

// Shard returns the jobs that belong here. For a merge, these are all.
func (s *Split) Shard() Shard {
	if !s.Sharding() {
		return Shard{}
	}
	return s.own.Shard
}

// Begin must be called once before the first batch, with all inputs of the command. A merge returns an error unless its parts are
// complete and have these inputs.
func (s *Split) Begin(inputs []Input) (err error) {
	if s == nil {
		return nil
	}
	s.begun, inputs = true, slices.Concat(inputs, Programs())
	if !s.Sharding() {
		if s.problem == nil {
			s.problem = checkInputs(s.parts, inputs)
		}
		return s.problem
	}
	s.own.Inputs = inputs
	if s.journalPath != "" {
		identity := sha256.Sum256(fmt.Appendf(nil, "%q %v", s.own.Command, inputs))
		s.journal, err = OpenJournal[partRecord](s.journalPath, NewHead(s.own.Command[0], "shard "+s.own.Shard.String(), fmt.Sprintf("%x", identity)))
	}
	return err
}

// Matched reports whether a merge has found that its parts are complete, and that their inputs are those of this machine.
func (s *Split) Matched() bool { return s.begun && s.problem == nil }

// Part returns the part of a shard. It is complete if the command has ended without an error.
func (s *Split) Part() *Part { return s.own }

// JournalNotes say whether a shard has resumed its journal, or has replaced another one.
func (s *Split) JournalNotes() []reports.Note {
	if s.journal == nil {
		return nil
	}
	return journalNotes(Options{Journal: s.journalPath, Head: Head{Build: s.own.Build}}, s.journal.Replaced, len(s.journal.Resumed))
}

// End closes the journal of a shard, and removes it if the part was saved.
func (s *Split) End(saved bool) error {
	if saved {
		return s.journal.Remove()
	}
	return s.journal.Close()
}

// Results are those of one batch of a Split, by the keys of their jobs. Nil Results are empty and stay so.
type Results[R any] struct {
	split *Split
	name  string
	batch *partBatch
	// from has the part of each result and error of a merge.
	from map[string]*Part
}

// Open returns the results of a batch that are known so far. name must be unique in the command, and plan must identify the jobs.
func Open[R any](s *Split, name, plan string) (*Results[R], error) {
	switch {
	case s == nil:
		return nil, nil
	case !s.begun:
		panic("batch: Open is called before Split.Begin")
	case s.problem != nil:
		return nil, s.problem
	}
	r := &Results[R]{split: s, name: name, from: map[string]*Part{}}
	r.batch = &partBatch{Plan: plan, Results: map[string]json.RawMessage{}, Errors: map[string]reports.Code{}}
	if !s.Sharding() {
		return r, r.join()
	}
	s.own.Batches[name] = r.batch
	if s.journal != nil {
		for _, record := range s.journal.Resumed {
			if record.Batch == name {
				r.batch.Results[record.Key], s.size = record.Result, s.size+len(record.Result)
			}
		}
	}
	return r, nil
}

// join collects the batch's results from all parts.
func (r *Results[R]) join() error {
	var problems []error
	for _, p := range r.split.parts {
		b := p.Batches[r.name]
		if b == nil || b.Plan != r.batch.Plan {
			problems = append(problems, fmt.Errorf("%s has planned different runs for %s than this machine, although the inputs are the same", p, r.name))
			continue
		}
		maps.Copy(r.batch.Results, b.Results)
		maps.Copy(r.batch.Errors, b.Errors)
		for _, key := range slices.Concat(slices.Sorted(maps.Keys(b.Results)), slices.Sorted(maps.Keys(b.Errors))) {
			if other := r.from[key]; other != nil {
				return fmt.Errorf("%s and %s both have run %s of %s: one of them was changed", other, p, key, r.name)
			}
			r.from[key] = p
		}
	}
	return errors.Join(problems...)
}

// Keys returns the keys of all results, sorted as text.
func (r *Results[R]) Keys() []string {
	if r == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(r.batch.Results))
}

// Get returns the result of a job, and whether there is one.
func (r *Results[R]) Get(key string) (result R, found bool, err error) {
	if r == nil || r.batch.Results[key] == nil {
		return result, false, nil
	}
	if data := r.batch.Results[key]; string(data) == "null" || json.Unmarshal(data, &result) != nil {
		if p := r.from[key]; p != nil {
			return result, false, fmt.Errorf("%s %w", p, errDamaged)
		}
		return result, false, fmt.Errorf("%s is damaged: remove the file to begin anew", r.split.journalPath)
	}
	return result, true, nil
}

// Put adds a result to the part and the journal of a shard. It does nothing in a merge.
func (r *Results[R]) Put(key string, result R) error {
	if r == nil || !r.split.Sharding() {
		return nil
	}
	s := r.split
	data, err := json.Marshal(result)
	if err == nil {
		err = s.journal.Append(partRecord{r.name, key, data})
	}
	if err != nil {
		return fmt.Errorf("the result of a run cannot be kept: %w", err)
	}
	if s.size += len(data); s.size > maxResultBytes {
		return fmt.Errorf("the results of shard %s take more than %d MiB: use more shards", s.own.Shard, maxResultBytes>>20)
	}
	r.batch.Results[key] = data
	if s.Progress != nil {
		runs, _ := s.own.Runs()
		s.Progress(runs)
	}
	return nil
}
