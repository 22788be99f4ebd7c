package steps

import (
	"path"

	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/steps/replace"
	"github.com/fauxkube/fauxkube/sim"
)

// ReplacePods is a step that evicts the pods of ReplicaSets and StatefulSets one by one, in an order that the seed draws. It respects
// disruption budgets; notes name the pods that stay. Its value is a glob pattern for namespaces.
type ReplacePods string

// Field implements format.Action.
func (ReplacePods) Field() string { return "replacePods" }

// Description implements format.Action.
func (ReplacePods) Description() string {
	return "Evict the pods of ReplicaSets and StatefulSets one by one, in the namespaces that match this glob pattern."
}

// Validate implements format.Action.
func (p ReplacePods) Validate(report func(field, format string, args ...any)) {
	if _, err := path.Match(string(p), ""); err != nil || p == "" {
		report("", "want a namespace or a glob pattern, such as '*'")
	}
}

func (p ReplacePods) prepare(*Preparation, *Planned) (Operation, error) {
	return replacement(p), nil
}

// replacement is the operation of ReplacePods.
type replacement string

func (p replacement) String() string {
	return "replace the pods of namespace " + string(p) + " one by one"
}

func (replacement) Disturbs() bool { return true }

func (p replacement) Perform(r Run, t *sim.Task, s *Step) (string, error) {
	evicted, notes := replace.Pods(t, r.Cluster(), string(p))
	s.Notes, s.ChangedNothing = append(s.Notes, notes...), evicted == 0
	return "evicted " + units.Count(evicted, "pod"), nil
}
