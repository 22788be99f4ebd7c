package controllers

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// seeds is how often a case may run on each side until two outcomes agree. Latencies differ between any two runs, and so do
// races that they decide, such as whether a pod was created before a workload was scaled down; a controller that behaves differently
// does so with every seed.
const seeds = 6

// judge runs random cases with our controllers and with upstream's.
func judge(t *testing.T, replaced []string, draw func(*rapid.T) *scenario) {
	rapid.Check(t, func(r *rapid.T) {
		s := draw(r)
		first := rapid.Uint64Range(1, 1000).Draw(r, "seed")
		var ours, theirs []*outcome
		var closest []string
		agree := func(a, b *outcome) bool {
			found := differences(a, b)
			if closest == nil || len(found) < len(closest) {
				closest = found
			}
			return len(found) == 0
		}
		for s.seed = first; s.seed < first+cmp.Or(s.seeds, seeds); s.seed++ {
			one, other := s.run(t, nil), s.run(t, replaced)
			ours, theirs = append(ours, one), append(theirs, other)
			if slices.ContainsFunc(ours, func(o *outcome) bool { return agree(o, other) }) ||
				slices.ContainsFunc(theirs, func(o *outcome) bool { return agree(one, o) }) {
				return
			}
			if len(one.failures)+len(other.failures) > 0 {
				break
			}
		}
		r.Fatalf("%v%s", s, strings.Join(closest, "\n"))
	})
}

// A comparison that cannot fail is worth nothing: another number of replicas, another image or a missing change must show.
func TestDifferencesAreFound(t *testing.T) {
	base := scenario{seed: 1, objects: []object{{api.ReplicaSets, `{"spec":{"replicas":2,` + selector + `,` + template("good:1") + `}}`}}}
	want := base.run(t, []string{"replicaset-controller"})
	if len(want.objects) < 100 || len(want.events) == 0 || len(want.changes) < 3 || len(want.failures) > 0 {
		t.Fatalf("%d fields, %d events, %d changes, failures %v", len(want.objects), len(want.events), len(want.changes), want.failures)
	}
	manifest := base.objects[0].manifest
	for _, changed := range []string{strings.Replace(manifest, `:2`, `:3`, 1), strings.Replace(manifest, "good:1", "good:2", 1)} {
		other := base
		other.objects = []object{{api.ReplicaSets, changed}}
		if found := differences(other.run(t, nil), want); len(found) == 0 {
			t.Errorf("no difference between %s and %s", manifest, changed)
		}
	}
	late := *want
	late.changes = want.changes[:1]
	if found := differences(&late, want); len(found) != 1 {
		t.Errorf("changes that are missing: %v", found)
	}
}
