package envtest_test

import (
	"net"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/dynamic"

	"github.com/fauxkube/fauxkube/scenarios/operatortest/envtest"
)

// In a child process, these variables name the failure that TestFailure causes, and make it run under Main.
const (
	failureVariable = "ENVTEST_FAILURE"
	mainVariable    = "ENVTEST_MAIN"
)

func TestMain(m *testing.M) {
	if os.Getenv(failureVariable) != "" {
		envtest.HangTimeout = 500 * time.Millisecond
	}
	if os.Getenv(mainVariable) != "" {
		envtest.Main(m, func(m *testing.M) { os.Exit(m.Run()) })
	}
	m.Run()
}

var failures = map[string]func(*testing.T){
	"guarantee": func(t *testing.T) {
		env := &envtest.Environment{Scenario: scenarioOf(t, "bugs: [replicaset/creates-twice]")}
		start(t, env)
		_, _ = env.Kubectl("create deployment web --image=web:1 --replicas=20") // The test ignores everything.
		time.Sleep(time.Minute)
	},
	"expectation": func(t *testing.T) {
		env := &envtest.Environment{Scenario: scenarioOf(t, `expect: [{name: no pod runs, never: "size(list('Pod', 'default')) > 0"}]`)}
		start(t, env)
		kubectl(t, env, "run a --image=a")
		_ = env.Stop()
	},
	"socket": func(t *testing.T) {
		start(t, &envtest.Environment{})
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		must(t, err)
		go func() { _, _ = listener.Accept() }()
		time.Sleep(time.Second)
	},
	"mutex": func(t *testing.T) {
		c := start(t, &envtest.Environment{})
		var mutex sync.Mutex
		var both sync.WaitGroup
		for range 2 {
			both.Go(func() {
				mutex.Lock()
				defer mutex.Unlock()
				_ = c.List(t.Context(), &corev1.PodList{})
			})
		}
		both.Wait()
	},
	"unhandled": func(t *testing.T) { // It only logs.
		env := &envtest.Environment{CRDDirectoryPaths: []string{"../wiki/config/crd"}}
		c := start(t, env)
		wiki := &unstructured.Unstructured{}
		for namespace, name := range map[string]string{"default": "watched", "kube-public": "overlooked"} {
			wiki.Object = map[string]any{
				"apiVersion": "example.com/v1", "kind": "Wiki", "metadata": map[string]any{"namespace": namespace, "name": name}, "spec": map[string]any{"host": name},
			}
			must(t, c.Create(t.Context(), wiki))
		}
		wikis := wiki.GroupVersionKind().GroupVersion().WithResource("wikis")
		watch, err := dynamic.NewForConfigOrDie(env.Config).Resource(wikis).Namespace("default").Watch(t.Context(), metav1.ListOptions{})
		must(t, err)
		watch.Stop()
	},
	"forever": func(t *testing.T) {
		start(t, &envtest.Environment{})
		select {}
	},
}

func TestFailure(t *testing.T) {
	if f := failures[os.Getenv(failureVariable)]; f != nil {
		envtest.Test(t, f)
	}
}

func TestWatchedObjectsCountAsHandled(t *testing.T) {
	child := exec.Command(os.Args[0], "-test.run=^TestFailure$", "-test.v")
	child.Env = append(os.Environ(), failureVariable+"=unhandled")
	output, err := child.CombinedOutput()
	if text := string(output); err != nil || !strings.Contains(text, "kube-public/overlooked") || strings.Contains(text, "default/watched") {
		t.Errorf("%v:\n%s", err, output)
	}
}

func TestFailuresAreReported(t *testing.T) {
	for _, c := range []struct {
		failure, main string
		want          []string
	}{
		{"guarantee", "", []string{"--- FAIL: TestFailure", "a ReplicaSet never creates"}},
		{"guarantee", "main", []string{"FAIL: envtest:", "a ReplicaSet never creates"}},
		{"expectation", "", []string{"--- FAIL: TestFailure", "no pod runs"}},
		{"expectation", "main", []string{"FAIL: envtest:", "no pod runs"}},
		{"socket", "", []string{"Virtual time has stood still", "[IO wait]", "failures_test.go"}},
		{"mutex", "", []string{"Virtual time has stood still", "[sync.Mutex.Lock]", "failures_test.go"}},
		{"forever", "main", []string{"timed out after 1s of real time", "failures_test.go"}},
	} {
		t.Run(c.failure+" "+c.main, func(t *testing.T) {
			t.Parallel()
			child := exec.Command(os.Args[0], "-test.run=^TestFailure$", "-test.timeout=1m")
			if c.failure == "forever" {
				child.Args[2] = "-test.timeout=1s"
			}
			child.Env = append(os.Environ(), failureVariable+"="+c.failure, mainVariable+"="+c.main)
			output, _ := child.CombinedOutput() // The status is checked below.
			for _, want := range c.want {
				if status := child.ProcessState.ExitCode(); status != 1 || !strings.Contains(string(output), want) {
					t.Fatalf("want status 1 and %q, got status %d and:\n%s", want, status, output)
				}
			}
		})
	}
}
