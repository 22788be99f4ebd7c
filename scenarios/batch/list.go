package batch

import (
	"context"
	"fmt"
)

// List is a batch whose jobs are known in advance.
type List[J, R any] struct {
	Pool[J, R]
	Jobs []J
	// Shard selects the jobs to run.
	Shard Shard
	// Journal, if not nil, stores the results of jobs that have ended, and supplies those of an earlier attempt. Its head must
	// identify Jobs, because entries refer to them by index.
	Journal *Journal[Entry[R]]
}

// Entry is the result of the job with an index in List.Jobs.
type Entry[R any] struct {
	Job    int `json:"job"`
	Result R   `json:"result"`
}

// Part returns the indices of the shard's jobs.
func (l *List[J, R]) Part() (part []int) {
	for i := range l.Jobs {
		if l.Shard.Has(uint64(i) + 1) {
			part = append(part, i)
		}
	}
	return part
}

// Resumed returns the journal's results for the shard's jobs, by index.
func (l *List[J, R]) Resumed() map[int]R {
	results := map[int]R{}
	if l.Journal != nil {
		for _, e := range l.Journal.Resumed {
			if e.Job >= 0 && e.Job < len(l.Jobs) && l.Shard.Has(uint64(e.Job)+1) {
				results[e.Job] = e.Result
			}
		}
	}
	return results
}

// Run calls done with the index and the result of each job of the shard: first for those that the journal has, then for the others as
// they end. Interrupts and errors of done are handled as in Pool.Run. The journal gets neither errors nor results that arrive after an
// interrupt, because those may be partial.
func (l *List[J, R]) Run(ctx context.Context, done func(index int, result R, err error) error) error {
	resumed := l.Resumed()
	var left []int
	for _, i := range l.Part() {
		result, ok := resumed[i]
		if !ok {
			left = append(left, i)
		} else if err := done(i, result, nil); err != nil {
			return err
		}
	}
	ended := len(resumed)
	count := Begin(ctx, Stage{Unit: "run", Done: ended, Total: ended + len(left)})
	pool := Pool[int, R]{Size: l.Size, Do: func(ctx context.Context, i int) (R, error) { return l.Do(ctx, l.Jobs[i]) }}
	return pool.Run(ctx, func() (i int, ok bool) {
		if ok = len(left) > 0; ok {
			i, left = left[0], left[1:]
		}
		return i, ok
	}, func(i int, result R, err error) error {
		if err == nil && ctx.Err() == nil {
			if err := l.Journal.Append(Entry[R]{i, result}); err != nil {
				return fmt.Errorf("the result of a run cannot be kept: %w", err)
			}
		}
		ended++
		count(ended)
		return done(i, result, err)
	})
}
