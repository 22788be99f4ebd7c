//go:build long && unix

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// samples surrounds the fragments of go.md.
const samples = `package main

import (
	"testing"
	"time"

	"k8s.io/client-go/kubernetes"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/hunt"
	"github.com/fauxkube/fauxkube/scenarios/servetest"
)

%s
%s
func TestHunt(t *testing.T) {
	all, err := scenarios.Load("rollout.yaml")
	if err != nil {
		t.Fatal(err)
	}
	%s
	if err != nil || result.Failed() {
		t.Fatal(err, result)
	}
}
`

// useClient stands for the reader's operator in the sample TestOperator.
const useClient = `if _, err := client.Discovery().ServerGroups(); err != nil { t.Fatal(err) }`

var codeBlock = regexp.MustCompile("(?ms)^```\\w+\n(.*?)^```")

// block returns the first block of code in a page that has a text.
func block(t *testing.T, page, text string) string {
	t.Helper()
	for _, m := range codeBlock.FindAllStringSubmatch(page, -1) {
		if strings.Contains(m[1], text) {
			return m[1]
		}
	}
	t.Fatalf("no sample has %q", text)
	return ""
}

// controllerRuntime uses the packages of controller-runtime that operators' tests import. Its fake client depends on the versions of
// Kubernetes' modules more than the others do.
const controllerRuntime = `package main

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

var _ envtest.Environment

func TestFakeClient(t *testing.T) {
	node := &corev1.Node{}
	node.Name = "a"
	if err := fake.NewFakeClient().Create(t.Context(), node); err != nil {
		t.Fatal(err)
	}
}
`

var requireRuntime = regexp.MustCompile(`go mod edit -require sigs.k8s.io/controller-runtime@\S+`)

// sampleModule makes a module with the manual's samples. It has only the requirements that the manual tells users to add.
func sampleModule(t *testing.T, s *source) (folder string) {
	folder, page := recipeFolder(t, s), s.read("cmd/fauxkube/docs/go.md")
	operator := strings.Replace(block(t, page, "func TestOperator"), "// Start your operator, and create objects.", useClient, 1)
	// The property test passes without its bug.
	property := strings.NewReplacer("package web", "package main", "s.Spec.Bugs =", "_ =").
		Replace(block(t, s.read("cmd/fauxkube/docs/properties.md"), "func TestWeb"))
	for name, text := range map[string]string{
		"samples_test.go": fmt.Sprintf(samples, block(t, page, "func TestRollout"), operator, block(t, page, "hunt.Run(")),
		"web_test.go":     property,
		"runtime_test.go": controllerRuntime,
		"rollout.yaml":    s.read("cmd/internal/dist/testdata/rollout.yaml"),
	} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	require := requireRuntime.FindString(s.read("cmd/fauxkube/docs/operators.md"))
	if require == "" {
		t.Fatal("operators.md names no version of controller-runtime")
	}
	succeed(t, folder, "go mod init example.com/my-scheduler\n"+require+"\n"+block(t, page, "fauxkube@v0.0.0"))
	return folder
}

func TestSamplesRunBesideControllerRuntime(t *testing.T) {
	text := succeed(t, sampleModule(t, clone(t)), "go test -vet=off -v . -rapid.checks 10 -rapid.seed 1")
	for _, name := range []string{"TestRollout", "TestHunt", "TestOperator", "TestWeb", "TestFakeClient"} {
		if !strings.Contains(text, "--- PASS: "+name+" ") {
			t.Errorf("%s has not passed:\n%s", name, text)
		}
	}
}
