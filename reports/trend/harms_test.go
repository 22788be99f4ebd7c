package trend

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// The heading names the largest loss of the last report, whatever has changed in which scenario.
func TestNoTrendHidesTheLossesOfItsLastReport(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var c Collection
		var mostLost int64
		for i := range rapid.IntRange(2, 4).Draw(t, "reports") {
			all, losses := runs(nil), rapid.SampledFrom([]int64{0, 0, 2, 500})
			if rapid.Bool().Draw(t, "slow") {
				all = runs(slow)
			}
			lost := map[string]int64{"shop": losses.Draw(t, "shop"), "bank": losses.Draw(t, "bank")}
			for _, r := range all {
				n := lost[r.Scenario.Name]
				r.Traffic = []reports.Traffic{{Step: "customers", Sent: 1000, Succeeded: 1000 - n, Failed: n}}
			}
			c.Add(fmt.Sprint(i, ".json"), all)
			mostLost = max(lost["shop"], lost["bank"])
		}
		s := c.Document(ByTime, .1).Sheet()
		if mostLost > 0 && (s.Tone() == sheet.Held || !strings.Contains(s.Heading(), fmt.Sprintf(" %d of 1,000 requests", mostLost))) {
			t.Fatalf("%d are lost; %s: %s", mostLost, s.Tone(), s.Heading())
		}
	})
}

func TestShortCommitsKeepWhatTellsThemApart(t *testing.T) {
	for commit, want := range map[string]string{
		"0123456789abcdef0123": "01234567", "build104": "build104", "nightly-build-104": "nightl…d-104",
	} {
		if got := shortCommit(commit); got != want {
			t.Errorf("%s has become %s, want %s", commit, got, want)
		}
	}
}
