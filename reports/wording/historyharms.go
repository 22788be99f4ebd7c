package wording

import (
	"cmp"
	"fmt"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// failingAPI returns a harm if the API servers have answered most requests with an error for some time after the boot.
func failingAPI(r *reports.Report) []sheet.Harm {
	requests, errors := r.History.Line(reports.LineRequests), r.History.Line(reports.LineErrors)
	if requests == nil || errors == nil {
		return nil
	}
	first, longest := -1, 0
	for i := range min(len(requests.High), len(errors.High)) {
		switch {
		case r.History.From+float64(float64(i)*r.History.Width) < 0, requests.High[i] == 0:
		case 2*errors.High[i] <= requests.High[i]:
			first = -1
		case first < 0:
			first = i
		default:
			longest = max(longest, i-first)
		}
	}
	seconds := float64(longest) * r.History.Width
	if seconds < reports.ShortestAPIOutage {
		return nil
	}
	text := "the API servers failed most requests for about " + units.Moment(seconds)
	return []sheet.Harm{{Severity: sheet.ControlPlaneOutage, Size: seconds, Text: text}}
}

// Latency counts as a harm if it reaches SlowSeconds, and is MuchSlower times as long as at its best. Users notice a second.
const (
	SlowSeconds = 1
	MuchSlower  = 10
)

// fewestAnswers is the number of successful requests from which the median of an interval or a step counts.
const fewestAnswers = 5

// slowRequests returns a harm for each step whose requests were much slower than they can be.
func slowRequests(r *reports.Report) (all []sheet.Harm) {
	for i := range r.Traffic {
		t := &r.Traffic[i]
		harms := unevenLatency(r, t)
		if len(harms) == 0 {
			harms = slowThroughout(r, t)
		}
		all = append(all, harms...)
	}
	return all
}

// unevenLatency returns a harm if some requests of a step were much slower than its others. The history has only the sum of all steps,
// so several steps are judged by their percentiles.
func unevenLatency(r *reports.Report, t *reports.Traffic) []sheet.Harm {
	if len(r.Traffic) == 1 {
		return slowInterval(r)
	}
	if t.P99 < max(SlowSeconds, MuchSlower*t.P50) {
		return nil
	}
	const format = "the p99 latency of step %s was %s, and its median %s"
	text := fmt.Sprintf(format, quotedStep(r, t.Step), units.Seconds(t.P99), units.Seconds(t.P50))
	return []sheet.Harm{{Severity: sheet.Degradation, Size: t.P99, Text: text}}
}

// slowThroughout returns a harm if the median latency of a step is much longer than that of another step with the same target, or than
// the work of a request. A long latency alone is no harm, because the application may need that time.
func slowThroughout(r *reports.Report, t *reports.Traffic) []sheet.Harm {
	if t.Succeeded < fewestAnswers || t.P50 < SlowSeconds {
		return nil
	}
	text := fmt.Sprintf("the median latency of step %s was %s", quotedStep(r, t.Step), units.Seconds(t.P50))
	switch fastest := fastestLike(r, t); {
	case t.P50 >= MuchSlower*fastest.P50:
		text += fmt.Sprintf(", and that of step %s %s", quotedStep(r, fastest.Step), units.Seconds(fastest.P50))
	case t.NeededAtMost != nil && t.P50 >= MuchSlower*(*t.NeededAtMost):
		text += ", mostly spent waiting"
	default:
		return nil
	}
	return []sheet.Harm{{Severity: sheet.Degradation, Size: t.P50, Text: text}}
}

// fastestLike returns the step with the lowest median latency among those with the same target as t. It may be t.
func fastestLike(r *reports.Report, t *reports.Traffic) *reports.Traffic {
	fastest := t
	for i := range r.Traffic {
		if o := &r.Traffic[i]; o.Target != "" && o.Target == t.Target && o.Succeeded >= fewestAnswers && o.P50 < fastest.P50 {
			fastest = o
		}
	}
	return fastest
}

// slowInterval returns a harm if the median latency has been much longer in one interval of the run than in another.
func slowInterval(r *reports.Report) []sheet.Harm {
	medians, answers := r.AnswerHistory.Line(reports.LineP50), r.AnswerHistory.Line(reports.LineSucceeded)
	if medians == nil || answers == nil {
		return nil
	}
	var best, worst float64
	for i := range min(len(medians.High), len(answers.High)) {
		if seconds := float64(medians.High[i]) / 1e6; seconds > 0 && answers.High[i] >= fewestAnswers {
			best, worst = min(cmp.Or(best, seconds), seconds), max(worst, seconds)
		}
	}
	if worst < SlowSeconds || worst < MuchSlower*best {
		return nil
	}
	text := fmt.Sprintf("the median latency of requests ranged from %s to %s during the run", units.Seconds(best), units.Seconds(worst))
	return []sheet.Harm{{Severity: sheet.Degradation, Size: worst, Text: text}}
}
