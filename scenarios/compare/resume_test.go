package compare

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/fauxkube/fauxkube/reports/comparison"
)

// headerOnly has the header of a subject, and runs that take no time.
type headerOnly struct{ Subject }

func (headerOnly) Run(_ context.Context, c Cell) (comparison.Run, error) {
	return comparison.Run{Scheduler: c.Scheduler, Scenario: c.Scenario, Seed: c.Seed}, nil
}

// The journal of the first releases is the header, followed by a line for each run.
func TestOpenJournalContinuesTheOldFormat(t *testing.T) {
	s := small(t)
	cells := Cells(s.Header())[:2]
	runs := runAll(t, s, cells)
	header, err1 := json.Marshal(s.Header())
	first, err2 := json.Marshal(runs[0])
	path := filepath.Join(t.TempDir(), "journal")
	if err := errors.Join(err1, err2, os.WriteFile(path, []byte(string(header)+"\n"+string(first)+"\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
	for n := 1; n <= 2; n++ {
		j, found, err := OpenJournal(path, s.Header())
		if err != nil || !slices.EqualFunc(found, runs[:n], func(a, b comparison.Run) bool { return cellOf(&a) == cellOf(&b) && agree(&a, &b) }) {
			t.Fatalf("got %d runs and the error %v, want the first %d", len(found), err, n)
		}
		if err := errors.Join(j.Append(runs[1]), j.Close()); err != nil {
			t.Fatal(err)
		}
	}
	if files, err := os.ReadDir(filepath.Dir(path)); err != nil || len(files) != 1 {
		t.Errorf("the folder has %v (%v), want only the journal", files, err)
	}
}

func TestJournalIsNotResumedAfterAManifestHasChanged(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("s.yaml", "{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: s}, spec: {steps: [{kubectl: apply -f m.yaml}]}}")
	errFull := errors.New("the disk is full") // It keeps the journal.
	for _, x := range []struct {
		value   string
		resumed int
	}{{"a", 0}, {"a", 2}, {"b", 0}} {
		write("m.yaml", "{apiVersion: v1, kind: ConfigMap, metadata: {name: m}, data: {key: "+x.value+"}}")
		s, err := NewClusters(Options{Scenarios: []string{filepath.Join(dir, "s.yaml")}, Seeds: []uint64{1}})
		if err != nil {
			t.Fatal(err)
		}
		var start Start
		_, err = Run(t.Context(), headerOnly{s}, RunOptions{
			Journal: filepath.Join(dir, "journal"), Begin: func(s Start) { start = s }, Save: func(*comparison.Document, error) error { return errFull },
		})
		if !errors.Is(err, errFull) || start.Resumed != x.resumed || (start.Replaced != nil) != (x.value == "b") {
			t.Errorf("with %q: got %+v and the error %v, want %d resumed runs", x.value, start, err, x.resumed)
		}
	}
}
