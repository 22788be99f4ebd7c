package judges

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/sim"
)

// A real controller can fail for good while its pod is ready most of the time. This file finds that.

const (
	// leastExits is the number of failed starts, and leastDenials that of forbidden requests, that is no accident.
	leastExits, leastDenials = 2, 3
	// leastInvalid writes in a row, over at least shortestInvalid, are no accident either.
	leastInvalid, shortestInvalid = 5, 10 * time.Second
	// statusLag is how long the pod of a container that has exited may still look ready.
	statusLag = 5 * time.Second
)

// relapse is a container that runs again after it has exited, with whatever code, although no fault was active.
type relapse struct {
	// last is the latest of exits starts that failed.
	last  containers.ControllerStart
	exits int
	// overcome is when the current start will have run for a quiet period longer than any of them.
	overcome sim.Time
}

// relapses returns the containers whose current start has not yet outlived those that failed.
func (j *ControllersJudge) relapses() (all []relapse) {
	starts := j.withoutFailedClients(j.Cluster.Containers().ControllerStarts())
	finished := j.finishedClients()
	for i, current := range starts {
		isSame := func(s containers.ControllerStart) bool {
			return s.Pod == current.Pod && s.Container == current.Container
		}
		hasJustFailed := hasQuit(current) && current.Exit.Code != 0 && j.Simulation.Now().Sub(current.Ended) <= statusLag
		if !current.Running && (!hasJustFailed || slices.ContainsFunc(starts[i+1:], isSame)) {
			continue
		}
		var x relapse
		for _, s := range starts {
			if hasQuit(s) && !finished[s.Exit] && isSame(s) && s.Began >= j.LastFault() {
				x = relapse{s, x.exits + 1, max(x.overcome, current.Began.Add(s.Ended.Sub(s.Began)+j.Quiet()))}
			}
		}
		if x.overcome > j.Simulation.Now() {
			all = append(all, x)
		}
	}
	return all
}

// hasQuit reports whether a start has ended of its own accord, without a breakdown.
func hasQuit(s containers.ControllerStart) bool {
	return s.Exit != nil && s.Exit.Failure == "" && !s.Terminated
}

// findFailingControllers finds the real controllers that exit after every start, or keep asking for what they may not do.
func (j *ControllersJudge) findFailingControllers(found *Found) {
	if j.Broken() || j.AwaitsLift() {
		return
	}
	for _, x := range j.relapses() {
		if s := x.last; x.exits >= leastExits {
			found.Add(reports.Finding{
				Code: reports.CodeControllerExits, Subject: s.Controller,
				Object: j.Name(s.Controller), Objects: []reports.Ref{refs.To(api.Pods, s.Pod)},
				Message: strings.TrimSuffix(fmt.Sprintf("keeps exiting: %s, last with code %d after %v: %s",
					units.Count(x.exits, "time"), s.Exit.Code, s.Ended.Sub(s.Began).Round(time.Second), s.Exit.Message), ": "),
			})
		}
	}
	for _, a := range j.Cluster.Containers().ControllerActivities() {
		j.findDenials(found, a)
		j.findInvalidWrites(found, a)
	}
}

// findDenials leaves out Events, whose loss changes nothing.
func (j *ControllersJudge) findDenials(found *Found, a *containers.ControllerActivity) {
	var lacks []reports.Permission
	var resources, accepted []string
	for i, p := range figuresOf(a, nil).Lacks {
		switch {
		case p.Requests < leastDenials || p.Resource == api.Events.Name || !j.Cluster.Containers().Lacks(&a.Denials[i]):
		case slices.Contains(j.Scenario.Spec.AcceptDenied, p.Resource):
			accepted = append(accepted, p.Resource)
		default:
			lacks, resources = append(lacks, p), append(resources, p.Resource)
		}
	}
	list := func(names []string) string {
		return strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), ", ")
	}
	if len(accepted) > 0 {
		found.AddNote(reports.Note{
			Kind: reports.Accepted, Code: reports.CodeControllerDenied, Subject: a.Controller,
			Message: j.Name(a.Controller) + " may lack permissions (spec.acceptDenied): " + list(accepted),
		})
	}
	if len(lacks) > 0 {
		found.Add(reports.Finding{
			Code: reports.CodeControllerDenied, Subject: a.Controller,
			Object: j.Name(a.Controller), Message: "again and again " + lacking(lacks),
			Details: []string{"if that is intended, write spec.acceptDenied: [" + list(resources) + "]"},
		})
	}
}

// findInvalidWrites finds the writes that the API keeps refusing as invalid.
func (j *ControllersJudge) findInvalidWrites(found *Found, a *containers.ControllerActivity) {
	for _, x := range a.Rejections {
		if staysInvalid(x, max(j.LastStep(), j.LastFault()), j.Simulation.Now()) && !slices.Contains(j.Scenario.Spec.AcceptDenied, x.Resource.Name) {
			found.Add(reports.Finding{
				Code: codeControllerRejected, Subject: a.Controller,
				Object: j.Name(a.Controller), Message: "keeps failing to " + describeRejection(x),
				Details: []string{"if that is intended, write spec.acceptDenied: [" + x.Resource.Name + "]"},
			})
		}
	}
}

// staysInvalid reports whether a controller has repeated an invalid write after the last step or fault, or may still do so: a back-off
// doubles its pauses.
func staysInvalid(x containers.Rejection, disturbed, now sim.Time) bool {
	lasted := x.Last.Sub(x.First)
	goesOn := x.Last > disturbed.Add(shortestInvalid) || now.Sub(x.Last) <= 2*x.LongestPause+shortestInvalid
	return x.Status == http.StatusUnprocessableEntity && x.InARow >= leastInvalid && lasted >= shortestInvalid && goesOn
}
