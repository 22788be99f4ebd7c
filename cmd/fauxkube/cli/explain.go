package cli

import (
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/wording"
)

func explainCommand(a *app) *cobra.Command {
	var file string
	c := &cobra.Command{
		Use:   "explain POD --report FILE",
		Short: "Explain why the scheduler chose a pod's node, or found none",
		Long: `Explain why the scheduler chose a pod's node, or found none. For each attempt, print the score that each plugin gave the
feasible nodes, and which plugins rejected the other nodes.

First write a report with run --json FILE --explain POD. POD is NAMESPACE/NAME, a name in the namespace default, or a
pattern such as web-*.`,
		Example: `  fauxkube run quickstart --explain 'shop/web-*' --json report.json
  fauxkube explain 'shop/web-*' --report report.json`,
		Args: exactly(1, "the name of a POD"),
		RunE: func(_ *cobra.Command, args []string) error { return explainPod(a, args[0], file) },
	}
	c.Flags().StringVar(&file, "report", "", "report `FILE` that run --json has written")
	return c
}

func explainPod(a *app, pod, file string) error {
	if file == "" {
		return errors.New("explain requires --report FILE; see `fauxkube explain --help`")
	}
	runs, err := readReports(file)
	if err != nil {
		return fmt.Errorf("--report: %w", err)
	}
	if !strings.Contains(pod, "/") {
		pod = "default/" + pod
	}
	found := false
	for _, r := range runs {
		var about []reports.Decision
		for _, d := range r.Decisions {
			if ok, err := path.Match(pod, d.Pod); err != nil {
				return fmt.Errorf("%q is not a pattern: %w", pod, err)
			} else if ok {
				about = append(about, d)
			}
		}
		if len(about) == 0 {
			continue
		}
		found = true
		fmt.Fprintf(a.out, "%s  seed %d\n", r.Scenario.Name, r.Seed)
		if err := wording.WriteDecisions(a.out, about, a.layout(false, false)); err != nil {
			return err
		}
	}
	if !found {
		return fmt.Errorf("%s explains nothing about %s: run with --explain '%s' --json %s", file, pod, pod, file)
	}
	return nil
}
