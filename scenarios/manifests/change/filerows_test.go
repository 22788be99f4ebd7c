package change

import (
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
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

func TestAKustomizationDoesNotAddWhatItHasListed(t *testing.T) {
	added := &diff.Object{Action: diff.Added, Place: reports.Place{File: "app/web.yaml", Line: 1}}
	const present = "resources:\n- web.yaml\n- more.yaml\n"
	for old, want := range map[string]bool{
		"resources:\n- web.yaml\n":                  true,
		"resources:\n- more.yaml\n":                 false,
		"namespace: shop\nresources:\n- web.yaml\n": false,
	} {
		if got := wasListed(added, diff.Edit{Path: "app/kustomization.yaml", Old: []byte(old), Present: []byte(present)}); got != want {
			t.Errorf("got %t for:\n%s", got, old)
		}
	}
}
