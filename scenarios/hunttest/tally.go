package hunttest

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// tally counts the faults of all cases by their kind, to find those that test nothing.
type tally map[string]effects

type effects struct {
	tries, hits int
	// whyNot says why the last miss had no effect.
	whyNot string
	// targeted is true if the kind includes a selector. Each fault is counted with and without it, because a test may draw selectors.
	targeted bool
}

// enoughTries is the number of misses that bad luck does not explain: it has a chance of 0.4 % if one fault in six hits.
const enoughTries = 30

// add counts the faults of a case that has ended.
func (all tally) add(c *Cluster) {
	for _, m := range c.moves[1 : len(c.moves)-1] {
		chaos, isFault := m.step.Do.(scenarios.Chaos)
		if !isFault {
			continue
		}
		row, idle := c.source.run.Outcome(m.step.Name)
		whyNot := cmp.Or(row.Tolerated, strings.Join(idle, "; "))
		fields := []string{"action", "failpoint", "component", "controller"}
		kind := describe(format.Chaos(chaos), fields...)
		all.count(kind, false, whyNot)
		fields = append(fields, "selector", "target", "zone", "containerNames", "path", "patterns", "resources", "at")
		targeted := describe(format.Chaos(chaos), fields...)
		if targeted != kind {
			all.count(targeted, true, whyNot)
		}
	}
}

func (all tally) count(kind string, targeted bool, whyNot string) {
	e := all[kind]
	e.tries++
	if whyNot == "" {
		e.hits++
	}
	e.targeted = targeted
	e.whyNot = cmp.Or(whyNot, e.whyNot)
	all[kind] = e
}

// judge fails a test whose faults had no effect.
func (all tally) judge(t testing.TB) {
	t.Helper()
	kinds := slices.Sorted(maps.Keys(all))
	anyHit := slices.ContainsFunc(kinds, func(kind string) bool { return all[kind].hits > 0 })
	for _, kind := range kinds {
		switch e := all[kind]; {
		case e.hits == 0 && (e.tries >= enoughTries || !anyHit):
			t.Errorf("hunttest: %s never had an effect (tries: %d): %s", kind, e.tries, e.whyNot)
		case e.hits == 0 || !e.targeted:
			t.Logf("%d of %d had an effect: %s", e.hits, e.tries, kind)
		}
	}
}

// describe returns a fault on one line. If fields are named, it leaves out the others.
func describe(c format.Chaos, fields ...string) string {
	spec := yaml.Node{Kind: yaml.MappingNode, Style: yaml.FlowStyle}
	for pair := range slices.Chunk(c.Spec.Node.Content, 2) {
		if len(fields) == 0 || slices.Contains(fields, pair[0].Value) {
			spec.Content = append(spec.Content, pair...)
		}
	}
	text, _ := yaml.Marshal(&spec) // Package fault has made the nodes.
	return c.Kind + " " + strings.TrimSpace(string(text))
}
