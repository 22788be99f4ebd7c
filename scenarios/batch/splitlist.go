package batch

import (
	"context"
	"errors"
	"fmt"
	"strconv"
)

// listPlan is the plan of a batch of Run, with the number of its jobs.
const listPlan = "%d runs"

// runSplit is Run with a Split. The key of a job is its number, counted from 1.
func runSplit[J, R any](ctx context.Context, o Options, list List[J, R], done func(int, R, error) error) error {
	results, err := Open[R](o.Split, o.Name, fmt.Sprintf(listPlan, len(list.Jobs)))
	if err != nil {
		return err
	}
	if o.Split.Sharding() {
		return results.fill(ctx, o.Split.Shard(), len(list.Jobs), list.Size, func(ctx context.Context, i int) (R, error) { return list.Do(ctx, list.Jobs[i]) })
	}
	if err := results.checkComplete(len(list.Jobs)); err != nil {
		return err
	}
	if o.Begin != nil {
		o.Begin(0, nil)
	}
	for i := 0; i < len(list.Jobs) && ctx.Err() == nil; i++ {
		result, found, err := results.Get(keyOf(i))
		if err != nil {
			return err
		}
		if !found {
			result, err = results.repeat(ctx, keyOf(i), func(ctx context.Context) (R, error) { return list.Do(ctx, list.Jobs[i]) })
		}
		if err := done(i, result, err); err != nil {
			return err
		}
	}
	return context.Cause(ctx)
}

// checkComplete returns an error unless the parts have a result or an error for each of a number of jobs.
func (r *Results[R]) checkComplete(jobs int) error {
	for i := range jobs {
		if r.from[keyOf(i)] == nil {
			return fmt.Errorf("%s lacks run %s: it was changed", r.split.parts[i%len(r.split.parts)], keyOf(i))
		}
	}
	return nil
}

func keyOf(index int) string { return strconv.Itoa(index + 1) }

// fill runs those of n jobs that belong to a shard and have no result yet. An error of a job does not end the others.
func (r *Results[R]) fill(ctx context.Context, shard Shard, n, size int, do func(context.Context, int) (R, error)) error {
	left := List[int, R]{Pool: Pool[int, R]{Size: size, Do: do}}
	for i := range n {
		if shard.Has(uint64(i)+1) && r.batch.Results[keyOf(i)] == nil {
			left.Jobs = append(left.Jobs, i)
		}
	}
	return left.Run(ctx, func(at int, result R, err error) error {
		key, bug := keyOf(left.Jobs[at]), new(Bug)
		switch {
		case ctx.Err() != nil: // The run may have been cut short.
		case err == nil:
			return r.Put(key, result)
		case errors.As(err, &bug):
			r.batch.Errors[key] = bug.Code
		default:
			r.batch.Errors[key] = ""
		}
		return nil
	})
}

// repeat runs a job that ended with an error in its shard. A bug that does not show again is still a bug.
func (r *Results[R]) repeat(ctx context.Context, key string, do func(context.Context) (R, error)) (none R, _ error) {
	if r.split.OfOtherBuild() {
		return none, r.errorOfOtherBuild(key)
	}
	result, err := Promptly(ctx, do)
	if code := r.batch.Errors[key]; err == nil && code != "" {
		return none, &Bug{Code: code, What: fmt.Sprintf("run %s ended with a %s in %s, but not when it was repeated here", key, code, r.from[key])}
	}
	return result, err
}
