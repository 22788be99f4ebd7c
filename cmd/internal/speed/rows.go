package main

import (
	"fmt"
	"slices"
	"strings"
)

// inputs is the folder of the scenarios.
const inputs = "cmd/internal/speed/scenarios/"

// maxRatio is the most that the program's processor time may be, as a multiple of the release's.
const maxRatio = 1.15

// row is a piece of work that both programs do.
type row struct {
	name string
	work work
	// repeats is the number of further runs of short work in an attempt. The one with the least processor time counts.
	repeats int
	// onRequest rows are measured only if they are named.
	onRequest bool
	// plain, if not nil, is what the same program does in place of the release.
	plain work
	// limit, if not 0, takes the place of maxRatio. mostBytes, if not 0, limits the peak resident memory.
	limit     float64
	mostBytes int64
}

var rows = []row{
	{name: "version", work: holds("version"), repeats: 19},
	{name: "idle-hour", work: holds("run", inputs+"idle-hour.yaml"), repeats: 4},
	{name: "idle-nodes", work: holds("run", inputs+"idle-nodes.yaml")},
	{name: "idle-hours", work: afterBoot("idle-hours.yaml"), repeats: 1},
	{name: "services", work: holds("run", "-f", inputs+"services-400.yaml"), repeats: 2},
	{name: "pods-3k", work: withStages("pods-3k.yaml"), repeats: 4},
	{name: "hunt", work: hunt},
	{name: "drill-50", work: drill{nodes: 50, shard: "1/5", leastTrials: 10}.run},
	failing("failing-small", 20),
	failing("failing-3k", 5),
	nestedExpectation("nested-expectation", 5),
	{name: "new-image", work: question(newImage).run},
	{name: "drill-workloads", work: question(wholeDrill).run},
	{name: "whole-cluster", work: question(wholeCluster).run},
	{name: "twin-200", work: question(twinShard).run},
	{name: "explain", work: question(explainedRun).run},
	{name: "hunt-manifests", work: question(huntOfManifests).run},
	{name: "perfetto", work: perfettoTrace, repeats: 1},
	{name: "day", work: dayAsScenario, mostBytes: 1.6 * gigabyte, onRequest: true},
	{name: "day-history", work: dayAsHistory, onRequest: true},
	{name: "pods-30k", work: withStages("pods-30k.yaml"), onRequest: true},
	{name: "pods-150k", work: withStages("pods-150k.yaml"), onRequest: true},
	{name: "nodes-65k", work: withStages("nodes-65k.yaml"), onRequest: true},
	{name: "drill-500", work: drill{nodes: 500, shard: "1/10", leastTrials: 50}.run, onRequest: true},
	{name: "drill-shop", work: drillShop("--no-fixes"), repeats: 4, onRequest: true},
	{name: "drill-shop-fixes", work: drillShop(), repeats: 4, onRequest: true},
	{name: "drill-sound", work: drillSound("--no-fixes"), onRequest: true},
	{name: "drill-sound-fixes", work: drillSound(), onRequest: true},
	{name: "jobs-week", work: jobsOfAWeek, repeats: 4, onRequest: true},
}

// failing compares a failed run that makes its experiments with one that makes none.
func failing(name string, limit float64) row {
	with := func(flags ...string) work {
		return func(program, _ string) (usage, error) {
			return execute(1, program, append([]string{"run", "--allow-files", ".", inputs + name + ".yaml"}, flags...)...)
		}
	}
	return row{name: name, work: with(), plain: with("--no-experiments"), limit: limit, repeats: 1}
}

// afterBoot runs a scenario, and takes off the processor time of its first second.
func afterBoot(scenario string) work {
	return func(program, _ string) (usage, error) {
		boot, err := execute(0, program, "run", inputs+scenario, "--set", "spec.steps[0].at=1s")
		if err != nil {
			return usage{}, err
		}
		whole, err := execute(0, program, "run", inputs+scenario)
		whole.cpu -= boot.cpu
		return whole, err
	}
}

func withStages(scenario string) work { return holds("run", "--allow-files", ".", inputs+scenario) }

// choose returns the rows with these names, or the usual ones if there are no names.
func choose(names []string) ([]row, error) {
	if err := checkNames("row", names, rows, func(r row) string { return r.name }); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(slices.Clone(rows), func(r row) bool {
		return !slices.Contains(names, r.name) && (len(names) > 0 || r.onRequest)
	}), nil
}

func checkNames[T row | shape](kind string, names []string, all []T, nameOf func(T) string) error {
	var known []string
	for _, one := range all {
		known = append(known, nameOf(one))
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return fmt.Errorf("there is no %s %q: want one of %s", kind, name, strings.Join(known, ", "))
		}
	}
	return nil
}
