package turns

// Failure says how a controller has broken down.
type Failure string

// The failures. A guest goes on after those that a Reply has without an Exit.
const (
	Panicked   Failure = "panicked"
	Crashed    Failure = "crashed"    // of a fatal error
	Hung       Failure = "hung"       // a turn did not end, or goroutines wait for each other's mutexes
	Swelled    Failure = "swelled"    // it took more memory than a controller may
	Killed     Failure = "killed"     // something on the host ended the process
	Leaked     Failure = "leaked"     // goroutines have multiplied, and the objects do not explain that
	Multiplied Failure = "multiplied" // the goroutines at one place have become more, again and again
	Lingered   Failure = "lingered"   // main did not return in the last turn, but may have a reason
)

const (
	// Dying is in the Exit of a built program whose process is about to end. Package child replaces that Exit.
	Dying Failure = "dying"
	// GaveUp is no fault in the code. Its Stack has the last lines of a built program that has exited with a code other than 0.
	GaveUp Failure = "gave up"
)

// The reasons for Hung.
const (
	HangLoop       = "Loop"
	HangNetwork    = "Network"
	HangSystemCall = "SystemCall"
	HangOutside    = "Outside" // it waits for a channel or a WaitGroup from outside the bubble
	HangDeadlock   = "Deadlock"
	HangStuck      = "Stuck" // main does not return after SIGTERM
)

// Breakdown is a fault in a controller's code. It has no addresses and no IDs of goroutines.
type Breakdown struct {
	Failure Failure
	// Reason is the same for all seeds: the function in which it happened, or a reason for Hung.
	Reason string
	// Message continues a sentence about the controller.
	Message string
	// Stack has a line for each call. That of a loop depends on the moment at which it was taken.
	Stack []string
	// Goroutines is their number for Leaked and Multiplied.
	Goroutines int
}
