//go:build linux

package programs_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
)

func programFault(fields string) []byte {
	text := diskCase{steps: diskFault(2, "ProgramChaos", "action: "+fields)}.scenario("test/faults")
	const probe = "name: main, readinessProbe: {httpGet: {port: 80}, periodSeconds: 2},"
	return []byte(strings.NewReplacer("name: main,", probe, "up+2m", "up+30s").Replace(string(text)))
}

const (
	armed      = "failpoint, duration: 10s, failpoint: "
	darkAtSync = "power-loss, duration: 5s, at: {path: log, count: 2, moment: "
)

var programFaults = []struct{ fields, want, never string }{
	{"pause, duration: 10s", "stood still for 1|Readiness probe failed|held true", "restarted"},
	{"pause, duration: 10s, at: {moment: during-sync}", "Readiness probe failed|held true", "restarted"},
	{"kill", "restarted after the round|held true", ""},
	{"kill, at: {moment: after-sync, path: /data/l*}", "restarted after the write|held true", ""},
	{"kill, at: {moment: after-rename, path: step}", "restarted after the rename|held true", ""},
	{"kill, at: {moment: after-sync, count: 20, within: 3s}", "after sync 20 did not come within 3s", "restarted"},
	{"kill, containerNames: [other]", "no pod with a program", "restarted"},
	{armed + "refuse, terms: '2*off->50%return(7)'", "refused with 7 at example.com/faults/store/store.go:20|held true", ""},
	{armed + `direct, terms: 'return("a->b")'`, "direct a->b|held true", ""},
	{armed + "store/skip, terms: '1*sleep(4000)'", "stood still for 5s|held true", ""},
	{armed + "refuse, terms: pause", "stood still|held true", "refused with"},
	{armed + "refuse, terms: 1*panic", "failpoint panic|restarted|held true", "controller-exited"},
	{armed + "main/serve, terms: 1*panic", "failpoint panic|held true", "restarted"},
	{armed + "crash, terms: 1*return", "restarted|held true", "controller-exited"},
	{armed + "refuse, terms: 99*off->panic", "never fired", "restarted"},
	{armed + "refuse, terms: return(true)", "expects a value of the type int|held false", ""},
	{armed + "refuze, terms: panic", "want one of direct, example.com/faults/store/crash,|held false", ""},
}

func TestFaultsHitAProgram(t *testing.T) {
	registerFolder(t, "faults")
	for _, c := range programFaults {
		t.Run(c.fields, func(t *testing.T) {
			never := strings.Split(strings.TrimSuffix("controller-differs|"+c.never, "|"), "|")
			got := playPod(t, programFault(c.fields), scenarios.Options{Seed: 1, SecondRun: strings.ContainsAny(c.fields, "%{")})
			requireTexts(t, got, strings.Split(c.want, "|"), never)
		})
	}
	t.Run("data is durable after a sync, and not during it", func(t *testing.T) {
		var during string
		for seed := range uint64(4) {
			requireTexts(t, playPod(t, programFault(darkAtSync+"after-sync}"), scenarios.Options{Seed: seed}), []string{"held true"}, nil)
			report := runDiskScenario(t, programFault(darkAtSync+"during-sync}"), scenarios.Options{Seed: seed})
			during += fmt.Sprint(wording.RunSheet(report))
		}
		requireTexts(t, during, []string{"an announced write is lost", "worker-0 lost power at", "/data/log lost unsynced"}, nil)
	})
	t.Run("a replay has the same faults", func(t *testing.T) {
		for _, fields := range []string{darkAtSync + "after-rename}", armed + "refuse, terms: 50%1*panic"} {
			text := append(programFault(strings.Replace(fields, "log", "step", 1)), unmet...)
			first := runDiskScenario(t, text, scenarios.Options{Seed: 1, RecordFailuresIn: t.TempDir()})
			again := runDiskScenario(t, text, scenarios.Options{Seed: 1, Replay: first.Repeating.Recording})
			if again.Digest != first.Digest {
				t.Errorf("%s: got the digest %v, want %v", fields, again.Digest, first.Digest)
			}
		}
	})
	t.Run("a hunt finds the lost write", func(t *testing.T) {
		wantFound(t, programFault("pause, duration: 1s"), "power loss at a sync", reports.CodeControllerPanic)
	})
	t.Run("in a property", testProperty)
	t.Run("the starts tell what they did", func(t *testing.T) {
		s := startsIn(t, programFault("kill"))[0]
		got := fmt.Sprintln(s.Node, s.ExitCode, s.Listens, s.IsController, s.Mounts, s.Syncs, s.Failpoints, s.Failpoints[0].Evaluations > 0)
		requireTexts(t, got, []string{
			"worker-0 137 true false [/data]", "/data/log false", "/data/step true", "refuse int false", "crash none true", "] true",
		}, nil)
	})
}

func startsIn(t *testing.T, scenario []byte) []containers.ProgramStart {
	all, err := scenarios.Decode("starts.yaml", scenario)
	if err != nil {
		t.Fatal(err)
	}
	run, err := scenarios.Start(all[0], scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := run.Finish(t.Context()); err != nil {
		t.Fatal(err)
	}
	return run.Cluster().Containers().ProgramStarts()
}
