package outfile

import (
	"errors"
	"os"
	"testing"
)

// inRepository enters a repository through a link of the user.
func inRepository(t *testing.T) {
	inNewFolder(t)
	must(t, errors.Join(os.MkdirAll("repo/.git", 0o700), os.Mkdir("repo/sub", 0o700)))
	for link, target := range map[string]string{
		"repo/file": "../a/file", "repo/sub/folder": "../../a", "repo/dangling": "../new", "repo/inner": "sub", "repo/null": os.DevNull,
		"own": "repo", "chain": "repo/file", "git": "repo/.git",
	} {
		must(t, os.Symlink(target, link))
	}
	t.Chdir("own")
}

func TestNoOutputFollowsALinkOfARepositoryOrLandsInGit(t *testing.T) {
	inRepository(t)
	for _, path := range []string{
		"file", "dangling", "null", "inner/x", "sub/folder/", "sub/folder/new/x", "sub/folder/../x", "missing/../file", "../chain",
		"../own/file", Resolved(".") + "/file", ".git", ".git/hooks/x", "sub/.GIT/config", "../git/x",
	} {
		var s Set
		if s.Claim(resultAt(path)) == nil || len(s.Unwritten()) > 0 || MakeFolder(path, 0o700) == nil {
			t.Errorf("%s is not refused", path)
		}
		s.Expire()
		wantText(t, "../a/file", older)
	}
}

func TestOtherLinksAndDevicesAreWritten(t *testing.T) {
	inRepository(t)
	for _, path := range []string{"x", ".github/x", "a.git/x", "../soft", "../deep/x", "../own/sub/x", os.DevNull, "/dev/stdout"} {
		must(t, CheckPath(path))
	}
}

func TestTheWorkspaceOfGitHubIsARepository(t *testing.T) {
	inNewFolder(t)
	t.Setenv("GITHUB_WORKSPACE", Resolved("."))
	if CheckPath("soft") == nil {
		t.Error("the link is followed")
	}
}
