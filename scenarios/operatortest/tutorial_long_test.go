//go:build long && linux

package operatortest_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

const tutorial = "../../cmd/fauxkube/docs/operators.md"

// The tutorial works in a folder beside a clone. A block of Go that begins with the name of a file in a comment is saved under that name,
// and a diff is applied to controller.go. A command fails if and only if it ends with the comment "# fails", and prints the lines that are
// shown for it, in their order and but for words with digits. So each mistake is found, and the corrected operator passes.
func TestTheTutorialWorks(t *testing.T) {
	text, err := os.ReadFile(tutorial)
	must(t, err)
	clone, err := filepath.Abs("../..")
	must(t, err)
	folder := t.TempDir()
	must(t, os.Symlink(clone, filepath.Join(folder, "fauxkube")))
	installed := t.TempDir()
	execute(t, clone, "go build -o '"+installed+"' ./cmd/fauxkube", "")
	t.Setenv("PATH", installed+string(os.PathListSeparator)+os.Getenv("PATH"))
	for _, block := range regexp.MustCompile("(?ms)^```(\\w+)\n(.*?)^```").FindAllStringSubmatch(string(text), -1) {
		switch language, content := block[1], block[2]; language {
		case "go":
			save(t, folder, content)
		case "diff":
			apply(t, filepath.Join(folder, "controller.go"), content)
		case "console":
			for _, sample := range strings.Split("\n"+content, "\n$ ")[1:] {
				line, shown, _ := strings.Cut(strings.ReplaceAll(sample, "\\\n", ""), "\n")
				if below, ok := strings.CutPrefix(line, "cd "); ok {
					folder = filepath.Join(folder, below)
					continue
				}
				execute(t, folder, line, shown)
			}
		}
	}
}

func save(t *testing.T, folder, content string) {
	t.Helper()
	name := regexp.MustCompile(`^// (\S+\.go)\n`).FindStringSubmatch(content)
	if name == nil {
		return
	}
	if lines := strings.Count(content, "\n"); filepath.Base(name[1]) == "main.go" && lines > 20 {
		t.Errorf("%s has %d lines, want at most 20", name[1], lines)
	}
	path := filepath.Join(folder, name[1])
	must(t, os.MkdirAll(filepath.Dir(path), 0o755))
	must(t, os.WriteFile(path, []byte(content), 0o644))
}

func apply(t *testing.T, path, diff string) {
	t.Helper()
	var before, after string
	for line := range strings.Lines(diff) {
		if line[0] != '+' {
			before += line[1:]
		}
		if line[0] != '-' {
			after += line[1:]
		}
	}
	code, err := os.ReadFile(path)
	must(t, err)
	if n := strings.Count(string(code), before); n != 1 {
		t.Fatalf("%s has these lines %d times, want once:\n%s", path, n, before)
	}
	must(t, os.WriteFile(path, []byte(strings.Replace(string(code), before, after, 1)), 0o644))
}

func execute(t *testing.T, folder, line, shown string) {
	t.Helper()
	c := exec.CommandContext(t.Context(), "sh", "-c", line)
	c.Dir, c.Env = folder, append(os.Environ(), "GITHUB_STEP_SUMMARY=")
	began := time.Now()
	output, err := c.CombinedOutput()
	t.Logf("$ %s (%v)\n%s", line, time.Since(began).Round(time.Second), output)
	if (err != nil) != strings.HasSuffix(line, "# fails") {
		t.Fatalf("it ends with the error %v", err)
	}
	rest := withoutNumbers(string(output))
	for _, want := range withoutNumbers(shown) {
		if want == "..." || want == "" {
			continue
		}
		i := slices.Index(rest, want)
		if i < 0 {
			t.Errorf("it does not print %q", want)
			return
		}
		rest = rest[i+1:]
	}
}

// withoutNumbers returns the lines of a text, with # for each word that has a digit, and for the random names of backups.
func withoutNumbers(text string) (lines []string) {
	for line := range strings.Lines(regexp.MustCompile(`\S*(\d|-backup-[a-z]{5})\S*`).ReplaceAllString(text, "#")) {
		lines = append(lines, strings.Join(strings.Fields(line), " "))
	}
	return lines
}
