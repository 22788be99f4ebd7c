// Package turns is the protocol between a simulation and a real controller, which it calls the guest.
//
// The two take turns, and never run at the same time. The simulation sends a Turn: a time, and what has arrived for the guest. The guest
// moves its clock to that time, takes the inputs one by one, and waits after each until all its goroutines are blocked. Its Reply has
// what it has sent meanwhile, and the time of its next timer.
package turns

import (
	"net/http"
	"slices"
	"strings"
	"time"
)

// Guest is one start of a controller: a child process, a bubble in this process, or a recording of either.
type Guest interface {
	// Step runs one turn. A controller that fails is a Reply with an Exit. An error means that the run cannot go on.
	Step(*Turn) (*Reply, error)
	// Close ends the guest at once. It may be called more than once.
	Close()
}

// Start is what a guest begins with.
type Start struct {
	// Controller is the image under which the program is registered.
	Controller string
	Seed       uint64
	// Time is the time of day at the start.
	Time      time.Time
	Namespace string
	// Args begins with the program's name. Env has entries NAME=VALUE.
	Args, Env []string
	Files     []File
}

// File is a file in the container, or a folder if its path ends with a slash.
type File struct {
	Path string
	Data []byte
}

// Turn lets the guest run.
type Turn struct {
	// At is the time since the start.
	At     time.Duration
	Inputs []Input
	// Last makes the guest stop its controller and look for leaks and deadlocks. It may follow an Exit. Its Reply has no outputs.
	Last bool
}

// InputKind says what has arrived.
type InputKind uint8

// The kinds of inputs.
const (
	// Answer is the next part of the answer to the request ID: a head if Status is not 0, then Data, then the end if End is set.
	Answer InputKind = iota
	// Call is a POST of Data to the URL of one of the guest's webhooks. For a built program, Status is the port.
	Call
	// Terminate is SIGTERM.
	Terminate
	// Remount gives a built program the new files of the volume at the path URL. Header has their names and contents.
	Remount
	// Probe is a GET of a URL of a built program, with a time-out of Status seconds.
	Probe
	// FromNetwork, FromDisk and ToProcess are what the kernel tells a built program about its sockets, its volumes and itself.
	FromNetwork
	FromDisk
	ToProcess
	// Visit is the request of a simulated client to a built program: see HTTPRequest.
	Visit
)

// Input is something that arrives at the guest.
type Input struct {
	Kind   InputKind
	ID     uint64
	URL    string
	Status int
	Header Header
	Data   []byte
	End    bool
	// Error says why the connection has failed. It is empty at an ordinary end.
	Error string
	Cause Cause
}

// Never is the Next of a guest without timers.
const Never = time.Duration(1<<63 - 1)

// Reply is what the guest has done in a turn.
type Reply struct {
	// Outputs are in an order that depends only on their content, their time and the seed.
	Outputs []Output
	// Next is when the guest's next timer is due, as time since the start.
	Next time.Duration
	// Exit is nil while the guest runs.
	Exit *Exit
	// No guest sets Listening, Unready and Quiet. They have their places in the encoding, which recordings contain.
	Listening, Unready bool
	// Outside has the addresses outside of the simulation that it has asked for, each in one reply only.
	Outside []string
	// Breakdowns are the faults in the controller's code that have shown in this turn.
	Breakdowns []Breakdown
	Quiet      struct {
		Until time.Duration
		Ticks []time.Duration
	}
}

// OutputKind says what the guest has sent.
type OutputKind uint8

// The kinds of outputs.
const (
	// Request is a request to the API. Requests are numbered from 1.
	Request OutputKind = iota
	// Cancel gives up the request ID.
	Cancel
	// Response answers the call or probe ID. Without a Status it has failed, and Body says how. That of a probe repeats the URL.
	Response
	// Ports lists in Body, with spaces, the ports at which others can reach a built program. The list with the highest ID is valid.
	Ports
	// ToNetwork, ToDisk and FromProcess are what a built program does with its sockets and its volumes, and tells about itself.
	ToNetwork
	ToDisk
	FromProcess
)

// IsOrdered reports whether outputs of the kind stay in the order in which the guest has sent them.
func (k OutputKind) IsOrdered() bool { return k >= ToNetwork }

// Output is something that the guest sends.
type Output struct {
	Kind        OutputKind
	ID          uint64
	Method, URL string
	Status      int
	Header      Header
	Body        []byte
}

// Exit is the end of a guest.
type Exit struct {
	Code    int32
	Message string
	// Failure is empty if the controller has ended by itself. Otherwise the Reply has a Breakdown.
	Failure Failure
}

// Header has the fields of an HTTP header, sorted by name.
type Header []Field

// Field is one line of a header.
type Field struct{ Name, Value string }

// HeaderOf converts a header.
func HeaderOf(h http.Header) (all Header) {
	all = slices.Grow(all, len(h))
	for name, values := range h { //sim:unordered they are sorted below
		for _, value := range values {
			all = append(all, Field{name, value})
		}
	}
	slices.SortStableFunc(all, func(a, b Field) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// HTTP converts the header back.
func (h Header) HTTP() http.Header {
	all := make(http.Header, len(h))
	for _, f := range h {
		all[f.Name] = append(all[f.Name], f.Value)
	}
	return all
}
