package scenarios

import (
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/verdict"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// startTraffic prepares for requests and applications, if the scenario has any.
func (r *run) startTraffic() {
	if len(r.plan.Applications) == 0 && !steps.SendsRequests(r.plan.Scenario.Spec.Steps) {
		return
	}
	exact := r.plan.CountsRequests || slices.ContainsFunc(r.plan.Scenario.Spec.Measure,
		func(m format.Measure) bool { return steps.CountsRequests(m.Metric) })
	r.work.Traffic = requests.New(r.cluster, r.plan.Applications, func() bool {
		return exact || r.lifts > 0 || slices.ContainsFunc(r.steps,
			func(s *step) bool { return slices.ContainsFunc(s.Injected, (*fault.Injected).Lasts) })
	})
}

func (r *run) leaks() []requests.Leak {
	if r.work.Traffic == nil {
		return nil
	}
	return r.work.Traffic.Leaks()
}

func (r *run) receivers() []requests.Receiver {
	if r.work.Traffic == nil {
		return nil
	}
	return r.work.Traffic.Receivers()
}

// newTrafficJudge describes the clients and disturbances of a run that has ended.
func (r *run) newTrafficJudge() *judges.TrafficJudge {
	j := &judges.TrafficJudge{Run: r.judgesView(), Traffic: r.work.Traffic, WhyUnknown: r.whyUnknown, Accepted: r.plan.Accepted}
	for _, c := range r.work.Clients {
		client := judges.TrafficClient{
			Client: c.Client, Step: c.Step, Judged: r.plan.Judged[c.Step], ExpectsUnsent: r.plan.ExpectsUnsent(c.Step),
			Counted: func() (*requests.Stats, sim.Time, bool) { return r.countedRequests(c) },
		}
		if s := r.plan.ByID[c.Step]; s != nil {
			sends, ok := s.Operation.(steps.Sender)
			client.MayFail, client.Alongside = s.MayFail, ok && sends.Count == 0
		}
		j.Clients = append(j.Clients, client)
	}
	if len(j.Clients) == 0 {
		return j
	}
	end := &verdict.Result{Records: r.records}
	r.describeSteps(end)
	for _, a := range r.disturbances(0) {
		s := a.step
		described := judges.TrafficAct{
			Step: s.ID, Title: s.Title(), At: a.at, StoppedReceivers: a.stoppedReceivers, Scheduled: len(s.Schedules()) > 0,
			Exempt: s.MayFail || r.plan.IsExpected(s.ID) || a.fault != nil && a.fault.ChangedNothing(),
		}
		if isLast := s.acts[len(s.acts)-1].at == a.at; isLast {
			if after, _ := end.Convergences(&end.Steps[slices.Index(r.steps, s)]); after != nil && !after.AtLeast {
				described.Convergence = after.To.Sub(a.at)
			}
		}
		j.Acts = append(j.Acts, described)
	}
	return j
}
