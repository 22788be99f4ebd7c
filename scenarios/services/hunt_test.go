//go:build long && linux

package services_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

var bugName = flag.String("bug", "", "the `NAME` of the published bug to hunt for")

// The symptom of a bug is in the client's last line.
var publishedBugs = map[string]struct{ scenario, faulty, fixed, symptom string }{
	"etcd-14370": {"etcd/hunt-single.yaml", "etcd-3.5.0", "etcd-3.5.5", "a member has lost a write"},
	"etcd-13766": {"etcd/hunt.yaml", "etcd-3.5.0", "etcd-3.5.5", "a member has lost a write"},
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
	h := hunt{setup: withClient(bug.scenario, bug.faulty), folder: filepath.Join(*programs, "hunts", *bugName)}
	if err := os.RemoveAll(h.folder); err != nil {
		t.Fatal(err)
	}
	control := h.find(t, bug.symptom)
	t.Logf("found at seed %d, after %.0f s of processor time: %s", h.seed, h.used.Seconds(), control.scenario)

	build(t, bug.fixed)
	control.server = bug.fixed
	held := 0
	for i := range controlSeeds {
		switch r := control.run(t, h.seed+i); {
		case r.Verdict == "held":
			held++
		case strings.Contains(r.clientText(), bug.symptom):
			t.Errorf("%s has the symptom too: %s", bug.fixed, r.clientText())
		default:
			t.Logf("%s fails in another way: %v", bug.fixed, r.Findings)
		}
	}
	t.Logf("%s holds with %d of %d seeds", bug.fixed, held, controlSeeds)
	if held == 0 {
		t.Error("a control that never holds shows nothing")
	}
}

func build(t *testing.T, names ...string) {
	t.Helper()
	command := exec.CommandContext(t.Context(), "./build", append([]string{*program, *programs}, names...)...)
	if output, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v: %v\n%s", command, err, output)
	}
}

type hunt struct {
	setup
	folder string
	seed   int           // of the last finding
	used   time.Duration // processor time
}

// find returns the first finding that has the symptom. An old version has other bugs too, so the hunt goes on after those.
func (h *hunt) find(t *testing.T, symptom string) setup {
	t.Helper()
	for {
		h.advance(t)
		files, err := filepath.Glob(filepath.Join(h.folder, filepath.Dir(h.scenario)+"-*.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			// With this name, the file stays when the hunt goes on.
			found := setup{filepath.Join(h.folder, fmt.Sprint("seed-", h.seed, "-", filepath.Base(file))), h.server, h.flags}
			if err := os.Rename(file, found.scenario); err != nil {
				t.Fatal(err)
			}
			text := found.run(t, h.seed).clientText()
			if lastLine := text[strings.LastIndex(text, "\n")+1:]; strings.Contains(lastLine, symptom) {
				return found
			}
		}
	}
}

// advance hunts until the next finding, and does not shrink it.
func (h *hunt) advance(t *testing.T) {
	t.Helper()
	arguments := []string{
		"hunt", h.scenario, h.serverFlag(), fmt.Sprintf("--seeds=%d-5000", h.seed+1), "--out", h.folder, "--allow-files", *programs,
		"--jobs=1", "--fail-fast", "--stories=0", "--no-experiments", "--json=-",
	}
	var output, messages bytes.Buffer
	command := exec.CommandContext(t.Context(), *program, append(arguments, h.flags...)...)
	command.Stdout = &output
	command.Stderr = &messages
	used, err := runWithin(command, huntLimit-h.used)
	h.used += used
	if h.used > huntLimit {
		t.Fatalf("not found within %v of processor time\n%s", huntLimit, &messages)
	}
	var result struct {
		Subjects []struct {
			Findings []struct {
				Message string
				Seeds   []int
			}
		}
	}
	if command.ProcessState.ExitCode() != 1 || json.Unmarshal(output.Bytes(), &result) != nil || len(result.Subjects) != 1 {
		t.Fatalf("%v has no finding: %v\n%s", command, err, &messages)
	}
	before := h.seed
	for _, finding := range result.Subjects[0].Findings {
		t.Logf("seeds %v, after %.0f s: %s", finding.Seeds, h.used.Seconds(), finding.Message)
		h.seed = slices.Max(append(finding.Seeds, h.seed))
	}
	if h.seed == before {
		t.Fatalf("%v fails without a new seed\n%s", command, &messages)
	}
}
