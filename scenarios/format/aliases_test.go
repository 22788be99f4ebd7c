package format_test

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

func TestAliasesOfALongTextAreRefused(t *testing.T) {
	text := "spec:\n  steps:\n  - manifest: &m " + strings.Repeat("x", 900_000) + "\n" + strings.Repeat("  - manifest: *m\n", 5000)
	_, ofFile := format.ReadAll("big.yaml", strings.NewReader(text))
	_, ofScenario := format.Decode("big.yaml", []byte(text), nil)
	for _, err := range []error{ofFile, ofScenario} { // 38 times 900,000 bytes exceed 32 MiB.
		if err == nil || !strings.HasPrefix(err.Error(), "big.yaml:40: larger than 32 MiB with its aliases expanded") {
			t.Errorf("got %v", err)
		}
	}
}
