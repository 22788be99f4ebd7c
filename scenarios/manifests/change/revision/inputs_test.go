package revision

import (
	"fmt"
	"strings"
	"testing"
)

func TestNoOtherVersionStandsInForADependency(t *testing.T) {
	const script = `mkdir -p shop/charts; echo charts/ > .gitignore
		ask() { echo "dependencies: [{name: db, version: '$1'}]" > shop/Chart.yaml
			[ -z "$2" ] || echo "dependencies: [{name: db, version: $2}]" > shop/Chart.lock; }
		ask %s; git add .; git commit -qm one; ask %s; for v in %s; do touch shop/charts/db-$v.tgz; done`
	for name, test := range map[string]struct {
		old, present, built, want string
		gaps                      int
	}{
		"raised":          {old: "1.0.0", present: "2.0.0", built: "2.0.0"},
		"both at hand":    {old: "1.0.0", present: "2.0.0", built: "1.0.0 2.0.0", want: "db-1.0.0.tgz"},
		"not built again": {old: "1.0.0", present: "2.0.0", built: "1.0.0", want: "db-1.0.0.tgz", gaps: 1},
		"lock raised":     {old: "1.x 1.0.0", present: "1.x 1.1.0", built: "1.1.0"},
		"range narrowed":  {old: "1.x", present: "1.1.x", built: "1.1.0"},
		"range kept":      {old: "1.x", present: "1.x 1.1.0", built: "1.1.0", want: "db-1.1.0.tgz"},
	} {
		t.Run(name, func(t *testing.T) {
			inRepository(t, fmt.Sprintf(script, test.old, test.present, test.built))
			v := open(t, "main")
			got := shell(t, "ls '"+v.Path("shop/charts")+"'")
			lack, gaps := v.Unbuilt(v.Path("shop")), v.Gaps([]string{"shop"})
			if got != test.want || (lack != "") != (got == "") || len(gaps) != test.gaps {
				t.Errorf("the old chart has %q, with %q and %v; want %+v", got, lack, gaps, test)
			}
		})
	}
}

func TestAPartialCloneFetchesOnlyWhatIsCheckedOut(t *testing.T) {
	inRepository(t, `mkdir app other; for f in app/a app/b app/kept other/a; do echo old $f > $f; done; git add .; git commit -qm one
		echo new | tee app/a > app/b; git commit -qam two; git config uploadpack.allowFilter true
		git clone -q --filter=blob:none --sparse "file://$PWD" ../clone; git -C ../clone sparse-checkout set app`)
	t.Chdir("../clone")
	shell(t, "mv ../repository ../away; ls .git/objects/pack/*.pack > ../packs")
	if gaps := open(t, "HEAD").Gaps([]string{"app"}); len(gaps) > 0 {
		t.Errorf("all that is checked out is at hand, but: %v", gaps)
	}
	v := open(t, "HEAD^")
	wantOld(t, v, map[string]string{"app/kept": "old app/kept", "app/a": absent})
	wantChanges(t, v, "app/a app/b")
	if len(v.Gaps([]string{"app"})) != 1 {
		t.Error("no note says that files are missing")
	}
	shell(t, "mv ../away ../repository")
	wantOld(t, open(t, "HEAD^"), map[string]string{"app/a": "old app/a", "app/b": "old app/b", "other/a": absent})
	if fetches := shell(t, "ls .git/objects/pack/*.pack | grep -cvFf ../packs"); fetches != "1" {
		t.Errorf("%s fetches, want 1", fetches)
	}
}

func TestAHookOfALinkedWorktreeFindsItsRoot(t *testing.T) {
	inRepository(t, `mkdir app; echo old > app/f; git add .; git commit -qm one; git worktree add -q ../linked; echo new > ../linked/app/f`)
	t.Chdir("../linked")
	t.Setenv("GIT_DIR", shell(t, "git rev-parse --absolute-git-dir"))
	wantOld(t, open(t, "main", "app"), map[string]string{"app/f": "old"})
}

func TestDotsTakeTheMergeBaseOfABranchThatIsBehind(t *testing.T) {
	inRepository(t, `echo first > f; git add .; git commit -qm one; echo second > f; git commit -qam two; git checkout -qb topic HEAD^`)
	exact, base := open(t, "main"), open(t, "main...")
	wantOld(t, exact, map[string]string{"f": "second"})
	wantOld(t, base, map[string]string{"f": "first"})
	if notes := exact.Behind(t.Context()); len(notes) != 1 || !strings.Contains(notes[0].Message, "1 commit behind main") {
		t.Errorf("the notes are %v", notes)
	}
	if notes := base.Behind(t.Context()); notes != nil {
		t.Errorf("the merge base has the notes %v", notes)
	}
}

func TestPinnedRevisionsComeFromGit(t *testing.T) {
	inRepository(t, `echo first > f; git add .; git commit -qm one; git tag -am one v1; git branch stable
		echo second > f; git commit -qam two; git branch develop; git checkout -qb topic; echo edited > f`)
	for from, revisions := range map[string]map[string]string{
		"develop...": {"develop": "edited", "refs/heads/topic": "edited", "v1": "first", "v2": absent, "develop^": absent},
		"main":       {"develop": "second", "refs/tags/v1": "first", shell(t, "git rev-parse --short stable"): "first"},
		"HEAD":       {"develop": absent, "stable": "first"},
	} {
		v := open(t, from)
		for revision, want := range revisions {
			got := absent
			if folder := v.Pinned(t.Context(), ".", revision); folder != "" {
				got = shell(t, "cat '"+folder+"/f'")
			}
			if got != want {
				t.Errorf("with --from %s, %s has %q, want %q", from, revision, got, want)
			}
		}
	}
}

func TestABranchAwaitsTheEditsOfItsFolders(t *testing.T) {
	inRepository(t, `mkdir web db; echo 1 > web/f; echo 1 > db/f; echo 'targetRevision: blue' > app.yaml; git add .; git commit -qm one
		git tag v1; git branch stable; git branch blue; git branch green; echo 2 > web/f; echo 'targetRevision: green' > app.yaml`)
	v := open(t, "HEAD")
	for _, c := range []struct {
		revision, folder string
		want             bool
	}{
		{"stable", "web", true}, {"refs/heads/stable", ".", true}, {"stable", "db", false},
		{"v1", "web", false}, {"blue", "web", false}, {"green", "web", false}, {"unknown", "web", false},
	} {
		if got := v.AwaitsChange(t.Context(), c.revision, c.folder); got != c.want {
			t.Errorf("%s awaits the edits of %s: %v", c.revision, c.folder, got)
		}
	}
}
