package runtests_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
)

// expectedFigure is a measure with the result that was worked out for it.
type expectedFigure struct {
	measure string
	// The value is between low and high. Both are 0 if verdict is not Held and there is no value.
	low, high  float64
	verdict    reports.Verdict // "" is Held
	atLeast    bool
	unfinished int64
}

type figureCase struct {
	name, spec string
	steps      []string
	duration   time.Duration
	figures    []expectedFigure
}

func checkFigures(t *testing.T, cases []figureCase) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			spec := "  " + c.spec + "\n  steps:\n  - " + strings.Join(c.steps, "\n  - ") + "\n  measure:\n"
			for _, f := range c.figures {
				spec += "  - {" + f.measure + "}\n"
			}
			r := runHeartbeats(t, spec, scenarios.Options{Seed: 1, Duration: c.duration})
			for i, want := range c.figures {
				m, value := r.Measures[i], 0.0
				if m.Value != nil {
					value = *m.Value
				}
				if split := r.SplitOfMeasure(m.ID); split != nil && split.Seconds < value/2 {
					t.Errorf("%s is %v, but its split is about %v", m.Metric, value, split.Seconds)
				}
				held := want.verdict == ""
				if held && (m.Verdict != reports.Held || m.Value == nil) || !held && m.Verdict != want.verdict ||
					value < want.low || value > want.high || m.AtLeast != want.atLeast ||
					want.unfinished >= 0 && m.Unfinished != want.unfinished {
					t.Errorf("got %v in %+v, want %+v", value, m, want)
				}
			}
		})
	}
}

const (
	crashWebFor = "{name: crash, chaos: {kind: NodeChaos, spec: {action: crash, mode: one, " +
		"selector: {labelSelectors: {app: web}}, duration: "
	afterCrash  = "metric: convergence_seconds, fault: crash"
	afterRepair = "metric: repair_convergence_seconds, fault: crash"
	noteAfter   = "{name: note, kubectl: create configmap note, after: "
	scheduling  = "metric: create_to_schedule, percentile: "
	anyNumber   = -1
)

// applyStep returns a step that applies an object in flow style.
func applyStep(name, object string) string {
	return "{name: " + name + ", kubectl: apply -f -, manifest: \"" + object + "\"}"
}

// sizedWeb is a Deployment whose pods each need one of the default nodes.
const sizedWeb = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, " +
	"spec: {replicas: 2, selector: {matchLabels: {app: web}}, " +
	"template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: 'web:1', resources: {requests: {cpu: '3'}}}]}}}}"

// A lost node shows after up to 50 s, and its pods tolerate that for 300 s.
func TestConvergenceAfterFaults(t *testing.T) {
	checkFigures(t, []figureCase{
		{name: "repair after the recovery", steps: []string{webStep, crashWebFor + "10m}}}"}, figures: []expectedFigure{
			{measure: afterCrash + ", max: 1m", low: 340, high: 360, verdict: reports.Failed},
			{measure: afterRepair + ", max: 1m", low: .1, high: 30},
			{measure: "metric: convergence_seconds, fault: up", low: 1, high: 15},
			{measure: "metric: convergence_seconds", low: 340, high: 360},
			{measure: "metric: convergence_seconds, from: crash+1m", low: 280, high: 300},
			{measure: "metric: convergence_seconds, from: crash+7m", low: .1, high: 30},
			{measure: "metric: convergence_seconds, until: crash", low: 1, high: 15},
			{measure: "metric: convergence_seconds, from: up, until: crash", high: .1},
			{measure: "metric: unavailability_seconds", low: 340, high: 360},
			{measure: "metric: unavailability_seconds, from: crash+10s, until: crash+70s, selector: app=web", low: 60, high: 60},
			{measure: "metric: unavailability_seconds, selector: app=wbe, max: 1", verdict: reports.Failed},
		}},
		{name: "repair before the recovery", steps: []string{
			webStep, crashWebFor + "2m}}}", noteAfter + "crash+1m}",
		}, figures: []expectedFigure{
			{measure: afterCrash, low: 120, high: 150},
			{measure: afterRepair, low: .1, high: 30},
		}},
		{name: "a fault that shows after an unrelated step", steps: []string{
			webStep, strings.Replace(crashWebFor, "action: crash", "action: kubelet-stop", 1) + "3m}}}", noteAfter + "crash+5s}",
		}, figures: []expectedFigure{{measure: afterCrash, low: 180, high: 210}}},
		{name: "a harmless fault before a crash", steps: []string{
			webStep, slowDiskStep[:1] + "name: slow, " + slowDiskStep[1:], "{at: 15s, " + crashWebFor[1:] + "10m}}}",
		}, figures: []expectedFigure{{measure: "metric: convergence_seconds, fault: slow", high: 0}}},
		{name: "a killed pod and the next step at once", steps: []string{
			webStep, "{name: crash, chaos: {kind: PodChaos, spec: {action: pod-kill, mode: one, selector: {labelSelectors: {app: web}}}}}",
			noteAfter + "crash}",
		}, figures: []expectedFigure{
			{measure: afterCrash, low: .5, high: 10},
			{measure: afterRepair + ", max: 1m", verdict: reports.Failed},
		}},
		{name: "cut off during the recovery", duration: 2 * time.Minute, steps: []string{
			webStep, crashWebFor + "10m}}}",
		}, figures: []expectedFigure{
			{measure: afterCrash + ", max: 10m", low: 100, high: 120, atLeast: true, verdict: reports.NotSeen},
			{measure: afterCrash + ", max: 1m", low: 100, high: 120, atLeast: true, verdict: reports.Failed},
			{measure: afterCrash + ", min: 1m", low: 100, high: 120, atLeast: true},
			{measure: "metric: unavailability_seconds, max: 1000", low: 100, high: 120, atLeast: true, verdict: reports.NotSeen},
			{measure: "metric: unavailability_seconds, until: crash+30s, max: 1000", low: 29, high: 30},
		}},
		{name: "cut off before the fault shows", duration: 30 * time.Second, steps: []string{
			webStep, strings.Replace(crashWebFor, "action: crash", "action: kubelet-stop", 1) + "3m}}}",
		}, figures: []expectedFigure{{measure: afterCrash + ", max: 10m", atLeast: true, verdict: reports.NotSeen}}},
	})
}

func TestConvergenceAfterChanges(t *testing.T) {
	const task = "restartPolicy: Never, containers: [{name: main, image: 'task:1'}]"
	const resumeJob = `kubectl: 'patch job j -p "{spec: {suspend: false}}"'}`
	checkFigures(t, []figureCase{
		{name: "pods with a lifetime", spec: "cluster: {images: {w: {termination: 20s}}}", steps: []string{
			"{name: churn, workload: {count: 30, arrival: {regular: {every: 1s}}, lifetime: 20s, manifest: " +
				"\"{apiVersion: v1, kind: Pod, metadata: {name: w}, spec: {containers: [{name: main, image: 'w:1'}]}}\"}}",
		}, figures: []expectedFigure{{measure: "metric: convergence_seconds, fault: churn", low: .1, high: 8}}},
		{name: "commands that wait", spec: "cluster: {images: {slow: {startup: 1m, termination: 20s}}}", steps: []string{
			"{name: up, kubectl: [create deployment web --image=slow:1, rollout status deployment/web]}",
			"{name: delete, kubectl: delete pod -l app=web}", "{name: back, kubectl: rollout status deployment/web}",
		}, figures: []expectedFigure{
			{measure: "metric: convergence_seconds, fault: up, max: 30s", low: 60, high: 80, verdict: reports.Failed},
			{measure: "metric: convergence_seconds, fault: delete", low: 60, high: 80},
			{measure: "metric: step_seconds, fault: back, max: 10s", low: 35, high: 60, verdict: reports.Failed},
		}},
		{name: "a step while the pods of the boot start", steps: []string{"{name: cordon, kubectl: cordon node-1}", webStep},
			figures: []expectedFigure{{measure: "metric: convergence_seconds, fault: cordon"}}},
		{name: "pods that outlive their workload", spec: "cluster: {images: {'w:1': {termination: 25s}}}", steps: []string{
			webStep, "{name: delete, kubectl: delete deployment web --wait=false}",
		}, figures: []expectedFigure{{measure: "metric: convergence_seconds, fault: delete, labels: {workload: web}", low: 25, high: 30}}},
		{name: "a Job that runs", spec: "cluster: {images: {task: {runFor: 5m}}}", steps: []string{
			applyStep("job", "{apiVersion: batch/v1, kind: Job, metadata: {name: j}, "+
				"spec: {ttlSecondsAfterFinished: 10, template: {spec: {"+task+"}}}}"),
		}, figures: []expectedFigure{{measure: "metric: convergence_seconds, fault: job", low: .5, high: 15}}},
		{name: "a Job that is suspended", spec: "cluster: {images: {task: {runFor: 5m, termination: 20s}}}", steps: []string{
			applyStep("job", "{apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {suspend: true, template: {spec: {"+task+"}}}}"),
			"{at: 1m, " + resumeJob, `{name: stop, at: 2m, kubectl: 'patch job j -p "{spec: {suspend: true}}"'}`, "{at: 4m, " + resumeJob,
		}, figures: []expectedFigure{
			{measure: "metric: convergence_seconds, fault: job, max: 5s", high: 5},
			{measure: "metric: convergence_seconds, fault: stop", low: 20, high: 30},
		}},
		{name: "a Job that waits in a queue", steps: []string{
			applyStep("job", "{apiVersion: batch/v1, kind: Job, metadata: {name: j, labels: {kueue.x-k8s.io/queue-name: q}}, "+
				"spec: {suspend: true, template: {spec: {"+task+"}}}}"),
			"{at: 1m, " + resumeJob,
		}, figures: []expectedFigure{{measure: "metric: convergence_seconds, fault: job", low: 60, high: 75}}},
		{name: "a deletion while the controllers are paused", steps: []string{
			webStep, "{name: pause, chaos: {kind: ControlPlaneChaos, " +
				"spec: {action: pause, component: controller-manager, mode: all, duration: 2m}}}",
			"{name: delete, kubectl: delete deployment web}", noteAfter + "delete+10s}",
		}, figures: []expectedFigure{{measure: "metric: convergence_seconds, fault: delete", low: 115, high: 200}}},
		{name: "a taint that evicts later", steps: []string{
			applyStep("up", strings.Replace(sizedWeb, "containers:",
				"tolerations: [{key: k, effect: NoExecute, value: v, tolerationSeconds: 90}], containers:", 1)),
			"{name: taint, after: up+30s, kubectl: taint nodes node-0 node-1 k=v:NoExecute}", noteAfter + "taint+10s}",
			"{name: untaint, after: taint+100s, kubectl: taint nodes node-0 node-1 k-}",
		}, figures: []expectedFigure{{measure: "metric: convergence_seconds, fault: taint", low: 90, high: 120}}},
		{name: "one workload beside one that is stuck", spec: "acceptUnready: [deployment/default/web]", steps: []string{
			applyStep("up", strings.Replace(sizedWeb, "cpu: '3'", "cpu: '300'", 1)),
			"{name: other, kubectl: create deployment api --image=api:1}",
		}, figures: []expectedFigure{
			{measure: "metric: convergence_seconds, fault: other, labels: {workload: api}, max: 1m", low: .5, high: 15},
			{measure: "metric: convergence_seconds, fault: other, selector: app=api, max: 1m", low: .5, high: 15},
			{measure: "metric: convergence_seconds, fault: other, labels: {workload: pai}, max: 1m", verdict: reports.Failed},
			{measure: "metric: convergence_seconds, fault: other, max: 10h", low: 60, high: 3600, atLeast: true, verdict: reports.Failed},
			{measure: scheduling + "99, max: 10h", low: 60, high: 3600, atLeast: true, verdict: reports.Failed, unfinished: 2},
			{measure: scheduling + "30, max: 1s", high: .1, unfinished: 2},
			{measure: scheduling + "99, labels: {workload: api}, max: 1s", high: .1},
		}},
	})
}

func TestNothingDropsOutOfALatency(t *testing.T) {
	const allServers = "{name: down, chaos: {kind: ControlPlaneChaos, spec: {component: apiserver, mode: all, duration: 3m, action: "
	checkFigures(t, []figureCase{
		{name: "pods that are deleted while they wait", spec: "cluster: {nodePools: [{name: node, count: 2}]}", steps: []string{
			applyStep("up", sizedWeb), "{name: ready, kubectl: rollout status deployment/web}",
			"{name: grow, kubectl: scale deployment web --replicas=10}",
			"{name: shrink, after: grow+5m, kubectl: scale deployment web --replicas=2}",
		}, figures: []expectedFigure{
			{measure: scheduling + "99, max: 1s", low: 299, high: 301, verdict: reports.Failed, unfinished: 8},
			{measure: scheduling + "99, max: 6m", low: 299, high: 301, unfinished: 8},
			{measure: scheduling + "99, until: grow, max: 1s", high: .1},
			{measure: scheduling + "1, from: ready", low: 299, high: 301, unfinished: 8},
			{measure: scheduling + "99, from: shrink, max: 1s", verdict: reports.Failed},
			{measure: "metric: pending_seconds_mean", low: 239, high: 241, unfinished: 8},
			{measure: "metric: pod_startup, percentile: 50", low: 299, high: 301, unfinished: 8},
			{measure: "objective: pod-startup-latency", low: 299, high: 301, verdict: reports.Failed, unfinished: 8},
			{measure: "metric: scheduler_pod_scheduling_sli_duration_seconds, percentile: 99, max: 1s", high: .1, unfinished: 8},
			{measure: "metric: scheduler_schedule_attempts_total, labels: {result: scheduled}, from: ready", high: 0},
			{measure: "metric: scheduler_schedule_attempts_total, labels: {result: scheduled}, until: grow", low: 2, high: 2},
			{measure: "metric: unavailability_seconds", high: 0},
		}},
		{name: "the objective of 5 s", spec: "cluster: {images: {fast: {startup: 3s}, slow: {startup: 5100ms}}}", steps: []string{
			"{name: up, kubectl: [create deployment fast --image=fast:1, create deployment slow --image=slow:1]}",
		}, figures: []expectedFigure{
			{measure: "objective: pod-startup-latency, labels: {workload: fast}", low: 3, high: 5},
			{measure: "objective: pod-startup-latency", low: 5.1, high: 7, verdict: reports.Failed},
		}},
		{name: "paused API servers", steps: []string{webStep, allServers + "pause}}}"}, figures: []expectedFigure{
			{measure: "objective: api-call-latency, until: down", high: 1},
			{measure: "objective: api-call-latency", low: 1, high: 200, atLeast: true, verdict: reports.Failed, unfinished: anyNumber},
		}},
		{name: "API servers that refuse connections", steps: []string{webStep, allServers + "kill}}}"}, figures: []expectedFigure{
			{measure: "objective: api-call-latency, max: 1h", high: 200, atLeast: true, verdict: reports.Failed, unfinished: anyNumber},
		}},
	})
}

func TestAMissedBoundNamesTheSlowestPodsWithTheirSteps(t *testing.T) {
	r := runHeartbeats(t, "  cluster: {images: {slow: {startup: 30s}}}\n  steps:\n"+
		"  - {name: first, kubectl: create deployment slow --image=slow:1 --replicas=2}\n"+
		"  - {name: second, kubectl: create deployment fast --image=fast:1 --replicas=2}\n"+
		"  measure: [{metric: pod_startup, percentile: 99, max: 20s}]\n", scenarios.Options{Seed: 1, Pods: true})
	slowest := r.Measures[0].Slowest
	isOther := func(p reports.SlowPod) bool { return p.Workload.Name != "slow" || p.Step != "first" }
	if len(slowest) != 2 || slices.ContainsFunc(slowest, isOther) {
		t.Errorf("the slowest pods are %+v", slowest)
	}
	steps := map[string]string{}
	for _, p := range r.Pods {
		steps[p.Workload.Name] += p.Step + " "
	}
	if steps["slow"] != "first first " || steps["fast"] != "second second " {
		t.Errorf("the table has the steps %q", steps)
	}
}

// The API still shows the pod as ready when its machine has booted.
func TestAnOutageGoesOnAfterAReboot(t *testing.T) {
	r := runHeartbeats(t, "  cluster: {images: {web: {startup: 30s}}}\n  steps:\n"+
		"  - {kubectl: [create deployment web --image=web:1, rollout status deployment/web]}\n  - "+crashWebFor+"20s}}}\n",
		scenarios.Options{Seed: 1})
	if len(r.Outages) != 1 || r.Outages[0].Seconds < 50 {
		t.Errorf("the outages are %+v, want one of 20 s and 30 s together", r.Outages)
	}
}
