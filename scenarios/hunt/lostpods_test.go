package hunt

import (
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
)

// A trial that has lost more pods than the runs without faults may end differently.
func TestWhichPodsCountAsLost(t *testing.T) {
	const pods = `  - kubectl: [create job long --image=long, run bare --image=busybox --restart=Never -- true]
  - wait: get('Pod', 'default/bare').status.phase == 'Succeeded'
  - kubectl: `
	for commands, want := range map[string]int{
		`[delete pod bare, delete job long]`:                             1,
		`[delete pod -l job-name=long, delete job long]`:                 1,
		`['patch job long -p "spec: {suspend: true}"', delete job long]`: 0,
	} {
		run, err := scenarios.Start(copyingWith(t, "correct", pods+commands+"\n"), scenarios.Options{Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		run.FollowEndState(nil)
		report, err := run.Finish(t.Context())
		if state, _ := run.EndState(); err != nil || !report.Held() || state.LostPods != want {
			t.Errorf("%s: %d pods are lost, want %d: %v, %v", commands, state.LostPods, want, err, report.Findings())
		}
		if err := run.Close(); err != nil {
			t.Error(err)
		}
	}
}
