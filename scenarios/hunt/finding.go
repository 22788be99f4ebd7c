package hunt

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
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
)

// classes lists them all.
var classes = []Class{Promise, Expectation, Step, Unsettled, Undecided, Livelock, Crash}

// isBug reports whether findings of the class must not occur, whatever the application and the faults are.
func (c Class) isBug() bool { return c == Promise || c == Crash || c == Livelock }

// ParseClass returns the class with a name.
func ParseClass(name string) (Class, error) {
	if slices.Contains(classes, Class(name)) {
		return Class(name), nil
	}
	return "", fmt.Errorf("%q is no kind of finding: want one of %v", name, classes)
}

// Finding is why a trial failed. Trials with the same Class and What belong together.
type Finding struct {
	Class Class `json:"class"`
	// What broke, without anything that differs from seed to seed.
	What string `json:"what"`
	// Object is the object concerned, and Message what was seen in this trial.
	Object  string `json:"object,omitempty"`
	Message string `json:"message,omitempty"`
	// Upstream names the known bug of Kubernetes that explains it, if there is one.
	Upstream string `json:"upstream,omitempty"`
}

// Same reports whether two findings are about the same thing.
func (f *Finding) Same(other *Finding) bool {
	return f != nil && other != nil && f.Class == other.Class && f.What == other.What && f.Upstream == other.Upstream
}

// String says what broke, with the names and numbers of this trial.
func (f *Finding) String() string {
	switch f.Class {
	case Promise:
		return "broken: " + f.What
	case Unsettled:
		return f.exactly(f.Object + ": ")
	case Expectation:
		return "not met: " + f.What
	case Step:
		name, _, _ := strings.Cut(f.What, failsBecause)
		return "step " + f.exactly(name+failsBecause)
	case Undecided:
		return "undecided: " + f.exactly("")
	case Crash:
		return "the simulator breaks down: " + f.What
	}
	return string(f.Class) + ": " + f.What
}

// failsBecause is between a step and the reason why it fails.
const failsBecause = " fails: "

// exactly is What with the words that general has left out.
func (f *Finding) exactly(about string) string {
	if !strings.Contains(f.What, omitted) {
		return f.What
	}
	first, _, _ := strings.Cut(reasonOf(f.Message), "\n")
	if sentence, _, found := strings.Cut(first, ". "); found {
		first = sentence
	}
	return about + strings.TrimSuffix(first, ".")
}

// findingOf reads the first finding of a report.
func findingOf(f *reports.Finding) *Finding {
	found := &Finding{What: f.Object, Object: f.Object, Message: f.Message}
	switch {
	case f.Undecided:
		found.Class, found.What = Undecided, general(f.Message)
	case f.Source == reports.SourcePromise:
		found.Class = Promise
		found.What, found.Message = promiseOf(f.Message)
	case f.Source == reports.SourceExpectation, f.Source == reports.SourceStep && strings.HasSuffix(f.Object, afterFaults):
		found.Class = Expectation
	case f.Source == reports.SourceStep && strings.HasPrefix(f.Object, addressesOf):
		found.Class, found.Message = Step, "its EndpointSlices don't list each ready pod exactly once"
		found.What = f.Object + failsBecause + found.Message
	case f.Source == reports.SourceStep:
		found.Class, found.What = Step, f.Object+failsBecause+general(reasonOf(f.Message))
	default:
		kind, _, _ := strings.Cut(f.Object, " ")
		found.Class, found.What = Unsettled, kind+": "+general(f.Message)
	}
	return found
}

// reasonOf leaves out the command with which the message of a step begins.
func reasonOf(message string) string {
	if strings.HasPrefix(message, "kubectl ") {
		_, message, _ = strings.Cut(message, ": ")
	}
	return message
}

// promiseOf takes the guarantee out of a message, where it follows "broken: ", and returns what was seen as well.
func promiseOf(message string) (promise, seen string) {
	if _, rest, ok := strings.Cut(message, "broken: "); ok {
		promise, seen, _ = strings.Cut(rest, ": ")
		return promise, seen
	}
	return general(message), message
}

// omitted takes the place of specific words.
const omitted = "…"

// specific are words that differ from seed to seed: names with numbers, numbers, and what is in quotes.
var specific = regexp.MustCompile(`"[^"]*"|\S*\d\S*`)

// general shortens a message to what it has in common with those of other seeds.
func general(message string) string {
	message, _, _ = strings.Cut(message, "\n")
	message = specific.ReplaceAllStringFunc(message, func(word string) string {
		if strings.HasSuffix(word, ".") {
			return omitted + "." // The end of the sentence.
		}
		return omitted
	})
	if sentence, _, found := strings.Cut(message, ". "); found {
		message = sentence
	}
	return strings.TrimSuffix(message, ".")
}
