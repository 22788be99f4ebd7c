package health_test

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/internal/health"
)

// testingT is what testing.T and rapid.T have in common.
type testingT interface {
	Context() context.Context
	Fatal(...any)
}

// trial is a scenario that applies one object. Its fields are YAML in flow style.
type trial struct {
	cluster, object string
	steps           []string
	images          map[string]runtime.Image // for what a scenario cannot describe
	timeout         time.Duration
	seed            uint64
}

func (c trial) finish(t testingT) (*health.Record, *reports.Report) {
	all, err := scenarios.Decode("health.yaml", fmt.Appendf(nil, `{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: health}, spec: {
  timeout: %v, cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: n, count: 2}], %s},
  steps: [{kubectl: apply -f -, manifest: '%s'}, %s]}}`, cmp.Or(c.timeout, 30*time.Minute), c.cluster, c.object, strings.Join(c.steps, ", ")))
	if err != nil {
		t.Fatal(err)
	}
	e, err := scenarios.Start(all[0], scenarios.Options{Seed: c.seed, Topology: func(t *cluster.Topology) {
		if c.images != nil {
			t.Images = c.images
		}
	}})
	if err != nil {
		t.Fatal(err)
	}
	record := health.Of(e.Cluster())
	r, err := e.Finish(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return record, r
}

func (c trial) run(t testingT) *reports.Report {
	_, r := c.finish(t)
	return r
}

func (c trial) outage(t testingT) (seconds float64) {
	record, _ := c.finish(t)
	for _, w := range record.Replicated() {
		missing, _ := w.Outage(record.Now())
		seconds += missing.Seconds()
	}
	return seconds
}

func workload(kind string, replicas int, container string) string {
	size := fmt.Sprintf("replicas: %d, ", replicas)
	if kind == "DaemonSet" {
		size = ""
	}
	return fmt.Sprintf(`{apiVersion: apps/v1, kind: %s, metadata: {name: web}, spec: {%sselector: {matchLabels: {app: web}}, template: {`+
		`metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: app, ports: [{containerPort: 80}], resources: {limits: {memory: 256Mi}}, %s}]}}}}`,
		kind, size, container)
}

func cronJob(schedule, policy, restart string) string {
	return fmt.Sprintf(`{apiVersion: batch/v1, kind: CronJob, metadata: {name: report}, spec: {schedule: "%s", concurrencyPolicy: %s, jobTemplate: {spec: {`+
		`template: {spec: {restartPolicy: %s, containers: [{name: c, image: app, resources: {limits: {memory: 256Mi}}}]}}}}}}`, schedule, policy, restart)
}

func leak(killedAfter time.Duration) string {
	return fmt.Sprintf("images: {app: {usage: {memory: {0s: 56Mi, %v: 456Mi}}}}", 2*killedAfter)
}

func TestVerdictsFollowWhatHappened(t *testing.T) {
	const (
		liveness    = "livenessProbe: {httpGet: {port: 80}, initialDelaySeconds: 60, periodSeconds: 30}"
		kill        = "chaos: {kind: PodChaos, spec: {action: container-kill, mode: all, containerNames: [c], selector: {namespaces: [default]}}}}"
		everyMinute = "* * * * *"
		upgrade     = "{at: 3m, kubectl: set image cronjob/report c=next}"
	)
	web := workload("Deployment", 2, "")
	for name, c := range map[string]struct {
		trial
		finding, note string
	}{
		"a liveness probe kills an application": {trial{cluster: "applications: [{image: app, readyAfter: 5m}]", object: workload("Deployment", 1, liveness)}, "fails its livenessProbe", ""},
		"a leak every quarter of an hour":       {trial{cluster: leak(15 * time.Minute), object: web, timeout: time.Hour}, "OOMKilled", ""},
		"a leak after an injected kill":         {trial{cluster: leak(12 * time.Minute), object: web, steps: []string{"{at: 1m, " + kill}}, "OOMKilled", ""},
		"a leak that a fault interrupts": {trial{cluster: leak(2 * time.Minute), object: web, steps: []string{
			"{at: 8m, chaos: {kind: PodChaos, spec: {action: pod-failure, mode: all, duration: 15m, selector: {namespaces: [default]}}}}",
		}}, "OOMKilled", ""},
		"a leak and a late restart": {trial{cluster: leak(4 * time.Minute), object: web, steps: []string{"{at: 28m, kubectl: rollout restart deployment/web}"}}, "OOMKilled", ""},
		"Jobs that fail after a fault": {trial{object: cronJob(everyMinute, "Forbid", "OnFailure"), steps: []string{
			"{at: 3m, chaos: {kind: RuntimeChaos, spec: {action: start-error, mode: all, selector: {nodes: [n-0, n-1]}}}}",
		}}, "report-", ""},
		"a leak that is seen once":    {trial{cluster: leak(20 * time.Minute), object: web}, "", "too soon to tell"},
		"a leak that a release fixes": {trial{cluster: leak(time.Minute), object: web, steps: []string{"{at: 5m, kubectl: set image deployment/web c=next}"}}, "", "has ceased"},
		"a leak under load": {trial{cluster: "applications: [{image: app, leak: 4Mi}]", object: web, steps: []string{
			"{kubectl: expose deployment web --port=80 --type=LoadBalancer}", `{at: 1m, requests: {url: "http://web.default/", rate: 3, for: 3m}}`,
		}}, "", "memory limit"},
		"crashes at start-up":   {trial{images: map[string]runtime.Image{"app": {RunFor: 20 * time.Second, ExitCode: 1, Crashes: 4}}, object: web}, "", "has ceased"},
		"a rare exit with 0":    {trial{object: workload("Deployment", 1, `command: [sleep, "700"]`), steps: []string{`{at: 26m, wait: "true"}`}}, "", ""},
		"injected kills":        {trial{object: web, steps: []string{"{at: 9m, " + kill, "{at: 18m, " + kill, "{at: 27m, " + kill}}, "", ""},
		"a pod that is retried": {trial{cluster: "images: {app: {runFor: 12m, exitCode: 1}}", object: "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {restartPolicy: OnFailure, containers: [{name: c, image: app}]}}"}, "exit code 1", ""},
		"a DaemonSet loses a node early": {trial{object: workload("DaemonSet", 0, "readinessProbe: {httpGet: {port: 80}, initialDelaySeconds: 20}"), steps: []string{
			"{at: 10s, chaos: {kind: NodeChaos, spec: {action: crash, mode: one}}}",
		}}, "", ""},
		"a dead node is tolerated for long": {trial{
			object: strings.Replace(web, "containers:", "tolerations: [{operator: Exists, effect: NoExecute, tolerationSeconds: 900}], containers:", 1),
			steps:  []string{"{at: 1m, chaos: {kind: NodeChaos, spec: {action: crash, mode: one}}}"},
		}, "", ""},
		"Jobs that are replaced":      {trial{cluster: "images: {app: {pullError: manifest unknown}}", object: cronJob(everyMinute, "Replace", "Never")}, "manifest unknown", ""},
		"a new template that fails":   {trial{cluster: "images: {next: {runFor: 5m, usage: {memory: {0s: 1Mi, 5m: 400Mi}}}}", object: cronJob(everyMinute, "Forbid", "Never"), steps: []string{upgrade}}, "OOMKilled", ""},
		"a new template that is late": {trial{object: cronJob("1 * * * *", "Allow", "Never"), steps: []string{upgrade}}, "", "none of its current template"},
	} {
		t.Run(name, func(t *testing.T) {
			r := c.run(t)
			if findings := fmt.Sprint(r.Findings()); r.Held() != (c.finding == "") || !strings.Contains(findings, c.finding) {
				t.Errorf("the findings are %s, want %q", findings, c.finding)
			}
			if !strings.Contains(fmt.Sprint(r.Notes), c.note) {
				t.Errorf("the notes are %q, want %q", r.Notes, c.note)
			}
		})
	}
}

func TestRetriesAreNoProgress(t *testing.T) {
	r := trial{cluster: "images: {app: {runFor: 20s, exitCode: 1}}", object: workload("Deployment", 2, ""), timeout: 5 * time.Hour}.run(t)
	if r.Held() || r.SimulatedSeconds > 20*60 {
		t.Errorf("the run ended after %.0f simulated seconds with %v", r.SimulatedSeconds, r.Findings())
	}
}

func TestSchedulesAreNoProgress(t *testing.T) {
	r := trial{object: cronJob("* * * * *", "Allow", "Never"), timeout: 5 * time.Hour}.run(t)
	if !r.Held() || r.SimulatedSeconds > 10*60 {
		t.Errorf("the run ended after %.0f simulated seconds with %v", r.SimulatedSeconds, r.Findings())
	}
}

var kinds = rapid.SampledFrom([]string{"Deployment", "StatefulSet", "DaemonSet", "ReplicaSet"})

func TestSlowerStartsHold(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c, container := trial{timeout: 2 * time.Hour, seed: rapid.Uint64().Draw(t, "seed")}, "readinessProbe: {httpGet: {port: 80}, periodSeconds: 45}"
		seconds := 1500 - rapid.IntRange(0, 1499).Draw(t, "seconds less")
		switch delay := rapid.SampledFrom([]string{"readyAfter", "startup", "probe", "startupProbe", "hook"}).Draw(t, "delay"); delay {
		case "probe":
			container = fmt.Sprintf("readinessProbe: {httpGet: {port: 80}, initialDelaySeconds: %d}", seconds)
		case "hook":
			container = fmt.Sprintf(`lifecycle: {postStart: {exec: {command: [sleep, "%d"]}}}`, seconds)
		case "startupProbe":
			c.cluster, container = fmt.Sprintf("images: {app: {readyAfter: %ds}}", seconds), "startupProbe: {httpGet: {port: 80}, periodSeconds: 60, failureThreshold: 30}"
		default:
			c.cluster = fmt.Sprintf("images: {app: {%s: %ds}}", delay, seconds)
		}
		c.object = workload(kinds.Draw(t, "kind"), rapid.IntRange(1, 3).Draw(t, "replicas"), container)
		if r := c.run(t); !r.Held() {
			t.Fatal(r.SimulatedSeconds, r.Findings())
		}
	})
}

func TestSlowerLeaksFail(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := trial{
			cluster: leak(time.Duration(rapid.IntRange(1, 110).Draw(t, "half minutes")) * 30 * time.Second), timeout: 2 * time.Hour,
			object: workload(kinds.Draw(t, "kind"), rapid.IntRange(1, 3).Draw(t, "replicas"), ""), seed: rapid.Uint64().Draw(t, "seed"),
		}
		if found := c.run(t).Findings(); !slices.ContainsFunc(found, func(f reports.Finding) bool { return f.Reason == "OOMKilled" }) {
			t.Fatal(found)
		}
	})
}

// The outage is the time without power, plus at most 30 s for each replica to start again, whoever owns the workload.
func TestOutagesCountFromThePowerCut(t *testing.T) {
	const owned = "metadata: {name: web, ownerReferences: [{apiVersion: example.com/v1, kind: Site, name: web, uid: u, controller: true}]}"
	rapid.Check(t, func(t *rapid.T) {
		seconds, action := rapid.IntRange(5, 30).Draw(t, "seconds"), rapid.SampledFrom([]string{"crash", "pause"}).Draw(t, "action")
		c := trial{object: workload(kinds.Draw(t, "kind"), 2, ""), seed: rapid.Uint64().Draw(t, "seed"), steps: []string{
			fmt.Sprintf("{at: 1m, chaos: {kind: NodeChaos, spec: {action: %s, mode: all, duration: %ds}}}", action, seconds),
		}}
		plain := c.outage(t)
		c.object = strings.Replace(c.object, "metadata: {name: web}", owned, 1)
		// The larger object shifts the draws for the restart, which the kubelet notices within a second or two.
		if other := c.outage(t); plain < float64(2*seconds)-.001 || plain > float64(2*(seconds+30)) || math.Abs(plain-other) > 4 {
			t.Fatalf("%v replica seconds, and %v with an owner", plain, other)
		}
	})
}
