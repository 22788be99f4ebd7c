package runlog

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/sim/trace"
)

// rewrite is true under `make generate`.
var rewrite = os.Getenv("UPDATE_SCRIPTS") != ""

// run runs a scenario of testdata and returns its log and digest.
func run(t *testing.T, name string, listen bool) (*Recorder, string) {
	t.Helper()
	all, err := scenarios.Load("testdata/" + name + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	var r Recorder
	o := scenarios.Options{Seed: 1}
	if listen {
		o.Configure = r.Configure
	}
	e, err := scenarios.Start(all[0], o)
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	if err := r.Follow(context.Background(), e, scenarios.End()); err != nil {
		t.Fatal(err)
	}
	report, err := e.Finish(context.Background())
	if err != nil || !report.Held() {
		t.Fatalf("%s did not hold: %v", name, err)
	}
	return &r, report.Digest
}

// Listening changes nothing: a log that did could not explain a run that was made without it.
func TestListeningDoesNotChangeTheRun(t *testing.T) {
	r, with := run(t, "pod-life", true)
	if _, without := run(t, "pod-life", false); with != without {
		t.Errorf("digest %s with a log, %s without", with, without)
	}
	if r.log.Len() == 0 {
		t.Error("the log is empty")
	}
}

func TestGolden(t *testing.T) {
	steps := []string{"step *"}
	for _, x := range []struct {
		name      string
		selection Selection
		why       string // the golden file of WriteWhy
	}{
		{name: "pod-life", selection: Selection{Objects: []*Pattern{object(t, "pod/default/web")}}},
		{name: "pod-life", selection: Selection{Objects: []*Pattern{object(t, "pod/web")}}, why: "pod-life-why"},
		{name: "preemption", selection: Selection{Objects: []*Pattern{object(t, "pod/low")}}, why: "preempted-why"},
		{name: "preemption", selection: Selection{Objects: []*Pattern{object(t, "pod/late")}}, why: "pending-why"},
		{name: "election", selection: Selection{Components: append(steps, "etcd@*", "cp-*"), From: new(time.Duration)}},
	} {
		file := "testdata/" + x.name + ".txt"
		r, _ := run(t, x.name, true)
		var out bytes.Buffer
		var err error
		if x.why != "" {
			file = "testdata/" + x.why + ".txt"
			err = r.WriteWhy(&out, x.selection.Objects[0], &x.selection, 0)
		} else {
			err = r.WriteText(&out, &x.selection, 0)
		}
		if err != nil {
			t.Fatal(err)
		}
		compare(t, file, stable(out.String()))
	}
}

// compare compares a text with the part of a golden file after its header, which says in words what happens.
func compare(t *testing.T, file, got string) {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	header, want, _ := strings.Cut(string(data), "\n\n")
	if got == want {
		return
	}
	if !rewrite {
		t.Errorf("%s: got\n%s\nwant\n%s", file, got, want)
		return
	}
	if err := os.WriteFile(file, []byte(header+"\n\n"+got), 0o644); err != nil {
		t.Fatal(err)
	}
}

var (
	times   = regexp.MustCompile(`(?m)^ *\S+s  `)
	numbers = regexp.MustCompile(`( from cp-\d|, revision \d+|, term \d+| in term \d+| in [\d.]+m?s \([\d.]+m?s including waiting\))`)
	hosts   = regexp.MustCompile(`cp-\d`)
)

// stable leaves out what changes for reasons that have nothing to do with the story: times, revisions, terms, and which
// control-plane host does what. Hosts are called a, b and c as they appear.
func stable(text string) string {
	text = numbers.ReplaceAllString(times.ReplaceAllString(text, ""), "")
	names := map[string]string{}
	return hosts.ReplaceAllStringFunc(text, func(host string) string {
		if names[host] == "" {
			names[host] = fmt.Sprintf("host-%c", 'a'+len(names))
		}
		return names[host]
	})
}

func object(t *testing.T, text string) *Pattern {
	t.Helper()
	p, err := ParseObject(text)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestObjectPatterns(t *testing.T) {
	for _, x := range []struct {
		pattern string
		matches []string
		others  []string
		err     string
	}{
		{pattern: "pod/shop/web-*", matches: []string{"pod/shop/web-1"}, others: []string{"pod/shop/db-1", "pod/default/web-1", "replicaset/shop/web-1"}},
		{pattern: "po/web-?", matches: []string{"pod/shop/web-1", "pod/default/web-2"}, others: []string{"pod/shop/web-10"}},
		{pattern: "pods/*/*", matches: []string{"pod/shop/web"}, others: []string{"node/web"}},
		{pattern: "no/web-*", matches: []string{"node/web-1"}, others: []string{"pod/shop/web-1"}},
		{pattern: "deploy/shop/web", matches: []string{"deployment/shop/web"}},
		{pattern: "web-1", err: "names no object"},
		{pattern: "pod/", err: "not a pattern"},
		{pattern: "pod/shop/[", err: "not a pattern"},
		{pattern: "cat/shop/tom", err: "no kind cat"},
		{pattern: "node/shop/web-1", err: "no namespace"},
		{pattern: "pod/a/b/c", err: "names no object"},
	} {
		p, err := ParseObject(x.pattern)
		if x.err != "" {
			if err == nil || !strings.Contains(err.Error(), x.err) {
				t.Errorf("%s: error %v, want %q", x.pattern, err, x.err)
			}
			continue
		}
		if err != nil {
			t.Errorf("%s: %v", x.pattern, err)
			continue
		}
		for _, name := range x.matches {
			if !p.matches(name) {
				t.Errorf("%s does not match %s", x.pattern, name)
			}
		}
		for _, name := range x.others {
			if p.matches(name) {
				t.Errorf("%s matches %s", x.pattern, name)
			}
		}
	}
}

// The file for the viewer has a named track for each component, and one that shows how long the pod existed.
func TestPerfetto(t *testing.T) {
	r, _ := run(t, "pod-life", true)
	var out bytes.Buffer
	if err := r.WritePerfetto(&out, &Selection{}); err != nil {
		t.Fatal(err)
	}
	var file struct{ TraceEvents []trace.PerfettoEvent }
	if err := json.Unmarshal(out.Bytes(), &file); err != nil {
		t.Fatal(err)
	}
	tracks := map[any]bool{}
	life := 0.0
	for _, e := range file.TraceEvents {
		switch {
		case e.Name == "thread_name":
			tracks[e.Arguments["name"]] = true
		case e.Process == podTracks && e.Name == "pod/default/web":
			life = e.Duration
		}
	}
	for _, name := range []string{"kubelet@node-0", "kubectl@workstation", "pod/default/web"} {
		if !tracks[name] {
			t.Errorf("no track is called %s: %v", name, tracks)
		}
	}
	if second := 1e6; life < 5*second || life > 60*second {
		t.Errorf("the pod existed for %v microseconds", life)
	}
}
