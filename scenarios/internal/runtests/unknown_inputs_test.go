package runtests_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
)

// threeChecks has one check for each reach of an input, besides that of requests.
const threeChecks = `  measure: [{metric: pod_startup, percentile: 99, max: 100s}]
  expect:
  - {name: deadline, eventually: "list('Pod', 'default').exists(p, ready(p))", within: 5m}
  - {name: state, finally: "list('Pod', 'default').size() > 0"}
`

const (
	ofRequests = "requests"
	ofTimes    = "deadline measure"
	ofAll      = "deadline state measure"
)

// wantUndecided checks which checks are not decided, and that each names what the user can supply.
func wantUndecided(t *testing.T, r *reports.Report, want, supply string) {
	t.Helper()
	var names []string
	for _, f := range r.Findings() {
		if f.Code != reports.CodeUnknownInput || !f.Undecided || !strings.Contains(f.Message, supply) {
			t.Errorf("found %s: %v", f.Code, f)
		}
		if f.Source == reports.SourceMeasure {
			f.Object = "measure"
		}
		names = append(names, f.Object)
	}
	if got := strings.Join(names, " "); got != want {
		t.Errorf("not decided are %q, want %q", got, want)
	}
}

func TestChecksThatDependOnUnknownInputsAreNotDecided(t *testing.T) {
	const (
		spec = small + `  assumeAddOns: true
  acceptInactive: [%s]
  steps:
  - kubectl: [apply -f -, expose deployment web --port=80 --type=LoadBalancer, rollout status deployment/web]
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {
        metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: web, %s}]}}}}
      ---
      %s
  - {name: users, at: 1m, requests: {url: 'http://web.default/', rate: 10, for: 5s}}
` + threeChecks + `  - {name: requests, finally: "requests('users').failed == 0"}
`
		autoscaler = "{apiVersion: autoscaling.k8s.io/v1, kind: VerticalPodAutoscaler, metadata: {name: v}, " +
			"spec: {updatePolicy: {updateMode: '%s'}}}"
		rules = "{apiVersion: kyverno.io/v1, kind: ClusterPolicy, metadata: {name: p}, spec: {rules: [{validate: {failureAction: %s}}]}}"
		hook  = `lifecycle: {postStart: {exec: {command: [sh, -c, "%s"]}}}`
	)
	mesh, policy := objectOfKind("networking.istio.io/v1", "VirtualService"), objectOfKind("kyverno.io/v1", "ClusterPolicy")
	for name, c := range map[string]struct{ accepted, container, object, want, supply string }{
		"mesh":                 {object: mesh, want: ofRequests, supply: "--accept-inactive VirtualService"},
		"accepted mesh":        {object: mesh, accepted: "virtualservices"},
		"policy":               {object: policy, want: "deadline state requests measure", supply: "--accept-inactive ClusterPolicy"},
		"accepted policy":      {object: policy, accepted: "ClusterPolicy"},
		"autoscaler":           {object: fmt.Sprintf(autoscaler, "Auto"), want: "deadline state requests measure", supply: "Vertical"},
		"autoscaler is off":    {object: fmt.Sprintf(autoscaler, "Off")},
		"policy that audits":   {object: fmt.Sprintf(rules, "Audit")},
		"policy that enforces": {object: fmt.Sprintf(rules, "Enforce"), want: "deadline state requests measure", supply: "Kyverno"},
		"accepted hook":        {container: fmt.Sprintf(hook, "/bin/hook"), accepted: "script-not-judged"},
		"backups":              {object: objectOfKind("velero.io/v1", "Schedule")},
		"plain hook":           {container: fmt.Sprintf(hook, "sleep 1")},
		"hook with a loop": {
			container: fmt.Sprintf(hook, "for i in $(seq 600); do sleep 1; done"),
			want:      "deadline requests measure", supply: "images.web.postStart.takes",
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := run(t, fmt.Sprintf(spec, c.accepted, c.container, c.object), scenarios.Options{Seed: 1, NoExperiments: true})
			wantUndecided(t, r, c.want, c.supply)
		})
	}
}

func TestOnlyTheUpdateOfARolloutDependsOnItsAnalysis(t *testing.T) {
	const spec = small + `  acceptInactive: [AnalysisTemplate, %s]
  steps:
  - kubectl: apply -f -
    manifest: |
      {apiVersion: argoproj.io/v1alpha1, kind: Rollout, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}},
        strategy: {canary: {steps: [{analysis: {templates: [{templateName: errors}]}}]}},
        template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: web}]}}}}
  - {at: 1m, kubectl: 'patch rollout web --type=merge -p ''{"spec":%s}'''}
` + threeChecks
	const update = `{"template":{"metadata":{"labels":{"v":"2"}}}}`
	for _, c := range []struct{ accepted, patch, want string }{
		{patch: `{"replicas":2}`}, {patch: update, want: ofAll}, {patch: update, accepted: "rollout-assumed"},
	} {
		r := run(t, fmt.Sprintf(spec, c.accepted, c.patch), scenarios.Options{Seed: 1, NoExperiments: true})
		wantUndecided(t, r, c.want, "--accept-inactive rollout-assumed")
	}
}

func TestWhatATwinLeavesOutCountsOnlyIfItWouldAct(t *testing.T) {
	const (
		policy = `{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: p}, spec: {
  matchConstraints: {resourceRules: [{apiGroups: ['*'], apiVersions: [v1], operations: [CREATE, DELETE], resources: [%s]}]},
  validations: [{expression: 'false'}]}}
---
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: b},
  spec: {policyName: p, validationActions: [%s]}}`
		budget = "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: b, namespace: default}, " +
			"spec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}}"
		scale = "scale deployment web --replicas=2"
		drain = "drain node-a"

		scaleGated = "scale deployment gated --replicas=2"
	)
	addOn := objectOfKind("kyverno.io/v1", "ClusterPolicy")
	gated := dumpedApp("gated", "readinessGates: [{conditionType: example.com/lb}], "+needing("10m"), "node-b")
	for name, c := range map[string]struct{ object, step, accepted, want, supply string }{
		"gate":                  {object: gated, step: scaleGated, want: ofTimes, supply: "twin-readiness-gates"},
		"accepted gate":         {object: gated, step: scaleGated, accepted: "twin-readiness-gates"},
		"gate of another":       {object: gated, step: scale},
		"policy":                {object: fmt.Sprintf(policy, "pods", "Deny"), step: scale, want: ofAll, supply: "AdmissionPolicy"},
		"policy that warns":     {object: fmt.Sprintf(policy, "pods", "Warn"), step: scale},
		"policy for other kind": {object: fmt.Sprintf(policy, "services", "Deny"), step: scale},
		"add-on":                {object: addOn, step: scale, want: ofAll, supply: "ClusterPolicy"},
		"accepted add-on":       {object: addOn, step: scale, accepted: "ClusterPolicy"},
		"policy for others":     {object: fmt.Sprintf(policy, "deployments", "Deny"), step: scale},
		"policy for deletions": {
			object: fmt.Sprintf(policy, "deployments", "Deny") + "\n---\n" + gated, step: "[delete deployment gated, " + scale + "]",
			want: ofAll, supply: "ValidatingAdmissionPolicy",
		},
		"no budgets": {step: drain, want: ofAll, supply: "twin-without-budgets"},
		"budgets":    {object: budget, step: drain},
	} {
		t.Run(name, func(t *testing.T) {
			rest := fmt.Sprintf("  acceptInactive: [%s]\n  steps: [{kubectl: %s}]\n", c.accepted, c.step) + threeChecks
			s := onDump(t, "", rest, twoNodesAnd(dumpedApp("web", needing("10m"), "node-a"), c.object)...)
			wantUndecided(t, runScenario(t, s, scenarios.Options{Seed: 1, NoExperiments: true}), c.want, c.supply)
		})
	}
}

func TestADelayMattersOnlyToChecksThatItCanBreak(t *testing.T) {
	const spec = small + `  steps:
  - name: up
    kubectl: [apply -f -, create deployment other --image=other, rollout status deployment/web]
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, selector: {matchLabels: {app: web}}, template: {
        metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: web, lifecycle: {%s: {exec: {command: [/bin/hook]}}}}]}}}}
  - {name: down, after: up+40s, kubectl: scale deployment web --replicas=1}
  - {name: gone, wait: "list('Pod', 'default', 'app=web').size() == 1", within: 20s}
  - {name: status, kubectl: rollout status deployment/web --timeout=20s}
  measure: [{metric: convergence_seconds, fault: down, max: %s}]
  expect:
  - {name: soon, eventually: "list('Pod', 'default', 'app=web').size() == 1", after: down, within: 20s}
  - {name: late, eventually: "list('Pod', 'default', 'app=web').size() == 1", after: down, within: 1m}
  - {name: always, always: "get('Deployment', 'default/web').status.readyReplicas > 0", from: up}
  - {name: other, eventually: "ready(get('Deployment', 'default/other'))", after: up, within: 20s}
`
	for _, c := range []struct{ hook, most, want string }{
		{hook: "preStop", most: "20s", want: "gone status soon measure"},
		{hook: "preStop", most: "1m", want: "gone status soon"},
		{hook: "postStart", most: "1m", want: "gone status soon late always measure"},
	} {
		r := run(t, fmt.Sprintf(spec, c.hook, c.most), scenarios.Options{Seed: 1, NoExperiments: true})
		wantUndecided(t, r, c.want, "images.web."+c.hook+".takes")
		if _, noted := noteOf(r, reports.CodeUnknownTime); !noted {
			t.Errorf("%+v: no note for baselines", c)
		}
	}
}

func TestAnExpressionDecidesNothingByAHash(t *testing.T) {
	const (
		rest = `  expect:
  - {name: value, never: "get('ConfigMap', 'default/c').data['mode'] == 'debug'"}
  - {name: key, always: "'mode' in get('ConfigMap', 'default/c').data"}
`
		hashed = "{apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: default}, data: {mode: hash-0123456789abcdef}}"
	)
	r := runScenario(t, onDump(t, "", rest, twoNodesAnd(hashed)...), scenarios.Options{Seed: 1, NoExperiments: true})
	wantUndecided(t, r, "value", "a dump from kubectl")
}

func TestAStartMayDependOnAnUnknownNetworkPolicy(t *testing.T) {
	r := run(t, `  cluster: {applications: [{image: web, calls: [{url: 'http://db/', madeBy: [start]}], onFailedStart: wait}]}
  assumeAddOns: true
  steps:
  - kubectl: [apply -f -, create deployment db --image=db --port=80, expose deployment db --port=80, create deployment web --image=web]
    manifest: '`+objectOfKind("cilium.io/v2", "CiliumNetworkPolicy")+`'
  expect: [{name: starts, eventually: "ready(get('Deployment', 'default/web'))"}]
`, scenarios.Options{Seed: 1, NoExperiments: true})
	wantUndecided(t, r, "starts", "--accept-inactive CiliumNetworkPolicy")
}

func TestTheModificationOfAVolumeIsNotDecided(t *testing.T) {
	r := run(t, small+`  steps:
  - kubectl: [apply -f -, wait --for=condition=Ready pod/p]
    manifest: |
      {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: c},
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
      ---
      {apiVersion: v1, kind: Pod, metadata: {name: p},
        spec: {containers: [{name: c, image: c}], volumes: [{name: v, persistentVolumeClaim: {claimName: c}}]}}
  - kubectl: 'patch pvc c -p ''{"spec": {"volumeAttributesClassName": "missing"}}'''
`, scenarios.Options{Seed: 1, NoExperiments: true})
	wantUndecided(t, r, "the run", "--accept-inactive VolumeAttributesClass")
}
