package cli

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/reports/layout"
)

func clockCommand(a *app) *cobra.Command {
	var changes struct {
		speed, ahead, until string
		kubeconfig          string
	}
	c := &cobra.Command{
		Use:   "clock",
		Short: "Show, stop or advance the clock of a running fauxkube serve",
		Long: `Print the time in the cluster that fauxkube serve runs. The flags stop the clock, change its speed, or make it jump
ahead. Times count from the start of the first step. Use such a time to look at the past:
  kubectl --server $URL/at/1m10s get pods

--until settled gives up if nothing has changed for 90 seconds, or after an hour. The exit status is then 1.`,
		Example: `  fauxkube clock --speed 0          stop the clock; time passes only to answer requests
  fauxkube clock --for 30s          jump ahead by 30 seconds
  fauxkube clock --until 20m        jump to 20 minutes after the first step began
  fauxkube clock --until settled    jump ahead until all objects are in their desired state`,
		Args: exactly(0, "no arguments"),
		RunE: func(c *cobra.Command, _ []string) error {
			values := url.Values{}
			for name, value := range map[string]string{"speed": changes.speed, "for": changes.ahead, "until": changes.until} {
				if value != "" {
					values.Set(name, value)
				}
			}
			return runClock(c.Context(), a, changes.kubeconfig, values)
		},
	}
	flags := c.Flags()
	flags.StringVar(&changes.speed, "speed", "", "new `SPEED` of the clock: a multiple of real time, or max")
	flags.StringVar(&changes.ahead, "for", "", "jump ahead by this `DURATION`")
	flags.StringVar(&changes.until, "until", "", "jump ahead to this `TIME`; with settled, until all objects are in their desired state")
	flags.StringVar(&changes.kubeconfig, "kubeconfig", "", "kubeconfig `FILE` that serve has written (default: $KUBECONFIG, or serve's default)")
	c.MarkFlagsMutuallyExclusive("for", "until")
	return c
}

func runClock(ctx context.Context, a *app, kubeconfig string, changes url.Values) error {
	path := cmp.Or(kubeconfig, os.Getenv("KUBECONFIG"))
	if path == "" {
		var err error
		if path, err = defaultKubeconfig(); err != nil {
			return err
		}
	}
	now, err := setClock(ctx, path, changes)
	if err != nil {
		return err
	}
	state := "everything is as it should be"
	if !now.Settled {
		state = "not everything is as it should be"
	}
	fmt.Fprintf(a.out, "%s, %s since the steps began, speed %s; %s\n", now.Time.Format(time.RFC3339), now.Since, now.Speed, state)
	for _, problem := range now.Problems {
		fmt.Fprintln(a.out, "  "+layout.OneLine(problem))
	}
	until, _ := time.ParseDuration(changes.Get("until"))
	if since, _ := time.ParseDuration(now.Since); until > 0 && since > until+time.Second {
		fmt.Fprintf(a.err, "fauxkube: %v has passed, and the clock does not go back: $URL/at/%[1]v shows that moment\n", until)
	}
	if changes.Get("until") == "settled" && !now.Settled {
		return errFailed
	}
	return nil
}
