package cli

import (
	"bytes"
	"fmt"

	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

func readComparison(path string) (*comparison.Document, error) {
	text, err := format.ReadReports(path)
	if err != nil {
		return nil, err
	}
	d, err := comparison.Decode(bytes.NewReader(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, outfile.Reason(err))
	}
	return d, nil
}
