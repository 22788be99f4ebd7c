package baseline

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
)

// scenarioRuns are the runs of each scenario.
type scenarioRuns struct {
	names []string
	runs  map[string][]*reports.Report
	// plain are the names of the scenarios without their files.
	plain map[string]string
}

// byScenario sorts runs by the name of their scenario. severalFiles are the names that several files have.
func byScenario(runs []*reports.Report, severalFiles map[string]bool) scenarioRuns {
	all := scenarioRuns{runs: map[string][]*reports.Report{}, plain: map[string]string{}}
	for _, r := range runs {
		name := r.Scenario.Name
		if severalFiles[name] {
			name = nameWithFile(r)
		}
		if all.runs[name] == nil {
			all.names = append(all.names, name)
			all.plain[name] = r.Scenario.Name
		}
		all.runs[name] = append(all.runs[name], r)
	}
	return all
}

// rename adopts the names in later for scenarios whose paths are only spelled differently. It skips ambiguous matches.
func (all *scenarioRuns) rename(later scenarioRuns) {
	same := func(a, b *reports.Report) bool {
		return a.Scenario.Name == b.Scenario.Name && sameFile(fileOf(a), fileOf(b))
	}
	for i, name := range all.names {
		if later.runs[name] != nil {
			continue
		}
		var found []string
		for _, l := range later.names {
			if all.runs[l] == nil && same(all.runs[name][0], later.runs[l][0]) {
				found = append(found, l)
			}
		}
		if len(found) != 1 || all.countSame(later.runs[found[0]][0], same) != 1 {
			continue
		}
		all.names[i] = found[0]
		all.runs[found[0]], all.plain[found[0]] = all.runs[name], all.plain[name]
		delete(all.runs, name)
	}
}

// countSame returns how many scenarios may be that of a run.
func (all *scenarioRuns) countSame(r *reports.Report, same func(a, b *reports.Report) bool) (count int) {
	for _, name := range all.names {
		if same(all.runs[name][0], r) {
			count++
		}
	}
	return count
}

// sameFile reports whether one path is the end of the other.
func sameFile(a, b string) bool {
	for strings.HasPrefix(a, "../") {
		a = a[len("../"):]
	}
	for strings.HasPrefix(b, "../") {
		b = b[len("../"):]
	}
	return a == b || strings.HasSuffix(a, "/"+b) || strings.HasSuffix(b, "/"+a)
}

// fileOf returns the normalised path of a run's scenario.
func fileOf(r *reports.Report) string {
	if r.Scenario.File == "" {
		return ""
	}
	return path.Clean(strings.ReplaceAll(r.Scenario.File, `\`, "/"))
}

func nameWithFile(r *reports.Report) string {
	return fmt.Sprintf("%s (%s)", r.Scenario.Name, fileOf(r))
}

// unmatched returns the scenarios of the same plain name that others lack.
func (all *scenarioRuns) unmatched(plain string, others scenarioRuns) []string {
	return slices.DeleteFunc(slices.Clone(all.names), func(name string) bool { return all.plain[name] != plain || others.runs[name] != nil })
}

// ambiguous returns the names that several files on one side share. Only for these do paths matter.
func ambiguous(sides ...[]*reports.Report) map[string]bool {
	found := map[string]bool{}
	for _, runs := range sides {
		files := map[string]string{}
		for _, r := range runs {
			file, known := files[r.Scenario.Name]
			if known && file != fileOf(r) {
				found[r.Scenario.Name] = true
			}
			files[r.Scenario.Name] = fileOf(r)
		}
	}
	return found
}
