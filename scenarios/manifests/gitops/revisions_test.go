package gitops

import (
	"path/filepath"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// The folder plain stands for the tag v1, and no other tag is at hand.
func TestUnitsReadTheRevisionThatTheyName(t *testing.T) {
	root := repository(t)
	e := Environment{Read: folders.Disk, Exists: func(reports.Ref) bool { return false }, Note: func(...reports.Note) {}}
	e.Checkout = func() (string, []string) { return root, []string{"git@example.com:shop.git"} }
	e.Revision = func(root, tag string) string { return map[string]string{"v1": filepath.Join(root, "plain")}[tag] }
	e.Options = *WithInputCheck(e.Options, func(_ Reference, input Input) bool { return input.Lack == "" })
	for _, tag := range []string{"v1", "v2"} {
		text := argo("source: {path: deep, targetRevision: "+tag+", "+repoURL+"}") +
			document("source.toolkit.fluxcd.io", "GitRepository", "url: 'https://example.com/shop', ref: {tag: "+tag+"}") +
			flux("path: deep, sourceRef: {kind: GitRepository, name: a}")
		given, err := Parse(folders.File{Path: "in.yaml", Data: []byte(text)}, false)
		if err != nil {
			t.Fatal(err)
		}
		units, err := Follow(given, e)
		if err != nil || len(units) != 2 {
			t.Fatalf("%s: %d units, %v", tag, len(units), err)
		}
		for _, u := range units {
			isRead := len(u.Objects) == 1 && u.Objects[0].Place == u.Place
			isLeftOut := u.Skipped && len(u.Lacks) == 1 && len(u.Lacks[0].NamedBy) == 1
			if isRead != (tag == "v1") || isLeftOut == isRead {
				t.Errorf("%s at %s has %v, and lacks %v", u, tag, u.Objects, u.Lacks)
			}
		}
	}
}
