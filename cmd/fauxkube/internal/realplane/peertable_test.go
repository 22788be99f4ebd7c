//go:build long && linux

package realplane

import (
	"fmt"
	"strings"
)

// peerTable returns the results as Markdown. A ratio is the real figure divided by Fauxkube's.
func peerTable(results []peerResult) string {
	var table strings.Builder
	row := func(workload, side, cpu, cpuRatio, elapsed, elapsedRatio, memory, memoryRatio string) {
		const columns = "| %-9s | %-18s | %14s | %5s | %12s | %5s | %7s | %5s |\n"
		fmt.Fprintf(&table, columns, workload, side, cpu, cpuRatio, elapsed, elapsedRatio, memory, memoryRatio)
	}
	row("workload", "run on", "processor time", "ratio", "elapsed time", "ratio", "memory", "ratio")
	row("---", "---", "---:", "---:", "---:", "---:", "---:", "---:")
	seconds := func(s float64) string { return fmt.Sprintf("%.1f s", s) }
	megabytes := func(u usage) string { return fmt.Sprintf("%d MB", u.peakBytes/1e6) }
	for _, r := range results {
		simulated := func(side string, u usage) {
			row("", side, seconds(u.cpu.Seconds()), ratio(r.real.cpu, u.cpu), seconds(u.elapsed.Seconds()),
				ratio(r.real.elapsed, u.elapsed), megabytes(u), ratio(r.real.peakBytes, u.peakBytes))
		}
		row(r.workload, "real programs", seconds(r.real.cpu.Seconds()), "", seconds(r.real.elapsed.Seconds()), "", megabytes(r.real), "")
		simulated("Fauxkube", r.simulated)
		simulated("`--all-heartbeats`", r.allHeartbeats)
	}
	return table.String()
}

// ratio has a decimal only below 10.
func ratio[T ~int64](dividend, divisor T) string {
	quotient := float64(dividend) / float64(divisor)
	if quotient < 10 {
		return fmt.Sprintf("%.1f", quotient)
	}
	return fmt.Sprintf("%.0f", quotient)
}
