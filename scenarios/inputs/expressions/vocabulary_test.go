package expressions

import (
	"strings"
	"testing"
)

// Fields are compared only with values that they can have.
func TestValuesThatFieldsNeverHave(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"list('Pod').exists(p, p.status.phase == 'Faild')", `phase is never "Faild": did you mean Failed?`},
		{"list('Pod').all(p, 'running' != p.status.phase)", `did you mean Running?`},
		{"list('Pod').all(p, p.status.phase in ['Running', 'Done'])", `phase is never "Done": it is one of Pending, Running, Succeeded, Failed, Unknown`},
		{"list('Node').all(n, n.status.conditions.all(c, c.type != 'ready' || c.status == 'True'))", `type is never "ready": did you mean Ready?`},
		{"list('Node').all(n, n.status.conditions.all(c, c.type != 'Ready' || c.status == 'true'))", `status is never "true": did you mean True?`},
		{"events().exists(e, e.reason == 'Backoff')", `reason is never "Backoff": did you mean BackOff?`},
		{"list('Pod').exists(p, p.status.containerStatuses.exists(c, c.state.waiting.reason == 'CrashloopBackoff'))", "did you mean CrashLoopBackOff?"},
		{"events().exists(e, e.reason == 'SomethingElse')", ""},
		{"list('Pod').all(p, p.status.conditions.exists(c, c.type == 'example.com/gate' && c.status == 'True'))", ""},
		{"list('Pod').all(p, p.status.phase != '' && p.status.phase in ['Running', 'Succeeded'] && p.metadata.name != 'Faild')", ""},
	} {
		_, err := Compile(c.text, nil)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.text, err, c.want)
		}
	}
}
