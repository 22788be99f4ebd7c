package gitops

import (
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

func TestAnEditDoesNotReachTheNextReader(t *testing.T) {
	for range 2 {
		all, err := Parse(folders.File{Data: []byte("kind: ConfigMap\nmetadata: {name: a}\n")}, false)
		if err != nil || all[0].GetName() != "a" {
			t.Fatalf("got %v, %v", all, err)
		}
		all[0].SetName("b")
	}
}
