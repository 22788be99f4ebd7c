package library_test

import (
	"fmt"
	"runtime/debug"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/library"
)

// A run that records its trail may take 10 % more time than one that does not.
func BenchmarkTrail(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // As the command sets it.
	for _, s := range scenariosForTrails(b) {
		for _, trail := range []bool{false, true} {
			b.Run(fmt.Sprintf("%s/trail=%t", s.Metadata.Name, trail), func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					runWithTrail(b, s, trail)
				}
			})
		}
	}
}

// Unlike time, the number of allocations does not depend on the load of the host.
func TestATrailKeepsTheDigestAndAllocatesLittle(t *testing.T) {
	s, err := library.Load("drain")
	if err != nil {
		t.Fatal(err)
	}
	var plain, traced *reports.Report
	without := testing.AllocsPerRun(1, func() { plain = runWithTrail(t, s, false) })
	with := testing.AllocsPerRun(1, func() { traced = runWithTrail(t, s, true) })
	if traced.Digest != plain.Digest {
		t.Errorf("the digest is %v with a trail, and %v without", traced.Digest, plain.Digest)
	}
	if with > 1.1*without {
		t.Errorf("a run allocates %.0f times with a trail, and %.0f times without; want at most 10 %% more", with, without)
	}
}

func scenariosForTrails(b *testing.B) []*scenarios.Scenario {
	b.Chdir("../..") // The large scenario reads a file of another folder.
	all, err := scenarios.Load("cmd/internal/speed/scenarios/pods-3k.yaml")
	if err != nil {
		b.Fatal(err)
	}
	for _, name := range []string{"rolling-update", "drain", "lost-requests"} {
		s, err := library.Load(name)
		if err != nil {
			b.Fatal(err)
		}
		all = append(all, s)
	}
	return all
}

func runWithTrail(t testing.TB, s *scenarios.Scenario, trail bool) *reports.Report {
	r, err := scenarios.Run(t.Context(), s, scenarios.Options{Seed: 1, Trail: trail})
	if err != nil {
		t.Fatal(err)
	}
	if !r.Held() {
		t.Fatal(r.Findings())
	}
	return r
}
