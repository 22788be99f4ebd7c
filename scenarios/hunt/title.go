package hunt

import (
	"path"
	"regexp"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// This file shortens messages to titles. No verdict and no grouping depends on it.

// describe sets What, and leaves out of Message what the title says.
func (f *Finding) describe() {
	switch {
	case f.Class == Undecided:
		f.What = general(f.Message)
	case f.Class == Promise:
		f.What, f.Message = promiseOf(f.Message)
	case f.Class == Expectation:
		f.What = f.Object
	case f.Class == Outage:
		f.What = string(f.Reported.Code) + " " + path.Base(f.Object)
	case f.checksAddresses():
		f.Message = "its " + wrongAddresses
		f.What = f.Object + failsBecause + f.Message
	case f.Class == Step:
		f.What = f.Object + failsBecause + general(reasonOf(f.Message))
	case len(f.Reported.Objects) > 0:
		f.What = strings.ToLower(f.Reported.Objects[0].Kind) + ": " + general(f.Message)
	default:
		f.What = general(f.Object) + ": " + general(f.Message)
	}
}

// String says what broke, with the names and numbers of this trial.
func (f *Finding) String() string {
	switch f.Class {
	case Promise:
		return "violated: the guarantee that " + f.What
	case Unsettled:
		return f.exactly(f.Object + ": ")
	case Controller, Outage:
		first, _, _ := strings.Cut(f.Message, "\n") //wording:allow The title only has the first line.
		return f.Object + ": " + first
	case Expectation:
		return "not met: " + f.What
	case Step:
		if f.checksAddresses() { // The step is the hunt's, and means nothing to a user.
			return "service " + f.service() + ": its " + wrongAddresses
		}
		name, _, _ := strings.Cut(f.What, failsBecause)
		return "step " + f.exactly(name+failsBecause)
	case Undecided:
		return "undecided: " + f.exactly("")
	case Crash:
		return "the simulator breaks down: " + f.What
	case Livelock:
		if f.Reported != nil && f.Reported.Code == batch.CodeHang { // The simulated time may well advance.
			return "stuck or too slow: " + f.What + " of the host's time"
		}
	}
	return string(f.Class) + ": " + f.What
}

// wrongAddresses is what the check of a Service's addresses finds.
const wrongAddresses = "EndpointSlices don't list each ready pod exactly once"

// failsBecause is between a step and the reason why it fails.
const failsBecause = " fails: "

// exactly is What with the words that general has left out.
func (f *Finding) exactly(about string) string {
	if !strings.Contains(f.What, omitted) {
		return f.What
	}
	first, _, _ := strings.Cut(reasonOf(f.Message), "\n") //wording:allow The title only has the first sentence.
	if sentence, _, found := strings.Cut(first, ". "); found {
		first = sentence
	}
	return about + strings.TrimSuffix(first, ".")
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
