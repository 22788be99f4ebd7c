package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// event is a line of go test -json; see `go doc test2json`.
type event struct {
	Action, Package, Test, Output string
}

// reasonLines is how many of a skipped test's last lines are shown as the reason.
const reasonLines = 3

// summarize prints the last line of each package that passed. Of a package that failed it prints everything but the output of
// the tests that passed or were skipped.
func summarize(events io.Reader, out, skips io.Writer) error {
	var problems error
	write := func(w io.Writer, text string) {
		if _, err := io.WriteString(w, text); problems == nil {
			problems = err
		}
	}
	pending := map[string][]event{} // Output by package.
	for lines := bufio.NewReader(events); ; {
		line, err := lines.ReadString('\n')
		var e event
		if json.Unmarshal([]byte(line), &e) != nil {
			write(out, line)
		}
		output := pending[e.Package]
		switch {
		case e.Action == "build-output":
			write(out, e.Output)
		case e.Action == "output" && !strings.HasPrefix(e.Output, "=== "):
			pending[e.Package] = append(output, e)
		case e.Action != "pass" && e.Action != "skip" && e.Action != "fail":
		case e.Test == "":
			if e.Action != "fail" {
				output = output[max(len(output)-1, 0):]
			}
			for _, o := range output {
				write(out, o.Output)
			}
			delete(pending, e.Package)
		case e.Action != "fail":
			if e.Action == "skip" {
				write(skips, fmt.Sprintf("%s %s: %s\n", e.Package, e.Test, reason(output, e.Test)))
			}
			pending[e.Package] = slices.DeleteFunc(output, func(o event) bool { return o.Test == e.Test })
		}
		if errors.Is(err, io.EOF) {
			return problems
		} else if err != nil {
			return err
		}
	}
}

// reason returns the last lines that a test has logged, on one line.
func reason(output []event, test string) string {
	var lines []string
	for _, o := range output {
		if line := strings.TrimSpace(o.Output); o.Test == test && line != "" && !strings.HasPrefix(line, "--- SKIP") {
			lines = append(lines, line)
		}
	}
	if len(lines) == 0 {
		return "the test gives no reason"
	}
	return strings.Join(lines[max(len(lines)-reasonLines, 0):], " ")
}
