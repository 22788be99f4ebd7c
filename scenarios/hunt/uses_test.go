package hunt

import (
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/search"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/uses"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
	"github.com/fauxkube/fauxkube/scenarios/observe/feedback"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

const withDependencies = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: dependencies}
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    network: {externalHosts: [{name: licence.example.com}, {name: bank.example.com}]}
    applications:
    - image: web
      onFailedStart: wait
      calls:
      - {url: "http://db.default.svc/", madeBy: [start]}
      - {url: "http://licence.example.com/", madeBy: [start, requests], optional: true}
      - {url: "http://bank.example.com/"}
    - {image: report, calls: [{url: "http://db/", madeBy: [start]}]}
  steps:
  - kubectl:
    - create deployment db --image=db:1 --port=80
    - expose deployment db --port=80
    - create deployment web --image=web:latest --replicas=2
  - at: 30s
    kubectl: apply -f -
    manifest: |
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingWebhookConfiguration
      metadata: {name: policy}
      webhooks:
      - name: policy.example.com
        clientConfig: {service: {namespace: default, name: db, port: 80}}
        rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
        objectSelector: {matchLabels: {app: web}}
        failurePolicy: Ignore
        sideEffects: None
        admissionReviewVersions: [v1]
  - {at: 100s, kubectl: "create job report --image=report:1"}
`

func TestPlansTakeAwayWhatWorkloadsUse(t *testing.T) {
	const web, db, report = "deployment/default/web", "deployment/default/db", "job/default/report"
	h := New(groundOf(t, withDependencies), Options{Seeds: seedsUpTo(search.BlockSize)})
	want := []uses.Use{
		{Kind: uses.Registry, User: web, Name: "web:latest", Need: uses.ToStart},
		{Kind: uses.DNS, User: web, Need: uses.ToStart | uses.ToServe},
		{Kind: uses.Call, User: web, Provider: db, Need: uses.ToStart},
		{Kind: uses.OutsideHost, User: web, Name: "licence.example.com", Need: uses.ToStart},
		{Kind: uses.OutsideHost, User: web, Name: "bank.example.com", Need: uses.ToServe},
		{Kind: uses.DNS, User: report, Need: uses.ToStart},
		{Kind: uses.Call, User: report, Provider: db, Need: uses.ToStart},
		{Kind: uses.ControlPlane, User: report, Need: uses.ToCreate},
		{Kind: uses.Webhook, User: web, Provider: db, Need: uses.ToCreate},
	}
	if !slices.Equal(h.ground.Uses, want) {
		t.Fatalf("got %v, want %v", h.ground.Uses, want)
	}
	var pairs []string
	for _, trial := range h.searchWith(t, 1, func(_ *trials.Trial, r *feedback.Record) *trials.Result {
		return &trials.Result{Digest: "1", Feedback: r}
	}) {
		if err := planning.Check(trials.MustDecode(trial)); err != nil {
			t.Fatal(err)
		}
		pairs = append(pairs, overlapsOf(trial.Origin.Plan.Moves)...)
		for _, spec := range trial.Origin.Plan.Faults {
			if cut, ok := spec.(*fault.NetworkChaos); ok && slices.Contains(cut.ExternalTargets, "bank.example.com") {
				t.Error("a plan takes away a host that every request needs")
			}
		}
	}
	for _, pair := range []string{
		"roll-out of web during node crash of db",
		"roll-out of web during registry outage of web",
		"container kill of web during outside host outage of web",
	} {
		if !slices.Contains(pairs, pair) {
			t.Errorf("no plan has %s:\n%s", pair, strings.Join(pairs, "\n"))
		}
	}
}

// overlapsOf describes the aimed moves that begin during another.
func overlapsOf(moves []plans.Move) (pairs []string) {
	for _, a := range moves {
		for _, b := range moves {
			if a.Workload != nil && b.Workload != nil && b.At < a.At && a.At < b.At+b.Lasts {
				pairs = append(pairs, a.Name()+" of "+a.Workload.Name+" during "+b.Name()+" of "+b.Workload.Name)
			}
		}
	}
	return pairs
}

func TestPlansStallALateRelease(t *testing.T) {
	const release = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: release}
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
  steps:
  - {at: 100s, kubectl: "create deployment green --image=green:1"}
`
	h := New(groundOf(t, release), Options{Seeds: seedsUpTo(search.BlockSize)})
	stalls := func(m plans.Move) bool {
		kinds := []string{"controller manager kill", "controller manager pause", "scheduler kill", "scheduler pause"}
		return slices.Contains(kinds, m.Name()) && m.Workload != nil && m.At >= 88*second && m.At < 100*second
	}
	all := h.searchWith(t, 1, func(_ *trials.Trial, r *feedback.Record) *trials.Result {
		return &trials.Result{Digest: "1", Feedback: r}
	})
	stalled := 0
	for _, trial := range all {
		if slices.ContainsFunc(trial.Origin.Plan.Moves, stalls) {
			stalled++
		}
	}
	const least = 5 // Two or three plans do that by chance.
	if stalled < least {
		t.Errorf("%d plans keep the first pod from starting, want %d", stalled, least)
	}
}
