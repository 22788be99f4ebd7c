package reports

import (
	"slices"
	"testing"
)

func TestFailuresKeepTheirOrderAndWording(t *testing.T) {
	r := &Report{
		Timeline:     []Step{{ID: "apply", Verdict: Held}, {ID: "2", Unnamed: true, What: "drain", Verdict: Failed, Error: "timed out"}},
		Expectations: []Expectation{{ID: "up", Verdict: Held}, {ID: "ready", Verdict: NotSeen, Message: "the run ended"}},
		Measures:     []Measure{{ID: "startup", Verdict: Failed, Message: "too slow"}},
	}
	r.Add(Finding{Source: SourcePromise, Object: "pod default/a", Message: "bound twice"})
	want := []string{"step 2: timed out", "ready: the run ended", "startup: too slow", "pod default/a: bound twice"}
	if got := r.Failures(); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := new(Report).Failures(); len(got) != 0 {
		t.Errorf("a report that held has the failures %q", got)
	}
}
