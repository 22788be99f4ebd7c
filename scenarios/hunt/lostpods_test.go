package hunt

import (
	"fmt"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/endstate"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/judges/controllercheck"
	"github.com/fauxkube/fauxkube/sim"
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

// While the kubelet and the Job controller see no pods, the one that the scenario deletes runs to its end.
func TestTheEndStateIsNotComparedIfAFaultSparesAJob(t *testing.T) {
	const job = `  - kubectl: create job short --image=busybox -- sleep 30
  - {at: 60s, kubectl: delete pod -l job-name=short --wait=false --grace-period=1}
`
	const blind = "  - {at: 59s, chaos: {kind: WatchChaos, spec: {action: freeze, component: %s, mode: all, resources: [pods], duration: 40s}}}\n"
	const differs = "  - {name: differs, at: 50s, kubectl: [create configmap b, label configmap b copy=yes]}\n"
	bare, unwatched := copyingWith(t, "correct", job), func(*sim.Simulation) {}
	state, report, err := endstate.RunToEnd(t.Context(), bare, 1, nil, unwatched)
	if err != nil || state.FailedAttempts != 1 {
		t.Fatalf("without faults: %+v, %v", state, err)
	}
	reference := controllercheck.NewReference([]*controllercheck.State{state, state}, nil)
	check := &endstate.EndStateCheck{
		Reference: reference, Added: []string{"differs"}, Commands: surveys.CommandsOf(bare, report, nil), HitsPods: true,
	}
	for faults, want := range map[string]string{"": "", fmt.Sprintf(blind+blind, "kubelet", "controller-manager"): endstate.PodsSpared} {
		s := copyingWith(t, "correct", job+differs+faults)
		if state, report, err = endstate.RunToEnd(t.Context(), s, 1, reference, unwatched); err != nil {
			t.Fatal(err)
		}
		if found, why, err := endstate.Judge(t.Context(), check, s, state, report, unwatched); err != nil || why != want ||
			(len(found) > 0) != (want == "") {
			t.Errorf("not compared because %q, want %q: %v, %v", why, want, found, err)
		}
	}
}
