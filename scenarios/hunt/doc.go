// Package hunt looks for faults and operations that break a scenario, makes the smallest scenario that still breaks, and explains
// it.
//
//	ground, report, err := hunt.Survey(ctx, scenario, options)   a run without faults: what can be hit, and when
//	h := hunt.New(ground, options)
//	err = runner.Run(ctx, h.Next, h.Done)                        a trial for each seed
//	for _, g := range h.Groups() { ... }                         what was found, by what broke
//	small := hunt.Shrink(ctx, runner, g.Best)                    an ordinary scenario that fails on its own
//	story, err := hunt.Tell(ctx, small)                          what led to it
//
// # Trials
//
// A Trial is one run of the scenario with additional steps: faults (faults.go) and operations (operations.go). Each seed draws its
// own mix and leaves out whole kinds (plan.go). All faults end before the run does. Every desired state must then be reached and
// kept, and the always-on checks and the scenario's expectations must hold. Deadlines of expectations are extended by the time
// in which there are faults; bounds on metrics are left out.
//
// A trial is the text of an ordinary scenario file and a seed. It can therefore run in another process and be kept as a file.
//
// # The fault budget
//
// A Budget says how many machines the scenario must do without at a time. Some plans go beyond it: what they break is reported, but
// is no failure. The parts of such a plan that fit the budget are then tried by themselves.
//
// # Concurrency
//
// This package starts no goroutines. A Runner runs trials, side by side if it can; package hunt decides which.
package hunt
