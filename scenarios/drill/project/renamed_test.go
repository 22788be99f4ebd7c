package project

import (
	"errors"
	"os"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
)

func TestARenamedFolderIsFollowed(t *testing.T) {
	for _, c := range []struct{ folder, text, want string }{
		{"production", "same", "production"}, {"production", "other", "prod"}, {"archive/prod", "same", "prod"},
	} {
		p := &Project{File: FileName, Targets: []Target{{Kustomize: Paths{"prod"}}}, absent: []absentPath{{path: "prod"}}}
		p.FollowRenames([]diff.Edit{
			{Path: "prod/db.yaml", Old: []byte("same")},
			{Path: c.folder + "/db.yaml", Present: []byte(c.text)},
		})
		if got := p.Targets[0].Kustomize[0]; got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestFilesThatMoveIntoAnOldFolderAreLeftToTheSearch(t *testing.T) {
	for file, want := range map[string]string{"apps/db.yaml": "apps", "apps/values.yaml": "prod"} {
		t.Chdir(t.TempDir())
		if err := errors.Join(os.Mkdir("apps", 0o700), os.WriteFile(file, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
		p := &Project{File: FileName, Targets: []Target{{Files: Paths{"prod"}}}, absent: []absentPath{{path: "prod"}}}
		p.Discover = &Discovery{}
		p.FollowRenames([]diff.Edit{{Path: "prod/db.yaml", Old: []byte("a")}, {Path: "apps/db.yaml", Present: []byte("a")}})
		if got := p.Targets[0].Files[0]; got != want {
			t.Errorf("with %s: got %s, want %s", file, got, want)
		}
	}
}
