//go:build long && linux

package services_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

var (
	program  = flag.String("program", "", "the absolute `PATH` of fauxkube")
	programs = flag.String("programs", "", "the absolute path of the `FOLDER` of make services")
)

type (
	// report has the fields of --json that the tests read.
	report struct {
		Seed               int
		Verdict            string
		SimulatedSeconds   float64
		Findings, AllNotes []remark
		Printed            []line
		// processorTime is that of all processes.
		processorTime time.Duration
	}
	remark struct{ Code, Message string }
	line   struct{ Container, Text string }
)

// A setup is a scenario, the server's program, and further flags.
type setup struct {
	scenario, server string
	flags            []string
}

func (s setup) with(flags ...string) setup {
	s.flags = slices.Concat(s.flags, flags)
	return s
}

// withSettings replaces the first step, which creates a ConfigMap.
func (s setup) withSettings(name string, values ...string) setup {
	return s.with("--set", "spec.steps[0].kubectl=create configmap "+name+" --from-literal="+strings.Join(values, " --from-literal="))
}

func withClient(scenario, server string) setup {
	return setup{scenario, server, []string{"--program", "client=" + filepath.Join(*programs, filepath.Dir(scenario)+"-client")}}
}

func (s setup) serverFlag() string {
	image, _, _ := strings.Cut(s.server, "-")
	return "--program=" + image + "=" + filepath.Join(*programs, s.server)
}

func (s setup) run(tb testing.TB, seed int) (r report) {
	tb.Helper()
	if *program == "" {
		tb.Skip("make long-services runs this")
	}
	scenario, err := filepath.Abs(s.scenario)
	if err != nil {
		tb.Fatal(err)
	}
	arguments := []string{"run", scenario, fmt.Sprint("--seed=", seed), s.serverFlag(), "--json=-", "--no-experiments"}
	arguments = append(arguments, "--second-runs=0") // A later flag can replace it.
	var messages bytes.Buffer
	command := exec.CommandContext(tb.Context(), *program, append(arguments, s.flags...)...)
	command.Dir = tb.TempDir() // Failed runs leave recordings.
	command.Stderr = &messages
	output, err := command.Output()
	if err != nil && command.ProcessState.ExitCode() != 1 {
		tb.Fatalf("%v: %v\n%s", command, err, &messages)
	}
	if err := json.Unmarshal(output, &r); err != nil {
		tb.Fatalf("%v: %v\n%s", command, err, &messages)
	}
	r.processorTime = command.ProcessState.UserTime() + command.ProcessState.SystemTime()
	tb.Logf("%s, seed %d: %s, with %.1f s of processor time", s.server, seed, r.Verdict, r.processorTime.Seconds())
	return r
}

// clientText returns the client's last lines in a failed run.
func (r report) clientText() string {
	var lines []string
	for _, l := range r.Printed {
		if l.Container == "client" {
			lines = append(lines, l.Text)
		}
	}
	return strings.Join(lines, "\n")
}

func has(remarks []remark, code string) bool {
	return slices.ContainsFunc(remarks, func(r remark) bool { return r.Code == code })
}

func wantHeld(tb testing.TB, r report) {
	tb.Helper()
	if r.Verdict != "held" {
		tb.Errorf("seed %d: %s: %v", r.Seed, r.Verdict, r.Findings)
	}
}

// wantSymptom tries seeds until the client fails, and checks that it has printed a text. It returns that seed.
// Other seeds may fail after any change of the simulation.
func wantSymptom(t *testing.T, s setup, symptom string) int {
	t.Helper()
	const mostSeeds = 40
	for seed := 1; seed <= mostSeeds; seed++ {
		r := s.run(t, seed)
		if text := r.clientText(); strings.Contains(text, symptom) && has(r.Findings, "program-failed") {
			t.Log(text)
			return seed
		}
		wantHeld(t, r)
	}
	t.Fatalf("the client prints %q with none of %d seeds", symptom, mostSeeds)
	return 0
}

func linearizable() setup { return withClient("etcd/linearizable.yaml", "etcd") }

func TestEtcdStaysLinearizable(t *testing.T) {
	const seeds, repeated = 50, 20
	for seed := 1; seed <= seeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			if seed > repeated {
				wantHeld(t, linearizable().run(t, seed))
				return
			}
			r := linearizable().with("--second-runs=1").run(t, seed)
			wantHeld(t, r)
			if !has(r.AllNotes, "controller-repeats") || has(r.AllNotes, "controller-differs") || has(r.AllNotes, "repeat-unchecked") {
				t.Errorf("etcd or the client does not repeat in a second process: %v", r.AllNotes)
			}
		})
	}
}

// This shows that the faults have an effect, and that the client would notice a stale read.
func TestSerializableReadsAreNotLinearizable(t *testing.T) {
	wantSymptom(t, linearizable().withSettings("client", "FOR=1h", "PAUSE=500ms", "WORKERS=1", "SERIALIZABLE=true"), "is not linearizable")
}

func TestKnownBugsAppearAndControlsHold(t *testing.T) {
	const leastControls = 8
	power := withClient("nats/power.yaml", "nats-2.10.23")
	for _, bug := range []struct {
		faulty, control setup
		symptom         string
	}{
		{withClient("etcd/lost-write.yaml", "etcd-3.5.0"), withClient("etcd/lost-write.yaml", "etcd"), "has lost a write"},
		{withClient("etcd/divergence.yaml", "etcd-3.5.0"), withClient("etcd/divergence.yaml", "etcd"), "have diverged"},
		{withClient("nats/kills.yaml", "nats-2.10.22"), withClient("nats/kills.yaml", "nats-2.10.23"), "the stream does not exist"},
		{power, power.withSettings("sync", "INTERVAL=always"), "confirmed data is lost"},
	} {
		t.Run(filepath.Base(bug.faulty.scenario), func(t *testing.T) {
			needed := wantSymptom(t, bug.faulty, bug.symptom)
			for seed := 1; seed <= max(leastControls, needed); seed++ {
				wantHeld(t, bug.control.run(t, seed))
			}
		})
	}
}

// The speed is by processor time, which depends less on the machine's other work than the elapsed time does.
func BenchmarkIdleEtcd(b *testing.B) {
	const leastSpeed = 30
	for b.Loop() {
		r := setup{scenario: "etcd/idle.yaml", server: "etcd"}.run(b, 1)
		wantHeld(b, r)
		speed := r.SimulatedSeconds / r.processorTime.Seconds()
		b.ReportMetric(speed, "times-real-time")
		if speed < leastSpeed {
			b.Errorf("three idle members run %.1f times as fast as real time, want %d", speed, leastSpeed)
		}
	}
}
