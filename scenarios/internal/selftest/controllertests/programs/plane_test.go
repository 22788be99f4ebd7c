//go:build linux

// These tests run a small program of our own in the place of the controller manager and the scheduler.

package programs_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/observe/runlog"
)

const scenarioText = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: plane}
spec:
  cluster: {nodePools: [{name: node, count: 1}], %s}
  steps:
  - {name: before, %s}
  - name: up
    after: before+%v
    kubectl: apply -f -
    manifest: |
      apiVersion: apps/v1
      kind: ReplicaSet
      metadata: {name: web}
      spec:
        replicas: 2
        selector: {matchLabels: {app: web}}
        template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: web}]}}
  %s
`

// trial is a run of scenarioText.
type trial struct {
	// cluster, before and more are parts of the text. The ReplicaSet comes a pause after the step before.
	cluster, before, more string
	pause                 time.Duration
	options               scenarios.Options
}

type outcome struct {
	*reports.Report
	log  string
	pods []*corev1.Pod
}

// both is set by TestProgramsOfTheControlPlane.
var both foreign.ControlPlane

func (x trial) scenario(t *testing.T) *scenarios.Scenario {
	t.Helper()
	if x.before == "" {
		x.before = `wait: "true"`
	}
	all, err := scenarios.Decode("plane.yaml", fmt.Appendf(nil, scenarioText, x.cluster, x.before, x.pause+time.Second, x.more))
	if err != nil {
		t.Fatal(err)
	}
	return all[0]
}

func (x trial) try(t *testing.T) (outcome, error) {
	t.Helper()
	var log runlog.Recorder
	if x.options.ControlPlane == nil {
		x.options.ControlPlane = &both
	}
	x.options.Seed, x.options.Configure = 1, log.Configure
	run, err := scenarios.Start(x.scenario(t), x.options)
	if err != nil {
		return outcome{}, err
	}
	defer func() { _ = run.Close() }() // Follow returns the error.
	run.Cluster().Containers().LogControllerOutput()
	var lines strings.Builder
	if err := errors.Join(log.Follow(t.Context(), run, scenarios.End()), log.WriteText(&lines, &runlog.Selection{}, 0)); err != nil {
		return outcome{}, err
	}
	return outcome{run.Report(), lines.String(), api.Items[*corev1.Pod](run.Cluster().Store().List(api.Pods, "default", nil))}, nil
}

func (x trial) run(t *testing.T) outcome {
	t.Helper()
	o, err := x.try(t)
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func (o outcome) wantHeld(t *testing.T) {
	t.Helper()
	if !o.Held() || len(o.pods) != 2 || !api.IsPodReady(o.pods[0]) {
		t.Fatalf("%d pods, and the findings %v", len(o.pods), o.Findings())
	}
}

func (o outcome) wantInLog(t *testing.T, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(o.log, text) {
			t.Errorf("the log lacks %q", text)
		}
	}
}

func (o outcome) wantViolation(t *testing.T, g reports.Guarantee) {
	t.Helper()
	if !slices.ContainsFunc(o.Findings(), func(f reports.Finding) bool { return f.Guarantee == g }) {
		t.Errorf("%s was not violated: %v", g, o.Findings())
	}
}

func (o outcome) note(code reports.Code) string {
	var texts []string
	for _, n := range o.AllNotes() {
		if n.Code == code {
			texts = append(texts, n.Message)
		}
	}
	return strings.Join(texts, "\n")
}

func (o outcome) paused(g reports.Guarantee, why reports.Reason) bool {
	return slices.ContainsFunc(o.Checks, func(c reports.CheckCoverage) bool {
		return c.Guarantee == g && slices.ContainsFunc(c.Pauses, func(p reports.CheckPause) bool { return p.Reason == why })
	})
}

func TestProgramsOfTheControlPlane(t *testing.T) {
	file := filepath.Join(t.TempDir(), "plane")
	err := foreign.Build(t.Context(), foreign.BuildRequest{Folder: "testdata/plane", Package: ".", Output: file})
	if errors.Is(err, errors.ErrUnsupported) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	both = foreign.ControlPlane{ControllerManager: file, Scheduler: file}
	t.Run("take the place of the models", takeThePlace)
	t.Run("get the scenario's settings", getSettings)
	t.Run("repeat, also from a recording", repeat)
	t.Run("meet the faults of watches", meetWatchFaults)
	t.Run("are restarted", areRestarted)
	t.Run("are refused a share of their writes", areRefusedWrites)
	t.Run("are judged", areJudged)
	t.Run("lack what only models have", lackWhatModelsHave)
	t.Run("are judged in pods too", areJudgedInPods)
}

func takeThePlace(t *testing.T) {
	o := trial{}.run(t)
	o.wantHeld(t)
	o.wantInLog(t, "creates pod/default/web-", "binds pod/default/web-")
	for _, p := range o.ControlPlane {
		if p.Starts != 3 || p.Version != "v1.37.99" || p.File != "plane" {
			t.Errorf("the report has %+v", p)
		}
	}
	if said := o.note(reports.CodeRealProgram); strings.Count(said, "v1.37.99; its computation takes no simulated time") != 2 {
		t.Errorf("the notes say %q", said)
	}
	if said := o.note(reports.CodeChecksIdle); said != "" {
		t.Error(said)
	}
}

func getSettings(t *testing.T) {
	o := trial{cluster: `controllerManager: {extraArgs: {node-monitor-grace-period: 20s, feature-gates: Mine=true, of-my-fork: "7"}},
    scheduler: {extraArgs: {kube-api-qps: "7"}}`}.run(t)
	o.wantHeld(t)
	o.wantInLog(t, "--node-monitor-grace-period=20s", "--feature-gates=Mine=true", "--of-my-fork=7", `"qps":7`)
	o = trial{cluster: `controllerManager: {extraArgs: {controllers: "*,-ttl-controller", enable-garbage-collector: "false"}},
    scheduler: {extraArgs: {leader-elect-lease-duration: 15s}}`}.run(t)
	o.wantInLog(t, "--controllers=* ", "--controllers=-ttl-controller", "--leader-elect-lease-duration=15s") // Defaults count too.
	if said := o.note(reports.CodeChecksIdle); !strings.Contains(said, "gc-dependents") || !o.paused("gc-owner-exists", "Disabled") {
		t.Errorf("without a garbage collector, the notes say %q", said)
	}
	_, err := trial{cluster: `scheduler: {extraArgs: {unknown: "yes"}}`}.try(t)
	if !errors.Is(err, containers.ErrProgramStart) || !strings.Contains(err.Error(), "unknown flag: --unknown") {
		t.Errorf("an unknown flag leads to %v", err)
	}
	_, err = trial{cluster: `scheduler: {extraArgs: {my-plugin-file: /missing}}`}.try(t)
	if !errors.Is(err, containers.ErrProgramStart) || !strings.Contains(err.Error(), "no such plugin") {
		t.Errorf("an exit after a request leads to %v", err)
	}
}

func repeat(t *testing.T) {
	s, path := trial{}.scenario(t), filepath.Join(t.TempDir(), "recording")
	run, err := scenarios.Start(s, scenarios.Options{Seed: 1, ControlPlane: &both, SecondRun: true})
	if err != nil {
		t.Fatal(err)
	}
	first, err := run.Finish(t.Context())
	if err = errors.Join(err, run.SaveRecording(path), run.Close()); err != nil {
		t.Fatal(err)
	}
	replayed, err := scenarios.Run(t.Context(), s, scenarios.Options{Seed: 1, Replay: path})
	if err != nil {
		t.Fatal(err)
	}
	if first.Repeating.State != reports.Repeats || replayed.Digest != first.Digest || len(replayed.ControlPlane) != 2 {
		t.Errorf("the second run: %+v; the digests: %s and %s", first.Repeating, first.Digest, replayed.Digest)
	}
}

func meetWatchFaults(t *testing.T) {
	const late = `expect: [{name: late, from: up, always: "list('Pod', 'default').size() == 0 || since('up') > duration('20s')"}]`
	const watch = "kind: WatchChaos, spec: {component: controller-manager, mode: all, resources: [replicasets], "
	for _, chaos := range []string{
		watch + "action: freeze, duration: 30s}",
		watch + "action: delay, delay: 25s, duration: 30s}",
		watch + "action: coalesce, delay: 25s, duration: 30s}",
		"kind: ControllerChaos, spec: {action: freeze-watch, image: kube-controller-manager, resources: [replicasets], duration: 30s}",
	} {
		o := trial{before: "chaos: {" + chaos + "}", more: late}.run(t)
		o.wantHeld(t)
		if !o.paused("endpoint-readiness", "WatchHeld") || o.paused("scheduler-placement", "WatchHeld") {
			t.Errorf("%s pauses the wrong checks: %v", chaos, o.Checks)
		}
	}
	for _, action := range []string{"expire", "drop-connection"} {
		o := trial{before: "chaos: {" + watch + "action: " + action + "}}"}.run(t)
		o.wantHeld(t)
		o.wantInLog(t, "the watch has ended: /apis/apps/v1/replicasets")
	}
}

func areRestarted(t *testing.T) {
	const scheduler = "chaos: {kind: ControlPlaneChaos, spec: {component: scheduler, "
	for chaos, starts := range map[string]int{
		scheduler + "action: restart, afterWrites: 1}}":                                                          4,
		scheduler + "action: pause, mode: all, duration: 30s}}":                                                  4, // The leader exits.
		"chaos: {kind: NodeChaos, spec: {action: crash, mode: all, duration: 20s, selector: {nodes: ['cp-*']}}}": 6,
	} {
		x := trial{before: chaos}
		if starts == 6 {
			x.pause = time.Minute
		}
		o := x.run(t)
		o.wantHeld(t)
		if got := o.ControlPlane[1].Starts; got != starts {
			t.Errorf("%s: %d starts, want %d", chaos, got, starts)
		}
	}
}

func areRefusedWrites(t *testing.T) {
	const chaos = "chaos: {kind: ControllerChaos, spec: {action: refuse-write, image: controller-manager, percent: 100, duration: 30s}}"
	const late = `expect: [{name: late, from: up, always: "list('Pod', 'default').size() == 0 || since('up') > duration('25s')"}]`
	trial{before: chaos, more: late}.run(t).wantHeld(t)
}

func areJudged(t *testing.T) {
	trial{cluster: `controllerManager: {extraArgs: {leader-elect: "false"}}`}.run(t).wantViolation(t, "replicaset-size")

	o := trial{cluster: `controllerManager: {extraArgs: {anonymous: "yes"}}`}.run(t)
	if said := o.note(reports.CodeChecksIdle); !strings.HasSuffix(said, ": replicaset-size") || !o.paused("replicaset-size", "NeverSeen") {
		t.Errorf("a check that never saw its component says %q", said)
	}

	o = trial{cluster: `scheduler: {extraArgs: {panics: "yes"}}`, options: scenarios.Options{Duration: time.Minute}}.run(t)
	if !slices.ContainsFunc(o.Findings(), func(f reports.Finding) bool { return f.Code == reports.CodeControllerPanic }) {
		t.Errorf("a panic leads to %v", o.Findings())
	}
}

func lackWhatModelsHave(t *testing.T) {
	for name, x := range map[string]trial{
		"explain":   {options: scenarios.Options{Explain: []string{"web-*"}}},
		"bug":       {more: "bugs: [replicaset/creates-twice]"},
		"rare":      {more: "rare: [scheduler/slow-binding]"},
		"failpoint": {before: `chaos: {kind: FailpointChaos, spec: {failpoint: scheduler/before-bind, terms: '1*return("crash")'}}`},
		"metric":    {more: "measure: [{metric: scheduler_pending_pods, max: 1}]"},
		"policy":    {cluster: "scheduler: {policy: fgd}"},
	} {
		if _, err := x.try(t); !errors.Is(err, cluster.ErrOnlyModel) {
			t.Errorf("%s: %v", name, err)
		}
	}
	x := trial{more: "bugs: [replicaset/creates-twice]"}
	x.options.ControlPlane = &foreign.ControlPlane{Scheduler: both.Scheduler}
	x.run(t).wantViolation(t, "replicaset-size")
}

// Two managers without an election, and with the credentials of their pods. It comes last, because it registers an image.
func areJudgedInPods(t *testing.T) {
	if err := foreign.RegisterProgram("test/plane", both.ControllerManager); err != nil {
		t.Fatal(err)
	}
	const start = `manifest: "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: all},
    roleRef: {kind: ClusterRole, name: cluster-admin}, subjects: [{kind: ServiceAccount, name: default, namespace: kube-system}]}",
    kubectl: [apply -f -,
    "run a -n kube-system --image=test/plane -- --leader-elect=false --only-pods=yes",
    "run b -n kube-system --image=test/plane -- --leader-elect=false --only-pods=yes"]`
	x := trial{cluster: `controllerManager: {extraArgs: {controllers: "*,-replicaset-controller"}}`, before: start, pause: 30 * time.Second}
	x.options.ControlPlane = &foreign.ControlPlane{}
	x.run(t).wantViolation(t, "replicaset-size")
}
