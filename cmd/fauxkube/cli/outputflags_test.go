package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/calibrate"
	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/stubs"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/compare/fit"
	"github.com/fauxkube/fauxkube/scenarios/compare/tune"
	"github.com/fauxkube/fauxkube/scenarios/hunt/shrink"
)

// inputPathFlags take a path that is only read. "COMMAND:NAME" is for a name that is an output elsewhere.
const inputPathFlags = `accept allow-files baseline chart cluster columns cost-table file from instance-types kustomize operators
	pod-template pods policy program replay report restore scheduler-manifests sort-by source stages testoverrides user-data values
	control-plane fit:trace import:history
	compare:trace clock:kubeconfig import:kubeconfig compare:kubeconfig drill:kubeconfig hunt:kubeconfig run:kubeconfig test:kubeconfig`

var pathPlaceholder = regexp.MustCompile(`FILE|FOLDER|PATH|MANIFEST|DIR`)

func TestEveryFlagWithAPathIsAnInputOrAnOutput(t *testing.T) {
	reads := strings.Fields(inputPathFlags)
	for _, c := range visibleCommands(commandAt(t, "")) {
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			placeholder, _ := pflag.UnquoteUsage(f)
			isInput := slices.Contains(reads, f.Name) || slices.Contains(reads, c.Name()+":"+f.Name)
			isOutput := slices.ContainsFunc(outputFlagsOf(c), func(o outputFlag) bool { return o.name == f.Name })
			isPath := pathPlaceholder.MatchString(placeholder)
			if isOutput && !isPath {
				t.Errorf("%s --%s takes no path, but counts as an output", c.CommandPath(), f.Name)
			}
			if isPath && isInput == isOutput {
				t.Errorf("%s --%s: add it either to writes in commandTable, or to inputPathFlags", c.CommandPath(), f.Name)
			}
		})
	}
}

// forEachFileOutput calls try with each flag that names a file to write, and with the words of a command that gives it the path.
func forEachFileOutput(t *testing.T, path string, try func(f outputFlag, words []string)) {
	root := commandAt(t, "")
	for _, row := range commandTable() {
		c, _, err := root.Find(strings.Fields(row.path))
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range row.writes {
			if c.Flag(f.name) == nil {
				t.Errorf("%s has no flag --%s", row.path, f.name)
			}
		}
		for _, f := range outputFlagsOf(c) {
			if f.owns == nil {
				try(f, append(strings.Fields(row.path), "--"+f.name, path))
			}
		}
	}
}

func putText(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func textAt(path string) string {
	data, _ := os.ReadFile(path)
	return string(data)
}

// silentApp returns an app that prints nothing.
func silentApp(t *testing.T) *app {
	out, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = out.Close() })
	return newApp(nil, out, out)
}

func TestNoOutputReplacesAnInput(t *testing.T) {
	const manifest = `{"apiVersion": "v1", "kind": "ConfigMap"}`
	path := filepath.Join(t.TempDir(), "file")
	forEachFileOutput(t, path, func(_ outputFlag, words []string) {
		for text, more := range map[string][]string{manifest: nil, "only read": {path}} {
			putText(t, path, text)
			a := silentApp(t)
			status := a.main(slices.Concat(words, more))
			if status != statusBadInput || a.outputs.Refusal() == nil || textAt(path) != text {
				t.Errorf("%v %v: status %d, refusal %v, and the file has %.40q", words, more, status, a.outputs.Refusal(), textAt(path))
			}
		}
	})
}

func TestOnlyJSONReplacesAReport(t *testing.T) {
	const report = `{"version": "fauxkube.dev/report/v1alpha1"}`
	path := filepath.Join(t.TempDir(), "baseline")
	root := commandAt(t, "")
	forEachFileOutput(t, path, func(f outputFlag, words []string) {
		putText(t, path, report)
		a := silentApp(t)
		a.claimOutputs(root, words)
		if refusal := a.outputs.Refusal(); (refusal == nil) != (f.name == "json") {
			t.Errorf("%v: the refusal is %v", words, refusal)
		}
	})
}

// A command whose first line has no mark would refuse to replace its own output.
func TestFirstLinesHaveMarks(t *testing.T) {
	for line, want := range map[string]outfile.Kind{
		calibrate.FirstLine: outfile.CostTable, tune.FirstLine: outfile.Tuned,
		fit.ClusterHeading: outfile.Nodes, shrink.FoundBy: outfile.Found, stubs.Header: outfile.Stubs,
	} {
		if !want.Begins([]byte(line)) {
			t.Errorf("%q is not taken for %v", line, want)
		}
	}
}

// olderOfKind has the beginning of a file of each output.
var olderOfKind = map[outfile.Kind]string{
	outfile.JSON: `{"version": "fauxkube.dev/report/v1alpha1"}`, outfile.Findings: `{"version": "fauxkube.dev/findings/v1"}`,
	outfile.JUnit: "<testsuites/>", outfile.Markdown: "## held: an earlier command\n", outfile.CSV: "section,row,column,value\n",
	outfile.Page:  "<!doctype html>\n<a>\n<b>\n<c>\n<d>\n<title>\n<style>\n:root { color-scheme: light dark; --ink:",
	outfile.SARIF: `{"$schema": "a/sarif-schema-2.1.0.json"}`, outfile.Part: `{"version":"fauxkube.dev/part/v1"}`,
	outfile.Journal: `{"version":"fauxkube.dev/journal/v1"}`, outfile.PodRows: "scenario,candidate,seed,namespace,pod,",
	outfile.JobRows: "scenario,candidate,seed,index,job,", outfile.Metrics: "# EOF\n", outfile.Trace: "FKTRACE",
	outfile.Timeline: `{"displayTimeUnit":`, outfile.Profile: "\n\x04\x08\x01\x10\x02", outfile.WorkProfile: `{"kernelEvents":1}`,
	outfile.Import: `{"apiVersion":"fauxkube.dev/v1alpha1","kind":"ClusterDump"}`, outfile.Snapshot: "fauxkube-etcd-1",
	outfile.Recording: "fauxkube recording of controllers", outfile.Session: `{"recording":"fauxkube session v1"}`,
	outfile.Exported: "# Exported from a recorded session.", outfile.Kubeconfig: "# Written by fauxkube serve, which",
	outfile.CostTable: calibrate.FirstLine, outfile.Nodes: fit.ClusterHeading, outfile.Tuned: tune.FirstLine,
	outfile.Stubs: stubs.Header, outfile.Program: "\x7fELF", outfile.New: "any text",
}

func TestNoOlderOutputOutlastsAnInterrupt(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	root := commandAt(t, "")
	forEachFileOutput(t, path, func(f outputFlag, words []string) {
		older := olderOfKind[f.writes]
		if older == "" {
			t.Fatalf("%v: olderOfKind has no such file", words)
		}
		putText(t, path, older)
		a := silentApp(t)
		err := a.endOutputs(a.claimOutputs(root, words), errInterrupted, true)
		mayStay := f.name == "journal" || f.name == "kubeconfig" || f.name == "stubs" || words[0] == "init" && f.name == "output"
		if stays := textAt(path) == older; stays != mayStay || status(err) != statusInterrupted {
			t.Errorf("%v: %v, and the older file stays: %v", words, err, stays)
		}
	})
}
