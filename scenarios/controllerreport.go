package scenarios

import (
	"cmp"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/expectations"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
	"github.com/fauxkube/fauxkube/scenarios/internal/wording"
	"github.com/fauxkube/fauxkube/sim"
)

// Codes of the notes about real controllers.
const (
	codeControllerExited      reports.Code = "controller-exited"
	codeControllerRejected    reports.Code = "controller-rejected"
	codeControllerInTwin      reports.Code = "controller-in-twin"
	codeControllerStarting    reports.Code = "controller-starting"
	codeControllerUninspected reports.Code = "controller-uninspected"
)

// breakdownCodes has the code of the finding for each failure that is the controller's fault.
var breakdownCodes = map[cluster.ControllerFailure]reports.Code{
	cluster.ControllerPanicked: reports.CodeControllerPanic, cluster.ControllerCrashed: reports.CodeControllerFatal,
	cluster.ControllerHung: reports.CodeControllerHang, cluster.ControllerSwelled: reports.CodeControllerMemory,
	cluster.ControllerLeaked: reports.CodeControllerLeak,
}

// requireControllers returns an error unless the program has registered the controllers that the scenario names. Their containers would
// otherwise run and do nothing, like those of any unknown image.
func (r *run) requireControllers() error {
	for i, image := range r.plan.scenario.Spec.Controllers {
		if r.cluster.ControllerOf(image) != "" {
			continue
		}
		others := "run the scenario with a program that does; see fauxkube help controllers"
		if all := r.cluster.RegisteredControllers(); len(all) > 0 {
			others = "it has " + strings.Join(all, ", ")
		}
		return r.plan.problem(0, fmt.Sprintf("spec.controllers[%d]", i), fmt.Errorf("this program registers no controller for the image %q: %s", image, others))
	}
	return nil
}

// findAbsentControllers finds the controllers that the scenario names, and that never started.
func (r *run) findAbsentControllers(report *reports.Report) {
	_, failed := r.judge.FirstFailure()
	for _, image := range r.plan.scenario.Spec.Controllers {
		name := r.cluster.ControllerOf(image)
		if !slices.ContainsFunc(report.Controllers, func(c reports.Controller) bool { return c.Image == name }) {
			r.add(report, reports.Finding{
				Code: reports.CodeControllerAbsent, Reason: "NeverStarted", Subject: name, Object: "controller " + name, Undecided: failed || r.ending.Broken,
				Message: "no container with its image has started, although spec.controllers names it",
			})
		}
	}
}

// controllerBrokeDown ends the run unless the container can simply restart. Each further hang would take seconds on the host.
func (r *run) controllerBrokeDown(b cluster.ControllerBreakdown) {
	switch {
	case b.Failure == cluster.ControllerKilledOnHost:
		r.partial, r.killed = fmt.Sprintf("the process of controller %s %s", b.Controller, b.Message), true
		r.end(expectations.Ending{Why: "a controller was killed on the host", Broken: true})
	case b.Halts():
		r.halted = r.halted || !r.ended
		r.end(expectations.Ending{Why: "controller " + b.Controller + " broke down", Broken: true})
	}
}

// controllersStarted returns when the real controllers have had a quiet period since they started or won their Leases, and have
// outlived the starts that failed. The run waits for that no longer than for other things to settle.
func (r *run) controllersStarted() (until sim.Time) {
	if r.firstClosing == 0 {
		r.firstClosing = r.closing.from
	}
	for _, a := range r.cluster.ControllerActivities() {
		until = max(until, a.Starting.Add(r.quiet()))
	}
	for _, x := range r.relapses() {
		until = max(until, x.overcome)
	}
	return min(until, max(r.firstClosing, r.lastFault).Add(r.settleLimit()))
}

// controllerPause is how long a real controller must have neither started nor written anything to count as settled. It covers one
// repetition of a request in client-go.
const controllerPause = 2 * time.Second

// controllersRest reports whether no real controller is starting or working.
func (r *run) controllersRest() bool {
	return !slices.ContainsFunc(r.cluster.ControllerActivities(), func(a *cluster.ControllerActivity) bool {
		return r.isLeaderless(a) || r.simulation.Now().Sub(max(a.Starting, a.Wrote)) < controllerPause
	})
}

func (r *run) isLeaderless(a *cluster.ControllerActivity) bool {
	return a.Leaderless > 0 && r.simulation.Now().Sub(a.Starting) < r.quiet()
}

// longestElection is more than the longest usual Lease, the 137 s of OpenShift's operators.
const longestElection = 5 * time.Minute

// breakdowns returns a finding for each fault that has shown in the code of a real controller.
func (r *run) breakdowns() (all []reports.Finding) {
	for _, a := range r.cluster.ControllerActivities() {
		for _, b := range a.Breakdowns {
			if code := breakdownCodes[b.Failure]; code != "" {
				all = append(all, wording.Finding(reports.Finding{
					Source: reports.SourceController, Code: code, Reason: reports.Reason(b.Reason), Subject: a.Controller, Object: "controller " + a.Controller,
					Message: b.Message, Details: b.Stack, Objects: []reports.Ref{refs.To(api.Pods, b.Pod)}, Revision: b.Revision, At: r.seconds(b.At),
				}))
			}
		}
	}
	return all
}

// Breakdowns returns the findings about the code of real controllers so far, for callers that ask for no report.
func (e *Execution) Breakdowns() []reports.Finding {
	all := e.breakdowns()
	for i := range all {
		all[i].Message = e.knownSecrets().Redact(all[i].Message)
	}
	return all
}

// BreakdownError ends a command that has no result because a real controller broke down.
type BreakdownError struct{ Finding reports.Finding }

func (e *BreakdownError) Error() string {
	return strings.Join(append([]string{e.Finding.String()}, e.Finding.Details...), "\n  ")
}

// reportControllers adds the real controllers, with their findings and notes.
func (r *run) reportControllers(report *reports.Report) {
	for _, f := range r.breakdowns() {
		report.Add(f)
	}
	starts := r.cluster.ControllerStarts()
	for _, a := range r.cluster.ControllerActivities() {
		c := figuresOf(a, starts)
		report.Controllers = append(report.Controllers, c)
		noteController(report, &c, a)
		if slices.ContainsFunc(starts, func(s cluster.ControllerStart) bool {
			return s.Controller == c.Image && s.Terminated && !s.Running && s.Exit == nil
		}) {
			report.AddNote(controllerNote(reports.Skipped, codeControllerUninspected, &c,
				"did not end after SIGTERM and was killed, so that start was not checked for leaks and deadlocks"))
		}
		if from := r.plan.imported; from != nil && len(from.Pods) > 0 {
			report.AddNote(controllerNote(reports.Skipped, codeControllerInTwin, &c,
				"runs in a twin, which lacks the cluster's custom objects and may have hashed values: it can act differently in the real cluster"))
		}
		switch now := r.simulation.Now(); {
		case r.ending.Broken || r.partial != "":
		case r.isLeaderless(a) && now.Sub(a.Leaderless) >= longestElection:
			r.add(report, reports.Finding{
				Code: reports.CodeControllerAbsent, Reason: "NoLeader", Subject: c.Image, Object: "controller " + c.Image,
				Message: fmt.Sprintf("has waited for its Lease for %v, and none of its containers leads", now.Sub(a.Leaderless).Round(time.Second)),
			})
		case r.isLeaderless(a):
			report.AddNote(controllerNote(reports.Skipped, codeControllerStarting, &c, "was still waiting for its Lease when the run ended"))
		}
	}
}

func controllerNote(kind reports.NoteKind, code reports.Code, c *reports.Controller, text string) reports.Note {
	return reports.Note{Kind: kind, Code: code, Subject: c.Image, Message: "controller " + c.Image + " " + text}
}

func noteController(report *reports.Report, c *reports.Controller, a *cluster.ControllerActivity) {
	if len(c.Lacks) > 0 {
		report.AddNote(controllerNote(reports.Remark, reports.CodeControllerForbidden, c, lacking(c.Lacks)))
	}
	var rejected, exits []string
	for _, x := range a.Rejections {
		rejected = append(rejected, fmt.Sprintf("%s %s (%d %s, %s)", x.Verb, x.Resource, x.Status, http.StatusText(x.Status), layout.Count(int(x.Count), "time")))
	}
	if len(rejected) > 0 {
		report.AddNote(controllerNote(reports.Remark, codeControllerRejected, c, "sent writes that the API refused: "+format.Abridge(rejected)+
			"; log --controller-output shows the reasons if it prints them"))
	}
	for _, e := range c.Exits {
		exits = append(exits, strings.TrimSuffix(fmt.Sprintf("%s with code %d: %s", layout.Count(e.Times, "time"), e.Code, e.Message), ": "))
	}
	if len(exits) > 0 {
		report.AddNote(controllerNote(reports.Remark, codeControllerExited, c, "exited "+strings.Join(exits, "; ")))
	}
	if a.Uninspected != "" {
		report.AddNote(controllerNote(reports.Skipped, codeControllerUninspected, c, "was not checked for leaks and deadlocks: "+a.Uninspected))
	}
}

// lacking says which permissions a controller has lacked.
func lacking(all []reports.Permission) string {
	var texts []string
	for _, p := range all {
		texts = append(texts, p.String())
	}
	return fmt.Sprintf("got 403 Forbidden: %s may not %s", all[0].User, format.Abridge(texts))
}

// controllerRefusal describes the permissions that the first such controller has lacked, or returns "".
func (r *run) controllerRefusal() string {
	for _, a := range r.cluster.ControllerActivities() {
		if len(a.Denials) > 0 {
			return "controller " + a.Controller + " " + lacking(figuresOf(a, nil).Lacks)
		}
	}
	return ""
}

func figuresOf(a *cluster.ControllerActivity, starts []cluster.ControllerStart) reports.Controller {
	c := reports.Controller{Image: a.Controller, Requests: a.Requests, Writes: a.Writes, Refused: a.Refused, RefusedWith: slices.Sorted(slices.Values(a.RefusedWith))}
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
		if c.Starts++; s.Exit == nil || s.Exit.Code == 0 || s.Exit.Failure != "" {
			continue
		}
		i := slices.IndexFunc(c.Exits, func(e reports.ControllerExit) bool { return e.Code == int(s.Exit.Code) })
		if i < 0 {
			i, c.Exits = len(c.Exits), append(c.Exits, reports.ControllerExit{Code: int(s.Exit.Code)})
		}
		c.Exits[i].Times, c.Exits[i].Message = c.Exits[i].Times+1, s.Exit.Message
	}
	return c
}

// isOfController reports whether a real controller has acted as a subject of a binding in a namespace.
func (r *run) isOfController(s rbacv1.Subject, namespace string) bool {
	user := "system:serviceaccount:" + cmp.Or(s.Namespace, namespace) + ":" + s.Name
	return slices.ContainsFunc(r.cluster.ControllerActivities(), func(a *cluster.ControllerActivity) bool { return slices.Contains(a.Users, user) })
}
