package hunt

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/drill"
)

func TestAnUpgradeNeedsADisruptionBudget(t *testing.T) {
	for _, evictable := range []int{1, 3} {
		h := New(groundOf(t, fmt.Sprintf(slowWeb, evictable, "Deployment", "paused: false", "")), Options{})
		nodes := aim{record: h.ground.record, workload: &h.ground.workloads[0], at: 3 * minute}.nodes(h.ground)
		trial := h.trialWith(move{kind: kind{operation: operationNamed(drain)}, who: nodes[0], others: nodes[1:], at: 3 * minute})
		r := trial.Run(t.Context())
		if h.Done(trial, r); h.Failed() != (evictable > 1) || r.Invalid != "" || len(r.Failed) > 0 || len(trial.items) != 3 {
			t.Errorf("with %d evictable: %+v", evictable, r)
		}
	}
}

func TestAnOutageWithoutRoomToSurgeOnlyWarns(t *testing.T) {
	text := fmt.Sprintf(slowWeb, 1, "Deployment", "strategy: {rollingUpdate: {maxUnavailable: 1}}",
		"  - {at: 2m, kubectl: rollout restart deployment/web}\n  - {at: 130s, kubectl: delete pods --all}\n")
	trial := &Trial{Seed: 1, Scenario: strings.Replace(text, "image: web,", "image: web, ports: [{containerPort: 80, hostPort: 80}],", 1)}
	h, r := New(field(t), Options{}), trial.Run(t.Context())
	if h.Done(trial, r); h.Failed() || len(h.excused.notes()) != 1 {
		t.Errorf("want only a warning: %+v", r)
	}
}

func TestAnAcceptedOutageCoversAlways(t *testing.T) {
	text := strings.Replace(rolling(3), "list('Pod', 'default').exists(p, ready(p) && !has(p.metadata.deletionTimestamp))",
		"has(get('Deployment', 'default/web').status.readyReplicas)", 1)
	for _, harm := range []string{"outage", "degraded"} {
		accepted, err := drill.ParseAccepted("known.yaml", []byte("accept: [{workload: deployment/web, reason: internal, harm: "+harm+"}]"))
		if err != nil {
			t.Fatal(err)
		}
		if out := mustRun(t, decoded(t, text), Options{Seeds: seedsUpTo(5), Accept: accepted}); out.Failed() != (harm != "outage") {
			t.Errorf("%s: %v", harm, out)
		}
	}
}

func TestADrainThatFinishesAloneDoesNotWarn(t *testing.T) {
	h := New(field(t), Options{})
	h.kinds[drain] = &KindFigures{Kind: drain, Failed: 1}
	for _, f := range []*Finding{nil, {Class: Step}} {
		h.repeatFailedOperations(&Trial{id: id{Alone: 1}, items: []item{{kind: drain}}}, &Result{Finding: f})
		if slices.ContainsFunc(h.Omissions(), func(s string) bool { return strings.Contains(s, "drain failed") }) != (f != nil) {
			t.Errorf("after %v: %v", f, h.Omissions())
		}
	}
}
