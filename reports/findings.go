package reports

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// Finding is a reason why a run failed or has no verdict. The list of findings determines the verdict; see
// Report.Findings.
type Finding struct {
	// Source is what detected the problem. The default is SourceObject.
	Source Source `json:"source"`
	// Object is the object concerned, or the name of a step, an expectation or a measure.
	Object string `json:"object"`
	// Title is what users know an expectation or a measure by. Their Object may be a hash. Results of older versions lack it.
	Title   string `json:"title,omitempty"`
	Message string `json:"message"`
	// Details contains further lines, such as an expression and its values.
	Details []string `json:"details,omitempty"`
	// Warning is the end of Message that says what is wrong, if the rest only says when an object of the kind is ready. It is not stored.
	Warning string `json:"-"`
	// Undecided findings are not failures: the run ended before a verdict was possible.
	Undecided bool `json:"undecided,omitempty"`

	// Code says what kind of problem this is. Programs use it and the following fields, and never Message, whose wording
	// may change. Reports of older versions have none of them.
	Code Code `json:"code,omitempty"`
	// Reason distinguishes findings of one code. It is Kubernetes' own reason if there is one, such as CrashLoopBackOff.
	Reason Reason `json:"reason,omitempty"`
	// Subject identifies what the finding is about if that is not an object of the API: the ID of a step, an expectation or a measure,
	// or the name of a component or an application. It is the same for all seeds.
	Subject string `json:"subject,omitempty"`
	// Objects are all objects concerned. If Object names an object, that is the first one.
	Objects []Ref `json:"objects,omitempty"`
	// Guarantee is the guarantee that was violated, if the source is SourcePromise.
	Guarantee Guarantee `json:"guarantee,omitempty"`
	// Revision is the revision of the store at which the problem was seen, and At the time in seconds since the steps began.
	Revision int64    `json:"revision,omitempty"`
	At       *float64 `json:"atSeconds,omitempty"`
	// Value is what an expectation or a measure saw, with its bound.
	Value *Value `json:"value,omitempty"`
	// Missing is only set for the code missing. It has an entry for each of Objects.
	Missing []Missing `json:"missing,omitempty"`
	// PowerLosses says, for a built program that has failed, which nodes had lost power before, and what their volumes lost.
	PowerLosses []string `json:"powerLosses,omitempty"`
	// Cause is nil in reports of older versions, and for findings that a command makes outside of a run.
	Cause *RootCause `json:"cause,omitempty"`
	// Place is where the object is written that is to blame, or else the step, expectation or measure. Related are further places.
	// For bad input, Related has every mistake whose line is known, with its message.
	Place   Place          `json:"place,omitzero"`
	Related []RelatedPlace `json:"relatedPlaces,omitempty"`

	// symptom is true if something did not happen in time. Findings about objects may explain the cause.
	symptom bool
}

// Source is the origin of a finding.
type Source string

// Values of Source. Only SourcePromise, SourceController and SourceObject can be passed to Add. The others are derived from the
// report's rows.
const (
	SourcePromise     Source = "promise"     // a guarantee that always applies was violated
	SourceController  Source = "controller"  // the code of a real controller broke down
	SourceStep        Source = "step"        // a step failed
	SourceExpectation Source = "expectation" // an expectation was not met
	SourceMeasure     Source = "measure"     // a measure exceeded its bound
	SourceObject      Source = "object"      // an object is not in its desired state, or nothing acts on it
	SourceRun         Source = "run"         // the run ended early or could not start
)

// ofRows contains the sources of findings that are derived from the report's rows.
var ofRows = []Source{SourceStep, SourceExpectation, SourceMeasure, SourceRun}

// Add adds a finding that does not belong to a step, an expectation or a measure.
func (r *Report) Add(f Finding) {
	if f.Source == "" {
		f.Source = SourceObject
	}
	if slices.Contains(ofRows, f.Source) {
		panic(fmt.Sprintf("reports: findings of source %q are derived from the report's rows and cannot be added: %v", f.Source, f))
	}
	r.added = append(r.added, f)
}

// Findings returns all findings, sorted so that causes come before consequences: violated guarantees, controllers that broke down,
// failed steps and violated expectations, objects, expectations that were not met in time, and finally everything undecided.
func (r *Report) Findings() []Finding {
	all := slices.Clone(r.added)
	r.eachRow(func(v Verdict, p **Problem, f Finding) { all = v.judge(all, *p, f) })
	slices.SortStableFunc(all, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(a.rank(), b.rank()), cmp.Compare(a.failedAt(), b.failedAt()))
	})
	return all
}

// eachRow visits the rows that have a verdict, each with the finding that it has if it does not hold.
func (r *Report) eachRow(visit func(Verdict, **Problem, Finding)) {
	for i := range r.Timeline {
		s := &r.Timeline[i]
		visit(s.Verdict, &s.Problem, Finding{Source: SourceStep, Subject: s.ID, Object: s.Title(), Message: s.Error})
	}
	for i := range r.Expectations {
		e := &r.Expectations[i]
		//wording:allow The expression is only put on one line.
		details := append([]string{e.Kind + ": " + strings.Join(strings.Fields(e.Text), " ")}, e.Sides...)
		visit(e.Verdict, &e.Problem, Finding{
			Source: SourceExpectation, Subject: e.ID, Object: e.ID, Title: e.Title(), Message: e.Message, Details: details,
			symptom: e.Kind == "eventually",
		})
	}
	for i := range r.Measures {
		m := &r.Measures[i]
		f := Finding{Source: SourceMeasure, Subject: m.ID, Object: m.ID, Message: m.Message}
		if m.Verdict != Held { // A benchmark has many measures, and titles take time.
			f.Title = r.CheckOf(m)
		}
		visit(m.Verdict, &m.Problem, f)
	}
	if r.Partial != "" {
		visit(NotSeen, &r.PartialProblem, Finding{Source: SourceRun, Object: r.Scenario.Name, Message: r.Partial})
	}
}

// Title returns the step's name, or what it does if it has none.
func (s *Step) Title() string {
	if s.Unnamed {
		return s.What
	}
	return s.ID
}

// judge appends a finding unless the verdict is positive. p is nil in reports of older versions.
func (v Verdict) judge(all []Finding, p *Problem, f Finding) []Finding {
	if v == Held {
		return all
	}
	f.Undecided = v == NotSeen
	if p != nil {
		f.Code, f.Reason, f.Objects, f.Revision, f.At, f.Value = p.Code, p.Reason, p.Objects, p.Revision, p.At, p.Value
		f.Cause, f.Place, f.Related = p.Cause, p.Place, p.Related
	}
	if f.Message == "" {
		f.Message = "the reason is unknown"
	}
	return append(all, f)
}

// rank returns the position of a finding in the order from causes to consequences.
func (f *Finding) rank() int {
	switch {
	case f.Undecided && f.Source != SourceRun:
		return 6
	case f.Source == SourcePromise, f.Source == SourceController:
		return 0
	case f.Source == SourceStep:
		return 1
	case f.Source == SourceExpectation && !f.symptom:
		return 2
	case f.Source == SourceObject:
		return 3
	case f.Source == SourceExpectation:
		return 4
	}
	return 5
}

// failedAt returns when a step has failed, so that the first failure comes first. It returns 0 for other findings.
func (f *Finding) failedAt() float64 {
	if f.Source != SourceStep || f.Undecided || f.At == nil {
		return 0
	}
	return *f.At
}

// Name returns what the finding is about, for users.
func (f *Finding) Name() string {
	if f.Source == SourceStep {
		return "step " + f.Object
	}
	if f.Title == "" && derivedID.MatchString(f.Object) && len(f.Details) > 0 { // It was read from an older file.
		_, expression, _ := strings.Cut(f.Details[0], ": ")
		return expression
	}
	return cmp.Or(f.Title, f.Object)
}

// String returns the finding without its details.
func (f Finding) String() string { return f.Called(f.Name()) }

// Called returns the finding with a different name for its object.
func (f *Finding) Called(name string) string {
	if f.Source == SourceRun || f.Source == SourceMeasure { // Measures have no names, and the message begins with the metric.
		return f.Message
	}
	return name + ": " + f.Message
}

// Verdict returns Held if there are no findings, NotSeen if all findings are undecided, and otherwise Failed.
func (r *Report) Verdict() Verdict {
	all := r.Findings()
	switch {
	case len(all) == 0:
		return Held
	case slices.ContainsFunc(all, func(f Finding) bool { return !f.Undecided }):
		return Failed
	}
	return NotSeen
}

// Held reports whether there are no findings.
func (r *Report) Held() bool { return len(r.Findings()) == 0 }

// plainReport is a Report without its methods.
type plainReport Report

// encodedReport is the JSON format of a Report. It also contains the verdict, the answer, all findings and all notes.
type encodedReport struct {
	Version string  `json:"version"`
	Verdict Verdict `json:"verdict"`
	*plainReport
	Answer   Answer    `json:"answer"`
	Findings []Finding `json:"findings"`
	AllNotes []Note    `json:"allNotes,omitempty"`
	Host     Host      `json:"host"` // The last field, because it differs between runs.
}

// MarshalJSON adds the verdict and the findings.
func (r *Report) MarshalJSON() ([]byte, error) {
	all := r.Findings()
	if all == nil {
		all = []Finding{}
	}
	return json.Marshal(encodedReport{r.Version, r.Verdict(), (*plainReport)(r), r.Answer(), all, r.AllNotes(), r.Host})
}

// UnmarshalJSON reads the output of MarshalJSON. It derives the findings of rows again.
func (r *Report) UnmarshalJSON(data []byte) error {
	encoded := encodedReport{plainReport: (*plainReport)(r)}
	if err := json.Unmarshal(data, &encoded); err != nil {
		return err
	}
	r.Version, r.Host = encoded.Version, encoded.Host
	r.added = slices.DeleteFunc(encoded.Findings, func(f Finding) bool { return slices.Contains(ofRows, f.Source) })
	return nil
}
