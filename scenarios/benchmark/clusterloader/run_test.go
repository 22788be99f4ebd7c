package clusterloader

import (
	"encoding/xml"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
	"github.com/fauxkube/fauxkube/sim"
)

// outcome is a run of a test on three nodes.
type outcome struct {
	*reports.Report
	files []benchmark.File
	// writes are the test's changes of ConfigMaps, such as "create cm-0", and times says when they were committed.
	writes []string
	times  []time.Duration
}

func run(t *testing.T, config string, more ...string) *outcome {
	t.Helper()
	all, err := load(t, Options{Nodes: 3}, config, more...)
	if err != nil {
		t.Fatal(err)
	}
	e, err := scenarios.Start(compose.UseBenchmark(&scenarios.Scenario{APIVersion: format.APIVersion, Kind: format.Kind}, all[0]),
		scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	o := &outcome{}
	e.Cluster().Store().OnCommit(func(c cluster.Commit) {
		for _, change := range c.Changes {
			if _, name, _ := strings.Cut(change.Key, "/"); change.Resource == api.ConfigMaps && strings.HasPrefix(name, "cm") {
				verb := map[[2]bool]string{{false, true}: "create", {true, true}: "patch", {true, false}: "delete"}[[2]bool{change.Old != nil, change.New != nil}]
				o.writes, o.times = append(o.writes, verb+" "+name), append(o.times, c.At.Duration())
			}
		}
	})
	if o.Report, err = e.Finish(t.Context()); err != nil {
		t.Fatal(err)
	}
	o.files = e.BenchmarkFiles(o.Report)
	return o
}

func (o *outcome) value(t *testing.T, metric string) float64 {
	t.Helper()
	i := slices.IndexFunc(o.Measures, func(m reports.Measure) bool { return m.Metric == metric })
	if i < 0 {
		t.Fatalf("no measure %q among %+v", metric, o.Measures)
	}
	return *o.Measures[i].Value
}

func (o *outcome) file(prefix string) string {
	for _, f := range o.files {
		if strings.HasPrefix(f.Name, prefix) {
			return string(f.Data)
		}
	}
	return ""
}

// junit returns the verdict of each case of junit.xml.
func (o *outcome) junit(t *testing.T) (verdicts []string) {
	t.Helper()
	var suite junitSuite
	if err := xml.Unmarshal([]byte(o.file("junit.xml")), &suite); err != nil {
		t.Fatal(err)
	}
	for _, c := range suite.Cases {
		verdicts = append(verdicts, map[[2]bool]string{{}: "passed", {true, false}: "failed", {false, true}: "skipped"}[[2]bool{c.Failure != nil, c.Skipped != nil}])
	}
	return verdicts
}

func (o *outcome) codes() (all []reports.Code) {
	for _, f := range o.Findings() {
		all = append(all, f.Code)
	}
	return all
}

const sequence = "name: t\ntuningSets: [{name: s, parallelismLimitedLoad: {parallelismLimit: 1}}]\nsteps:\n"

func phaseStep(replicas int, bundle string) string {
	return fmt.Sprintf("- phases: [{namespaceRange: {min: 1, max: 1}, tuningSet: s, replicasPerNamespace: %d, objectBundle: [%s]}]\n", replicas, bundle)
}

func measureStep(method, params string) string {
	return fmt.Sprintf("- measurements: [{Method: %s, Identifier: %[1]s, Params: {%s}}]\n", method, params)
}

func deployments(fill string) string {
	return "{basename: web, objectTemplatePath: deployment.yaml, templateFillMap: {" + fill + "}}"
}

func TestPhasesCreatePatchAndDelete(t *testing.T) {
	bundle := func(value string) string {
		return "{basename: cma, objectTemplatePath: data.yaml, templateFillMap: {V: " + value + "}}, {basename: cmb, objectTemplatePath: configmap.yaml}"
	}
	const unknown = "{basename: cmx, objectTemplatePath: configmap.yaml, listUnknownObjectOptions: {labelSelector: {matchLabels: {v: c}}}}"
	o := run(t, sequence+phaseStep(1, bundle("a"))+phaseStep(2, bundle("b"))+phaseStep(2, bundle("c"))+phaseStep(3, unknown)+phaseStep(1, bundle("d")),
		"data.yaml", configMap+"  labels:\n    v: {{.V}}\n")
	want := []string{
		"create cma-0", "create cmb-0", "create cma-1", "create cmb-1", "patch cma-0", "patch cma-1",
		"create cmx-2", // Two objects have the label already.
		"delete cmb-1", "delete cma-1",
	}
	if !o.Held() || len(o.writes) != len(want)+3 || !slices.Equal(o.writes[:len(want)], want) {
		t.Errorf("got %v with %v, want %v and the deletion of three with their namespace", o.writes, o.Findings(), want)
	}
}

func TestTuningSetsPaceActions(t *testing.T) {
	sets := []struct {
		set         string
		least, most float64 // seconds from the first of 41 creations to the last
	}{
		{"qpsLoad: {qps: 10}", 3.9, 4.1},
		{"steppedLoad: {burstSize: 20, stepDelay: 3s}", 5.9, 6.1},
		{"timeLimitedLoad: {timeLimit: 4.1s}", 3.9, 4.1},
		{"RandomizedTimeLimitedLoad: {timeLimit: 4s}", 3, 4},
		{"randomizedLoad: {averageQps: 10}", 3, 5},
		{"poissonLoad: {expectedActionsPerSecond: 10}", 2, 6},
		{"globalQPSLoad: {qps: 10, burst: 11}", 2.9, 3.1},
		{"parallelismLimitedLoad: {parallelismLimit: 41}", 0, .1},
	}
	head, steps := "tuningSets:\n", "steps:\n"
	for i, c := range sets {
		head += fmt.Sprintf("- {name: s%d, %s}\n", i, c.set)
		steps += strings.Replace(phaseStep(41, fmt.Sprintf("{basename: cm%d, objectTemplatePath: configmap.yaml}", i)), "Set: s", fmt.Sprint("Set: s", i), 1)
	}
	o := run(t, head+steps)
	for i, c := range sets {
		if took := (o.times[41*i+40] - o.times[41*i]).Seconds(); took < c.least || took > c.most {
			t.Errorf("%s took %.2f s, want from %v to %v", c.set, took, c.least, c.most)
		}
	}
}

func TestMeasurementsOfAHealthyCluster(t *testing.T) {
	const selected = "labelSelector: group=test"
	gathered := [][2]string{
		{"WaitForControlledPodsRunning", "apiVersion: apps/v1, kind: Deployment, " + selected}, {"PodStartupLatency", selected},
		{"SchedulingThroughput", selected}, {"APIResponsivenessPrometheus", "useSimpleLatencyQuery: true, enableViolations: true"},
		{"NetworkProgrammingLatency", "threshold: 30s"}, {"SchedulingMetrics", ""}, {"SchedulingThroughputPrometheus", ""},
		{"APIAvailability", "pollFrequency: 1s, threshold: 99"}, {"ServiceCreationLatency", selected},
	}
	var start, gather string
	for _, m := range gathered {
		start, gather = start+measureStep(m[0], "action: start, "+m[1]), gather+measureStep(m[0], "action: gather, "+m[1])
	}
	const service = "apiVersion: v1\nkind: Service\nmetadata: {labels: {group: test}}\nspec: {type: LoadBalancer, selector: {group: test}, ports: [{port: 80}]}\n"
	config := sequence + start + phaseStep(2, deployments("Replicas: 5")+", {basename: lb, objectTemplatePath: service.yaml}") +
		measureStep("ServiceCreationLatency", "action: waitForReady") +
		measureStep("Timer", "action: start, label: pause") + measureStep("Sleep", "duration: 7s") + measureStep("Timer", "action: stop, label: pause") +
		measureStep("Timer", "action: gather") + measureStep("WaitForRunningPods", "desiredPodCount: 10, "+selected) +
		measureStep("WaitForNodes", "minDesiredNodeCount: 3, maxDesiredNodeCount: 3, refreshInterval: 1s, labelSelector: pool=node") +
		measureStep("WaitForGenericK8sObjects", "objectGroup: apps, objectVersion: v1, objectResource: deployments, namespaceRange: {min: 1, max: 1}, "+
			"successfulConditions: [Available=True], minDesiredObjectCount: 2") + gather
	o := run(t, config, "service.yaml", service)
	if !o.Held() {
		t.Fatal(o.Findings())
	}
	for metric, want := range map[string][2]float64{
		"PodStartupLatency pod_startup_seconds p99":                           {1, 5},
		"SchedulingThroughput pods_per_second max":                            {2, 2}, // Ten pods in an interval of 5 s.
		"SchedulingThroughputPrometheus pods_per_second max":                  {2, 2},
		"APIResponsivenessPrometheus single objects latency_seconds p99":      {.049, .1},
		"NetworkProgrammingLatency latency_seconds p99":                       {.2, 5},
		"SchedulingMetrics e2e_scheduling_seconds p99":                        {.001, 1},
		"APIAvailability percent":                                             {100, 100},
		"ServiceCreationLatency create_to_available_loadbalancer_seconds p99": {1, 120},
		"Timer pause_seconds":                                                 {7, 7},
	} {
		if got := o.value(t, metric); got < want[0] || got > want[1] {
			t.Errorf("%s is %v, want from %v to %v", metric, got, want[0], want[1])
		}
	}
	if text := o.file("APIResponsivenessPrometheus_t_"); !strings.Contains(text, `"Count": "10",`+"\n"+`        "Resource": "pods",`) {
		t.Errorf("the ten pods are not counted:\n%s", text)
	}
	if text := o.file("SchedulingMetrics_"); !strings.Contains(text, `"Filter"`) || strings.Contains(text, `"Bind"`) || len(o.NotMeasured()) != 2 {
		t.Errorf("want Filter, and notes for Bind and single hosts; got %v and\n%s", o.NotMeasured(), text)
	}
	if again := run(t, config, "service.yaml", service); again.Digest != o.Digest || again.file("PodStartupLatency_") != o.file("PodStartupLatency_") {
		t.Error("two runs differ")
	}
}

func TestJobsRunAsLongAsTheySleep(t *testing.T) {
	const job = "apiVersion: batch/v1\nkind: Job\nspec:\n  template:\n    spec:\n      restartPolicy: Never\n" +
		"      containers: [{name: a, image: example.com/perf-tests/sleep:1, args: [20s], imagePullPolicy: Never}]\n"
	o := run(t, sequence+measureStep("WaitForFinishedJobs", "action: start")+measureStep("JobLifecycleLatency", "action: start")+
		phaseStep(1, "{basename: j, objectTemplatePath: job.yaml}")+measureStep("WaitForFinishedJobs", "action: gather, timeout: 5s")+
		measureStep("JobLifecycleLatency", "action: gather"), "job.yaml", job)
	if got := o.value(t, "JobLifecycleLatency start_to_complete_seconds p99"); got < 20 || got > 30 || !slices.Equal(o.codes(), []reports.Code{reports.CodeStepFailed}) {
		t.Errorf("the Job took %v s, with %v; want about 20 s, which is too long for the wait", got, o.Findings())
	}
}

func TestWhatDoesNotHoldFails(t *testing.T) {
	const wait, outOfBounds, stepFailed = "WaitForControlledPodsRunning", reports.CodeMeasureOutOfBounds, reports.CodeStepFailed
	for _, c := range []struct {
		method, start, gather, fill string
		want                        reports.Code
	}{
		{"PodStartupLatency", "threshold: 100ms", "", "", outOfBounds},
		{"PodStartupLatency", "perc90Threshold: 100ms", "", "", outOfBounds},
		{"PodStartupLatency", "namespace: '', labelSelector: group=test", "", ", CPU: 99", stepFailed},
		{"NetworkProgrammingLatency", "threshold: 30s", "", "", stepFailed},
		{"SchedulingThroughput", "labelSelector: group=test", "threshold: 10", "", outOfBounds},
		{"APIResponsivenessPrometheus", "", "enableViolations: true, singleResourceThreshold: 1ms", "", outOfBounds},
		{"APIResponsivenessPrometheus", "", `enableViolations: true, customThresholds: "[{verb: PUT, resource: leases, scope: resource, threshold: 1ms}]"`, "", outOfBounds},
		{"SLOMeasurement", "", "overrides: {SchedulingThroughputPrometheus: {enableViolations: true, threshold: 10}}", "", outOfBounds},
		{wait, "apiVersion: apps/v1, kind: Deployment, operationTimeout: 1m", "", ", CPU: 99", stepFailed},
	} {
		o := run(t, sequence+measureStep(c.method, "action: start, "+c.start)+phaseStep(1, deployments("Replicas: 1"+c.fill))+
			measureStep("Sleep", "duration: 10s")+measureStep(c.method, "action: gather, "+c.gather))
		if want := []string{"failed", "passed", "passed", "passed", "failed"}; !slices.Equal(o.codes(), []reports.Code{c.want}) || !slices.Equal(o.junit(t)[:5], want) {
			t.Errorf("%s %s: got %v and %v, want %s and %v", c.method, c.gather, o.Findings(), o.junit(t), c.want, want)
		}
		if failedPods := o.file(wait); c.method == wait && !strings.Contains(failedPods, "PendingNotScheduled") {
			t.Errorf("the file of failed pods is %q", failedPods)
		}
	}
}

func TestTheInitialEventsOfWatchesHaveThresholds(t *testing.T) {
	const calls = "APIResponsivenessPrometheus"
	o := run(t, sequence+measureStep(calls, "action: start")+measureStep("WaitForRunningPods", "desiredPodCount: 0, fieldSelector: metadata.name=none")+
		measureStep(calls, "action: gather, enableViolations: true, useSimpleLatencyQuery: true, "+
			`customThresholds: "[{verb: WATCHLIST, resource: pods, scope: resource, threshold: 1ms}]"`))
	if !slices.Equal(o.codes(), []reports.Code{reports.CodeMeasureOutOfBounds}) {
		t.Errorf("got %v and %v", o.Findings(), o.NotMeasured())
	}
}

func TestTheWaitLastsUntilPodsAreReplacedAndGone(t *testing.T) {
	const wait = "WaitForControlledPodsRunning"
	gather := measureStep(wait, "action: gather")
	pods := func(n int) string { // It looks once, at once.
		return measureStep("WaitForRunningPods", fmt.Sprintf("desiredPodCount: %d, labelSelector: group=test, refreshInterval: 10ms, timeout: 10ms", n))
	}
	o := run(t, sequence+measureStep(wait, "action: start, apiVersion: apps/v1, kind: Deployment")+
		phaseStep(1, deployments("Replicas: 3"))+gather+pods(3)+phaseStep(1, deployments("Replicas: 3, CPU: 2m"))+gather+pods(3)+
		phaseStep(0, deployments(""))+gather+pods(0))
	if !o.Held() {
		t.Error(o.Findings())
	}
}

func TestPodsOfAnOldTemplateDoNotEndTheWait(t *testing.T) {
	const wait = "WaitForControlledPodsRunning"
	const paused = "apiVersion: apps/v1\nkind: Deployment\nspec:\n  paused: {{.Paused}}\n  replicas: 2\n  selector: {matchLabels: {a: b}}\n" +
		"  template:\n    metadata: {labels: {a: b}}\n    spec:\n      containers:\n      - name: a\n        image: app-{{.Paused}}-1\n"
	step := func(value string) string {
		return phaseStep(1, "{basename: web, objectTemplatePath: paused.yaml, templateFillMap: {Paused: "+value+"}}") + measureStep(wait, "action: gather")
	}
	o := run(t, sequence+measureStep(wait, "action: start, apiVersion: apps/v1, kind: Deployment, operationTimeout: 30s")+step("false")+step("true"), "paused.yaml", paused)
	if want := []string{"failed", "passed", "passed", "passed", "passed", "failed"}; !slices.Equal(o.junit(t), want) {
		t.Errorf("got %v with %v, want %v", o.junit(t), o.Findings(), want)
	}
}

func TestFindingsOutsideOfTheStepsFailJUnit(t *testing.T) {
	o := run(t, "namespace: {deleteNamespaceTimeout: 10s}\n"+sequence+phaseStep(1, "{basename: c, objectTemplatePath: kept.yaml}"),
		"kept.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {finalizers: [example.com/kept]}\n")
	if !slices.Equal(o.junit(t), []string{"failed", "passed"}) {
		t.Errorf("got %v with %v", o.junit(t), o.Findings())
	}
}

func TestAFatalWaitEndsTheTest(t *testing.T) {
	o := run(t, sequence+measureStep("WaitForRunningPods", "desiredPodCount: 1, namespace: default, timeout: 5s, isFatal: true")+phaseStep(1, "{basename: cm, objectTemplatePath: configmap.yaml}"))
	if o.Held() || len(o.writes) > 0 || !slices.Equal(o.junit(t), []string{"failed", "failed"}) {
		t.Errorf("got %v, %v and %v", o.Findings(), o.writes, o.junit(t))
	}
}

func TestWhatIsNotMeasuredNeverPasses(t *testing.T) {
	o := run(t, sequence+measureStep("CPUProfile", "action: start")+measureStep("SchedulingThroughput", "action: start")+
		measureStep("PodStartupLatency", "action: start, namespace: default")+measureStep("PodStartupLatency", "action: gather"))
	var names []string
	for _, n := range o.NotMeasured() {
		names = append(names, n.Subject)
	}
	slices.Sort(names)
	if want := []string{"CPUProfile", "PodStartupLatency", "SchedulingThroughput"}; !slices.Equal(names, want) || len(o.Measures) != 1 || o.Verdict() != reports.NotSeen {
		t.Errorf("got %v and the measures %v, want %v", names, o.Measures, want)
	}
	if got, want := o.junit(t), []string{"failed", "skipped", "passed", "passed", "skipped", "skipped"}; !slices.Equal(got, want) {
		t.Errorf("junit.xml has %v, want %v", got, want)
	}
}

func TestWhatSelectsNothingIsNamed(t *testing.T) {
	const calls = "APIResponsivenessPrometheus"
	o := run(t, sequence+measureStep(calls, "action: start")+measureStep("WaitForFinishedJobs", "action: start")+measureStep("WaitForFinishedJobs", "action: gather")+
		measureStep(calls, `action: gather, customThresholds: "[{verb: PUT, resource: pdos, scope: resource, threshold: 1s}]"`)+"---\nname: second\n")
	if len(o.NotMeasured()) != 2 || !slices.ContainsFunc(o.AllNotes(), func(n reports.Note) bool { return n.Code == codeIgnored }) {
		t.Errorf("want notes on the Jobs, the threshold and the second document, got %v", o.AllNotes())
	}
}

func TestLatenciesWithoutSamplesDoNotHold(t *testing.T) {
	const calls, startup = "APIResponsivenessPrometheus", "PodStartupLatency"
	o := run(t, sequence+measureStep(calls, "action: start")+phaseStep(1, deployments("Replicas: 1"))+measureStep("Sleep", "duration: 3m")+
		measureStep(startup, "action: start, labelSelector: group=test")+measureStep(startup, "action: gather")+
		measureStep(calls, `action: gather, enableViolations: true, customThresholds: "[{verb: POST, resource: pods, scope: resource, threshold: 1ms}]"`))
	judged := slices.ContainsFunc(o.Measures, func(m reports.Measure) bool { return strings.Contains(m.Metric, "POST pods") })
	if o.Verdict() != reports.NotSeen || len(o.NotMeasured()) != 2 || judged {
		t.Errorf("got %v, %v and %+v", o.Findings(), o.NotMeasured(), o.Measures)
	}
}

func TestChecksThatAreNotSimulatedAreKnown(t *testing.T) {
	const restarts = "systemPodMetricsEnabled: true, enableRestartCountCheck: true"
	for _, c := range []struct{ method, params, want string }{
		{"Exec", "", "[Exec]"},
		{"CPUProfile", "", "[]"},
		{"GenericPrometheusQuery", "", "[]"},
		{"GenericPrometheusQuery", "enableViolations: true", "[GenericPrometheusQuery]"},
		{"DnsLookupLatency", "threshold: 0s", "[]"},
		{"SLOMeasurement", "overrides: {DnsLookupLatency: {threshold: 5s}}", "[DnsLookupLatency]"},
		{"TestMetrics", restarts + ", systemPodsFailureEnabled: false", "[]"},
		{"TestMetrics", restarts + ", clusterOOMsTrackerEnabled: 'true'", "[SystemPodMetrics ClusterOOMsTracker]"},
		{"TestMetrics", "resourceConstraints: limits.yaml", "[ResourceUsageSummary]"},
	} {
		all, err := load(t, Options{Nodes: 3}, sequence+measureStep(c.method, "action: start")+measureStep(c.method, "action: gather, "+c.params))
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(all[0].Unchecked); got != c.want {
			t.Errorf("%s with %q: got %s, want %s", c.method, c.params, got, c.want)
		}
	}
}

func TestACheckThatIsNotSimulatedLeavesTheRunUndecided(t *testing.T) {
	o := run(t, sequence+measureStep("TestMetrics", "action: start")+measureStep("TestMetrics", "action: pauseSystemPodMetrics")+
		measureStep("APIAvailability", "action: pause")+measureStep("RestartApiserver", ""))
	if o.Verdict() != reports.NotSeen || !slices.Equal(o.codes(), []reports.Code{reports.CodeNotChecked}) || o.junit(t)[0] != "failed" {
		t.Errorf("got %v and %v", o.Findings(), o.junit(t))
	}
}

func TestThresholdsOfTheWrongActionAreNamed(t *testing.T) {
	notes := func(start, gather string) int {
		return len(run(t, sequence+measureStep("PodStartupLatency", "action: start"+start)+phaseStep(1, deployments("Replicas: 1"))+
			measureStep("Sleep", "duration: 10s")+measureStep("PodStartupLatency", "action: gather"+gather)).AllNotes())
	}
	const threshold = ", threshold: 1m"
	if both, late := notes(threshold, threshold), notes("", threshold); late != both+1 {
		t.Errorf("%d notes with a threshold for both actions, and %d with one for gather only", both, late)
	}
}

func TestChaosMonkeyTakesNodesDown(t *testing.T) {
	o := run(t, "chaosMonkey: {nodeFailure: {failureRate: 0.1, interval: 10s, simulatedDowntime: 1h}}\n"+sequence+
		measureStep("WaitForNodes", "minDesiredNodeCount: 2, maxDesiredNodeCount: 2, timeout: 2m, labelSelector: pool=node"))
	if !o.Held() {
		t.Error(o.Findings())
	}
}

func TestChaosMonkeyLeavesANodeOffThatAFaultHoldsDown(t *testing.T) {
	all, err := load(t, Options{Nodes: 3}, "chaosMonkey: {nodeFailure: {failureRate: 1, interval: 10s, simulatedDowntime: 10s}}\n"+
		"name: t\nsteps: [{measurements: [{Identifier: Pause, Method: Sleep, Params: {duration: 1m}}]}]")
	if err != nil {
		t.Fatal(err)
	}
	s := compose.UseBenchmark(&scenarios.Scenario{APIVersion: format.APIVersion, Kind: format.Kind}, all[0])
	e, err := scenarios.Start(s, scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	var up []bool
	e.Cluster().Operator().Go("fault", func(task *sim.Task) {
		held, other := e.Cluster().Nodes()[0], e.Cluster().Nodes()[1]
		for held.Up() {
			task.Sleep(time.Second)
		}
		repair := fault.SwitchOf(e.Cluster(), held.Name).Fail()
		task.Sleep(15 * time.Second)
		up = append(up, other.Up(), held.Up())
		repair()
		up = append(up, held.Up())
	})
	if _, err := e.Finish(t.Context()); err != nil || !slices.Equal(up, []bool{true, false, true}) {
		t.Errorf("up are the other node, the held one, and that after the fault: %v; error %v", up, err)
	}
}

func TestOnlyMethodsWithActionsNeedAGather(t *testing.T) {
	o := run(t, `
name: t
steps:
- measurements:
  - {Identifier: Pause, Method: Sleep, Params: {action: start, duration: 1s}}
  - {Identifier: Other, Method: Sleep, Params: {action: [anything], duration: 1s}}
  - {Identifier: Nodes, Method: WaitForNodes, Params: {action: start, minDesiredNodeCount: 1, maxDesiredNodeCount: 9, refreshInterval: 1s}}
  - {Identifier: Forgotten, Method: PodStartupLatency, Params: {action: start}}`)
	var unmeasured []string
	for _, n := range o.AllNotes() {
		if n.Code == benchmark.NotMeasured("", "").Code {
			unmeasured = append(unmeasured, n.Subject)
		}
	}
	if !o.Held() || !slices.Equal(unmeasured, []string{"Forgotten (PodStartupLatency)"}) {
		t.Errorf("not measured: %q; findings: %v", unmeasured, o.codes())
	}
}
