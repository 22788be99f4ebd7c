package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/docs"
	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/manual"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/fault"
)

// The tests in this file hold the documentation, which is every Markdown file of the repository, to what the program does.

const repository = "../../.."

// documents returns the Markdown files of the repository by their path.
func documents(t *testing.T) map[string]string {
	t.Helper()
	found := map[string]string{}
	err := filepath.WalkDir(repository, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && entry.Name() == "fauxkube-hunt" { // The commands of the README write it.
			return filepath.SkipDir
		}
		if err == nil && !entry.IsDir() && filepath.Ext(path) == ".md" {
			relative, _ := filepath.Rel(repository, path)
			found[filepath.ToSlash(relative)] = string(read(t, path))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// blocks returns the contents of a document's code blocks in a language.
func blocks(text, language string) []string {
	var found []string
	for _, m := range regexp.MustCompile("(?ms)^```"+language+"\n(.*?)^```").FindAllStringSubmatch(text, -1) {
		found = append(found, m[1])
	}
	return found
}

// The index lists every other page of the manual with its title.
func TestEveryPageIsIndexed(t *testing.T) {
	pages, err := manual.Read(docs.Pages)
	if err != nil || len(pages) == 0 {
		t.Fatalf("%d pages: %v", len(pages), err)
	}
	index, _ := pages.Find("index")
	for _, p := range pages {
		if !strings.HasPrefix(p.Text, "# ") {
			t.Errorf("%s.md does not begin with a title", p.Topic)
		}
		if row := fmt.Sprintf("| [%s](%[1]s.md) | %s |\n", p.Topic, p.Title); p != index && !strings.Contains(index.Text, row) {
			t.Errorf("index.md lacks this row:\n%s", row)
		}
		if rows := strings.Count(index.Text, "\n| ["+p.Topic+"]("); rows > 1 {
			t.Errorf("index.md has %d rows for %s", rows, p.Topic)
		}
	}
}

// A written page begins with a command and its output, which other tests run and compare.
func TestEveryPageBeginsWithASample(t *testing.T) {
	// The first four are lists. The command of serve.md does not end, and the last two need a module of the reader's.
	exempt := []string{"codes.md", "fields.md", "flags.md", "index.md", "serve.md", "go.md", "properties.md"}
	paths, err := filepath.Glob(repository + "/cmd/fauxkube/docs/*.md")
	if err != nil || len(paths) == 0 {
		t.Fatalf("no pages: %v", err)
	}
	for _, path := range paths {
		if name := filepath.Base(path); !slices.Contains(exempt, name) && !beginsWithSample(string(read(t, path))) {
			t.Errorf("%s has no console block with a command and its output before its first section", name)
		}
	}
}

// beginsWithSample reports whether a page shows a command and at least one line of its output before its first section.
func beginsWithSample(text string) bool {
	beginning, _, _ := strings.Cut(text, "\n## ")
	for _, block := range blocks(beginning, "console") {
		for _, sample := range strings.Split("\n"+block, "\n$ ")[1:] {
			if _, shown := command(sample); strings.Trim(shown, ".\n") != "" {
				return true
			}
		}
	}
	return false
}

func TestOnlyCheckedOutputCountsAsASample(t *testing.T) {
	for text, want := range map[string]bool{
		"```console\n$ fauxkube run x\nheld\n```\n## Next": true,
		"## Next\n```console\n$ fauxkube run x\nheld\n```": false,
		"```console\n$ fauxkube run x\n...\n```":           false,
		"```console\n$ fauxkube run x\n```":                false,
		"```sh\n$ fauxkube run x\nheld\n```":               false,
	} {
		if got := beginsWithSample("# Title\n" + text); got != want {
			t.Errorf("%q counts as a sample: %v, want %v", text, got, want)
		}
	}
}

// Scenarios in the documentation hold. One that needs other files is a file itself, in scenarios/examples/.
func TestDocumentedScenariosHold(t *testing.T) {
	examples, err := filepath.Glob(repository + "/scenarios/examples/*.yaml")
	if err != nil || len(examples) == 0 {
		t.Fatalf("no examples: %v", err)
	}
	count := 0
	for path, text := range documents(t) {
		for _, block := range blocks(text, "yaml") {
			if !strings.HasPrefix(block, "apiVersion: fauxkube.dev") || strings.Contains(block, "\nkind: Steps\n") {
				continue
			}
			count++
			name := path
			if i := slices.IndexFunc(examples, func(e string) bool { return string(read(t, e)) == block }); i >= 0 {
				name = examples[i]
			}
			all, err := scenarios.Decode(name, []byte(block))
			if err != nil {
				t.Fatalf("%s: %v", path, err)
			}
			for _, seed := range []uint64{1, 7} {
				report, err := scenarios.Run(t.Context(), all[0], scenarios.Options{Seed: seed})
				if err != nil {
					t.Fatalf("%s: %v", path, err)
				}
				if report.Verdict() != reports.Held {
					t.Errorf("%s, seed %d: %v", path, seed, report.Findings())
				}
			}
		}
	}
	if count < 2 {
		t.Errorf("%d scenarios in the documentation", count)
	}
}

// Every command and flag that the documentation names exists.
func TestDocumentedCommandsExist(t *testing.T) {
	root := newApp(nil, os.Stdout, os.Stderr).rootCommand()
	root.InitDefaultCompletionCmd()
	for path, text := range documents(t) {
		for _, line := range regexp.MustCompile("(?m)(?:^(?:\\$ )?(?:go run \\./cmd/)?|\\| |`|- run: \\S+/bin/|with: )fauxkube ([^`\n]*)").FindAllStringSubmatch(text, -1) {
			verb, rest, _ := strings.Cut(line[1], " ")
			command, _, err := root.Find([]string{verb})
			if verb != "help" && verb != "--version" && (err != nil || command == root) {
				t.Errorf("%s says %q, and there is no such command", path, "fauxkube "+line[1])
				continue
			}
			if below, _, err := command.Find(strings.SplitN(rest, " ", 2)[:1]); err == nil {
				command = below
			}
			command.InitDefaultHelpFlag()
			for _, flag := range regexp.MustCompile(`--([a-z-]+)`).FindAllStringSubmatch(rest, -1) {
				if command.Flags().Lookup(flag[1]) == nil {
					t.Errorf("%s says %q, and %s has no flag --%s", path, "fauxkube "+line[1], verb, flag[1])
				}
			}
		}
	}
}

// Every make target that the documentation names exists.
func TestDocumentedTargetsExist(t *testing.T) {
	var targets []string
	for _, m := range regexp.MustCompile(`(?m)^([a-z-]+):`).FindAllStringSubmatch(string(read(t, repository+"/Makefile")), -1) {
		targets = append(targets, m[1])
	}
	for path, text := range documents(t) {
		for _, m := range regexp.MustCompile("`make ([a-z-]+)").FindAllStringSubmatch(text, -1) {
			if !slices.Contains(targets, m[1]) {
				t.Errorf("%s says `make %s`, and there is no such target", path, m[1])
			}
		}
	}
}

// Links lead to files and headings that exist. So do paths in backticks that begin with a folder of the repository, but for those with a
// placeholder, such as cluster/api/kinds_GROUP.go.
func TestDocumentedPathsExist(t *testing.T) {
	all := documents(t)
	for path, text := range all {
		prose := regexp.MustCompile("(?ms)^```go\n.*?^```").ReplaceAllString(text, "") // A generic call looks like a link.
		for _, m := range regexp.MustCompile(`\]\(([^):#]*)(?:#([^)]*))?\)`).FindAllStringSubmatch(prose, -1) {
			target := filepath.ToSlash(filepath.Join(filepath.Dir(path), m[1]))
			if m[1] == "" {
				target = path
			}
			if _, err := os.Stat(filepath.Join(repository, target)); err != nil {
				t.Errorf("%s links to %s: %v", path, m[1], err)
			}
			if m[2] != "" && !slices.Contains(anchors(all[target]), m[2]) {
				t.Errorf("%s links to %s, which has no heading #%s", path, target, m[2])
			}
		}
		for _, m := range regexp.MustCompile("`((?:\\.github|cluster|cmd|reports|scenarios|sim|workloads)/[\\w./-]*)`").FindAllStringSubmatch(text, -1) {
			if _, err := os.Stat(filepath.Join(repository, m[1])); err != nil && strings.ToLower(m[1]) == m[1] {
				t.Errorf("%s names %s: %v", path, m[1], err)
			}
		}
	}
}

// The page about faults names every fault.
func TestDocumentedFaultsAreAll(t *testing.T) {
	text := string(read(t, repository+"/cmd/fauxkube/docs/faults.md"))
	for _, kind := range fault.Kinds() {
		_, row, _ := strings.Cut(text, "\n| "+kind.Name+" |")
		row, _, _ = strings.Cut(row, "\n")
		for _, action := range kind.Actions {
			if !strings.Contains(row, "`"+action+"`") {
				t.Errorf("faults.md does not name %s %s", kind.Name, action)
			}
		}
	}
}

// anchors returns the fragments by which a document's headings are linked to.
func anchors(text string) []string {
	var found []string
	for _, m := range regexp.MustCompile(`(?m)^#+ (.*)$`).FindAllStringSubmatch(text, -1) {
		plain := regexp.MustCompile(`[^\w\s-]`).ReplaceAllString(strings.ToLower(m[1]), "")
		found = append(found, strings.ReplaceAll(plain, " ", "-"))
	}
	return found
}

// Commands in the documentation print what it shows, except for the time that they take. A line "..." stands for any number of lines.
// sampledPage.compare says how closely each sample is compared.
func TestDocumentedOutputIsPrinted(t *testing.T) {
	terminal := newTerminal(t, repository)
	followed := []string{tutorial, huntGuide, drillGuide, compareGuide, autoscalingGuide, projectGuide, operatorTutorial, controlPlaneGuide}
	followed = append(followed, ciGuide, servicesGuide, meteringGuide)
	printed := map[string]string{}
	for path, text := range documents(t) {
		if !slices.Contains(followed, path) {
			page := &sampledPage{path: path, text: text}
			page.compareAll(t, terminal, printed)
		}
	}
}

// compareAll checks each sample of a page. printed has the outputs by command, so that pages share equal runs.
func (p *sampledPage) compareAll(t *testing.T, terminal *sampleTerminal, printed map[string]string) {
	for _, block := range blocks(p.text, "console") {
		for _, sample := range strings.Split("\n"+block, "\n$ ")[1:] {
			line, shown := command(sample)
			if shown == "" {
				continue
			}
			if _, ran := printed[line]; !ran {
				printed[line], _ = terminal.run(line) // The sample may show a failure.
			}
			p.compare(t, line, shown, printed[line])
		}
	}
	p.save(t)
}

const tutorial, huntGuide, drillGuide = "cmd/fauxkube/docs/tutorial.md", "cmd/fauxkube/docs/hunt.md", "cmd/fauxkube/docs/drill.md"

const compareGuide, autoscalingGuide = "cmd/fauxkube/docs/compare.md", "cmd/fauxkube/docs/autoscaling.md"

const projectGuide = "cmd/fauxkube/docs/project.md"

// operatorTutorial needs controller-runtime, so a test in the module scenarios/operatortest runs its commands.
const operatorTutorial = "cmd/fauxkube/docs/operators.md"

// controlPlaneGuide needs the programs of `make kubernetes`, so `make long-kubernetes` runs its commands.
const controlPlaneGuide = "cmd/fauxkube/docs/control-plane.md"

// meteringGuide builds kube-scheduler, so `make long-meter` runs its commands.
const meteringGuide = "cmd/fauxkube/docs/metering.md"

// servicesGuide builds programs, so its test runs only on Linux.
const servicesGuide = "cmd/fauxkube/docs/services.md"

func TestDocumentedTutorialWorks(t *testing.T) { followGuide(t, tutorial) }

const ciGuide = "cmd/fauxkube/docs/ci.md"

func TestDocumentedBaselineWorks(t *testing.T) { followGuide(t, ciGuide) }

func TestDocumentedProjectWorks(t *testing.T) { followGuide(t, projectGuide) }

func TestDocumentedHuntWorks(t *testing.T) { followGuide(t, huntGuide) }

func TestDocumentedComparisonWorks(t *testing.T) { followGuide(t, compareGuide) }

func TestDocumentedAutoscalingWorks(t *testing.T) { followGuide(t, autoscalingGuide) }

func TestDocumentedDrillWorks(t *testing.T) {
	for _, role := range []string{"AUTHOR", "COMMITTER"} {
		t.Setenv("GIT_"+role+"_NAME", "test")
		t.Setenv("GIT_"+role+"_EMAIL", "test@example.com")
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	followGuide(t, drillGuide)
}

var guideBlock = regexp.MustCompile("(?ms)^```(?:console\n(.*?)|(?:yaml|go)\n((?:#|//) (\\S+)\n.*?)|diff\n--- (\\S+)\n(.*?))^```")

// followGuide runs a page from an empty folder. A block of YAML or Go that begins with the name of a file in a comment is saved
// under that name, and a diff that names a file is applied. A command fails if and only if it ends with the comment "# fails".
func followGuide(t *testing.T, guide string) { followGuideIn(t, guide, t.TempDir()) }

func followGuideIn(t *testing.T, guide, folder string) {
	terminal := newTerminal(t, folder)
	page := &sampledPage{path: guide, text: string(read(t, filepath.Join(repository, guide)))}
	for _, block := range guideBlock.FindAllStringSubmatch(page.text, -1) {
		if name, diff := block[4], block[5]; name != "" {
			applyDiff(t, filepath.Join(terminal.folder, name), diff)
		}
		if content, name := block[2], block[3]; name != "" {
			path := filepath.Join(terminal.folder, name)
			if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(content), 0o644)); err != nil {
				t.Fatal(err)
			}
		}
		for _, sample := range strings.Split("\n"+block[1], "\n$ ")[1:] {
			line, shown := command(sample)
			output, err := terminal.run(line)
			if (err != nil) != strings.HasSuffix(line, "# fails") {
				t.Errorf("`%s` ends with the error %v, and prints:\n%s", line, err, output)
			}
			if shown != "" {
				page.compare(t, line, shown, output)
			}
		}
	}
	page.save(t)
}

func applyDiff(t *testing.T, path, diff string) {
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
	text := string(read(t, path))
	if n := strings.Count(text, before); n != 1 {
		t.Fatalf("%s has these lines %d times, want once:\n%s", path, n, before)
	}
	if err := os.WriteFile(path, []byte(strings.Replace(text, before, after, 1)), 0o644); err != nil {
		t.Fatal(err)
	}
}

// A sampleTerminal runs lines of a shell in a folder, with the test's program as fauxkube.
type sampleTerminal struct {
	shell, programs, folder string
}

func newTerminal(t *testing.T, folder string) *sampleTerminal {
	t.Helper()
	shell, err := exec.LookPath("sh")
	if err != nil {
		t.Skip(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	programs := t.TempDir()
	if err := os.Symlink(self, filepath.Join(programs, "fauxkube")); err != nil {
		t.Skip(err)
	}
	return &sampleTerminal{shell, programs, folder}
}

func (s *sampleTerminal) run(line string) (output string, err error) {
	c := exec.Command(s.shell, "-c", line)
	c.Dir, c.Env = s.folder, append(os.Environ(), "PATH="+s.programs+":"+os.Getenv("PATH"), "GITHUB_STEP_SUMMARY=")
	printed, err := c.CombinedOutput()
	return string(bytes.TrimRight(printed, "\n")), err
}

// A digest changes with nearly every build.
func TestDocumentsShowNoDigest(t *testing.T) {
	for path, text := range documents(t) {
		if line := regexp.MustCompile(`digest\W+[0-9a-f]{16}`).FindString(text); line != "" {
			t.Errorf(`%s shows %q: replace the line with "..."`, path, line)
		}
	}
}
