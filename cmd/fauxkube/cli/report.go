package cli

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

func (a *app) reportCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "report",
		Short: "Compare the reports of runs, or follow them over time",
		Args:  unknownCommand,
		RunE:  func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	c.AddCommand(a.reportDiffCommand(), a.reportTrendCommand())
	return c
}

func (a *app) reportDiffCommand() *cobra.Command {
	threshold := share(baseline.DefaultThreshold)
	c := &cobra.Command{
		Use:   "diff BASELINE REPORT",
		Short: "Show what has become worse since earlier runs",
		Long: `Compare the reports that run --json or test --json wrote with earlier ones, scenario by scenario, on the seeds that both have.
A metric is worse if it has changed by more than the threshold, and by more than chance explains. For each regression, the
output says which metric changed, by how much, and from which step on.

Exit status: 0 nothing is worse; 1 something is, or nothing could be compared; 2 bad files or flags.`,
		Example: `  fauxkube report diff main.json branch.json
  fauxkube report diff main.json branch.json --threshold 25%`,
		Args: exactly(2, "the BASELINE and the REPORT to compare with it"),
		RunE: func(_ *cobra.Command, args []string) error {
			return diffReports(a, args[0], args[1], float64(threshold))
		},
	}
	addThreshold(c, &threshold)
	return c
}

// diffReports is the verb.
func diffReports(a *app, before, after string, threshold float64) error {
	files, err := openResult(a)
	if err != nil {
		return err
	}
	defer files.discard()
	summary := a.newSummary()
	earlier, err := readReports(before)
	if err != nil {
		return files.abort(summary, err)
	}
	later, err := readReports(after)
	if err != nil {
		return files.abort(summary, err)
	}
	compared := baseline.Compare(earlier, later, threshold)
	summary.Tallies = append(summary.Tallies, compared.Tally())
	if err := files.write(result{sheet: compared.Sheet(), summary: summary}); err != nil {
		return err
	}
	if compared.Regressed() {
		return errFailed
	}
	return nil
}

// readReports reads what --json wrote.
func readReports(path string) ([]*reports.Report, error) {
	data, err := format.ReadReports(path)
	if err != nil {
		return nil, err
	}
	all, err := baseline.Parse(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return all, nil
}

func addThreshold(c *cobra.Command, threshold *share) {
	c.Flags().Var(threshold, "threshold", "fail if a metric is worse by more than this `PERCENT`")
}

// share is a flag that takes a percentage.
type share float64

func (s *share) String() string { return fmt.Sprintf("%g%%", float64(*s)*100) }
func (s *share) Type() string   { return "percent" }
func (s *share) Set(text string) error {
	number, isPercentage := strings.CutSuffix(text, "%")
	value, err := strconv.ParseFloat(number, 64)
	if err != nil || !isPercentage || !(value >= 0 && value <= 1e6) {
		return errors.New("want a percentage: 10% or 2.5%")
	}
	*s = share(value / 100)
	return nil
}
