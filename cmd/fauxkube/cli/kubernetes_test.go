package cli

import (
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/rogpeppe/go-internal/testscript"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// jobServer is as much of a cluster as one successful Job needs. Package realplane has the tests with a real one.
type jobServer struct {
	*httptest.Server
	// work is the folder of a script. Its folder files is moved away while pods run.
	work    string
	job     *batchv1.Job
	secrets sync.Map
}

func (s *jobServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	w.Header().Set("Content-Type", "application/json")
	var err error
	switch route := r.Method + " " + strings.Split(r.URL.Path+"/namespaces/batch/", "/namespaces/batch/")[1]; {
	case strings.HasSuffix(r.URL.Path, "/selfsubjectaccessreviews"):
		body = []byte(`{"status": {"allowed": true}}`)
	case route == "POST secrets", strings.HasPrefix(route, "PATCH secrets/"):
		var secret corev1.Secret
		err = json.Unmarshal(body, &secret)
		s.secrets.Store(secret.Name, body)
	case strings.HasPrefix(route, "GET secrets/"):
		stored, _ := s.secrets.Load(path.Base(route))
		body, _ = stored.([]byte)
	case route == "POST jobs":
		s.job = &batchv1.Job{}
		err = json.Unmarshal(body, s.job)
	case strings.HasPrefix(route, "PATCH jobs/"):
		err = s.runPods()
	case strings.HasPrefix(route, "GET jobs/") && s.job == nil:
		w.WriteHeader(http.StatusNotFound)
	case strings.HasPrefix(route, "GET jobs/"):
		body, err = json.Marshal(s.job)
	case strings.HasPrefix(route, "DELETE jobs/"):
		s.job = nil
	default:
		body = []byte("{}")
	}
	if err != nil {
		w.Header().Set("Content-Type", "text/plain")
		w.WriteHeader(http.StatusBadRequest)
		body = []byte(err.Error())
	}
	_, _ = w.Write(body)
}

func (s *jobServer) runPods() (err error) {
	files := filepath.Join(s.work, "files")
	if err := os.Rename(files, files+".away"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.Rename(files+".away", files)) }()
	host, port, _ := net.SplitHostPort(s.Listener.Addr().String())
	for i := range int(*s.job.Spec.Completions) {
		pod := exec.Command("fauxkube")
		for _, argument := range s.job.Spec.Template.Spec.Containers[0].Args {
			if strings.HasPrefix(argument, "--credentials=") {
				argument = "--credentials=" + s.work
			}
			pod.Args = append(pod.Args, strings.NewReplacer("$(JOB_COMPLETION_INDEX)", strconv.Itoa(i), "$(KUBERNETES_SERVICE_HOST)", host, "$(KUBERNETES_SERVICE_PORT)", port).Replace(argument))
		}
		pod.Dir, pod.Env = s.work, []string{"TMPDIR=" + s.work}
		if log, err := pod.CombinedOutput(); err != nil {
			return fmt.Errorf("pod %d: %w: %s", i, err, log)
		}
	}
	s.job.Spec.Suspend, s.job.Status.CompletedIndexes = nil, fmt.Sprint("0-", *s.job.Spec.Completions-1)
	return nil
}

func startJobServer(e *testscript.Env) error {
	s := &jobServer{work: e.WorkDir}
	s.Server = httptest.NewTLSServer(s)
	e.Defer(s.Close)
	e.Values["server"] = s
	e.Setenv("KUBECONFIG", filepath.Join(s.work, "kubeconfig"))
	e.Setenv("HOME", s.work)
	var problems []error
	for name, text := range map[string]string{
		"token": "test", "namespace": "batch", "ca.crt": string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw})),
		"kubeconfig": fmt.Sprintf("current-context: test\ncontexts: [{name: test, context: {cluster: test, namespace: batch}}]\n"+
			"clusters: [{name: test, cluster: {server: %q, certificate-authority: ca.crt}}]", s.URL),
	} {
		problems = append(problems, os.WriteFile(filepath.Join(s.work, name), []byte(text), 0o600))
	}
	return errors.Join(problems...)
}

// `same A B` compares two JSON files, except for what they say about the host. `gone` wants that there is no Job.
func TestOnKubernetes(t *testing.T) {
	testscript.Run(t, testscript.Params{
		Dir: "testdata/kubernetes", Setup: startJobServer,
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"same": func(ts *testscript.TestScript, _ bool, args []string) {
				var a, b any
				ts.Check(errors.Join(json.Unmarshal([]byte(ts.ReadFile(args[0])), &a), json.Unmarshal([]byte(ts.ReadFile(args[1])), &b)))
				if diff := cmp.Diff(a, b, cmpopts.IgnoreMapEntries(func(key string, _ any) bool { return strings.HasPrefix(key, "host") })); diff != "" {
					ts.Fatalf("%s", diff)
				}
			},
			"gone": func(ts *testscript.TestScript, _ bool, _ []string) {
				s := ts.Value("server").(*jobServer)
				answer, err := s.Client().Get(s.URL + "/apis/batch/v1/namespaces/batch/jobs/any")
				ts.Check(err)
				if ts.Check(answer.Body.Close()); answer.StatusCode != http.StatusNotFound {
					ts.Fatalf("the Job is still there")
				}
			},
		},
	})
}

func TestAPodDoesNotQuoteItsInputs(t *testing.T) {
	const secret = "hunter2"
	for err, want := range map[error]int{
		errors.New(secret): statusBadInput, &format.Error{File: "app.yaml", What: secret}: statusBadInput,
		&batch.Bug{Code: batch.CodePanic, What: secret, Stack: secret}: statusBug, errors.Join(errOutOfTime, errFailed): statusBadInput,
	} {
		got := withoutInputs(err)
		if bug := new(batch.Bug); status(got) != want || strings.Contains(got.Error(), secret) || errors.As(got, &bug) && bug.Stack != "" {
			t.Errorf("%v: got %v with status %d, want %d", err, got, status(got), want)
		}
	}
}
