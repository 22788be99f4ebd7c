package judges

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func TestADegradedObjectIsNamedWithItsReason(t *testing.T) {
	for status, want := range map[string]int{"True": 1, "False": 0} {
		condition := map[string]any{"type": "Degraded", "status": status, "reason": "JobCreationFailed"}
		o := &api.Custom{Fields: map[string]any{"status": map[string]any{"conditions": []any{condition}}}}
		if got := degraded(api.CronJobs, []api.Object{o}); len(got) != want || want > 0 && !strings.HasSuffix(got[0].Message, "JobCreationFailed") {
			t.Errorf("%s: got %v", status, got)
		}
	}
}
