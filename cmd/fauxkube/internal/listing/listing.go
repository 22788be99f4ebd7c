// Package listing finds the scenarios below folders, and names the files there that no scenario uses.
package listing

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/drill/project"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/library"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

const codeFileSkipped reports.Code = "file-skipped"

// Files sorts the files below folders.
type Files struct {
	// Scenarios are files, or names in the library.
	Scenarios []string
	// hidden are scenarios in folders that are left out, and others all files that could be scenarios by their names but are not.
	hidden, others []string
}

// Add adds a scenario, or the files of a folder. Only the list is shipped to pods, and not the other files that were opened to make it.
func (l *Files) Add(argument string) error {
	type names struct{ Scenarios, Hidden, Others []string }
	found, err := inputs.Derive(inputs.Key{Kind: inputs.Suite, Name: argument}, func() (names, error) {
		var own Files
		err := own.add(argument)
		return names{own.Scenarios, own.hidden, own.others}, err
	})
	l.Scenarios, l.hidden, l.others = append(l.Scenarios, found.Scenarios...), append(l.hidden, found.Hidden...), append(l.others, found.Others...)
	return err
}

// add adds the files of a folder, written as itself or with /... at its end. Any other argument is a scenario.
func (l *Files) add(argument string) error {
	folder, all := strings.CutSuffix(argument, "...")
	if all {
		folder = filepath.Clean(folder)
	}
	if info, err := os.Stat(folder); !all && (err != nil || !info.IsDir() || slices.Contains(library.Names(), argument)) {
		l.Scenarios = append(l.Scenarios, argument)
		return nil
	} else if err != nil {
		return fmt.Errorf("%s: no such folder", folder)
	}
	before := len(l.Scenarios)
	if err := l.addFolder(folder, false); err != nil {
		return err
	}
	if len(l.Scenarios) == before {
		return fmt.Errorf("%s: no scenario in this folder: a scenario is a YAML file with kind: Scenario", folder)
	}
	return nil
}

// addFolder adds the files below a folder. Like go, it leaves out folders called testdata or with a dot or an underscore in front, and
// does not follow links to folders. It only looks for the scenarios in those, and ignores errors there.
func (l *Files) addFolder(folder string, hidden bool) error {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return fmt.Errorf("%s: %w", folder, outfile.Reason(err))
	}
	for _, entry := range inputs.WithoutOutputs(folder, entries) {
		path := filepath.Join(folder, entry.Name())
		info, errStat := os.Stat(path)
		switch {
		case entry.Name() == ".git":
		case entry.IsDir() && (hidden || leftOut(entry.Name())):
			_ = l.addFolder(path, true)
		case entry.IsDir():
			err = l.addFolder(path, false)
		case errStat == nil && info.IsDir():
			if !hidden {
				l.others = append(l.others, path+string(filepath.Separator))
			}
		case errStat == nil && !info.Mode().IsRegular(): // A pipe or a device: reading it might never end.
		default:
			err = l.addFile(path, hidden)
		}
		if err != nil && !hidden {
			return err
		}
	}
	return nil
}

func (l *Files) addFile(path string, hidden bool) error {
	runnable := format.IsYAML(path)
	if !runnable && !format.IsYAML(strings.ToLower(path)) && filepath.Ext(path) != ".json" {
		return nil
	}
	read := peek
	if runnable {
		read = format.ReadFile
	}
	data, err := read(path)
	switch {
	case err != nil && runnable:
		return err
	case saysProject.Match(data) && filepath.Base(path) == project.FileName:
	case isSteps(data):
	case saysCostTable.Match(data), !IsScenario(data):
		if runnable && !hidden {
			l.others = append(l.others, path)
		}
	case hidden || !runnable:
		l.hidden = append(l.hidden, path)
	default:
		l.Scenarios = append(l.Scenarios, Explicit(path))
	}
	return nil
}

// peek reads a file that will not run. That does not make it an input, so an output may still replace it.
func peek(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	data, err := format.ReadAll(path, file)
	return format.Text(data), err
}

func leftOut(folder string) bool {
	return folder == "testdata" || strings.HasPrefix(folder, ".") || strings.HasPrefix(folder, "_")
}

// saysScenario tells scenarios from the manifests beside them, also where the YAML is broken.
var saysScenario = regexp.MustCompile(`(?m)^(apiVersion:\s*["']?fauxkube\.dev/|kind:\s*["']?Scenario\b)`)

// saysCostTable matches the files of calibrate, which have the apiVersion of scenarios.
var saysCostTable = regexp.MustCompile(`(?m)^kind:\s*["']?` + format.CostTableKind + `\b`)

// saysKind matches the kinds of the documents in a file.
var saysKind = regexp.MustCompile(`(?m)^kind:\s*["']?(\w+)`)

// isSteps reports whether a file has steps for scenarios to include, and no other document.
func isSteps(data []byte) bool {
	kinds := saysKind.FindAllSubmatch(data, 2)
	return len(kinds) == 1 && string(kinds[0][1]) == format.StepsKind
}

// saysProject matches the project's file, which has that apiVersion too.
var saysProject = regexp.MustCompile(`\bkind["']?:\s*["']?` + project.Kind + `\b`)

// looksLikeScenario recognises scenarios that saysScenario misses: those in another layout or encoding, and those that have steps or
// expectations but lack apiVersion or kind. Loading the latter reports the mistake.
func looksLikeScenario(data []byte) bool {
	var document struct {
		APIVersion string `yaml:"apiVersion"`
		Kind       string
		Spec       struct{ Steps, Expect []yaml.Node }
	}
	if yaml.Unmarshal(data, &document) != nil {
		return false
	}
	incomplete := document.APIVersion == "" || document.Kind == ""
	return document.APIVersion == format.APIVersion && document.Kind == "Scenario" || incomplete && len(document.Spec.Steps)+len(document.Spec.Expect) > 0
}

// Notes names the files that none of the scenarios is or reads. filesOf returns what one reads.
func (l *Files) Notes(loaded []*scenarios.Scenario, filesOf func(*scenarios.Scenario) map[string][]byte) (notes []reports.Note) {
	if len(l.hidden)+len(l.others) == 0 {
		return nil
	}
	used := map[string]bool{}
	for _, s := range loaded {
		used[Absolute(s.File)] = true
		for path := range filesOf(s) {
			if !filepath.IsAbs(path) {
				path = filepath.Join(filepath.Dir(s.File), path)
			}
			used[Absolute(path)] = true
		}
	}
	for _, group := range []struct {
		subject, message string
		paths            []string
	}{
		{"scenarios", "these scenarios run only if they are named, because of their folder or extension: ", l.hidden},
		{"others", "skipped, because they are not scenarios and no scenario reads them: ", l.others},
	} {
		if paths := slices.DeleteFunc(group.paths, func(path string) bool { return used[Absolute(path)] }); len(paths) > 0 {
			notes = append(notes, reports.Note{Kind: reports.Skipped, Code: codeFileSkipped, Subject: group.subject, Message: group.message + strings.Join(paths, ", ")})
		}
	}
	return notes
}

// Absolute returns the path as it is if the current folder is unknown.
func Absolute(path string) string {
	if whole, err := filepath.Abs(path); err == nil {
		return whole
	}
	return path
}

// IsPath reports whether an argument cannot be a name in the library.
func IsPath(argument string) bool {
	return strings.ContainsRune(argument, '/') || strings.ContainsRune(argument, filepath.Separator) || format.IsYAML(argument)
}

// Explicit keeps a path from being taken for a name of the library.
func Explicit(path string) string {
	if IsPath(path) {
		return path
	}
	return "." + string(filepath.Separator) + path
}

// IsScenario reports whether a text is meant as a scenario, even if it has mistakes.
func IsScenario(data []byte) bool { return saysScenario.Match(data) || looksLikeScenario(data) }
