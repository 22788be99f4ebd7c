package drill

import "testing"

func TestTheTemplateOfARefusedJobDoesNotHideTheReason(t *testing.T) {
	old, present := shop+migration, shop+with(migration, "web:1", "web:2")
	for name, trees := range map[string][2]tree{
		"plain": {plain(old), plain(present)},
		"Flux":  {withFlux(pruning, old), withFlux(pruning, present)},
	} {
		checkDeployments(t, []changeCase{
			{name: name, old: trees[0], present: trees[1], want: []string{"step-failed"}, says: "{…}: field is immutable"},
		})
	}
}
