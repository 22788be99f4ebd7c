package dump

import "testing"

func TestStoredNamesLackTheFoldersAboveTheInput(t *testing.T) {
	for _, c := range []struct{ source, name, want string }{
		{"/data//all.txt", "/data//all.txt:3", "all.txt:3"},
		{"/data//dump", "/data/dump/pods.txt", "dump/pods.txt"},
		{"/data/dump/", "/data/dump/pods.txt", "dump/pods.txt"},
	} {
		if got := (&Dump{Source: c.source}).storedNames([]string{c.name}); got[0] != c.want {
			t.Errorf("%s of %s is stored as %s, want %s", c.name, c.source, got[0], c.want)
		}
	}
}
