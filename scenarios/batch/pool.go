package batch

import (
	"context"
	"runtime"
)

// Pool runs jobs of type J, which have results of type R, side by side.
type Pool[J, R any] struct {
	// Size is the largest number of jobs that run at once. 0 means one for each processor.
	Size int
	// Do runs one job. It is called from several goroutines. Use Workers.Do to run the jobs in other processes.
	Do func(context.Context, J) (R, error)
}

// Run runs the jobs that next returns, and passes their results to done. Both are called on the caller's goroutine. next returns
// false if it has no job at the moment; it is asked again whenever a job ends. Run returns when no job is running and next has none.
//
// No job starts after ctx has ended. The running ones are given a short time to return what they have; see Promptly. An error of done
// cancels the running jobs, whose results are then dropped, and is returned. Otherwise Run returns the cause of ctx, or nil.
func (p Pool[J, R]) Run(ctx context.Context, next func() (J, bool), done func(J, R, error) error) error {
	type ended struct {
		job    J
		result R
		err    error
	}
	size := p.Size
	if size <= 0 {
		size = runtime.GOMAXPROCS(0)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	results, running := make(chan ended), 0
	var failure error
	for {
		for ; running < size && ctx.Err() == nil; running++ {
			job, ok := next()
			if !ok {
				break
			}
			go func() {
				result, err := Promptly(ctx, func(ctx context.Context) (R, error) { return p.Do(ctx, job) })
				results <- ended{job, result, err}
			}()
		}
		if running == 0 {
			break
		}
		e := <-results
		running--
		if failure != nil {
			continue
		}
		if failure = done(e.job, e.result, e.err); failure != nil {
			cancel(failure)
		}
	}
	if failure != nil {
		return failure
	}
	return context.Cause(ctx)
}
