package cli

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/manifests/download"
)

// The program had no name of its commit, so the files have its checksum.
var sixthRelease = storedRelease{
	name: "e5638024", build: "development build, checksum 3b0c7240",
	parts: []storedPart{
		{name: "run", want: "2 []", text: "measured: 2 of 2 runs held"},
		{name: "compare", want: "4 []", text: "built-in times 2 (de4c4b14)"},
		{name: "test", status: statusFailed, want: "2 [expectation-violated]", text: "1 of 2 scenarios failed"},
		{name: "cluster", status: statusFailed, want: "8 [single-zone]", text: "all nodes for workloads are in the zone a"},
		{name: "hunt", status: statusFailed, want: "2 [expectation-violated]", text: "1 of 2 runs, seed 5"},
		{name: "jobs", want: "4 []", text: "quota.yaml"},
	},
}

// This test simulates little, because the tests of earlier releases repeat the commands that these had too.
func TestStoredFilesOfTheSixthRelease(t *testing.T) {
	s := copyStoredFiles(t, sixthRelease.name)
	withListers := storedRelease{build: "development build, checksum a6eb7602", recordedDigest: "b281f96e2ec064e8"}
	for _, c := range []storedCheck{
		{name: "results", check: checkStoredResultsAreWhole},
		{name: "journals", check: checkStoredJournalsAreWhole},
		{name: "inputs", check: checkInputsOfTheSixthRelease},
		{name: "parts", check: sixthRelease.checkParts},
		{name: "comparison", check: func(t *testing.T, s programFolder) { checkStoredComparison(t, s, "f0e52e3d2ad1d421") }},
		{name: "measures", check: func(t *testing.T, s programFolder) { checkStoredMeasures(t, s, 1, 5) }},
		{name: "comparison with measures", check: checkStoredComparisonWithMeasures},
		{name: "controllers", check: withListers.checkControllers},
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

func checkInputsOfTheSixthRelease(t *testing.T, s programFolder) {
	checkCommonStoredInputs(t, s, "10.112618776s step 5329")
	s.expect(t, statusFailed, "run found.yaml --no-experiments", "all nodes stay ready")
	s.expect(t, statusFailed, "run property.yaml --no-experiments", "one ReplicaSet for each template", "lacks its checks in Go")
}

// The stored figures keep their values and their edition. A new run may have other values, but has the same keys and IDs.
func checkStoredMeasures(t *testing.T, s programFolder, edition, count int) {
	decodesWhole[reports.Report](t, read(t, s.path("measured.json")))
	s.expect(t, 0, "report diff measured.json measured.json", "are equal")
	storedOutput{file: "measured.json", line: "run measured.yaml --kubernetes-version 1.36 --pods-csv new-pods.csv --json"}.check(t, s)
	var stored, now reports.Report
	for name, report := range map[string]*reports.Report{"measured.json": &stored, "new-measured.json": &now} {
		if err := json.Unmarshal(read(t, s.path(name)), report); err != nil {
			t.Fatal(err)
		}
	}
	if stored.Definitions != edition || len(stored.Measures) != count {
		t.Fatalf("want %d measures of edition %d, got edition %d with %+v", count, edition, stored.Definitions, stored.Measures)
	}
	for i, m := range stored.Measures {
		if i >= len(now.Measures) || now.Measures[i].ID != m.ID {
			t.Errorf("%s no longer has the ID %s, by which a baseline finds it: %+v", m.Metric, m.ID, now.Measures)
		}
	}
}

func checkStoredComparisonWithMeasures(t *testing.T, s programFolder) {
	comparisonDecodesWhole(t, read(t, s.path("compared.json")))
	const line = "compare measured.yaml --scheduler default,most-allocated --seeds 2 --json"
	storedOutput{file: "compared.json", line: line}.check(t, s)
}

// The server is gone, and there is no helm or git on the PATH. So the files can only come from the stored cache.
func checkStoredDownloads(t *testing.T, s programFolder) {
	for _, name := range []string{"PATH", "HOME", "XDG_CACHE_HOME", "LocalAppData"} {
		t.Setenv(name, t.TempDir())
	}
	cache, err := os.UserCacheDir()
	if err == nil {
		err = os.CopyFS(filepath.Join(cache, "fauxkube"), os.DirFS(s.path("cache")))
	}
	if err != nil {
		t.Fatal(err)
	}
	s.expect(t, 0, "get deployment web -k remote/git --download", "web 2/2")
	chart := download.Source{URL: "http://127.0.0.1:36317/charts", Chart: "web", Version: "1.0.0"} // Rendering it would need helm.
	got, err := new(download.Downloader).Get(t.Context(), chart)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Contains(read(t, filepath.Join(got.Folder, "templates", "settings.yaml")), []byte("kind: ConfigMap")) {
		t.Errorf("%s does not have the chart", got.Folder)
	}
}
