package project

import (
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
)

func TestARenamedFolderIsFollowed(t *testing.T) {
	for text, want := range map[string]string{"same": "production", "other": "prod"} {
		p := &Project{File: FileName, Targets: []Target{{Kustomize: Paths{"prod"}}}, absent: []absentPath{{path: "prod"}}}
		p.FollowRenames([]scenarios.FileEdit{
			{Path: "prod/db.yaml", Old: []byte("same")},
			{Path: "production/db.yaml", Present: []byte(text)},
		})
		if got := p.Targets[0].Kustomize[0]; got != want {
			t.Errorf("with the %s text: got %s, want %s", text, got, want)
		}
	}
}
