package runtests_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/failpoints"
)

const idleSteps = "  steps: [{name: end, at: 5m, wait: 'true'}]\n"

// runHeartbeats runs a scenario without the experiments that would confirm the causes of a failure.
func runHeartbeats(t *testing.T, spec string, o scenarios.Options) *reports.Report {
	t.Helper()
	o.NoExperiments = true
	report, err := scenarios.Run(context.Background(), decode(t, spec), o)
	if err != nil {
		t.Fatal(err)
	}
	return report
}

func TestHeartbeatsAreLeftOutOnlyIfNothingCanNotice(t *testing.T) {
	for _, c := range []struct {
		name, spec string
		skips      bool
	}{
		{"idle", "", true},
		{"switched off", "  allHeartbeats: true\n", false},
		{"an expectation reads Leases", "  expect: [{always: \"list('Lease', 'kube-system').size() < 9\"}]\n", false},
		{"an expectation reads a metric of the API server", "  expect: [{finally: \"metric('apiserver_request_total') > 0.0\"}]\n", false},
		{"an expectation computes the name of a metric", "  expect: [{finally: \"['apiserver_request_total'].all(m, metric(m) > 0.0)\"}]\n", false},
		{"etcd has a short election timeout", "  cluster: {etcd: {local: {extraArgs: {heartbeat-interval: 10, election-timeout: 50}}}}\n", false},
		{"a leader has a short deadline", "  cluster: {scheduler: {extraArgs: {leader-elect-renew-deadline: 3s}}}\n", false},
		{"every write takes long", "  cluster: {costs: {apiserver.admission: {fixed: 110ms}}}\n", false},
		{"heartbeats could saturate the disk", "  cluster: {costs: {etcd.fsync: {p50: 12ms, p99: 20ms}}}\n", false},
		{"renewals could fill the store", "  cluster: {etcd: {local: {extraArgs: {quota-backend-bytes: 5000000}}}}\n", false},
		{"some flushes take long", "  cluster: {costs: {etcd.fsync: {p50: 1ms, p99: 50ms}}}\n", false},
		{"the control plane is busy", "  cluster: {costs: {etcd.background: {fixed: 90ms}, kube-apiserver.background: {fixed: 90ms}, kube-scheduler.background: {fixed: 90ms}}}\n", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			store := runHeartbeats(t, c.spec+idleSteps, scenarios.Options{}).Store
			if skips := store.SteadySeconds > 0; skips != c.skips || skips && (store.SteadySeconds < 300 || store.SkippedRequests < 300) {
				t.Errorf("%d requests were left out in %v s", store.SkippedRequests, store.SteadySeconds)
			}
		})
	}
}

// With every renewal, the revision after the restore is so far behind that the controllers miss the roll-out.
func TestARestoreAfterIdleTimeLeavesWatchesBehind(t *testing.T) {
	t.Chdir(t.TempDir())
	report := runHeartbeats(t, `  cluster: {nodePools: [{name: node, count: 12}]}
  steps:
  - kubectl: create deployment web --image=web
  - {at: 35s, etcd: {snapshotSave: s.db}}
  - {name: restore, at: 280s, etcd: {restore: s.db}}
  - {name: roll, after: restore+100s, kubectl: [set image deployment/web web=web:2, rollout status deployment/web], within: 30s}
`, scenarios.Options{Seed: 1})
	if got := stepOf(t, report, "roll").Verdict; got != reports.Failed || report.Store.SkippedRequests > 0 {
		t.Errorf("the roll-out has %s, with %d requests left out", got, report.Store.SkippedRequests)
	}
}

func TestExpressionsOfTimeAreEvaluatedInSteadyPeriods(t *testing.T) {
	report := runHeartbeats(t, `  steps:
  - {name: begin, wait: "true"}
  - {name: long, wait: "since('begin') >= duration('100s')"}
  - {at: 5m, wait: "true"}
  expect: [{name: window, never: "since('begin') > duration('200s') && since('begin') < duration('204s')"}]
`, scenarios.Options{})
	if ended := *stepOf(t, report, "long").Ended; ended > 102.1 || report.Store.SteadySeconds < 150 {
		t.Errorf("the wait has ended at %v s, with %v s of steady periods", ended, report.Store.SteadySeconds)
	}
	if report.Verdict() != reports.Failed {
		t.Errorf("the verdict is %s, although the expression was true for 4 s", report.Verdict())
	}
}

// Such a policy can judge each renewal differently.
func TestNoHeartbeatIsLeftOutOnceAPolicyHasSeenALease(t *testing.T) {
	const spec = `  steps:
  - kubectl: create -f -
    manifest: |
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicy
      metadata: {name: a}
      spec:
        matchConstraints: {resourceRules: [{apiGroups: [coordination.k8s.io], apiVersions: [v1], operations: [UPDATE], resources: [leases]}]}
        validations: [{expression: "has(object.spec.renewTime)"}]
      ---
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicyBinding
      metadata: {name: a}
      spec: {policyName: a, validationActions: [Deny]}
  - {at: 5m, wait: "true"}
`
	if steady := runHeartbeats(t, spec, scenarios.Options{}).Store.SteadySeconds; steady > 60 { // The boot has a period.
		t.Errorf("heartbeats were left out for %v s", steady)
	}
}

func TestLeasesShowRenewalsThatWereLeftOut(t *testing.T) {
	run, err := scenarios.Start(decode(t, idleSteps), scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	if err := run.RunUntil(context.Background(), scenarios.At(4*time.Minute)); err != nil || !run.Simulation().Steady() {
		t.Fatalf("the cluster is not steady: %v", err)
	}
	c := run.Cluster()
	leases := c.Store().List(api.Leases, "", nil)
	stored := len(leases)
	c.Operator().Go("get", func(task *sim.Task) {
		for _, o := range leases[:stored] {
			if lease, err := client.Get[*coordinationv1.Lease](task, c.Kubectl(), api.Leases, o.GetNamespace(), o.GetName()); err == nil {
				leases = append(leases, lease)
			}
		}
	})
	if err := run.RunUntil(context.Background(), scenarios.At(4*time.Minute+time.Second)); err != nil || stored == 0 || len(leases) != 2*stored {
		t.Fatalf("%d of %d Leases were read: %v", len(leases)-stored, stored, err)
	}
	for _, lease := range api.Items[*coordinationv1.Lease](leases) {
		if age := c.Operator().Wall().Time().Sub(lease.Spec.RenewTime.Time); age > 12*time.Second {
			t.Errorf("%s was renewed %v ago", lease.Name, age)
		}
	}
}

// Options.Bugs would bring all heartbeats back, so the bug is planted in another way.
func TestAPatchOfALeaseKeepsRenewalsThatWereLeftOut(t *testing.T) {
	run, err := scenarios.Start(decode(t, `  steps:
  - {at: 3m, kubectl: annotate lease -n kube-node-lease node-0 a=b}
  - {at: 4m, wait: "true"}`), scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = run.Close() }) // There is no trace to fail.
	if err := run.RunUntil(t.Context(), scenarios.At(3*time.Minute+100*time.Millisecond)); err != nil {
		t.Fatal(err)
	}
	c := run.Cluster()
	o, _ := c.Store().Get(api.Leases, "kube-node-lease/node-0")
	lease := o.(*coordinationv1.Lease)
	if age := c.Operator().Wall().Time().Sub(lease.Spec.RenewTime.Time); age > 12*time.Second || lease.Annotations["a"] != "b" {
		t.Errorf("it was renewed %v ago, and has the annotations %v", age, lease.Annotations)
	}
}

func TestChecksKnowRenewalsThatWereLeftOut(t *testing.T) {
	plant := func(s *sim.Simulation) { failpoints.Plant(s, "nodelifecycle/ignores-leases") }
	report := runHeartbeats(t, idleSteps, scenarios.Options{Started: plant})
	if f := report.Findings(); report.Store.SteadySeconds < 15 || len(f) == 0 || f[0].Source != reports.SourcePromise {
		t.Errorf("after %v s without heartbeats, the findings are %v", report.Store.SteadySeconds, f)
	}
}

// Nodes renew less often than steady periods resume after a change of a workload.
func TestAWorkloadThatMakesAdmissionRefuseRenewalsIsNoticed(t *testing.T) {
	const (
		rules = `[{apiGroups: [coordination.k8s.io], apiVersions: [v1], operations: [UPDATE], resources: [leases]}]`
		scope = `namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube-node-lease}}`
		head  = `apiVersion: admissionregistration.k8s.io/v1, metadata: {name: a}, kind: Validating`
		spec  = `  cluster: {nodePools: [{name: node, count: 1}], controlPlane: {external: true}}
  steps:
  - {kubectl: create -f -, manifest: %q}
  - {at: %ds, kubectl: create -f -, manifest: "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: a}}"}
  - {at: 3m, wait: "true"}
`
		policy = `{` + head + `AdmissionPolicy, spec: {paramKind: {apiVersion: policy/v1, kind: PodDisruptionBudget}, matchConstraints: {resourceRules: ` +
			rules + `, ` + scope + `}, validations: [{expression: "false"}]}}` + "\n---\n" + `{` + head + `AdmissionPolicyBinding, spec: {policyName: a, ` +
			`validationActions: [Deny], paramRef: {name: a, namespace: default, parameterNotFoundAction: Allow}}}`
		webhook = `{` + head + `WebhookConfiguration, webhooks: [{name: a.example.com, admissionReviewVersions: [v1], sideEffects: None, ` +
			`clientConfig: {url: "https://a.invalid/"}, rules: ` + rules + `, ` + scope + `}]}`
	)
	for _, manifest := range []string{policy, webhook} {
		for _, at := range []int{60, 65} {
			var run *scenarios.Execution
			refuse := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				var review admissionv1.AdmissionReview
				err := json.NewDecoder(r.Body).Decode(&review)
				review.Response = &admissionv1.AdmissionResponse{UID: review.Request.UID, Allowed: run.Cluster().Store().Count(api.PodDisruptionBudgets) == 0}
				w.Header().Set("Content-Type", "application/json")
				if err := errors.Join(err, json.NewEncoder(w).Encode(review)); err != nil {
					t.Error(err)
				}
			})
			var o scenarios.Options
			if manifest == webhook {
				o.Webhooks = map[string]http.Handler{"a.example.com": refuse}
			}
			run, err := scenarios.Start(decode(t, fmt.Sprintf(spec, manifest, at)), o)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = run.Close() }) // There is no trace to fail.
			if !losesNode(t, run, 150*time.Second) {
				t.Errorf("the node stays ready although its renewals are refused from %d s on by %s", at, manifest)
			}
			if manifest == policy && run.Cluster().Skipping().Requests == 0 {
				t.Error("no heartbeat was left out")
			}
		}
	}
}

// In a hunt, most changes of objects do not end a steady period.
func TestALabelOrPermissionThatMakesAdmissionRefuseRenewalsIsNoticed(t *testing.T) {
	const (
		head = `apiVersion: admissionregistration.k8s.io/v1, metadata: {name: a}, kind: ValidatingAdmissionPolicy`
		spec = `  cluster: {nodePools: [{name: node, count: 1}], controlPlane: {external: true}}
  steps:
  - kubectl: create -f -
    manifest: |
      {` + head + `, spec: {validations: [{expression: "false"}], matchConditions: [%s], matchConstraints: {namespaceSelector: {matchLabels: {%s}},
        resourceRules: [{apiGroups: [coordination.k8s.io], apiVersions: [v1], operations: [UPDATE], resources: [leases]}]}}}
      ---
      {` + head + `Binding, spec: {policyName: a, validationActions: [Deny]}}
  - {at: 60s, %s}
  - {at: 3m, wait: "true"}
`
		mayEscalate = `{name: a, expression: "authorizer.group('rbac.authorization.k8s.io').resource('roles').check('escalate').allowed()"}`
		grant       = `kubectl: create -f -, manifest: "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: a}, ` +
			`roleRef: {kind: ClusterRole, name: cluster-admin}, subjects: [{kind: Group, name: 'system:nodes'}]}"`
	)
	for _, c := range []struct{ name, condition, labels, change string }{
		{"label", "", "a: b", "kubectl: label namespace kube-node-lease a=b"},
		{"permission", mayEscalate, "kubernetes.io/metadata.name: kube-node-lease", grant},
	} {
		t.Run(c.name, func(t *testing.T) {
			run, err := scenarios.Start(decode(t, fmt.Sprintf(spec, c.condition, c.labels, c.change)), scenarios.Options{Mode: sim.Hunt})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = run.Close() }) // There is no trace to fail.
			if losesNode(t, run, 59*time.Second) || !run.Simulation().Steady() {
				t.Fatal("the cluster is not steady before the change")
			}
			if !losesNode(t, run, 150*time.Second) {
				t.Error("the node stays ready although its renewals are refused")
			}
		})
	}
}

func TestConditionsOfAdmissionSeeEachRenewalUnlessTheyIgnoreTheObject(t *testing.T) {
	const (
		head   = `apiVersion: admissionregistration.k8s.io/v1, metadata: {name: a}, kind: `
		rules  = `[{apiGroups: [coordination.k8s.io], apiVersions: [v1], operations: [UPDATE], resources: [leases]}]`
		policy = `{` + head + `ValidatingAdmissionPolicy, spec: {matchConstraints: {resourceRules: ` + rules + `}, validations: [{expression: "false"}], ` +
			`matchConditions: [%s]}}` + "\n---\n{" + head + `ValidatingAdmissionPolicyBinding, spec: {policyName: a, validationActions: [Deny]}}`
		webhook = `{` + head + `MutatingWebhookConfiguration, webhooks: [{name: a.example.com, admissionReviewVersions: [v1], sideEffects: None, ` +
			`clientConfig: {url: "https://a.invalid/"}, rules: ` + rules + `, matchConditions: [%s]}]}`
		late     = `{name: late, expression: "timestamp(object.spec.renewTime).getHours() == 9"}`
		noLeases = `{name: no-leases, expression: "request.resource.resource != 'leases'"}`
	)
	for _, manifest := range []string{policy, webhook} {
		for _, conditions := range []string{late, noLeases, late + ", " + noLeases} {
			steps := fmt.Sprintf("  steps: [{kubectl: create -f -, manifest: %q}, {at: 3m, wait: 'true'}]\n", fmt.Sprintf(manifest, conditions))
			steady := runHeartbeats(t, steps, scenarios.Options{}).Store.SteadySeconds
			if skips := steady > 60; skips == (conditions == late) { // The boot has a period.
				t.Errorf("heartbeats were left out for %v s with %s", steady, steps)
			}
		}
	}
}

// losesNode runs until a time, and reports whether a node has been marked as not ready. Its kubelet reports it as ready again at once.
func losesNode(t *testing.T, run *scenarios.Execution, until time.Duration) (lost bool) {
	t.Helper()
	run.Cluster().Store().OnCommit(func(c cluster.Commit) {
		for _, change := range c.Changes {
			event, ok := change.New.(*corev1.Event)
			lost = lost || ok && event.Reason == "NodeNotReady"
		}
	})
	if err := run.RunUntil(t.Context(), scenarios.At(until)); err != nil {
		t.Fatal(err)
	}
	return lost
}

// With real latencies the two runs differ by the jitter of single heartbeats, so this compares means.
func TestFailuresAreNoticedAsLateWithoutHeartbeats(t *testing.T) {
	const (
		seeds = 8
		spec  = `  allHeartbeats: %t
  steps:
  - {name: crash, at: 100s, nodes: {crash: [node-0]}}
  - {name: noticed, wait: "!ready(get('Node', 'node-0'))"}
`
	)
	mean := func(all bool) (seconds float64) {
		for seed := range uint64(seeds) {
			timeline := runHeartbeats(t, fmt.Sprintf(spec, all), scenarios.Options{Seed: seed, Duration: 3 * time.Minute}).Timeline
			seconds += (*timeline[len(timeline)-1].Ended - 100) / seeds
		}
		return seconds
	}
	if all, fewer := mean(true), mean(false); math.Abs(all-fewer) > 2.5 || fewer < 40 {
		t.Errorf("a crash is noticed after %.1f s with all heartbeats, and after %.1f s without", all, fewer)
	}
}
