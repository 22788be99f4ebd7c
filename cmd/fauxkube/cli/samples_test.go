package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A sampledPage is a document whose samples are compared with what their commands print.
type sampledPage struct {
	path, text string
	changed    bool
	// results counts the samples so far that show a verdict.
	results int
}

// compare checks what the page shows for a command. Under `make generate` it replaces that with what was printed.
//
// The first result on a page is compared line by line, and so is output without a verdict. Further results only need the same verdict,
// so that a reworded sentence or another figure does not break them all. With the build tag long, they are compared line by line too.
func (p *sampledPage) compare(t *testing.T, line, shown, output string) {
	t.Helper()
	if shellError.MatchString(output) {
		t.Errorf("%s: the shell cannot run `%s`: %s", p.path, line, output)
		return
	}
	verdict := verdictLine.FindString(shown)
	if verdict != "" {
		p.results++
	}
	_, same := samples(shown, output, hostTime)
	switch {
	case same:
	case verdict != "" && verdict != verdictLine.FindString(output): // The text around the sample is then wrong too.
		t.Errorf("%s shows another verdict for `%s`:\n%s\nIt prints:\n%s", p.path, line, shown, output)
	case generating:
		printed := regexp.MustCompile(`(?m)^digest: .*`).ReplaceAllString(excerpt(shown, output), "...")
		p.text, p.changed = strings.Replace(p.text, line+"\n"+shown, line+"\n"+printed, 1), true
	case verdict == "" || p.results == 1 || longScripts:
		t.Errorf("%s shows for `%s`:\n%s\nbut it prints (make generate writes this):\n%s", p.path, line, shown, excerpt(shown, output))
	}
}

func (p *sampledPage) save(t *testing.T) {
	t.Helper()
	if p.changed {
		if err := os.WriteFile(filepath.Join(repository, p.path), []byte(p.text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

var (
	// verdictLine matches the beginning of a result.
	verdictLine = regexp.MustCompile(`(?m)^(held|failed|not decided|done)  `)
	// hostTime matches the time that a command took on this machine.
	hostTime = regexp.MustCompile(`(simulated|runs) in \d[\d.hmµs]*`)
	// figure matches a word with a digit. An update ignores these to find the lines that a sample shows.
	figure = regexp.MustCompile(`\S*\d\S*`)
)

// shellError matches a message of the shell itself, such as "sh: 1: Syntax error" or "sh: 1: kubectl: not found".
var shellError = regexp.MustCompile(`(?m)^(/\S*/)?sh: `)

// command splits a sample into the command, which continues after a line that ends in | or \, and the output.
func command(sample string) (line, shown string) {
	line, shown, _ = strings.Cut(sample, "\n")
	for shown != "" && (strings.HasSuffix(line, "|") || strings.HasSuffix(line, `\`)) {
		next, rest, _ := strings.Cut(shown, "\n")
		line, shown = line+"\n"+next, rest
	}
	return line, strings.TrimRight(shown, "\n")
}

// samples returns the lines of output that a document shows, and whether it is right. If not, it returns the whole output.
func samples(shown, output string, ignored *regexp.Regexp) (string, bool) {
	words := func(line string) string {
		return strings.Join(strings.Fields(ignored.ReplaceAllString(line, "#")), " ")
	}
	var found []string
	rest, skip := strings.Split(output, "\n"), false
	for _, line := range strings.Split(shown, "\n") {
		if line == "..." {
			found, skip = append(found, line), true
			continue
		}
		i := slices.IndexFunc(rest, func(printed string) bool { return words(printed) == words(line) })
		if i < 0 || i > 0 && !skip {
			return output, false
		}
		found, rest, skip = append(found, rest[i]), rest[i+1:], false
	}
	if len(rest) > 0 && !skip {
		return output, false
	}
	return strings.Join(found, "\n"), true
}

// excerpt returns the lines of output that take the place of a sample, with "..." where the sample leaves lines out.
func excerpt(shown, output string) string {
	if printed, onlyFigures := samples(shown, output, figure); onlyFigures {
		return printed
	}
	var found []string
	rest, lines := strings.Split(output, "\n"), strings.Split(shown, "\n")
	for skip := false; len(lines) > 0 && len(rest) > 0; {
		end := slices.Index(lines, "...")
		if end == 0 {
			found, lines, skip = append(found, "..."), lines[1:], true
			continue
		}
		if skip {
			rest = rest[mostSimilar(rest, lines[0]):]
		}
		if end < 0 {
			return strings.Join(append(found, rest...), "\n")
		}
		count := mostSimilar(rest, lines[end-1]) + 1
		found, rest, lines = append(found, rest[:count]...), rest[count:], lines[end:]
	}
	return strings.Join(found, "\n")
}

// mostSimilar returns the index of the first of the lines that share the largest part of their words with wanted.
func mostSimilar(lines []string, wanted string) (index int) {
	words, best := strings.Fields(wanted), 0.0
	for i, line := range lines {
		if line == wanted {
			return i
		}
		all := strings.Fields(line)
		shared := slices.DeleteFunc(slices.Clone(all), func(word string) bool { return !slices.Contains(words, word) })
		if share := float64(len(shared)) / float64(max(len(all), len(words), 1)); share > best {
			index, best = i, share
		}
	}
	return index
}

func TestSamplesDifferOnlyInHostTime(t *testing.T) {
	const output = "held\n  9.41s  ready\n11m10s simulated in 1.2s, 6 nodes"
	for shown, want := range map[string]bool{
		"held\n...\n11m10s simulated in 415ms, 6 nodes": true,
		"held\n...\n11m11s simulated in 1.2s, 6 nodes":  false,
		"held\n...\n11m10s simulated in 1.2s, 5 nodes":  false,
		"held\n  9.42s  ready\n...":                     false,
		"held\n  9.41s  ready":                          false,
	} {
		if _, same := samples(shown, output, hostTime); same != want {
			t.Errorf("%q is accepted: %v, want %v", shown, same, want)
		}
	}
}

func TestARewrittenSampleLeavesOutTheSameLines(t *testing.T) {
	const output = "held  web: all is well\n\n  pod web-1 is ready after 9 s\n  and stays so\n\n2 runs in all\ndigest: 1"
	for shown, want := range map[string]string{
		"held  web: all is good\n...":                    "held  web: all is well\n...",
		"...\n  pod web-2 is ready after 8 s\n...":       "...\n  pod web-1 is ready after 9 s\n...",
		"...\n  pod web-1 was ready\n  and stays\n...":   "...\n  pod web-1 is ready after 9 s\n  and stays so\n...",
		"held  web: all is good\n...\n2 runs\ndigest: 2": "held  web: all is well\n...\n2 runs in all\ndigest: 1",
		"held  web: all is good":                         output,
	} {
		if got := excerpt(shown, output); got != want {
			t.Errorf("%q becomes %q, want %q", shown, got, want)
		}
	}
}
