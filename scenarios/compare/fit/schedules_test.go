package fit

import (
	"fmt"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/drill"
)

func TestSchedulesThatMeet(t *testing.T) {
	for schedules, want := range map[string]string{
		"0 0 * * *;@daily;0 * * * *":        "[111]",
		"0 3 * * *;0 4 * * *;*/5 * * * *":   "[110 101]",
		"0 0 * * 1;0 0 * * 2;@every 7h":     "[110 101]",
		"0 0 * * 1;0 0 1 * *;1 0 * * *":     "[100 11]",
		"@daily;30 5 * * * in Asia/Kolkata": "[11]",
	} {
		var all []dormant
		for text := range strings.SplitSeq(schedules, ";") {
			schedule, zone, _ := strings.Cut(text, " in ")
			all = append(all, dormant{cron: &batchv1.CronJobSpec{Schedule: schedule, TimeZone: &zone}})
		}
		if got := fmt.Sprintf("%b", startingTogether(all, time.Unix(1.8e9+7, 0))); got != want {
			t.Errorf("%s: got %s, want %s", schedules, got, want)
		}
	}
}

func TestNotesSayWhatDrillsAssumeOfOperators(t *testing.T) {
	drills := map[drill.TrialKind]*drill.Result{drill.ZoneLoss: {Notes: []reports.Note{{Code: "operators-assumed"}}}}
	if got := withOperatorsOf(drills, []reports.Note{{Code: "twin-unmanaged-pods"}}); len(got) != 1 || got[0].Code != "operators-assumed" {
		t.Error(got)
	}
}
