package judges

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/dns"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// TrafficJudge finds requests that were lost, and what the requests have not tested.
type TrafficJudge struct {
	Run
	// Traffic is nil without requests and applications.
	Traffic *requests.Traffic
	Clients []TrafficClient
	// WhyUnknown is like HooksJudge.WhyUnknown.
	WhyUnknown func(c *requests.Client, counts func(from, to sim.Time) bool) string
	// Acts are in the order of their times.
	Acts []TrafficAct
	// Accepted are the kinds in acceptInactive.
	Accepted []*api.Resource

	sent         []reports.Traffic
	applications []reports.Application
}

// TrafficClient is a step that sends requests.
type TrafficClient struct {
	*requests.Client
	Step    string
	MayFail bool
	// Judged is true if an expectation is about its requests, and ExpectsUnsent if one is about those that were not sent.
	Judged, ExpectsUnsent bool
	// Alongside is true if it sends while later steps run.
	Alongside bool
	// Counted returns the requests by which the step is judged, and since when it has had no client.
	Counted func() (stats *requests.Stats, since sim.Time, idle bool)
}

// TrafficAct is a time at which a step disturbed the cluster.
type TrafficAct struct {
	Step, Title string
	At          sim.Time
	// StoppedReceivers is the result of that function just before.
	StoppedReceivers int
	// Exempt is true if the step may fail, has changed nothing, or has an expectation that is not about requests.
	Exempt bool
	// Scheduled is true if the step has a Schedule.
	Scheduled bool
	// Convergence is the time until the cluster had converged. It is 0 if it has not, or if the step acted again.
	Convergence time.Duration
}

func (j *TrafficJudge) actsFrom(from sim.Time) []TrafficAct {
	return slices.DeleteFunc(slices.Clone(j.Acts), func(a TrafficAct) bool { return a.At < from })
}

// Report implements Reporter.
func (j *TrafficJudge) Report() ([]reports.Finding, []reports.Note) {
	return collect(j.findLostRequests, j.findUnusedApplications, j.noteOptionalCalls, j.noteNeeds, j.findTrafficGaps)
}

// findLostRequests finds steps all of whose requests failed, unless an expectation says what should become of them, and those whose
// clients were missing, so that nobody knows what would have become of the rest.
func (j *TrafficJudge) findLostRequests(found *Found) {
	for _, c := range j.Clients {
		if c.MayFail {
			continue
		}
		s, since, idle := c.Counted()
		if (idle || s.Unsent > s.Sent) && !c.ExpectsUnsent {
			message := fmt.Sprintf("most of its requests were never sent, since no client ran: %v", s)
			if idle {
				message = fmt.Sprintf("no pod was left to send its requests from %v on: %v", j.Since(since).Round(time.Second), s)
			}
			found.Add(reports.Finding{
				Code: reports.CodeRequestsUnsent, Subject: c.Step,
				Object: "step " + c.Step, Message: message + "; an expectation about requests('" + c.Step + "').unsent can accept that",
			})
		}
		if s.Failed > 0 && s.Succeeded == 0 && !c.Judged {
			found.Add(j.allFailed(c, s))
		}
	}
}

// allFailed returns the finding of a step without a successful request. It is undecided if even the first loss is not known.
func (j *TrafficJudge) allFailed(c TrafficClient, s *requests.Stats) reports.Finding {
	f := reports.Finding{
		Code: reports.CodeRequestsFailed, Subject: c.Step,
		Object: "step " + c.Step, Message: fmt.Sprintf("all of its requests failed, and no expectation is about them: %v", s),
	}
	if j.WhyUnknown == nil {
		return f
	}
	if why := j.WhyUnknown(c.Client, func(from, _ sim.Time) bool { return from == c.Began() }); why != "" {
		f.Code, f.Undecided, f.Message = reports.CodeUnknownInput, true, "it is not known whether any of its requests succeeds: "+why
	}
	return f
}

// findUnusedApplications finds descriptions that applied to no container. After a typing error, the pods would answer any load at once.
func (j *TrafficJudge) findUnusedApplications(found *Found) {
	if j.Failed() || j.HasDuration() || !j.StepsDone() {
		return
	}
	for _, a := range j.applications {
		if a.Containers == 0 {
			found.Add(reports.Finding{
				Code: reports.CodeApplicationUnused, Subject: a.Name,
				Object: "application " + a.Name, Message: "no container has run it: it selects none, or an earlier entry of spec.cluster.applications selects the same",
			})
		}
	}
}

// noteOptionalCalls reports the failures of optional calls, which no client sees.
func (j *TrafficJudge) noteOptionalCalls(found *Found) {
	if j.Traffic == nil {
		return
	}
	for i, a := range j.Traffic.Summaries() {
		for k, c := range a.Calls {
			call := &j.Scenario.Spec.Cluster.Applications[i].Calls[k]
			if !call.Optional || c.Failed == 0 {
				continue
			}
			text := fmt.Sprintf("its optional call of %s failed %d of %d times: %v", call.URL, c.Failed, c.Failed+c.Succeeded, c.Example)
			subject := a.Name + " " + call.URL
			if c.Succeeded == 0 && errors.Is(c.Example, dns.ErrNotFound) {
				found.Add(reports.Finding{Code: reports.CodeOptionalCallFailed, Subject: subject, Object: "application " + a.Name, Message: text})
			} else {
				found.AddNote(reports.Note{Kind: reports.Accepted, Code: reports.CodeOptionalCallFailed, Subject: subject, Message: "application " + a.Name + ": " + text})
			}
		}
	}
}

// NoteRequests adds a note for each client: what became of its requests.
func (j *TrafficJudge) NoteRequests(found *Found) {
	j.noteDroppedPackets(found)
	for i := range j.sent {
		t := &j.sent[i]
		found.AddNote(reports.Note{Kind: reports.Remark, Code: reports.CodeRequestsSent, Subject: t.Step, Message: t.String()})
	}
	if assumed := j.Cluster.AssumedPorts(); len(assumed) > 0 {
		found.AddNote(listNote(reports.Assumed, "open-ports",
			"assumed to listen at the ports that were asked for, since their pods declare none: ", assumed))
	}
}

// noteDroppedPackets explains what clients see only as time-outs.
func (j *TrafficJudge) noteDroppedPackets(found *Found) {
	if count, first := j.Cluster.PodNetwork().Denials(); count > 0 {
		found.AddNote(reports.Note{Kind: reports.Remark, Code: "packets-denied", Message: fmt.Sprintf("NetworkPolicies dropped %d packets; the first: %v", count, first)})
	}
	if count := j.Cluster.Metrics().Sum("coredns_dropped_requests_total"); count > 0 {
		found.AddNote(reports.Note{Kind: reports.Remark, Code: "dns-overloaded", Message: fmt.Sprintf("DNS servers were overloaded and dropped %d queries", count)})
	}
}
