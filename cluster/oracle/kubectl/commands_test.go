//go:build long

package kubectl

import (
	"context"
	"flag"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pmezard/go-difflib/difflib"

	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

var program = flag.String("kubectl", "", "the real kubectl; by default it is built")

// command is an entry of commands.txt.
type command struct {
	line        string
	before      []string
	differences []string
}

func readCommands(t *testing.T) (all []*command) {
	data, err := os.ReadFile("testdata/commands.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.SplitSeq(string(data), "\n") {
		switch {
		case line == "" || line[0] == '#':
		case line[0] == '-' || line[0] == '+':
			all[len(all)-1].differences = append(all[len(all)-1].differences, line)
		default:
			lines := strings.Split(line, "; ")
			all = append(all, &command{line: lines[len(lines)-1], before: lines[:len(lines)-1]})
		}
	}
	return all
}

func TestEveryVerbIsCompared(t *testing.T) {
	all := readCommands(t)
	for _, verb := range kubectl.Verbs() {
		compared := slices.ContainsFunc(all, func(c *command) bool { return strings.HasPrefix(c.line, verb+" ") })
		if !compared && verb != "evict" { // The real kubectl has no evict. drain sends the same request.
			t.Errorf("commands.txt has no %s", verb)
		}
	}
}

func TestCommands(t *testing.T) {
	if *program == "" {
		*program = filepath.Join(t.TempDir(), "kubectl")
		if output, err := exec.Command("go", "build", "-tags", "long", "-o", *program, "./upstream").CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, output)
		}
	}
	for _, c := range readCommands(t) {
		t.Run(strings.ReplaceAll(c.line, "/", " "), func(t *testing.T) {
			t.Parallel()
			real, simulated := c.runReal(t), c.runSimulated(t)
			if got := differences(real, simulated); !slices.Equal(got, c.differences) {
				t.Errorf("- real, + simulated:\n%s\nexpected differences:\n%s", strings.Join(got, "\n"), strings.Join(c.differences, "\n"))
			}
		})
	}
}

func (c *command) runReal(t *testing.T) []string {
	w := boot(t, c.before...)
	w.drains = strings.HasPrefix(c.line, "drain")
	server := httptest.NewServer(w)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	process := exec.CommandContext(ctx, "sh", "-c", `exec "$0" --server "$1" `+c.line, *program, server.URL)
	process.Dir, process.Env = "testdata", []string{"HOME=" + t.TempDir(), "TZ=UTC", "GOGC=off"}
	output, err := process.CombinedOutput()
	server.Close()
	return c.transcript(w, string(output), err)
}

func (c *command) runSimulated(t *testing.T) []string {
	w := boot(t, c.before...)
	output, err := w.simulated(c.line)
	if err != nil {
		output += "\n" + kubectl.ErrorText(err)
	}
	return c.transcript(w, output, err)
}

var (
	timestamp = regexp.MustCompile(`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ`)
	age       = regexp.MustCompile(`\b(\d+[ydhms])+\b|<invalid>`)
)

// transcript is what a command has sent and printed, and whether it has failed.
func (c *command) transcript(w *world, output string, err error) []string {
	if strings.HasPrefix(c.line, "describe") {
		slices.Sort(w.requests)
	}
	lines, events := w.requests, false
	for line := range strings.SplitSeq(strings.Trim(output, "\n"), "\n") {
		if events = line == "Events:" || events && line != ""; events {
			line = strings.Join(strings.Fields(age.ReplaceAllString(line, "AGE")), " ")
		}
		if output != "" {
			lines = append(lines, "prints "+line)
		}
	}
	if err != nil {
		lines = append(lines, "fails")
	}
	for i := range lines {
		lines[i] = timestamp.ReplaceAllString(lines[i], "TIME")
	}
	return lines
}

func differences(real, simulated []string) (lines []string) {
	for _, o := range difflib.NewMatcher(real, simulated).GetOpCodes() {
		if o.Tag == 'e' {
			continue
		}
		for _, line := range real[o.I1:o.I2] {
			lines = append(lines, "- "+line)
		}
		for _, line := range simulated[o.J1:o.J2] {
			lines = append(lines, "+ "+line)
		}
	}
	return lines
}
