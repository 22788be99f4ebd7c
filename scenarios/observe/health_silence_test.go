package observe_test

import (
	"fmt"
	"math"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
)

func TestReportHasTheLongestTimeWithoutAnAPIServer(t *testing.T) {
	fault := func(at, action, duration string) string {
		const format = "{at: %s, chaos: {kind: ControlPlaneChaos, spec: {action: %s, component: apiserver, mode: all%s}}}"
		return fmt.Sprintf(format, at, action, duration)
	}
	const rareRenewals = "controllerManager: {extraArgs: {leader-elect-lease-duration: 137s, leader-elect-renew-deadline: 107s, " +
		"leader-elect-retry-period: 26s}}"
	for name, c := range map[string]struct {
		trial
		want *reports.Silence
	}{
		"an idle cluster": {trial{steps: []string{"{at: 20m, kubectl: get pods}"}}, nil},
		"rare renewals":   {trial{cluster: rareRenewals, steps: []string{"{at: 20m, kubectl: get pods}"}}, nil},
		"a restart":       {trial{steps: []string{fault("1m", "restart", "")}}, nil},
		"killed":          {trial{steps: []string{fault("1m", "kill", ", duration: 50s")}}, &reports.Silence{From: 60, Seconds: 50}},
		"the longer of two pauses": {
			trial{steps: []string{fault("1m", "pause", ", duration: 20s"), fault("5m", "pause", ", duration: 2m")}},
			&reports.Silence{From: 300, Seconds: 120},
		},
	} {
		c.object = workload("Deployment", 2, "")
		got := c.run(t).APISilence
		switch {
		case got == nil && c.want == nil:
		case got == nil, c.want == nil, got.Lasts, math.Abs(got.From-c.want.From) > 2, math.Abs(got.Seconds-c.want.Seconds) > 8:
			t.Errorf("%s: the silence is %+v, want %+v", name, got, c.want)
		}
	}
}

func TestAPIServersThatNeverReturnAreSilentToTheEnd(t *testing.T) {
	got := trial{object: workload("Deployment", 2, ""), steps: []string{
		"{at: 1m, chaos: {kind: ControlPlaneChaos, spec: {action: kill, component: apiserver, mode: all}}}",
		"{at: 3m, chaos: {kind: NodeChaos, spec: {action: slow, mode: one, speedPercent: 50, duration: 1s}}}",
	}}.run(t).APISilence
	if got == nil || !got.Lasts || got.Seconds < 120 {
		t.Errorf("the silence is %+v, want one of at least 2 minutes that lasts", got)
	}
}
