package wording

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// Harms returns the bad things that have happened in the run, whether or not they have failed it.
func Harms(r *reports.Report) []sheet.Harm {
	all := slices.Concat(failingAPI(r), lostRequests(r), jobHarms(r), acceptedUnready(r), slowRequests(r))
	if s := r.APISilence; s != nil {
		all = append(all, sheet.Harm{Severity: sheet.ControlPlaneOutage, Size: s.Seconds, Text: s.String()})
	}
	for _, o := range r.Outages {
		all = append(all, sheet.Harm{Severity: sheet.Outage, Size: o.Seconds, Text: o.String()})
	}
	if text := reports.SaturationSummary(r); text != "" {
		all = append(all, sheet.Harm{Severity: sheet.Degradation, Text: text, InReason: true})
	}
	return all
}

// lostRequests returns one harm, which names the step that has lost most. Its size is the share of all requests that were lost.
func lostRequests(r *reports.Report) []sheet.Harm {
	var worst, all reports.Traffic
	for _, t := range countedTraffic(r) {
		all.Succeeded += t.Succeeded
		all.Failed += t.Lost()
		if t.Lost() > worst.Lost() {
			worst = t
		}
	}
	if worst.Lost() == 0 {
		return nil
	}
	text := units.Grouped(worst.Lost()) + " of " + units.GroupedCount(worst.Decided(), "request")
	if len(r.Traffic) > 1 {
		text += " of step " + quotedStep(r, worst.Step)
	}
	text += " " + wasOrWere(worst.Lost()) + " lost"
	others := all.Lost() - worst.Lost()
	if others > 0 {
		text += " (and " + units.Grouped(others) + " of other steps)"
	}
	share := float64(all.Lost()) / float64(all.Decided())
	return []sheet.Harm{{Severity: sheet.Loss, Size: share, Text: text, InReason: others == 0 && failsForLossesOf(r, worst.Step)}}
}

// countedTraffic returns the steps whose losses are a harm. The requests to a store that runs alone count as one step.
func countedTraffic(r *reports.Report) []reports.Traffic {
	if l := r.StoreLoad; l != nil {
		return []reports.Traffic{{Succeeded: l.Served(), Failed: l.Lost()}}
	}
	return slices.DeleteFunc(slices.Clone(r.Traffic), func(t reports.Traffic) bool {
		return t.NotJudged != "" || IsMeantToBeBlocked(r, &t)
	})
}

// codePacketsDenied is the code of the note that NetworkPolicies have dropped packets.
const codePacketsDenied reports.Code = "packets-denied"

// IsMeantToBeBlocked reports whether a step tests a NetworkPolicy, so that its lost requests are no harm. That is so if a policy has
// dropped packets, no request of the step got a connection, and the expectations about the step's successes or failures have held.
func IsMeantToBeBlocked(r *reports.Report, t *reports.Traffic) bool {
	isDenial := func(n reports.Note) bool { return n.Code == codePacketsDenied }
	hadConnection := func(l reports.Loss) bool { return runtime.Moment(l.Moment) != runtime.Connecting }
	if t.Succeeded+t.Unsent > 0 || slices.ContainsFunc(t.Losses, hadConnection) || !slices.ContainsFunc(r.NoteValues, isDenial) {
		return false
	}
	var met bool
	for i := range r.Expectations {
		e := &r.Expectations[i]
		if e.Reading != nil && e.Reading.Subject == t.Step {
			if e.Verdict != reports.Held {
				return false
			}
			met = met || countsResults(e.Reading)
		}
	}
	return met
}

// countsResults reports whether a reading is about the number of requests that succeeded or failed, and not about their latency.
func countsResults(reading *reports.Reading) bool {
	field := reading.Operand[strings.LastIndex(reading.Operand, ".")+1:] //wording:allow A stored report has only the operand.
	return field == "successRate" || field == "succeeded" || field == "failed"
}

// acceptedUnready returns a harm if objects were not ready at the end, and the user has accepted that.
func acceptedUnready(r *reports.Report) []sheet.Harm {
	for _, n := range r.NoteValues {
		if n.Kind == reports.Accepted && n.Code == reports.CodeNotReady && len(n.Objects) > 0 {
			text := n.Objects[0].String() + " was not ready at the end, which was accepted"
			if len(n.Objects) > 1 {
				text += fmt.Sprintf(" (1 of %d objects)", len(n.Objects))
			}
			return []sheet.Harm{{Severity: sheet.Degradation, Size: 1, Text: text}}
		}
	}
	return nil
}

// failsForLossesOf reports whether the run's first finding is about all lost requests of a step, and not only those with one cause.
func failsForLossesOf(r *reports.Report, step string) bool {
	lead := r.Lead()
	if lead == nil || lead.Undecided {
		return false
	}
	reading := r.ReadingOf(lead)
	return reading != nil && reading.Topic == reports.TopicLost && reading.Subject == step && reading.Key == "" && reading.Since == ""
}

// A job starves if it waits for so many seconds, and MuchSlower times as long as the average job.
const starvingSeconds = 600

// jobHarms returns the jobs that did not finish, and the wait of a job that has starved.
func jobHarms(r *reports.Report) (all []sheet.Harm) {
	for _, j := range r.Jobs {
		if lost, jobs := j.Metrics["jobs_never_fit"]+j.Metrics["jobs_unfinished"], j.Metrics["jobs"]; lost > 0 {
			text := fmt.Sprintf("%.0f of %s did not finish", lost, units.Count(int(jobs), "job"))
			all = append(all, sheet.Harm{Severity: sheet.Loss, Size: lost / max(jobs, lost), Text: text})
		}
		longest, mean := j.Metrics["waiting_seconds_max"], j.Metrics["waiting_seconds_mean"]
		if longest >= max(starvingSeconds, MuchSlower*mean) {
			text := fmt.Sprintf("a job waited for %s, and the average job for %s", units.Moment(longest), units.Moment(mean))
			all = append(all, sheet.Harm{Severity: sheet.Degradation, Size: longest, Text: text})
		}
	}
	return all
}

func wasOrWere(n int64) string {
	if n == 1 {
		return "was"
	}
	return "were"
}
