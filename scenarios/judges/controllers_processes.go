package judges

import (
	"fmt"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/sim"
)

// Codes about the processes of built programs.
const (
	codeAssertionUnread      reports.Code = "assertion-unread"
	codeAssertionUnsatisfied reports.Code = "assertion-unsatisfied"
	codeProgramCommand       reports.Code = "program-command"
	codeProgramComputation   reports.Code = "program-computation"
	codeProgramMetered       reports.Code = "program-metered"
)

// Name returns a registered image with the word controller or program.
func (j *ControllersJudge) Name(image string) string {
	return (&reports.Controller{Image: image, Plain: j.isPlain(image)}).Name()
}

// isPlain reports whether an image has a built program that has not acted like a controller.
func (j *ControllersJudge) isPlain(image string) bool {
	for _, a := range j.activities() {
		if a.Controller == image {
			return !a.IsController()
		}
	}
	return j.Cluster.Containers().HasProgram(image)
}

// CheckProcesses says what was not judged about the processes of built programs.
func (j *ControllersJudge) CheckProcesses(found *Found) {
	for _, a := range j.Cluster.Containers().ControllerActivities() {
		c := figuresOf(a, nil)
		switch {
		case c.Work.IsMetered() && c.Plain:
			const text = "is not checked for leaks and deadlocks, and " + reports.MeteredComputation
			found.AddNote(controllerNote(reports.Skipped, codeProgramMetered, &c, text))
		case c.Work.IsMetered():
			found.AddNote(controllerNote(reports.Assumed, codeProgramMetered, &c, "is real, and "+reports.MeteredComputation))
		case c.Plain:
			const text = "computes in no simulated time, and is not checked for leaks and deadlocks"
			found.AddNote(controllerNote(reports.Skipped, codeProgramComputation, &c, text))
		}
		if len(a.Commands) > 0 {
			text := "cannot start other processes, and got an error for: " + format.Abridge(a.Commands)
			found.AddNote(controllerNote(reports.Skipped, codeProgramCommand, &c, text))
		}
		if a.UnreadAssertions > 0 {
			found.Add(reports.Finding{
				Code: codeAssertionUnread, Subject: c.Image, Object: c.Name(), Undecided: true,
				Message: "wrote " + units.Count(a.UnreadAssertions, "assertion") + " that cannot be decoded",
			})
		}
		var unsatisfied []string
		for _, x := range a.Assertions {
			if x.Wanted && !x.Satisfied && !x.Violated {
				unsatisfied = append(unsatisfied, fmt.Sprintf("%s(%q)", x.Kind, x.Message))
			}
		}
		if len(unsatisfied) > 0 {
			found.AddNote(controllerNote(reports.Remark, codeAssertionUnsatisfied, &c, "never satisfied "+format.Abridge(unsatisfied)))
		}
	}
	j.noteUnfinishedClients(found)
	j.noteMissingClients(found)
}

func assertionsOf(a *containers.ControllerActivity) (all []reports.Assertion) {
	for _, x := range a.Assertions {
		place := reports.Place{File: x.File, Line: x.Line}
		all = append(all, reports.Assertion{Kind: x.Kind, Message: x.Message, Place: place, Satisfied: x.Satisfied, Violated: x.Violated})
	}
	return all
}

func (j *ControllersJudge) violatedAssertions() (all []reports.Finding) {
	for _, a := range j.Cluster.Containers().ControllerActivities() {
		for _, x := range a.Assertions {
			if !x.Violated {
				continue
			}
			f := reports.Finding{
				Source: reports.SourceController, Code: reports.CodeAssertionFailed, Reason: reports.Reason(x.Message),
				Subject: a.Controller, Object: j.Name(a.Controller), Objects: []reports.Ref{refs.To(api.Pods, x.Pod)}, At: j.Seconds(x.At),
				Message: fmt.Sprintf("violated %s(%q) at %s:%d", x.Kind, x.Message, x.File, x.Line),
				Details: []string{fmt.Sprintf("in pod %s at %.3fs", x.Pod, *j.Seconds(x.At))},
			}
			if x.InModule {
				f.Place = reports.Place{File: x.File, Line: x.Line}
			}
			if x.Details != "" {
				f.Details = append(f.Details, x.Details)
			}
			all = append(all, refs.RewordFinding(f))
		}
	}
	return all
}

// Printed returns the programs' last lines before a finding, or at the end. It returns nothing without a finding.
func (j *ControllersJudge) Printed(lead *reports.Finding) (all []reports.PrintedLine) {
	if lead == nil {
		return nil
	}
	isLead := func(at sim.Time) bool { return lead.At != nil && *lead.At == *j.Seconds(at) }
	for _, l := range j.Cluster.Containers().LastPrinted(isLead) {
		all = append(all, reports.PrintedLine{At: *j.Seconds(l.At), Pod: l.Pod, Container: l.Container, Text: l.Text})
	}
	return all
}
