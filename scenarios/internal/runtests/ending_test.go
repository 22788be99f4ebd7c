package runtests_test

import (
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/judges/ending"
	jt "github.com/fauxkube/fauxkube/scenarios/judges/judgetest"
)

// Each case follows Pending as a run does, and has the simulated time after which nothing is pending.
func TestWhenARunMayStop(t *testing.T) {
	const minute = time.Minute
	web := jt.Container("web", "")
	for _, c := range []struct {
		name, manifest string
		stateOnly      bool
		from, to       time.Duration
	}{
		{name: "after the quiet period", manifest: jt.Deployment(web), from: desired.QuietPeriod, to: 2 * minute},
		{
			name: "after the patience, without progress", manifest: jt.Deployment(web + ", nodeSelector: {disk: other}"),
			from: desired.Patience, to: desired.Patience + minute,
		},
		{
			name: "restarts are no progress", manifest: jt.Deployment(jt.Container("crashes", "")),
			from: desired.Patience, to: 2 * desired.Patience,
		},
		{
			name: "a slow crash is awaited twice", manifest: jt.Deployment(jt.Container("crashes-late", "")),
			from: 4 * minute, to: 2 * desired.Patience,
		},
		{name: "a Job is awaited beyond the horizon", manifest: jt.Job("works-an-hour", ""), from: time.Hour, to: time.Hour + 3*minute},
		{name: "a Job's deadline", manifest: jt.Job("works-an-hour", "activeDeadlineSeconds: 1200"), from: 20 * minute, to: 32 * minute},
		{
			name: "minReadySeconds", manifest: jt.Workload("Deployment", "minReadySeconds: 900, progressDeadlineSeconds: 999", web),
			from: 16 * minute, to: 18 * minute,
		},
		{name: "five schedules of a CronJob", manifest: jt.CronJob("work", `schedule: "*/2 * * * *"`), from: 9 * minute, to: 13 * minute},
		{
			name: "no schedule for the state alone", manifest: jt.CronJob("work", `schedule: "*/2 * * * *"`),
			stateOnly: true, from: minute, to: 2 * minute,
		},
		{
			name: "no schedule of a suspended CronJob", manifest: jt.CronJob("work", `schedule: "*/2 * * * *", suspend: true`),
			from: minute, to: 2 * minute,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			cluster, tracker := tracked(t, c.manifest)
			s := cluster.Simulation
			began, rule := s.Now(), ending.NewRule(tracker)
			goal := ending.Goal{Horizon: began.Add(30 * minute), StateOnly: c.stateOnly}
			for {
				a := &judges.Agenda{Now: s.Now(), Limit: began.Add(ending.OverallLimit)}
				rule.Pending(a, goal)
				if a.Until == 0 {
					break
				}
				cluster.Wait(min(a.Until.Sub(s.Now()), 10*time.Second)) // A run also asks again when the state changes.
			}
			if took := s.Now().Sub(began); took < c.from || took > c.to {
				t.Errorf("nothing is pending after %v, want %v to %v", took, c.from, c.to)
			}
		})
	}
}
