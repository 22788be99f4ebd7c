//go:build long

package main

import "testing"

func TestTheDeschedulerRunsAloneWithALeaderAndAsACronJob(t *testing.T) {
	for _, file := range []string{"examples/descheduler.yaml", "examples/descheduler-leader.yaml", "examples/descheduler-cronjob.yaml"} {
		if report := run(t, file); !report.Held() {
			t.Errorf("%s: %v", file, report.Findings())
		}
	}
}
