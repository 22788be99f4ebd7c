package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/library"
)

// outputFlag is a flag that names a file or a folder to write. outfile.Output explains the fields.
type outputFlag struct {
	name    string
	writes  outfile.Kind
	stays   bool
	extends bool
	owns    func(path string) bool
}

// resultKinds has the kind of each of resultFormats.
var resultKinds = map[string]outfile.Kind{
	"json": outfile.JSON, "findings": outfile.Findings, "junit": outfile.JUnit, "markdown": outfile.Markdown, "html": outfile.Page,
	"csv": outfile.CSV, "sarif": outfile.SARIF,
}

// sharedOutputFlags write the same in every command that has them, as those of resultFormats do.
var sharedOutputFlags = []outputFlag{
	{name: "part", writes: outfile.Part},
	{name: "journal", writes: outfile.Journal, stays: true},
	{name: podsCSVFlag, writes: outfile.PodRows},
	{name: "cpuprofile", writes: outfile.Profile},
	{name: "memprofile", writes: outfile.Profile},
	{name: "workprofile", writes: outfile.WorkProfile},
}

// The flags that name folders. Only hunts leave files that they would take for input: a drill may read its patches through -k.
var (
	huntFolder   = outputFlag{name: "out", owns: isHuntFile}
	patchFolder  = outputFlag{name: "patches", owns: ownsNothing}
	reportFolder = outputFlag{name: "report-dir", owns: ownsNothing}
)

func ownsNothing(string) bool { return false }

// huntCopy matches the names under which hunts keep manifests and clusters for their findings.
var huntCopy = regexp.MustCompile(`^manifest-[0-9a-f]{12}\.yaml$|\.cluster-[0-9a-f]{12}\.json\.gz$`)

func isHuntFile(path string) bool {
	if huntCopy.MatchString(filepath.Base(path)) {
		return true
	}
	return outfile.Found.IsAt(path) || outfile.Journal.IsAt(path) || outfile.Page.IsAt(path)
}

// outputFlagsOf returns all output flags of a command.
func outputFlagsOf(c *cobra.Command) (all []outputFlag) {
	row := rowOf(c)
	if row.outputs == printsResult {
		for _, f := range resultFormats {
			all = append(all, outputFlag{name: f.flag, writes: resultKinds[f.flag]})
		}
	}
	all = slices.Concat(all, row.writes, sharedOutputFlags)
	return slices.DeleteFunc(all, func(f outputFlag) bool { return c.Flag(f.name) == nil })
}

func (f outputFlag) at(a *app, path string) outfile.Output {
	isStream := f.owns == nil && (!f.stays || f.extends) && a.isStandardOutput(path)
	if f.name == "markdown" && path == os.Getenv(stepSummaryVariable) {
		f.writes = outfile.Any // It has the step's own Markdown.
	}
	return outfile.Output{
		Flag: "--" + f.name, Path: path, Writes: f.writes, IsStream: isStream, Stays: f.stays, Extends: f.extends, Owns: f.owns,
	}
}

// outputOf describes the value of an output flag of the running command, such as --json.
func (a *app) outputOf(flag, path string) outfile.Output {
	for _, f := range outputFlagsOf(a.command) {
		if "--"+f.name == flag {
			return f.at(a, path)
		}
	}
	panic(fmt.Sprintf("%s writes %s, which its row of commandTable lacks", a.command.CommandPath(), flag))
}

// claimOutputs claims the outputs of a command line, and returns its command. It comes before the flags are checked, so that a command
// that is refused or interrupted early knows its outputs too, and the files that it would have read.
func (a *app) claimOutputs(root *cobra.Command, words []string) *cobra.Command {
	c, rest, _ := root.Find(words) // Running the command reports the error.
	line := readLeniently(c, rest)
	a.noteInputs(line)
	for _, f := range outputFlagsOf(c) {
		if path := line.outputs[f.name]; path != "" {
			_ = a.outputs.Claim(f.at(a, path)) // The command asks for the refusal before it runs.
		}
	}
	return c
}

// typedLine is what a command line says about files.
type typedLine struct {
	// outputs has the last value of each output flag, and values those of all other flags that take text.
	outputs   map[string]string
	values    []typedValue
	arguments []string
}

type typedValue struct{ flag, text string }

// readLeniently reads the words after a command's name. It sets no flag, and skips what it does not understand.
func readLeniently(c *cobra.Command, words []string) typedLine {
	line, outputs := typedLine{outputs: map[string]string{}}, outputFlagsOf(c)
	flags := pflag.NewFlagSet(c.Name(), pflag.ContinueOnError)
	flags.AddFlagSet(c.InheritedFlags())
	flags.AddFlagSet(c.Flags())
	flags.Usage = func() {}
	flags.ParseErrorsAllowlist.UnknownFlags = true
	_ = flags.ParseAll(words, func(f *pflag.Flag, value string) error {
		switch {
		case slices.ContainsFunc(outputs, func(o outputFlag) bool { return o.name == f.Name }):
			line.outputs[f.Name] = value
		case slices.Contains([]string{"string", "stringArray", "stringSlice", "path"}, f.Value.Type()):
			line.values = append(line.values, typedValue{flag: "--" + f.Name, text: value})
		}
		return nil
	})
	line.arguments = flags.Args()
	return line
}

// noteInputs counts what a command line names as read, and also the program and its standard input.
func (a *app) noteInputs(line typedLine) {
	for _, v := range line.values {
		if v.text != "" && v.text != standardOutput {
			a.outputs.Given(v.flag, v.text)
		}
	}
	for _, argument := range line.arguments {
		if isFile(argument) && !slices.Contains(library.Names(), argument) {
			_ = a.outputs.Read(argument) // Nothing is claimed yet.
		}
	}
	if file, ok := a.in.(*os.File); ok {
		a.outputs.ReadOpen(file)
	}
	if program, err := os.Executable(); err == nil {
		_ = a.outputs.Read(program)
	}
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.IsDir()
}

// claimHuntFiles claims the files that hunts replace in their folder. The package hunt leaves all files alone that it has not written.
func claimHuntFiles(a *app, sources []source, folder string) error {
	entries, _ := os.ReadDir(folder) // The hunt reports a folder that it cannot use.
	for _, s := range sources {
		name := s.scenario.Metadata.Name
		written := regexp.MustCompile(`(?i)^earlier$|^` + regexp.QuoteMeta(name) + `-(seed-)?\d|` + huntCopy.String())
		if err := outfile.CheckFolder(folder, written); err != nil {
			return fmt.Errorf("--out: %w", err)
		}
		files := []string{name + ".html", name + ".journal"}
		for _, entry := range entries {
			if strings.HasPrefix(entry.Name(), name+"-") && outfile.Found.IsAt(filepath.Join(folder, entry.Name())) {
				files = append(files, entry.Name())
			}
		}
		for _, file := range files {
			path := filepath.Join(folder, file)
			err := a.outputs.Claim(outfile.Output{Flag: "--out", Path: path, Writes: outfile.Any, Stays: !outfile.Page.IsAt(path)})
			if err != nil {
				return err
			}
		}
	}
	return nil
}
