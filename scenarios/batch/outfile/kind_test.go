package outfile

import (
	"bytes"
	"compress/gzip"
	"encoding/xml"
	"errors"
	"os"
	"path/filepath"
	"runtime/pprof"
	"slices"
	"strings"
	"testing"
)

func packed(text string) string {
	var data bytes.Buffer
	w := gzip.NewWriter(&data)
	_, _ = w.Write([]byte(text))
	_ = w.Close()
	return data.String()
}

func utf16Of(ascii string) string {
	return "\xff\xfe" + strings.Join(strings.Split(ascii, ""), "\x00") + "\x00"
}

const (
	configMap = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n"
	jobs      = "name,submit,duration,gpus\na,0,60,1\n"
)

func kinds() []Kind {
	return []Kind{
		JSON, Findings, JUnit, Markdown, Page, CSV, SARIF, Part, Report, Journal, PodRows, JobRows, Metrics, Trace, Timeline, Profile,
		WorkProfile, Import, Snapshot, Recording, Session, Exported, Found, CostTable, Nodes, Tuned, Kubeconfig, Program, Stubs, New,
		Like([]byte(`[{"timestamp":1}]`)), Like([]byte(xml.Header + "<results/>")),
	}
}

// replaces reports whether an output of a kind may take the place of a file.
func replaces(t *testing.T, k Kind, content string) bool {
	path := filepath.Join(t.TempDir(), "file")
	must(t, os.WriteFile(path, []byte(content), 0o600))
	return new(Set).Claim(Output{Flag: "--output", Path: path, Writes: k}) == nil
}

func TestNoOutputReplacesAUsersFile(t *testing.T) {
	for _, text := range []string{
		"old\n", `{"old": true}`, `{"table": "users"}`, `{"version": "1.2"}`, "[1, 2]", "\x00\x01", "# Notes\n\n## held: a\n",
		"<!doctype html>\n<html>\n<head>\n<meta>\n<meta>\n<title>mine</title>\n", xml.Header + "<project/>",
		configMap, `{"apiVersion": "v1", "kind": "Pod"}`, strings.Repeat("\n", headBytes) + configMap, "replicas: 2\n", jobs,
		"apiVersion: fauxkube.dev/v1alpha1\nkind: Scenario\n", "apiVersion: v1\nclusters: []\nkind: Config\n",
		"# TYPE up gauge\nup 1\n", "PK\x03\x04", "#!/bin/sh\n", "-----BEGIN CERTIFICATE-----\n",
	} {
		for _, k := range kinds() {
			for _, encoded := range []string{text, utf16Of(text), packed(text)} {
				if replaces(t, k, encoded) {
					t.Errorf("the kind %q replaces %.80q", k.name, encoded)
				}
			}
		}
	}
}

func TestEveryOutputReplacesAnEmptyFile(t *testing.T) {
	for _, k := range kinds() {
		if !replaces(t, k, "") {
			t.Errorf("the kind %q does not", k.name)
		}
	}
}

func TestAnOutputIsKnownInEveryEncoding(t *testing.T) {
	const text = "section,row,column,value\nresult,a,verdict,held\n"
	crlf := strings.ReplaceAll(text, "\n", "\r\n")
	for _, encoded := range []string{text, "\uFEFF" + text, crlf, utf16Of(crlf), packed(text)} {
		if !replaces(t, CSV, encoded) {
			t.Errorf("%q is not replaced", encoded)
		}
	}
}

func TestOutputsWithoutAMarkAreReplaced(t *testing.T) {
	var cpu, heap strings.Builder
	must(t, errors.Join(pprof.StartCPUProfile(&cpu), pprof.WriteHeapProfile(&heap)))
	pprof.StopCPUProfile()
	if !replaces(t, Profile, cpu.String()) || !replaces(t, Profile, heap.String()) {
		t.Error("a profile is not")
	}
	if !replaces(t, Like([]byte(`[{"timestamp":2}]`)), `[{"timestamp":1}]`) {
		t.Error("another tool's result is not")
	}
}

func TestFilesOfAReleaseAreReplacedByTheirOwnKindOnly(t *testing.T) {
	for pattern, want := range map[string][]Kind{
		"*/accepted.yaml": nil, "*/init.yaml": nil, "*/table.csv": nil, "*/cluster.json*": {Import}, "*/controllers.recording": {Recording},
		"*/costs.yaml": {CostTable}, "*/found.yaml": {Found}, "*/nodes.yaml": {Nodes}, "*/parts/run-1.part": {Part},
		"*/report.json*": {JSON, Report}, "*/part1.json*": {JSON, Report}, "[1cdef]*/drill.json*": {JSON, Report}, "8*/drill.json": {JSON},
		"*/calibration.json": {JSON}, "*/fit-*.json": {JSON}, "*/sweep.json*": {JSON}, "*/trend.json*": {JSON}, "*/tuning.json*": {JSON},
		"*/findings.json*": {JSON, Findings}, "*/report.csv*": {CSV}, "*/drill.csv": {CSV}, "*/jobs.csv": {JobRows},
		"*/report.xml": {JUnit}, "*/*/drill.sarif": {SARIF}, "*/run.trace*": {Trace}, "*/session.jsonl": {Session},
		"*/*.runs*": {Journal}, "*/hunt/*.journal": {Journal}, "*/store.db*": {Snapshot},
		"*/pods.csv": {PodRows}, "*/compared.csv*": {CSV}, "*/baseline.json*": {JSON, Report}, "*/watched.json*": {Import},
	} {
		paths, _ := filepath.Glob("../../../cmd/fauxkube/cli/testdata/stored/" + pattern)
		if len(paths) == 0 {
			t.Errorf("no file matches %s", pattern)
		}
		for _, path := range paths {
			if got := slices.DeleteFunc(kinds(), func(k Kind) bool { return !k.IsAt(path) }); !slices.Equal(got, want) {
				t.Errorf("%s is taken for %v, want %v", path, got, want)
			}
		}
	}
}

func TestAScenarioWithAStubIsNoFileOfStubs(t *testing.T) {
	const stub = "kind: Secret\nmetadata:\n  name: key\n  annotations:\n    fauxkube.dev/stub: \"true\"\n"
	const scenario = "kind: Scenario\nmetadata: {name: s}\nspec:\n  steps:\n  - kubectl: apply -f -\n    manifest: |\n      "
	for text, want := range map[string]bool{
		stub: true,
		"# mine\n---\n{kind: Secret, metadata: {annotations: {fauxkube.dev/stub: 'true'}}}": true,
		scenario + strings.ReplaceAll(stub, "\n", "\n      "):                               false,
	} {
		if got := Stubs.Begins([]byte(text)); got != want {
			t.Errorf("%q counts as a file of stubs: %t", text, got)
		}
	}
}
