package cli

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/comparison"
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
output says which metric changed, by how much, and from which step on. With two files of compare --json, it compares each
candidate, and says whether the winner has changed. See help baselines.

A verdict on a metric takes eight seeds in REPORT. With fewer, a worse metric is not decided.

Exit status: 0 no regression was found; 1 one was, it is not decided, or nothing could be compared; 2 bad files or flags.`,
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
	compared, err := compareFiles(before, after, threshold)
	if err != nil {
		return files.abort(summary, err)
	}
	compared.NameFiles(before, after)
	summary.Tallies = append(summary.Tallies, compared.Tally())
	if err := files.write(result{sheet: drawnIfWanted(files, compared), summary: summary}); err != nil {
		return err
	}
	if compared.Regressed() {
		return errFailed
	}
	return nil
}

// stored is what --json wrote: the reports of runs, or a comparison.
type stored struct {
	runs       []*reports.Report
	comparison *comparison.Document
}

func (s stored) kind() string {
	if s.comparison != nil {
		return "a comparison"
	}
	return "a report of runs"
}

// compareFiles compares two files of the same kind.
func compareFiles(before, after string, threshold float64) (*baseline.Result, error) {
	earlier, err := readStored(before)
	if err != nil {
		return nil, err
	}
	later, err := readStored(after)
	switch {
	case err != nil:
		return nil, err
	case earlier.kind() != later.kind():
		return nil, fmt.Errorf("%s is %s, but %s is %s: want two files of run --json or test --json, or two of compare --json",
			before, earlier.kind(), after, later.kind())
	case earlier.comparison != nil:
		return baseline.CompareCandidates(earlier.comparison, later.comparison, threshold), nil
	}
	return baseline.Compare(earlier.runs, later.runs, threshold), nil
}

func readStored(path string) (s stored, err error) {
	data, err := format.ReadReports(path)
	if err != nil {
		return s, err
	}
	if strings.HasPrefix(versionOf(data), "fauxkube.dev/comparison/") {
		s.comparison, err = comparison.Decode(bytes.NewReader(data))
	} else {
		s.runs, err = baseline.Parse(data)
	}
	if err != nil {
		return s, fmt.Errorf("%s: %w", path, err)
	}
	return s, nil
}

// versionOf returns the version of a JSON object, or "".
func versionOf(data []byte) string {
	var object struct{ Version string }
	if json.NewDecoder(bytes.NewReader(data)).Decode(&object) != nil {
		return ""
	}
	return object.Version
}

// readReports reads a baseline of runs.
func readReports(path string) ([]*reports.Report, error) {
	s, err := readStored(path)
	if err == nil && s.comparison != nil {
		err = fmt.Errorf("%s is a comparison: want a file of run --json or test --json; report diff takes two comparisons", path)
	}
	return s.runs, err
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
