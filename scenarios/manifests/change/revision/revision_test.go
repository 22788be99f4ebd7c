package revision

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// shell runs commands in the current folder.
func shell(t *testing.T, script string) string {
	t.Helper()
	output, err := exec.CommandContext(t.Context(), "sh", "-ec", script).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, output)
	}
	return strings.TrimSpace(string(output))
}

// inRepository enters a new repository on the branch main, and runs a script there. The folder above is the test's own too.
func inRepository(t *testing.T, script string) {
	t.Helper()
	for _, program := range []string{"git", "sh"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip(err)
		}
	}
	folder := t.TempDir()
	t.Setenv("GIT_CONFIG_GLOBAL", filepath.Join(folder, "config"))
	t.Setenv("GIT_CONFIG_NOSYSTEM", "1")
	t.Setenv("GITHUB_BASE_REF", "")
	t.Chdir(folder)
	shell(t, `git config --global user.name Test; git config --global user.email test@example.com
		git config --global protocol.file.allow always; git init -qb main repository`)
	t.Chdir("repository")
	shell(t, script)
}

func open(t *testing.T, from string, origins ...string) *Version {
	t.Helper()
	v, err := Open(t.Context(), from, origins)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(v.Close)
	return v
}

const absent = "(absent)"

func wantOld(t *testing.T, v *Version, want map[string]string) {
	t.Helper()
	for path, content := range want {
		data, err := os.ReadFile(v.Path(path))
		if err != nil {
			data = []byte(absent)
		}
		if got := strings.TrimSpace(string(data)); got != content {
			t.Errorf("the old version of %s has %q, want %q", path, got, content)
		}
	}
}

func TestUncommittedChangesAreTheNewVersionAndStay(t *testing.T) {
	inRepository(t, `mkdir app; for f in edited staged deleted kept; do echo old > app/$f; done; git add .; git commit -qm one
		echo new > app/edited; echo new > app/staged; git add app/staged; rm app/deleted; echo new > app/added
		printf '#!/bin/sh\ntouch hook-ran\n' > .git/hooks/post-index-change; chmod +x .git/hooks/post-index-change`)
	const state = `find . -type f | sort | xargs cksum`
	before := shell(t, state)
	v := open(t, "HEAD", "app")
	wantOld(t, v, map[string]string{"app/edited": "old", "app/staged": "old", "app/deleted": "old", "app/added": absent})
	for path, want := range map[string]bool{"app/kept": true, "app/edited": false, "app/added": false, "app/deleted": false, "app": false} {
		if v.Same(path) != want {
			t.Errorf("Same(%s) is not %v", path, want)
		}
	}
	v.Close()
	if after := shell(t, state); after != before {
		t.Errorf("the files of the checkout were\n%s\nand are\n%s", before, after)
	}
	if exists(v.Root()) {
		t.Errorf("%s remains", v.Root())
	}
}

func TestPathsFromASubfolderAndThroughALink(t *testing.T) {
	inRepository(t, `mkdir a b; echo old > a/f; echo old > b/f; git add .; git commit -qm one
		echo new > a/f; echo new > b/f; echo outside > ../f; ln -s repository ../link`)
	link, _ := filepath.Abs("../link")
	t.Chdir(filepath.Join(link, "a"))
	wantOld(t, open(t, "main"), map[string]string{"f": "old", "../b/f": "old", link + "/b/f": "old", "../../f": "outside"})
	wantOld(t, open(t, "main", link), map[string]string{link + "/b/f": "old", link + "/a": absent})
	if v := open(t, "main", link); v.Path(link) != v.Root() {
		t.Errorf("the old version of a link to the checkout is %s", v.Path(link))
	}
}

func TestIgnoredFilesBelongToBothVersions(t *testing.T) {
	inRepository(t, `mkdir app; printf '*.env\nbuilt/\n' > .gitignore; echo old > app/once.env; git add -f .; git commit -qm one
		git rm -q --cached app/once.env; echo new > app/once.env; echo local > app/secret.env; mkdir built; echo local > built/f`)
	wantOld(t, open(t, "main"), map[string]string{"app/secret.env": "local", "built/f": "local", "app/once.env": "old"})
}

func TestAShallowCloneGetsACommandThatWorks(t *testing.T) {
	inRepository(t, `echo first > f; git add .; git commit -qm one; git tag v1; echo second > f; git commit -qam two
		git checkout -qb topic v1; echo third > f; git commit -qam three`)
	origin, _ := os.Getwd()
	commit := shell(t, "git rev-parse main")
	for _, test := range []struct{ from, want string }{
		{from: "origin/main", want: "second"},
		{from: "origin/main~1", want: "first"},
		{from: "origin/main...", want: "first"},
		{from: "main...HEAD", want: "first"},
		{from: "main", want: "second"},
		{from: "v1", want: "first"},
		{from: "HEAD^", want: "first"},
		{from: commit, want: "second"},
		{from: commit[:8], want: "second"},
	} {
		t.Run(test.from, func(t *testing.T) {
			t.Chdir(t.TempDir())
			shell(t, "git clone -q --depth=1 --branch topic 'file://"+origin+"' .")
			_, err := Open(t.Context(), test.from, nil)
			if err == nil {
				t.Fatal("the shallow clone has the revision")
			}
			_, command, found := strings.Cut(err.Error(), "fetch it with: ")
			if !found {
				t.Fatalf("the error has no command: %v", err)
			}
			shell(t, command)
			wantOld(t, open(t, test.from), map[string]string{"f": test.want})
		})
	}
}

func TestAFolderAsTheOldVersion(t *testing.T) {
	inRepository(t, `mkdir -p apps/web; echo old > apps/web/f; cp -R . ../whole; cp -R apps ../apps; cp -R apps/web ../web
		cp apps/web/f ../file; echo new > apps/web/f`)
	wantOld(t, open(t, "../whole", "apps/web"), map[string]string{"apps/web/f": "old"})
	t.Chdir("apps")
	for _, from := range []string{"../../whole", "../../apps", "../../web"} {
		wantOld(t, open(t, from, "web"), map[string]string{"web/f": "old"})
	}
	for _, from := range []string{"../../whole", "../../web", "../../file"} {
		wantOld(t, open(t, from, "web/f"), map[string]string{"web/f": "old"})
	}
}

func TestBadNamesAreRefused(t *testing.T) {
	inRepository(t, `mkdir main ../empty; echo old > f; git add .; git commit -qm one`)
	for from, want := range map[string]string{
		"main": "both a revision and a path", "other": "neither a folder nor a revision", "--all": "neither a folder nor a revision",
		"../empty": "has no old version", "main...other": "none after them",
	} {
		if _, err := Open(t.Context(), from, []string{"f"}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("--from %s: got %v, want %q", from, err, want)
		}
	}
}

func TestChartsGetTheDependenciesThatTheyDeclared(t *testing.T) {
	const chart = `mkdir -p shop common same; echo 'name: common' > common/Chart.yaml; echo old > common/values.yaml
		echo 'name: same' > same/Chart.yaml; echo 'dependencies: [{name: db},
			{name: common, repository: "file://../common"}, {name: same, repository: "file://../same"}]' > shop/Chart.yaml
		git add .; git commit -qm one; echo new > common/values.yaml
		mkdir shop/charts; for name in db db-backup common same; do echo packed > shop/charts/$name-1.0.0.tgz; done`
	for _, ignored := range []string{"charts/", "*.tgz", "nothing"} {
		t.Run(ignored, func(t *testing.T) {
			inRepository(t, "echo '"+ignored+"' > .gitignore; "+chart)
			t.Chdir(open(t, "main").Path("shop"))
			const want = "charts/common-1.0.0/Chart.yaml:name: common\ncharts/common-1.0.0/values.yaml:old\n" +
				"charts/db-1.0.0.tgz:packed\ncharts/same-1.0.0.tgz:packed"
			if got := shell(t, "grep -r . charts | sort"); got != want {
				t.Errorf("the old chart has\n%s\nwant\n%s", got, want)
			}
		})
	}
}

func TestSubmodulesHaveTheirOldCommits(t *testing.T) {
	inRepository(t, `git init -qb main ../inner; (cd ../inner; echo old > f; git add .; git commit -qm one)
		git submodule -q add ../inner base; git commit -qm one
		(cd ../inner; echo new > f; git commit -qam two); git -C base pull -q; git commit -qam two`)
	wantOld(t, open(t, "HEAD^"), map[string]string{"base/f": "old"})
	wantOld(t, open(t, "HEAD^", "base"), map[string]string{"base/f": "old"})
	shell(t, "git branch before HEAD^; git -C base branch before")
	wantOld(t, open(t, "before", "base"), map[string]string{"base/f": "old"})
	wantChanges(t, open(t, "before"), "base/f")

	shell(t, `git clone -q --recurse-submodules --shallow-submodules "file://$PWD" ../clone`)
	t.Chdir("../clone")
	v := open(t, "HEAD^")
	wantOld(t, v, map[string]string{"base/f": absent})
	wantChanges(t, v, "base")
	notes := v.Gaps([]string{"base/f"})
	if len(notes) != 1 || len(v.Gaps([]string{"web.yaml"})) > 0 {
		t.Fatalf("want a note only for the users of the submodule, which get %v", notes)
	}
	_, command, _ := strings.Cut(notes[0].Message, "fetch its commit with: ")
	shell(t, command)
	wantOld(t, open(t, "HEAD^"), map[string]string{"base/f": "old"})
}
