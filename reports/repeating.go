package reports

import (
	"fmt"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
)

// Repeating says whether the real controllers of a run do the same in another run with the same seed.
type Repeating struct {
	State RepeatState `json:"state"`
	// Strict says that the seed orders the goroutines and maps of the programs. It is always true now, and stays for its JSON key.
	Strict bool `json:"strict,omitempty"`
	// Requests is the number of requests that were equal in the second run.
	Requests int `json:"equalRequests,omitempty"`
	// Difference is nil unless State is Differs.
	Difference *Difference `json:"difference,omitempty"`
	// Recording is the file from which the run can be replayed, if there is one.
	Recording string `json:"recording,omitempty"`
}

// RepeatState is the result of a second run of the controllers.
type RepeatState string

// Values of RepeatState.
const (
	Repeats         RepeatState = "repeats"
	Differs         RepeatState = "differs"
	RepeatUnchecked RepeatState = "unchecked" // there was no second run
	Replayed        RepeatState = "replayed"  // a recording stood in for the controllers
)

// Codes of the notes about Repeating.
const (
	CodeControllerRepeats Code = "controller-repeats"
	CodeControllerDiffers Code = "controller-differs"
	CodeRepeatUnchecked   Code = "repeat-unchecked"
	CodeReplayed          Code = "replayed"
	CodeRecorded          Code = "recorded"
	CodeNotRecorded       Code = "not-recorded"
	// CodeMayNotRepeat is that of statistics over runs of which some may differ.
	CodeMayNotRepeat Code = "may-not-repeat"
)

// Difference is the first thing that two runs of a controller did differently.
type Difference struct {
	// Controller is the image as it is registered.
	Controller string  `json:"controller"`
	At         float64 `json:"atSeconds"`
	// Request is the method and path of a request, or describes something else that was sent. It is empty if only timers differ.
	Request string `json:"request,omitempty"`
	// Field is the place in the request that differs, if both runs have sent it. First and Second are what the runs had.
	Field  string          `json:"field,omitempty"`
	First  string          `json:"first"`
	Second string          `json:"second"`
	Cause  DifferenceCause `json:"likelyCause"`
}

// DifferenceCause is a guess, from what a difference looks like.
type DifferenceCause string

// Values of DifferenceCause. Reports of earlier releases can also have map-order, random-numbers and race.
const (
	CauseTime DifferenceCause = "time"
	CauseHost DifferenceCause = "host"
)

// String describes the cause for people.
func (c DifferenceCause) String() string {
	switch c {
	case CauseTime:
		return "a time from the host's clock"
	case CauseHost:
		return "something from the host, such as a file or a generated key"
	}
	return string(c)
}

// String describes the difference in a sentence that begins with what matters most.
func (d *Difference) String() string {
	what := d.Request
	switch {
	case d.Request == "":
		what = "its next timer"
	case d.Field != "":
		what = d.Field + " of " + d.Request
	}
	return fmt.Sprintf("%s does not repeat, likely because of %s; first at %s, %s: %s, and in a second run %s",
		d.Controller, d.Cause, units.Clock(time.Duration(d.At*float64(time.Second))), what, d.First, d.Second)
}

// MayDiffer reports whether another run with the same seed may go differently. r is nil in runs without real controllers, which repeat.
func (r *Repeating) MayDiffer() bool {
	return r != nil && (r.State == Differs || r.State == RepeatUnchecked)
}

// Note returns the note that says the same. controllers are the images of those that ran.
func (r *Repeating) Note(controllers []string) Note {
	names := strings.Join(controllers, ", ")
	n := Note{Kind: Remark, Subject: names}
	switch r.State {
	case Repeats:
		n.Code, n.Message = CodeControllerRepeats, names+" did the same in a second run"
	case Differs:
		n.Kind, n.Code, n.Subject, n.Message = Skipped, CodeControllerDiffers, r.Difference.Controller, r.Difference.String()
	case RepeatUnchecked:
		n.Kind, n.Code, n.Message = Skipped, CodeRepeatUnchecked, "a run of "+names+" had no second run, so it is not known to repeat"
	case Replayed:
		n.Kind, n.Code, n.Message = Skipped, CodeReplayed, names+" did not run: this is the replay of a recording"
	}
	return n
}

// MayDiffer reports whether the note says that a real controller does not repeat, or was not checked.
func (n *Note) MayDiffer() bool {
	return n.Code == CodeControllerDiffers || n.Code == CodeRepeatUnchecked
}

// UseRecording makes the report's commands replay a recording of the run.
func (r *Report) UseRecording(path string) {
	if r.Repeating == nil {
		return
	}
	flag := " " + layout.Command("--replay", path)
	r.Repeating.Recording, r.Repeat = path, r.Repeat+flag
	for i := range r.Objects {
		if r.Objects[i].Look != "" {
			r.Objects[i].Look += flag
		}
	}
	if r.Repeating.State != Replayed {
		text := "--replay repeats this run exactly, without the controllers; its file can contain Secrets"
		if HasPlain(r.Controllers) {
			text = "--replay repeats the recorded programs: leave it out to run the current ones; its file can contain Secrets"
		}
		r.AddNote(Note{Kind: Remark, Code: CodeRecorded, Message: text})
	}
}
