package runtests_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

func TestConvergenceOfEverydayScenarios(t *testing.T) {
	all, err := scenarios.Load("testdata/convergence.yaml")
	if err != nil {
		t.Fatal(err)
	}
	const tolerance = .05 // A request takes some milliseconds.
	for _, s := range all {
		t.Run(s.Metadata.Name, func(t *testing.T) {
			t.Parallel()
			ranges := slices.Clone(s.Spec.Measure)
			for i := range s.Spec.Measure {
				s.Spec.Measure[i].Min.Set, s.Spec.Measure[i].Max.Set = false, false
			}
			for i, m := range runScenario(t, s, scenarios.Options{Seed: 1, NoExperiments: true}).Measures {
				low, high := ranges[i].Min.Value, ranges[i].Max.Value
				if m.Value == nil || m.AtLeast || *m.Value < low-tolerance || *m.Value > high+tolerance {
					t.Errorf("want %v to %v s, got %+v, which ends with %+v", low, high, m.Reading(), m.LastEpisode)
				}
			}
		})
	}
}

const (
	slowToStop = "cluster: {images: {w: {termination: 25s}}}"
	drainAll   = "{name: maintain, forEach: 'node-*', steps: [{name: drain, kubectl: drain $node --ignore-daemonsets}, " +
		"{name: uncordon, kubectl: uncordon $node}]}"
	scaledWeb = "{name: up, kubectl: [create deployment web --image=w:1 --replicas=2, set resources deployment/web --requests=cpu=200m, " +
		"autoscale deployment web --min=2 --max=12 --cpu-percent=50, create deployment api --image=api:1, rollout status deployment/web]}"
	peakOnWeb = "{name: peak, after: up+1m, load: {pods: app=web, cpu: 1}}"
)

func TestConvergenceBelongsToTheStepThatCausedIt(t *testing.T) {
	const of = "metric: convergence_seconds, fault: "
	const autoscalerWith = "cluster: {controllerManager: {extraArgs: {horizontal-pod-autoscaler-"
	const job = "{apiVersion: batch/v1, kind: Job, metadata: {name: j}, " +
		"spec: {completions: 3, template: {spec: {restartPolicy: Never, containers: [{name: main, image: 'task:1'}]}}}}"
	checkFigures(t, []figureCase{
		{name: "a group", spec: slowToStop, steps: []string{webStep, drainAll}, figures: []expectedFigure{
			{measure: of + "maintain, max: 10s", low: 75, high: 120, verdict: reports.Failed},
			{measure: "metric: convergence_seconds", low: 75, high: 120},
			{measure: "metric: step_seconds, fault: maintain", low: 75, high: 120},
		}},
		{name: "a load and the next step", steps: []string{scaledWeb, peakOnWeb, "{name: calm, load: {pods: app=api, cpu: 10m}}"},
			figures: []expectedFigure{
				{measure: of + "peak, max: 10s", low: 15, high: 500, verdict: reports.Failed},
				{measure: of + "calm"},
			}},
		{name: "a stress and its autoscaler", spec: "cluster: {images: {w: {usage: {cpu: 10m, memory: 10Mi}}}}",
			steps: []string{scaledWeb, "{name: stress, after: up+20m, chaos: {kind: StressChaos, spec: " +
				"{mode: all, duration: 4m, selector: {labelSelectors: {app: web}}, stressors: {cpu: {workers: 1, load: 80}}}}}"},
			figures: []expectedFigure{
				{measure: of + "up", low: 1, high: 90},
				{measure: of + "stress, max: 10s", low: 15, high: 700, verdict: reports.Failed},
			}},
		{name: "an autoscaler undoes a step",
			steps:   []string{scaledWeb, "{name: less, after: up+3m, kubectl: scale deployment/web --replicas=1}"},
			figures: []expectedFigure{{measure: of + "up", low: 1, high: 90}, {measure: of + "less", low: 3, high: 30}}},
		{name: "a label during a long window", spec: autoscalerWith + "downscale-stabilization: 15m}}}",
			steps: []string{scaledWeb, peakOnWeb, "{name: calm, after: peak+4m, load: {pods: app=web, cpu: 10m}}",
				"{name: label, after: calm+2m, kubectl: label hpa web team=a}"},
			figures: []expectedFigure{
				{measure: of + "calm, max: 2m", low: 880, high: 1020, verdict: reports.Failed},
				{measure: of + "label"},
			}},
		{name: "an autoscaler with a long period", spec: autoscalerWith + "sync-period: 10m}}}",
			steps:   []string{scaledWeb, "{name: peak, after: up+21m, load: {pods: app=web, cpu: 600m}}"},
			figures: []expectedFigure{{measure: of + "peak, max: 1m", low: 500, high: 2000, verdict: reports.Failed}}},
		{name: "the timeout comes before the effect", spec: "timeout: 70s",
			steps:   []string{webStep, "{name: gone, at: 1m, kubectl: delete node node-1}"},
			figures: []expectedFigure{{measure: of + "gone, max: 30s", atLeast: true, verdict: reports.NotSeen}}},
		{name: "KEDA and the load of another queue", steps: []string{
			webStep, "{load: {metrics: {orders: 10}}}",
			applyStep("scaled", "{apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {name: web}, "+
				"spec: {scaleTargetRef: {name: web}, cooldownPeriod: 3000, "+
				"triggers: [{type: rabbitmq, name: orders, metadata: {queueName: orders, mode: QueueLength, value: '20'}}]}}"),
			"{name: calm, after: scaled+10m, load: {metrics: {orders: 0}}}", "{name: other, after: calm+2m, load: {metrics: {mails: 5}}}",
		}, figures: []expectedFigure{
			{measure: of + "calm, max: 10m", low: 2950, high: 3050, verdict: reports.Failed},
			{measure: of + "other"},
		}},
		{name: "another user beside another step", spec: slowToStop, steps: []string{
			applyStep("allow", "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: ann}, "+
				"roleRef: {kind: ClusterRole, name: cluster-admin}, subjects: [{kind: User, name: ann}]}"), webStep,
			"{name: less, at: 1m, kubectl: scale deployment/web --replicas=1 --as=ann}",
			"{name: idle, at: 1m, kubectl: label --overwrite node node-0 kubernetes.io/os=linux}",
		}, figures: []expectedFigure{{measure: of + "less, max: 10s", low: 25, high: 30, verdict: reports.Failed}, {measure: of + "idle"}}},
		{name: "a container that dies by itself", spec: "cluster: {images: {w: {runFor: 2m, exitCode: 1}}}", duration: 3 * time.Minute,
			steps: []string{webStep, noteAfter + "up+30s}"}, figures: []expectedFigure{
				{measure: of + "note, max: 10s", low: 85, high: 110, verdict: reports.NotSeen},
				{measure: of + "note, min: 10s", low: 85, high: 110, verdict: reports.NotSeen},
				{measure: of + "note, max: 5m", low: 85, high: 110},
				{measure: of + "up, max: 1s", low: 120, high: 140, verdict: reports.Failed},
				{measure: "metric: convergence_seconds, max: 1m", low: 120, high: 140, verdict: reports.Failed},
				{measure: "metric: convergence_seconds, max: 115s", low: 120, high: 140, verdict: reports.NotSeen},
			}},
		{name: "cut off before a Job's last pod", spec: "cluster: {images: {task: {runFor: 1m}}}", duration: 30 * time.Second,
			steps:   []string{applyStep("job", job)},
			figures: []expectedFigure{{measure: of + "job, max: 1m", low: 1, high: 10, atLeast: true, verdict: reports.NotSeen}}},
		{name: "a failed run ends at the repair", spec: "expect: [{always: \"serving(get('Deployment', 'default/web')) == 3\", from: up}]",
			steps:   []string{webStep, crashWebFor + "10m}}}"},
			figures: []expectedFigure{{measure: afterRepair + ", max: 10s", atLeast: true, verdict: reports.NotSeen}}},
		{name: "a step that is cut off", duration: 10 * time.Second, spec: "cluster: {images: {w: {startup: 1m}}}",
			steps: []string{webStep},
			figures: []expectedFigure{
				{measure: "metric: step_seconds, fault: up, max: 1m", low: 10, high: 10, atLeast: true, verdict: reports.NotSeen},
			}},
		{name: "the pods of a step", steps: []string{
			"{name: up, kubectl: [create deployment web --image=w:1, rollout status deployment/web]}", "{name: ready, wait: 'true'}",
		}, figures: []expectedFigure{
			{measure: scheduling + "99, from: up, max: 1s", high: .1},
			{measure: scheduling + "99, from: up+1s, max: 1s", verdict: reports.Failed},
			{measure: scheduling + "99, from: ready, max: 1s", verdict: reports.Failed},
		}},
	})
}

func TestAMissedConvergenceNamesItsLastEpisode(t *testing.T) {
	const bound = "\n  measure: [{metric: convergence_seconds, fault: first, max: 1s}]\n"
	const tick = "{apiVersion: batch/v1, kind: CronJob, metadata: {name: tick}, spec: {schedule: '* * * * *', " +
		"jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: tick, image: 'tick:1'}]}}}}}}"
	for _, c := range []struct {
		name, spec  string
		subject     string
		trigger     reports.Trigger
		prolongedBy []string
	}{
		{"a crash during a roll-out", "cluster: {images: {w: {startup: 20s}}}\n  steps: [" + webStep +
			", {name: first, kubectl: rollout restart deployment/web}, {after: first+5s, " + crashWebFor[1:] + "10m}}}]",
			"pod default/web-", reports.Controlled, []string{"crash"}},
		{"an autoscaler scales down", "steps: [" + scaledWeb + ", " + peakOnWeb +
			", {name: first, after: peak+10m, load: {pods: app=web, cpu: 10m}}]",
			"pod default/web-", reports.ScaledDown, nil},
		{"an autoscaler has no metric", "steps: [" + applyStep("tick", tick) +
			", {name: first, kubectl: [create deployment web --image=w:1, autoscale deployment web --max=3]}]",
			"horizontalpodautoscaler default/web", reports.Written, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			m := runHeartbeats(t, "  "+c.spec+bound, scenarios.Options{Seed: 1}).Measures[0]
			e := m.LastEpisode
			if m.Verdict != reports.Failed || e == nil || !strings.HasPrefix(e.Object(), c.subject) || e.Trigger != c.trigger ||
				!slices.Equal(e.ProlongedBy, c.prolongedBy) || !strings.Contains(m.Message, e.Object()) {
				t.Fatalf("got %+v in %+v", e, m)
			}
			if slices.ContainsFunc(m.Slowest, func(p reports.SlowPod) bool { return p.Workload != e.Workload }) {
				t.Errorf("the slowest pods are of other workloads: %+v", m.Slowest)
			}
		})
	}
}

func TestTheDurationOfAStepThatEndsAtOnceIsRefused(t *testing.T) {
	err := planning.Check(decode(t, "  steps: ["+crashWebFor+"1m}}}]\n  measure: [{metric: step_seconds, fault: crash}]\n"))
	if err == nil || !strings.Contains(err.Error(), "measure[0].fault") {
		t.Errorf("got %v", err)
	}
}

func TestARunWaitsForTheFirstExpiryOfANode(t *testing.T) {
	spec := autoscaled(scaledPool("n", 1, 4, "max: 5"), webPods(1, "3"))
	const karpenter = "autoscaler: karpenter\n    karpenter: {template: {spec: {expireAfter: 20m}}}"
	s := decode(t, strings.Replace(spec, "autoscaler: none", karpenter, 1))
	if r := runScenario(t, s, scenarios.Options{Seed: 1}); r.Autoscaling.Launched != 1 {
		t.Errorf("after %v s: %v", r.SimulatedSeconds, r.Autoscaling)
	}
}

func TestAConvergenceAfterAStepThatOnlyLooksIsRefused(t *testing.T) {
	for step, isRefused := range map[string]bool{
		"wait: 'true'": true, "kubectl: [get pods, rollout status deployment/web, rollout history deployment/web]": true,
		"forEach: 'node-*', steps: [{kubectl: get node $node}]":                     true,
		"forEach: 'node-*', steps: [{kubectl: cordon $node}, {kubectl: get nodes}]": false,
		"kubectl: [cordon node-0, get pods]":                                        false,
	} {
		for _, metric := range []string{"convergence_seconds", "step_seconds"} {
			err := planning.Check(decode(t, "  steps: [{name: s, "+step+"}]\n  measure: [{metric: "+metric+", fault: s}]\n"))
			want := isRefused && metric != "step_seconds"
			if (err != nil) != want || want && !strings.Contains(err.Error(), "measure[0].fault") {
				t.Errorf("%s after %s: %v", metric, step, err)
			}
		}
	}
}
