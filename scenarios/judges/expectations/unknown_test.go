package expectations

import (
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

const requestsSent = 3

// lossyStore has one step with requests.
type lossyStore struct {
	fakeStore
	lost int64
}

func (s lossyStore) Requests(string, string) (*requests.Stats, bool) {
	return &requests.Stats{
		Sent: requestsSent, Failed: s.lost, Succeeded: requestsSent - s.lost, Causes: requests.Counts{"timeout": s.lost},
	}, true
}

func drawCondition(t *rapid.T, depth int) string {
	if depth > 0 && rapid.Bool().Draw(t, "nested") {
		form := rapid.SampledFrom([]string{"(%s && %s)", "(%s || %s)", "(!(%s) || %s)", "((%s) == (%s))"}).Draw(t, "form")
		return fmt.Sprintf(form, drawCondition(t, depth-1), drawCondition(t, depth-1))
	}
	value := rapid.SampledFrom([]string{
		"requests('users').failed", "requests('users').succeeded", "requests('users').sent", "dyn(requests('users')).failed",
		"[requests('users')].map(r, r.failed)[0]", "size(requests('users').causes)", "get('Deployment', 'a/web').status.availableReplicas",
	}).Draw(t, "value")
	operator := rapid.SampledFrom([]string{"==", "<", ">="}).Draw(t, "operator")
	return fmt.Sprintf("%s %s %d", value, operator, rapid.IntRange(0, requestsSent).Draw(t, "bound"))
}

// verdictWith returns the verdict of a run that has lost so many requests. why is the reason for which that is not known, or "".
func verdictWith(t *testing.T, e format.Expectation, lost int64, why string) reports.Verdict {
	t.Helper()
	w := newWorld(t)
	w.judge = New(w.sim, lossyStore{fakeStore: w.store, lost: lost})
	w.judge.UnknownLosses = func(string, func(from, to sim.Time) bool) string { return why }
	w.commit("web", "1")
	w.expect(e)
	w.play("1s web=2, 2s")
	return w.judge.Finish(Ending{TimedOut: true})[0].Verdict
}

func TestAVerdictOnUnknownLossesIsThatOfEveryCount(t *testing.T) {
	rapid.Check(t, func(draws *rapid.T) {
		text := drawCondition(draws, 2)
		e := rapid.SampledFrom([]format.Expectation{{Always: text}, {Never: text}, {Finally: text}, {Eventually: text}}).Draw(draws, "kind")
		e.AllowEmpty = true
		got := verdictWith(t, e, rapid.Int64Range(0, requestsSent).Draw(draws, "simulated"), "a hook takes an unknown time")
		for lost := int64(0); lost <= requestsSent && got != reports.NotSeen; lost++ {
			if want := verdictWith(t, e, lost, ""); got != want {
				draws.Fatalf("got %s, but %s with %d lost requests", got, want, lost)
			}
		}
	})
}
