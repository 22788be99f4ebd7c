package cli

import (
	"bytes"
	"os"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/dump"
)

// The program had no name of its commit, so the files have its checksum.
var seventhRelease = storedRelease{
	name: "cc1bcd9c", build: "development build, checksum b71083c9", recordedDigest: "c953ed83f9460b71",
	parts: []storedPart{
		{name: "run", want: "2 []", text: "measured: 2 of 2 runs held"},
		{name: "compare", want: "4 []", text: "built-in times 2 (f3e3f181)"},
		{name: "test", status: statusFailed, want: "2 [expectation-violated]", text: "1 of 2 scenarios failed"},
		{name: "cluster", status: statusFailed, want: "8 [single-zone]", text: "all nodes for workloads are in the zone a"},
		{name: "hunt", status: statusFailed, want: "2 [expectation-violated]", text: "1 of 2 runs, seed 5"},
		{name: "jobs", want: "4 []", text: "quota.yaml"},
	},
}

// seventhEdition is the value of reports.Definitions in that release.
const seventhEdition = 2

// This test simulates little, because the tests of earlier releases repeat the commands that these had too.
func TestStoredFilesOfTheSeventhRelease(t *testing.T) {
	s := copyStoredFiles(t, seventhRelease.name)
	for _, c := range []storedCheck{
		{name: "results", check: checkStoredResultsAreWhole},
		{name: "journals", check: checkStoredJournalsAreWhole},
		{name: "inputs", check: checkInputsOfTheSixthRelease},
		{name: "parts", check: seventhRelease.checkParts},
		{name: "comparison", check: func(t *testing.T, s programFolder) { checkStoredComparison(t, s, "4b2d29b9358673b1") }},
		{name: "measures and baseline", check: checkStoredBaseline},
		{name: "comparison with measures", check: checkStoredComparisonRows},
		{name: "histories", check: checkStoredHistories},
		{name: "built controller", check: seventhRelease.checkBuiltController},
		{name: "summary of a snapshot", check: checkStoredSnapshotSummary},
		{name: "calibration", check: checkStoredCalibration},
		{name: "component", check: checkStoredComponent},
		{name: "queues and checkpoints", check: checkStoredQueues},
		{name: "protocol", check: checkStoredProtocol},
		{name: "project files", check: checkStoredProjectFiles},
		{name: "stubs", check: checkStoredStubs},
		{name: "drill of a project", check: checkStoredProjectDrill},
		{name: "downloads", check: checkStoredDownloads},
	} {
		t.Run(c.name, func(t *testing.T) { c.check(t, s) })
	}
}

// A new run may have other figures, and is still compared with the stored one.
func checkStoredBaseline(t *testing.T, s programFolder) {
	checkStoredMeasures(t, s, seventhEdition, 9)
	wantStoredRows(t, s, "pods.csv", "new-pods.csv", 1)
	decodesWhole[[]reports.Report](t, read(t, s.path("baseline.json")))
	s.expect(t, 0, "report diff baseline.json baseline.json", "of 2 runs are equal")
	s.expect(t, 0, "report diff measured.json new-measured.json", "definitions differ", "no other is worse in 1 run")
}

// The table keeps its columns.
func checkStoredComparisonRows(t *testing.T, s programFolder) {
	comparisonDecodesWhole(t, read(t, s.path("compared.json")))
	s.expect(t, 0, "report diff compared.json compared.json")
	s.expect(t, 0, "compare measured.yaml --scheduler default --seeds 1 --csv new-compared.csv")
	wantStoredRows(t, s, "compared.csv", "new-compared.csv", 1)
}

// A dump keeps each value of its history, and is still replayed.
func checkStoredHistories(t *testing.T, s programFolder) {
	for _, name := range []string{"watched.json", "rewound.json"} {
		d, err := dump.Read(os.ReadFile, s.path(name))
		if err != nil {
			t.Fatal(err)
		}
		var written bytes.Buffer
		if err := d.Write(&written); err != nil {
			t.Fatal(err)
		}
		// Reading adds the kinds of rewound objects to the list.
		stored := bytes.Replace(read(t, s.path(name)), []byte(`"listed":["Node"],`), nil, 1)
		if path := lostValue(t, stored, written.Bytes()); path != "" {
			t.Errorf("%s loses or changes %s", name, path)
		}
	}
	decodesWhole[reports.Report](t, read(t, s.path("replayed.json")))
	comparisonDecodesWhole(t, read(t, s.path("compared-replay.json")))
	storedOutput{file: "replayed.json", line: "run --cluster watched.json --json"}.check(t, s)
}

// Only a build in which the run is the same can replay the recording, so it is listed.
func (r storedRelease) checkBuiltController(t *testing.T, s programFolder) {
	s.expect(t, statusBadInput, "replay controllers.recording", "a replay needs its scenario", "--program listers/sorted=lister")
	s.expect(t, 0, "replay controllers.recording --list --bodies", r.build, r.recordedDigest,
		`process 1 sends request 1: POST /api/v1/namespaces/default/configmaps {"metadata":{"name":"list"},"data":{"names":"0,1,10,`)
}
