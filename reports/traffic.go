package reports

import (
	"fmt"
	"strings"

	"github.com/fauxkube/fauxkube/reports/units"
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
	// Ended is when the step stopped sending; nil if the run ended first.
	Ended *float64 `json:"endedSeconds,omitempty"`
	// Lasted is for how long the step sent requests or got successful answers. Older reports lack it.
	Lasted float64 `json:"lastedSeconds,omitempty"`
	// The latencies are those of successful requests.
	Mean float64 `json:"meanSeconds,omitempty"`
	P50  float64 `json:"p50Seconds,omitempty"`
	P90  float64 `json:"p90Seconds,omitempty"`
	P99  float64 `json:"p99Seconds,omitempty"`
	P999 float64 `json:"p999Seconds,omitempty"`
	// Target is the host, the port and the path that the step calls. Older reports lack it.
	Target string `json:"target,omitempty"`
	// NeededAtMost is the CPU time and service time of all applications, divided by Succeeded. A request needs no more on average.
	// It is nil if that is unknown.
	NeededAtMost *float64 `json:"neededAtMostSeconds,omitempty"`
	// NotJudged says why the count of failed requests rests on a guess, if it does.
	NotJudged string `json:"notJudged,omitempty"`
	// Losses has the most frequent first.
	Losses []Loss `json:"losses,omitempty"`
}

// Loss is the failed requests with the same cause and moment.
type Loss struct {
	Cause  string `json:"cause"`
	Moment string `json:"moment"`
	// When is the moment in words.
	When  string `json:"when"`
	Count int64  `json:"count"`
	// First and Last are when the requests were sent.
	First float64 `json:"firstSeconds"`
	Last  float64 `json:"lastSeconds"`
	// After names the last step that disturbed the cluster before First, if one did while the requests were sent.
	After   string `json:"after,omitempty"`
	Example string `json:"example"`
	// Pod is namespace/name of the pod at which Example was lost, if it was lost at one.
	Pod string `json:"pod,omitempty"`
	// Application is the one that Pod runs, if the scenario describes one. Older reports lack it.
	Application string `json:"application,omitempty"`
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
	// Busy is how long all requests have had a worker, and ForWorker how long they have waited for one. The other three waits are parts
	// of Busy. Older reports lack all five.
	Busy        float64 `json:"busySeconds,omitempty"`
	ForWorker   float64 `json:"waitedForWorkerSeconds,omitempty"`
	ForCPULimit float64 `json:"waitedForCPULimitSeconds,omitempty"`
	ForNodeCPU  float64 `json:"waitedForNodeCPUSeconds,omitempty"`
	ForCalls    float64 `json:"waitedForCallsSeconds,omitempty"`
}

// String sums the requests up in a sentence.
func (t *Traffic) String() string {
	text := fmt.Sprintf("%s lost %s of %s requests", t.Step, units.Grouped(t.Failed), units.Grouped(t.Sent))
	if t.NotJudged != "" && t.Failed == 0 {
		text = fmt.Sprintf("%s sent %s requests", t.Step, units.Grouped(t.Sent))
	}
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
		part := units.Grouped(count) + " of them"
		if count == t.Failed {
			part = "all"
		}
		text += fmt.Sprintf(", %s %s (%s)", part, t.Losses[0].When, strings.Join(causes, ", "))
	}
	if t.NotJudged != "" {
		text += "; its losses are not judged: " + t.NotJudged
	}
	if t.Unsent > 0 {
		text += fmt.Sprintf("; %s were not sent since no client ran", units.Grouped(t.Unsent))
	}
	if t.Succeeded > 0 {
		text += fmt.Sprintf("; p50 %sms, p99 %sms", ms(t.P50*1000), ms(t.P99*1000))
		if t.Failed+t.Unsent > 0 {
			text += " for the others"
		}
	}
	return text
}

// Lost counts the requests that have failed, and those that could not be sent.
func (t *Traffic) Lost() int64 { return t.Failed + t.Unsent }

// Decided counts the requests that have succeeded or were lost. It leaves out those that were still open when the run ended.
func (t *Traffic) Decided() int64 { return t.Succeeded + t.Lost() }

func ms(v float64) string {
	if v < 10 {
		return fmt.Sprintf("%.2f", v)
	}
	return fmt.Sprintf("%.0f", v)
}
