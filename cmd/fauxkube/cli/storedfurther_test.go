package cli

import (
	"os"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/drill"
)

// These checks are for the stored files that releases before 18a5da09 lack.

func checkStoredScenarios(t *testing.T, s programFolder) {
	s.expect(t, 0, "get configmap greeting --in session.yaml -o jsonpath={.data.text}", "hello")
	s.expect(t, 0, "run plan.yaml -v", "held tiny, seed 1: the run met its expectation", "node-crash-1")
}

func checkStoredExplanation(t *testing.T, s programFolder) {
	s.expect(t, 0, "explain web-* --report explained.json", "default/web-5486bd9c4b-dd5nj", "chose worker-0", "worker-1 652")
}

func checkStoredSnapshotSummary(t *testing.T, s programFolder) {
	now := s.run(t, 0, "etcd", "snapshot", "status", "store.db", "--json")
	if path := lostValue(t, read(t, s.path("snapshot.json")), now); path != "" {
		t.Errorf("%s has changed:\n%s", path, now)
	}
}

func checkStoredCalibration(t *testing.T, s programFolder) {
	scrapes := txtar.Parse(read(t, "../internal/calibrate/testdata/real.txtar"))
	line := "calibrate --name prod"
	for _, f := range scrapes.Files {
		if strings.HasPrefix(f.Name, "kube-apiserver-") {
			s.write(t, f.Name, f.Data)
			line += " " + f.Name
		}
	}
	storedOutput{file: "calibration.json", line: line + " --json"}.check(t, s)
}

func checkStoredComponent(t *testing.T, s programFolder) {
	s.write(t, "kustomization.yaml", []byte("resources: [recreate.yaml]\ncomponents: [patches]\n"))
	s.expect(t, 0, "get deployment web -k . -o jsonpath={.spec.strategy.type},{..maxUnavailable}", "RollingUpdate,0")
	if err := os.Remove(s.path("kustomization.yaml")); err != nil {
		t.Fatal(err)
	}
}

// The component applies, and a later drill knows it as its own, and may write to its folder.
func checkStoredPatches(t *testing.T, s programFolder) {
	checkStoredComponent(t, s)
	const line = "drill -f recreate.yaml --nodes 2 --patches patches --json"
	storedOutput{file: "drill-fixes.json", line: line, status: statusFailed}.check(t, s)
}

// Without the file, the budgets of db and agent block the upgrade, export is judged, and db waits for the repair of its node.
func checkStoredOperators(t *testing.T, s programFolder) {
	const line = "drill --cluster operated.yaml --operators operators.yaml --no-fixes --json"
	storedOutput{file: "operated.json", line: line}.check(t, s)
	for _, name := range []string{"operated.json", "new-operated.json"} {
		r, err := drill.Parse(read(t, s.path(name)))
		if err != nil || r.Failed() || len(r.Workloads) != 2 {
			t.Fatalf("%s: %+v, %v", name, r, err)
		}
		db, agent := r.Workloads[0], r.Workloads[1]
		if db.Name != "database/db" || len(db.Outcomes) == 0 || !db.Outcomes[0].Recovered || db.Outcomes[0].RecoverySeconds > 120 {
			t.Errorf("%s: want a new pod as soon as the node is not ready: %+v", name, db)
		}
		if agent.Name != "agent/agent" || len(agent.Outcomes) > 0 {
			t.Errorf("%s: want no trials of a pod that belongs to its node: %+v", name, agent)
		}
	}
}

func checkStoredDrillJournal(t *testing.T, s programFolder) {
	type trial struct{ Of struct{ Target string } }
	trials := storedRecords[batch.Entry[trial]](t, s.path("drill.journal"), batch.JournalVersion)
	if len(trials) != 2 || trials[1].Result.Of.Target != "node-1" {
		t.Errorf("the journal has %+v", trials)
	}
	s.expect(t, 0, "drill -f app.yaml --nodes 2 --journal drill.journal --csv new-drill.csv", "not resumed", "drill.journal.1")
	wantStoredRows(t, s, "drill.csv", "new-drill.csv", 2) // The header and the verdict.
}

const compareStoredTable = "compare --trace table.csv --columns columns.yaml --cluster gpu-nodes.yaml"

// The rows of --jobs-csv show what each key of the two mappings did, and how shortest.cel ordered the jobs.
func checkStoredColumns(t *testing.T, s programFolder) {
	const exact = " --load recorded --jobs-csv new-jobs.csv"
	storedOutput{file: "jobs.json", line: compareStoredTable + exact + " --scheduler fcfs,shortest.cel --json"}.check(t, s)
	wantStoredRows(t, s, "jobs.csv", "new-jobs.csv", 11)
	s.expect(t, 0, "compare --trace times.csv --columns times.yaml --cluster gpu-nodes.yaml --scheduler fcfs"+exact)
	wantStoredRows(t, s, "times-jobs.csv", "new-jobs.csv", 3)
}

func checkStoredTableJournal(t *testing.T, s programFolder) {
	runs := storedRecords[batch.Entry[comparison.Run]](t, s.path("table.json.runs"), batch.JournalVersion)
	if len(runs) != 2 || runs[1].Result.Scheduler != "shortest.cel" || runs[1].Result.Jobs == nil {
		t.Errorf("the journal has %+v", runs)
	}
	s.expect(t, 0, compareStoredTable+" --scheduler fcfs,shortest.cel --seeds 2 --json table.json", "not resumed", "table.json.runs.1")
}
