package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// storedPart names the two parts of a command. want is what merge returns, and text is something that the command prints.
type storedPart struct {
	name       string
	status     int
	want, text string
}

var commonParts = []storedPart{
	{name: "sweep", want: "2 []", text: "nodes"},
	{name: "compare", want: "4 []", text: "built-in (92253ffe)"},
	{name: "drill", want: "10 []", text: "deployment/web"},
	{name: "store", want: "2 []", text: "no check failed in 2 runs"},
}

// merge merges two parts, and returns the number of runs and the codes of the findings without an excuse.
func (r storedRelease) merge(t *testing.T, s programFolder, name string, status int, texts ...string) string {
	t.Helper()
	line := fmt.Sprintf("merge parts/%s-1.part parts/%[1]s-2.part -v --findings merged.json --html merged.html", name)
	s.expect(t, status, line, append(texts, r.build)...)
	var summary reports.Summary
	data := read(t, s.path("merged.json"))
	err := json.Unmarshal(data, &summary)
	if err != nil || summary.Build != r.build || !bytes.Contains(data, []byte(batch.CodeOtherBuild)) {
		t.Fatalf("the findings do not name the build of the parts: %v\n%s", err, data)
	}
	runs, codes := 0, []reports.Code{}
	for _, tally := range summary.Tallies {
		runs += tally.Runs
		for _, f := range tally.Findings {
			if f.Excuse == "" {
				codes = append(codes, f.Code)
			}
		}
	}
	return fmt.Sprint(runs, codes)
}

// If the inputs of a part are said to differ, their hash has changed: splitInputs must still give the released one for these parts.
// The hash of --operators covers the built-in table too.
func (r storedRelease) checkParts(t *testing.T, s programFolder) {
	common := slices.DeleteFunc(slices.Clone(commonParts), func(c storedPart) bool {
		return slices.ContainsFunc(r.parts, func(own storedPart) bool { return own.name == c.name })
	})
	for _, c := range slices.Concat(common, r.parts) {
		t.Run(c.name, func(t *testing.T) {
			if got := r.merge(t, s, c.name, c.status, c.text); got != c.want {
				t.Errorf("runs and findings: got %s, want %s", got, c.want)
			}
		})
	}
	if _, err := os.Stat(s.path("fauxkube-hunt/fragile.journal")); err == nil {
		t.Error("the results of another build are in a journal that this build would resume")
	}
}

// These parts apply manifests over hashed objects. Their program was built without the name of its commit.
func checkStoredPartsWithoutCommit(t *testing.T, s programFolder) {
	s.expect(t, 0, "merge parts/storage-1.part parts/storage-2.part", "digest: fffc4b0a068255f7")
}

// changeParts replaces texts in the JSON of two parts, at least one in all.
func changeParts(t *testing.T, s programFolder, name string, oldAndNew ...string) {
	t.Helper()
	changed := false
	for _, file := range []string{"parts/" + name + "-1.part", "parts/" + name + "-2.part"} {
		old := string(gunzip(t, read(t, s.path(file))))
		text := strings.NewReplacer(oldAndNew...).Replace(old)
		changed = changed || text != old
		var p batch.Part
		if err := json.Unmarshal([]byte(text), &p); err != nil {
			t.Fatal(err)
		}
		var data bytes.Buffer
		if err := p.Write(&data); err != nil {
			t.Fatal(err)
		}
		s.write(t, file, data.Bytes())
	}
	if !changed {
		t.Fatalf("the parts of %s have none of %q", name, oldAndNew)
	}
}

// The parts are changed to what a build could have written that simulates differently.
func TestPartsOfABuildThatSimulatesDifferently(t *testing.T) {
	const failure = `{"finding":{"class":"expectation","what":"only there"},"digest":"1"}`
	for _, c := range []struct {
		about, name string
		changes     []string
		status      int
		want, text  string
	}{
		{"other plans", "hunt", []string{`"plan":"fragile `, `"plan":"fragile 0`, `"digest":"`, `"digest":"0`}, statusFailed, "4 [expectation-violated]", "not shrunk"},
		{"a follow-up that this build lacks", "hunt", []string{`"3":{`, `"3/0/0/99":` + failure + `,"3":{`}, statusFailed, "5 [expectation-violated expectation]", "only there"},
		{"beyond the fault limit", "hunt", []string{`"2":{`, `"2":{"beyond":"two nodes",`}, 0, "4 []", "beyond the fault limit: two nodes"},
		{"divided, and held then", "hunt", []string{`"2":{`, `"2/0/1/0":{"digest":"1"},"2":{`}, 0, "5 []", "beyond the fault limit"},
		{"divided, and failed then", "hunt", []string{`"2":{`, `"2/0/1/0":` + failure + `,"2":{`}, statusFailed, "5 [expectation]", "only there"},
		{"other built-in costs", "compare", []string{"92253ffe", "0123abcd"}, 0, "4 []", "built-in (0123abcd)"},
		{"one more trial", "drill", []string{`"9 runs"`, `"10 runs"`, `"2":{`,
			`"10":{"outcomes":[{"trial":"loss of a node","target":"node-7","trials":1,"recovered":true}]},"2":{`}, statusFailed, "11 [all-replicas-lost]", "node-7"},
		{"other classes of nodes", "cluster", []string{`"7 runs"`, `"8 runs"`, `"3":{`, `"3":{"lost":["worker-1"]},"4":{`,
			`"4":{`, `"5":{`, `"5":{`, `"6":{`, `"6":{`, `"7":{`, `"7":{`, `"8":{`}, statusFailed, "9 [single-zone]", "1. all nodes for workloads are in the zone a"},
	} {
		t.Run(c.about, func(t *testing.T) {
			s := copyStoredFiles(t, thirdRelease.name)
			changeParts(t, s, c.name, c.changes...)
			if got := thirdRelease.merge(t, s, c.name, c.status, c.text); got != c.want {
				t.Errorf("runs and findings: got %s, want %s", got, c.want)
			}
		})
	}
}

func TestPartsOfAnotherBuildThatDoNotFitAreRefused(t *testing.T) {
	s := copyStoredFiles(t, thirdRelease.name)
	refused := func(name, text string) {
		t.Helper()
		s.expect(t, statusBadInput, fmt.Sprintf("merge parts/%s-1.part parts/%[1]s-2.part", name), text)
	}
	s.expect(t, 0, "run scenario.yaml --seeds 1-2 --shard 2/2 --part parts/run-2.part")
	refused("run", "was written by a different build")
	changeParts(t, s, "hunt", `"2":{`, `"6":{`)
	refused("hunt", "no part has seed 2")
	for _, name := range []string{"drill", "cluster"} {
		changeParts(t, s, name, `"workload":0`, `"workload":99`)
		refused(name, "other workloads or nodes")
	}
	s.replace(t, "scenario.yaml", "replicas: 2", "replicas: 3")
	refused("test", "different inputs")
	refused("compare", "different inputs")
}
