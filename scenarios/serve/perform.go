package serve

import (
	"cmp"
	"context"
	"fmt"
)

// Perform runs a step, and returns its output. step is the YAML of a chaos document, or of a chaos, nodes, kubectl or wait step as a
// scenario has it, without a time:
//
//	{kind: NodeChaos, spec: {action: crash, mode: one, duration: 5m}}
//	kubectl: drain node-0 --ignore-daemonsets
//
// The clock runs as fast as possible until the step is done, for at most an hour. A chaos step is done when its fault is in place. The step
// is part of the report, of the recording, and of the past that /at and /fork show.
func (s *Server) Perform(ctx context.Context, step string) (string, error) {
	d := s.driver
	var l *leap
	var result struct { // Only the driver writes to it.
		ended  bool
		output string
		err    error
	}
	var invalid error
	err := d.ask(ctx, func() {
		invalid = d.session.Perform(step, func(output string, err error) {
			result.ended, result.output, result.err, d.answered = true, output, err, true
		})
		if invalid == nil {
			l = d.leap(settleLeap, func() bool { return result.ended })
		}
	})
	if err := cmp.Or(err, invalid); err != nil { // ask returns only when the driver no longer uses invalid.
		return "", err
	}
	if err := d.await(ctx, l); err != nil {
		return "", err
	}
	var output string
	var failure error
	err = d.ask(ctx, func() {
		if output, failure = result.output, result.err; !result.ended {
			failure = fmt.Errorf("the step has not ended after %v of virtual time", settleLeap)
		}
	})
	return output, cmp.Or(err, failure)
}
