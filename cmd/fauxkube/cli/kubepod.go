package cli

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/kubejob"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

// podCommand is the hidden verb that the pods of --on kubernetes run.
func podCommand(a *app) *cobra.Command {
	p := &kubejob.Pod{}
	c := &cobra.Command{
		Use: kubejob.PodVerb, Hidden: true, Args: exactly(0, "nothing after it"),
		RunE: func(c *cobra.Command, _ []string) error {
			switch err := runPod(c.Context(), a, p); {
			case err != nil && c.Context().Err() != nil:
				return errInterrupted
			case errors.Is(err, kubejob.ErrTryAgain):
				return errors.Join(err, errFailed)
			default:
				return err
			}
		},
	}
	p.AddFlags(c.Flags())
	return c
}

func runPod(ctx context.Context, a *app, p *kubejob.Pod) error {
	data, err := p.Inputs(ctx, batch.Build())
	if err != nil {
		return err
	}
	b, err := inputs.Decode(data)
	if err != nil {
		return err
	}
	if !isShared(a, b.Args) {
		return errors.New("the shipped command cannot be split into shards")
	}
	readFrom(a, b)
	for _, word := range only(b.Flags, "allow-files") { // They show in the commands that repeat a run.
		a.folders = append(a.folders, strings.TrimPrefix(word, "--allow-files="))
	}
	var runs atomic.Int64
	split := batch.NewShard(b.Args, batch.Shard{Number: p.Index + 1, Of: p.Shards}, "")
	split.Progress = func(n int) { runs.Store(int64(n)) }
	stop := p.Report(ctx, func() int { return int(runs.Load()) }, a.err.file)
	err = runSplit(ctx, a, split, b.Args, append(only(b.Flags, "timeout"), fmt.Sprintf("--jobs=%d", p.Jobs)))
	if stop(); err != nil {
		return withoutInputs(err)
	}
	var part bytes.Buffer
	if err := errors.Join(ctx.Err(), split.Part().Write(&part)); err != nil {
		return err
	}
	return p.Deliver(ctx, part.Bytes())
}

// withoutInputs leaves out the text of a command's error, which may quote a Secret. More users can read the log and the status of a pod
// than its Secrets.
func withoutInputs(err error) error {
	const advice = "to see the error, run the command with --shard I/N --part FILE in place of --on"
	bug, input := new(batch.Bug), new(format.Error)
	switch {
	case errors.As(err, &bug):
		return &batch.Bug{Code: bug.Code, Site: bug.Site, What: fmt.Sprintf("%s in %s; %s", bug.Code, cmp.Or(bug.Site, "a run"), advice)}
	case errors.Is(err, errOutOfTime):
		return errOutOfTime
	case errors.As(err, &input):
		return fmt.Errorf("%s cannot be used; %s", input.File, advice)
	}
	return errors.New("the command has failed; " + advice)
}
