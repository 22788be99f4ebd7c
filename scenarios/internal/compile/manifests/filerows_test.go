package manifests

import (
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/diff"
)

func TestADeletedObjectIsNotPlacedAtTheVersionOfItsChart(t *testing.T) {
	want := reports.Place{File: "templates/claim.yaml", Line: 1}
	edits := []diff.Edit{
		{Path: "Chart.yaml", Old: []byte("version: 1"), Present: []byte("version: 2")},
		{Path: want.File, Old: []byte("kind: PersistentVolumeClaim")},
	}
	if got := changedPlace([]reports.Place{want}, edits); got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}
