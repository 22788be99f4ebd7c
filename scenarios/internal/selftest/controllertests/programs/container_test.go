//go:build linux

package programs_test

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/json"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/observe/runlog"
)

// insideFolder has the program inside. TestMain removes it.
var insideFolder string

func TestMain(m *testing.M) {
	m.Run()
	if err := os.RemoveAll(insideFolder); err != nil {
		panic(err)
	}
}

var registerInside = sync.OnceValue(func() (err error) {
	if insideFolder, err = os.MkdirTemp("", "inside"); err != nil {
		return err
	}
	file := filepath.Join(insideFolder, "inside")
	request := foreign.BuildRequest{Folder: "../../../../../cluster/foreign/testdata/operators", Package: "./inside", Output: file}
	if err := foreign.Build(context.Background(), request); err != nil {
		return err
	}
	return errors.Join(foreign.RegisterProgram("test/inside", file), foreign.RegisterProgram("test/karpenter", file))
})

// needInside makes the images test/inside and test/karpenter run the program inside, which does what its first argument says.
func needInside(t *testing.T) {
	t.Helper()
	if err := registerInside(); errors.Is(err, errors.ErrUnsupported) {
		t.Skip(err)
	} else if err != nil {
		t.Fatal(err)
	}
}

// posting returns the arguments with which the program inside creates an object.
func posting(t *testing.T, path, media string, o runtime.Object) string {
	t.Helper()
	var body bytes.Buffer
	var encoder runtime.Encoder = json.NewSerializerWithOptions(json.DefaultMetaFactory, api.Scheme, api.Scheme, json.SerializerOptions{})
	if media == runtime.ContentTypeProtobuf {
		encoder = protobuf.NewSerializer(api.Scheme, api.Scheme)
	}
	if err := encoder.Encode(o, &body); err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf(", %q, %q, %q", path, media, base64.StdEncoding.EncodeToString(body.Bytes()))
}

// story is a scenario in which the Deployment operator runs the program inside, as the service account operator.
type story struct {
	// container and pod are further fields in YAML's flow style, objects come before the Deployment, and steps after it.
	container, pod, objects, steps string
	// cluster has further fields of spec.cluster.
	cluster string
}

const storyTemplate = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: inside}
spec:
  assumeAddOns: true
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: worker, count: 2}], %s}
  steps:
  - kubectl: [create serviceaccount operator, apply -f -, rollout status deployment/operator]
    manifest: |
      apiVersion: rbac.authorization.k8s.io/v1
      kind: RoleBinding
      metadata: {name: operator}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: edit}
      subjects: [{kind: ServiceAccount, name: operator, namespace: default}]
      %s
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: operator}
      spec:
        selector: {matchLabels: {app: operator}}
        template:
          metadata: {labels: {app: operator}}
          spec: {serviceAccountName: operator, containers: [{name: manager, image: "example.com/test/inside:v1", %s}], %s}
  %s
`

// told is what a story has led to.
type told struct {
	*testing.T
	run    *scenarios.Execution
	report *reports.Report
	// printed has the controller's lines with their times.
	printed string
}

func (s story) tell(t *testing.T) *told {
	t.Helper()
	needInside(t)
	objects, steps := strings.ReplaceAll(s.objects, "\n", "\n      "), strings.ReplaceAll(s.steps, "\n", "\n  ")
	text := fmt.Appendf(nil, storyTemplate, s.cluster, objects, s.container, s.pod, steps)
	all, err := scenarios.Decode("inside.yaml", text)
	if err != nil {
		t.Fatal(err)
	}
	return play(t, all[0])
}

func play(t *testing.T, s *scenarios.Scenario) *told {
	t.Helper()
	var log runlog.Recorder
	run, err := scenarios.Start(s, scenarios.Options{Seed: 1, Configure: log.Configure})
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	run.Cluster().Containers().LogControllerOutput()
	var lines strings.Builder
	if err := errors.Join(log.Follow(t.Context(), run, scenarios.End()), log.WriteText(&lines, &runlog.Selection{}, 0)); err != nil {
		t.Fatal(err)
	}
	o := &told{T: t, run: run, report: run.Report()}
	for line := range strings.Lines(lines.String()) {
		if before, text, found := strings.Cut(line, ": prints "); found {
			o.printed += strings.Fields(before)[0] + " " + text
		}
	}
	return o
}

// prints checks that the controller has printed the texts in this order.
func (o *told) prints(texts ...string) {
	o.Helper()
	rest := o.printed
	for _, text := range texts {
		var found bool
		if _, rest, found = strings.Cut(rest, text); !found {
			o.Fatalf("%q is missing or out of order in:\n%s\n%v", text, o.printed, o.report.Findings())
		}
	}
}

func (o *told) holds() {
	o.Helper()
	if !o.report.Held() {
		o.Fatalf("%v\n%s", o.report.Findings(), o.printed)
	}
}

func (o *told) note(code reports.Code) string {
	all := o.report.AllNotes()
	if i := slices.IndexFunc(all, func(n reports.Note) bool { return n.Code == code }); i >= 0 {
		return all[i].Message
	}
	return ""
}

func (o *told) notes(code reports.Code, text string) {
	o.Helper()
	if got := o.note(code); got == "" || !strings.Contains(got, text) {
		o.Errorf("the note %s is %q, want one with %q", code, got, text)
	}
}

func TestAControllerSeesItsContainerAndNothingOfTheUser(t *testing.T) {
	needInside(t)
	temporary := t.TempDir()
	t.Setenv("TMPDIR", temporary)
	t.Setenv("OF_THE_USER", "secret")
	o := story{
		objects: "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {mode: fast}}",
		container: `command: [/manager], args: [look, "--mode=$(MODE)"], env: [` +
			`{name: MODE, valueFrom: {configMapKeyRef: {name: settings, key: mode}}}, ` +
			`{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}, ` +
			`{name: KUBECONFIG, value: /none/config}, {name: HOME, value: /none}, {name: LD_PRELOAD, value: none.so}]`,
		steps: "- {at: 2m, kubectl: get pods}",
	}.tell(t)
	o.holds()
	o.prints("args [/manager look --mode=fast]", "env fast true 443 none /none/config /none", "\n1m0", " later")
	if left, err := os.ReadDir(temporary); err != nil || len(left) > 0 {
		t.Errorf("the run has left %v (%v)", left, err)
	}
}

func TestAControllerMayImpersonate(t *testing.T) {
	o := story{container: "args: [impersonate]", steps: "- {at: 1m, kubectl: get pods}"}.tell(t)
	o.prints("plain 200 403", "default:operator 200", "default:default 403", "root 403")
	mine, exists := o.run.Cluster().Store().Get(api.ConfigMaps, "default/mine")
	if !exists || len(mine.GetManagedFields()) != 1 || mine.GetManagedFields()[0].Manager != "inside" {
		t.Errorf("the ConfigMap is %v, want one with the manager inside", mine)
	}
	if note := o.note("controller-network"); note != "" {
		t.Error(note)
	}
}

func TestAControllerCannotReachTheHostsNetwork(t *testing.T) {
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var reached atomic.Bool
	go func() {
		for c, err := listener.Accept(); err == nil; c, err = listener.Accept() {
			reached.Store(true)
			_ = c.Close()
		}
	}()
	defer func() { _ = listener.Close() }()
	o := story{container: fmt.Sprintf("args: [outside, %q]", listener.Addr()), steps: "- {at: 1m, kubectl: get pods}"}.tell(t)
	if o.prints("refused true"); reached.Load() {
		t.Error("the controller has opened a connection")
	}
}

// Without a token, a request is anonymous.
func TestRequestsNeedThePodsToken(t *testing.T) {
	o := story{container: "args: [list]", pod: "automountServiceAccountToken: false", steps: "- {at: 1m, kubectl: get pods}"}.tell(t)
	if o.prints("list 403"); strings.Contains(o.printed, "200") {
		t.Error(o.printed)
	}
	const steps = "- {at: 1m, kubectl: delete serviceaccount operator}\n- {at: 2m, kubectl: get pods}"
	story{container: "args: [list]", steps: steps}.tell(t).prints("list 200", "\n1m", "list 401")
}

func TestAControllerIsKilledAfterItsGracePeriod(t *testing.T) {
	const steps = "- {at: 1m, kubectl: delete deployment operator}\n- {at: 2m, kubectl: get pods}"
	o := story{container: "args: [stay]", pod: "terminationGracePeriodSeconds: 7", steps: steps}.tell(t)
	if o.prints("1m00", "terminating for 0", "1m06", "terminating for 6"); strings.Contains(o.printed, "for 8") {
		t.Error(o.printed)
	}
	if starts := o.run.Cluster().Containers().ControllerStarts(); len(starts) != 1 || starts[0].Running || starts[0].Exit != nil {
		t.Errorf("starts: %+v, want one that was killed", starts)
	}
}

func TestAControllerDiesWithItsNode(t *testing.T) {
	const crash = "{kind: NodeChaos, spec: {action: crash, mode: all, duration: 1m, selector: {nodes: [worker-0, worker-1]}}}"
	o := story{container: "args: [stay]", steps: "- {at: 1m, chaos: " + crash + "}"}.tell(t)
	starts := o.run.Cluster().Containers().ControllerStarts()
	if o.holds(); len(starts) != 2 || starts[1].Began.Sub(starts[0].Ended) < time.Minute || o.printed != "" {
		t.Errorf("starts: %+v, want a second one after the crash, and no SIGTERM:\n%s", starts, o.printed)
	}
}

func TestFaultsThatCannotReachAControllerSaySo(t *testing.T) {
	const pods = "mode: all, duration: 20s, selector: {labelSelectors: {app: operator}}"
	const nodes = "mode: all, duration: 20s, selector: {nodes: [worker-0, worker-1]}"
	const policy = "---\n{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: closed}, " +
		"spec: {podSelector: {}, policyTypes: [Egress]}}"
	o := story{container: "args: [list]", objects: policy, steps: "- {at: 1m, chaos: {kind: TimeChaos, " +
		"spec: {timeOffset: 5s, " + nodes + "}}}\n" +
		"- {at: 2m, chaos: {kind: NetworkChaos, spec: {action: delay, delay: {latency: 1s}, " + pods + "}}}\n" +
		"- {at: 3m, chaos: {kind: TimeChaos, spec: {timeOffset: 5s, " + pods + "}}}"}.tell(t)
	o.notes("controller-clock", "test/inside")
	o.notes("controller-egress", "default/closed")
	o.notes("fault-weakened", "connection to the API")
	if !slices.ContainsFunc(o.report.Findings(), func(f reports.Finding) bool { return strings.Contains(f.Message, "clock cannot jump") }) {
		t.Errorf("findings: %v, want the refusal of TimeChaos for the pod", o.report.Findings())
	}
}

const untilDeletion = "- {at: 10m, kubectl: delete deployment operator}"

func TestAControllerRunsOnTheSimulatedClock(t *testing.T) {
	run := story{container: "args: [write]", steps: untilDeletion}.tell(t).run
	starts := run.Cluster().Containers().ControllerStarts()
	if len(starts) != 1 || starts[0].Running || starts[0].Exit == nil || starts[0].Exit.Code != 0 {
		t.Fatalf("starts: %+v, want one that has exited with 0", starts)
	}
	o, ok := run.Cluster().Store().Get(api.ConfigMaps, "default/late")
	if !ok {
		t.Fatal("the controller has created nothing")
	}
	woke, err := time.Parse(time.RFC3339Nano, o.(*corev1.ConfigMap).Data["at"])
	if want := run.Simulation().Start().Add(starts[0].Began.Duration() + 7*time.Minute); err != nil || !woke.Equal(want) {
		t.Errorf("the controller woke at %v (%v), want %v", woke, err, want)
	}
	if late := o.GetCreationTimestamp().Sub(woke).Abs(); late > time.Second {
		t.Errorf("its request was answered %v from then", late)
	}
	if _, ok := run.Cluster().Store().Get(api.ConfigMaps, "default/goodbye"); !ok {
		t.Error("the controller has not got SIGTERM")
	}
}

func TestTheSeedOrdersRequestsOfOneInstant(t *testing.T) {
	s := story{container: "args: [race]", steps: "- {at: 1m, kubectl: get pods}"}
	first := s.tell(t).run
	if n := len(first.Cluster().Store().List(api.ConfigMaps, "default", nil)); n != 21 {
		t.Fatalf("%d ConfigMaps, want 20 and kube-root-ca.crt", n)
	}
	for range 3 {
		if a, b := first.Simulation().Digest(), s.tell(t).run.Simulation().Digest(); a != b {
			t.Fatalf("digests %x and %x", a, b)
		}
	}
}

func TestAControllerThatFailsIsRestarted(t *testing.T) {
	starts := story{container: "args: [quit]", steps: untilDeletion}.tell(t).run.Cluster().Containers().ControllerStarts()
	if len(starts) < 4 || len(starts) > 10 {
		t.Fatalf("%d starts in ten minutes, want the kubelet's back-off", len(starts))
	}
	if e := starts[0].Exit; e == nil || e.Code != 1 || e.Message != "no licence" {
		t.Errorf("exit: %+v", e)
	}
}
