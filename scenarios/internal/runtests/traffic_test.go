package runtests_test

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// served is a scenario in which a client pod sends requests to the pod of an application, which may call the Service db.
type served struct {
	name string
	// The fields of the application, of its container, and of the requests.
	application, container, requests string
	// steps follow after 10 s of requests.
	steps []string
	// want must hold in the end. R stands for the requests, L for those since the step later, and C for the container's status.
	want string
}

func (s served) spec() string {
	text := fmt.Sprintf(`
  acceptUnready: [deployment/default/web]
  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: n, count: 1, capacity: {cpu: "4", memory: 2Gi}, taints: [{key: web, effect: NoSchedule}]}, {name: other, count: 1}]
    applications: [{pods: app=web, %s}]
  steps:
  - name: up
    kubectl: [apply -f -, expose deployment web --port=80, create deployment client --image=client, create deployment db --image=db, expose deployment db --port=80]
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}},
        spec: {nodeSelector: {pool: "n"}, tolerations: [{key: web}], volumes: [{name: data, emptyDir: {}}],
          containers: [{name: web, image: web, volumeMounts: [{name: data, mountPath: /data}], %s}]}}}}
  - {name: ready, wait: "list('Deployment', 'default').all(d, ready(d))"}
  - {name: ask, after: ready+5s, requests: {from: app=client, url: "http://web/", %s}}
  - {name: busy, after: ask+10s, wait: "true"}
`, s.application, s.container, s.requests)
	for _, step := range s.steps {
		text += "  - {" + step + "}\n"
	}
	short := strings.NewReplacer("R.", "requests('ask').", "L.", "requests('ask', 'later').", "C.", "list('Pod', 'default', 'app=web')[0].status.containerStatuses[0].")
	return text + fmt.Sprintf("  expect: [{finally: %q}]\n", short.Replace(cmp.Or(s.want, "R.failed == 0")))
}

func (s served) run(t *testing.T, seed uint64) *reports.Report {
	t.Helper()
	r := run(t, s.spec(), scenarios.Options{Seed: seed})
	if !r.Held() {
		t.Errorf("%v\n%+v\n%+v", r.Findings(), r.Traffic, r.Applications)
	}
	return r
}

func runAll(t *testing.T, all []served) {
	for _, s := range all {
		t.Run(s.name, func(t *testing.T) { s.run(t, 1) })
	}
}

func between(what string, low, high any) string {
	if _, isTime := low.(string); isTime {
		return fmt.Sprintf("%s >= duration('%s') && %[1]s <= duration('%[3]s')", what, low, high)
	}
	return fmt.Sprintf("%s >= %v && %[1]s <= %[3]v", what, low, high)
}

func chaosOnWeb(kind, fields string) []string {
	return []string{"name: later, chaos: {kind: " + kind + ", spec: {mode: one, duration: 20s, selector: {labelSelectors: {app: web}}, " + fields + "}}"}
}

func TestApplicationsUseTheirContainers(t *testing.T) {
	const steady, oom = "every: 100ms, for: 20s", "C.lastState.terminated.reason == 'OOMKilled'"
	runAll(t, []served{
		{"a request within the quota is not throttled", "cpuTime: 40ms", "resources: {limits: {cpu: 500m}}", "every: 1s, for: 20s", nil, between("R.p99", "40ms", "45ms")},
		{"a longer one waits for further periods", "cpuTime: 40ms", "resources: {limits: {cpu: 100m}}", "every: 1s, for: 20s", nil, between("R.p50", "200ms", "420ms")},
		{"the limit bounds the throughput", "cpuTime: 10ms", "resources: {limits: {cpu: 500m}}", "users: 10, think: 1ms, for: 20s", nil, between("R.sent", 980, 1020)},
		{"so do the node's cores", "cpuTime: 100ms", "", "users: 10, think: 1ms, for: 20s", nil, between("R.sent", 780, 815)},
		{"a full queue rejects", "serviceTime: 200ms, concurrency: 1, queue: 2", "", steady, nil, between("R.causes['HTTP 503']", 95, 100)},
		{"waiting requests fill the memory", "serviceTime: 1s, concurrency: 1, memory: 1Mi", "resources: {limits: {memory: 100Mi}}", steady, nil, oom + " && R.moments['crashed'] > 40"},
		{"answered ones don't", "serviceTime: 1s, memory: 1Mi", "resources: {limits: {memory: 100Mi}}", steady, nil, "C.restartCount == 0"},
		{"a leak does", "leak: 1Mi", "resources: {limits: {memory: 150Mi}}", steady, nil, oom},
		{"a leak without a limit exhausts the node", "leak: 15Mi", "", steady, nil, "R.failed > 0"},
		{"overload fails HTTP probes", "serviceTime: 200ms, concurrency: 1", "livenessProbe: {httpGet: {port: 80}, periodSeconds: 2}", steady, nil, "C.restartCount > 0"},
		{"so does a lack of CPU time", "cpuTime: 50ms", "resources: {limits: {cpu: 50m}}, livenessProbe: {httpGet: {port: 80}, periodSeconds: 2}", "users: 100, for: 20s, timeout: 1m", nil, "C.restartCount > 0 && R.failed > 0"},
		{"but not TCP probes", "serviceTime: 200ms, concurrency: 1", "livenessProbe: {tcpSocket: {port: 80}, periodSeconds: 2}", steady, nil, "C.restartCount == 0"},
		{"a short wait fails none", "serviceTime: 100ms, concurrency: 1", "livenessProbe: {httpGet: {port: 80}, periodSeconds: 2}", "users: 3, think: 1ms, for: 20s", nil, "C.restartCount == 0"},
		{"without a probe, requests come too early", "readyAfter: 15s", "", steady, nil, between("R.moments['starting']", 50, 100)},
		{"stress takes CPU time", "cpuTime: 20ms", "resources: {limits: {cpu: 1}}", steady, chaosOnWeb("StressChaos", "stressors: {cpu: {workers: 8}}"), "L.p50 > duration('100ms')"},
		{"slow files", "files: {/data/a/log: [write, fsync], /etc/x: [read]}", "", steady, chaosOnWeb("IOChaos", "action: latency, volumePath: /data, delay: 50ms"), between("L.p50", "100ms", "105ms")},
		{"failing files", "files: {/data/a/log: [write, fsync]}", "", steady, chaosOnWeb("IOChaos", "action: fault, volumePath: /data, path: '/data/**/*', methods: [WRITE], errno: 13, percent: 50"), between("L.causes['HTTP 500']", 35, 65)},
	})
}

func TestTerminationAndConnections(t *testing.T) {
	const steady, kept, hook = "every: 20ms, for: 30s", "every: 20ms, for: 30s, keepAlive: 1h", "lifecycle: {preStop: {sleep: {seconds: 3}}}"
	restart := []string{"kubectl: rollout restart deployment/web"}
	deselect := []string{`name: cut, kubectl: "patch service web -p '{\"spec\":{\"selector\":{\"app\":\"db\"}}}'"`, "name: later, after: cut+7s, wait: 'true'"}
	runAll(t, []served{
		{"draining finishes requests", "serviceTime: 3900ms", hook, kept, restart, ""},
		{"a delay replaces the hook", "serviceTime: 1s, shutdownDelay: 3s", "", steady, restart, ""},
		{"without either, new connections are refused", "serviceTime: 1s", "", "every: 2ms, for: 15s, timeout: 1m", restart, "R.moments['terminating'] > 0"},
		{"the hook protects a program that exits at once", "serviceTime: 1s, onSigterm: exit", hook, steady, restart, ""},
		{"but not its kept connections", "serviceTime: 1s, onSigterm: exit", hook, kept, restart, between("R.moments['interrupted']", 45, 51)},
		{"SIGKILL resets them too", "serviceTime: 1s, onSigterm: ignore", "", "every: 20ms, for: 1m, keepAlive: 1h", restart, between("R.causes['connection reset by peer']", 45, 51)},
		{"connections outlive their endpoint", "serviceTime: 10ms", "", kept, deselect, "L.p50 > duration('10ms')"},
		{"until their lifetime ends", "serviceTime: 10ms", "", steady + ", keepAlive: 5s", deselect, "L.p99 < duration('10ms')"},
		{"a dead node resets nothing", "serviceTime: 10ms", "", kept, []string{"name: later, chaos: {kind: NodeChaos, spec: {action: crash, mode: one, duration: 30s, selector: {labelSelectors: {app: web}}}}"}, "L.causes['timed out'] == L.sent && L.moments['unreachable'] == L.sent"},
	})
}

func TestCallsAndArrivals(t *testing.T) {
	const steady = "every: 10ms, for: 10s, keepAlive: 1m"
	runAll(t, []served{
		{"a call", "calls: [{url: 'http://db/'}]", "", steady, nil, ""},
		{"a failed call fails the request", "calls: [{url: 'http://typo/', probability: 0.2}]", "", steady, nil, between("R.causes['HTTP 502']", 160, 240) + " && R.moments['resolving'] == R.failed"},
		{"unless it is optional", "calls: [{url: 'http://db:81/', timeout: 100ms, retries: 2, optional: true}]", "", steady, nil, "R.failed == 0 && " + between("R.p50", "298ms", "305ms")},
		{"retries hide errors", "errorRate: 0.5", "", steady + ", retries: 2", nil, between("R.failed", 90, 160) + " && " + between("R.retries", 670, 830)},
		{"users wait for answers", "serviceTime: 500ms", "", "users: 20, think: 500ms, for: 50s", nil, between("R.sent", 950, 1060)},
		{"rates repeat", "", "", "rate: {0s: 0, 10s: 200}, period: 20s, for: 1m, keepAlive: 1m", nil, between("R.sent", 5750, 6250)},
		{"bursts", "", "", "rate: 10, bursts: {factor: 11, for: 1s, every: 2s}, for: 200s, keepAlive: 1m", nil, between("R.sent", 10400, 13600)},
	})
}

func TestAggregationHidesNoTrouble(t *testing.T) {
	const many, most = "rate: 2000, for: 5m, keepAlive: 1m", "R.aggregated > 300000 && "
	runAll(t, []served{
		{"errors are estimated", "errorRate: 0.1", "", many, nil, most + between("R.sent", 598000, 602000) + " && " + between("R.failed", 55000, 65000)},
		{"skipped requests leak", "leak: 1Ki", "resources: {limits: {memory: 550Mi}}", many, nil, most + "C.restartCount == 1"},
		{"and use CPU time", "cpuTime: 500us", "resources: {requests: {cpu: 300m}}", "rate: 2000, for: 12m, keepAlive: 10s", []string{"kubectl: autoscale deployment web --cpu=100% --max=9"}, most + "get('Deployment', 'default/web').spec.replicas == 4"},
		{"a fault meets requests in progress", "serviceTime: 50ms", "", many, []string{"after: ask+4m, chaos: {kind: PodChaos, spec: {action: container-kill, containerNames: [web], mode: one, selector: {labelSelectors: {app: web}}}}"}, most + between("R.causes['connection reset by peer']", 70, 130)},
		{"rare errors are not", "errorRate: 0.0001", "", "rate: 2000, for: 90s, keepAlive: 1m", nil, "R.aggregated == 0"},
		{"nor rare time-outs", "serviceTime: {values: [{value: 1ms, weight: 400000}, {value: 9s}]}", "", "rate: 2000, for: 70s, keepAlive: 1m", nil, "R.aggregated == 0"},
		{"an autoscaler sees peaks of memory", "serviceTime: 100ms, memory: 5Mi", "resources: {requests: {memory: 700Mi}}",
			"rate: 1000, for: 12m, keepAlive: 10s", []string{
				"kubectl: autoscale deployment web --memory=50% --max=9",
				`after: ask+11m, within: 1s, wait: "get('Deployment', 'default/web').spec.replicas == 2 && ` +
					`!events().exists(e, e.message.contains('New size: 1'))"`,
			}, "R.aggregated == 0 && R.failed == 0"},
		{"and keep their connections", "serviceTime: 100ms, errorRate: 0.5", "", "rate: 500, for: 15m, keepAlive: 24h",
			[]string{ // After a minute, the client hardly needs further connections.
				`after: ask+1m, kubectl: [delete service web, expose deployment db --name=web --port=80]`,
				`name: later, after: ask+12m, wait: "true"`,
			}, "R.aggregated > 200000 && L.successRate < 0.55"},
		{"nor requests that a metric counts", "", "", "rate: 2000, for: 90s, keepAlive: 1m", nil, "R.aggregated == 0 && metric('coredns_dns_requests_total') > 0.0"},
		{"nothing is estimated near the capacity", "serviceTime: 450us, concurrency: 1", "", "rate: 2000, for: 90s, keepAlive: 1m", nil, "R.aggregated == 0"},
	})
}

// erlangWait returns the mean wait in an M/M/c queue with an offered load, in service times.
func erlangWait(c int, load float64) float64 {
	blocked := 1.0
	for k := 1; k <= c; k++ {
		blocked = load * blocked / (float64(k) + load*blocked)
	}
	return blocked / (1 - load/float64(c)*(1-blocked)) / (float64(c) - load)
}

// The mean latency of whole runs is compared with Erlang's C formula, the Pollaczek-Khinchine formula, and processor sharing.
func TestQueuesMatchTheory(t *testing.T) {
	const service, seeds, student = 0.010, 8, 3.499 // 99 %, 7 degrees of freedom
	general := func(load, squaredVariation float64) float64 { return load / (1 - load) * (1 + squaredVariation) / 2 }
	network := served{requests: "rate: 100, for: 20s, keepAlive: 1h"}.run(t, 1).Traffic[0].Mean
	for _, c := range []struct {
		name, application string
		rate              int
		wait              float64
	}{
		{"M/M/1", "concurrency: 1, serviceTime: {exponential: {mean: 10ms}}", 60, erlangWait(1, .6)},
		{"M/M/3", "concurrency: 3, serviceTime: {exponential: {mean: 10ms}}", 225, erlangWait(3, 2.25)},
		{"M/D/1", "concurrency: 1, serviceTime: 10ms", 70, general(.7, 0)},
		{"M/G/1", "concurrency: 1, serviceTime: {values: [{value: 5ms, weight: 9}, {value: 55ms}]}", 50, general(.5, 2.25)},
		{"M/D/4 with shared cores", "cpuTime: 10ms", 300, erlangWait(4, 3)},
	} {
		var sum, squares float64
		for seed := range uint64(seeds) {
			s := served{application: c.application, requests: fmt.Sprintf("rate: %d, count: 20000, keepAlive: 1h", c.rate)}
			mean := s.run(t, seed+1).Traffic[0].Mean - network
			sum, squares = sum+mean, squares+mean*mean
		}
		mean, want := sum/seeds, service*(1+c.wait)
		margin := student * math.Sqrt((squares-sum*mean)/(seeds-1)/seeds)
		t.Logf("%s: %.2f ± %.2f ms, theory %.2f ms", c.name, 1000*mean, 1000*margin, 1000*want)
		if math.Abs(mean-want) > margin || margin > want/10 {
			t.Errorf("%s does not match", c.name)
		}
	}
}

func TestTrafficThatMakesNoSenseIsRefused(t *testing.T) {
	for _, s := range []served{
		{application: "cpuTime: fast", want: "spec.cluster.applications[0].cpuTime"},
		{application: "calls: [{url: db}]", want: "applications[0].calls[0].url"},
		{application: "files: {/a: [seek]}", want: `"seek" is not one of`},
		{application: `calls: [{url: "http://db/?v=2"}]`, want: `"http://db/": a query or a user in a URL is not simulated`},
		{application: "errorRate: 5", want: "errorRate"},
		{requests: "rate: 5, users: 3", want: "has 2 of every, rate, trace and users"},
		{requests: "rate: 0", want: "want more than 0"},
		{requests: "rate: {0s: 1, 2h: 5}, period: 1h", want: "is shorter than the rate"},
		{requests: "trace: {file: none.csv}", want: "no such file"},
	} {
		want := s.want
		s.want = ""
		all, err := scenarios.Decode("s.yaml", []byte("apiVersion: fauxkube.dev/v1alpha1\nkind: Scenario\nmetadata: {name: s}\nspec:"+s.spec()))
		if err == nil {
			err = planning.Check(all[0])
		}
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	if r := run(t, served{application: "image: typo", requests: "count: 3"}.spec(), scenarios.Options{}); !foundIn(messages(r), "no container has run it") {
		t.Errorf("an application without containers: found %q", messages(r))
	}
}

func TestLossesAreCountedWhereTheyBegin(t *testing.T) {
	const few = "every: 1s, for: 20s"
	alias := fmt.Sprintf("kubectl: %q", `patch deployment client -p '{"spec": {"template": {"spec": {"hostAliases": [{"ip": "10.9.9.9", "hostnames": ["web"]}]}}}}'`)
	runAll(t, []served{
		{"a cause without losses is 0", "", "", few, nil, "R.causes['HTTP 503'] == 0 && R.moments.gone == 0 && !('HTTP 503' in R.causes)"},
		{"a call that hangs", `calls: [{url: "http://10.9.9.9/"}]`, "", few, nil, "R.moments['connecting'] == 20"},
		{"hostAliases come before DNS", "", "", few, []string{alias}, "R.moments['connecting'] > 0"},
		{"the run waits for a burst", "", "", "rate: 1, bursts: {factor: 1000, for: 2s, every: 10m}", nil, "R.sent > 2000"},
	})
}

// Each of these once held.
func TestMistakesInTrafficFail(t *testing.T) {
	for want, object := range map[string]string{
		"there is no Service wbe":       "networking.k8s.io/v1, kind: Ingress, metadata: {name: i}, spec: {defaultBackend: {service: {name: wbe, port: {number: 80}}}}",
		"canary-wieght":                 "networking.k8s.io/v1, kind: Ingress, metadata: {name: i, annotations: {nginx.ingress.kubernetes.io/canary-wieght: '5'}}, spec: {rules: [{host: a}]}",
		"not attached":                  "gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: r}, spec: {parentRefs: [{name: missing}]}",
		"use-vc":                        "v1, kind: Pod, metadata: {name: p}, spec: {dnsConfig: {options: [{name: use-vc}]}, containers: [{name: c, image: c}]}",
		"needs the plugin health":       `v1, kind: ConfigMap, metadata: {name: coredns, namespace: kube-system}, data: {Corefile: ". {\nready\nkubernetes cluster.local\n}"}`,
		"optional call of http://nope/": "v1, kind: Namespace, metadata: {name: unused}",
	} {
		step := applying("{apiVersion: " + object + "}")
		s := served{application: `calls: [{url: "http://nope/", optional: true}]`, requests: "count: 3", steps: []string{step[1 : len(step)-1]}}
		if r := run(t, strings.Replace(s.spec(), "  cluster:\n", "  cluster:\n    ingress: {}\n", 1), scenarios.Options{Seed: 1}); !strings.Contains(fmt.Sprint(r.Findings()), want) {
			t.Errorf("no finding says %q: %v", want, r.Findings())
		}
	}
	for _, text := range []string{"!('timeout' in requests('a').causes)", "requests('a').moments['termnating'] == 0", "!has(requests('a').moments.gone)"} {
		if _, err := expressions.Compile(text, nil); err == nil {
			t.Errorf("%s compiles", text)
		}
	}
}
