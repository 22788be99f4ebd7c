package change

import (
	"io/fs"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/manifests"
)

// targetWith returns a target of one file. A version with an empty text lacks it.
func targetWith(name, old, present string) *Target {
	files := map[string]string{"old/" + name + ".yaml": old, name + ".yaml": present}
	read := func(file string) ([]byte, error) {
		if files[file] == "" {
			return nil, fs.ErrNotExist
		}
		return []byte(files[file]), nil
	}
	before := OldVersion{Path: func(file string) string { return "old/" + file }}
	return &Target{Name: name, Files: []string{name + ".yaml"}, Options: manifests.Options{Read: read}, Old: before}
}

func TestWhatFollowsFromOtherTargets(t *testing.T) {
	pod := func(name, fields string) string {
		return "---\n{apiVersion: v1, kind: Pod, metadata: {name: " + name +
			"}, spec: {containers: [{name: a, image: a}], " + fields + "}}\n"
	}
	const secret = "---\n{apiVersion: v1, kind: Secret, metadata: {name: login}}\n"
	const reads, selects = "volumes: [{name: a, secret: {secretName: login}}]", "nodeSelector: {pool: shop}"
	web, db, reader := pod("web", ""), pod("db", ""), pod("web", reads)
	outside := pod("db", strings.Replace(reads, "login", "db", 1)) + pod("mail", strings.Replace(reads, "login", "mail", 1))
	same := func(name, text string) *Target { return targetWith(name, text, text) }
	for _, c := range []struct {
		name         string
		own, other   *Target
		moved, stubs int
	}{
		{name: "leaves", own: targetWith("a", web+secret, web), other: targetWith("b", db, db+secret), moved: 1},
		{name: "arrives", own: targetWith("a", "", web), other: targetWith("b", db+web, db), moved: 1},
		{name: "the other had it", own: targetWith("a", web+secret, web), other: same("b", db+secret)},
		{name: "deployed", own: targetWith("a", "", reader), other: same("b", db+secret), stubs: 1},
		{name: "assumed", own: targetWith("a", "", reader), other: same("b", pod("db", reads)), stubs: 1},
		{name: "of a sibling", own: targetWith("a", web, reader), other: same("b", reader+secret)},
		{name: "deleted here", own: targetWith("a", reader+secret, reader), other: same("b", pod("db", reads))},
		{name: "other Secrets are missing", own: targetWith("a", web, reader), other: same("b", outside)},
		{name: "nodes", own: targetWith("a", "", pod("web", selects)), other: same("b", pod("db", selects)), stubs: 3},
	} {
		c.own.Others = []*Target{c.other}
		present, _ := c.own.amongOthers(source{}, source{})
		if v := present.options.Variant; len(v.Moved) != c.moved || len(v.Assumed) != c.stubs {
			t.Errorf("%s: %d objects move and %d are assumed, want %d and %d", c.name, len(v.Moved), len(v.Assumed), c.moved, c.stubs)
		}
	}
}
