package project

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios/drill"
)

const fileHead = "apiVersion: fauxkube.dev/v1alpha1\nkind: Project\n"

// inCheckout enters a checkout with the folders app and tests. Its link out leads outside, and so does tests/out.yaml.
func inCheckout(t *testing.T, text string) {
	t.Helper()
	t.Chdir(t.TempDir())
	for _, folder := range []string{"repository/.git", "repository/app", "repository/tests", "outside"} {
		if err := os.MkdirAll(folder, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir("repository")
	for link, target := range map[string]string{"out": "../outside", "tests/out.yaml": "../../outside/a.yaml"} {
		if err := os.Symlink(target, link); err != nil {
			t.Skip(err)
		}
	}
	if err := os.WriteFile(FileName, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestEachMistakeGetsOneErrorWithLineAndField(t *testing.T) {
	const target = fileHead + "targets:\n- name: a\n  files: app\n"
	for _, test := range []struct{ text, want string }{
		{text: "", want: " the file is empty"},
		{text: "targets: []", want: "1: apiVersion: want fauxkube.dev/v1alpha1"},
		{text: "apiVersion: fauxkube.dev/v1alpha1\nkind: Scenario", want: "2: kind: want Project"},
		{text: fileHead, want: "1: targets: want at least one"},
		{text: target + "---\na: b", want: "6: want one document"},
		{text: target + "---\n---\na: b", want: "7: want one document"},
		{text: "---\n---\n", want: " the file is empty"},
		{text: target + "  <<: b", want: "6: targets[0].<<: want another mapping"},
		{text: target + "- &b {<<: *b}", want: "6: targets[1].<<: want another mapping"},
		{text: target + "  <<: {}\n  <<: {}", want: "7: targets[0].<<: duplicate field"},
		{text: target + "  <<: {nodes: 1, nodes: 2}", want: "6: targets[0].nodes: duplicate field"},
		{text: target + "  <<: {program: ./run}", want: "6: targets[0].program: this file cannot name a program"},
		{text: target + "- &b {name: b, files: out}\n- {<<: *b, name: c}", want: "6: targets[1].files[0]: out: this leads out"},
		{text: target + "- &b {name: b, x: y}\n- {<<: *b, name: c}", want: "6: targets[1].x: unknown field"},
		{text: target + "  chart: .git", want: "6: targets[0].chart: .git: this leads out"},
		{
			text: target + "- &b {" + strings.Repeat("k, ", 1000) + "}\n- <<: [" + strings.Repeat("*b, ", 1000) + "]",
			want: "7: targets[2].<<: too large",
		},
		{text: target + "  namespaces: b", want: "6: targets[0].namespaces: unknown field; did you mean namespace?"},
		{text: target + "  program: ./run", want: "6: targets[0].program: this file cannot name a program"},
		{text: target + "helm: ./run", want: "6: helm: this file cannot name a program"},
		{text: target + "- {name: a, files: app}", want: `6: targets[1].name: an earlier target is called "a" too`},
		{text: target + "- {files: app}", want: "6: targets[1].name: want a name"},
		{text: target + "- {name: b}", want: "6: targets[1].files: want files, kustomize or chart"},
		{text: target + "  values: app", want: "6: targets[0].values: this goes with chart"},
		{text: target + "  kubernetes: 2", want: "6: targets[0].kubernetes: "},
		{text: target + "  stubs:\n  - app\n  - gone.yaml", want: "8: targets[0].stubs[1]: gone.yaml: no such file"},
		{text: target + "  cluster: /etc", want: `6: targets[0].cluster: "/etc": want a path that is relative`},
		{text: target + "  chart: ../outside", want: "6: targets[0].chart: ../outside: this leads out of the repository"},
		{text: target + "  sources: {a.b/c: out}", want: "6: targets[0].sources.a.b/c: out: this leads out of the repository"},
		{text: target + "suites: tests", want: "6: suites[0]: tests/out.yaml: this leads out of the repository"},
		{text: target + "levels:\n  drain-block: off", want: "7: levels.drain-block: unknown code; did you mean drain-blocked?"},
		{text: target + "levels:\n  missing: ignore", want: `7: levels.missing: "ignore": want fail, warn or off`},
		{text: target + "levels:\n  missing: off\n  missing: warn", want: "8: levels.missing: duplicate field"},
		{text: target + "levels:\n  guarantee-violated: warn", want: "7: levels.guarantee-violated: a violated guarantee"},
		{text: target + "  levels: {panic: off}", want: "6: targets[0].levels.panic: a violated guarantee, a bug"},
		{text: target + "levels: {level-lowered: off}", want: "6: levels.level-lowered: this note is about the project"},
		{text: target + "accept:\n- {workload: deployment/web}", want: "7: accept[0].reason: want the reason"},
		{text: target + "accept:\n- workload: '*'\n  reason: a\n  harm: b", want: `9: accept[0].harm: "b": want down`},
		{text: target + "accept:\n- {inactive: Widget, reason: a}", want: "7: accept[0]: inactive and unready are about"},
		{text: target + "  accept:\n  - {unready: pod/a/b}", want: "7: targets[0].accept[0].reason: want the reason"},
		{text: target + "  accept:\n  - {reason: a}", want: "7: targets[0].accept[0]: want one of workload"},
	} {
		t.Run(test.want, func(t *testing.T) {
			inCheckout(t, test.text)
			_, err := Read(FileName, NewBoundary())
			if err == nil || !strings.HasPrefix(err.Error(), FileName+":"+test.want) || strings.Contains(err.Error(), "\n") {
				t.Errorf("got %v", err)
			}
		})
	}
}

func TestMergeKeysAndALastSeparator(t *testing.T) {
	inCheckout(t, "---\n"+fileHead+`levels: &levels {missing: warn}
targets:
- &a {name: a, files: app, nodes: 3}
- &b {name: b, nodes: 4, <<: *a}
- <<: [*b, {nodes: 5, namespace: shop}]
  name: c
  levels: {<<: *levels, orphaned: off}
---
# the end
`)
	p, err := Read(FileName, NewBoundary())
	if err != nil {
		t.Fatal(err)
	}
	c := p.Targets[2]
	if c.Name != "c" || c.Nodes != 4 || c.Namespace != "shop" || !slices.Equal(c.Files, Paths{"app"}) || c.Levels["missing"] != Warn {
		t.Errorf("got %+v", c)
	}
}

func TestTheFileIsFoundUpToTheRootOfTheCheckout(t *testing.T) {
	inCheckout(t, fileHead)
	t.Chdir("app")
	if file := Find(); file != filepath.Join("..", FileName) {
		t.Errorf("found %q", file)
	}
	if err := os.Mkdir(".git", 0o700); err != nil {
		t.Fatal(err)
	}
	if file := Find(); file != "" {
		t.Errorf("found %q, which is outside of the checkout", file)
	}
}

func TestCodesThatAlwaysFailExist(t *testing.T) {
	for _, code := range alwaysFailing {
		if !slices.Contains(reports.Codes(), code) {
			t.Errorf("there is no code %s", code)
		}
	}
}

func TestLevelsInAReport(t *testing.T) {
	r := &reports.Report{}
	r.Cluster.DefaultImages = []string{"web"}
	r.Add(reports.Finding{Code: reports.CodeIneffective, Object: "service/a"})
	r.Add(reports.Finding{Code: reports.CodeOrphaned, Object: "pod/a"})
	r.AddNote(reports.Note{Kind: reports.Remark, Code: reports.CodePodLost})
	r.AddNote(reports.Note{Kind: reports.Accepted, Code: reports.CodeNotReady})
	var v Leveling
	leveled := v.Report(Levels{"ineffective": Warn, "orphaned": Off, "pod-lost": Fail, "not-ready": Fail, "images-assumed": Off}, r)
	var got []string
	for _, f := range leveled.Findings() {
		got = append(got, "finding "+string(f.Code))
	}
	for _, n := range leveled.AllNotes() {
		got = append(got, "note "+string(n.Code))
	}
	if want := []string{"finding pod-lost", "note not-ready", "note ineffective"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	const counted = "fauxkube.yaml lowers images-assumed to off (1), ineffective to warn (1), orphaned to off (1)"
	if notes := v.Lowered(); len(notes) != 1 || notes[0].Message != counted {
		t.Errorf("got %v", notes)
	}
	if len(r.Findings()) != 2 || len(r.AllNotes()) != 3 {
		t.Error("the original has changed")
	}
}

func outcomeWith(name string, notes ...reports.Note) *Outcome {
	return &Outcome{Name: name, Drill: &drill.Result{Version: drill.Version, Trials: 1, Notes: notes}}
}

func TestAnEntryForAllTargetsIsUnusedOnlyIfNoneUsesIt(t *testing.T) {
	p := &Project{File: FileName, Targets: []Target{{Name: "a"}, {Name: "b"}}, Accept: []Acceptance{{Line: 7}}}
	unused := reports.Note{Code: drill.CodeAcceptUnused, Subject: FileName + ":7"}
	for _, test := range []struct {
		other *Outcome
		want  int
	}{
		{other: outcomeWith("b", unused), want: 1},
		{other: outcomeWith("b"), want: 0},
		{other: &Outcome{Name: "b", Unchanged: true}, want: 0},
	} {
		r := NewResult(p, nil, "", []*Outcome{outcomeWith("a", unused), test.other}, Edits{})
		if got := len(r.Targets[0].Drill.Notes); got != test.want {
			t.Errorf("beside %+v: %d notes, want %d", test.other, got, test.want)
		}
	}
}

func TestAChangeThatHoldsHasFiveLinesAndCountsTheOtherWarnings(t *testing.T) {
	p := &Project{File: FileName, Targets: []Target{{Name: "a"}}, Levels: Levels{"pod-lost": Warn}}
	var notes []reports.Note
	for _, code := range []reports.Code{"accept-unused", "file-skipped", "by-chance", "pod-lost"} {
		notes = append(notes, reports.Note{Code: code, Message: string(code)})
	}
	r := NewResult(p, nil, "main", []*Outcome{outcomeWith("a", notes...)}, Edits{})
	whole, _ := r.Sheet(false)
	var text strings.Builder
	_ = r.Brief(whole, sheet.Screen{}).WriteTerminal(&text, sheet.Screen{})
	const want = "\n\nwarning: accept-unused\nwarning: pod-lost\n1 trial, 2 warnings not shown;"
	if got := text.String(); !strings.Contains(got, want) || strings.Count(got, "\n") != briefLines {
		t.Errorf("got\n%s", got)
	}
}

func TestAnEntryForAChangeCountsOnlyInTheChangeThatAddsIt(t *testing.T) {
	entry := Acceptance{Workload: "deployment/web", Trial: "Change", Harm: "outage", Reason: "a new port", Line: 1}
	with := &Project{File: FileName, Targets: []Target{{Name: "a", Chart: "chart", Accept: []Acceptance{entry}}}}
	renamed := &Project{File: FileName, Targets: []Target{{Name: "b", Chart: "chart", Accept: []Acceptance{entry}}}}
	without := &Project{File: FileName, Targets: []Target{{Name: "a"}}}
	for old, want := range map[*Project]bool{nil: true, without: true, with: false, renamed: false} {
		accepted, err := with.Weaknesses(&with.Targets[0], old)
		found := accepted.Find(reports.Ref{Kind: "Deployment", Namespace: "default", Name: "web"}, "Change", drill.HarmOutage, 0)
		if err != nil || (found != nil) != want {
			t.Errorf("after %+v: got %v and %v, want %v", old, found, err, want)
		}
	}
}
