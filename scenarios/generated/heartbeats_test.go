package generated_test

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/generated"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/disk"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/network"
)

// In a cluster whose work and messages take no time, a heartbeat cannot delay anything. So leaving heartbeats out must not change any
// name, timestamp or Event there: each fault has to be noticed at the same instant.
func TestOutcomesAreEqualWithAndWithoutHeartbeats(t *testing.T) {
	t.Chdir(t.TempDir())
	instant := instantaneous(t)
	rapid.Check(t, func(t *rapid.T) {
		c := rapid.Custom(generated.DrawRecovery).Draw(t, "scenario")
		idle := rapid.SampledFrom([]time.Duration{200 * time.Second, 30 * time.Second, 11 * time.Minute}).Draw(t, "idle")
		if _, err := c.Write("."); err != nil {
			t.Fatal(err)
		}
		all, allEvents := runIdle(t, c.Seed, idle, true, instant)
		fewer, fewerEvents := runIdle(t, c.Seed, idle, false, instant)
		if all.Store.SteadySeconds != 0 || fewer.Store.SteadySeconds == 0 {
			t.Fatalf("heartbeats were left out for %v s with allHeartbeats, and for %v s without", all.Store.SteadySeconds, fewer.Store.SteadySeconds)
		}
		if a, b := codes(all), codes(fewer); !slices.Equal(a, b) {
			t.Fatalf("the findings are %v with all heartbeats and %v without, after %v of idling, seed %d:\n%s", a, b, idle, c.Seed, c.Source)
		}
		if dependsOnStoredData.MatchString(c.Source) {
			return
		}
		for _, check := range fewer.Checks { // Pauses are sampled at commits, which can be 2 s apart.
			share := 1.0
			if i := slices.IndexFunc(all.Checks, func(c reports.CheckCoverage) bool { return c.Guarantee == check.Guarantee }); i >= 0 {
				share = all.Checks[i].JudgedShare
			}
			if lost := (share - check.JudgedShare) * all.SimulatedSeconds; lost > 10 {
				t.Fatalf("%s judges %.0f s less without heartbeats, after %v of idling, seed %d:\n%s", check.Guarantee, lost, idle, c.Seed, c.Source)
			}
		}
		if all.Outcome != fewer.Outcome {
			t.Fatalf("the outcomes differ after %v of idling, seed %d; with all heartbeats and without:\n%s\n%s", idle, c.Seed, firstDifference(allEvents, fewerEvents), c.Source)
		}
	})
}

// dependsOnStoredData matches the faults whose effect depends on how much the store has written, or on a write in progress: those of its
// disks, those that count revisions, and limits of bandwidth. They are noticed at other times, but must lead to the same findings.
var dependsOnStoredData = regexp.MustCompile(`IOChaos|action: (disk-|slow-fsync|torn-write|compact|blackhole-until-snapshot|bandwidth)|rate:`)

func codes(r *reports.Report) (all []reports.Code) {
	for _, f := range r.Findings() {
		all = append(all, f.Code)
	}
	return all
}

// instantaneous returns a function that removes all latencies from a topology.
func instantaneous(t *testing.T) func(*cluster.Topology) {
	s := sim.New(sim.Config{})
	defer s.Close()
	c, err := cluster.New(s, cluster.Topology{})
	if err != nil {
		t.Fatal(err)
	}
	free, none := map[string]host.Cost{}, sim.Fixed(0)
	for _, row := range c.Costs() {
		if !row.Assumed {
			free[row.Name] = host.Cost{}
		}
	}
	return func(t *cluster.Topology) {
		t.Costs = free
		t.Disk = disk.Config{SyncLatency: none, ReadLatency: none, BytesPerSecond: math.MaxInt64}
		t.Network = network.Config{Loopback: none, SameZone: none, BetweenZones: none, BytesPerSecond: math.MaxInt64}
	}
}

// runIdle runs the scenario of the current folder with a pause before its faults, which come at larger intervals. It also returns the
// changes of objects.
func runIdle(t *rapid.T, seed uint64, idle time.Duration, allHeartbeats bool, topology func(*cluster.Topology)) (*reports.Report, []string) {
	loaded, err := scenarios.Load("scenario.yaml")
	if err != nil {
		t.Fatal(err)
	}
	s := loaded[0]
	s.Spec.AllHeartbeats = allHeartbeats
	for i := range s.Spec.Steps {
		if after := &s.Spec.Steps[i].After; after.Step != "" {
			after.Pause = format.Duration(idle + 3*after.Pause.Duration())
		}
	}
	run, err := scenarios.Start(s, scenarios.Options{Seed: seed, Topology: topology})
	if err != nil {
		t.Fatal(err)
	}
	var changes []string
	run.Cluster().Store().OnCommit(func(c cluster.Commit) {
		for _, change := range c.Changes {
			if e, ok := change.New.(*corev1.Event); ok {
				changes = append(changes, fmt.Sprint(c.At, " ", e.InvolvedObject.Name, " ", e.Reason))
			} else if change.Resource != api.Leases {
				changes = append(changes, fmt.Sprint(c.At, " ", change.Resource, " ", change.Key))
			}
		}
	})
	report, err := run.Finish(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range report.Timeline {
		changes = append(changes, fmt.Sprint(step.ID, " ", step.Output))
	}
	return report, changes
}

func firstDifference(a, b []string) string {
	at := 0
	for at < min(len(a), len(b)) && a[at] == b[at] {
		at++
	}
	const around = 4
	var text bytes.Buffer
	for lines := range slices.Values([][]string{a, b}) {
		fmt.Fprintf(&text, "%s\n\n", strings.Join(lines[max(at-around, 0):min(at+around, len(lines))], "\n"))
	}
	return text.String()
}
