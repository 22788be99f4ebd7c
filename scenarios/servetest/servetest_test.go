package servetest_test

import (
	"bytes"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/serve"
	"github.com/fauxkube/fauxkube/scenarios/serve/session"
	"github.com/fauxkube/fauxkube/scenarios/servetest"
)

const crash = `
apiVersion: fauxkube.dev/v1alpha1
kind: NodeChaos
spec: {action: crash, mode: one, selector: {labelSelectors: {app: web}}}
`

func createWeb(t testing.TB, config *rest.Config) {
	t.Helper()
	labels, replicas := map[string]string{"app": "web"}, int32(3)
	web := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Name: "web"}, Spec: appsv1.DeploymentSpec{
		Replicas: &replicas, Selector: &metav1.LabelSelector{MatchLabels: labels},
		Template: corev1.PodTemplateSpec{
			ObjectMeta: metav1.ObjectMeta{Labels: labels},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "web", Image: "nginx:1.25"}}},
		},
	}}
	if _, err := kubernetes.NewForConfigOrDie(config).AppsV1().Deployments("default").Create(t.Context(), web, metav1.CreateOptions{}); err != nil {
		t.Fatalf("create: %v", err)
	}
}

func expectAvailable(t *testing.T, config *rest.Config, want int32) {
	t.Helper()
	web, err := kubernetes.NewForConfigOrDie(config).AppsV1().Deployments("default").Get(t.Context(), "web", metav1.GetOptions{})
	if err != nil || web.Status.AvailableReplicas != want {
		t.Fatalf("%d replicas are available, want %d; error: %v", web.Status.AvailableReplicas, want, err)
	}
}

// An injected fault is visible to client-go, and is part of the past, the report, the recording and the exported scenario.
func TestCrashOfANode(t *testing.T) {
	var recorded bytes.Buffer
	cluster := servetest.StartWith(t, nil, serve.Options{Run: scenarios.Options{Seed: 3}, Record: &recorded})
	createWeb(t, cluster.Config)
	cluster.Settle()
	expectAvailable(t, cluster.Config, 3)
	if hit := cluster.Inject(crash); !strings.Contains(hit, "node-") {
		t.Errorf("the fault hit %q", hit)
	}
	cluster.Advance(2 * time.Minute)
	expectAvailable(t, cluster.Config, 2)
	during, err := cluster.Server.Clock(t.Context())
	if err != nil || during.Settled {
		t.Fatalf("the clock says %+v, %v", during, err)
	}
	cluster.Advance(5 * time.Minute)
	expectAvailable(t, cluster.Config, 3)

	past := rest.CopyConfig(cluster.Config)
	past.Host += "/at/" + during.Since
	expectAvailable(t, past, 2)

	report := cluster.Report()
	if last := report.Timeline[len(report.Timeline)-1]; !last.Fault {
		t.Errorf("the last step of the report is %+v", last)
	}
	recording, err := session.ReadRecording(&recorded)
	if err != nil {
		t.Fatal(err)
	}
	replayed, err := serve.Replay(t.Context(), recording, "")
	if err != nil {
		t.Fatal(err)
	}
	if replayed.Report.Digest != report.Digest || recording.Digest != report.Digest {
		t.Errorf("the digests are %s (live), %s (recorded) and %s (replayed)", report.Digest, recording.Digest, replayed.Report.Digest)
	}
	exported, _ := replayed.Scenario()
	if steps := exported.Spec.Steps; len(steps) != 2 || steps[1].Do.Field() != "chaos" || planning.Check(exported) != nil {
		t.Errorf("the exported steps are %+v: %v", steps, planning.Check(exported))
	}
}

func TestPausedClockMovesOnlyWhenTold(t *testing.T) {
	cluster := servetest.Start(t, nil)
	cluster.Pause()
	before := cluster.Now()
	cluster.Advance(time.Hour / 10)
	if got := cluster.Now().Sub(before); got != time.Hour/10 {
		t.Errorf("the clock has advanced by %v", got)
	}
	cluster.Resume()
	if now, err := cluster.Server.Clock(t.Context()); err != nil || now.Speed != "1" {
		t.Errorf("the clock says %+v, %v", now, err)
	}
}

func TestInjectedScheduleKeepsFiring(t *testing.T) {
	cluster := servetest.StartWith(t, nil, serve.Options{})
	cluster.Kubectl(`create deployment web --image="nginx"`)
	cluster.Inject(`wait: ready(get('Deployment', 'default/web'))`)
	cluster.Inject(`{kind: Schedule, spec: {schedule: "@every 1m", type: PodChaos, podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {app: web}}}}}`)
	cluster.Advance(3*time.Minute + 30*time.Second)
	if events := cluster.Kubectl("get events"); strings.Count(events, "SuccessfulCreate") != 4 {
		t.Errorf("want the first pod and three replacements:\n%s", events)
	}
}

// outcome stands in for a test that is expected to fail.
type outcome struct {
	testing.TB
	failures, logs []string
	cleanups       []func()
}

func (o *outcome) Cleanup(f func()) { o.cleanups = append(o.cleanups, f) }

func (o *outcome) Logf(format string, args ...any) {
	o.logs = append(o.logs, fmt.Sprintf(format, args...))
}

func (o *outcome) Errorf(format string, args ...any) {
	o.failures = append(o.failures, fmt.Sprintf(format, args...))
}

func (o *outcome) Fatalf(format string, args ...any) {
	o.Errorf(format, args...)
	runtime.Goexit()
}

func outcomeOf(t *testing.T, test func(testing.TB)) *outcome {
	o, done := &outcome{TB: t}, make(chan struct{})
	go func() {
		defer close(done)
		test(o)
	}()
	<-done
	for _, f := range slices.Backward(o.cleanups) {
		f()
	}
	return o
}

func scenario(t testing.TB, spec string) *scenarios.Scenario {
	t.Helper()
	all, err := scenarios.Decode("test.yaml", []byte("{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: test}, spec: "+spec+"}"))
	if err != nil {
		t.Fatalf("%v", err)
	}
	return all[0]
}

func TestWhatFailsATest(t *testing.T) {
	inject := func(step string) func(testing.TB) {
		return func(t testing.TB) { servetest.Start(t, nil).Inject(step) }
	}
	for _, c := range []struct {
		name, want string
		test       func(testing.TB)
	}{
		{"a broken guarantee", "a ReplicaSet never creates", func(t testing.TB) {
			cluster := servetest.StartWith(t, nil, serve.Options{Run: scenarios.Options{Bugs: []string{"replicaset/creates-twice"}}})
			createWeb(t, cluster.Config)
			cluster.Advance(time.Minute)
		}},
		{"an expectation that the test violates", "three nodes", func(t testing.TB) {
			cluster := servetest.Start(t, scenario(t, `{expect: [{name: three nodes, always: "list('Node').exists(n, n.metadata.name == 'node-0')"}]}`))
			cluster.Inject("nodes: {delete: [node-0]}")
		}},
		{"a scenario that fails", "before the test began", func(t testing.TB) {
			servetest.Start(t, scenario(t, "{steps: [{kubectl: delete pod nobody}]}"))
		}},
		{"a fault without effect", "image-pull-error", inject("{kind: RuntimeChaos, spec: {action: image-pull-error, mode: all, selector: {nodes: [node-0]}}}")},
		{"a fault without a victim", "no running pod matches", inject(crash)},
		{"an invalid fault", "step:2", inject("kind: NodeChaos\nspec: {action: crush, mode: one}")},
		{"a step that needs a new cluster", "only chaos, nodes", inject("requests: {url: 'http://web/', every: 1s}")},
		{"a cluster that does not settle", "cannot be scheduled", func(t testing.TB) {
			cluster := servetest.Start(t, nil)
			cluster.Kubectl("cordon node-0 node-1 node-2")
			createWeb(t, cluster.Config)
			cluster.Settle()
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := strings.Join(outcomeOf(t, c.test).failures, "\n")
			if !strings.Contains(got, c.want) {
				t.Errorf("want a failure with %q, got %q", c.want, got)
			}
		})
	}
}

func TestUnreadyObjectsAreOnlyLogged(t *testing.T) {
	o := outcomeOf(t, func(t testing.TB) { createWeb(t, servetest.StartWith(t, nil, serve.Options{}).Config) })
	if len(o.failures) > 0 || !strings.Contains(strings.Join(o.logs, "\n"), "default/web") {
		t.Errorf("failures: %q, logs: %q", o.failures, o.logs)
	}
}

func TestStepNamedFailureIsNoFailure(t *testing.T) {
	o := outcomeOf(t, func(t testing.TB) { servetest.Start(t, scenario(t, `{steps: [{name: failure, wait: "true"}]}`)) })
	if len(o.failures) > 0 {
		t.Errorf("failures: %q", o.failures)
	}
}
