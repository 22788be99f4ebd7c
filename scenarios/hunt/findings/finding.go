package findings

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
)

// Class says what sort of thing broke.
type Class string

// The classes of findings.
const (
	Promise     Class = "promise"     // a guarantee of Kubernetes that is always checked
	Expectation Class = "expectation" // one of the scenario's
	Step        Class = "step"        // a step of the scenario failed
	Unsettled   Class = "unsettled"   // something is not as desired although all faults have ended
	Undecided   Class = "undecided"   // the run ended without a verdict
	Livelock    Class = "livelock"
	Crash       Class = "crash" // of the simulator
	// Controller is a real controller that breaks down, keeps writing, or leaves another state than without faults.
	Controller Class = "controller"
	// Outage is a workload that lost all replicas or a needed majority; see spec.keepServing.
	Outage Class = "outage"
)

// classes lists them all.
var classes = []Class{Promise, Expectation, Step, Unsettled, Undecided, Livelock, Crash, Controller, Outage}

// IsBug reports whether findings of the class must not occur, whatever the application and the faults are.
func IsBug(c Class) bool { return c == Promise || c == Crash || c == Livelock }

// ParseClass returns the class with a name.
func ParseClass(name string) (Class, error) {
	if slices.Contains(classes, Class(name)) {
		return Class(name), nil
	}
	return "", fmt.Errorf("%q is no kind of finding: want one of %v", name, classes)
}

// Finding is why a trial failed. Same says which findings belong together.
type Finding struct {
	Class Class `json:"class"`
	// What describes what broke, without anything that differs from seed to seed.
	What string `json:"what"`
	// Object is the object concerned, and Message what was seen in this trial.
	Object  string `json:"object,omitempty"`
	Message string `json:"message,omitempty"`
	// Service is the namespace and name of a Service, if the hunt's check of its addresses has failed.
	Service string `json:"service,omitempty"`
	// Upstream names the known bug of Kubernetes that explains it, if there is one.
	Upstream string `json:"upstream,omitempty"`
	// Reported is the finding as the run reported it. It is nil in journals of older releases.
	Reported *reports.Finding `json:"reported,omitempty"`
	// EndState is what spec.endState needs to have this finding, if it is about the end state.
	EndState *format.ObjectState `json:"endState,omitempty"`
}

// Key is equal for findings that belong together.
type Key struct {
	class    Class
	upstream string
	reports.Key
}

// KeyOf returns the value by which findings are grouped.
func KeyOf(f *Finding) Key {
	key := Key{f.Class, f.Upstream, Reported(f).Key()}
	if m := timeline.AddedStep.FindStringSubmatch(key.Subject); f.Class == Step && m != nil && m[1] == timeline.Drain {
		key.Subject = m[1] + m[2] // The number is its place in the plan.
	}
	if key.Code == reports.CodeProgramFailed { // One client has many checks, and only its last line tells them apart.
		key.Reason += reports.Reason(" " + complaintOf(f.Message)) //wording:allow The text is the program's.
	}
	if f.Upstream != "" && f.checksAddresses() {
		key.Subject = "" // The cause is known, and it is chance which Service is reported first.
	}
	return key
}

// Reported returns Reported, or a substitute if that is nil.
func Reported(f *Finding) *reports.Finding {
	if f.Reported != nil {
		return f.Reported
	}
	return &reports.Finding{Source: reports.SourceRun, Code: reports.Code(f.Class), Subject: f.What, Object: f.Object, Message: f.String()}
}

// Same reports whether two findings have the same cause. It compares the keys of Reported, or What if one of them has none.
func (f *Finding) Same(other *Finding) bool {
	switch {
	case f == nil || other == nil:
		return false
	case f.Reported == nil || other.Reported == nil:
		return f.Class == other.Class && f.What == other.What && f.Upstream == other.Upstream
	}
	return KeyOf(f) == KeyOf(other)
}

// Of classifies a finding of a run to which no hunt has added checks.
func Of(f *reports.Finding) *Finding { return Checks{}.FindingOf(f) }

func ClassOf(f *reports.Finding) Class {
	switch {
	case f.Undecided:
		return Undecided
	case f.Source == reports.SourcePromise:
		return Promise
	case f.Code == drill.CodeAllReplicasLost, f.Code == drill.CodeMajorityLost, f.Code == drill.CodeDependencyDown:
		return Outage
	case f.Source == reports.SourceController, f.Code == reports.CodeKeepsWriting, IsComparative(f),
		f.Code == reports.CodeControllerExits, f.Code == reports.CodeControllerDenied:
		return Controller
	case f.Source == reports.SourceExpectation:
		return Expectation
	case f.Source == reports.SourceStep:
		return Step
	}
	return Unsettled
}

// OfBug returns the finding of a trial that broke down.
func OfBug(b *batch.Bug) *Finding {
	reported := b.Finding()
	first, _, _ := strings.Cut(b.What, "\n")
	switch b.Code {
	case batch.CodeLivelock:
		return &Finding{Class: Livelock, What: "the simulation makes no progress", Message: b.What, Reported: &reported}
	case batch.CodeHang:
		return &Finding{Class: Livelock, What: first, Reported: &reported}
	}
	return &Finding{Class: Crash, What: General(first), Message: b.What + "\n" + b.Stack, Reported: &reported}
}

// InvalidTrial returns the finding of a trial that could not run, which is a bug of the hunt.
func InvalidTrial(field, reason string) *Finding {
	field = strings.Join(strings.FieldsFunc(field, unicode.IsDigit), "") // Without indices.
	const what = "a drawn scenario is invalid: "
	return &Finding{
		Class: Crash, What: what + General(reason), Message: reason,
		Reported: &reports.Finding{
			Source: reports.SourceRun, Code: CodeInvalidTrial, Subject: field, Message: what + reason, Undecided: true,
		},
	}
}

// Codes of the findings that are about a hunt itself.
const (
	CodeInvalidTrial reports.Code = "invalid-trial" // a drawn scenario cannot run
	CodeNothingShown reports.Code = "nothing-shown" // no fault took place, or a planted bug was never reached
)

// IsComparative reports whether a finding comes from a comparison with runs without faults.
func IsComparative(f *reports.Finding) bool {
	return IsOtherEndState(*f) || f.Code == reports.CodeDeletedUnderFault
}

func IsOtherEndState(f reports.Finding) bool { return f.Code == reports.CodeEndStateDiffers }

// Whose says whose bug a finding is. planted says that its run had planted bugs.
func Whose(f *Finding, planted bool) reports.Whose {
	switch {
	case f.Class == Controller:
		return reports.OfController
	case f.Upstream != "":
		return reports.OfKubernetesKnown
	case planted && f.Class != Outage:
		return reports.OfKubernetesPlanted
	case f.Class == Promise, f.checksAddresses(), Reported(f).Code == reports.CodeOrphaned:
		return reports.OfKubernetesGuarantee
	case IsBug(f.Class):
		return reports.OfSimulator
	}
	return reports.OfApplication
}

// complaintOf returns the beginning of a failed client's last line, up to a colon, and without numbers and quoted words.
func complaintOf(message string) string {
	_, line, _ := strings.Cut(message, ": ")
	complaint, _, _ := strings.Cut(General(line), ": ")
	return complaint
}

// IsOfProgram reports whether a finding is an assertion, a client's exit, or the crash of a built program that is no controller.
func IsOfProgram(f *reports.Finding) bool {
	isPlain := f.Object == (&reports.Controller{Image: f.Subject, Plain: true}).Name()
	return f.Source == reports.SourceController && (isPlain || f.Code == reports.CodeAssertionFailed || f.Code == reports.CodeProgramFailed)
}
