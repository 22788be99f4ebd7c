package judges

import (
	"cmp"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/sim"
)

// ControllersJudge finds controllers that never start or keep failing.
type ControllersJudge struct {
	Passive
	Run
	// InTwin is true if the run began with the pods of a dump.
	InTwin bool
	// LastStep returns when a step last ended.
	LastStep func() sim.Time
	// Tolerated are the patterns of spec.acceptUnready.
	Tolerated []Pattern
	// firstClosing is when the run first began to close.
	firstClosing sim.Time
}

// Report implements Judge.
func (j *ControllersJudge) Report() ([]reports.Finding, []reports.Note) {
	return collect(j.findAbsentControllers, j.findFailingControllers)
}

// Pending implements Judge. It is for a run that is closing.
func (j *ControllersJudge) Pending(a *Agenda) {
	a.Watch(j.ReadyAt(), "a real controller has just started")
}

// Figures returns what each controller has done.
func (j *ControllersJudge) Figures() (all []reports.Controller) {
	starts := j.Cluster.Containers().ControllerStarts()
	for _, a := range j.Cluster.Containers().ControllerActivities() {
		all = append(all, figuresOf(a, starts))
	}
	return all
}

// Codes of the notes about real controllers.
const (
	codeControllerExited      reports.Code = "controller-exited"
	codeControllerRejected    reports.Code = "controller-rejected"
	codeControllerInTwin      reports.Code = "controller-in-twin"
	codeControllerStarting    reports.Code = "controller-starting"
	codeControllerUninspected reports.Code = "controller-uninspected"
)

// breakdownCodes has the code of the finding for each failure that is the controller's fault.
var breakdownCodes = map[turns.Failure]reports.Code{
	turns.Panicked: reports.CodeControllerPanic, turns.Crashed: reports.CodeControllerFatal,
	turns.Hung: reports.CodeControllerHang, turns.Swelled: reports.CodeControllerMemory,
	turns.Leaked: reports.CodeControllerLeak,
}

// findAbsentControllers finds the controllers that the scenario names, and that never started.
func (j *ControllersJudge) findAbsentControllers(found *Found) {
	failed := j.Failed()
	for _, image := range j.Scenario.Spec.Controllers {
		name := j.Cluster.Containers().ControllerOf(image)
		if !slices.ContainsFunc(j.Figures(), func(c reports.Controller) bool { return c.Image == name }) {
			found.Add(reports.Finding{
				Code: reports.CodeControllerAbsent, Reason: "NeverStarted", Subject: name,
				Object: j.Name(name), Undecided: failed || j.Broken(),
				Message: "no container with its image has started, although --program or spec.controllers names it" + presentImages(j.Cluster),
			})
		}
	}
}

// ReadyAt returns when the real controllers have had a quiet period since they started or won their Leases, and have
// outlived the starts that failed. The run waits for that no longer than for other things to settle.
func (j *ControllersJudge) ReadyAt() (until sim.Time) {
	if j.firstClosing == 0 {
		j.firstClosing = j.ClosingSince()
	}
	for _, a := range j.Cluster.Containers().ControllerActivities() {
		until = max(until, a.Starting.Add(j.Quiet()))
	}
	for _, x := range j.relapses() {
		until = max(until, x.overcome)
	}
	return min(until, max(j.firstClosing, j.LastFault()).Add(j.SettleLimit()))
}

// controllerPause is how long a real controller must have neither started nor written anything to count as settled. It covers one
// repetition of a request in client-go.
const controllerPause = 2 * time.Second

// AtRest reports whether no real controller is starting or working.
func (j *ControllersJudge) AtRest() bool {
	return !slices.ContainsFunc(j.Cluster.Containers().ControllerActivities(), func(a *containers.ControllerActivity) bool {
		return j.isLeaderless(a) || j.Simulation.Now().Sub(max(a.Starting, a.Wrote)) < controllerPause
	})
}

func (j *ControllersJudge) isLeaderless(a *containers.ControllerActivity) bool {
	return a.Leaderless > 0 && j.Simulation.Now().Sub(a.Starting) < j.Quiet()
}

// longestElection is more than the longest usual Lease, the 137 s of OpenShift's operators.
const longestElection = 5 * time.Minute

// Breakdowns returns a finding for each fault that has shown in the code of a real controller.
func (j *ControllersJudge) Breakdowns() (all []reports.Finding) {
	for _, a := range j.activities() {
		for _, b := range a.Breakdowns {
			if code := breakdownCodes[b.Failure]; code != "" {
				all = append(all, refs.RewordFinding(reports.Finding{
					Source: reports.SourceController, Code: code, Reason: reports.Reason(b.Reason), Subject: a.Controller,
					Object:  j.Name(a.Controller),
					Message: b.Message, Details: b.Stack, Objects: []reports.Ref{refs.To(api.Pods, b.Pod)}, Revision: b.Revision, At: j.Seconds(b.At),
				}))
			}
		}
	}
	if stated := slices.Concat(j.violatedAssertions(), j.failedClients()); len(stated) > 0 {
		all = append(all, stated...)
		slices.SortStableFunc(all, func(a, b reports.Finding) int { return cmp.Compare(*a.At, *b.At) })
	}
	for i := range all {
		if j.isPlain(all[i].Subject) {
			all[i].PowerLosses = j.powerLossesBefore(&all[i])
		}
	}
	return all
}

// CheckActivity reports refused requests, exits and missing leaders, also in a run that was stopped.
func (j *ControllersJudge) CheckActivity(found *Found) {
	starts := j.Cluster.Containers().ControllerStarts()
	for _, a := range j.Cluster.Containers().ControllerActivities() {
		c := figuresOf(a, starts)
		c.Exits = figuresOf(a, j.withoutFailedClients(starts)).Exits
		noteController(found, &c, a)
		if !c.Plain && slices.ContainsFunc(starts, func(s containers.ControllerStart) bool {
			return s.Controller == c.Image && s.Terminated && !s.Running && s.Exit == nil
		}) {
			found.AddNote(controllerNote(reports.Skipped, codeControllerUninspected, &c,
				"did not end after SIGTERM and was killed, so that start was not checked for leaks and deadlocks"))
		}
		if j.InTwin && !c.Plain {
			found.AddNote(controllerNote(reports.Skipped, codeControllerInTwin, &c,
				"runs in a twin, which lacks the cluster's custom objects and may have hashed values: it can act differently in the real cluster"))
		}
		switch now := j.Simulation.Now(); {
		case j.Broken() || j.Stopped():
		case j.isLeaderless(a) && now.Sub(a.Leaderless) >= longestElection:
			found.Add(reports.Finding{
				Code: reports.CodeControllerAbsent, Reason: "NoLeader", Subject: c.Image, Object: c.Name(),
				Message: fmt.Sprintf("has waited for its Lease for %v, and none of its containers leads", now.Sub(a.Leaderless).Round(time.Second)),
			})
		case j.isLeaderless(a):
			found.AddNote(controllerNote(reports.Skipped, codeControllerStarting, &c, "was still waiting for its Lease when the run ended"))
		}
	}
}

func controllerNote(kind reports.NoteKind, code reports.Code, c *reports.Controller, text string) reports.Note {
	return reports.Note{Kind: kind, Code: code, Subject: c.Image, Message: c.Name() + " " + text}
}

func noteController(found *Found, c *reports.Controller, a *containers.ControllerActivity) {
	if len(c.Lacks) > 0 {
		found.AddNote(controllerNote(reports.Remark, reports.CodeControllerForbidden, c, lacking(c.Lacks)))
	}
	var rejected, exits []string
	for _, x := range a.Rejections {
		rejected = append(rejected, describeRejection(x))
	}
	if len(rejected) > 0 {
		found.AddNote(controllerNote(reports.Remark, codeControllerRejected, c, "sent writes that the API refused: "+format.Abridge(rejected)))
	}
	for _, e := range c.Exits {
		exits = append(exits, strings.TrimSuffix(fmt.Sprintf("%s with code %d: %s", units.Count(e.Times, "time"), e.Code, e.Message), ": "))
	}
	if len(exits) > 0 {
		found.AddNote(controllerNote(reports.Remark, codeControllerExited, c, "exited "+strings.Join(exits, "; ")))
	}
	if a.Uninspected != "" {
		found.AddNote(controllerNote(reports.Skipped, codeControllerUninspected, c, "was not checked for leaks and deadlocks: "+a.Uninspected))
	}
}

func describeRejection(x containers.Rejection) string {
	text := fmt.Sprintf("%s %s (%d %s, %s): %s",
		x.Verb, x.Resource, x.Status, http.StatusText(x.Status), units.Count(int(x.Count), "time"), x.Message)
	return strings.TrimSuffix(text, ": ")
}

// lacking says which permissions a controller has lacked.
func lacking(all []reports.Permission) string {
	var texts []string
	for _, p := range all {
		texts = append(texts, p.String())
	}
	return fmt.Sprintf("got 403 Forbidden: %s may not %s", all[0].User, format.Abridge(texts))
}

// Refusal describes the permissions that the first such controller has lacked, or returns "".
func (j *ControllersJudge) Refusal() string {
	for _, a := range j.Cluster.Containers().ControllerActivities() {
		if len(a.Denials) > 0 {
			return j.Name(a.Controller) + " " + lacking(figuresOf(a, nil).Lacks)
		}
	}
	return ""
}

func figuresOf(a *containers.ControllerActivity, starts []containers.ControllerStart) reports.Controller {
	c := reports.Controller{Image: a.Controller, Requests: a.Requests, Writes: a.Writes, Refused: a.Refused, RefusedWith: slices.Sorted(slices.Values(a.RefusedWith))}
	c.Plain, c.Work = !a.IsController(), reports.Work(a.Work)
	c.Assertions = assertionsOf(a)
	for _, d := range a.Denials {
		q := d.Question
		c.Lacks = append(c.Lacks, reports.Permission{
			User: q.User.Name, Verb: q.Verb, Group: q.Group, Resource: path.Join(q.Resource, q.Subresource), Namespace: q.Namespace, Requests: d.Count,
		})
	}
	for _, resource := range a.Handles() {
		c.Handles = append(c.Handles, resource.String())
	}
	slices.Sort(c.Handles)
	for _, s := range starts {
		if s.Controller != c.Image {
			continue
		}
		if c.Starts++; s.Exit == nil || s.Exit.Code == 0 || s.Exit.Failure != "" || c.Plain && diedOfSIGTERM(s) {
			continue
		}
		i := slices.IndexFunc(c.Exits, func(e reports.ControllerExit) bool { return e.Code == int(s.Exit.Code) })
		if i < 0 {
			i, c.Exits = len(c.Exits), append(c.Exits, reports.ControllerExit{Code: int(s.Exit.Code)})
		}
		c.Exits[i].Times, c.Exits[i].Message = c.Exits[i].Times+1, s.Exit.Message
		if s.Terminated && s.Exit.Message == "" {
			c.Exits[i].Message = "after SIGTERM"
		}
	}
	return c
}

// diedOfSIGTERM reports whether a start has ended as a Go program does that has no handler for the signal.
func diedOfSIGTERM(s containers.ControllerStart) bool {
	return s.Terminated && *s.Exit == turns.Exit{Code: 2}
}

// NoteContainers says what real controllers have missed of a real container.
func (j *ControllersJudge) NoteContainers(found *Found) {
	for _, l := range j.Cluster.Containers().ControllerLimits() {
		note := func(applies bool, code reports.Code, text string) {
			if applies {
				message := j.Name(l.Controller) + " " + text
				found.AddNote(reports.Note{Kind: reports.Skipped, Code: code, Subject: l.Controller, Message: message})
			}
		}
		note(len(l.Outside) > 0, "controller-network", "reaches only the simulated cluster, and got an error for: "+format.Abridge(l.Outside))
		note(len(l.Shared) > 0, "controller-files",
			"shares no writes or locks with another program at: "+format.Abridge(l.Shared))
		note(len(l.Probes) > 0, "controller-probes",
			"is assumed to pass probes that run a command or name a host: "+format.Abridge(l.Probes))
		note(len(l.OtherPorts) > 0, "answers-assumed",
			"is assumed to answer while it listens at these ports, which do not speak HTTP: "+format.Abridge(l.OtherPorts))
		note(len(l.Unowned) > 0, "controller-files",
			"is not root and has no fsGroup; whether it may write here is not judged: "+format.Abridge(l.Unowned))
		note(len(l.MemoryLimits) > 0, "program-memory",
			"is assumed to fit its memory limit of "+format.Abridge(l.MemoryLimits)+"; give its usage in spec.cluster.images")
		note(len(l.Unset) > 0, "controller-variables", "lacks variables with fileKeyRef, which is not simulated: "+format.Abridge(l.Unset))
		note(len(l.Policies) > 0 && !j.isPlain(l.Controller), "controller-egress",
			"is assumed to reach the API despite the egress rules of NetworkPolicy "+format.Abridge(l.Policies))
		note(len(l.Unreached) > 0, "controller-unreached", "got an error for every call to: "+format.Abridge(l.Unreached))
		j.noteUnanswered(found, l.Controller, l.Unanswered)
		note(l.MissedStep, "controller-clock", "has not noticed that the clock of its node has jumped: its own clock cannot")
	}
}
