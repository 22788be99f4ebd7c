package hunt

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// slowWeb has one replica on each of three nodes. They need a minute to start.
const slowWeb = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: web}
spec:
  keepServing: ["*/*/*"]
  steps:
  - kubectl: apply -f -
    manifest: |
      ---
      {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
      ---
      {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, maxUnavailable: %d}}
      ---
      {apiVersion: apps/v1, kind: %s, metadata: {name: web}, spec: {replicas: 3, %s, selector: {matchLabels: {app: web}},
        template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web, readinessProbe: {initialDelaySeconds: 60, tcpSocket: {port: 80}}}]}}}}
%s`

func TestOnlyAvoidableOutagesFail(t *testing.T) {
	const restart = "  - {at: 2m, kubectl: rollout restart deployment/web}\n"
	const members = "serviceName: web, podManagementPolicy: Parallel"
	takes := func(n int) string { return fmt.Sprintf("strategy: {rollingUpdate: {maxUnavailable: %d}}", n) }
	const killAll = "  - {at: 130s, kubectl: delete pods --all}\n"
	drains := ""
	for i := range 3 {
		drains += fmt.Sprintf("  - {at: %ds, mayFail: true, kubectl: drain node-%d --timeout=8s}\n  - {kubectl: uncordon node-%[2]d}\n", 120+15*i, i)
	}
	for _, x := range []struct {
		name, kind, spec string
		evictable        int
		steps            string
		want             reports.Reason
	}{
		{"a roll-out takes two", "Deployment", takes(2), 3, restart, ""},
		{"and the third is lost", "Deployment", takes(2), 3, restart + killAll, "RollOut"},
		{"a roll-out takes one, and the others are lost", "Deployment", takes(1), 3, restart + killAll, "RollOut"},
		{"a roll-out surges, and all are lost", "Deployment", takes(0), 3, restart + killAll, ""},
		{"all are lost at once", "Deployment", takes(2), 3, killAll, ""},
		{"drains do not wait", "StatefulSet", members, 3, drains, "Drain"},
		{"a budget makes them wait", "StatefulSet", members, 1, drains, ""},
	} {
		r := (&trials.Trial{Seed: 1, Scenario: fmt.Sprintf(slowWeb, x.evictable, x.kind, x.spec, x.steps)}).Run(t.Context())
		switch f := r.Finding; {
		case r.Invalid != "":
			t.Fatal(r.Invalid)
		case (f == nil) != (x.want == ""), f != nil &&
			(f.Class != findings.Outage || f.Reported.Reason != x.want || !strings.Contains(f.Message, "requests")):
			t.Errorf("%s: got %v, want the reason %q", x.name, f, x.want)
		}
	}
}

func TestWhichFindingsCountAgainstAnApplication(t *testing.T) {
	outage := func(name string) reports.Finding {
		ref := reports.Ref{Group: "apps", Kind: "Deployment", Namespace: "default", Name: name}
		return reports.Finding{Code: drill.CodeAllReplicasLost, Reason: "RollOut", Subject: ref.String(), Object: ref.String(), Objects: []reports.Ref{ref}}
	}
	accepted, err := drill.ParseAccepted("known.yaml", []byte("accept: [{workload: deployment/known, harm: outage, reason: internal}]"))
	if err != nil {
		t.Fatal(err)
	}
	h, r := New(field(t), Options{Application: true, Accept: accepted}), &trials.Result{}
	broken := reports.Finding{Source: reports.SourcePromise, Guarantee: "endpoint-readiness"}
	trials.ReadFindings(r, []reports.Finding{outage("drilled"), outage("known"), outage("new"), broken}, findings.Checks{})
	r.Finding.Upstream = "stale-endpoints"
	trial := trials.Bare(h.ground, 1)
	trial.Origin.Items = []plans.Item{{Kind: timeline.RollOut}}
	h.Done(trial, r)
	h.drilled = []drillFinding{{new(outage("drilled")), drill.RollOut}}
	h.dropRepeats()
	out := &Outcome{Hunt: h}
	out.collect()
	var got []string
	for _, f := range out.Findings {
		got = append(got, fmt.Sprintf("%s,%s,%s", f.Object, f.Whose, f.Excuse))
	}
	want := []string{"deployment/default/new,application,", ",kubernetes-known,known-bug", "deployment/default/known,application,accepted"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	s := trials.MustDecode(h.Groups()[0].Best)
	if !slices.Equal(s.Spec.KeepServing, []string{"deployment/default/new"}) {
		t.Errorf("the finding's scenario judges %v", s.Spec.KeepServing)
	}
	if s.Spec.KeepServing[0] = "new"; planning.Check(s) == nil {
		t.Error("a name without a kind was accepted")
	}
}

func TestStartersAllowForFaultsAndKnownBugs(t *testing.T) {
	starters, err := compose.Starters([]string{"../examples/shop.yaml"}, manifests.Options{}, ".")
	if err != nil {
		t.Fatal(err)
	}
	g := &plans.Ground{Facts: surveys.Facts{Scenario: starters[0]}}
	if err := plans.CheckOmissions(g.Scenario); err != nil {
		t.Error(err)
	}
	for _, b := range findings.UpstreamBugs {
		if !g.Ignores(b.Name) {
			t.Errorf("%s would fail a hunt", b.Name)
		}
	}
	if slices.ContainsFunc(g.Scenario.Spec.Expect, g.JudgesAvailability) {
		t.Error("the loss of a single replica would fail a hunt")
	}
	if why := whyAvailabilityIsUnchecked(g); !strings.Contains(why, "outsideFaults") {
		t.Errorf("availability is not checked%s", why)
	}
}

func TestAnOutageIsShownAtItsBeginning(t *testing.T) {
	const steps = "  - {at: 2m, kubectl: rollout restart deployment/web}\n  - {at: 130s, kubectl: delete pods --all}\n"
	trial := &trials.Trial{Seed: 1, Scenario: fmt.Sprintf(slowWeb, 3, "Deployment", "strategy: {rollingUpdate: {maxUnavailable: 2}}",
		steps)}
	report, err := scenarios.Run(t.Context(), trials.MustDecode(trial), scenarios.Options{Seed: 1, GetFlags: []string{"--in", "web.yaml"}})
	if err != nil || report.Held() {
		t.Fatalf("want an outage: %v", err)
	}
	if look := report.Objects[0].Look; !strings.Contains(look, "--at 2m10.") {
		t.Errorf("the report suggests %q", look)
	}
	told, err := Tell(t.Context(), noTrials{}, trial, findings.Of(&report.Findings()[0]), "")
	if err != nil || told.At.Truncate(second) != 130*second {
		t.Errorf("%v, with the story %+v", err, told)
	}
}

// noTrials is a Runner that runs nothing.
type noTrials struct{}

func (noTrials) Run(context.Context, func() *trials.Trial, func(*trials.Trial, *trials.Result)) error {
	return nil
}
