package containers_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/runlog"
)

// inside is a controller that does what its first argument says. It prints what it finds, and the tests read the run's log.
var inside = foreign.Controller{Image: "test/inside", Run: func(ctx context.Context, c *foreign.Container) error {
	map[string]func(context.Context, *foreign.Container){
		"look": look, "configs": useConfigs, "outside": goOutside, "list": listOften, "stay": stay,
		"events": recordEvents, "watch": watchOften, "admit": admit, "convert": convert, "lead": lead, "certify": certify,
	}[os.Args[1]](ctx, c)
	<-ctx.Done()
	return context.Cause(ctx)
}}

func say(words ...any) { fmt.Println(words...) }

// send returns the status and the body of the answer to "METHOD PATH".
func send(ctx context.Context, config *rest.Config, line, contentType, body string) (int, string, error) {
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return 0, "", err
	}
	method, path, _ := strings.Cut(line, " ")
	request, err := http.NewRequestWithContext(ctx, method, config.Host+path, strings.NewReader(body))
	if err != nil {
		return 0, "", err
	}
	request.Header.Set("Content-Type", contentType)
	r, err := client.Do(request)
	if err != nil {
		return 0, "", err
	}
	data, err := io.ReadAll(r.Body)
	return r.StatusCode, string(data), errors.Join(err, r.Body.Close())
}

const configMaps = "/api/v1/namespaces/default/configmaps"

// status returns the status of a GET, or its error.
func status(ctx context.Context, config *rest.Config, path string) string {
	code, _, err := send(ctx, config, "GET "+path, "", "")
	if err != nil {
		return err.Error()
	}
	return fmt.Sprint(code)
}

// story is a scenario in which the Deployment operator runs the controller inside, as the service account operator.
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

// outcome is what a story has led to.
type outcome struct {
	*testing.T
	run    *scenarios.Execution
	report *reports.Report
	// printed has the controller's lines with their times.
	printed string
}

func (s story) tell(t *testing.T) *outcome {
	t.Helper()
	text := fmt.Appendf(nil, storyTemplate, s.cluster, strings.ReplaceAll(s.objects, "\n", "\n      "), s.container, s.pod, strings.ReplaceAll(s.steps, "\n", "\n  "))
	all, err := scenarios.Decode("inside.yaml", text)
	if err != nil {
		t.Fatal(err)
	}
	return play(t, all[0])
}

func play(t *testing.T, s *scenarios.Scenario) *outcome {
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
	o := &outcome{T: t, run: run, report: run.Report()}
	for line := range strings.Lines(lines.String()) {
		if before, text, found := strings.Cut(line, ": prints "); found {
			o.printed += strings.Fields(before)[0] + " " + text
		}
	}
	return o
}

// prints checks that the controller has printed the texts in this order.
func (o *outcome) prints(texts ...string) {
	o.Helper()
	rest := o.printed
	for _, text := range texts {
		var found bool
		if _, rest, found = strings.Cut(rest, text); !found {
			o.Fatalf("%q is missing or out of order in:\n%s\n%v", text, o.printed, o.report.Findings())
		}
	}
}

func (o *outcome) holds() {
	o.Helper()
	if !o.report.Held() {
		o.Fatalf("%v\n%s", o.report.Findings(), o.printed)
	}
}

func (o *outcome) note(code reports.Code) string {
	all := o.report.AllNotes()
	if i := slices.IndexFunc(all, func(n reports.Note) bool { return n.Code == code }); i >= 0 {
		return all[i].Message
	}
	return ""
}

func (o *outcome) notes(code reports.Code, text string) {
	o.Helper()
	if got := o.note(code); got == "" || !strings.Contains(got, text) {
		o.Errorf("the note %s is %q, want one with %q", code, got, text)
	}
}

func look(_ context.Context, c *foreign.Container) {
	say("args", os.Args)
	say("env", os.Getenv("MODE"), os.Getenv("HOSTNAME") == os.Getenv("POD"), os.Getenv("KUBERNETES_SERVICE_PORT"), os.Getenv("OF_THE_USER")+os.Getenv("LD_PRELOAD")+"none")
	for _, name := range []string{c.Path("/etc/operator/mode"), "etc/operator/mode", c.Path("/var/run/secrets/kubernetes.io/serviceaccount/namespace")} {
		data, err := os.ReadFile(name)
		say("file", string(data), err)
	}
	folder := filepath.Dir(c.Kubeconfig)
	say("private", os.Getenv("KUBECONFIG") == c.Kubeconfig, strings.HasPrefix(clientcmd.RecommendedHomeFile, folder), strings.HasPrefix(os.TempDir(), folder))
	time.Sleep(time.Minute)
	fmt.Print("later") // The line has no end.
}

func TestAControllerSeesItsContainerAndNothingOfTheUser(t *testing.T) {
	temporary := t.TempDir()
	t.Setenv("TMPDIR", temporary)
	t.Setenv("OF_THE_USER", "secret")
	o := story{
		objects: "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {mode: fast}}",
		container: `command: [/manager], args: [look, "--mode=$(MODE)"], volumeMounts: [{name: settings, mountPath: /etc/operator}], env: [` +
			`{name: MODE, valueFrom: {configMapKeyRef: {name: settings, key: mode}}}, {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}, ` +
			`{name: KUBECONFIG, value: /none/config}, {name: HOME, value: /none}, {name: LD_PRELOAD, value: none.so}]`,
		pod:   "volumes: [{name: settings, configMap: {name: settings}}]",
		steps: `- {at: 2m, kubectl: "patch configmap settings -p '{\"data\": {\"mode\": \"slow\"}}'"}`,
	}.tell(t)
	o.holds()
	o.prints("args [/manager look --mode=fast]", "env fast true 443 none", "file fast <nil>", "file fast <nil>", "file default <nil>", "private true true true", "\n1m0", " later")
	o.notes("controller-files", "configmaps/default/settings")
	if left, err := os.ReadDir(temporary); err != nil || len(left) > 0 {
		t.Errorf("the run has left %v (%v)", left, err)
	}
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func useConfigs(ctx context.Context, c *foreign.Container) {
	loader := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(clientcmd.NewDefaultClientConfigLoadingRules(), nil)
	loaded, err := loader.ClientConfig()
	if err != nil {
		say(err)
		return
	}
	for _, original := range []*rest.Config{c.Config, loaded} {
		with := func(change func(*rest.Config), path string) string {
			config := rest.CopyConfig(original)
			change(config)
			return status(ctx, config, path)
		}
		wrapped := 0
		count := func(next http.RoundTripper) http.RoundTripper {
			return roundTripper(func(r *http.Request) (*http.Response, error) { wrapped++; return next.RoundTrip(r) })
		}
		say("plain", with(func(*rest.Config) {}, configMaps), with(func(*rest.Config) {}, "/api/v1/nodes"),
			"insecure", with(func(c *rest.Config) { c.Insecure = true }, configMaps),
			"wrapped", with(func(c *rest.Config) { c.Wrap(count) }, configMaps), with(func(c *rest.Config) { c.WrapTransport = count }, configMaps), wrapped,
			// The role edit may impersonate the service accounts of its namespace, and the account default may do nothing.
			"as", with(func(c *rest.Config) { c.Impersonate.UserName = "system:serviceaccount:default:operator" }, configMaps),
			with(func(c *rest.Config) { c.Impersonate.UserName = "system:serviceaccount:default:default" }, configMaps),
			with(func(c *rest.Config) {
				c.Impersonate = rest.ImpersonationConfig{UserName: "root", Groups: []string{"system:masters"}}
			}, "/api/v1/nodes"))
	}
	config := rest.CopyConfig(c.Config)
	config.UserAgent = rest.DefaultKubernetesUserAgent()
	_, answer, err := send(ctx, config, "POST "+configMaps, "application/json", `{"metadata": {"name": "mine"}, "data": {"a": "b"}}`)
	var created corev1.ConfigMap
	if err := errors.Join(err, json.Unmarshal([]byte(answer), &created)); err == nil && len(created.ManagedFields) > 0 {
		say("manager", created.ManagedFields[0].Manager)
	}
}

func TestChangedConfigsAndTheKubeconfigLeadToTheAPI(t *testing.T) {
	o := story{container: "args: [configs]", steps: "- {at: 1m, kubectl: get pods}"}.tell(t)
	const line = "plain 200 403 insecure 200 wrapped 200 200 2 as 200 403 403\n"
	o.prints(line, line, "manager inside")
	if note := o.note("controller-network"); note != "" {
		t.Error(note)
	}
}

// goOutside tries to reach the test's own listener.
func goOutside(ctx context.Context, c *foreign.Container) {
	address := os.Args[2]
	say("default", status(ctx, &rest.Config{Host: "http://" + address}, "/"))
	moved := rest.CopyConfig(c.Config)
	moved.Host = "https://" + address
	say("moved", status(ctx, moved, "/"))
	if net.DefaultResolver.PreferGo && net.DefaultResolver.Dial != nil { // Otherwise the host's name server would be asked.
		_, err := net.DefaultResolver.LookupHost(ctx, "name.invalid.")
		say("lookup", err)
	}
	if runtime.GOOS == "linux" {
		_, err := new(net.Dialer).DialContext(ctx, "tcp", address)
		say("dial", errors.Is(err, os.ErrPermission))
		_, err = new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
		say("listen", errors.Is(err, os.ErrPermission))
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
	const refusal = "not the host's network\n"
	if o.prints("default", refusal, "moved", refusal, "lookup", refusal); runtime.GOOS == "linux" {
		o.prints("dial true", "listen true")
	}
	if o.notes("controller-network", listener.Addr().String()); reached.Load() {
		t.Error("the controller has opened a connection")
	}
}

// listOften prints each change of what a request every five seconds leads to.
func listOften(ctx context.Context, c *foreign.Container) {
	for last := ""; ctx.Err() == nil; time.Sleep(5 * time.Second) {
		if now := status(ctx, c.Config, configMaps); now != last {
			last = now
			say("list", now)
		}
	}
}

func TestRequestsNeedThePodsToken(t *testing.T) {
	o := story{container: "args: [list]", pod: "automountServiceAccountToken: false", steps: "- {at: 1m, kubectl: get pods}"}.tell(t)
	if o.prints("list 401"); strings.Contains(o.printed, "200") {
		t.Error(o.printed)
	}
	story{container: "args: [list]", steps: "- {at: 1m, kubectl: delete serviceaccount operator}\n- {at: 2m, kubectl: get pods}"}.tell(t).prints("list 200", "\n1m", "list 401")
}

// stay goes on after SIGTERM.
func stay(ctx context.Context, _ *foreign.Container) {
	<-ctx.Done()
	for i := 0; ; i++ {
		say("terminating for", i)
		time.Sleep(time.Second)
	}
}

func TestAControllerIsKilledAfterItsGracePeriod(t *testing.T) {
	o := story{container: "args: [stay]", pod: "terminationGracePeriodSeconds: 7", steps: "- {at: 1m, kubectl: delete deployment operator}\n- {at: 2m, kubectl: get pods}"}.tell(t)
	if o.prints("1m00", "terminating for 0", "1m06", "terminating for 6"); strings.Contains(o.printed, "for 8") {
		t.Error(o.printed)
	}
	if starts := o.run.Cluster().Containers().ControllerStarts(); len(starts) != 1 || starts[0].Running || starts[0].Exit != nil {
		t.Errorf("starts: %+v, want one that was killed", starts)
	}
}

func TestTheLogHasTheErrorThatAControllerReturns(t *testing.T) {
	story{container: "args: [convert]", steps: "- {at: 1m, kubectl: delete deployment operator}\n- {at: 2m, kubectl: get pods}"}.tell(t).prints("1m00", "error: context canceled")
}

func TestAControllerDiesWithItsNode(t *testing.T) {
	o := story{container: "args: [stay]", steps: "- {at: 1m, chaos: {kind: NodeChaos, spec: {action: crash, mode: all, duration: 1m, selector: {nodes: [worker-0, worker-1]}}}}"}.tell(t)
	starts := o.run.Cluster().Containers().ControllerStarts()
	if o.holds(); len(starts) != 2 || starts[1].Began.Sub(starts[0].Ended) < time.Minute || o.printed != "" {
		t.Errorf("starts: %+v, want a second one after the crash, and no SIGTERM:\n%s", starts, o.printed)
	}
}

func TestFaultsThatCannotReachAControllerSaySo(t *testing.T) {
	const pods, nodes = "mode: all, duration: 20s, selector: {labelSelectors: {app: operator}}", "mode: all, duration: 20s, selector: {nodes: [worker-0, worker-1]}"
	const policy = "---\n{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: closed}, spec: {podSelector: {}, policyTypes: [Egress]}}"
	o := story{container: "args: [list]", objects: policy, steps: "- {at: 1m, chaos: {kind: TimeChaos, spec: {timeOffset: 5s, " + nodes + "}}}\n" +
		"- {at: 2m, chaos: {kind: NetworkChaos, spec: {action: delay, delay: {latency: 1s}, " + pods + "}}}\n" +
		"- {at: 3m, chaos: {kind: TimeChaos, spec: {timeOffset: 5s, " + pods + "}}}"}.tell(t)
	o.notes("controller-clock", "test/inside")
	o.notes("controller-egress", "default/closed")
	o.notes("fault-weakened", "connection to the API")
	if !slices.ContainsFunc(o.report.Findings(), func(f reports.Finding) bool { return strings.Contains(f.Message, "clock cannot jump") }) {
		t.Errorf("findings: %v, want the refusal of TimeChaos for the pod", o.report.Findings())
	}
}
