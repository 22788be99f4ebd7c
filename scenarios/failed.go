package scenarios

import "github.com/fauxkube/fauxkube/scenarios/expectations"

// HasFailed reports whether an expectation, a step or a guarantee has failed so far, or the run has timed out. Unlike Report, it does not
// end the run, so it does not know what is only found at the end, such as objects that are not ready.
func (e *Execution) HasFailed() bool {
	_, failed := e.judge.FirstFailure()
	return failed || e.failed() || e.causes.firstFailed != nil
}

// FollowMargins has an observer told how close the expectations come to failing. It is for package hunt.
func (e *Execution) FollowMargins(o expectations.MarginObserver) { e.judge.FollowMargins(o) }
