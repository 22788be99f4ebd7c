package observe_test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// testingT is what testing.T and rapid.T have in common.
type testingT interface {
	Context() context.Context
	Fatal(...any)
}

// trial is a scenario that applies one object. Its fields are YAML in flow style.
type trial struct {
	cluster, object string
	steps, expect   []string
	images          map[string]runtime.Image // for what a scenario cannot describe
	timeout         time.Duration
	seed            uint64
}

func (c trial) finish(t testingT) (*health.Record, *reports.Report) {
	all, err := scenarios.Decode("health.yaml", fmt.Appendf(nil, `{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: health}, spec: {
  timeout: %v, cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: n, count: 2, capacity: {cpu: 4, memory: 4Gi, ephemeral-storage: 50Gi}}], %s},
  steps: [{kubectl: apply -f -, manifest: '%s'}, %s], expect: [%s]}}`,
		cmp.Or(c.timeout, 30*time.Minute), c.cluster, c.object, strings.Join(c.steps, ", "), strings.Join(c.expect, ", ")))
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
		steady      = "images: {app: {usage: {memory: 100Mi}}}"
		everyMinute = "* * * * *"
		upgrade     = "{at: 3m, kubectl: set image cronjob/report c=next}"
	)
	web := workload("Deployment", 2, "")
	unlimited := strings.Replace(web, "limits:", "requests:", 1)
	stress := func(at, size, app string) string {
		return fmt.Sprintf("{at: %s, chaos: {kind: StressChaos, spec: {mode: all, selector: {labelSelectors: {app: %s}}, stressors: {memory: {workers: 1, size: %s}}}}}", at, app, size)
	}
	neighbours := "{kubectl: apply -f -, manifest: '" + strings.NewReplacer("web", "other", "image: app", "image: other").Replace(workload("DaemonSet", 0, "")) + "'}"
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
		"a leak that is seen once":    {trial{cluster: leak(20 * time.Minute), object: web}, "its memory limit", "too soon to tell"},
		"a leak that a release fixes": {trial{cluster: leak(time.Minute), object: web, steps: []string{"{at: 5m, kubectl: set image deployment/web c=next}"}}, "", "has ceased"},
		"a leak beside a small fault": {trial{cluster: "images: {app: {usage: {memory: {0s: 1Gi, 8m: 5Gi}}}, other: {usage: {memory: 10Mi}}}", object: unlimited, steps: []string{neighbours, stress("1m", "10MB", "other")}}, "again and again", ""},
		"faults that exhaust a limit": {trial{cluster: steady, object: web, steps: []string{stress("9m", "1GB", "web"), stress("18m", "1GB", "web"), stress("27m", "1GB", "web")}}, "", ""},
		"faults that exhaust a node":  {trial{cluster: steady, object: unlimited, steps: []string{stress("8m", "5GB", "web"), stress("16m", "5GB", "web"), stress("24m", "5GB", "web")}}, "", ""},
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
		"Jobs that are replaced":    {trial{cluster: "images: {app: {pullError: manifest unknown}}", object: cronJob(everyMinute, "Replace", "Never")}, "manifest unknown", ""},
		"a new template that fails": {trial{cluster: "images: {next: {runFor: 5m, usage: {memory: {0s: 1Mi, 5m: 400Mi}}}}", object: cronJob(everyMinute, "Forbid", "Never"), steps: []string{upgrade}}, "OOMKilled", ""},
		"a new template that is late": {trial{object: cronJob("1 * * * *", "Allow", "Never"), steps: []string{upgrade}},
			"new template is first due", ""},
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

// The end of a fault is a second event, which only a window that contains it can judge: a DaemonSet is ready while its node is dead, and
// unready for some seconds when the node returns. So the deadlines of a pair are both before that end, or both after its effects began.
func TestStricterDeadlinesFailFirst(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		kind, lasts := kinds.Draw(t, "kind"), 400-rapid.IntRange(0, 395).Draw(t, "seconds less")
		deadlines := slices.Sorted(slices.Values(rapid.SliceOfNDistinct(rapid.IntRange(1, 500), 8, 8, rapid.ID).Draw(t, "deadlines")))
		c := trial{
			cluster: fmt.Sprintf("images: {app: {readyAfter: %ds}}", rapid.IntRange(1, 30).Draw(t, "start")), seed: rapid.Uint64().Draw(t, "seed"),
			object: workload(kind, rapid.IntRange(1, 3).Draw(t, "replicas"), "readinessProbe: {httpGet: {port: 80}}"),
			steps: []string{fmt.Sprintf("{name: fault, at: 3m, chaos: {kind: NodeChaos, spec: {action: %s, mode: one, duration: %ds}}}",
				rapid.SampledFrom([]string{"crash", "pause", "kubelet-stop"}).Draw(t, "action"), lasts)},
		}
		for _, within := range deadlines {
			c.expect = append(c.expect, fmt.Sprintf(`{name: in %ds, within: %[1]ds, after: fault, eventually: "ready(get('%s', 'default/web'))"}`, within, kind))
		}
		all := c.run(t).Expectations
		for i, looser := range all[1:] {
			aroundEnd := deadlines[i] < lasts+15 && deadlines[i+1] >= lasts
			if !aroundEnd && all[i].Verdict == reports.Held && looser.Verdict != reports.Held {
				t.Fatalf("%s held, but %s: %s", all[i].ID, looser.ID, looser.Message)
			}
		}
	})
}

// The outage is the time without power, plus at most 30 s for each replica to start again, whoever controls the workload. Both runs have
// an owner reference, since an object of another size would shift all later times. They create the same object and then patch it, since
// its controller is part of the key of its random numbers.
func TestOutagesCountFromThePowerCut(t *testing.T) {
	const (
		owner = "{apiVersion: example.com/v1, kind: Site, name: web, uid: u, controller: true, blockOwnerDeletion: true}"
		patch = `{at: 30s, kubectl: 'patch %s web --type json -p ` +
			`''[{"op": "replace", "path": "/metadata/ownerReferences/0/%s", "value": false}]'''}`
	)
	type figures struct {
		verdict          reports.Verdict
		missing, short   health.ReplicaTime
		serving, desired int
	}
	rapid.Check(t, func(t *rapid.T) {
		seconds, action := rapid.IntRange(5, 30).Draw(t, "seconds"), rapid.SampledFrom([]string{"crash", "pause"}).Draw(t, "action")
		kind := kinds.Draw(t, "kind")
		c := trial{
			object: strings.Replace(workload(kind, 2, ""), "{name: web}", "{name: web, ownerReferences: ["+owner+"]}", 1),
			seed:   rapid.Uint64().Draw(t, "seed"),
		}
		cut := fmt.Sprintf("{at: 1m, chaos: {kind: NodeChaos, spec: {action: %s, mode: all, duration: %ds}}}", action, seconds)
		measure := func(cleared string) figures {
			c.steps = []string{fmt.Sprintf(patch, kind, cleared), cut}
			record, r := c.finish(t)
			w := record.Replicated()[slices.IndexFunc(record.Replicated(), func(w *health.Workload) bool { return w.Ref.Name == "web" })]
			missing, short := w.Outage(record.Now())
			if missing.Seconds() < float64(2*seconds)-.001 || missing.Seconds() > float64(2*(seconds+30)) {
				t.Fatalf("%v replica seconds without %s", missing.Seconds(), cleared)
			}
			return figures{r.Verdict(), missing, short, w.Serving, w.Desired}
		}
		if free, controlled := measure("controller"), measure("blockOwnerDeletion"); free != controlled {
			t.Fatalf("%+v, and with a controller %+v", free, controlled)
		}
	})
}
