package hunt

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
)

// serviceField has three servers, and on the node of db-2 a client that works from 10 s to 30 s.
func serviceField(t *testing.T) *plans.Ground {
	g := field(t)
	work := timeline.Span{From: 10 * second, To: 30 * second}
	pod := func(name string) *corev1.Pod {
		return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name, UID: types.UID(name)}}
	}
	var site containers.ProgramFailpoint
	site.Name = "store/commit"
	g.Steps = work.To
	g.Controllers = &surveys.Controllers{Plain: true}
	g.Services = &surveys.Services{
		Work: []timeline.Span{work}, HasAssertions: true,
		Clients: []surveys.Program{{Image: "client", Node: "node-2", Pod: pod("client"), Ran: work, IsClient: true}},
	}
	for i := range 3 {
		g.Services.Servers = append(g.Services.Servers, surveys.Program{
			Image: "db", Container: "db", Node: fmt.Sprint("node-", i), Pod: pod(fmt.Sprint("db-", i)),
			Ran: timeline.Span{To: timeline.Never}, Mounts: []string{"/data"}, Failpoints: []containers.ProgramFailpoint{site},
			Syncs: []surveys.Sync{{SyncSite: surveys.SyncSite{Pattern: "/data/*.log"}, At: 20 * second}},
		})
	}
	g.FindServiceKinds()
	return g
}

func TestServersAreHitWhileTheirClientWorks(t *testing.T) {
	g := serviceField(t)
	early := map[string]bool{}
	for seed := uint64(1); seed < 300; seed++ {
		if !g.AimsAtServices(seed) {
			continue
		}
		p := g.RandomPlan(seed, plans.DefaultBudget)
		for _, i := range p.Items {
			early[i.Kind] = early[i.Kind] || seed <= 16
			if i.When.From < 7*second || i.When.From > 35*second || i.Class == plans.AllServers && p.Beyond == "" {
				t.Errorf("seed %d has %+v, and exceeds the limit by %q", seed, i, p.Beyond)
			}
			c, _ := p.Faults[i.Step].(*fault.ProgramChaos)
			if c != nil && c.Action == fault.ProgramPowerLoss && i.When.From < 30*second &&
				slices.Contains(c.Selector.Pods["default"], "db-2") {
				t.Errorf("seed %d cuts the client's power", seed)
			}
		}
	}
	for _, k := range plans.ServiceFaultKinds {
		if !early[k.Name] {
			t.Errorf("none of the first seeds has %q", k.Name)
		}
	}
}

func TestTheFaultLimitExcusesOnlyAvailability(t *testing.T) {
	of := func(code reports.Code) *findings.Finding {
		return findings.Of(&reports.Finding{Source: reports.SourceController, Code: code, Subject: "client", At: new(40.0)})
	}
	assertion, exit := of(reports.CodeAssertionFailed), of(reports.CodeProgramFailed)
	unavailable := findings.Of(&reports.Finding{Source: reports.SourceExpectation, Object: "it serves"})
	nodes := []string{"node-0", "node-1"}
	twoDown := trials.Services{Nodes: nodes, Failures: []trials.ClientFailure{{Down: nodes}}}
	alsoLater := trials.Services{Nodes: nodes, Failures: []trials.ClientFailure{{Down: nodes}, {At: minute}}}
	var both trials.Result
	trials.ReadFindings(&both, []reports.Finding{*exit.Reported, *assertion.Reported}, findings.Checks{})
	both.Services = twoDown
	for name, c := range map[string]struct {
		result trials.Result
		fails  bool
	}{
		"an expectation":                      {trials.Result{Finding: unavailable}, false},
		"an assertion after a client gave up": {both, true},
		"a second client after the restarts":  {trials.Result{Finding: exit, Services: alsoLater}, true},
		"a server that no longer starts": {trials.Result{
			Finding: findings.Of(&reports.Finding{}), Services: trials.Services{Crashing: "db"},
		}, true},
		"a client that waits long after the restarts": {trials.Result{
			Finding: findings.Of(&reports.Finding{}), Services: trials.Services{Waiting: timeline.Span{From: minute, To: 10 * minute}},
		}, true},
		"a client that waits just after a restart": {trials.Result{
			Finding: findings.Of(&reports.Finding{}), Services: trials.Services{Waiting: timeline.Span{From: 9 * minute, To: 10 * minute}},
		}, false},
		"an assertion":                         {trials.Result{Finding: assertion, Services: twoDown}, true},
		"an assertion after an expectation":    {trials.Result{Finding: unavailable, Later: []*findings.Finding{assertion}}, true},
		"an assertion without the synced data": {trials.Result{Finding: assertion, Services: trials.Services{LostSyncedData: true}}, false},
		"a client after the restarts":          {trials.Result{Finding: exit}, true},
		"a client while two servers are down":  {trials.Result{Finding: exit, Services: twoDown}, false},
	} {
		h := New(serviceField(t), Options{})
		trial := h.Plan(2)
		if trial.Beyond == "" {
			t.Fatalf("seed 2 does not kill all servers: %v", trial.Origin.Items)
		}
		h.Done(trial, &c.result)
		if h.Failed() != c.fails || len(h.Groups()) != 1 {
			t.Errorf("%s: failed is %t, with %d findings", name, h.Failed(), len(h.Groups()))
		}
	}
}

func TestPlansBuildOnARareSometimes(t *testing.T) {
	const rareSeed, laterSeed = 5, 21
	h := New(serviceField(t), Options{})
	for _, which := range h.search.Missing(laterSeed) {
		seen := trials.Services{Satisfied: []string{"usual"}, Unsatisfied: []string{"rare", "never"}}
		if which.Seed == rareSeed {
			seen = trials.Services{Satisfied: []string{"usual", "rare"}}
		}
		h.Done(h.prepared(which), &trials.Result{Services: seen})
	}
	parent, items := h.Plan(rareSeed).Origin.Items, h.Plan(laterSeed).Origin.Items
	if len(items) != len(parent)+1 || items[0] != parent[0] {
		t.Errorf("got %v, want one more fault than %v", items, parent)
	}
	if text := strings.Join(h.Omissions(), "\n"); !strings.Contains(text, "Sometimes \"never\"\n") {
		t.Error(text)
	}
}

func TestEachCheckOfAClientIsAFinding(t *testing.T) {
	failed := func(line string) *findings.Finding {
		message := "exited with code 1: 2026/01/01 00:00:07 " + line
		return findings.Of(&reports.Finding{Source: reports.SourceController, Code: reports.CodeProgramFailed, Message: message})
	}
	if lost := failed("write 7 is lost: a"); !lost.Same(failed("write 12 is lost: b")) || lost.Same(failed("a read is stale")) {
		t.Error(findings.KeyOf(lost))
	}
}

func TestFaultsThatHitNoServerShowNothing(t *testing.T) {
	h := New(serviceField(t), Options{})
	trial, result := h.Plan(1), &trials.Result{}
	var report reports.Report
	for _, i := range trial.Origin.Items {
		report.NoteValues = append(report.NoteValues, reports.Note{Code: reports.CodeFaultIdle, Subject: i.Step})
		report.Notes = append(report.Notes, "")
	}
	trials.Read(result, &report, nil)
	if h.Done(trial, result); h.Idle() == nil {
		t.Error("a hunt holds although none of its faults fired")
	}
}

func TestALostClientExcusesOnlyLaterFailures(t *testing.T) {
	unmet := findings.Of(&reports.Finding{Source: reports.SourceStep, Object: "wait"})
	for failedAt, fails := range map[float64]bool{10: true, 30: false} {
		h := New(serviceField(t), Options{Budget: &plans.Budget{Nodes: 9}})
		h.Done(h.Plan(1), &trials.Result{Finding: unmet, FailedAt: failedAt, Services: trials.Services{ClientLostAt: 20 * second}})
		if h.Failed() != fails {
			t.Errorf("at %v s: failed is %t", failedAt, h.Failed())
		}
	}
}

func TestACheckAfterTheFaultsGivesTimeToRecover(t *testing.T) {
	g := serviceField(t)
	const name = "it serves" + findings.AfterFaults
	g.AtEnd = []format.Step{{Name: name, Role: format.RoleRecheck}}
	if g.JudgesDuringFaults(&findings.Finding{Class: findings.Expectation, Object: name}) {
		t.Error("the effects of faults that have ended excuse it")
	}
}
