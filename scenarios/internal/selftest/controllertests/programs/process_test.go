//go:build linux

package programs_test

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
)

const processScenario = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: process}
spec:
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: worker, count: 1}]}
  acceptUnready: [%[5]s]
  steps:
  - %[4]s
  - at: 0s
    kubectl: apply -f -
    manifest: |
      {apiVersion: v1, kind: Service, metadata: {name: server}, spec: {selector: {app: server}, ports: [{port: 7000}]}}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: server, labels: {app: server}}
      spec: {containers: [{name: main, image: %[1]s, args: [serve]}]}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: client}
      spec:
        restartPolicy: %[3]s
        volumes: [{name: data, emptyDir: {}}]
        containers:
        - name: main
          image: %[1]s
          args: [%[2]s]
          securityContext: {readOnlyRootFilesystem: true}
          volumeMounts: [{name: data, mountPath: /data}]
  - {at: 40s, wait: 'true'}
`

type processCase struct {
	name, actions, policy, step, accepted string
	// lead is the code of the first finding, and note that of a note. want are texts in the terminal.
	lead, note reports.Code
	want       []string
}

const lockDelay = "chaos: {kind: ControllerChaos, spec: {action: delay-locks, delay: 1ms, duration: 30s}}"

var processCases = []processCase{
	{name: "a client finishes beside a server that never does", actions: "race, always, cgo", want: []string{"no simulated time"}},
	{
		name: "a client fails", actions: "sleep, fail", lead: reports.CodeProgramFailed,
		want: []string{"exited with code 1: a write is lost", "server: serving as process 1", "client: read 1"},
	},
	{name: "a retry hides no failure", actions: "once", policy: "OnFailure", lead: reports.CodeProgramFailed},
	{name: "a failure is accepted", actions: "fail", accepted: "pod/default/client", note: "controller-exited"},
	{name: "a client does not finish", actions: "serve", note: "program-unfinished", want: []string{"was not judged"}},
	{
		name: "a client has no program", actions: "always", note: "program-missing",
		step: "{kubectl: apply -f -, manifest: '{apiVersion: v1, kind: Pod, metadata: {name: other}, " +
			"spec: {restartPolicy: Never, containers: [{name: c, image: forgotten}]}}'}",
		want: []string{"the exit code of forgotten:latest was not judged", "warning: the image forgotten"},
	},
	{name: "Always", actions: "always, violate, exit", lead: reports.CodeAssertionFailed, want: []string{"bank.go:7", `{"balance":-1}`}},
	{name: "Unreachable", actions: "unreachable", lead: reports.CodeAssertionFailed},
	{name: "Sometimes", actions: "sometimes", note: "assertion-unsatisfied"},
	{name: "a ticker is told from that of a work queue", actions: "tick"},
	{name: "bytes before a return", actions: "sleep, tell", lead: reports.CodeAssertionFailed, want: []string{`"heard before"`}},
	{name: "bytes before an exit", actions: "sleep, tell, exit", lead: reports.CodeAssertionFailed, want: []string{`"heard before"`}},
	{name: "bytes before a panic", actions: "sleep, tell, panic", lead: reports.CodeControllerPanic, want: []string{`"heard before"`}},
	{name: "a busy wait for the clock ends", actions: "spin, sleep, spin"},
	{name: "another process", actions: "command", note: "program-command"},
	{name: "delays show a race", actions: "race", step: lockDelay, lead: reports.CodeProgramFailed},
}

func TestAProgramStatesItsOwnProperties(t *testing.T) {
	file := filepath.Join(t.TempDir(), "process")
	image := fmt.Sprint("process-", len(foreign.Images())) // An image can be registered only once.
	err := foreign.Build(t.Context(), foreign.BuildRequest{Folder: "testdata/process", Package: ".", Output: file})
	if errors.Is(err, errors.ErrUnsupported) {
		t.Skip(err)
	}
	if err := errors.Join(err, foreign.RegisterProgram(image, file)); err != nil {
		t.Fatal(err)
	}
	for _, c := range processCases {
		t.Run(c.name, func(t *testing.T) { c.check(t, c.run(t, image, scenarios.Options{Seed: 1, SecondRun: true})) })
	}
	t.Run("timers are on time, and lines are merged up to the failure", func(t *testing.T) {
		lines := processCase{actions: "sleep, poll, fail"}.run(t, image, scenarios.Options{Seed: 1}).Printed
		begin := lines[slices.IndexFunc(lines, func(l reports.PrintedLine) bool { return l.Text == "begin" })]
		sorted := slices.IsSortedFunc(lines, func(a, b reports.PrintedLine) int { return cmp.Compare(a.At, b.At) })
		if !sorted || math.Abs(lines[len(lines)-1].At-begin.At-0.07) > 1e-4 {
			t.Errorf("got %v", lines)
		}
	})
	t.Run("traffic is counted", func(t *testing.T) {
		var sent []string
		for _, s := range startsIn(t, fmt.Appendf(nil, processScenario, image, "sleep, tell", "Never", "wait: 'true'", "")) {
			sent = append(sent, fmt.Sprint(s.Pod, s.Sent))
		}
		requireTexts(t, fmt.Sprint(sent), []string{"default/client[{default/server 1 6 [0 0 0 0 0 1]}]", "default/server[]"}, nil)
	})
	t.Run("the meter leaves it alone", func(t *testing.T) { checkUnmetered(t, image) })
	t.Run("a failed Job is one failure", func(t *testing.T) { checkFailedJobs(t, image) })
	t.Run("a long busy wait is a hang", func(t *testing.T) {
		t.Setenv("FAUXKUBE_CONTROLLER_PATIENCE", "1s")
		c := processCase{actions: "hang"}
		if lead := c.run(t, image, scenarios.Options{Seed: 1}).Lead(); lead == nil || lead.Code != "controller-hang" {
			t.Errorf("got %+v", lead)
		}
	})
	t.Run("a replay has the same findings", func(t *testing.T) {
		c := processCase{actions: "violate, race", step: lockDelay}
		first := c.run(t, image, scenarios.Options{Seed: 1, RecordFailuresIn: t.TempDir()})
		again := c.run(t, image, scenarios.Options{Seed: 1, Replay: first.Repeating.Recording})
		requireTexts(t, fmt.Sprint(first.Notes, again.Notes), []string{"to run the current ones", "leave out --replay"}, nil)
		if !reflect.DeepEqual(first.Findings(), again.Findings()) || again.Lead().Place.String() != "bank.go:7" {
			t.Errorf("got %+v, and then %+v", first.Findings(), again.Findings())
		}
	})
	t.Run("a client that still runs is not lost", func(t *testing.T) {
		trial := trials.Trial{Seed: 1, Scenario: fmt.Sprintf(processScenario, image, "serve", "Never", "wait: 'true'", "")}
		if seen := trial.Run(t.Context()).Services; !seen.Unfinished || seen.ClientLostAt > 0 {
			t.Errorf("%+v", seen)
		}
	})
	t.Run("a hunt finds the race", func(t *testing.T) {
		text := fmt.Appendf(nil, processScenario, image, "race", "Never", "wait: 'true'", "")
		wantFound(t, text, "delays at locks", reports.CodeProgramFailed)
	})
}

const jobScenario = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: job}
spec:
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: worker, count: 1}]}
  steps:
  - kubectl: apply -f -
    manifest: |
      {apiVersion: batch/v1, kind: Job, metadata: {name: client},
       spec: {backoffLimit: 1, template: {spec: {restartPolicy: %s, containers: [{name: main, image: %s, args: [%s]}]}}}}
  - %s
  expect:
  - finally: has(get('Job', 'default/client').status.completionTime)
`

func checkFailedJobs(t *testing.T, image string) {
	o := scenarios.Options{Seed: 1, Trail: true, NoExperiments: true}
	const wait = "kubectl: wait --for=condition=complete job/client --timeout=60s"
	for _, c := range []processCase{
		{policy: "Never", actions: "fail", step: wait},
		{policy: "OnFailure", actions: "fail", step: wait},
		{policy: "Never", actions: "panic", step: wait},
		{policy: "Never", actions: "fail", step: "{at: 60s, wait: 'true'}"},
	} {
		r := runDiskScenario(t, fmt.Appendf(nil, jobScenario, c.policy, image, c.actions, c.step), o)
		var xml strings.Builder
		if err := wording.WriteJUnit(&xml, []*reports.Report{r}); err != nil {
			t.Fatal(err)
		}
		requireTexts(t, xml.String(), []string{"which follows from program"}, []string{"not established", "BackoffLimitExceeded"})
		if strings.Count(xml.String(), "<failure") != 1 || len(wording.RunSheet(r).Findings) != 1 {
			t.Errorf("%v: got %s", c, &xml)
		}
	}
}

func (c processCase) run(t *testing.T, image string, o scenarios.Options) *reports.Report {
	t.Helper()
	text := fmt.Appendf(nil, processScenario, image, c.actions, cmp.Or(c.policy, "Never"), cmp.Or(c.step, "wait: 'true'"), c.accepted)
	all, err := scenarios.Decode("process.yaml", text)
	if err != nil {
		t.Fatal(err)
	}
	run, err := scenarios.Start(all[0], o)
	if err != nil {
		t.Fatal(err)
	}
	report, err := run.Finish(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return report
}

func (c processCase) check(t *testing.T, r *reports.Report) {
	var terminal strings.Builder
	if err := wording.RunSheet(r).WriteTerminal(&terminal, sheet.Screen{Width: 140}); err != nil {
		t.Fatal(err)
	}
	t.Log(terminal.String())
	hasNote := func(code reports.Code) bool {
		return slices.ContainsFunc(r.AllNotes(), func(n reports.Note) bool { return n.Code == code })
	}
	if lead := cmp.Or(r.Lead(), &reports.Finding{}); lead.Code != c.lead {
		t.Errorf("the first finding is %q, want %q", lead.Code, c.lead)
	}
	if c.note != "" && !hasNote(c.note) || hasNote(reports.CodeControllerDiffers) || hasNote("controller-uninspected") {
		t.Errorf("the notes are %v, want %q", r.AllNotes(), c.note)
	}
	requireTexts(t, terminal.String(), c.want, []string{"controller ", "Controllers"})
	if causes := wording.RunSheet(r).Findings; c.lead == reports.CodeProgramFailed && len(causes) > 1 {
		t.Errorf("the pod's state is a further cause: %v", causes)
	}
}
