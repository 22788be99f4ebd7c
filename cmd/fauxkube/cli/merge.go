package cli

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios/compare"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

func (a *app) mergeCommand() *cobra.Command {
	files := &comparisonFiles{}
	c := &cobra.Command{
		Use:   "merge FILE...",
		Short: "Put the parts of a comparison together",
		Long: `Put together what compare --shard wrote: the JSON of every part. The result is that of the whole comparison on one
machine, to the byte, but for host times. Parts of different comparisons, builds or traces are refused.

Exit status: 0 merged, even if some candidates fail; 1 in some scenario no candidate passes, or nothing could be compared;
2 bad files, or runs that are in none of them.`,
		Example: `  fauxkube merge part1.json part2.json --json result.json --html report.html`,
		RunE:    func(_ *cobra.Command, args []string) error { return a.merge(files, args) },
	}
	files.addFlags(c)
	return c
}

// merge is the verb.
func (a *app) merge(files *comparisonFiles, args []string) error {
	outputs, err := files.create(a)
	if err != nil {
		return err
	}
	defer outputs.discard()
	d, err := mergeFiles(args)
	if err != nil {
		return outputs.abort(err)
	}
	if err := errors.Join(outputs.write(d, nil), a.presentComparison(d, false)); err != nil {
		return err
	}
	return verdictError(outputs.summary)
}

func mergeFiles(files []string) (*comparison.Document, error) {
	if len(files) == 0 {
		return nil, errors.New("merge requires the FILES that compare --shard wrote; see `fauxkube merge --help`")
	}
	var parts []compare.Part
	for _, file := range files {
		d, err := readComparison(file)
		if err != nil {
			return nil, err
		}
		parts = append(parts, compare.Part{File: file, Document: d})
	}
	return compare.Merge(parts)
}

func readComparison(path string) (*comparison.Document, error) {
	text, err := format.ReadReports(path)
	if err != nil {
		return nil, err
	}
	d, err := comparison.Decode(bytes.NewReader(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, reason(err))
	}
	return d, nil
}
