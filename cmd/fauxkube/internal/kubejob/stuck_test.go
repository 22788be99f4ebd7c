package kubejob

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"
)

// lookAt polls a server that has a Job with one pod, and answers patches with a status. It returns the patches and what the user is told.
func lookAt(t *testing.T, job *batchv1.Job, pod corev1.Pod, status int) (p Progress, patches, said string) {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch name := path.Base(r.URL.Path); {
		case r.Method == http.MethodPatch:
			body, _ := io.ReadAll(r.Body)
			patches += string(body)
			w.WriteHeader(status)
		case name == job.Name:
			_ = json.NewEncoder(w).Encode(job)
		case name == pods.Resource:
			_ = json.NewEncoder(w).Encode(corev1.PodList{Items: []corev1.Pod{pod}})
		default:
			_, _ = io.WriteString(w, "{}")
		}
	}))
	defer server.Close()
	c, err := NewClient(&rest.Config{Host: server.URL}, "batch")
	if err != nil {
		t.Fatal(err)
	}
	c.Notify = func(message string) { said += message + "\n" }
	w := &watcher{job: &Job{client: c, object: job}, told: map[string]bool{}, failures: map[int]failure{}}
	s, err := w.look(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return s.Progress, patches, said
}

func TestPodsThatDoNotEnd(t *testing.T) {
	const (
		runs, waits, succeeded, failed = "running: {}", "waiting: {}", "terminated: {exitCode: 0}", "terminated: {exitCode: 1}"

		raise   = `{"metadata":{"annotations":{"fauxkube.dev/parallelism-raised":"1"}},"spec":{"parallelism":3}}`
		release = `{"metadata":{"labels":{"batch.kubernetes.io/controller-uid":null}}}`
	)
	with := func(phase, program, sidecar string) string {
		return fmt.Sprintf("phase: %s, containerStatuses: [{name: proxy, state: {%s}}, {name: fauxkube, state: {%s}}]", phase, sidecar, program)
	}
	unready := func(containers string) string {
		return "phase: Running, conditions: [{type: Ready, status: 'False'}, {type: ContainersReady, status: '" + containers + "'}]"
	}
	past, future := new(metav1.NewTime(time.Now().Add(-2*overdue))), new(metav1.NewTime(time.Now().Add(time.Hour)))
	for name, c := range map[string]struct {
		status, failedIndexes, raised string
		deleted                       *metav1.Time
		refused                       bool
		want                          Progress
		patches, said                 string
	}{
		"working":         {status: with("Running", runs, runs), want: Progress{Running: 1}},
		"sidecar waits":   {status: with("Pending", runs, waits), want: Progress{Running: 1}},
		"delivered":       {status: with("Running", succeeded, runs), want: Progress{Done: 1}, patches: raise, said: "container proxy keeps"},
		"raised before":   {status: with("Pending", succeeded, waits), raised: "1", want: Progress{Done: 1}, said: "container proxy keeps"},
		"raise refused":   {status: with("Running", succeeded, runs), refused: true, want: Progress{Done: 1}, patches: raise, said: "cannot be raised"},
		"failed":          {status: with("Running", failed, runs), want: Progress{Failed: 1}, patches: raise, said: "shard 2 ended with status 1"},
		"just failed":     {status: with("Running", "terminated: {exitCode: 1, finishedAt: '"+future.Format(time.RFC3339)+"'}", runs), want: Progress{Running: 1}},
		"about to end":    {status: with("Running", failed, succeeded), want: Progress{Running: 1}},
		"disrupted":       {status: with("Running", failed, runs) + ", conditions: [{type: DisruptionTarget, status: 'True'}]", want: Progress{Running: 1}},
		"sidecar failed":  {status: with("Failed", succeeded, failed), said: "another of its containers"},
		"no more retries": {status: with("Failed", succeeded, failed), failedIndexes: "1", want: Progress{Done: 1}},
		"sidecar unready": {status: unready("False"), want: Progress{Running: 1}},
		"node unready":    {status: unready("True"), said: "the node n is not ready"},
		"grace period":    {status: with("Running", failed, runs), deleted: future},
		"not yet counted": {status: "phase: Succeeded", deleted: past},
		"lost":            {status: unready("True"), deleted: past, patches: release, said: "shards begin again"},
		"release refused": {status: "phase: Pending", deleted: past, refused: true, patches: release, said: "kubectl label pod p --namespace batch batch.kubernetes.io/controller-uid-"},
	} {
		job := jobOf(t, someSpec())
		job.Spec.Suspend, job.Spec.Parallelism, job.Status.FailedIndexes, job.Annotations[raisedAnnotation] = nil, new(int32(2)), &c.failedIndexes, c.raised
		pod := corev1.Pod{Spec: corev1.PodSpec{NodeName: "n"}}
		pod.Name, pod.DeletionTimestamp, pod.Annotations = "p", c.deleted, map[string]string{batchv1.JobCompletionIndexAnnotation: "1"}
		if err := yaml.UnmarshalStrict([]byte("{"+c.status+"}"), &pod.Status); err != nil {
			t.Fatal(err)
		}
		got, patches, said := lookAt(t, job, pod, map[bool]int{false: http.StatusOK, true: http.StatusForbidden}[c.refused])
		if c.want.Shards = 4; got != c.want || patches != c.patches || !strings.Contains(said, c.said) || c.said == "" && said != "" {
			t.Errorf("%s: got %v, %s, %q; want %v, %s, %q", name, got, patches, said, c.want, c.patches, c.said)
		}
	}
}
