package cli

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// printsArguments stands for the program. Its help has the flags of the file flags.
const printsArguments = `#!/bin/sh
if [ "$2" = --help ]; then exec cat flags; fi
echo "arguments: $*"
echo '{}' >"$5"
`

// pullRequest is a shallow clone of the merge commit of a pull request. After the event's base, the target branch has moved on to tip.
type pullRequest struct {
	*actionRunner
	tip string
}

func newPullRequest(t *testing.T) pullRequest {
	r, origin := newActionRunner(t), t.TempDir()
	git := func(folder string, args ...string) string {
		settings := []string{"-C", folder, "-c", "user.name=a", "-c", "user.email=a@example.com", "-c", "commit.gpgsign=false"}
		output, err := exec.Command("git", append(settings, args...)...).CombinedOutput()
		if err != nil {
			t.Fatalf("git %v: %v: %s", args, err, output)
		}
		return strings.TrimSpace(string(output))
	}
	git(origin, "init", "--quiet")
	tree := git(origin, "write-tree")
	r.base = git(origin, "commit-tree", tree, "-m", "base")
	tip, head := git(origin, "commit-tree", tree, "-p", r.base, "-m", "tip"), git(origin, "commit-tree", tree, "-p", r.base, "-m", "head")
	r.commit = git(origin, "commit-tree", tree, "-p", tip, "-p", head, "-m", "merge\n\nparent of nothing")
	git(origin, "branch", "merge", r.commit)
	git(origin, "branch", "released", r.base)
	git(r.folder, "init", "--quiet")
	git(r.folder, "remote", "add", "origin", "file://"+filepath.ToSlash(origin))
	git(r.folder, "fetch", "--quiet", "--depth=1", "origin", "merge")
	git(r.folder, "checkout", "--quiet", "FETCH_HEAD")
	r.write("program", printsArguments)
	r.write("flags", "  --from FOLDER\n  --sarif FILE\n")
	return pullRequest{actionRunner: r, tip: tip}
}

func TestActionDrillsOverTheBase(t *testing.T) {
	p := newPullRequest(t)
	for _, c := range []struct {
		name, event, from, args string
		want, says              string
		status                  int
	}{
		{name: "the parent of the merge", event: "pull_request", from: "auto", want: p.tip},
		{name: "a branch that is not fetched", event: "push", from: "origin/released", want: p.base},
		{name: "a merge queue", event: "merge_group", from: "auto", args: "-k\n.", want: p.base},
		{name: "a folder", event: "push", from: ".", want: "."},
		{name: "turned off", event: "pull_request"},
		{name: "a push", event: "push", from: "auto"},
		{name: "an event that checks out the base", event: "pull_request_target", from: "auto"},
		{name: "only a cluster", event: "pull_request", from: "auto", args: "--cluster=dump.json"},
		{name: "the user's own flag", event: "pull_request", from: "auto", args: "--from=v1", want: "v1"},
		{name: "outside of the checkout", event: "pull_request", from: "auto", args: "--file=" + t.TempDir(), says: "Not deployed over"},
		{name: "an unknown revision", event: "push", from: "nothing", status: 2, says: "from: want a folder, or a revision"},
	} {
		j := p.run(c.event, "refs/pull/1/merge", map[string]string{"command": "drill", "from": c.from, "args": c.args})
		got := strings.Join(regexp.MustCompile(`--from=\S+`).FindAllString(j.printed, -1), " ")
		if strings.TrimPrefix(got, "--from=") != c.want || j.status != c.status || !strings.Contains(j.printed, c.says) {
			t.Errorf("%s: want status %d, --from=%s and %q, got status %d:\n%s", c.name, c.status, c.want, c.says, j.status, j.printed)
		}
	}

	p.write("flags", "  --junit FILE\n")
	j := p.run("pull_request", "refs/pull/1/merge", map[string]string{"command": "drill"})
	if j.status != 0 || strings.Contains(j.printed, "--from") || strings.Contains(j.printed, "--sarif") {
		t.Errorf("an older program gets flags that it lacks:\n%s", j.printed)
	}
}

func TestActionTestsAgainstTheBase(t *testing.T) {
	p := newPullRequest(t)
	inputs := map[string]string{"args": "./...", "threshold": "25%"}
	p.run("push", "refs/heads/main", inputs).want(t, "on the default branch", 0, 1, "arguments: test")
	j := p.run("pull_request", "refs/pull/1/merge", inputs)
	if j.want(t, "in a pull request", 0, 1, "--from="+p.tip+" --threshold=25%"); strings.Contains(j.printed, "baseline") {
		t.Errorf("a pull request with a base uses the stored baseline:\n%s", j.printed)
	}
	p.run("push", "refs/heads/other", inputs).want(t, "on another branch", 0, 1, "--baseline")
}

func TestActionDownloadsOnlyOverABase(t *testing.T) {
	p := newPullRequest(t)
	for _, c := range []struct {
		event, download string
		status          int
		hasFlag         bool
	}{
		{event: "pull_request", download: "false"},
		{event: "pull_request", download: "true", hasFlag: true},
		{event: "pull_request_target", download: "true", status: 2},
	} {
		j := p.run(c.event, "refs/pull/1/merge", map[string]string{"command": "drill", "download": c.download})
		if j.status != c.status || strings.Contains(j.printed, "--download") != c.hasFlag {
			t.Errorf("%+v: got status %d:\n%s", c, j.status, j.printed)
		}
	}
}
