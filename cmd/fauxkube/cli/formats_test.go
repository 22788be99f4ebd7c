package cli

import (
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

func TestResultWithAnErrorDoesNotHold(t *testing.T) {
	why := errInterrupted.Error()
	for _, c := range []struct {
		status, want       sheet.Status
		reason, wantReason string
	}{
		{sheet.Held, sheet.Undecided, "all survive", why},
		{sheet.Done, sheet.Undecided, "improved", why},
		{sheet.Failed, sheet.Failed, "an outage", "an outage; " + why},
		{sheet.Undecided, sheet.Undecided, why, why},
	} {
		r := result{sheet: &sheet.Sheet{Status: c.status, Reason: c.reason}, summary: &reports.Summary{}}.endedBy(errInterrupted)
		if r.sheet.Status != c.want || r.sheet.Heading() != c.wantReason || r.summary.Verdict() == reports.Held {
			t.Errorf("%+v: got %s, %q, and the verdict %s", c, r.sheet.Status, r.sheet.Heading(), r.summary.Verdict())
		}
	}
}
