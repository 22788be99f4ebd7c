package hunttest

import (
	"testing"

	"pgregory.net/rapid"
)

// Property returns a property for rapid.Check. For each case that rapid tries, test gets a new cluster, and begins with [Cluster.Start].
// When test returns, the cluster runs until it has recovered. The case fails if a check in Go fails, or with anything that would fail
// `fauxkube run`, such as an object that does not become ready or the panic of a built program.
//
// A single fault may have no effect. But t fails at its end if no fault had one, or if a kind of fault had none in 30 or more tries.
// It also fails if a selector matched nothing in 10 or more tries, or if the test has read a namespace that never existed.
//
// A failure lists the shrunk actions. They are saved as a scenario in the folder testdata/fauxkube, with all expectations. Checks in Go
// cannot be saved. If one of them or the test's own function has failed, a run of that scenario fails or is not decided, but never holds.
func Property(t testing.TB, test func(t *rapid.T, c *Cluster)) func(*rapid.T) {
	t.Helper()
	var last *Cluster // After a failure, rapid runs the shrunk case last.
	faults := tally{kinds: map[kind]effects{}, selectors: map[string]effects{}}
	names := namespaces{read: map[string]bool{}, existed: map[string]bool{}}
	recent := &memory{}
	t.Cleanup(func() {
		t.Helper()
		switch {
		case t.Skipped():
		case !t.Failed() && last == nil:
			t.Errorf("hunttest: the property never ran: pass it to rapid.Check")
		case !t.Failed():
			faults.judge(t)
			names.judge(t)
		case last != nil && last.started() && !last.held:
			t.Logf("%s", explain(t.Name(), last))
		}
	})
	return func(t *rapid.T) {
		t.Helper()
		c := &Cluster{t: t, own: &history{}, memory: recent, objects: state{}, namespaces: names}
		last = c
		defer c.close()
		c.play(test)
		if c.failure != "" { // rapid shrinks only to cases that fail with the same call stack, so all failures are reported here.
			t.Fatalf("%s", c.failure)
		}
		c.held = !t.Failed()
		faults.add(c)
	}
}

// close ends the simulation of a case. From the first failure on, rapid shrinks, and histories are worth keeping.
func (c *Cluster) close() {
	c.own.close()
	if c.started() && (c.t.Failed() || len(c.memory.histories) > 0) {
		c.memory.keep(c.source)
	}
}

// caseFailed is the panic that leaves the test's function when Cluster.failure is set.
type caseFailed struct{}

// play runs a case until it ends or fails.
func (c *Cluster) play(test func(*rapid.T, *Cluster)) {
	defer func() {
		if c.failure != "" {
			_ = recover() // Other panics keep their call stacks.
		}
	}()
	test(c.t, c)
	c.finish()
}
