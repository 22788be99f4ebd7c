package cli

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/hunt"
)

// huntWorkerVerb is the hidden verb by which hunt starts its processes.
const huntWorkerVerb = "hunt-worker"

type huntWorkers = batch.Workers[*hunt.Trial, *hunt.Result]

func (a *app) huntWorkerCommand() *cobra.Command {
	return &cobra.Command{
		Use: huntWorkerVerb, Hidden: true, Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if err := readSharedInputs(args); err != nil {
				return err
			}
			return batch.Work(c.Context(), a.in, a.data, func(ctx context.Context, t *hunt.Trial) (*hunt.Result, error) {
				began := time.Now()
				r := t.Run(ctx)
				r.Host = time.Since(began).Seconds()
				return r, nil
			})
		},
	}
}
