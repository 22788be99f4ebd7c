package reports

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// Traffic is what became of the requests of a step.
type Traffic struct {
	Step      string `json:"step"`
	Sent      int64  `json:"sent"`
	Succeeded int64  `json:"succeeded"`
	Failed    int64  `json:"failed"`
	// Unsent requests were due while no pod could send them. Like Retries, they are not part of Sent.
	Unsent  int64 `json:"unsent,omitempty"`
	Retries int64 `json:"retries,omitempty"`
	// Aggregated is the part of Sent that was estimated from samples.
	Aggregated int64 `json:"aggregated,omitempty"`
	// The latencies are those of successful requests.
	Mean float64 `json:"meanSeconds,omitempty"`
	P50  float64 `json:"p50Seconds,omitempty"`
	P90  float64 `json:"p90Seconds,omitempty"`
	P99  float64 `json:"p99Seconds,omitempty"`
	P999 float64 `json:"p999Seconds,omitempty"`
	// Losses has the most frequent first.
	Losses []Loss `json:"losses,omitempty"`
}

// Loss is the failed requests with the same cause and moment.
type Loss struct {
	Cause  string `json:"cause"`
	Moment string `json:"moment"`
	// When is the moment in words.
	When    string  `json:"when"`
	Count   int64   `json:"count"`
	First   float64 `json:"firstSeconds"`
	Last    float64 `json:"lastSeconds"`
	Example string  `json:"example"`
}

// Application is what all containers of an application did.
type Application struct {
	Name       string `json:"name"`
	Containers int    `json:"containers"`
	Received   int64  `json:"received"`
	// Rejected requests found the queue full. Abandoned ones were finished after their clients had given up.
	Rejected  int64 `json:"rejected"`
	Failed    int64 `json:"failed"`
	Abandoned int64 `json:"abandoned"`
	// Retries are those of the application's own calls.
	Retries   int64   `json:"retries"`
	CPU       float64 `json:"cpuSeconds"`
	Throttled float64 `json:"throttledSeconds"`
}

// String sums the requests up in a sentence.
func (t *Traffic) String() string {
	text := fmt.Sprintf("%s lost %s of %s requests", t.Step, grouped(t.Failed), grouped(t.Sent))
	if t.Aggregated > 0 {
		text += fmt.Sprintf(" (%d %% aggregated)", max(100*t.Aggregated/max(t.Sent, 1), 1))
	}
	if len(t.Losses) > 0 {
		count, causes := int64(0), []string{}
		for _, l := range t.Losses {
			if l.Moment == t.Losses[0].Moment {
				count, causes = count+l.Count, append(causes, l.Cause)
			}
		}
		part := grouped(count) + " of them"
		if count == t.Failed {
			part = "all"
		}
		text += fmt.Sprintf(", %s %s (%s)", part, t.Losses[0].When, strings.Join(causes, ", "))
	}
	if t.Unsent > 0 {
		text += fmt.Sprintf("; %s were not sent since no client ran", grouped(t.Unsent))
	}
	if t.Succeeded > 0 {
		text += fmt.Sprintf("; p50 %sms, p99 %sms", ms(t.P50*1000), ms(t.P99*1000))
	}
	return text
}

// SuccessRate is rounded down, so that 100 % means that no request was lost.
func (t *Traffic) SuccessRate() string {
	return fmt.Sprintf("%.3f %%", float64(100_000*t.Succeeded/max(t.Succeeded+t.Failed, 1))/1000)
}

// shownTraffic is the number of steps with requests that a terminal shows without Verbose.
const shownTraffic = 6

// trafficLines has a sentence for each step with requests.
func (r *Report) trafficLines(s Screen) (lines []string) {
	for i := range r.Traffic {
		if i == shownTraffic && !s.Verbose {
			return append(lines, fmt.Sprintf("  and %d more; --verbose shows all", len(r.Traffic)-i))
		}
		lines = append(lines, layout.Wrap("step "+r.Traffic[i].String(), "  ", "    ", s.text())...)
	}
	return lines
}

// isAboutTraffic reports whether trafficLines says the same as a note.
func (r *Report) isAboutTraffic(note string) bool {
	return slices.ContainsFunc(r.Traffic, func(t Traffic) bool { return t.String() == note })
}

// grouped writes a number with commas between thousands.
func grouped(n int64) string {
	if n < 1000 {
		return strconv.FormatInt(n, 10)
	}
	return fmt.Sprintf("%s,%03d", grouped(n/1000), n%1000)
}

func (p *printer) traffic(r *Report) {
	var steps, applications [][]string
	losses := []string{"Lost requests"}
	number := func(n int64) string { return strconv.FormatInt(n, 10) }
	for i := range r.Traffic {
		t := &r.Traffic[i]
		steps = append(steps, []string{
			t.Step, number(t.Sent), number(t.Failed), t.SuccessRate(), number(t.Retries),
			ms(t.P50 * 1000), ms(t.P90 * 1000), ms(t.P99 * 1000), ms(t.P999 * 1000),
		})
		for _, l := range t.Losses {
			text := fmt.Sprintf("%s: %s %s (%s), from %s to %s; the first: %s", t.Step, grouped(l.Count), l.When, l.Cause, seconds(l.First), seconds(l.Last), l.Example)
			losses = append(losses, layout.Wrap(text, "", "  ", p.screen.text())...)
		}
	}
	for _, a := range r.Applications {
		applications = append(applications, []string{
			a.Name, number(a.Received), number(a.Rejected), number(a.Failed), number(a.Abandoned), number(a.Retries), seconds(a.CPU), seconds(a.Throttled),
		})
	}
	p.table("Traffic, with latencies in ms", []string{"step", "sent", "lost", "success", "retries", "p50", "p90", "p99", "p99.9"}, steps)
	if len(losses) > 1 {
		p.lines(losses)
	}
	p.table("Applications", []string{"", "received", "rejected", "failed", "abandoned", "retries", "CPU", "throttled"}, applications)
}
