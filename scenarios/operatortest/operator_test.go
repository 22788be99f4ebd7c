package operatortest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/operatortest/inpod"
	"github.com/fauxkube/fauxkube/scenarios/operatortest/wiki"
)

func TestMain(m *testing.M) {
	foreign.Register(foreign.Controller{Image: "wiki-operator", Run: inpod.Main(wiki.Main)})
	m.Run()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func load(t *testing.T, path string) *scenarios.Scenario {
	t.Helper()
	all, err := scenarios.Load(path)
	must(t, err)
	return all[0]
}

func TestAnUnchangedMainFunctionRunsInItsPod(t *testing.T) {
	run, err := scenarios.Start(load(t, "testdata/restart.yaml"), scenarios.Options{Seed: 1})
	must(t, err)
	defer run.Close()
	must(t, run.RunUntil(t.Context(), scenarios.End()))

	pod, err := run.Kubectl(t.Context(), "get pods -n wiki-system -o name")
	must(t, err)
	leases, err := run.Kubectl(t.Context(), "get leases -n wiki-system")
	must(t, err)
	if name := strings.TrimPrefix(pod, "pod/"); !strings.Contains(leases, " "+name+"_") {
		t.Errorf("pod %s is not the leader:\n%s", name, leases)
	}
	if starts := len(run.Cluster().Containers().ControllerStarts()); starts != 2 {
		t.Errorf("the operator has started %d times, want 2", starts)
	}
	if report := run.Report(); !report.Held() {
		t.Error(report.Findings())
	}

	var refusal error
	must(t, run.Perform(`kubectl: patch wiki c --type=merge -p '{"spec":{"host":"z.example.com"}}'`, func(_ string, err error) { refusal = err }))
	must(t, run.Simulation().Run(run.Simulation().Now().Add(10*time.Second)))
	if refusal == nil || !strings.Contains(refusal.Error(), "spec.host cannot be changed") {
		t.Errorf("the webhook has not refused another host name: %v", refusal)
	}
}
