//go:build long && linux

package realplane

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

// historyPolicy has the levels of EKS: no responses to kubelets, for which admin stands here, and no bodies of Secrets and ConfigMaps.
const historyPolicy = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
- {level: None, resources: [{resources: [events]}]}
- {level: Metadata, resources: [{resources: [secrets, configmaps, serviceaccounts/token]}]}
- {level: Request, users: [admin], resources: [{resources: [pods/status, nodes/status]}]}
- {level: Request, verbs: [get, list, watch]}
- {level: RequestResponse, resources: [{group: ""}, {group: apps}, {group: batch}, {group: policy}, {group: scheduling.k8s.io}]}
- {level: Metadata}
`

// secretValue must reach no dump and no output.
const secretValue = "canary"

// historyPlane is a control plane of its own, whose audit log has all writes.
type historyPlane struct {
	*plane
	t   *testing.T
	web *workload
}

func TestAWatchAndAnAuditLogGiveTheSameHistory(t *testing.T) {
	p := startHistoryPlane(t)
	start := p.importCluster(t, "start")
	watched, logged := filepath.Join(t.ArtifactDir(), "watch.json"), filepath.Join(t.ArtifactDir(), "log.json")
	interrupt := p.record(watched)
	p.changeWorkloads()
	node := p.changeNodes()
	time.Sleep(time.Second) // The last events are on their way.
	said := interrupt() + string(fauxkube(t, "import", "--history", p.auditLog, "--from", start, "-o", logged))
	t.Log(said)

	a, b := readHistory(t, watched), readHistory(t, logged)
	want := []string{
		"update Deployment web [spec.replicas]", "update Deployment web [spec.template]", "create Job report []", "delete Job report []",
		"create Pod debug []", "delete Pod debug []", "create Node node-3 []",
		"update Node " + node + " [spec.unschedulable]", "drain Node " + node + " []", "delete Node " + node + " []",
	}
	for _, d := range []*dump.Dump{a, b} {
		var got []string
		for _, c := range d.History.Changes {
			got = append(got, fmt.Sprintf("%s %s %s %v", c.Verb, api.ResourceOf(c.Object).Kind, c.Object.GetName(), c.Fields))
		}
		if !slices.Equal(got, want) || len(d.History.Rollouts) != 1 {
			t.Fatalf("the %s has %d roll-outs, and the changes\n%q, want\n%q", d.History.Source, len(d.History.Rollouts), got, want)
		}
	}
	compareHistories(t, a, b)
	if strings.Contains(said, secretValue) || len(a.History.Omissions) > 0 {
		t.Errorf("the output has a value, or the watch has the omissions %v", a.History.Omissions)
	}
	p.wantOnlyReads()
}

func startHistoryPlane(t *testing.T) *historyPlane {
	programs := os.Getenv(programsVariable)
	if programs == "" {
		t.Skipf("no real control plane: %s is not set; run make real-plane", programsVariable)
	}
	p := &historyPlane{plane: &plane{programs: programs, folder: t.TempDir(), exited: make(chan error, 4)}, t: t}
	t.Cleanup(p.close)
	p.auditLog = filepath.Join(t.ArtifactDir(), "audit.log")
	check(t, os.WriteFile(p.path("history.yaml"), []byte(historyPolicy), 0o600))
	logging := []string{"--audit-policy-file", p.path("history.yaml"), "--audit-log-path", p.auditLog}
	check(t, p.startServer([]string{"--unsafe-no-fsync"}, logging))
	check(t, p.launch("kube-scheduler", "--kubeconfig", p.path("kube-scheduler"), "--secure-port=0", "--leader-elect=false"))
	check(t, p.launch("kube-controller-manager", "--kubeconfig", p.path("kube-controller-manager"), "--secure-port=0",
		"--leader-elect=false", "--kube-api-qps=1000", "--use-service-account-credentials", "--node-monitor-grace-period=24h",
		"--root-ca-file", p.path("certs/apiserver.crt"), "--service-account-private-key-file", p.path("accounts.key"),
		"--flex-volume-plugin-dir", p.path("flex")))
	p.runPods(t.Context(), 1, func(pod *corev1.Pod) bool { return api.IsPodTerminal(pod) && pod.DeletionTimestamp == nil })
	p.web = &workload{kind: deployment, namespace: metav1.NamespaceDefault, name: "web", replicas: 2, spec: specOf("web:1")}
	p.create(t, p.web)
	p.join("node-1")
	p.join("node-2")
	p.awaitWeb()
	return p
}

func specOf(image string) corev1.PodSpec {
	variables := []corev1.EnvVar{{Name: "KEY", Value: secretValue}}
	return corev1.PodSpec{Containers: []corev1.Container{{Name: "main", Image: image, Env: variables}}}
}

// record runs import --watch. interrupt ends it, and returns its output.
func (p *historyPlane) record(file string) (interrupt func() string) {
	self, err := os.Executable()
	check(p.t, err)
	var said output
	c := exec.CommandContext(p.t.Context(), self, "import", "--kubeconfig", p.readerConfig, "--watch", "1h", "-o", file)
	c.Env, c.Stdout, c.Stderr = []string{asFauxkube + "=1", "HOME=" + p.t.TempDir()}, &said, &said
	check(p.t, c.Start())
	check(p.t, p.poll("the recording has begun", func() error {
		if !strings.Contains(said.String(), "recording for 1h") {
			return fmt.Errorf("the output is %q", said.String())
		}
		return nil
	}))
	return func() string {
		if err := errors.Join(c.Process.Signal(os.Interrupt), c.Wait()); err != nil {
			p.t.Fatalf("import --watch: %v\n%s", err, said.String())
		}
		return said.String()
	}
}

func (p *historyPlane) join(name string) {
	p.addNode(p.t, &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{corev1.LabelHostname: name}},
		Status:     corev1.NodeStatus{Allocatable: api.Quantities("cpu", "4", "memory", "16Gi", "pods", "110")},
	})
	check(p.t, p.poll("the node is ready for pods", func() error { return p.nodesAtRest(p.t.Context()) }))
}

// awaitPods waits until there are n pods, all of which run, and returns them.
func (p *historyPlane) awaitPods(n int) (pods []corev1.Pod) {
	check(p.t, p.poll(fmt.Sprint(n, " pods run"), func() error {
		list, err := p.client.CoreV1().Pods(p.web.namespace).List(p.t.Context(), metav1.ListOptions{})
		if err != nil {
			return err
		}
		pods = list.Items
		isBusy := func(pod corev1.Pod) bool { return !isReady(&pod) || pod.DeletionTimestamp != nil }
		return expect(len(pods) == n && !slices.ContainsFunc(pods, isBusy))
	}))
	return pods
}

func (p *historyPlane) awaitWeb() []corev1.Pod {
	check(p.t, p.poll("the Deployment has converged", func() error {
		d, err := p.client.AppsV1().Deployments(p.web.namespace).Get(p.t.Context(), p.web.name, metav1.GetOptions{})
		return cmp.Or(err, expect(api.Deployments.IsReady(d)))
	}))
	return p.awaitPods(p.web.replicas)
}

func (p *historyPlane) changeWorkloads() {
	t, ctx, namespace := p.t, p.t.Context(), p.web.namespace
	pods, jobs := p.client.CoreV1().Pods(namespace), p.client.BatchV1().Jobs(namespace)
	p.scale(t, p.web, 4)
	p.awaitWeb()
	patch := []byte(`{"spec": {"template": {"spec": {"containers": [{"name": "main", "image": "web:2"}]}}}}`)
	_, err := p.client.AppsV1().Deployments(namespace).Patch(ctx, p.web.name, types.StrategicMergePatchType, patch, metav1.PatchOptions{})
	check(t, err)
	p.awaitWeb()

	job := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Name: "report"}}
	job.Spec.Template.Spec = specOf("report:1")
	job.Spec.Template.Spec.RestartPolicy = corev1.RestartPolicyNever
	_, err = jobs.Create(ctx, job, metav1.CreateOptions{})
	check(t, err)
	patch = []byte(`{"status": {"phase": "Succeeded", "conditions": [{"type": "Ready", "status": "False"}]}}`)
	ofJob := p.awaitPods(5)[0].Name // Lists are sorted by name.
	_, err = pods.Patch(ctx, ofJob, types.StrategicMergePatchType, patch, metav1.PatchOptions{}, "status")
	check(t, err)
	check(t, p.poll("the Job is complete", func() error {
		job, err := jobs.Get(ctx, job.Name, metav1.GetOptions{})
		return cmp.Or(err, expect(job.Status.CompletionTime != nil))
	}))
	check(t, jobs.Delete(ctx, job.Name, metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground)}))
	p.awaitPods(4)

	_, err = pods.Create(ctx, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "debug"}, Spec: specOf("debug:1")}, metav1.CreateOptions{})
	check(t, err)
	p.awaitPods(5)
	check(t, pods.Delete(ctx, "debug", metav1.DeleteOptions{}))
}

// changeNodes replaces a node that has pods, and returns its name.
func (p *historyPlane) changeNodes() string {
	t, ctx, pods := p.t, p.t.Context(), p.awaitPods(4)
	node := pods[0].Spec.NodeName
	p.join("node-3")
	cordon := []byte(`{"spec": {"unschedulable": true}}`)
	_, err := p.client.CoreV1().Nodes().Patch(ctx, node, types.MergePatchType, cordon, metav1.PatchOptions{})
	check(t, err)
	check(t, p.poll("the node has its taint", func() error { return p.nodesAtRest(ctx) }))
	for _, pod := range pods {
		if pod.Spec.NodeName == node {
			check(t, p.client.CoreV1().Pods(pod.Namespace).EvictV1(ctx, &policyv1.Eviction{ObjectMeta: metav1.ObjectMeta{Name: pod.Name}}))
		}
	}
	p.awaitWeb()
	check(t, p.client.CoreV1().Nodes().Delete(ctx, node, metav1.DeleteOptions{}))
	return node
}

func (p *historyPlane) wantOnlyReads() {
	log, err := os.ReadFile(p.auditLog)
	check(p.t, err)
	verbs := map[string]int{}
	for line := range bytes.Lines(log[:bytes.LastIndexByte(log, '\n')+1]) {
		var entry struct {
			Verb string
			User struct{ Username string }
		}
		if check(p.t, json.Unmarshal(line, &entry)); entry.User.Username == readerName {
			verbs[entry.Verb]++
		}
	}
	if len(verbs) != 3 || verbs["get"] == 0 || verbs["list"] == 0 || verbs["watch"] == 0 {
		p.t.Errorf("import has sent %v: want get, list and watch", verbs)
	}
}

func readHistory(t *testing.T, file string) *dump.Dump {
	text, err := os.ReadFile(file)
	if check(t, err); bytes.Contains(text, []byte(secretValue)) {
		t.Errorf("%s has the value of a variable", file)
	}
	d, err := dump.Read(nil, file)
	check(t, err)
	return d
}

// compareHistories takes two with equally many changes and roll-outs. Each dump has its own key and its own time 0.
func compareHistories(t *testing.T, a, b *dump.Dump) {
	var worst time.Duration
	sameTime := func(what string, x, y history.Moment) {
		apart := a.Time.Add(x.Duration()).Sub(b.Time.Add(y.Duration())).Abs()
		if recorded := x.IsRecorded() && y.IsRecorded(); recorded && apart <= time.Second {
			worst = max(worst, apart)
		} else if recorded || x != y {
			t.Errorf("%s: %d ms after %v in the watch, and %d ms after %v in the log", what, x, a.Time, y, b.Time)
		}
	}
	hash := regexp.MustCompile(`hash-(text-)?[0-9a-f]{16}`)
	textOf := func(c history.Change) string {
		c.At = 0
		text, err := json.Marshal(c)
		check(t, err)
		return hash.ReplaceAllString(string(text), "hash")
	}
	for i, x := range a.History.Changes {
		y := b.History.Changes[i]
		if sameTime(fmt.Sprint("change ", i), x.At, y.At); textOf(x) != textOf(y) {
			t.Errorf("the watch has\n%s\nand the log\n%s", textOf(x), textOf(y))
		}
	}
	sameTime("the end of the roll-out", a.History.Rollouts[0].Converged, b.History.Rollouts[0].Converged)
	if len(a.History.Pods) != len(b.History.Pods) {
		t.Fatalf("the watch has %d pods, and the log %d", len(a.History.Pods), len(b.History.Pods))
	}
	for _, d := range []*dump.Dump{a, b} {
		slices.SortFunc(d.History.Pods, func(x, y *history.Pod) int { return cmp.Compare(x.Name, y.Name) })
	}
	for i, x := range a.History.Pods {
		y := *b.History.Pods[i]
		for stage := range history.Stages {
			sameTime(fmt.Sprint("stage ", stage, " of pod ", x.Name), x.At[stage], y.At[stage])
		}
		if y.At = x.At; *x != y {
			t.Errorf("the watch has %+v, and the log %+v", *x, y)
		}
	}
	t.Logf("the times of %d changes and %d pods differ by at most %v", len(a.History.Changes), len(a.History.Pods), worst)
}
