package hunttest

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// tally counts the faults of all cases, to find those that test nothing.
type tally struct {
	kinds map[kind]effects
	// selectors counts a fault as a hit if it could be injected.
	selectors map[string]effects
}

// kind says what faults do, and where. Each fault is also counted without its target, because a test may draw targets.
type kind struct{ action, target string }

func (k kind) String() string { return strings.TrimSuffix(k.action+" "+k.target, " ") }

type effects struct {
	tries, hits int
	// whyNot says why the last miss had no effect.
	whyNot string
}

// with adds a try, which is a hit if whyNot is empty.
func (e effects) with(whyNot string) effects {
	e.tries++
	if whyNot == "" {
		e.hits++
	}
	e.whyNot = cmp.Or(whyNot, e.whyNot)
	return e
}

// The numbers of misses that bad luck does not explain.
const (
	enoughTries      = 30 // a chance of 0.4 % if one fault in six hits
	enoughSelections = 10 // a chance of 0.1 % if the pods run half of the time
)

// add counts the faults of a case that has ended.
func (all tally) add(c *Cluster) {
	for _, m := range c.moves[1 : len(c.moves)-1] {
		if m.step == nil {
			continue
		}
		if chaos, isFault := m.step.Do.(steps.Chaos); isFault {
			row, idle := c.source.run.Outcome(m.step.Name)
			all.count(format.Chaos(chaos), row.Tolerated, strings.Join(idle, "; "))
		}
	}
}

// count adds a fault. refused says why it was not injected, and idle why it then changed nothing.
func (all tally) count(c format.Chaos, refused, idle string) {
	action := strings.TrimSpace(c.Kind + " " + fieldsOf(c, "action", "failpoint", "component", "controller"))
	target := fieldsOf(c, "selector", "target", "zone", "containerNames", "path", "patterns", "resources", "at", "image")
	for _, k := range slices.Compact([]kind{{action, ""}, {action, target}}) {
		all.kinds[k] = all.kinds[k].with(cmp.Or(refused, idle))
	}
	if selector := fieldsOf(c, "selector"); selector != "" {
		all.selectors[selector] = all.selectors[selector].with(refused)
	}
}

// judge fails a test whose faults had no effect.
func (all tally) judge(t testing.TB) {
	t.Helper()
	for _, selector := range slices.Sorted(maps.Keys(all.selectors)) {
		if e := all.selectors[selector]; e.hits == 0 && e.tries >= enoughSelections {
			t.Errorf("hunttest: no fault with %s could be injected (tries: %d): %s", selector, e.tries, e.whyNot)
			return
		}
	}
	kinds := slices.SortedFunc(maps.Keys(all.kinds), func(a, b kind) int { return cmp.Compare(a.String(), b.String()) })
	anyHit := slices.ContainsFunc(kinds, func(k kind) bool { return all.kinds[k].hits > 0 })
	for _, k := range kinds {
		switch e := all.kinds[k]; {
		case k.target != "" && (e.hits > 0 || all.kinds[kind{action: k.action}].hits == 0): // The line without a target says enough.
		case e.hits == 0 && (e.tries >= enoughTries || !anyHit):
			t.Errorf("hunttest: %s never had an effect (tries: %d): %s", k, e.tries, e.whyNot)
		default:
			t.Logf("%d of %d had an effect: %s", e.hits, e.tries, k)
		}
	}
}

// describe returns a fault on one line.
func describe(c format.Chaos) string { return c.Kind + " " + fieldsOf(c) }

// fieldsOf returns some fields of a fault on one line, or all if none are named.
func fieldsOf(c format.Chaos, fields ...string) string {
	spec := yaml.Node{Kind: yaml.MappingNode, Style: yaml.FlowStyle}
	for pair := range slices.Chunk(c.Spec.Node.Content, 2) {
		if len(fields) == 0 || slices.Contains(fields, pair[0].Value) {
			spec.Content = append(spec.Content, pair...)
		}
	}
	if len(spec.Content) == 0 {
		return ""
	}
	text, _ := yaml.Marshal(&spec) // Package fault has made the nodes.
	return strings.TrimSpace(string(text))
}
