//go:build long && linux

package realplane

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	authenticationv1 "k8s.io/api/authentication/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/docs"
)

const (
	// jobNamespace enforces the Pod Security level restricted.
	jobNamespace = "jobs"
	goodImage    = "fauxkube:same"
	smallApp     = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: "web:1"}]}
`
)

// jobCluster is the control plane with a node, a processKubelet, and a user who has the Role of the manual and no other.
type jobCluster struct {
	*plane
	t       *testing.T
	kubelet *processKubelet
	// self is the program, folder the one in which clients run, and kubeconfig that of the user.
	self, folder, kubeconfig string
}

func newJobCluster(t *testing.T) *jobCluster {
	t.Helper()
	self, err := os.Executable()
	check(t, err)
	c := &jobCluster{plane: realPlane(t), t: t, self: self, folder: t.TempDir()}
	ctx, rbac, create := t.Context(), c.client.RbacV1(), metav1.CreateOptions{}
	page, err := docs.Pages.ReadFile("ci.md")
	check(t, err)
	var role rbacv1.Role
	check(t, yaml.UnmarshalStrict(regexp.MustCompile("(?s)```yaml\n(apiVersion: rbac.*?)```").FindSubmatch(page)[1], &role))
	_, errNamespace := c.client.CoreV1().Namespaces().Create(ctx, &corev1.Namespace{
		ObjectMeta: metav1.ObjectMeta{Name: jobNamespace, Labels: map[string]string{"pod-security.kubernetes.io/enforce": "restricted"}},
	}, create)
	_, errRole := rbac.Roles(jobNamespace).Create(ctx, &role, create)
	_, errBinding := rbac.RoleBindings(jobNamespace).Create(ctx, &rbacv1.RoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: "user"}, RoleRef: rbacv1.RoleRef{Kind: "Role", Name: role.Name}, Subjects: []rbacv1.Subject{{Kind: "ServiceAccount", Name: "user"}},
	}, create)
	check(t, errors.Join(slices.DeleteFunc([]error{errNamespace, errRole, errBinding}, apierrors.IsAlreadyExists)...))
	c.kubeconfig = c.kubeconfigOf("user")
	c.addWorker("worker")
	c.kubelet = &processKubelet{t: t, plane: c.plane, images: map[string]string{goodImage: self}}
	c.kubelet.start()
	t.Cleanup(func() { // For the next test, if this one has failed.
		options := metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground)}
		check(t, c.client.BatchV1().Jobs(jobNamespace).DeleteCollection(context.Background(), options, metav1.ListOptions{}))
		c.awaitNothingLeft()
	})
	return c
}

func (c *jobCluster) addWorker(name string) {
	c.addNode(c.t, &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{corev1.LabelOSStable: "linux"}},
		Status: corev1.NodeStatus{Allocatable: corev1.ResourceList{
			"cpu": resource.MustParse("8"), "memory": resource.MustParse("64Gi"), "ephemeral-storage": resource.MustParse("100Gi"), "pods": resource.MustParse("110"),
		}},
	})
	check(c.t, c.poll("the node and the namespace can be used", func() error {
		node, err := c.client.CoreV1().Nodes().Get(c.t.Context(), name, metav1.GetOptions{})
		_, missing := c.client.CoreV1().ConfigMaps(jobNamespace).Get(c.t.Context(), "kube-root-ca.crt", metav1.GetOptions{})
		return errors.Join(err, missing, expect(len(node.Spec.Taints) == 0))
	}))
}

// kubeconfigOf returns a kubeconfig for a ServiceAccount, which it creates.
func (c *jobCluster) kubeconfigOf(name string) string {
	accounts := c.client.CoreV1().ServiceAccounts(jobNamespace)
	if _, err := accounts.Create(c.t.Context(), &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: name}}, metav1.CreateOptions{}); !apierrors.IsAlreadyExists(err) {
		check(c.t, err)
	}
	token, err := accounts.CreateToken(c.t.Context(), name, &authenticationv1.TokenRequest{}, metav1.CreateOptions{})
	check(c.t, err)
	config, err := clientcmd.LoadFromFile(c.path("admin"))
	check(c.t, err)
	config.AuthInfos["real"].Token, config.Contexts["real"].Namespace = token.Status.Token, jobNamespace
	check(c.t, clientcmd.WriteToFile(*config, c.path("kubeconfig-"+name)))
	return c.path("kubeconfig-" + name)
}

func (c *jobCluster) write(name, text string) {
	path := filepath.Join(c.folder, name)
	check(c.t, errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)))
}

func (c *jobCluster) read(name string) string {
	data, err := os.ReadFile(filepath.Join(c.folder, name))
	check(c.t, err)
	return string(data)
}

// on adds the flags for the cluster to a command line. Later flags take precedence.
func (c *jobCluster) on(line string, shards int) string {
	verb, rest, _ := strings.Cut(line, " ")
	return fmt.Sprintf("%s --on kubernetes --kubeconfig %s --shards %d --image %s %s", verb, c.kubeconfig, shards, goodImage, rest)
}

type clientProcess struct {
	*exec.Cmd
	t        *testing.T
	out, err output
}

func (c *jobCluster) begin(line string) *clientProcess {
	p := &clientProcess{Cmd: exec.CommandContext(c.t.Context(), c.self, strings.Fields(line)...), t: c.t}
	p.Dir, p.Env, p.Stdout, p.Stderr = c.folder, []string{asFauxkube + "=1", "HOME=" + c.t.TempDir(), "KUBECONFIG=" + os.DevNull}, &p.out, &p.err
	check(c.t, p.Start())
	return p
}

// end waits for a status, and for texts on standard error.
func (p *clientProcess) end(status int, said ...string) {
	p.t.Helper()
	_ = p.Wait() // The status follows.
	p.t.Logf("fauxkube %s\n%s", strings.Join(p.Args[1:], " "), &p.err)
	if got := p.ProcessState.ExitCode(); got != status {
		p.t.Fatalf("status %d, want %d\n%s", got, status, &p.out)
	}
	for _, text := range said {
		if !strings.Contains(strings.Join(strings.Fields(p.err.String()), " "), text) {
			p.t.Errorf("it does not say %q", text)
		}
	}
}

// wantEqual compares two JSON files, except for what they say about the host.
func (c *jobCluster) wantEqual(whole, merged string) {
	c.t.Helper()
	var a, b any
	check(c.t, errors.Join(json.Unmarshal([]byte(c.read(whole)), &a), json.Unmarshal([]byte(c.read(merged)), &b)))
	if diff := cmp.Diff(a, b, cmpopts.IgnoreMapEntries(func(key string, _ any) bool { return strings.HasPrefix(key, "host") })); diff != "" {
		c.t.Errorf("%s and %s differ:\n%.3000s", whole, merged, diff)
	}
}

func (c *jobCluster) awaitNothingLeft() {
	c.t.Helper()
	check(c.t, c.poll("the Job and all its objects are gone", func() error {
		for _, path := range []string{"api/v1/pods", "api/v1/secrets", "api/v1/serviceaccounts", "apis/batch/v1/jobs", "apis/rbac.authorization.k8s.io/v1/roles", "apis/rbac.authorization.k8s.io/v1/rolebindings"} {
			list, err := c.client.RESTClient().Get().AbsPath(path).SetHeader("Accept", "application/json").DoRaw(context.Background())
			if left := regexp.MustCompile(`"name":"fauxkube-[^"]*`).Find(list); err != nil || left != nil {
				return errors.Join(err, fmt.Errorf("%s has %s", path, left))
			}
		}
		return nil
	}))
}

// awaitJob returns the only Job once it meets a condition.
func (c *jobCluster) awaitJob(what string, met func(*batchv1.Job) bool) (job *batchv1.Job) {
	c.t.Helper()
	check(c.t, c.poll(what, func() error {
		list, err := c.client.BatchV1().Jobs(jobNamespace).List(c.t.Context(), metav1.ListOptions{})
		if err != nil || len(list.Items) != 1 {
			return errors.Join(err, expect(false))
		}
		job = &list.Items[0]
		return expect(met(job))
	}))
	return job
}

func TestAHuntOnKubernetesSurvivesLostPods(t *testing.T) {
	c := newJobCluster(t)
	c.write("app.yaml", smallApp)
	const hunt = "hunt -f app.yaml --seeds 200 --plant replicaset/creates-twice --stories 1 "
	pods, ctx := c.client.CoreV1().Pods(jobNamespace), t.Context()
	var lost sync.Map
	c.kubelet.onStart(func(p *process) {
		index := p.pod.Annotations[batchv1.JobCompletionIndexAnnotation]
		if _, again := lost.LoadOrStore(index, true); again || index == "0" {
			return
		}
		time.Sleep(300 * time.Millisecond)
		var err error
		switch index {
		case "1": // It also leaves a part of a result.
			half := &corev1.Secret{
				ObjectMeta: metav1.ObjectMeta{Name: p.pod.Spec.ServiceAccountName + "-out-2-0", OwnerReferences: p.pod.OwnerReferences, Annotations: map[string]string{"fauxkube.dev/chunks": "2"}},
				Type:       "fauxkube.dev/job", StringData: map[string]string{"chunk": "half"},
			}
			_, err = c.client.CoreV1().Secrets(jobNamespace).Create(ctx, half, metav1.CreateOptions{})
			c.kubelet.kill(p, "Error")
		case "2":
			err = pods.EvictV1(ctx, &policyv1.Eviction{ObjectMeta: metav1.ObjectMeta{Name: p.pod.Name}})
		case "3":
			err = pods.Delete(ctx, p.pod.Name, metav1.DeleteOptions{})
		}
		if <-p.done; err != nil || p.command.ProcessState.Success() {
			t.Errorf("the pod %s has not been stopped in time: %v", p.pod.Name, err)
		}
	})
	c.begin(c.on(hunt+"--out merged --findings merged.json", 4)).end(1, "a pod of shard 2 ended with status 137", "4 of 4 shards done")
	if n := c.kubelet.count(); n != 7 {
		t.Errorf("%d pods, want 7", n)
	}
	c.awaitNothingLeft()
	check(t, os.Rename(filepath.Join(c.folder, "merged"), filepath.Join(c.folder, "first")))
	c.begin(hunt + "--out merged --findings whole.json").end(1)
	c.wantEqual("whole.json", "merged.json")
	found, _ := filepath.Glob(filepath.Join(c.folder, "merged", "*.yaml"))
	for _, file := range found {
		if name := filepath.Base(file); c.read("merged/"+name) != c.read("first/"+name) {
			t.Errorf("%s differs", name)
		}
	}
	if len(found) == 0 {
		t.Error("the hunt has found nothing")
	}
}

func TestCommandsOnKubernetesEqualThoseOnOneMachine(t *testing.T) {
	c := newJobCluster(t)
	c.write("base/app.yaml", smallApp)
	c.write("base/kustomization.yaml", "resources: [app.yaml]")
	c.write("prod/kustomization.yaml", "resources: [../base]\nnamePrefix: prod-")
	var large strings.Builder
	for i := range 3 { // They cannot be compressed below 1.5 MB.
		noise := make([]byte, 500_000)
		_, _ = rand.Read(noise)
		fmt.Fprintf(&large, "---\n{apiVersion: v1, kind: Secret, metadata: {name: s%d}, data: {a: %s}}\n", i, base64.StdEncoding.EncodeToString(noise))
	}
	c.write("suite/secrets.yaml", large.String())
	c.write("suite/large.yaml", "apiVersion: fauxkube.dev/v1alpha1\nkind: Scenario\nmetadata: {name: large}\nspec:\n  steps:\n"+
		"  - kubectl: create -f secrets.yaml -f ../base/app.yaml\n  - kubectl: rollout status deployment/web\n")
	for _, name := range []string{"second", "third"} { // They are only for the import.
		c.addWorker(name)
	}
	cluster := c.importCluster(t, "cluster")
	for _, line := range []string{
		"test suite quickstart --seeds 1-2",
		"drill -k prod",
		"compare packing --scheduler default,most-allocated --seeds 2",
		"run -f base/app.yaml --cluster " + cluster + " --seeds 1-3",
		"run -f base/app.yaml --vary nodes=2,4 --seeds 1-2",
	} {
		c.begin(line + " --json whole.json").end(0)
		c.begin(c.on(line+" --json merged.json", 3)).end(0, "started the Job")
		c.wantEqual("whole.json", "merged.json")
	}

	// A named account takes the place of the one that is made for the Job.
	c.write("account.yaml", "spec: {serviceAccountName: user}")
	c.begin(c.on("hunt -f base/app.yaml --cluster "+cluster+" --seeds 2 --pod-template account.yaml --parallelism 1 --fresh --json merged.json", 2)).end(0)
	c.begin("hunt -f base/app.yaml --cluster " + cluster + " --seeds 2 --fresh --json whole.json").end(0)
	c.wantEqual("whole.json", "merged.json")
	c.awaitNothingLeft()
}

func TestAClientAttachesAgain(t *testing.T) {
	c := newJobCluster(t)
	c.write("app.yaml", smallApp)
	const run = "run -f app.yaml --seeds 1-4 --json "
	c.begin(run + "whole.json").end(0)
	c.write("hold.yaml", "spec: {nodeSelector: {open: 'yes'}}")
	line := c.on(run+"merged.json --pod-template hold.yaml", 2)
	for _, said := range []string{"started the Job", "attached to the Job"} {
		client := c.begin(line)
		check(t, c.poll("the client waits", func() error { return expect(strings.Contains(client.err.String(), "Unschedulable")) }))
		check(t, client.Process.Signal(syscall.SIGINT))
		client.end(130, said, "The Job stays in the cluster")
	}

	// The Job ends without a client, and its pods and its file are gone before the next one comes.
	_, err := c.client.CoreV1().Nodes().Patch(t.Context(), "worker", "application/merge-patch+json", []byte(`{"metadata":{"labels":{"open":"yes"}}}`), metav1.PatchOptions{})
	check(t, err)
	job := c.awaitJob("the Job is complete", func(j *batchv1.Job) bool { return j.Status.CompletionTime != nil })
	check(t, c.client.CoreV1().Pods(jobNamespace).DeleteCollection(t.Context(), metav1.DeleteOptions{}, metav1.ListOptions{}))
	check(t, os.Remove(filepath.Join(c.folder, "app.yaml")))
	c.begin(line+" --nodes 5 --attach "+job.Name).end(2, "was started by a different command")
	c.begin(line+" --attach "+job.Name).end(0, "attached to the Job")
	c.wantEqual("whole.json", "merged.json")
	if n := c.kubelet.count(); n != 2 {
		t.Errorf("%d pods, want 2", n)
	}
	c.awaitNothingLeft()
}

func TestAJobWithoutAClientIsDeletedByItsTTL(t *testing.T) {
	c := newJobCluster(t)
	client := c.begin(c.on("test quickstart", 1))
	job := c.awaitJob("the Job runs", func(j *batchv1.Job) bool { return !*j.Spec.Suspend })
	check(t, client.Process.Kill())
	client.end(-1)
	if job.Spec.TTLSecondsAfterFinished == nil {
		t.Fatal("the Job has no TTL")
	}
	_, err := c.client.BatchV1().Jobs(jobNamespace).Patch(t.Context(), job.Name, "application/merge-patch+json", []byte(`{"spec":{"ttlSecondsAfterFinished":0}}`), metav1.PatchOptions{})
	check(t, err)
	c.awaitNothingLeft()
}

// otherBuild returns a copy of the program with another build ID.
func (c *jobCluster) otherBuild() string {
	program, err := os.ReadFile(c.self)
	check(c.t, err)
	id := regexp.MustCompile(`[\w-]{20}(/[\w-]{20}){3}`).Find(program)
	copy(id, bytes.Repeat([]byte("x"), 20))
	path := filepath.Join(c.t.TempDir(), "fauxkube")
	check(c.t, os.WriteFile(path, program, 0o700))
	return path
}

func TestWhatStopsAJobIsNamed(t *testing.T) {
	c := newJobCluster(t)
	c.kubelet.images["fauxkube:other"] = c.otherBuild()
	const test = "test quickstart --junit junit.xml "
	c.begin(test).end(0)
	olderSuccess := c.read("junit.xml")
	fails := func(flags string, said ...string) {
		t.Helper()
		c.write("junit.xml", olderSuccess)
		c.begin(c.on(test+flags, 2)).end(2, said...)
		if report := c.read("junit.xml"); !strings.Contains(report, said[0]) {
			t.Errorf("JUnit does not say %q:\n%s", said[0], report)
		}
		c.awaitNothingLeft()
	}
	fails("--image fauxkube:other", "the image has another build", "the image fauxkube:other must have the build of this program")
	if n := c.kubelet.count(); n != 2 {
		t.Errorf("%d pods, want 2: another build is tried again", n)
	}
	fails("--image fauxkube:missing --start-timeout 3s", "ImagePullBackOff", "no pod has run for 3s")
	fails("--image fauxkube:missing --job-deadline 2s", "DeadlineExceeded")
	fails("--timeout 1ms --seeds 1-4", "out of host time")
	fails("--cpu 64 --start-timeout 3s", "Unschedulable", "Insufficient cpu")
	fails("--kubeconfig "+c.kubeconfigOf("nobody"), "you lack the permissions to get, create, patch, delete jobs", "create rolebindings")
	c.write("root.yaml", "spec: {securityContext: {runAsUser: 0}}")
	fails("--pod-template root.yaml --start-timeout 3s", "violates PodSecurity")
	quotas := c.client.CoreV1().ResourceQuotas(jobNamespace)
	for _, limited := range []corev1.ResourceName{"pods", "secrets"} {
		quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Name: "none"}, Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{limited: {}}}}
		_, err := quotas.Create(t.Context(), quota, metav1.CreateOptions{})
		check(t, err)
		check(t, c.poll("the quota counts", func() error {
			quota, err := quotas.Get(t.Context(), "none", metav1.GetOptions{})
			return errors.Join(err, expect(len(quota.Status.Used) > 0))
		}))
		fails("--start-timeout 3s", "exceeded quota")
		check(t, quotas.Delete(t.Context(), "none", metav1.DeleteOptions{}))
	}
}

func TestAShardThatAlwaysFailsLosesNoOtherResult(t *testing.T) {
	c := newJobCluster(t)
	c.kubelet.onStart(func(p *process) {
		if p.pod.Annotations[batchv1.JobCompletionIndexAnnotation] == "1" {
			c.kubelet.kill(p, "OOMKilled")
		}
	})
	const test = "test quickstart --seeds 1-60"
	c.begin(c.on(test, 2)).end(2, "shard 2: the last pod was OOMKilled", "1 of 2 parts are in fauxkube-test-")
	if n := c.kubelet.count(); n != 1+4 {
		t.Errorf("%d pods, want 5", n)
	}
	c.awaitNothingLeft()
	saved, _ := filepath.Glob(filepath.Join(c.folder, "fauxkube-test-*", "*.part"))
	c.begin(test + " --shard 2/2 --part 2.part").end(0)
	c.begin("merge 2.part " + strings.Join(saved, " ")).end(0)
}

func TestShardsEndAlthoughASidecarRuns(t *testing.T) {
	c := newJobCluster(t)
	c.kubelet.sidecar.Store(true)
	c.begin(c.on("test quickstart --seeds 1-3 --parallelism 1 --start-timeout 1m", 3)).end(0, "the injected container proxy", "3 of 3 shards done")
	if n := c.kubelet.count(); n != 3 {
		t.Errorf("%d pods, want 3", n)
	}
}

func TestAShardBeginsAgainAlthoughItsLostNodeStays(t *testing.T) {
	c := newJobCluster(t)
	c.kubelet.loseNext.Store(true)
	client, pods := c.begin(c.on("test quickstart --start-timeout 3m", 1)), c.client.CoreV1().Pods(jobNamespace)
	check(t, c.poll("the pod is bound", func() error { return expect(c.kubelet.count() == 1) }))
	check(t, pods.DeleteCollection(t.Context(), *metav1.NewDeleteOptions(1), metav1.ListOptions{}))
	defer func() {
		check(t, pods.DeleteCollection(t.Context(), *metav1.NewDeleteOptions(0), metav1.ListOptions{}))
	}() // The node returns.
	client.end(0, "the node worker does not end its deleted pods", "1 of 1 shard done")
}
