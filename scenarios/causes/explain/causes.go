package explain

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// Run is what the explanations need to know beside the report.
type Run struct {
	// Trace follows a finding back to its origin. It returns nil if nothing is known.
	Trace func(*reports.Finding) *origins.Result
	// FailedBefore, if not nil, returns the ID of a failed step from which a finding with a cause follows, or "".
	FailedBefore func(*reports.Finding, *reports.RootCause) string
	// FailedClients has the image for each pod and Job whose built program has ended with a finding.
	FailedClients map[reports.Ref]string
	// Refusal describes the first request for which a component lacked a permission, or is empty.
	Refusal string
	// Redact removes the values of Secrets. It only finds whole values, so it must see each text before that is shortened.
	Redact func(string) string
}

// maxExplained is how many findings about objects are explained, and how many others.
const maxExplained = 6

// inquiry gives the findings of a run their causes. It calls a cause established only if the run has recorded the links. What merely
// happened before a failure, or at the same time, is reported as such.
type inquiry struct {
	*Exhibits
	Run
	report   *reports.Report
	findings []reports.Finding
	traced   map[findingID]*origins.Result
}

// findingID tells the findings of a run apart.
type findingID struct {
	key             reports.Key
	object, message string
}

func idOf(f *reports.Finding) findingID { return findingID{f.Key(), f.Object, f.Message} }

// Explain gives each finding of a report its cause, and the first ones longer explanations.
func (e *Exhibits) Explain(report *reports.Report, run Run) {
	q := &inquiry{Exhibits: e, Run: run, report: report, findings: report.Findings(), traced: map[findingID]*origins.Result{}}
	report.SetCauses(q.causeOf)
	explained := map[bool]int{}
	for i := range q.findings {
		f := &q.findings[i]
		isObject := f.Source == reports.SourceObject
		if f.Undecided || explained[isObject] == maxExplained {
			continue
		}
		if x := q.explain(f); x != (reports.Explanation{}) {
			x.Source, x.Object = f.Source, f.Object
			report.Explanations = append(report.Explanations, x)
			explained[isObject]++
		}
	}
	if lead := q.trace(report.Lead()); lead != nil && lead.Cause.Origin != nil {
		report.Causes = lead.Story
	}
}

// SetCauses sets the causes of findings that belong to no report.
func (e *Exhibits) SetCauses(findings []reports.Finding, run Run) {
	q := &inquiry{Exhibits: e, Run: run, findings: findings, traced: map[findingID]*origins.Result{}}
	for i := range findings {
		findings[i].Cause = new(q.causeOf(&findings[i]))
	}
}

// Adopt gives a report the causes of another one of the same run, and the places that follow from them.
func Adopt(report, traced *reports.Report) {
	others := map[findingID]reports.Finding{}
	for _, f := range traced.Findings() {
		others[idOf(&f)] = f
	}
	report.SetCauses(func(f *reports.Finding) reports.RootCause {
		return *cmp.Or(others[idOf(f)].Cause, f.Cause, &reports.RootCause{Kind: reports.CauseUntraced})
	})
	report.SetPlaces(func(f *reports.Finding) {
		if other, found := others[idOf(f)]; found {
			f.Place, f.Related = other.Place, other.Related
		}
	}, func(*reports.Note) {})
	report.Explanations, report.Causes = traced.Explanations, traced.Causes
}

func (q *inquiry) trace(f *reports.Finding) *origins.Result {
	found, known := q.traced[idOf(f)]
	if !known {
		found = q.Trace(f)
		q.traced[idOf(f)] = found
	}
	return found
}

// causeOf returns the cause of a finding. That of a failed step is also the cause of all that follows from the failure.
func (q *inquiry) causeOf(f *reports.Finding) reports.RootCause {
	cause := q.ownCause(f)
	for seen := map[*reports.Finding]bool{}; ; {
		if client := q.failedClientBehind(f, &cause); client != nil {
			return q.ownCause(client)
		}
		step := q.failedStepBefore(f, &cause)
		if step == nil || seen[step] {
			return cause
		}
		seen[step] = true
		f, cause = step, q.ownCause(step)
	}
}

var endsOfClients = []reports.Code{reports.CodeProgramFailed, reports.CodeControllerPanic, reports.CodeControllerFatal}

// failedClientBehind returns the finding about the end of a client, if another finding follows from the state of its pod.
func (q *inquiry) failedClientBehind(f *reports.Finding, cause *reports.RootCause) *reports.Finding {
	if f.Source == reports.SourceController || f.Source == reports.SourcePromise {
		return nil
	}
	witness := cause.Witness
	if q.FailedClients[witness] == "" && f.Reason == reports.ReasonTimedOut && len(f.Objects) == 1 { // A Job can delete its failed pod.
		witness = f.Objects[0]
	}
	var ofImage *reports.Finding
	for i := range q.findings {
		switch client := &q.findings[i]; {
		case !slices.Contains(endsOfClients, client.Code), client.Subject != q.FailedClients[witness]:
		case slices.Contains(client.Objects, witness):
			return client
		default:
			ofImage = cmp.Or(ofImage, client)
		}
	}
	return ofImage
}

// failedStepBefore returns the finding of a failed step from which another one follows, or nil.
func (q *inquiry) failedStepBefore(f *reports.Finding, cause *reports.RootCause) *reports.Finding {
	id := ""
	if q.FailedBefore != nil {
		id = q.FailedBefore(f, cause)
	}
	wasCutOff := f.Undecided && (f.Code == reports.CodeStepNotStarted || f.Code == reports.CodeExpectationUndecided)
	if id == "" && !wasCutOff {
		return nil
	}
	for i := range slices.Backward(q.findings) { // The last failure is the one that has ended the run.
		if step := &q.findings[i]; step.Code == reports.CodeStepFailed && (id == "" || step.Subject == id) {
			return step
		}
	}
	return nil
}

// ownCause returns the cause that the record shows for a finding.
func (q *inquiry) ownCause(f *reports.Finding) reports.RootCause {
	if cause, found := CauseInSplit(q.report, f); found {
		return cause
	}
	if found := q.trace(f); found != nil && found.Cause.Kind != reports.CauseUntraced {
		return found.Cause
	} else if found != nil {
		c := q.untraced(f)
		c.Witness = found.Cause.Witness
		return c
	}
	return q.untraced(f)
}

// untraced returns a cause that stands for the finding itself.
func (q *inquiry) untraced(f *reports.Finding) reports.RootCause {
	c := reports.RootCause{
		Kind: reports.CauseUntraced, Code: f.Code, Reason: f.Reason, Subject: cmp.Or(string(f.Guarantee), f.Subject),
		Text: firstSentence(q.Redact(f.String())),
	}
	switch {
	case c.Subject != "":
	case len(f.Objects) == 0:
		c.Subject = f.Object
	default:
		c.Object = f.Objects[0]
		if _, o, exists := refs.Get(q.Store, c.Object); exists {
			owner := health.OwnerOf(q.Store, o)
			if c.Object = owner.Ref; owner.Object != nil && owner.Object.GetGenerateName() != "" { // The name differs between seeds.
				c.Object.Name = owner.Object.GetGenerateName() + "*"
			}
		}
	}
	return c
}

// explain returns the links that lead to a finding, or else its circumstances.
func (q *inquiry) explain(f *reports.Finding) reports.Explanation {
	if client := q.failedClientBehind(f, new(q.ownCause(f))); client != nil {
		return reports.Explanation{Text: q.ownCause(client).Text, Established: true}
	}
	if cause, found := CauseInSplit(q.report, f); found {
		return reports.Explanation{Text: cause.Text, Established: true}
	}
	found := q.trace(f)
	if found == nil || found.Cause.Kind == reports.CauseUntraced {
		return q.circumstances(f)
	}
	x := reports.Explanation{Text: found.Cause.Text, Established: found.Cause.IsEstablished(), Focus: q.part(nameOf(found.Workload))}
	if reading := q.report.ReadingOf(f); reading != nil {
		x.Focus = cmp.Or(q.part(reading.Subject), x.Focus)
	}
	switch {
	case f.Source == reports.SourcePromise && len(q.report.Planted) > 0:
		x.Sequel = q.planted()
	case found.Cause.Origin != nil:
	case f.Source == reports.SourceObject && slices.Contains(f.Objects, found.Cause.Witness): // The finding says the same.
		return known(q.Refusal)
	case f.Source == reports.SourceMeasure:
		return q.circumstances(f)
	}
	return x
}

// part returns a name if the report has a part with it, and otherwise "".
func (q *inquiry) part(name string) string {
	if q.report.HistoryOf(name) == nil {
		return ""
	}
	return name
}
