package wording

import (
	"io"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
)

// What can be read as a report can be shown.
func FuzzParse(f *testing.F) {
	f.Add((&reports.Report{Version: reports.Version}).JSON())
	f.Fuzz(func(t *testing.T, text []byte) {
		r, err := reports.Parse(text)
		if err != nil {
			return
		}
		if err := SuiteSheet([]*reports.Report{r}).WriteMarkdown(io.Discard); err != nil {
			t.Error(err)
		}
		if err := WriteJUnit(io.Discard, []*reports.Report{r}); err != nil {
			t.Error(err)
		}
	})
}
