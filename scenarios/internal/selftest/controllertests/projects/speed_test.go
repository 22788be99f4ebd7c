//go:build long && unix

package projects

import (
	"runtime/debug"
	"syscall"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios"
)

// BenchmarkKueue reports the processor time of the simulation's process and of Kueue's, from reading the scenario to the report.
func BenchmarkKueue(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // The program does so for a heap of this size.
	own, children := used(b, syscall.RUSAGE_SELF), used(b, syscall.RUSAGE_CHILDREN)
	var requests float64
	for b.Loop() {
		report, err := scenarios.Run(b.Context(), load(b, "kueue-200-jobs.yaml"), scenarios.Options{Seed: 1})
		must(b, err)
		if !report.Held() {
			b.Fatal(report.Findings())
		}
		requests += float64(report.Controllers[0].Requests)
	}
	runs := float64(b.N)
	b.ReportMetric((used(b, syscall.RUSAGE_SELF)-own).Seconds()/runs, "simulation_cpu_s/op")
	b.ReportMetric((used(b, syscall.RUSAGE_CHILDREN)-children).Seconds()/runs, "controller_cpu_s/op")
	b.ReportMetric(requests/runs, "requests/op")
}

func used(b *testing.B, who int) time.Duration {
	b.Helper()
	var usage syscall.Rusage
	must(b, syscall.Getrusage(who, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
