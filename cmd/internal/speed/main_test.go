package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports"
)

func TestAGoalIsMetOnlyIfAllItsPartsAreMeasuredAndHold(t *testing.T) {
	took := func(seconds time.Duration, gigabytes int64, runs int) *usage {
		return &usage{cpu: seconds * time.Second, elapsed: seconds * time.Second, peakBytes: gigabytes * gigabyte, runs: runs, smaller: 2 * time.Second}
	}
	both := goal{speedup: 3, memoryShare: 0.5}
	for _, c := range []struct {
		goal             goal
		release, program *usage
		want             string
	}{
		{both, took(30, 2, 0), took(10, 1, 0), "3 times as fast, 0.50 of the memory: yes"},
		{both, took(30, 2, 0), took(12, 1, 0), "2.5 times as fast, 0.50 of the memory: NO"},
		{both, took(30, 3, 0), took(5, 2, 0), "6 times as fast, 0.67 of the memory: NO"},
		{both, took(30, 0, 0), took(5, 0, 0), "6 times as fast: not known"},
		{both, nil, took(1, 1, 0), "-: not known"},
		{goal{speedup: 3}, took(30, 1, 60), took(10, 1, 30), "1.5 times as fast: NO"},
		{goal{growth: 4}, nil, took(7, 1, 0), "grows 3.5 times: yes"},
		{goal{growth: 4}, nil, took(9, 1, 0), "grows 4.5 times: NO"},
		{goal{elapsed: 10 * time.Minute}, nil, took(660, 1, 520), "11 minutes: NO"},
		{goal{peakBytes: 16 * gigabyte}, nil, took(1, 15, 0), "15 GB: yes"},
	} {
		cells := result{row: row{goal: c.goal}, program: c.program, release: c.release}.cells()
		if got := cells[3] + ": " + cells[5]; got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func script(t *testing.T, text string) string {
	if runtime.GOOS == "windows" {
		t.Skip("the programs of this test are shell scripts")
	}
	path := filepath.Join(t.TempDir(), "program")
	if err := os.WriteFile(path, []byte("#!/bin/sh\n"+text+"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestARunWithAnotherVerdictHasNoFigures(t *testing.T) {
	good, bad := script(t, "echo held hunt: nothing broke in 26 runs"), script(t, "exit 1")
	chosen, err := choose([]string{"hunt"})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ program, release, want string }{
		{good, good, "for 26 runs"}, {bad, good, "FAILED"}, {good, bad, "FAILED"}, {script(t, "true"), good, "FAILED"},
	} {
		var out strings.Builder
		if err := run(&out, chosen, c.program, c.release); !strings.Contains(out.String(), c.want) || (err != nil) != (c.want == "FAILED") {
			t.Errorf("want %q, got %v and\n%s", c.want, err, &out)
		}
	}
}

func TestWithoutTheHistoryNothingIsCompared(t *testing.T) {
	program := script(t, "true")
	t.Chdir(t.TempDir())
	t.Setenv("GIT_DIR", t.TempDir())
	var out strings.Builder
	if err := run(&out, rows[:1], program, ""); err != nil || !strings.Contains(out.String(), "not known") || !strings.Contains(out.String(), "NOT RUN") {
		t.Errorf("got %v and\n%s", err, &out)
	}
}

func TestADrillMustGetThroughItsTrials(t *testing.T) {
	for _, c := range []struct {
		Trials   int
		Findings []reports.Finding
		want     int
	}{
		{50, []reports.Finding{{Source: reports.SourceObject}}, 50},
		{49, nil, 0},
		{50, []reports.Finding{{Source: reports.SourceRun, Code: reports.CodeStopped}}, 0},
		{50, []reports.Finding{{Source: reports.SourcePromise}}, 0},
	} {
		text, err := json.Marshal(c)
		if err != nil {
			t.Fatal(err)
		}
		if got, _, err := completeTrials(text); got != c.want || (err == nil) != (c.want > 0) {
			t.Errorf("%s: got %d, %v", text, got, err)
		}
	}
}

func TestAShardSaysHowManyTrialsTheClusterHas(t *testing.T) {
	u := usage{cpu: time.Second}
	var err error
	u.runs, u.planned, err = completeTrials([]byte(`{"trials": 52, "cluster": {"ofAllShards": 520}}`))
	if want := "1.00 s for 52 of the cluster's 520 trials"; err != nil || u.String() != want {
		t.Errorf("got %q, %v, want %q", &u, err, want)
	}
}

func TestRowsAreChosenByName(t *testing.T) {
	if usual, _ := choose(nil); len(usual) != len(rows)-1 {
		t.Errorf("%d of %d rows are measured by default", len(usual), len(rows))
	}
	if chosen, _ := choose([]string{"nodes-65k"}); len(chosen) != 1 || needRelease(chosen) {
		t.Errorf("got %d rows", len(chosen))
	}
	if _, err := choose([]string{"idle"}); err == nil {
		t.Error("an unknown row was accepted")
	}
}
