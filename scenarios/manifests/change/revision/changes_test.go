package revision

import (
	"path/filepath"
	"strings"
	"testing"
)

func wantChanges(t *testing.T, v *Version, want string) {
	t.Helper()
	changes, err := v.Changes(t.Context())
	if got := filepath.ToSlash(strings.Join(changes, " ")); err != nil || got != want {
		t.Errorf("the changes since %s are %q (%v), want %q", v.Name, got, err, want)
	}
}

func TestChangesAreThoseOfTheWorkTree(t *testing.T) {
	inRepository(t, `mkdir app; for f in committed edited deleted moved touched restored; do echo old > app/$f; done
		echo '*.env' > .gitignore; ln -s app link; git add .; git commit -qm one; cp -R . ../copy
		cd app; echo new | tee committed > restored; git mv moved renamed; git commit -qam two
		echo old > restored; echo new | tee edited local.env > ../added; rm deleted; touch -t 200001010000 touched`)
	t.Chdir("app")
	before := shell(t, "cksum ../.git/index")
	for _, from := range []string{"HEAD^", "../../copy"} {
		wantChanges(t, open(t, from), "../added committed deleted edited moved renamed")
	}
	if shell(t, "cksum ../.git/index") != before {
		t.Error("the index has changed")
	}
}
