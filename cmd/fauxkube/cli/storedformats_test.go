package cli

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
)

// storedRelease says what is in the folder of a release that has a file of each format.
type storedRelease struct {
	name, build string
	// huntRuns and comparedRuns are the numbers of records in hunt/tiny.journal and whole.json.runs.
	huntRuns, comparedRuns int
	// huntDigest is that of the first run of the hunt, and recordedDigest that of the run in controllers.recording.
	huntDigest, recordedDigest string
	// parts and outputs are those that are not in commonParts and commonOutputs. A part replaces a common one of the same name.
	parts   []storedPart
	outputs []storedOutput
	// further checks the files that earlier releases lack.
	further []storedCheck
}

type storedCheck struct {
	name  string
	check func(*testing.T, programFolder)
}

var thirdRelease = storedRelease{
	name: "f030d107", build: "commit f030d1078caa", huntRuns: 4, comparedRuns: 6, huntDigest: "5bc4ddb355ab8847",
	recordedDigest: "b228c95a253d2f8c",
	parts: []storedPart{
		{name: "run", want: "2 []", text: "digest: cbcda84bcf8be13b"},
		{name: "test", status: statusFailed, text: "1 of 2 scenarios failed",
			want: "2 [expectation-violated not-ready not-ready not-ready not-ready]"},
		{name: "cluster", status: statusFailed, want: "8 [single-zone]", text: "takes 2m32s"},
		{name: "change", status: statusFailed, want: "9 [all-replicas-lost]",
			text: "seen in: loss of a node (worker-1), upgrade of a pool"},
		{name: "hunt", status: statusFailed, want: "4 [expectation-violated]", text: "1 of 4 runs, seed 2"},
		{name: "application", want: "11 []", text: "not tried: variations"},
	},
	further: []storedCheck{{name: "parts without a commit", check: checkStoredPartsWithoutCommit}},
}

var fourthRelease = storedRelease{
	name: "18a5da09", build: "commit 18a5da091199", huntRuns: 1, comparedRuns: 2, huntDigest: "017a8235ec7b817f",
	recordedDigest: "b228c95a253d2f8c",
	parts: []storedPart{
		{name: "run", want: "2 []", text: "digest: cbcda84bcf8be13b"},
		{name: "test", status: statusFailed, text: "1 of 2 scenarios failed",
			want: "2 [expectation-violated not-ready not-ready not-ready]"},
		{name: "cluster", status: statusFailed, want: "8 [single-zone]", text: "takes 4m4s"},
		{name: "change", status: statusFailed, want: "9 [all-replicas-lost]", text: "down for 5m54s (worker-1)"},
		{name: "hunt", status: statusFailed, want: "4 [expectation-violated]", text: "2 of 4 runs, seed 1 4"},
		{name: "application", want: "11 []", text: "no check failed in 11 runs"},
		{name: "storage", want: "2 []", text: "digest: 546083ad6521603a"},
		{name: "jobs", want: "4 []", text: "digest: 988d1bbee70e4a80"},
		{name: "fixes", status: statusFailed, want: "10 [all-replicas-lost]", text: "the update strategy of deployment/web"},
		{name: "operated", want: "9 []", text: "its operator promotes a replica"},
	},
	outputs: []storedOutput{
		{file: "hunt.json", line: "hunt fragile.yaml --seeds 6 --stories 0 --out again --json", status: statusFailed,
			further: "hunt untraced.yaml --seeds 1 --out untraced --json"},
		{file: "explained.json", line: "run scenario.yaml --explain web-* --json"},
	},
	further: []storedCheck{
		{name: "written scenarios", check: checkStoredScenarios},
		{name: "explanation", check: checkStoredExplanation},
		{name: "summary of a snapshot", check: checkStoredSnapshotSummary},
		{name: "calibration", check: checkStoredCalibration},
		{name: "patches", check: checkStoredPatches},
		{name: "operators", check: checkStoredOperators},
		{name: "journal and CSV of a drill", check: checkStoredDrillJournal},
		{name: "columns", check: checkStoredColumns},
		{name: "journal of a table", check: checkStoredTableJournal},
		{name: "protocol", check: checkStoredProtocol},
		{name: "protocol in a whole cluster", check: checkStoredProtocolInACluster},
	},
}

func TestStoredFilesOfAllFormats(t *testing.T) {
	for _, r := range []storedRelease{thirdRelease, fourthRelease} {
		t.Run(r.name, func(t *testing.T) {
			s := copyStoredFiles(t, r.name)
			common := []storedCheck{
				{name: "inputs", check: checkStoredInputs},
				{name: "outputs", check: r.checkOutputs},
				{name: "journals", check: r.checkJournals},
				{name: "parts", check: r.checkParts},
				{name: "controllers", check: r.checkControllers},
			}
			for _, c := range slices.Concat(common, r.further) {
				t.Run(c.name, func(t *testing.T) { c.check(t, s) })
			}
		})
	}
}

// checkStoredInputs gives files that a release wrote to the commands that read them.
func checkStoredInputs(t *testing.T, s programFolder) {
	s.expect(t, 0, "run init.yaml --seed 1", "held")
	// The finding depends on draws, which differ between versions.
	s.expect(t, statusFailed, "run found.yaml --kubernetes-version 1.36", "all nodes stay ready")
	s.expect(t, 0, "run scenario.yaml --cost-table costs.yaml -v", "the cost table is prod")
	s.expect(t, 0, "get deployment web --cluster cluster.json", "web 2/2")
	s.expect(t, 0, "get nodes --cluster nodes.yaml", "worker-0")
	s.expect(t, 0, "replay session.jsonl --scenario -", "3 requests repeated", "replayed by time", "greeting")
	for name, trials := range map[string]int{"drill.json": 9, "drill-cluster.json": 7} {
		r, err := drill.Parse(read(t, s.path(name)))
		if err != nil || r.Trials != trials || r.Failed() || len(r.Workloads) != 1 || r.Workloads[0].Outcomes[0].Lowest != 1 {
			t.Errorf("%s: %+v, %v", name, r, err)
		}
	}
}

// The controller of the recording was compiled in, so the recording can only be listed.
func (r storedRelease) checkControllers(t *testing.T, s programFolder) {
	s.expect(t, statusBadInput, "run sorted.yaml --replay controllers.recording", "it was made with a compiled-in controller",
		"`fauxkube build`", "`make controllers`", "record again with `--program IMAGE=FILE --record FILE`")
	s.expect(t, statusBadInput, "replay controllers.recording", "record again", "--list prints it")
	s.expect(t, 0, "replay controllers.recording --list --bodies", "fauxkube run sorted.yaml --seed 1", r.build, r.recordedDigest,
		`process 1 starts process 1 sends request 1: POST /api/v1/namespaces/default/configmaps {"metadata":{"name":"list"},"data":{"names":"0,1,10,`)
	s.write(t, "cut", read(t, s.path("controllers.recording"))[:400])
	s.expect(t, statusBadInput, "replay cut --list", "cut off or damaged")
}

func (r storedRelease) checkJournals(t *testing.T, s programFolder) {
	type trial struct {
		Key    string
		Result trials.Result
	}
	hunted := storedRecords[trial](t, s.path("hunt/tiny.journal"), batch.JournalVersion)
	if len(hunted) != r.huntRuns || hunted[0].Result.Digest != r.huntDigest {
		t.Errorf("the journal of a hunt has %+v", hunted)
	}
	shard := storedRecords[trial](t, s.path("shard.part.runs"), batch.JournalVersion)
	if len(shard) != 2 || shard[1].Key != "3" || shard[0].Result.Digest != r.huntDigest {
		t.Errorf("the journal of a shard has %+v", shard)
	}
	compared := storedRecords[batch.Entry[comparison.Run]](t, s.path("whole.json.runs"), batch.JournalVersion)
	if len(compared) != r.comparedRuns || compared[1].Result.Scheduler != "most-allocated" {
		t.Errorf("the journal of a comparison has %+v", compared)
	}
	tested := storedRecords[batch.Entry[reports.Report]](t, s.path("test.journal"), batch.JournalVersion)
	if len(tested) == 0 || tested[0].Result.Digest != "bcbec8850798a235" {
		t.Errorf("the journal of a test has %+v", tested)
	}
	s.expect(t, 0, "test scenario.yaml --journal test.journal", "not resumed", r.build, "test.journal.1")
}

// storedOutput is a file of JSON, and the command that writes it to the file that is appended to its line.
type storedOutput struct {
	file, line string
	status     int
	// further is a second command. A drill now has some keys only for other inputs: advice needs harm, and lasting losses and new
	// nodes need flags.
	further string
}

// untraced has the kinds of causes that the stored findings had before their origins were known: untraced, and state.
const untraced = `{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: untraced}, spec: {
  cluster: {images: {web: {runFor: 1s, exitCode: 1}}}, steps: [{kubectl: create deployment web --image=web}],
  expect: [{name: e, finally: "get('Deployment', 'default/web').metadata.name == 'a'"}]}}`

// stuck is a scenario whose convergence is only a lower bound on one node.
const stuck = `{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: stuck}, spec: {
  acceptUnready: [deployment/default/web], steps: [{kubectl: [cordon node-0, create deployment web --image=web]}]}}`

var commonOutputs = []storedOutput{
	{file: "report.json", line: "run scenario.yaml --csv new.csv --junit new.xml --json"},
	{file: "findings.json", line: "run found.yaml --kubernetes-version 1.36 --findings", status: statusFailed,
		further: "run untraced.yaml --findings"},
	{file: "part1.json", line: "compare scenario.yaml --scheduler default,most-allocated --seeds 2 --shard 1/2 --json"},
	{file: "drill.json", line: "merge parts/drill-1.part parts/drill-2.part --json",
		further: "drill -f app.yaml -f service.yaml --nodes 2 --external-control-plane --json"},
	{file: "drill-cluster.json", line: "drill --cluster cluster.json --accept accepted.yaml --json", // It fails without --accept.
		further: "drill --cluster cluster.json --accept accepted.yaml --no-repair --surge 1 --json"},
	{file: "fit-replicas.json", line: "fit --cluster cluster.json deployment/default/web --json"},
	{file: "fit-nodes.json", line: "fit --cluster cluster.json --tries 1 --json"},
	{file: "tuning.json", line: "tune --cluster cluster.json --budget 88 --json", status: statusFailed},
	{file: "sweep.json", line: "run scenario.yaml --vary nodes=1,2 --seed 1 --json",
		further: "run stuck.yaml --vary nodes=1,2 --seed 1 --json"},
	{file: "trend.json", line: "report trend history --order name --json"},
}

// check repeats the command. Each stored key must still be there, with the same type.
func (o storedOutput) check(t *testing.T, s programFolder) {
	t.Helper()
	missing := jsonKeys(t, read(t, s.path(o.file)))
	for _, line := range []string{o.line, o.further} {
		if line != "" && len(missing) > 0 {
			s.expect(t, o.status, line+" new-"+o.file)
			now := jsonKeys(t, read(t, s.path("new-"+o.file)))
			maps.DeleteFunc(missing, func(key string, _ bool) bool { return now[key] })
		}
	}
	for _, key := range slices.Sorted(maps.Keys(missing)) {
		t.Errorf("%s no longer has %s", o.file, key)
	}
}

func (r storedRelease) checkOutputs(t *testing.T, s programFolder) {
	if err := os.Mkdir(s.path("history"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"history/1.json", "history/2.json"} {
		s.write(t, name, read(t, s.path("report.json")))
	}
	s.write(t, "service.yaml", []byte("apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {selector: {app: web}, ports: [{port: 80}]}\n"))
	s.write(t, "untraced.yaml", []byte(untraced))
	s.write(t, "stuck.yaml", []byte(stuck))
	for _, o := range slices.Concat(commonOutputs, r.outputs) {
		t.Run(o.file, func(t *testing.T) { o.check(t, s) })
	}
	checkStoredCSVAndJUnit(t, s)
}

// checkStoredCSVAndJUnit compares new.csv and new.xml with the stored outputs of a run.
func checkStoredCSVAndJUnit(t *testing.T, s programFolder) {
	wantStoredRows(t, s, "report.csv", "new.csv", 1)
	for _, name := range regexp.MustCompile(`<\w+| \w+="`).FindAll(read(t, s.path("report.xml")), -1) {
		if !bytes.Contains(read(t, s.path("new.xml")), name) {
			t.Errorf("the JUnit XML no longer has %s", name)
		}
	}
}

// wantStoredRows checks that a new CSV file begins with so many rows of a stored one, including the header. It may have further columns.
func wantStoredRows(t *testing.T, s programFolder, stored, written string, count int) {
	t.Helper()
	now := strings.Split(string(read(t, s.path(written))), "\n")
	for i, row := range strings.Split(string(read(t, s.path(stored))), "\n")[:count] {
		if i >= len(now) || !strings.HasPrefix(now[i]+",", row+",") {
			t.Fatalf("line %d of %s is no longer %s:\n%s", i+1, stored, row, strings.Join(now[:min(count, len(now))], "\n"))
		}
	}
}

// jsonKeys returns the version of a document, and the path and type of each value. The items of a list share a path. What is measured on
// the host is left out, because it depends on the platform.
func jsonKeys(t *testing.T, data []byte) map[string]bool {
	t.Helper()
	var document map[string]any
	if err := json.Unmarshal(data, &document); err != nil {
		t.Fatal(err)
	}
	version, _ := document["version"].(string)
	keys := map[string]bool{"the version " + version: true}
	var walk func(path string, value any)
	walk = func(path string, value any) {
		if keys[path] = true; value != nil {
			keys[path+" as a "+reflect.TypeOf(value).Kind().String()] = true
		}
		switch v := value.(type) {
		case map[string]any:
			for key, child := range v {
				if key == "host" {
					child = nil
				}
				walk(path+"."+key, child)
			}
		case []any:
			for _, child := range v {
				walk(path+"[]", child)
			}
		}
	}
	walk("", document)
	return keys
}
