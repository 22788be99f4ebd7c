//go:build long && linux

package services_test

import (
	"bytes"
	"flag"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

var bugName = flag.String("bug", "", "the `NAME` of the published bug to hunt for")

// The symptom of a bug is a regular expression for the client's last line.
var publishedBugs = map[string]struct{ scenario, faulty, fixed, symptom string }{
	"etcd-14370": {"etcd/hunt-single.yaml", "etcd-3.5.0", "etcd-3.5.5", "a member has lost a write"},
	"etcd-13766": {"etcd/hunt.yaml", "etcd-3.5.0", "etcd-3.5.5", "a member has lost a write|the members have diverged"},
	"etcd-14685": {"etcd/hunt-single.yaml", "etcd-3.5.5", "etcd-3.5.7", "a member has applied a write twice"},
	"etcd-15271": {"etcd/hunt.yaml", "etcd-3.5.7", "etcd-3.5.8", "a watch has gone back"},
	"etcd-15247": {"etcd/hunt.yaml", "etcd-3.5.12", "etcd-3.5.15", "a lease that was kept alive is revoked"},
	"etcd-17780": {"etcd/hunt-single.yaml", "etcd-3.5.12", "etcd-3.5.15", "the revision has decreased"},
	"etcd-20418": {"etcd/hunt.yaml", "etcd-3.6.8", "etcd-3.6.12", "a read is stale"},
	"nats-6888":  {"nats/hunt.yaml", "nats-2.10.22", "nats-2.10.23", "the stream does not exist"},
}

const (
	huntLimit    = 10 * time.Minute // of processor time
	controlSeeds = 20
)

func TestAHuntFindsAPublishedBug(t *testing.T) {
	if *bugName == "" {
		t.Skip("make hunt-services runs this")
	}
	bug, ok := publishedBugs[*bugName]
	if !ok {
		t.Fatalf("-bug must be one of %v", slices.Sorted(maps.Keys(publishedBugs)))
	}
	build(t, bug.faulty, filepath.Dir(bug.scenario)+"-client")
	control := find(t, withClient(bug.scenario, bug.faulty), bug.symptom)

	build(t, bug.fixed)
	control.server = bug.fixed
	held := 0
	for i := range controlSeeds {
		switch r := control.run(t, 1+i); {
		case r.Verdict == "held":
			held++
		case regexp.MustCompile(bug.symptom).MatchString(r.clientText()):
			t.Errorf("%s has the symptom too: %s", bug.fixed, r.clientText())
		default:
			t.Logf("%s fails in another way: %v", bug.fixed, r.Findings)
		}
	}
	t.Logf("%s holds with %d of %d seeds", bug.fixed, held, controlSeeds)
	if held < controlSeeds/2 {
		t.Error("a control that mostly fails shows nothing")
	}
}

func build(t *testing.T, names ...string) {
	t.Helper()
	command := exec.CommandContext(t.Context(), "./build", append([]string{*program, *programs}, names...)...)
	if output, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v: %v\n%s", command, err, output)
	}
}

// find hunts until a finding has the symptom, and returns its scenario. An old version has other bugs too.
func find(t *testing.T, s setup, symptom string) setup {
	t.Helper()
	folder := filepath.Join(*programs, "hunts", *bugName)
	if err := os.RemoveAll(folder); err != nil {
		t.Fatal(err)
	}
	arguments := []string{"hunt", s.scenario, s.serverFlag(), "--seeds=1-5000", "--out", folder, "--allow-files", *programs, "--jobs=1"}
	var output bytes.Buffer
	command := exec.CommandContext(t.Context(), *program, append(arguments, s.flags...)...)
	command.Stdout = &output
	command.Stderr = &output
	used, err := runWithin(command, huntLimit, func() bool { return fileWith(folder, symptom) != "" })
	t.Logf("%v: %v\n%s", command, err, &output)
	if s.scenario = fileWith(folder, symptom); s.scenario == "" || used > huntLimit {
		t.Fatalf("not found after %.0f s of processor time", used.Seconds())
	}
	t.Logf("found after %.0f s of processor time: %s", used.Seconds(), s.scenario)
	return s
}

// fileWith returns the file of a finding whose title has a symptom, or "".
func fileWith(folder, symptom string) string {
	files, _ := filepath.Glob(filepath.Join(folder, "*.yaml"))
	for _, file := range files {
		text, _ := os.ReadFile(file) // The hunt may just have renamed it.
		if title, _, _ := strings.Cut(string(text), "\n"); regexp.MustCompile(symptom).MatchString(title) {
			return file
		}
	}
	return ""
}
