package hunttest

import (
	"fmt"
	"slices"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// Expect adds expectations, as spec.expect of a scenario has them. Unlike checks in Go, they are saved with a failure, so the saved
// scenario fails again. always, never and eventually begin now, unless they name a step. A violation fails the case at its end.
//
// Each call simulates the actions so far again, so call it early, with all expectations. An invalid one fails the case. So does one that
// changes these actions' course, as an expression about Leases can: give it to [Cluster.Start] instead.
func (c *Cluster) Expect(expectations ...format.Expectation) {
	c.t.Helper()
	c.requireTurn()
	s := c.scenario
	s.Spec.Expect = slices.Clone(s.Spec.Expect)
	now := format.After{Step: s.Spec.Steps[len(s.Spec.Steps)-1].Name}
	for _, e := range expectations {
		switch {
		case e.Finally != "" || e.From.Step != "" || e.Until.Step != "" || e.After.Step != "":
		case e.Eventually != "":
			e.After = now
		default:
			e.From = now
		}
		e.Line = 0 // It may be from another file.
		s.Spec.Expect = append(s.Spec.Expect, e)
	}
	validated := s
	if err := validated.Change(steps.Kinds(), func(*yaml.Node) error { return nil }); err != nil {
		c.t.Fatalf("hunttest: Expect: %v", err)
	}
	c.move(move{key: string(format.Encode(&s)), start: &s})
}

// check is a condition in Go.
type check struct {
	name  string
	holds func() error
}

// Always states what must hold from now on. holds is called at once, after every write to the cluster's store, and after every action.
// It reads the cluster with [Get] and [List], and must neither act on it nor draw values.
func (c *Cluster) Always(name string, holds func() error) {
	c.t.Helper()
	c.requireStart()
	c.always = append(c.always, check{name, holds})
	c.verify(c.always)
}

// AfterRecovery states what must hold whenever the cluster has recovered: after each later [Cluster.Settle], and at the end of the case.
// The rules for holds are those of [Cluster.Always].
func (c *Cluster) AfterRecovery(name string, holds func() error) {
	c.afterRecovery = append(c.afterRecovery, check{name, holds})
}

// verify fails the case with the first check that does not hold.
func (c *Cluster) verify(checks []check) {
	c.checking = true
	defer func() { c.checking = false }()
	for _, one := range checks {
		if err := one.holds(); err != nil {
			text := fmt.Sprintf("%q does not hold at %v: %v", one.name, c.now.Round(time.Millisecond), err)
			c.fail(format.FailedCheck{InGo: one.name}, text)
		}
	}
}
