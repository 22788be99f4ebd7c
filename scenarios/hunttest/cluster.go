package hunttest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// Cluster is the simulated cluster of one case of a [Property]. Its time passes only within its methods. Use it from one goroutine.
type Cluster struct {
	t *rapid.T
	// scenario is the one of Start, with a step for each action.
	scenario scenarios.Scenario
	moves    []move

	// source has the outcomes of the moves. It is from memory as long as that has them, and then own.
	source, own *history
	memory      *memory

	objects    state
	namespaces namespaces
	now        time.Duration

	always, afterRecovery []check
	// checking is true while one of these runs.
	checking bool

	failure string
	// failed is the zero value if the test's own function has failed the case.
	failed format.FailedCheck
	held   bool
}

// maxSeed is small, because each bit of the seed costs rapid a run when it shrinks.
const maxSeed = 1000

// Start boots the cluster of a scenario, and performs its steps. Its expectations are checked too. nil stands for three empty nodes.
// rapid draws the seed, from Spec.Seeds if the scenario has any.
func (c *Cluster) Start(s *scenarios.Scenario) {
	c.t.Helper()
	if c.started() {
		c.t.Fatalf("hunttest: the cluster has started already")
	}
	if s == nil {
		s = &scenarios.Scenario{}
	}
	seeds := rapid.Uint64Range(1, maxSeed)
	if len(s.Spec.Seeds) > 0 {
		seeds = rapid.SampledFrom(s.Spec.Seeds)
	}
	seed := seeds.Draw(c.t, "seed")
	c.scenario = forSeed(s, seed)
	first := format.Step{Name: c.freeName("start"), Do: steps.Wait("true"), GoTest: format.GoTestAction}
	c.scenario.Spec.Steps = append(c.scenario.Spec.Steps, first)
	start := c.scenario
	c.move(move{key: string(format.Encode(&start)), start: &start})
}

// forSeed returns a copy of a scenario that can be saved.
func forSeed(original *scenarios.Scenario, seed uint64) scenarios.Scenario {
	s := *compose.Embed(original)
	s.APIVersion, s.Kind = format.APIVersion, format.Kind
	s.Source = nil
	s.Spec.Seeds = format.Seeds{seed}
	if s.Metadata.Name == "" {
		s.Metadata.Name = "property"
	}
	return s
}

// Now returns the simulated time since the cluster has booted.
func (c *Cluster) Now() time.Duration { return c.now }

func (c *Cluster) started() bool { return c.source != nil }

func (c *Cluster) requireStart() {
	c.t.Helper()
	if !c.started() {
		c.t.Fatalf("hunttest: call Start first")
	}
}

// requireTurn fails the case unless the test may make a move.
func (c *Cluster) requireTurn() {
	c.t.Helper()
	c.requireStart()
	if c.checking {
		c.t.Fatalf("hunttest: a check must not act on the cluster: read it with Get or List")
	}
}

// freeName returns a name that no step has yet.
func (c *Cluster) freeName(wanted string) string {
	name := wanted
	for n := 2; slices.ContainsFunc(c.scenario.Spec.Steps, func(s format.Step) bool { return s.Name == name }); n++ {
		name = fmt.Sprintf("%s-%d", wanted, n)
	}
	return name
}

// move gets the outcome of a move, and shows each of its writes to the checks.
func (c *Cluster) move(m move) *outcome {
	c.t.Helper()
	moves := append(c.moves, m)
	source := c.memory.find(moves)
	if source == nil {
		source = c.own
		if err := source.catchUp(c.t.Context(), moves); err != nil {
			c.t.Fatalf("hunttest: %v", err)
		}
	}
	c.moves, c.source = moves, source
	if m.start != nil {
		c.scenario = *m.start
	} else if m.step != nil {
		c.scenario.Spec.Steps = append(c.scenario.Spec.Steps, *m.step)
	}
	o := source.outcomes[len(moves)-1]
	for _, w := range o.writes {
		c.now = w.at
		c.objects.apply(w.changes)
		c.namespaces.observe(w.changes)
		c.verify(c.always)
	}
	c.now = o.now
	for _, line := range o.details { // They can have addresses, and rapid needs the same failure from each run.
		c.t.Logf("%s", line)
	}
	if len(o.failures) > 0 {
		c.fail(format.FailedCheck{Saved: o.hasFindings && !c.t.Failed()}, strings.Join(o.failures, "\n"))
	}
	c.verify(c.always)
	return o
}

// finish lets the run end as that of a scenario does, and judges it.
func (c *Cluster) finish() {
	c.requireStart()
	c.move(move{})
	c.verify(c.afterRecovery)
}

// fail leaves the test's function.
func (c *Cluster) fail(which format.FailedCheck, text string) {
	c.failed, c.failure = which, c.source.run.Redactor()(text)
	panic(caseFailed{})
}
