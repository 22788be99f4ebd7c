package format_test

import (
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

func TestStartTimeMayHaveASpace(t *testing.T) {
	const head = "apiVersion: " + format.APIVersion + "\nkind: Scenario\nmetadata: {name: a}\nspec:\n  startTime: "
	for _, text := range []string{"2026-01-05T08:00:00Z", "2026-01-05 08:00:00Z", "2026-01-05 09:00:00+01:00"} {
		all, err := format.Decode("a.yaml", []byte(head+text), nil)
		if err != nil {
			t.Errorf("%s: %v", text, err)
		} else if got := all[0].Spec.StartTime; !got.Equal(time.Date(2026, 1, 5, 8, 0, 0, 0, time.UTC)) {
			t.Errorf("%s is read as %v", text, got)
		}
	}
}
