//go:build long && linux

package controllerruntime

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/onsi/ginkgo/v2/types"
)

var keep = flag.String("keep", "", "keep the programs and the output of each package in `FOLDER`")

const (
	module     = "sigs.k8s.io/controller-runtime/pkg/"
	repository = "../../../../.."
)

// suites are the packages whose tests start a control plane, with the number of tests that each runs: Ginkgo's specs, except for
// those that upstream has marked as pending, and Go's test functions.
var suites = []struct {
	name  string
	tests int
}{
	{"builder", 73}, {"cache", 286}, {"client", 319}, {"client/apiutil", 4}, {"cluster", 16}, {"controller", 33},
	{"controller/controllerutil", 61}, {"envtest", 30}, {"handler", 97}, {"internal/controller", 76}, {"internal/recorder", 6},
	{"internal/testing/controlplane", 42}, {"manager", 109}, {"manager/internal/integration", 3}, {"metrics/filters", 3},
	{"reconcile", 11}, {"source", 20}, {"webhook", 9},
}

// notOurs are two subtests that ignore KUBEBUILDER_ASSETS: they download a real kube-apiserver of v1.28. Their twins for the present version run.
const notOurs = `^(TestApiMachinery|TestLazyRestMapperProvider)$/^aggregatedDiscovery=false$`

// exceptions has the reason for each test that must fail, by package and name.
var exceptions = map[string]map[string]string{}

func TestSuites(t *testing.T) {
	folder, err := filepath.Abs(cmp.Or(*keep, t.TempDir()))
	if err != nil {
		t.Fatal(err)
	}
	output(t, exec.Command("go", "build", "-C", repository, "-o", folder+"/", "./cmd/fauxkube", "./cmd/internal/isolate"))
	envtest := exec.Command("sh", "-c", `lines=$("$0" envtest) && eval "$lines" && printf %s "$KUBEBUILDER_ASSETS"`, filepath.Join(folder, "fauxkube"))
	envtest.Env = append(os.Environ(), "XDG_CACHE_HOME="+t.TempDir())
	assets := output(t, envtest)
	source := copySource(t)
	ran, passed := 0, 0
	for _, s := range suites {
		t.Run(s.name, func(t *testing.T) {
			results := runSuite(t, folder, assets, source, s.name)
			for _, problem := range judge(results, s.tests, exceptions[s.name]) {
				t.Error(problem)
			}
			for _, r := range results {
				if ran++; r.passed {
					passed++
				}
			}
		})
	}
	t.Logf("%d of controller-runtime's %d tests pass; not run, because they download another server: %s", passed, ran, notOurs)
}

// copySource returns a copy of the packages in which scripts can be run. Go's module cache keeps no permissions.
func copySource(t *testing.T) string {
	original, folder := strings.TrimSpace(output(t, exec.Command("go", "list", "-f", "{{.Dir}}", module+"envtest"))), t.TempDir()
	if err := os.CopyFS(folder, os.DirFS(filepath.Dir(original))); err != nil {
		t.Fatal(err)
	}
	output(t, exec.Command("find", folder, "-name", "*.sh", "-exec", "chmod", "u+x", "{}", "+"))
	return folder
}

// result is that of a test that was not skipped.
type result struct {
	name    string
	passed  bool
	message string
}

// judge returns what is wrong with the results of a package.
func judge(results []result, expected int, excepted map[string]string) (problems []string) {
	failed := map[string]bool{}
	for _, r := range results {
		failed[r.name] = failed[r.name] || !r.passed
		if !r.passed && excepted[r.name] == "" {
			problems = append(problems, fmt.Sprintf("%s failed: %s", r.name, r.message))
		}
	}
	for name := range excepted {
		if !failed[name] {
			problems = append(problems, name+" is listed as an exception, but did not fail")
		}
	}
	if len(results) < expected {
		problems = append(problems, fmt.Sprintf("%d tests ran, want %d", len(results), expected))
	}
	return problems
}

func TestJudge(t *testing.T) {
	results := []result{{name: "a", passed: true}, {name: "b"}}
	for name, c := range map[string]struct {
		expected, problems int
		excepted           map[string]string
	}{
		"an exception that fails":  {2, 0, map[string]string{"b": "why"}},
		"a failure":                {2, 1, nil},
		"an exception that passes": {2, 1, map[string]string{"a": "why", "b": "why"}},
		"too few tests":            {3, 1, map[string]string{"b": "why"}},
	} {
		if got := judge(results, c.expected, c.excepted); len(got) != c.problems {
			t.Errorf("%s: %q", name, got)
		}
	}
}

// runSuite builds the tests of a package, and runs them in its folder.
func runSuite(t *testing.T, folder, assets, source, name string) []result {
	base := filepath.Join(folder, strings.ReplaceAll(name, "/", "-"))
	output(t, exec.Command("go", "test", "-c", "-vet=off", "-ldflags=-s -w", "-o", base+".test", module+name))
	if err := os.RemoveAll(base + ".json"); err != nil {
		t.Fatal(err)
	}
	run := exec.Command(filepath.Join(folder, "isolate"), base+".test", "-test.v=test2json", "-test.timeout=20m", "-test.skip="+notOurs,
		"-ginkgo.seed=1", "-ginkgo.no-color", "-ginkgo.json-report="+base+".json")
	run.Dir = filepath.Join(source, name)
	run.SysProcAttr = &syscall.SysProcAttr{ // Some tests leave servers running. These end with their process namespace.
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWPID,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}}, GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
	}
	// Other variables could name other programs, or a real cluster.
	run.Env = []string{"KUBEBUILDER_ASSETS=" + assets, "PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir(), "TMPDIR=" + t.TempDir()}
	log, failure := run.CombinedOutput()
	if err := os.WriteFile(base+".log", log, 0o600); err != nil {
		t.Fatal(err)
	}
	results := append(specs(t, base+".json"), functions(t, log)...)
	for _, r := range results {
		if !r.passed {
			return results
		}
	}
	if failure != nil {
		t.Errorf("%v:\n%s", failure, log[max(len(log)-4000, 0):])
	}
	return results
}

// specs reads Ginkgo's report. The set-up and the end of a suite count only if they fail.
func specs(t *testing.T, path string) (results []result) {
	var reports []types.Report
	data, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(data, &reports)
	}
	if err != nil {
		t.Errorf("Ginkgo's report: %v", err)
	}
	for _, report := range reports {
		for _, spec := range report.SpecReports {
			if spec.Failed() || spec.LeafNodeType == types.NodeTypeIt && spec.State == types.SpecStatePassed {
				message := fmt.Sprintf("%s: %s", spec.Failure.Location, spec.Failure.Message)
				results = append(results, result{cmp.Or(spec.FullText(), spec.LeafNodeType.String()), !spec.Failed(), message})
			}
		}
	}
	return results
}

// functions returns the results of Go's test functions, without their subtests. One of them runs Ginkgo, and fails if a spec does.
func functions(t *testing.T, log []byte) (results []result) {
	convert := exec.Command("go", "tool", "test2json")
	convert.Stdin = bytes.NewReader(log)
	printed := map[string][]byte{}
	for events := json.NewDecoder(strings.NewReader(output(t, convert))); ; {
		var e struct{ Action, Test, Output string }
		if err := events.Decode(&e); errors.Is(err, io.EOF) {
			return results
		} else if err != nil {
			t.Fatal(err)
		}
		function, _, _ := strings.Cut(e.Test, "/")
		text := append(printed[function], e.Output...)
		printed[function] = text
		if e.Test != "" && e.Test == function && (e.Action == "pass" || e.Action == "fail") {
			results = append(results, result{function, e.Action == "pass", string(text[max(len(text)-2000, 0):])})
		}
	}
}

func output(t *testing.T, command *exec.Cmd) string {
	t.Helper()
	var problems bytes.Buffer
	command.Stderr = &problems
	text, err := command.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", command, err, &problems)
	}
	return string(text)
}
