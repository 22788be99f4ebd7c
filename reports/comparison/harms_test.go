package comparison

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// A comparison is green only if both candidates pass and the winner loses nothing. Otherwise its heading says what is wrong.
func TestHeadingNamesFailuresAndThePriceOfALead(t *testing.T) {
	waste := Metric{Name: "waste", Title: "waste", Better: catalogue.Lower}
	rapid.Check(t, func(rt *rapid.T) {
		failing := rapid.SampledFrom([]string{"", "", "cheap", "dear"}).Draw(rt, "failing")
		seed, extra := rapid.Uint64Range(1, 6).Draw(rt, "seed"), rapid.SampledFrom([]float64{-5, 0, 5}).Draw(rt, "extra")
		d := cheapAndDear(t, waste, func(r *Run) {
			if r.Measures[1].Value = 10; r.Scheduler == "cheap" {
				r.Measures[1].Value += extra
			}
			if r.Scheduler == failing && r.Seed == seed {
				r.Findings = append(r.Findings, crashLoop)
			}
		})
		d.Metrics[0].Guard = ""
		s, want := New(d.Header, d.Metrics, d.runs).Sheet(), ""
		switch {
		case failing != "":
			want = failing + " cannot win: it fails"
		case extra > 0:
			want = "; cheap is worse in waste (15 against 10)"
		}
		top := s.Heading()
		if len(s.Findings) > 0 {
			top += "; " + s.Findings[0].Text
		}
		if !strings.Contains(top, want) || (s.Tone() == sheet.Done) != (want == "") {
			rt.Fatalf("%s: %s; want %q", s.Tone(), s.Heading(), want)
		}
	})
}

func TestWorkThatAllCandidatesLeaveUndoneIsAHarm(t *testing.T) {
	pending := Metric{Name: "pending", Title: "pods pending", Better: catalogue.Lower}
	s := cheapAndDear(t, pending, func(r *Run) { r.Measures[1].Value = 7 }).Sheet()
	if want := "; cheap left work undone (pods pending: 7)"; !strings.HasSuffix(s.Heading(), want) || s.Tone() != sheet.Harmed {
		t.Errorf("%s: %s; want %q", s.Tone(), s.Heading(), want)
	}
}
