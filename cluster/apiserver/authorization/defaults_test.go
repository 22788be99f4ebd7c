package authorization

import (
	"reflect"
	"strings"
	"testing"
)

func TestDefaultsAreTheSameWithCRLF(t *testing.T) {
	lf := strings.ReplaceAll(defaultsText, "\r\n", "\n")
	for _, gate := range []string{"", workloadGate, leaseGate, from37} {
		if !reflect.DeepEqual(parseDefaults(strings.ReplaceAll(lf, "\n", "\r\n"), gate), parseDefaults(lf, gate)) {
			t.Errorf("with the gate %q, the roles depend on the line ends", gate)
		}
	}
}
