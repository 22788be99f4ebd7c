package project

import (
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
)

func TestARenamedFolderIsFollowed(t *testing.T) {
	for _, c := range []struct{ folder, text, want string }{
		{"production", "same", "production"}, {"production", "other", "prod"}, {"archive/prod", "same", "prod"},
	} {
		p := &Project{File: FileName, Targets: []Target{{Kustomize: Paths{"prod"}}}, absent: []absentPath{{path: "prod"}}}
		p.FollowRenames([]scenarios.FileEdit{
			{Path: "prod/db.yaml", Old: []byte("same")},
			{Path: c.folder + "/db.yaml", Present: []byte(c.text)},
		})
		if got := p.Targets[0].Kustomize[0]; got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
