package wording

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// rewrite is true under `make generate`.
var rewrite = os.Getenv("UPDATE_SCRIPTS") != ""

func sample(seed uint64, v reports.Verdict) *reports.Report {
	f := func(x float64) *float64 { return &x }
	r := &reports.Report{
		Version: reports.Version, Scenario: reports.Scenario{Name: "shop", File: "shop.yaml", Hash: "00ff"}, Seed: seed, Mode: "benchmark",
		Repeat: "fauxkube run shop.yaml --seed 3", Digest: "0123456789abcdef", Outcome: "fedcba9876543210",
		SimulatedSeconds: 300, Steps: 1_200_000,
		Cluster: reports.Cluster{Kubernetes: "v1.36", APIServers: 2, EtcdMembers: 3, Nodes: 3, DefaultImages: []string{"nginx:1.25"}},
		Timeline: []reports.Step{
			{ID: "up", What: "kubectl apply -f shop.yaml", Verdict: reports.Held, Started: f(0), Ended: f(.1), Convergence: f(4.2)},
		},
		Expectations: []reports.Expectation{
			{
				ID: "web | is up", Kind: "eventually", Text: "get('Deployment', 'shop/web').status.availableReplicas == 2", Verdict: v,
				At: f(4.2),
			},
		},
		Latencies: []reports.Latency{{Name: "pod_startup", Count: 2, P50: 1500, P90: 2500, P99: 2500, Max: 2500}},
		Requests: []reports.Requests{
			{Client: "kubectl", Verb: "create", Resource: "deployments", Code: 201, Count: 1},
			{Client: "kubectl", Verb: "get", Resource: "deployments", Code: 404, Count: 1},
		},
		Store: reports.Store{Revision: 120, Keys: 60, LeaderChanges: 1, Fsyncs: 300},
		Costs: []reports.Cost{{Operation: "apiserver.decode", Count: 100, CPUSeconds: .25, Share: .5}},
	}
	if v == reports.Failed {
		r.Expectations[0].Message = "still false 3m0s after up, at 3m0.1s \x01"
		r.Expectations[0].Sides = []string{"get('Deployment', 'shop/web').status.availableReplicas is 1"}
	}
	r.SetHost(500 * time.Millisecond)
	return r
}

func golden(t *testing.T, name string, got []byte) {
	t.Helper()
	file := filepath.Join("testdata", name)
	if rewrite {
		if err := os.WriteFile(file, got, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got, want) {
		t.Errorf("%s differs; got\n%s", file, got)
	}
}

// A run that held, one that failed, and one in which everything is long, as narrow as terminals are, and wide.
func TestTerminal(t *testing.T) {
	long := sample(3, reports.Failed)
	long.Scenario.Name = strings.Repeat("a-name-without-end-", 10)
	for i := range 300 {
		long.Add(reports.Finding{
			Object:  fmt.Sprintf("pod %s/web-%d", strings.Repeat("namespace", 25), i),
			Message: "cannot be scheduled: " + strings.Repeat("0/5 nodes are available. ", 20),
		})
	}
	for _, x := range []struct {
		name   string
		report *reports.Report
		screen sheet.Screen
	}{
		{"held", sample(3, reports.Held), sheet.Screen{Width: 80}},
		{"held-verbose", sample(3, reports.Held), sheet.Screen{Width: 80, Verbose: true}},
		{"failed", sample(3, reports.Failed), sheet.Screen{Width: 80}},
		{"long", long, sheet.Screen{Width: 80}},
		{"long-wide", long, sheet.Screen{Width: 200}},
	} {
		var out bytes.Buffer
		if err := RunSheet(x.report).WriteTerminal(&out, x.screen); err != nil {
			t.Fatal(err)
		}
		golden(t, "terminal-"+x.name+".txt", out.Bytes())
	}
}

// Seeds that fail for the same cause share a finding.
func TestTerminalOfSeveralSeeds(t *testing.T) {
	var out bytes.Buffer
	held := []*reports.Report{sample(1, reports.Held), sample(2, reports.Held)}
	if err := SuiteSheet(held).WriteTerminal(&out, sheet.Screen{Width: 80}); err != nil {
		t.Fatal(err)
	}
	mixed := []*reports.Report{sample(1, reports.Held), sample(2, reports.Failed), sample(3, reports.Failed)}
	if err := SuiteSheet(mixed).WriteTerminal(&out, sheet.Screen{Width: 80}); err != nil {
		t.Fatal(err)
	}
	golden(t, "terminal-seeds.txt", out.Bytes())
}

// junitSuites is what CI systems read.
type junitSuites struct {
	Suite []struct {
		Failures int    `xml:"failures,attr"`
		Name     string `xml:"name,attr"`
		Case     []struct {
			Name    string `xml:"name,attr"`
			Failure *struct {
				Message string `xml:"message,attr"`
				Data    string `xml:",chardata"`
			} `xml:"failure"`
		} `xml:"testcase"`
	} `xml:"testsuite"`
}

func TestJUnitIsWellFormedAndRedWhereSomethingFailed(t *testing.T) {
	var out bytes.Buffer
	runs := []*reports.Report{sample(1, reports.Held), sample(2, reports.Failed), sample(3, reports.Failed)}
	if err := WriteJUnit(&out, runs); err != nil {
		t.Fatal(err)
	}
	var suites junitSuites
	if err := xml.Unmarshal(out.Bytes(), &suites); err != nil {
		t.Fatalf("%v in\n%s", err, out.String())
	}
	suite := suites.Suite[0]
	if suite.Failures != 1 || len(suite.Case) != 5 || suite.Case[1].Failure != nil {
		t.Errorf("the suite is %+v", suite)
	}
	const want = "failing seeds: 2 3; repeat with: fauxkube run shop.yaml --seed 3"
	if suite.Case[0].Failure == nil || suite.Case[0].Failure.Message != want {
		t.Errorf("the failure is %+v, want %s", suite.Case[0].Failure, want)
	}
}

func TestMarkdown(t *testing.T) {
	var out bytes.Buffer
	if err := SuiteSheet([]*reports.Report{sample(1, reports.Held), sample(2, reports.Failed)}).WriteMarkdown(&out); err != nil {
		t.Fatal(err)
	}
	golden(t, "summary.md", out.Bytes())
}

func TestReportsComeBackFromJSON(t *testing.T) {
	want := sample(1, reports.Failed)
	got, err := reports.Parse(want.JSON())
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got.JSON(), want.JSON()) {
		t.Error("the report changed on its way through JSON")
	}
	if both, err := reports.ParseAll([]byte("[" + string(want.JSON()) + "," + string(want.JSON()) + "]")); err != nil || len(both) != 2 {
		t.Errorf("a list of two came back as %d, with the error %v", len(both), err)
	}
	for _, text := range []string{"{}", `{"version": "fauxkube.dev/report/v9"}`, "digest: 1", "[]", "[{}]", "["} {
		if _, err := reports.ParseAll([]byte(text)); err == nil {
			t.Errorf("%s was taken for a report", text)
		}
	}
}

func TestSeedsThatDidNotRunAreNotCalledFailed(t *testing.T) {
	held := sample(1, reports.Held)
	rest := &reports.Report{
		Scenario: held.Scenario, Seed: 2, Partial: "did not run", PartialProblem: &reports.Problem{Code: reports.CodeNotRun},
		MoreNotRun: 98,
	}
	s := SuiteSheet([]*reports.Report{held, rest})
	const want = "not all runs reached their end; 1 of 100 runs held; 99 seeds did not run"
	if s.Status != Status(reports.NotSeen) || s.Heading() != want {
		t.Errorf("got %s, %q; want no verdict, %q", s.Status, s.Heading(), want)
	}
}

func TestASheetHasOneFindingForEachCause(t *testing.T) {
	r := sample(1, reports.Held)
	for i, secret := range []string{"first", "rare", "common", "common"} {
		cause := &reports.RootCause{Kind: reports.CauseMissing, Object: reports.Ref{Kind: "Secret", Name: secret}, Text: secret}
		r.Add(reports.Finding{Code: reports.CodeNotReady, Object: fmt.Sprint("pod ", i), Cause: cause})
	}
	if all := RunSheet(r).Findings; len(all) != 3 || all[1].Text != "common" || len(all[1].Affects) != 2 {
		t.Errorf("got %+v", all)
	}
}
