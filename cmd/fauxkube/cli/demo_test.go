package cli

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The command of `make demo` holds, prints the figures that its text explains, and writes a page.
func TestDemoShowsLatencyAndConvergence(t *testing.T) {
	recipe := regexp.MustCompile(`(?m)^demo: build .*\n\tbin/(.*) bin/demo.html$`).FindSubmatch(read(t, repository+"/Makefile"))
	if recipe == nil {
		t.Fatal("the Makefile has no recipe that writes bin/demo.html")
	}
	page := filepath.Join(t.TempDir(), "demo.html")
	output, err := newTerminal(t, repository).run(string(recipe[1]) + " '" + page + "'")
	if err != nil {
		t.Fatalf("%v:\n%s", err, output)
	}
	for _, row := range []string{
		`p99 scheduling latency, .* ms, from measured times\n`,
		`time to converge after step “crash”, .* [56]m\d+s\n`,
	} {
		if !regexp.MustCompile(row).MatchString(output) {
			t.Errorf("no row matches %s in:\n%s", row, output)
		}
	}
	if !strings.Contains(string(read(t, page)), "<svg") {
		t.Error("the page has no chart")
	}
}

func TestDemoSuggestsCommandsThatWork(t *testing.T) {
	lines := regexp.MustCompile(`(?m)^  bin/(.*)$`).FindAllSubmatch(read(t, repository+"/scenarios/demo/next.txt"), -1)
	if len(lines) == 0 {
		t.Fatal("the demo suggests no command")
	}
	terminal := newTerminal(t, repository)
	for _, line := range lines {
		if output, err := terminal.run(string(line[1])); err != nil {
			t.Errorf("%s: %v:\n%s", line[1], err, output)
		}
	}
}
