//go:build long

package main

import (
	"fmt"
	"os"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cmd/fauxkube-controllers/internal/descheduler"
	"github.com/fauxkube/fauxkube/cmd/fauxkube-controllers/internal/jobset"
	"github.com/fauxkube/fauxkube/cmd/fauxkube-controllers/internal/karpenter"
	"github.com/fauxkube/fauxkube/cmd/fauxkube-controllers/internal/kueue"
	"github.com/fauxkube/fauxkube/cmd/fauxkube-controllers/internal/manifests"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
)

func TestMain(m *testing.M) {
	foreign.Register(kueue.Controller(), jobset.Controller(), karpenter.Controller(), descheduler.Controller())
	if err := manifests.Write("examples/install"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(m.Run())
}

func run(t *testing.T, file string) *reports.Report {
	t.Helper()
	found, err := scenarios.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	report, err := scenarios.Run(t.Context(), found[0], scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	return report
}

func TestTheProjectsOwnManifestsStartThem(t *testing.T) {
	for _, file := range []string{"examples/kueue-preemption.yaml", "examples/jobset-restart.yaml"} {
		if report := run(t, file); !report.Held() {
			t.Errorf("%s: %v", file, report.Findings())
		}
	}
}
