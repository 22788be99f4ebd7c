package runtests_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
)

// application is a scenario that begins with the Deployment web and its Service.
type application struct {
	// These have further fields of the Deployment's spec, its pods, its container and the Service, each with a comma in front.
	spec, pod, container, service string
	cluster                       string
	objects, steps                []string
	expect                        string
}

const (
	probe    = ", readinessProbe: {httpGet: {port: 8080}, periodSeconds: 2}"
	preStop  = ", lifecycle: {preStop: {sleep: {seconds: 5}}}"
	users    = "{name: users, after: ready+30s, requests: {url: 'http://web.default/', rate: 10, for: 50s, timeout: 1m}}"
	harmless = "{name: harmless, after: ready+35s, kubectl: label deployment web team=a}"
	restart  = "{name: restart, kubectl: rollout restart deployment/web}"
	noneLost = `finally: "requests('users').failed == 0"`
	allReady = `always: "get('Deployment', 'default/web').status.readyReplicas >= 3", from: ready`
)

func servers(name, spec, pod, container string) string {
	return fmt.Sprintf("{apiVersion: apps/v1, kind: Deployment, metadata: {name: %[1]s}, spec: {replicas: 3%[2]s, "+
		"selector: {matchLabels: {app: %[1]s}}, template: {metadata: {labels: {app: %[1]s, v: one}}, spec: {containers: "+
		"[{name: app, image: '%[1]s:1', ports: [{containerPort: 8080}]%[4]s}]%[3]s}}}}", name, spec, pod, container)
}

func service(name, more string) string {
	return fmt.Sprintf("{apiVersion: v1, kind: Service, metadata: {name: %[1]s}, spec: {type: LoadBalancer, "+
		"selector: {app: %[1]s, v: one}, ports: [{port: 80, targetPort: 8080}]%[2]s}}", name, more)
}

func applyingText(name string, manifests ...string) string {
	return fmt.Sprintf("{name: %s, kubectl: apply -f -, manifest: %q}", name, strings.Join(manifests, "\n---\n"))
}

func (a application) scenario(t *testing.T) *scenarios.Scenario {
	t.Helper()
	manifests := append([]string{servers("web", a.spec, a.pod, a.container), service("web", a.service)}, a.objects...)
	steps := append([]string{applyingText("up", manifests...), "{name: ready, kubectl: rollout status deployment/web}"}, a.steps...)
	text := fmt.Sprintf("apiVersion: fauxkube.dev/v1alpha1\nkind: Scenario\nmetadata: {name: test}\n"+
		"spec: {cluster: {%s}, steps: [%s], expect: [{name: e, %s}]}", a.cluster, strings.Join(steps, ",\n "), a.expect)
	all, err := scenarios.Decode("test.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return all[0]
}

func (a application) fail(t *testing.T, o scenarios.Options) *reports.Report {
	t.Helper()
	o.Seed, o.Trail = max(o.Seed, 1), true
	report, err := scenarios.Run(t.Context(), a.scenario(t), o)
	if err != nil || report.Held() {
		t.Fatalf("the run has not failed: %v", err)
	}
	if report, err = reports.Parse(report.JSON()); err != nil { // Causes must survive a file.
		t.Fatal(err)
	}
	return report
}

// printed returns the basis of a run's first cause, followed by the lines that a user sees of it.
func printed(r *reports.Report) string {
	cause := wording.SheetCause(r, r.Lead())
	lines := append([]string{fmt.Sprint(r.Lead().Cause.Basis, ": ", cause.Text)}, cause.Chain...)
	for _, fact := range cause.Facts {
		lines = append(lines, fact.Label+": "+fact.Text)
	}
	return strings.Join(lines, "\n")
}

// explained is a failure with a pattern that its cause must match, and one that it must not.
type explained struct {
	application
	says, lacks string
}

func checkCauses(t *testing.T, all map[string]explained) {
	t.Parallel()
	for name, c := range all {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, lacks := printed(c.fail(t, scenarios.Options{})), strings.TrimSuffix("harmless|"+c.lacks, "|")
			if !regexp.MustCompile("(?s)"+c.says).MatchString(got) || regexp.MustCompile(lacks).MatchString(got) {
				t.Errorf("got\n%s\nwant %s, and not %s", got, c.says, lacks)
			}
		})
	}
}

func TestExperimentsFindTheStep(t *testing.T) {
	const (
		ingress = "{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web}, spec: {ingressClassName: nginx, " +
			"rules: [{host: " +
			"a.example.com, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}}"
		binding = "{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: ci}, " +
			"roleRef: {kind: ClusterRole, name: edit}, subjects: [{kind: User, name: ci}]}"
		tighten = "{name: tighten, kubectl: annotate ingress web nginx.ingress.kubernetes.io/proxy-read-timeout=1}"
		harden  = "{name: harden, kubectl: label namespace default pod-security.kubernetes.io/enforce=restricted}"
	)
	release := applyingText("release", servers("web", "", "", probe+preStop), service("web", ""))
	checkCauses(t, map[string]explained{
		"a time-out, not the image": {application{
			cluster: "ingress: {}, applications: [{image: web, serviceTime: 2s}]", objects: []string{ingress},
			steps: []string{strings.Replace(users, "web.default", "a.example.com", 1), harmless, tighten}, expect: noneLost,
		}, `^experiment: step “tighten” set \S+read-timeout of ingress default/web to 1\n`, "image"},
		"a selector, not the pull": {application{
			container: probe + preStop, expect: noneLost,
			steps: []string{users, harmless, strings.NewReplacer("v: one", "v: two", "web:1", "web:2").Replace(release)},
		}, `^experiment: step “release” changed [^\n]*selector.v of service default/web from one to two`, "image|pull"},
		"a neighbour, not the traffic": {application{
			cluster:   "images: {crunch: {usage: {cpu: 4}}}, applications: [{image: web, cpuTime: 20ms}]",
			container: ", resources: {requests: {cpu: 10m}}", expect: `finally: "requests('users').p99 < duration('300ms')"`,
			steps: []string{users, harmless, applyingText("batch", servers("crunch", "", "", ", resources: {requests: {cpu: 3}}"))},
		}, `^experiment: step “batch” created deployment default/crunch`, "step “users”"},
		"a refused command": {application{
			objects: []string{binding}, expect: allReady,
			steps: []string{"{name: audit, kubectl: delete rolebinding ci}", harmless,
				"{kubectl: scale deployment web --replicas=4 --as ci}"},
		}, `^experiment: step “audit” deleted rolebinding default/ci\n`, ""},
		"two that are needed together": {application{
			steps:  []string{harden, harmless, "{name: kill, kubectl: delete pods --all}"},
			expect: `eventually: "ready(get('Deployment', 'default/web'))", after: kill+5s, within: 1m`,
		}, `^experiment: step “harden” set [^\n]*; step “kill” triggered the failure\n.*PodSecurity`, ""},
		"two of which each is enough": {application{
			steps: []string{users, harmless, "{name: a, kubectl: scale deployment web --replicas=0}",
				"{name: b, kubectl: delete service web}"},
			expect: noneLost,
		}, `confirmed: the failure is gone without step “a” and without step “b” together`, ""},
	})
}

func TestExperimentsFindTheField(t *testing.T) {
	const (
		cronJob = "{apiVersion: batch/v1, kind: CronJob, metadata: {name: report}, spec: {schedule: '2 * * * *', " +
			"startingDeadlineSeconds: 20, " +
			"jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a}]}}}}}}"
		webhook = "{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, metadata: {name: inject}, webhooks: " +
			"[{name: inject.example.com, failurePolicy: Ignore, sideEffects: None, admissionReviewVersions: [v1], " +
			"objectSelector: {matchLabels: {app: cart}}, clientConfig: {service: {name: web, namespace: default, port: 80}}, " +
			"rules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}]}"
		noManager = "{name: cm, at: 80s, chaos: {kind: ControlPlaneChaos, " +
			"spec: {action: kill, component: controller-manager, mode: all, duration: 80s}}}"
		down = "{name: down, chaos: {kind: PodChaos, spec: {action: pod-failure, mode: all, " +
			"selector: {namespaces: [default]}, duration: 1m}}}"
	)
	checkCauses(t, map[string]explained{
		"the grace period, not the hook": {application{
			cluster: "applications: [{image: web, serviceTime: 20s}]", pod: ", terminationGracePeriodSeconds: 10",
			container: probe + preStop,
			steps:     []string{users, harmless, restart}, expect: noneLost,
		}, `^experiment: deployment default/web has terminationGracePeriodSeconds: 10; ` +
			`step “restart” triggered the failure\n.*\ntry: set termin`,
			"preStop"},
		"a patch of the drill": {application{
			cluster: "applications: [{image: web, readyAfter: 15s}]", container: preStop, steps: []string{users, harmless, restart},
			expect: noneLost,
		}, `has no readinessProbe; step “restart”.*\ntry: [^\n]*add a readinessProbe[^\n]*no request was lost instead of \d+, ` +
			`and the run held`, ""},
		"the zone, before the limit": {application{
			cluster:   "applications: [{image: web, cpuTime: 80ms, concurrency: 8, queue: 20}]",
			container: ", resources: {limits: {cpu: 500m}}", service: ", trafficDistribution: PreferSameZone",
			objects: []string{servers("client", "", ", nodeSelector: {topology.kubernetes.io/zone: a}", "")},
			steps:   []string{strings.Replace(users, "rate", "from: app=client, rate", 1)}, expect: noneLost,
		}, `^experiment: service default/web has trafficDistribution: PreferSameZone`, ""},
		"a missed schedule": {application{
			objects: []string{cronJob}, steps: []string{harmless, noManager},
			expect: `eventually: "has(get('CronJob', 'default/report').status.lastSuccessfulTime)", within: 6m`,
		}, `^experiment: cronjob default/report has startingDeadlineSeconds: 20; step “cm” triggered the failure`, ""},
		"a webhook that was away": {application{
			cluster: "webhooks: [{name: inject.example.com, patch: [{op: add, path: /spec/containers/-, value: {name: proxy, " +
				"image: proxy}}]}]",
			objects: []string{webhook}, steps: []string{down, harmless, applyingText("cart", servers("cart", "", "", ""))},
			expect: `always: "list('Pod', 'default', 'app=cart').all(p, p.spec.containers.size() == 2)"`,
		}, `^experiment: [^\n]*failurePolicy: Ignore; step “down” triggered the failure.*\ntry: [^\n]*to its default, Fail`,
			"without step “cart”"},
		"a setting": {application{
			cluster: "controllerManager: {extraArgs: {node-monitor-grace-period: 5m, kube-api-qps: 30}}",
			steps:   []string{harmless, "{name: crash, nodes: {crash: [node-0]}}"},
			expect:  `eventually: "!ready(get('Node', 'node-0'))", after: crash, within: 90s`,
		}, `^experiment: the scenario has controllerManager.extraArgs.node-monitor-grace-period: 5m\n`, "qps"},
	})
}

func TestExperimentsDoNotGuess(t *testing.T) {
	const longFault = "{name: harmless, chaos: {kind: StressChaos, spec: {mode: one, selector: {namespaces: [default]}, " +
		"stressors: {cpu: {workers: 1}}, duration: 6m}}}"
	checkCauses(t, map[string]explained{
		"nothing helps": {application{
			steps: []string{restart}, expect: `finally: "has(get('Deployment', 'default/web').spec.paused)"`,
		}, `cause: not established after \d+ experiments.*ruled out: the failure remains without step “restart”`, "confirmed|try"},
		"a step that only makes the run longer": {application{
			cluster: "images: {web: {runFor: 5m, usage: {cpu: 10m}}}", steps: []string{longFault}, expect: allReady,
		}, `exited`, ""},
		"free text stays hidden": {application{
			spec: ", strategy: {type: Recreate}", container: ", env: [{name: PASSWORD, value: swordfish}]", expect: allReady,
			steps: []string{applyingText("rotate", servers("web", ", strategy: {type: Recreate}", "", ", args: [--token=marlin]"))},
		}, `Recreate.; step “rotate” triggered the failure`, "swordfish|marlin"},
	})
}

// One request in five seconds only rarely meets a pod that has just stopped.
func TestARaceIsNamedWithItsShareOfSeeds(t *testing.T) {
	t.Parallel()
	a := application{container: probe, steps: []string{strings.Replace(users, "rate: 10", "rate: 0.2", 1), restart}, expect: noneLost}
	for seed := range uint64(50) {
		report, err := scenarios.Run(t.Context(), a.scenario(t), scenarios.Options{Seed: seed, Trail: true})
		if err != nil {
			t.Fatal(err)
		}
		if report.Held() {
			continue
		}
		if got := printed(report); !regexp.MustCompile(`race: a small delay .* with [1-7] of the 8 seeds`).MatchString(got) {
			t.Error(got)
		}
		return
	}
	t.Error("no seed has lost a request")
}

func TestTwoMistakesOfOneStepAreTwoCauses(t *testing.T) {
	t.Parallel()
	report := application{
		cluster: "images: {bad: {pullError: not found}}", objects: []string{servers("cart", "", "", "")},
		steps:  []string{"{name: x, kubectl: [scale deployment cart --replicas=1, set image deployment/web app=bad]}"},
		expect: `finally: "get('Deployment', 'default/cart').spec.replicas == 3"`,
	}.fail(t, scenarios.Options{})
	if all := wording.SheetFindings(report, report.Findings()); len(all) != 2 || !strings.Contains(all[1].Text, "bad") {
		t.Errorf("got %+v", all)
	}
}

var recreated = application{spec: ", strategy: {type: Recreate}", steps: []string{harmless, restart}, expect: allReady}

func TestExperimentsRepeatWithAnyNumberOfProcessors(t *testing.T) {
	causeWith := func(processors int) []byte {
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(processors))
		data, err := json.Marshal(recreated.fail(t, scenarios.Options{}).Lead().Cause)
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	if one, many := causeWith(1), causeWith(8); !bytes.Equal(one, many) || !bytes.Contains(one, []byte(`"basis":"experiment"`)) {
		t.Errorf("with one processor:\n%s\nwith eight:\n%s", one, many)
	}
}

func TestWithoutExperimentsATrailIsOnlySeen(t *testing.T) {
	t.Parallel()
	calls := 0
	for _, o := range []scenarios.Options{{NoExperiments: true}, {StepEnded: func(string) { calls++ }}} {
		if got := printed(recreated.fail(t, o)); !strings.HasPrefix(got, "seen: \ncause: not established\nrecorded: step “restart”") {
			t.Error(got)
		}
	}
	if calls != 4 {
		t.Errorf("four steps have called back %d times", calls)
	}
}

func TestExperimentsWriteNoFile(t *testing.T) {
	t.Parallel()
	a, backup := recreated, filepath.Join(t.TempDir(), "backup.db")
	a.steps = []string{fmt.Sprintf("{name: save, etcd: {snapshotSave: %q}}", backup), restart}
	s := a.scenario(t)
	s.Folders = []string{filepath.Dir(backup)}
	run, err := scenarios.Start(s, scenarios.Options{Trail: true})
	if err != nil {
		t.Fatal(err)
	}
	report, err := run.Finish(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(backup); err != nil {
		t.Fatal(err)
	}
	run.TraceCauses(t.Context(), report)
	if _, err := os.Stat(backup); err == nil || report.Lead().Cause.Basis != reports.ByExperiment {
		t.Errorf("the file was written again, or there was no experiment:\n%s", printed(report))
	}
}

func TestSeedsShareTheirExperiments(t *testing.T) {
	t.Parallel()
	var shared scenarios.SharedCauses
	for _, seed := range []uint64{4, 5} {
		report := recreated.fail(t, scenarios.Options{Seed: seed, NoExperiments: true})
		shared.Decide(t.Context(), recreated.scenario(t), scenarios.Options{Seed: seed}, report)
		if c := report.Lead().Cause; c.Basis != reports.ByExperiment || c.Evidence.Seed != 4 {
			t.Errorf("seed %d has experiments of seed %d:\n%s", seed, c.Evidence.Seed, printed(report))
		}
	}
}

func TestExperimentsTellOriginsFromOccasions(t *testing.T) {
	const (
		recreate = ", strategy: {type: Recreate}"
		rolled   = `eventually: "ready(get('Deployment', 'default/web'))", after: release+5s, within: 1m`
	)
	scale := func(name, after string, replicas int) string {
		return fmt.Sprintf("{name: %s, after: %s, kubectl: scale deployment web --replicas=%d}", name, after, replicas)
	}
	sick := strings.Replace(servers("web", "", "", probe), "web:1", "web:2", 1)
	checkCauses(t, map[string]explained{
		"a field that only starts a roll-out": {application{
			spec: recreate, steps: []string{applyingText("release", servers("web", recreate, "", ", workingDir: /app"))}, expect: allReady,
		}, `^experiment: deployment default/web has strategy: .type: Recreate.; step “release” triggered the failure`, "remove workingDir"},
		"a sleep that would outlast the outage": {application{
			container: probe + preStop, steps: []string{users, scale("zero", "users+5s", 0), scale("back", "zero+10s", 3)},
			expect: noneLost,
		}, `^experiment: step “zero” set replicas of deployment default/web to 0\n`, "preStop"},
		"a field beside the strategy": {application{
			steps: []string{applyingText("release", servers("web", recreate, "", ", workingDir: /app"))}, expect: allReady,
		}, `^experiment: step “release” added strategy`, "remove workingDir"},
		"deleted pods, not their usual start": {application{
			cluster: "applications: [{image: web, readyAfter: 8s}]", container: probe + preStop, expect: noneLost,
			steps: []string{users, "{name: kill, after: users+5s, kubectl: delete pods --all}"},
		}, `^experiment: step “kill” `, "readyAfter"},
		"a second violation": {application{
			steps: []string{scale("a", "ready+5s", 2), scale("b", "a+1m", 1)}, expect: allReady,
		}, `^experiment: step “a” set replicas`, ""},
		"a new probe is no mistake": {application{
			cluster: "images: {'web:2': {failProbes: [readiness]}}", steps: []string{applyingText("release", sick)}, expect: rolled,
		}, `step “release” changed image`, "try:"},
		"a new limit is raised": {application{
			cluster: "images: {web: {usage: {memory: 100Mi}}}", expect: rolled,
			steps: []string{applyingText("release", servers("web", "", "", ", resources: {limits: {memory: 64Mi}}"))},
		}, `^experiment: step “release” added resources.limits.memory: 64Mi.*\ntry: set [^\n]* to 128Mi`, "try: remove"},
	})
}
