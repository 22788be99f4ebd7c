package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports/sheet"
)

func TestStepSummaryStaysUnderTheLimit(t *testing.T) {
	failure := sheet.Finding{Text: "a failure", Details: []string{"```\n" + strings.Repeat("seed 1: it failed\n", 1000)}}
	for _, c := range []struct {
		before, failures int
		want, note       string
	}{
		{0, 2, "it failed\n````\n", ""},
		{0, 100, "This summary is shortened", ""},
		{maxStepSummary - 20_000, 3, "This summary is shortened", ""},
		{maxStepSummary - 10, 3, "", "no room for this result"},
	} {
		path, earlier := filepath.Join(t.TempDir(), "summary"), strings.Repeat("\n", c.before)
		if err := os.WriteFile(path, []byte(earlier), 0o600); err != nil {
			t.Fatal(err)
		}
		notes, err := os.Create(path + ".err")
		if err != nil {
			t.Fatal(err)
		}
		s := &sheet.Sheet{Status: sheet.Failed, Reason: "it failed", Findings: slices.Repeat([]sheet.Finding{failure}, c.failures)}
		if err := newApp(nil, nil, notes).appendStepSummary(path, s); err != nil {
			t.Fatal(err)
		}
		if err := notes.Close(); err != nil {
			t.Fatal(err)
		}
		got, said := string(read(t, path)), string(read(t, notes.Name()))
		if len(got) >= maxStepSummary || !strings.HasPrefix(got, earlier) || !strings.Contains(got, c.want) || strings.Count(got, "````\n")%2 != 0 {
			t.Errorf("%d failures after %d bytes: the file has %d bytes and ends with %q", c.failures, c.before, len(got), got[len(got)-300:])
		}
		if !strings.Contains(said, c.note) || (said == "") != (c.note == "") {
			t.Errorf("%d failures after %d bytes: the note is %q, want %q", c.failures, c.before, said, c.note)
		}
	}
}
