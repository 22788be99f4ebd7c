package runtests_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

const head = "apiVersion: fauxkube.dev/v1alpha1\nkind: Scenario\nmetadata: {name: test}\nspec:\n"

// decode reads a scenario whose spec is the given YAML, indented by two.
func decode(t testing.TB, spec string) *scenarios.Scenario {
	t.Helper()
	all, err := scenarios.Decode("test.yaml", []byte(head+strings.Trim(spec, "\n")+"\n"))
	if err != nil {
		t.Fatal(err)
	}
	return all[0]
}

// Everything that can be known beforehand is one message each, with file, line and field, before anything runs.
func TestMistakesAreFoundBeforeTheRun(t *testing.T) {
	cases := []struct{ name, spec, want string }{
		{"a kubectl verb", "  steps:\n  - {kubectl: logs web}", "test.yaml:6: spec.steps[0].kubectl: kubectl logs web: not one of the commands that are simulated"},
		{"a missing manifest", "  steps:\n  - {kubectl: apply -f none.yaml}", "none.yaml: no such file"},
		{"an unknown kind", "  steps:\n  - kubectl: apply -f -\n    manifest: |\n      apiVersion: example.com/v1\n      kind: Widget\n      metadata: {name: w}", "test.yaml:9: spec.steps[0].manifest: no matches for kind"},
		{"an unused manifest", "  steps:\n  - {kubectl: scale deploy/web --replicas=2, manifest: 'kind: x'}", "test.yaml:6: spec.steps[0].manifest: no command reads it with -f -"},
		{"a wait", "  steps:\n  - wait: get('Deployment', 'a/b').status.availableReplica == 1", "test.yaml:6: spec.steps[0].wait: column 32: undefined field 'availableReplica'"},
		{"an expectation", "  expect:\n  - {name: x, never: list('Podz').size() > 0}", `test.yaml:6: spec.expect[0].never: column 6: "Podz" is not a kind`},
		{"since of no step", "  expect:\n  - {name: x, never: since('cut') > duration('1s')}", `spec.expect[0].never: since("cut"): no step is called that`},
		{"an API server that there is not", "  expect:\n  - {name: x, never: 'true', view: apiserver-7}", `"apiserver-7" is not an API server of this cluster: want apiserver-0 to apiserver-1`},
		{"a fault", "  steps:\n  - chaos:\n      kind: NodeChaos\n      spec:\n        action: crash\n        moode: one", "test.yaml:10: spec.steps[0].chaos.spec.moode: unknown field; did you mean mode?"},
		{"a misspelt argument", "  cluster:\n    controllerManager:\n      extraArgs: {node-monitor-graceperiod: 20s}", "test.yaml:7: spec.cluster.controllerManager.extraArgs.node-monitor-graceperiod: kube-controller-manager has no such setting; did you mean node-monitor-grace-period?"},
		{"an argument that is not modelled", "  cluster: {apiServer: {extraArgs: [{name: watch-cache-sizes, value: pods#0}]}}", "test.yaml:5: spec.cluster.apiServer.extraArgs.watch-cache-sizes: kube-apiserver has this, but it is not modelled here"},
		{"an argument without its unit", "  cluster: {controllerManager: {extraArgs: {node-monitor-period: 20}}}", `"20" is not a duration`},
		{"a grace period that is too short", "  cluster: {controllerManager: {extraArgs: {node-monitor-grace-period: 9s}}}", "test.yaml:5: spec.cluster.controllerManager.extraArgs.node-monitor-grace-period: 9s must be greater than the 10s"},
		{"an election without a majority of time", "  cluster: {etcd: {local: {extraArgs: {election-timeout: 100}}}}", "100 must be at least 5 times heartbeat-interval, which is 100"},
		{"a kubelet's field that does not exist", "  cluster: {nodePools: [{name: a, count: 1, kubeletConfiguration: {maxPod: 3}}]}", "test.yaml:5: spec.cluster.nodePools[0].kubeletConfiguration.maxPod: KubeletConfiguration has no such setting; did you mean maxPods?"},
		{"a kubelet's field that is not modelled", "  cluster: {nodePools: [{name: a, count: 1, kubeletConfiguration: {qosReserved: {memory: 50%}}}]}", "qosReserved.memory: KubeletConfiguration has this, but it is not modelled here"},
		{"a kubelet's configuration that plays no part", "  cluster: {nodePools: [{name: a, count: 1, kubelet: {stages: x.yaml}, kubeletConfiguration: {maxPods: 3}}]}", "x.yaml: no such file"},
		{"a rate beside a scheduler's file", "  cluster: {scheduler: {config: x.yaml, extraArgs: {kube-api-qps: 3}}}", "kube-scheduler ignores this beside a configuration file"},
		{"an image pattern", "  cluster: {images: {'shop/*': {size: 1Mi}}}", `"shop/*": only a whole tag may be *`},
		{"a cost", "  cluster: {costs: {etcd.fsync: {p99: 1ms}}}", "has a p99 without a p50"},
		{"stages", "  cluster: {nodePools: [{name: a, count: 1, kubelet: {stages: none.yaml}}]}", "none.yaml: no such file"},
		{"a scheduler's configuration", "  cluster: {scheduler: {config: none.yaml}}", "test.yaml: spec.cluster.scheduler: none.yaml: no such file"},
		{"a feature gate", "  cluster: {scheduler: {featureGates: {DRAListTypeAttributes: true}}}",
			"feature gate DRAListTypeAttributes=true is not supported: only the default, false, is"},
		{"a percentile of one number", "  measure:\n  - {metric: nodes_used, percentile: 50}", "nodes_used is a single number"},
		{"a histogram without a percentile", "  measure:\n  - {metric: scheduler_preemption_victims}", "requires a percentile"},
		{"a metric of comparisons", "  measure:\n  - {metric: failed_checks}", "only compare and tune measure failed_checks"},
		{"a measure of nothing", "  measure:\n  - {metric: unavailability_second, max: 1s}", `test.yaml:6: spec.measure[0]: no metric is called "unavailability_second"; did you mean unavailability_seconds?`},
		{"a measure with a label that there is not", "  measure:\n  - {metric: apiserver_request_total, labels: {verbs: LIST}, max: 1}", `apiserver_request_total has no label "verbs"; did you mean verb?`},
		{"a metric in an expression", "  expect:\n  - {never: \"metric('apiserver_request_totl') > 5.0\"}", `no metric is called "apiserver_request_totl"; did you mean apiserver_request_total?`},
		{"a label value", "  expect:\n  - {never: \"metric('scheduler_schedule_attempts_total', 'result=Unschedulable') > 0\"}", "did you mean unschedulable?"},
		{"a class of statuses", "  expect:\n  - {never: \"metric('apiserver_request_total', 'code=5xx') > 0\"}", "want one HTTP status"},
		{"a metric of the end in an expression", "  expect:\n  - {never: \"metric('convergence_seconds') > 5.0\"}", "is only available at the end of the run"},
		{"an expectation about nothing", "  expect:\n  - {always: \"list('Pod').size() >= 0\"}", "test.yaml:6: spec.expect[0].always: it is true whatever the cluster does"},
		{"a measure of no percentile", "  measure:\n  - {metric: pod_startup, max: 1s}", "pod_startup requires a percentile"},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			err := planning.Check(decode(t, c.spec))
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got  %v\nwant %s", err, c.want)
			}
			if _, err := scenarios.Run(t.Context(), decode(t, c.spec), scenarios.Options{}); err == nil {
				t.Error("Run took it")
			}
		})
	}
}

func TestAllMistakesAreNamedAtOnce(t *testing.T) {
	err := planning.Check(decode(t, "  steps:\n  - {kubectl: logs web}\n  - {wait: '1 =='}\n  expect:\n  - {name: x, never: 'nothing'}"))
	if err == nil || strings.Count(err.Error(), "test.yaml:") != 3 {
		t.Errorf("got %v", err)
	}
}

// Manifests and stages are found relative to the scenario's file.
func TestPathsStartFromTheFile(t *testing.T) {
	folder := t.TempDir()
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write("s.yaml", head+"  steps:\n  - {kubectl: apply -f app.yaml}\n")
	write("app.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n")
	all, err := scenarios.Load(filepath.Join(folder, "s.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	if err := planning.Check(all[0]); err != nil {
		t.Error(err)
	}
}

func TestUnknownKindsCanBeSkipped(t *testing.T) {
	s := decode(t, "  steps:\n  - kubectl: apply -f -\n    manifest: |\n      apiVersion: example.com/v1\n      kind: Widget\n      metadata: {name: w}\n      ---\n      apiVersion: v1\n      kind: ConfigMap\n      metadata: {name: c}")
	s.SkipUnknownKinds = true
	if err := planning.Check(s); err != nil {
		t.Error(err)
	}
}

// A mistake in a repeated step is reported for its first node only.
func TestMistakesInRepeatedStepsAreReportedOnce(t *testing.T) {
	s, err := scenarios.Decode("x.yaml", []byte(head+"  steps:\n  - forEach: node-*\n    steps: [{kubectl: drian $node}, {wait: 'nothing($node)'}]\n"))
	if err != nil {
		t.Fatal(err)
	}
	if err := planning.Check(s[0]); err == nil || strings.Count(err.Error(), "drian") != 1 || strings.Count(err.Error(), "nothing") != 1 {
		t.Errorf("got %v", err)
	}
}

func TestABrokenTraceGivesOneError(t *testing.T) {
	err := planning.Check(decode(t, "  steps:\n  - {name: c, requests: {url: 'http://web.default/', trace: {file: none.csv}, for: 1m}}\n"+
		"  expect:\n  - finally: requests('c').failed == 0"))
	if err == nil || strings.Contains(err.Error(), "\n") {
		t.Errorf("got %v, want one error", err)
	}
}

func TestAnUnknownAnchorIsNotQuoted(t *testing.T) {
	_, err := scenarios.Decode("test.yaml", []byte("password: *hunter2\n"))
	if err == nil || strings.Contains(err.Error(), "hunter2") || !strings.Contains(err.Error(), "in quotes") {
		t.Errorf("got %v", err)
	}
}
