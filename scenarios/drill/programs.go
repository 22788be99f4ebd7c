package drill

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
)

const (
	codeProgramFails   reports.Code = "program-fails-requests"
	codeAnswersAssumed reports.Code = "answers-assumed"
)

// answersWithin is how long a program may fail requests after a recovery. Linux gives up a silent connection after about 15 minutes.
const answersWithin = 20 * time.Minute

// checkPrograms sends requests to the built programs without a fault. The trials then sample the ports that have answered.
func (d *drill) checkPrograms(ctx context.Context) error {
	if len(d.programPorts) == 0 {
		return nil
	}
	for _, p := range d.programPorts {
		if p.Invalid != nil {
			at := reports.Finding{Objects: []reports.Ref{p.Service}}
			(&refs.Locator{Objects: d.scenario.Places}).Blame(&at)
			field := nameOf(p.Service) + ": metadata.annotations[" + clients.PathAnnotation + "]"
			return &format.Error{File: at.Place.File, Line: at.Place.Line, Field: field, What: p.Invalid.Error()}
		}
	}
	findings, err := d.runCheck(ctx)
	if err != nil {
		return err
	}
	for _, p := range d.programPorts {
		if p.Failure != nil {
			fault := clients.Fault{Port: p, Err: p.Failure}
			findings = append(findings, findingOfFault(fault, "WithoutFault", "fails requests without a fault"))
		}
		d.result.Notes = append(d.result.Notes, noteOfPort(p))
	}
	for _, f := range findings {
		if known := d.options.Baseline; known == nil || !hasLike(known.Findings, d.tallied(f)) {
			d.add(f)
		}
	}
	d.inventory.clients = d.inventory.clients.WithSamples(d.programPorts)
	return nil
}

// runCheck returns what else has gone wrong in the run of the check, such as a panic.
func (d *drill) runCheck(ctx context.Context) ([]reports.Finding, error) {
	if !slices.ContainsFunc(d.programPorts, (*clients.ProgramPort).IsSampled) {
		return nil, nil
	}
	s := *d.scenario
	s.Spec.Expect, s.Spec.Steps = nil, d.stepsOfTrials()
	return guarded(d, &s, endless, func(run *scenarios.Execution) ([]reports.Finding, error) {
		err := run.RunUntil(ctx, scenarios.At(d.begins))
		if err == nil { // Pods may have other names and addresses than at the end of the first run.
			d.programPorts = d.inventory.clients.ProgramPorts(run.Cluster())
		}
		check := clients.StartCheck(run.Cluster(), d.programPorts)
		defer check.Close()
		for until := run.Now() + check.Longest(); err == nil && !check.Done() && run.Now() < until; {
			err = run.RunUntil(ctx, scenarios.At(run.Now()+lookEvery))
		}
		if run.Ended() && ctx.Err() == nil {
			return run.Report().Findings(), nil
		}
		return run.Breakdowns(), err
	})
}

func noteOfPort(p *clients.ProgramPort) reports.Note {
	name := fmt.Sprintf("port %d of %s", p.Port.Port, nameOf(p.Service))
	n := reports.Note{Kind: reports.Assumed, Code: codeAnswersAssumed, Subject: name, Objects: []reports.Ref{p.Workload, p.Service}}
	const computed = "%s %s, so the trials send it no real requests and compute its losses"
	switch {
	case p.Failure != nil:
		n.Message = fmt.Sprintf(computed, name, "fails without a fault")
	case p.Omission != "":
		n.Message = fmt.Sprintf(computed, name, p.Omission)
	case p.Streams:
		n.Message = name + " sends a status, but does not end its response within a minute: that is assumed to be a stream"
		return n
	default:
		n.Message = fmt.Sprintf("the program of %s answers a sample of the requests to %s, which stands for all", nameOf(p.Workload), name)
	}
	if p.IsSampled() || p.Omission == clients.Auxiliary || p.Omission == clients.Excluded {
		n.Code = CodeDrillAssumes
	}
	return n
}

func findingOfFault(f clients.Fault, reason reports.Reason, what string) reports.Finding {
	name := nameOf(f.Port.Workload)
	detail := fmt.Sprintf("the annotation %s of %s can name another path, or none", clients.PathAnnotation, nameOf(f.Port.Service))
	if f.Port.OnLoopback {
		detail = "it listens there only on a loopback address, which other pods cannot reach"
	}
	return reports.Finding{
		Source: reports.SourceObject, Code: codeProgramFails, Reason: reason, Subject: name, Object: name,
		Objects: []reports.Ref{f.Port.Workload, f.Port.Service}, Message: fmt.Sprintf("its program %s: %v", what, f.Err),
		Details: []string{detail},
	}
}

// judgeAnswers reports the programs that have exited at a request, or that keep failing although all workloads have recovered.
func (a *attempt) judgeAnswers(ctx context.Context) error {
	defer a.meter.StopSamples()
	isOver := func() bool { return len(a.meter.Failing()) == 0 || !a.tracker.hasRecovered() }
	if until := a.run.Now() + answersWithin; !isOver() {
		if err := a.advance(ctx, func() bool { return isOver() || a.run.Now() >= until }); err != nil {
			return err
		}
	}
	for _, f := range a.meter.Crashes() {
		a.result.Findings = append(a.result.Findings, findingOfFault(f, "Exit", "exits at a request"))
	}
	if isOver() {
		return nil
	}
	what := "still fails requests " + units.ShortClock(answersWithin) + " after all workloads have recovered"
	for _, f := range a.meter.Failing() {
		a.result.Findings = append(a.result.Findings, findingOfFault(f, "AfterRecovery", what))
	}
	return nil
}
