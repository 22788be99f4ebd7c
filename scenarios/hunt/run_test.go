package hunt

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/shrink"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
)

// scripted is a Runner that does not simulate: each trial has the findings that the function returns.
type scripted func(*trials.Trial) []reports.Finding

func (s scripted) Run(ctx context.Context, next func() *trials.Trial, done func(*trials.Trial, *trials.Result)) error {
	for t := next(); t != nil && ctx.Err() == nil; t = next() {
		r := &trials.Result{Digest: "1"}
		trials.ReadFindings(r, s(t), findings.Checks{})
		done(t, r)
	}
	return context.Cause(ctx)
}

func seedsUpTo(n uint64) (seeds format.Seeds) {
	for seed := range n {
		seeds = append(seeds, seed+1)
	}
	return seeds
}

func mustRun(t *testing.T, s *scenarios.Scenario, o Options) *Outcome {
	t.Helper()
	out, err := Run(t.Context(), s, o)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func read(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func pendingPod(name string) reports.Finding {
	return reports.Finding{Source: reports.SourceObject, Code: reports.CodeNotReady, Reason: "Unschedulable", Objects: []reports.Ref{{Kind: "Pod", Name: name}}, Message: "waits"}
}

func TestWordingChangesNoVerdictAndNoGroup(t *testing.T) {
	crashing := pendingPod("a")
	crashing.Reason = "CrashLoopBackOff"
	kinds := []reports.Finding{
		pendingPod("a"), pendingPod("b"), crashing,
		{Source: reports.SourcePromise, Code: reports.CodeGuaranteeViolated, Guarantee: "endpoint-readiness"},
		{Source: reports.SourcePromise, Code: reports.CodeGuaranteeViolated, Guarantee: "gc-dependents"},
		{Source: reports.SourceStep, Code: reports.CodeStepFailed, Object: "up", Reason: reports.ReasonTimedOut},
		{Source: reports.SourceExpectation, Code: reports.CodeExpectationViolated, Object: "serves"},
		{Source: reports.SourceExpectation, Code: reports.CodeExpectationNeverCame, Object: "calm", Undecided: true},
	}
	random := rand.New(rand.NewPCG(1, 1))
	var results []string
	for _, message := range []func() string{
		func() string { return "broken: all the same: text" },
		func() string { return strings.Repeat(string(rune('a'+random.IntN(26))), 1+random.IntN(9)) },
	} {
		out := mustRun(t, decoded(t, small), Options{Seeds: seedsUpTo(24), Runner: scripted(func(trial *trials.Trial) []reports.Finding {
			f := kinds[trial.Origin.ID.Seed%uint64(len(kinds))]
			f.Message = message()
			return []reports.Finding{f}
		})})
		result := fmt.Sprintln(out.Failed(), len(out.Findings))
		for _, f := range out.Findings {
			result += fmt.Sprintln(f.group.Class, f.Key(), f.Seeds, f.Excuse)
		}
		results = append(results, result)
	}
	if results[0] != results[1] || !strings.HasPrefix(results[0], "true 6\n") {
		t.Errorf("with one message:\n%swith random ones:\n%s", results[0], results[1])
	}
}

func TestExcusedFindingsAreShown(t *testing.T) {
	for excuse, x := range map[reports.Excuse]struct {
		only  []findings.Class
		fails func(*trials.Trial) bool
	}{
		reports.Filtered:     {[]findings.Class{findings.Promise}, func(t *trials.Trial) bool { return t.Origin.ID.Seed%2 == 0 }},
		reports.BeyondBudget: {nil, func(t *trials.Trial) bool { return t.Beyond != "" }},
	} {
		out := mustRun(t, decoded(t, small), Options{Seeds: seedsUpTo(60), Only: x.only, Folder: t.TempDir(),
			Runner: scripted(func(trial *trials.Trial) []reports.Finding {
				if x.fails(trial) {
					return []reports.Finding{pendingPod("a")}
				}
				return nil
			})})
		found := out.Tally().Findings
		if out.Failed() || len(found) != 1 || found[0].Excuse != excuse || len(found[0].Seeds) == 0 {
			t.Errorf("%s: failed: %t, findings: %v", excuse, out.Failed(), found)
		}
		if page := read(t, out.PagePath); strings.Contains(out.String()+page, "no check failed") || !strings.Contains(page, "waits") {
			t.Errorf("%s: the verdict is %q, and the page\n%s", excuse, out, page)
		}
	}
}

func TestNotesOfTheRunWithoutFaultsAreKept(t *testing.T) {
	out := mustRun(t, decoded(t, small), Options{Seeds: seedsUpTo(1), Folder: t.TempDir(),
		Runner: scripted(func(*trials.Trial) []reports.Finding { return nil })})
	notes, page := out.Tally().Notes, read(t, out.PagePath)
	if len(out.Survey.AllNotes()) == 0 || !strings.Contains(page, "shop/web:1") {
		t.Errorf("the page does not name the assumed image:\n%s", page)
	}
	for _, want := range slices.Concat(out.Survey.AllNotes(), out.Hunt.notes()) {
		if !slices.ContainsFunc(notes, func(n reports.Note) bool { return n.Message == want.Message }) {
			t.Errorf("%+v is missing", want)
		}
	}
}

func TestPausesOfChecksAreSummedUp(t *testing.T) {
	h := New(field(t), Options{})
	paused := &trials.Result{Simulated: 100}
	trials.Read(paused, &reports.Report{Checks: []reports.CheckCoverage{{Guarantee: "pod-gc-node", JudgedShare: .5}}}, nil)
	h.Done(h.Next(), paused)
	h.Done(h.Next(), &trials.Result{Simulated: 300})
	if notes := h.pauseNotes(); len(notes) != 1 || !strings.Contains(notes[0].Message, "pod-gc-node 87.5 %") {
		t.Errorf("the notes are %+v", notes)
	}
}

func TestInterruptedHuntsKeepTheirFindingsAndResume(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	o := Options{Seeds: seedsUpTo(5), Folder: t.TempDir(), Runner: scripted(func(trial *trials.Trial) []reports.Finding {
		if trial.Origin.ID.Seed != 2 {
			return nil
		}
		cancel()
		return []reports.Finding{pendingPod("a")}
	})}
	out, err := Run(ctx, decoded(t, small), o)
	if !errors.Is(err, context.Canceled) || len(out.Findings) != 1 || !strings.Contains(read(t, out.PagePath), "did not finish") {
		t.Fatalf("%v, with the findings %v", err, out.Findings)
	}
	text := (&Outcome{err: err}).String()
	if strings.Contains(text, "no check failed") || !strings.Contains(out.String(), "did not finish") {
		t.Errorf("interrupted hunts say %q and %q", text, out)
	}
	if again := mustRun(t, decoded(t, small), o); again.Resumed != 2 || len(again.Findings) != 1 || again.Findings[0].Key() != out.Findings[0].Key() {
		t.Errorf("%d runs were resumed, with the findings %v", again.Resumed, again.Findings)
	}
}

func TestJournalsOfOtherBuildsAreReadAndKept(t *testing.T) {
	const records = `{"seed":1,"result":{"finding":{"class":"unsettled","what":"pod: waits"},"simulated":60,"boot":1,"host":1}}
{"seed":2,"result":{"finding":{"class":"unsettled","what":"pod: waits"},"simulated":60,"boot":1,"host":1}}
{"seed":3,"result":{"digest":"1","simulated":60,"boot":1,"host":1}}
`
	for name, head := range map[string]string{
		"released format": "# journal of fauxkube hunt: small from here\n# small 0123456789abcdef 01234567\n",
		"another build":   `{"version":"fauxkube.dev/journal/v1","command":"hunt","subject":"small from here","inputs":"x","build":"other"}` + "\n",
	} {
		folder := t.TempDir()
		write(t, filepath.Join(folder, "small.journal"), head+records)
		out := mustRun(t, decoded(t, small), Options{Seeds: seedsUpTo(3), Folder: folder, Origin: "here",
			Runner: scripted(func(*trials.Trial) []reports.Finding { return nil })})
		if e := out.Earlier; e == nil || e.Runs != 3 || e.Findings != 1 || read(t, e.Path) != head+records || out.Resumed > 0 || out.Failed() {
			t.Errorf("%s: %+v, %d runs resumed: %v", name, e, out.Resumed, out)
		}
	}
}

// seedWith returns the first seed whose plan is short and has a kind of item.
func seedWith(t *testing.T, s *scenarios.Scenario, kind string) format.Seeds {
	t.Helper()
	g, _, err := plans.Survey(t.Context(), s, 1)
	if err != nil {
		t.Fatal(err)
	}
	for seed := range uint64(2000) {
		if items := g.RandomPlan(seed, plans.DefaultBudget).Items; len(items) <= 2 &&
			slices.ContainsFunc(items, func(i plans.Item) bool { return i.Kind == kind }) {
			return format.Seeds{seed}
		}
	}
	t.Fatalf("no plan has %s", kind)
	return nil
}

// A drain may time out in a trial because pods take long to end. It is a finding only if more time does not help.
func TestDrainsMustFinish(t *testing.T) {
	const scenario = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: drains}
spec:
  cluster: {nodePools: [{name: n, count: 2}], images: {web: {ignoreSigterm: true}}}
  hunt: {ignore: [%s]}
  steps:
  - kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, selector: {matchLabels: {app: web}},
       template: {metadata: {labels: {app: web}}, spec: {terminationGracePeriodSeconds: 100, containers: [{name: web, image: web}]}}}}
      ---
      {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {maxUnavailable: %d, selector: {matchLabels: {app: web}}}}
`
	for _, x := range []struct {
		ignore         string
		maxUnavailable int
		fails          bool
	}{{"", 0, true}, {"", 1, false}, {timeline.Drain, 0, false}} {
		s := decoded(t, fmt.Sprintf(scenario, x.ignore, x.maxUnavailable))
		out := mustRun(t, s, Options{Seeds: seedWith(t, s, timeline.Drain), Random: true, FailFast: true})
		if out.Hunt.kinds[timeline.Drain].Failed == 0 || out.Hunt.Failed() != x.fails ||
			x.fails && out.Findings[0].Reason != reports.ReasonDisruptionBudget {
			t.Errorf("%+v: %v; drains: %+v", x, out, out.Hunt.kinds[timeline.Drain])
		}
	}
}

func TestFilesHaveTheValuesOfSecretsOnlyIfTheRunReadsThem(t *testing.T) {
	const value, encoded = "Correct-Horse-7", "Q29ycmVjdC1Ib3JzZS03"
	const reading = "  expect: [{eventually: \"size(get('Secret', 'default/db').data) == 1\", within: 1m}]\n"
	for _, expect := range []string{"", reading} {
		s := decoded(t, `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: safe}
spec:
  bugs: [replicaset/creates-twice]
  steps:
  - {name: up, kubectl: [create secret generic db --from-literal=password=`+value+`, create deployment web --image=web --replicas=3]}
`+expect)
		folder := t.TempDir()
		write(t, filepath.Join(folder, "safe-seed-1.yaml"), shrink.FoundBy+"an earlier hunt, which everybody can read\n")
		out := mustRun(t, s, Options{Seeds: seedsUpTo(1), Folder: folder})
		paths, err := filepath.Glob(filepath.Join(folder, "*"))
		if err != nil || len(paths) < 4 {
			t.Fatalf("the files are %v (%v)", paths, err)
		}
		for _, path := range paths {
			info, err := os.Stat(path)
			if err != nil {
				t.Fatal(err)
			}
			text := read(t, path)
			noted := slices.ContainsFunc(out.Notes, func(n reports.Note) bool { return n.Subject == path })
			isPrivate := info.Mode().Perm() == 0o600 && noted && strings.Contains(text, "# This scenario contains Secrets")
			hasValue := strings.Contains(text, value) || strings.Contains(text, encoded)
			if hasValue != isPrivate || hasValue && expect == "" || path == out.PlanPath && hasValue != (expect != "") {
				t.Errorf("%s has the mode %v, a note: %t, and the text\n%s", path, info.Mode(), noted, text)
			}
		}
	}
}

func TestStoriesLackTheValuesOfSecrets(t *testing.T) {
	const value, encoded = "Correct-Horse-7", "Q29ycmVjdC1Ib3JzZS03"
	trial := &trials.Trial{Seed: 1, Scenario: small +
		`  - {name: db, kubectl: create secret generic db --from-literal=password=` + value + `}
  - {name: rotate, at: 20s, kubectl: ["patch secret db -p '{\"stringData\":{\"password\":\"Second-Value-8\"}}'"]}
  expect: [{always: "get('Secret', 'default/db').data.password == b'` + value + `'", from: db}]
`}
	told, err := Tell(t.Context(), idle{}, trial, trial.Run(t.Context()).Finding, "repeat")
	if err != nil {
		t.Fatal(err)
	}
	var text bytes.Buffer
	if err := errors.Join(told.Sheet().WriteTerminal(&text, sheet.Screen{Width: 1000, Verbose: true}), told.Sheet().WriteMarkdown(&text),
		told.Sheet().WriteHTML(&text)); err != nil || len(told.Changes) == 0 {
		t.Fatalf("the story has the changes %v (%v)", told.Changes, err)
	}
	for _, secret := range []string{value, encoded, "Second-Value-8", "U2Vjb25kLVZhbHVlLTg"} {
		if strings.Contains(text.String(), secret) {
			t.Errorf("the story contains %s:\n%s", secret, &text)
		}
	}
}

func TestStoriesNameDirectionsAndLostNodes(t *testing.T) {
	trial := &trials.Trial{Seed: 1, Scenario: small +
		`  - {name: cut, at: 30s, chaos: {kind: NetworkChaos, ` +
		`spec: {action: partition, mode: one, direction: from, selector: {nodes: [node-1]}, duration: 2m}}}
  expect: [{always: "get('Deployment', 'default/web').status.availableReplicas == 3", from: cut}]
`}
	r := trial.Run(t.Context())
	if r.Finding == nil {
		t.Fatalf("nothing broke: %s", r.Invalid)
	}
	told, err := Tell(t.Context(), idle{}, trial, r.Finding, "repeat")
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"one-way: only traffic to node-1", "NotReady: node-1 (1 node), although the machines run"} {
		if !strings.Contains(fmt.Sprint(told.Timeline), want) || !strings.Contains(fmt.Sprint(told.Causes), want) {
			t.Errorf("the story lacks %q:\n%v\n%v", want, told.Timeline, told.Causes)
		}
	}
}
