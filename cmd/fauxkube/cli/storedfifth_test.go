package cli

import (
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/drill"
)

var fifthRelease = storedRelease{
	name: "db61bdc8", build: "commit db61bdc81ba2", recordedDigest: "c81d967ebc891070",
	parts: []storedPart{
		{name: "run", want: "2 []", text: "digest: e2072750d3b80c2f"},
		{name: "test", status: statusFailed, want: "2 [expectation-violated]", text: "1 of 2 scenarios failed"},
		{name: "cluster", status: statusFailed, want: "8 [single-zone]", text: "all nodes for workloads are in the zone a"},
		{name: "hunt", status: statusFailed, want: "4 [expectation-violated]", text: "1 of 4 runs, seed 3"},
		{name: "jobs", want: "4 []", text: "digest: 77d486cef8431cc2"},
	},
}

// This test simulates little, because TestStoredFilesOfAllFormats repeats the commands that earlier releases had too.
func TestStoredFilesOfTheFifthRelease(t *testing.T) {
	s := copyStoredFiles(t, fifthRelease.name)
	for _, c := range []storedCheck{
		{name: "results", check: checkStoredResultsAreWhole},
		{name: "journals", check: checkStoredJournalsAreWhole},
		{name: "inputs", check: checkInputsOfTheFifthRelease},
		{name: "parts", check: fifthRelease.checkParts},
		{name: "comparison", check: func(t *testing.T, s programFolder) { checkStoredComparison(t, s, "d8708805255cad59") }},
		{name: "controllers", check: fifthRelease.checkControllers},
		{name: "summary of a snapshot", check: checkStoredSnapshotSummary},
		{name: "calibration", check: checkStoredCalibration},
		{name: "component", check: checkStoredComponent},
		{name: "queues and checkpoints", check: checkStoredQueues},
		{name: "protocol", check: checkStoredProtocol},
		{name: "sizing", check: checkStoredSizing},
		{name: "project files", check: checkStoredProjectFiles},
		{name: "stubs", check: checkStoredStubs},
		{name: "drill of a project", check: checkStoredProjectDrill},
	} {
		t.Run(c.name, func(t *testing.T) { c.check(t, s) })
	}
}

func checkInputsOfTheFifthRelease(t *testing.T, s programFolder) {
	checkCommonStoredInputs(t, s, "10.112618776s step 5317")
	// The finding is a race, which about half of the seeds lose.
	s.expect(t, statusFailed, "run found.yaml --seeds 1-8", "all nodes stay ready")
}

// checkCommonStoredInputs reads the files that the releases since the fifth have. lastStep is that of the trace.
func checkCommonStoredInputs(t *testing.T, s programFolder, lastStep string) {
	s.expect(t, 0, "run init.yaml --seed 1", "held app, seed 1: the run met its 2 expectations")
	s.expect(t, 0, "run scenario.yaml --cost-table costs.yaml -v --csv new.csv --junit new.xml", "the cost table is prod")
	checkStoredCSVAndJUnit(t, s)
	s.expect(t, 0, "get deployment web --cluster cluster.json", "web 2/2")
	s.expect(t, 0, "get nodes --cluster nodes.yaml", "worker-0")
	s.expect(t, 0, "replay session.jsonl --scenario -", "replayed by time", "greeting")
	s.expect(t, 0, "get configmap greeting --in session.yaml -o jsonpath={.data.text}", "hello")
	s.expect(t, 0, "trace run.trace", "seed 1, mode benchmark", lastStep)
	s.expect(t, 0, "explain web-* --report report.json", "default/web-5486bd9c4b-dd5nj", "chose worker-0", "worker-1 652")
	s.expect(t, 0, "merge parts/drill-1.part parts/drill-2.part --csv new-drill.csv")
	wantStoredRows(t, s, "drill.csv", "new-drill.csv", 1)
	if r, err := drill.Parse(read(t, s.path("drill.json"))); err != nil || !r.Failed() {
		t.Errorf("want a drill that has failed: %+v, %v", r, err)
	}
}

// The rows show the preemption that the quotas cause, and what each key of the mapping adds to the time of a job.
func checkStoredQueues(t *testing.T, s programFolder) {
	const flags = " --load recorded --scheduler quota.yaml,shares.yaml,priority.yaml --jobs-csv new-jobs.csv --json"
	storedOutput{file: "jobs.json", line: compareStoredTable + flags}.check(t, s)
	wantStoredRows(t, s, "jobs.csv", "new-jobs.csv", 10)
}

func checkStoredSizing(t *testing.T, s programFolder) {
	const line = "fit --trace table.csv --columns columns.yaml --cluster gpu-nodes.yaml --load recorded --pool worker-4cpu-16gi " +
		"--scheduler fcfs --require waiting_seconds_p95<=10s --json"
	storedOutput{file: "fit-trace.json", line: line}.check(t, s)
}
