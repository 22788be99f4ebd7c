package hunttest

import (
	"fmt"
	"time"
)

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
			c.fail(fmt.Sprintf("%q does not hold at %v: %v", one.name, c.now.Round(time.Millisecond), err))
		}
	}
}
