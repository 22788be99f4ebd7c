package project

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios/drill"
)

func TestAProjectNamesTheWorstHarmOfAnyTarget(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r, mostLost := &Result{Verdict: reports.Held}, 0
		for i := range rapid.IntRange(1, 6).Draw(t, "targets") {
			lost := max(0, rapid.IntRange(-999, 999).Draw(t, "lost"))
			outcomes := []drill.Outcome{{Trial: "loss of a node", Lowest: 2, Recovered: true, LostRequests: lost}}
			drilled := &drill.Result{Version: drill.Version, Trials: 1}
			drilled.Workloads = []*drill.Workload{{Name: "deployment/web", Replicas: 3, Outcomes: outcomes}}
			r.Targets = append(r.Targets, &Outcome{Name: fmt.Sprint("target-", i), Verdict: reports.Held, Drill: drilled})
			mostLost = max(mostLost, lost)
		}
		s, err := r.Sheet(false)
		isNamed := strings.Contains(s.Heading(), fmt.Sprintf("costs deployment/web %d request", mostLost))
		if err != nil || isNamed != (mostLost > 0) || (s.Tone() == sheet.Held) != (mostLost == 0) {
			t.Fatalf("%d are lost; %s: %s; %v", mostLost, s.Tone(), s.Heading(), err)
		}
	})
}
