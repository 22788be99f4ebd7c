//go:build long

package bothways

import (
	"errors"
	"flag"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/internal/selftest/generated"
	"github.com/fauxkube/fauxkube/scenarios/library"
)

var (
	folder  = flag.String("programs", "", "the `FOLDER` of make kubernetes")
	version = flag.String("kubernetes", "", "the `VERSION` that all scenarios simulate, such as v1.38")
	program = flag.String("program", "", "the `FILE` of fauxkube, for the benchmark")
	cases   = flag.Int("cases", 40, "the `NUMBER` of generated scenarios")
)

const (
	// firstSeeds of the model run for each scenario, and up to allSeeds if a difference has no reason.
	firstSeeds, allSeeds = 3, 12
	seedDistance         = 1000
)

func programs(tb testing.TB) *foreign.ControlPlane {
	tb.Helper()
	if *folder == "" {
		tb.Skip("make long-kubernetes runs this")
	}
	return &foreign.ControlPlane{
		ControllerManager: filepath.Join(*folder, "kube-controller-manager"), Scheduler: filepath.Join(*folder, "kube-scheduler"),
	}
}

func TestLibraryEndsAlike(t *testing.T) {
	files := programs(t)
	for _, name := range library.Names() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, err := library.Load(name)
			if err != nil {
				t.Fatal(err)
			}
			compareRuns(t, s, scenarios.Options{Seed: 1, SecondRun: slices.Contains(repeated, name)}, files)
		})
	}
}

// repeated are the scenarios whose real programs also run in second processes. They are the shortest ones.
var repeated = []string{
	"bad-image", "blocked-drain", "canary", "database-moves", "dns-denied", "drain", "full-quota", "leader-loss", "leaked-replicaset",
	"lost-requests", "lost-sandbox", "mdn-2017", "missing-permission", "quickstart", "ready-on-dead-node", "retry-storm", "stale-claim",
	"stale-endpoints", "stuck-namespace", "webhook-lockout", "zone-spread",
}

func TestGeneratedScenariosEndAlike(t *testing.T) {
	files := programs(t)
	for i := range *cases {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Chdir(t.TempDir())
			c := rapid.Custom(generated.DrawRecovery).Example(i)
			if _, err := c.Write("."); err != nil {
				t.Fatal(err)
			}
			all, err := scenarios.Load("scenario.yaml")
			if err != nil {
				t.Fatal(err)
			}
			if compareRuns(t, all[0], scenarios.Options{Seed: c.Seed, Mode: c.Mode}, files); t.Failed() {
				t.Logf("seed %d, mode %v:\n%s", c.Seed, c.Mode, c.Source)
			}
		})
	}
}

func compareRuns(t *testing.T, s *scenarios.Scenario, o scenarios.Options, files *foreign.ControlPlane) {
	t.Helper()
	if *version != "" { // A program that emulates an earlier version still names pods as its own version does.
		s.Spec.Kubernetes = *version
	}
	withPrograms := o
	withPrograms.ControlPlane = files
	actual, report, err := run(t, s, withPrograms)
	switch {
	case errors.Is(err, cluster.ErrOnlyModel):
		t.Log("refused:", err)
		return
	case err != nil:
		t.Fatal(err)
	case o.SecondRun && report.Repeating.State != reports.Repeats:
		t.Errorf("the second processes differ: %+v", report.Repeating.Difference)
	}
	for _, n := range report.AllNotes() {
		if n.Code == "component-forbidden" {
			t.Error(n.Message)
		}
	}
	if o.SecondRun = false; strings.HasPrefix(t.Name(), "TestLibrary") && !report.Held() {
		// Every scenario of the library holds with the models.
		held := Difference{Fact{Verdict, "", "held"}, []string{"true"}, []string{"false"}}
		if !hasReason(t.Name(), held) {
			t.Error(held)
		}
	}
	for _, d := range unexplained(t, s, o, actual) {
		t.Error(d)
	}
	if t.Failed() {
		t.Log(report.Findings())
	}
}

// unexplained runs the model, and returns the differences without a reason.
func unexplained(t *testing.T, s *scenarios.Scenario, o scenarios.Options, actual Facts) (left []Difference) {
	t.Helper()
	var models []Facts
	for ; len(models) < firstSeeds || len(left) > 0 && len(models) < allSeeds; o.Seed += seedDistance {
		facts, _, err := run(t, s, o)
		if err != nil {
			t.Fatal(err)
		}
		models, s = append(models, facts), withRandomTies(s)
		left = slices.DeleteFunc(Compare(models, actual), func(d Difference) bool { return hasReason(t.Name(), d) })
	}
	return left
}

// withRandomTies makes the choice among equally good nodes a matter of luck. In the real scheduler, the order of goroutines decides it.
func withRandomTies(s *scenarios.Scenario) *scenarios.Scenario {
	other := *s
	if other.Spec.Store == nil {
		other.Spec.Cluster.Scheduler.Ties = "random"
	}
	return &other
}

func run(tb testing.TB, s *scenarios.Scenario, o scenarios.Options) (Facts, *reports.Report, error) {
	tb.Helper()
	e, err := scenarios.Start(s, o)
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = e.Close() }() // Finish returns the error.
	report, err := e.Finish(tb.Context())
	if err != nil {
		return nil, nil, err
	}
	facts, err := FactsOf(e.Cluster(), report)
	return facts, report, err
}
