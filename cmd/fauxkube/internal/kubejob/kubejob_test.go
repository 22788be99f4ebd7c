package kubejob

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	security "k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"
	"sigs.k8s.io/yaml"
)

func someSpec() *Spec {
	return &Spec{Command: "hunt", Image: "fauxkube:1", Build: "v1", Shards: 4, CPU: quantity.MustParse("3500m"), Memory: quantity.MustParse("2Gi"), Inputs: []byte("password")}
}

func jobOf(t *testing.T, s *Spec) *batchv1.Job {
	t.Helper()
	job, err := s.job("abcde")
	if err != nil {
		t.Fatal(err)
	}
	return job
}

func TestPodsAreRestrictedAndLimited(t *testing.T) {
	template := jobOf(t, someSpec()).Spec.Template
	checks, err := policy.NewEvaluator(policy.DefaultChecks(), nil)
	if err != nil {
		t.Fatal(err)
	}
	level := security.LevelVersion{Level: security.LevelRestricted, Version: security.LatestVersion()}
	if result := policy.AggregateCheckResults(checks.EvaluatePod(level, &template.ObjectMeta, &template.Spec)); !result.Allowed {
		t.Error(result.ForbiddenDetail())
	}
	c := template.Spec.Containers[0]
	if !slices.Contains(c.Args, "--jobs=3") || c.Resources.Limits.Cpu().MilliValue() != 3500 || c.Resources.Requests.Memory().Value() != 2<<30 {
		t.Errorf("%v, %v", c.Args, c.Resources)
	}
}

func TestAnythingThatChangesTheJobChangesItsName(t *testing.T) {
	names := map[string]bool{someSpec().Name(): true}
	for i, change := range []func(*Spec){
		func(s *Spec) { s.Inputs = []byte("other") }, func(s *Spec) { s.Shards++ }, func(s *Spec) { s.Build = "v2" }, func(s *Spec) { s.Image = "other" },
		func(s *Spec) { s.Memory = quantity.MustParse("4Gi") }, func(s *Spec) { s.PodTemplate = []byte("{}") }, func(s *Spec) { s.Origin = "elsewhere" },
	} {
		s := someSpec()
		if change(s); names[s.Name()] {
			t.Errorf("change %d keeps the name", i)
		}
		names[s.Name()] = true
	}
	if !names[someSpec().Name()] {
		t.Error("equal Specs have different names")
	}
}

func TestPrintLeavesOutTheInputs(t *testing.T) {
	var out bytes.Buffer
	err := someSpec().Print(&out, "batch")
	text := out.String()
	if err != nil || !strings.Contains(text, "# 8 bytes of data") || strings.Contains(text, base64.StdEncoding.EncodeToString([]byte("password"))) {
		t.Errorf("%v:\n%s", err, text)
	}
}

func TestPodTemplates(t *testing.T) {
	for patch, want := range map[string]string{
		"spec: {serviceAccountName: mine, containers: [{name: fauxkube, imagePullPolicy: Always}]}": "",
		"spec: {toleration: []}":           `unknown field "spec.toleration"`,
		"spec: {containers: [{name: db}]}": "want only the container fauxkube",
		"- a":                              "want the fields metadata and spec",
		"spec: {nodeName: [1]}":            "spec.nodeName",
	} {
		s := someSpec()
		s.PodTemplate = []byte(patch)
		job, err := s.job("abcde")
		switch {
		case want != "" && (!errors.As(err, new(*TemplateError)) || !strings.Contains(err.Error(), want)), want == "" && err != nil:
			t.Errorf("%s: got %v, want %q", patch, err, want)
		case want == "" && (job.Spec.Template.Spec.Containers[0].Image != s.Image || slices.ContainsFunc(s.dependents(job), func(d dependent) bool { return d.resource != secrets })):
			t.Errorf("%s: the image is lost, or an account is made", patch)
		}
	}
}

func TestChunksAreJoinedAndChecked(t *testing.T) {
	data := bytes.Repeat([]byte("abc"), chunkBytes/2)
	stored, unavailable := cut("x", data, metav1.ObjectMeta{}), true
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch at := slices.IndexFunc(stored, func(s *corev1.Secret) bool { return s.Name == path.Base(r.URL.Path) }); {
		case unavailable:
			unavailable = false
			w.WriteHeader(http.StatusServiceUnavailable)
		case at < 0:
			w.WriteHeader(http.StatusNotFound)
		default:
			_ = json.NewEncoder(w).Encode(stored[at])
		}
	}))
	defer server.Close()
	c, err := NewClient(&rest.Config{Host: server.URL}, "batch")
	if err != nil {
		t.Fatal(err)
	}
	c.patience = outage
	if got, err := c.fetch(t.Context(), "x"); err != nil || len(stored) != 2 || !bytes.Equal(got, data) {
		t.Fatalf("%d chunks, %d of %d bytes: %v", len(stored), len(got), len(data), err)
	}
	stored[1].Data[dataKey] = []byte("of another pod")
	if _, err := c.fetch(t.Context(), "x"); !errors.As(err, new(*damagedError)) {
		t.Errorf("a changed chunk: %v", err)
	}
	stored = stored[:1]
	if _, err := c.fetch(t.Context(), "x"); err == nil {
		t.Error("a missing chunk is accepted")
	}
}

func TestWhatIsTooLargeIsRefused(t *testing.T) {
	s := someSpec()
	s.Inputs = make([]byte, inputChunks*chunkBytes+1)
	if _, err := s.job("abcde"); err == nil {
		t.Error("the inputs are accepted")
	}
	if err := (&Pod{Shards: MaxShards}).Deliver(t.Context(), make([]byte, chunkBytes+1)); err == nil || errors.Is(err, ErrTryAgain) {
		t.Errorf("the result: %v", err)
	}
}

func TestFailuresAreNamed(t *testing.T) {
	ended := func(state string) string {
		return "{phase: Failed, containerStatuses: [{name: fauxkube, state: {terminated: " + state + "}}]}"
	}
	for status, want := range map[string]string{
		ended("{exitCode: 137, reason: OOMKilled}"):                                                              "shard 2: the last pod was OOMKilled: give it more --memory\nbug:false",
		ended("{exitCode: 2, reason: Error, message: unknown command}"):                                          "status 2: unknown command\nshards 1 3 4: stopped\nthe image fauxkube:1 must have the build",
		ended("{exitCode: 3, reason: Error}"):                                                                    "status 3\nbug:true",
		ended("{exitCode: 128, reason: StartError, message: exec format error}"):                                 "status 128, StartError: exec format error",
		"{phase: Failed, reason: Evicted, message: storage}":                                                     "stopped by its node: Evicted: storage",
		"{phase: Failed, conditions: [{type: DisruptionTarget, status: 'True', reason: DeletionByPodGC}]}":       "stopped by the cluster: DeletionByPodGC",
		"{phase: Pending, conditions: [{type: PodScheduled, status: 'False', reason: Unschedulable}]}":           "pods are not scheduled: Unschedulable",
		"{phase: Pending, containerStatuses: [{image: a, state: {waiting: {reason: ImagePullBackOff}}}]}":        "a does not start: ImagePullBackOff",
		"{phase: Pending, containerStatuses: [{name: fauxkube, state: {waiting: {reason: ContainerCreating}}}]}": "deleted before its cause was read",
	} {
		job := jobOf(t, someSpec())
		job.Spec.Suspend, job.Status.FailedIndexes = nil, new("1")
		pod := corev1.Pod{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{batchv1.JobCompletionIndexAnnotation: "1"}}}
		if err := yaml.UnmarshalStrict([]byte(status), &pod.Status); err != nil {
			t.Fatal(err)
		}
		w := &watcher{job: &Job{client: &Client{}, object: job}, told: map[string]bool{}, failures: map[int]failure{}}
		s := w.read(job, []corev1.Pod{pod})
		o := w.outcome(s, "stopped")
		got := fmt.Sprint(o.Failure, " bug:", o.Bug)
		for _, obstacle := range s.obstacles {
			got += obstacle
		}
		for part := range strings.SplitSeq(want, "\n") {
			if !strings.Contains(got, part) || s.Running > 0 {
				t.Errorf("%s: %d running, %q; want %q", status, s.Running, got, part)
			}
		}
	}
}

func TestShardsIn(t *testing.T) {
	for indexes, want := range map[string][]int{"": nil, "0": {1}, "0,2-4": {1, 3, 4, 5}, "4-9999999999": {5}} {
		if got := shardsIn(indexes, 5); !slices.Equal(got, want) {
			t.Errorf("%q: got %v, want %v", indexes, got, want)
		}
	}
}
