package authorization

import (
	"reflect"
	"strings"
	"testing"
)

func TestDefaultsAreTheSameWithCRLF(t *testing.T) {
	lf := strings.ReplaceAll(defaultsText, "\r\n", "\n")
	for _, gated := range []bool{false, true} {
		if !reflect.DeepEqual(parseDefaults(strings.ReplaceAll(lf, "\n", "\r\n"), gated), parseDefaults(lf, gated)) {
			t.Errorf("with %s=%v, the roles depend on the line ends", workloadGate, gated)
		}
	}
}
