package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/library"
)

// loadAll is load for many arguments, which may also be folders. It reports everything that is wrong, not only the first.
// The notes name what the folders contain and is not used.
func (a *app) loadAll(arguments []string, l changes) ([]source, []reports.Note, error) {
	if len(arguments) == 0 && l.cluster != "" {
		sources, err := a.load("", l)
		return sources, nil, err
	}
	var found listing
	var problems []error
	for _, argument := range arguments {
		problems = append(problems, found.addShipped(argument))
	}
	var sources []source
	for _, file := range found.scenarios {
		some, err := a.load(file, l)
		sources, problems = append(sources, some...), append(problems, err)
	}
	if err := errors.Join(problems...); err != nil {
		return sources, nil, err
	}
	return sources, found.notes(sources), nil
}

// listing sorts the files below folders.
type listing struct {
	// scenarios are the arguments for load.
	scenarios []string
	// hidden are scenarios in folders that are left out, and others all files that could be scenarios by their names but are not.
	hidden, others []string
}

// add adds the files of a folder, written as itself or with /... at its end. Any other argument is a scenario.
func (l *listing) add(argument string) error {
	folder, all := strings.CutSuffix(argument, "...")
	if all {
		folder = filepath.Clean(folder)
	}
	if info, err := os.Stat(folder); !all && (err != nil || !info.IsDir() || slices.Contains(library.Names(), argument)) {
		l.scenarios = append(l.scenarios, argument)
		return nil
	} else if err != nil {
		return fmt.Errorf("%s: no such folder", folder)
	}
	before := len(l.scenarios)
	if err := l.addFolder(folder, false); err != nil {
		return err
	}
	if len(l.scenarios) == before {
		return fmt.Errorf("%s: no scenario in this folder: a scenario is a YAML file with kind: Scenario", folder)
	}
	return nil
}

// addFolder adds the files below a folder. Like go, it leaves out folders called testdata or with a dot or an underscore in front, and
// does not follow links to folders. It only looks for the scenarios in those, and ignores errors there.
func (l *listing) addFolder(folder string, hidden bool) error {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return fmt.Errorf("%s: %w", folder, reason(err))
	}
	for _, entry := range entries {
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

func (l *listing) addFile(path string, hidden bool) error {
	runnable := isYAML(path)
	if !runnable && !isYAML(strings.ToLower(path)) && filepath.Ext(path) != ".json" {
		return nil
	}
	data, err := format.ReadFile(path)
	switch {
	case err != nil && runnable:
		return err
	case saysCostTable.Match(data), !saysScenario.Match(data) && !looksLikeScenario(data):
		if runnable && !hidden {
			l.others = append(l.others, path)
		}
	case hidden || !runnable:
		l.hidden = append(l.hidden, path)
	default:
		l.scenarios = append(l.scenarios, explicit(path))
	}
	return nil
}

func leftOut(folder string) bool {
	return folder == "testdata" || strings.HasPrefix(folder, ".") || strings.HasPrefix(folder, "_")
}

// saysScenario tells scenarios from the manifests beside them, also where the YAML is broken.
var saysScenario = regexp.MustCompile(`(?m)^(apiVersion:\s*["']?fauxkube\.dev/|kind:\s*["']?Scenario\b)`)

// saysCostTable matches the files of calibrate, which have the apiVersion of scenarios.
var saysCostTable = regexp.MustCompile(`(?m)^kind:\s*["']?` + format.CostTableKind + `\b`)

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

// notes names the files that none of the sources is or reads.
func (l *listing) notes(sources []source) (notes []reports.Note) {
	if len(l.hidden)+len(l.others) == 0 {
		return nil
	}
	used := map[string]bool{}
	for _, s := range sources {
		used[absolute(s.scenario.File)] = true
		for path := range filesOf(s.scenario) {
			if !filepath.IsAbs(path) {
				path = filepath.Join(filepath.Dir(s.scenario.File), path)
			}
			used[absolute(path)] = true
		}
	}
	for _, group := range []struct {
		subject, message string
		paths            []string
	}{
		{"scenarios", "these scenarios run only if they are named, because of their folder or extension: ", l.hidden},
		{"others", "skipped, because they are not scenarios and no scenario reads them: ", l.others},
	} {
		if paths := slices.DeleteFunc(group.paths, func(path string) bool { return used[absolute(path)] }); len(paths) > 0 {
			notes = append(notes, reports.Note{Kind: reports.Skipped, Code: codeFileSkipped, Subject: group.subject, Message: group.message + strings.Join(paths, ", ")})
		}
	}
	return notes
}

// absolute returns the path as it is if the current folder is unknown.
func absolute(path string) string {
	if whole, err := filepath.Abs(path); err == nil {
		return whole
	}
	return path
}
