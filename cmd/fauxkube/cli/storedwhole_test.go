package cli

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/sweep"
	"github.com/fauxkube/fauxkube/reports/trend"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/compare"
	"github.com/fauxkube/fauxkube/scenarios/compare/fit"
	"github.com/fauxkube/fauxkube/scenarios/compare/tune"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/scenarios/drill/project"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
)

// decodesWhole checks that a T keeps each value of a JSON document.
func decodesWhole[T any](t *testing.T, stored []byte) {
	t.Helper()
	var decoded T
	if err := json.Unmarshal(stored, &decoded); err != nil {
		t.Fatal(err)
	}
	wantStoredValues(t, stored, &decoded)
}

// wantStoredValues checks that the JSON of what was decoded has each value of the stored JSON.
func wantStoredValues[T any](t *testing.T, stored []byte, decoded *T) {
	t.Helper()
	encoded, err := json.Marshal(decoded)
	if err != nil {
		t.Fatal(err)
	}
	if path := lostValue(t, stored, encoded); path != "" {
		t.Errorf("%T loses or changes %s", decoded, path)
	}
}

// Decode computes the results of a comparison again, and their wording may change. So only the values of the runs are compared.
func comparisonDecodesWhole(t *testing.T, stored []byte) {
	d, err := comparison.Decode(bytes.NewReader(stored))
	if err != nil {
		t.Fatal(err)
	}
	var before, after map[string]json.RawMessage
	if err := json.Unmarshal(stored, &before); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(d.JSON(), &after); err != nil {
		t.Fatal(err)
	}
	for _, key := range []string{"rows", "run_reports", "host_runs"} {
		if path := lostValue(t, before[key], after[key]); path != "" {
			t.Errorf("%s loses or changes %s", key, path)
		}
	}
}

func checkStoredResultsAreWhole(t *testing.T, s programFolder) {
	for name, check := range map[string]func(*testing.T, []byte){
		"report.json":        decodesWhole[reports.Report],
		"findings.json":      decodesWhole[reports.Summary],
		"hunt.json":          decodesWhole[reports.Summary],
		"part1.json":         comparisonDecodesWhole,
		"jobs.json":          comparisonDecodesWhole,
		"drill.json":         decodesWhole[drill.Result],
		"drill-cluster.json": decodesWhole[drill.Result],
		"project/drill.json": decodesWhole[project.Result],
		"fit-replicas.json":  decodesWhole[fit.Room],
		"fit-nodes.json":     decodesWhole[fit.Plan],
		"fit-trace.json":     decodesWhole[compare.Sizing],
		"tuning.json":        decodesWhole[tune.Result],
		"sweep.json":         decodesWhole[sweep.Document],
		"trend.json":         decodesWhole[trend.Document],
	} {
		t.Run(name, func(t *testing.T) { check(t, read(t, s.path(name))) })
	}
}

func checkStoredJournalsAreWhole(t *testing.T, s programFolder) {
	for _, c := range []struct {
		name  string
		runs  int
		check func(*testing.T, []byte)
	}{
		{name: "hunt/fragile.journal", runs: 5, check: decodesWhole[trials.Result]},
		{name: "shard.part.runs", runs: 2, check: decodesWhole[trials.Result]},
		{name: "test.journal", runs: 2, check: decodesWhole[reports.Report]},
		{name: "whole.json.runs", runs: 2, check: decodesWhole[comparison.Run]},
	} {
		t.Run(c.name, func(t *testing.T) {
			records := storedRecords[batch.Entry[json.RawMessage]](t, s.path(c.name), batch.JournalVersion)
			if len(records) != c.runs {
				t.Errorf("%d records, want %d", len(records), c.runs)
			}
			for _, record := range records {
				c.check(t, record.Result)
			}
		})
	}
}
