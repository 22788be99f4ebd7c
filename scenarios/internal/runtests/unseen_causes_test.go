package runtests_test

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
)

func TestSyntaxErrorsNameCharactersThatEditorsHide(t *testing.T) {
	for spec, want := range map[string][2]string{
		"\tsteps: []\n": {"small.yaml:5:", "begins with a tab"},
		"  steps:\n  - name: a\n\tkubectl: get pods\n":        {"small.yaml:7:", "begins with a tab"},
		"  steps:\n  - name:\u00a0a\n    kubectl: get pods\n": {"small.yaml:6:", "no-break space"},
	} {
		_, err := scenarios.Decode("small.yaml", []byte(smallest+spec))
		if err == nil || !strings.HasPrefix(err.Error(), want[0]) || !strings.Contains(err.Error(), want[1]) {
			t.Errorf("%q: got %v, want %q", spec, err, want)
		}
	}
}
