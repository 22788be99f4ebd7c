package outfile

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"regexp"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Kind is what an output writes. A file that is not empty is replaced only if it begins as the files of that kind do.
type Kind struct {
	// name follows "is not" in a refusal.
	name string
	// start is a regular expression for the beginning, also in the files of earlier releases. If it is empty, nothing matches.
	start string
	// isVerdict is true if an older file could pass for the verdict of this command.
	isVerdict bool
}

// The results of commands. --json is indented, which tells it from parts and journals. scheduler_perf, calibrate, a command without runs
// and the drill of 8ec1a8b write no version. The pages before 18a5da09 have no policy, and are known by their style.
var (
	JSON = verdict("a result of --json", indentedJSON+`|\{\s*"version":\s*"v1",\s*"dataItems"|`+
		`\{\n  "table": \{\n    "name"|(\[\]|null)\n\z|\{\n  "nodes": \d+,\n  "trials"`)
	Findings = verdict("a result of --findings", ownJSON+`findings/`)
	JUnit    = verdict("a JUnit report", `(<\?xml[^>]*>)?\s*<testsuite`)
	Markdown = verdict("a result of --markdown", `## (held|failed|not decided|done|Fauxkube):`)
	Page     = verdict("a page of Fauxkube", `<!doctype html>\n(<.*\n){4}(<meta http-equiv="Content-Security-Policy" `+
		`content="default-src 'none'; style-src 'unsafe-inline'|<title>.*\n<style>\n:root \{ color-scheme: light dark; --ink:)`)
	CSV   = verdict("a result of --csv", `scenario,seed,table,name,|scenario,candidate,seed,metric,|section,row,column,value\n`)
	SARIF = verdict("a SARIF log", `\{\s*"\$schema":\s*"[^"]*/sarif-schema-2\.1\.0\.json"`)
	Part  = verdict("the part of a shard", ownJSON+`part/`)
	// Report is a result of --json that other commands read.
	Report = verdict("a report", indentedJSON+`(report|comparison|drill)/`)
)

// The other outputs.
var (
	Journal = kind("a journal of finished runs",
		ownJSON+`(hunt-)?journal/|\{"version":"fauxkube\.dev/comparison/|# journal of fauxkube `)
	PodRows     = kind("a result of --pods-csv", `scenario,candidate,seed,namespace,pod,`)
	JobRows     = kind("a result of --jobs-csv", `scenario,candidate,seed,index,job,`)
	Metrics     = kind("a result of --openmetrics", `# TYPE .*\n\S+\{cluster="|# EOF\n`)
	Trace       = kind("a trace of the simulator", `FKTRACE`)
	Timeline    = kind("a converted trace or log", `# .*\n# seed \d+, mode |\{"displayTimeUnit":`)
	Profile     = kind("a profile", `(?s).{0,16}\n\x04\x08.\x10`) // its first sample type
	WorkProfile = kind("a result of --workprofile", `\{"kernelEvents":`)
	Import      = kind("an imported cluster", `\{\s*"apiVersion":\s*"fauxkube\.dev/\w+",\s*"kind":\s*"ClusterDump"`)
	Snapshot    = kind("a snapshot of Fauxkube's etcd", `fauxkube-etcd-`)
	Recording   = kind("a recording of controllers", `fauxkube recording of controllers`)
	Session     = kind("a recorded session", `\{"recording":"fauxkube session`)
	Exported    = kind("the scenario of a session", `# Exported from a recorded session\.`)
	Found       = kind("a scenario that a hunt has found", `# Found by fauxkube hunt: `)
	CostTable   = kind("a cost table of calibrate", `# Written by fauxkube calibrate\.`)
	Nodes       = kind("a result of fit", `# The nodes that fauxkube fit has found\.`)
	Tuned       = kind("a result of tune", `# Written by fauxkube tune\.`)
	Kubeconfig  = kind("a kubeconfig of serve", `# Written by fauxkube serve,`)
	Program     = kind("a program", `\x7fELF`)
	// Stubs are only added to, so a user's own file of stubs counts too. The annotation must be in a document's own metadata, or in a
	// document in braces, and not in a manifest within a scenario.
	Stubs = kind("a file of stubs", `# Stubs for what the manifests need from outside\.|`+
		`(?s:.*)(?m:^)(metadata:|\{).*(\n([ \t].*)?)*fauxkube\.dev/stub["']?\s*:\s*["']?true`)
	// New replaces only an empty file.
	New = kind("empty", ``)
	// Any is for a file that holds nothing of the user's, or whose writer looks at it itself.
	Any = kind("a file", `(?s:.)`)
)

// These begin a JSON document of Fauxkube, or a list of them, up to the name of its format.
const (
	ownJSON      = `[\s\[]*\{\s*"version":\s*"fauxkube\.dev/`
	indentedJSON = `[\s\[]*\{\s*"version": "fauxkube\.dev/`
)

func kind(name, start string) Kind    { return Kind{name: name, start: start} }
func verdict(name, start string) Kind { return Kind{name: name, start: start, isVerdict: true} }

// Like returns the kind of a file in another tool's format. It begins as data does, up to the first key of JSON or the first tag of XML.
func Like(data []byte) Kind {
	return kind("an earlier result of this tool", regexp.QuoteMeta(string(firstKey.Find(data))))
}

var firstKey = regexp.MustCompile(`\A(<\?xml[^>]*>\s*<\w+|[^:]*:?)`)

// Begins reports whether a text begins as the files of this kind do.
func (k Kind) Begins(text []byte) bool {
	return k.start != "" && regexp.MustCompile(`\A(?:`+k.start+`)`).Match(text)
}

// headBytes is how much of a file is looked at.
const headBytes = 64 << 10

// IsAt reports whether there is a plain file of this kind at a path. gzip may have packed it.
func (k Kind) IsAt(path string) bool {
	if !placeOf(path).hasContent() {
		return false
	}
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer func() { _ = file.Close() }()
	head, _ := io.ReadAll(io.LimitReader(file, headBytes)) // What could be read is judged.
	if packed, err := gzip.NewReader(bytes.NewReader(head)); err == nil {
		head, _ = io.ReadAll(io.LimitReader(packed, headBytes)) // The head of a large file is cut off.
	}
	return k.Begins(format.Text(head))
}
