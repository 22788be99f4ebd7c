package baseline

import (
	"cmp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/internal/setup"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

const codeSettingsDiffer reports.Code = "settings-differ"

// compareSettings finds the settings that differ between the runs of any seed, and the versions of Kubernetes that they have.
func (s *Scenario) compareSettings(pairs []pair) {
	for _, p := range pairs {
		before, after := &p.before.Cluster, &p.after.Cluster
		differences := setup.Differences(before, after)
		if was, is := p.before.CostTable, p.after.CostTable; was != nil && is != nil && !was.Same(is) {
			differences = append(differences, setup.Difference{Name: "the cost table", Before: was.String(), After: is.String()})
		}
		for _, d := range differences {
			if !slices.Contains(s.settings, d) {
				s.settings = append(s.settings, d)
			}
		}
		s.compareVersions(before.Kubernetes, after.Kubernetes)
	}
}

// sameControlPlane reports whether both runs have simulated API servers and components with the same settings and costs.
func (p pair) sameControlPlane() bool {
	before, after := &p.before.Cluster, &p.after.Cluster
	return after.APIServers > 0 && len(setup.Differences(before, after)) == 0 && p.before.CostTable.Same(p.after.CostTable) &&
		p.before.Repeating == nil && p.after.Repeating == nil
}

func (s *Scenario) compareVersions(before, after string) {
	if before != after {
		s.versions = appendNew(appendNew(s.versions, before), after)
	}
}

// versionOf returns the version of Kubernetes of a comparison's run. Only a run with another version than the default has a note.
func (c *candidateRuns) versionOf(run *comparison.Run) string {
	if i := slices.IndexFunc(run.Notes, func(n reports.Note) bool { return n.Code == reports.CodeKubernetesVersion }); i >= 0 {
		return run.Notes[i].Subject
	}
	return cmp.Or(c.document.Kubernetes, "v1.36")
}

// settingNotes returns a note for each scenario with other settings, and a warning if versions of Kubernetes are compared.
func (r *Result) settingNotes() (all []reports.Note) {
	var versions []string
	for _, s := range r.Scenarios {
		versions = append(versions, s.versions...)
		if len(s.settings) > 0 {
			text := s.Name + ": " + setup.Text(s.settings)
			all = append(all, reports.Note{Kind: reports.Remark, Code: codeSettingsDiffer, Subject: s.Name, Message: text})
		}
	}
	return append(setup.VersionNotes(versions...), all...)
}

// shownSettings is the number of settings that a terminal keeps when it is short of room.
const shownSettings = 4

// settingTable has each difference once. It names the scenarios that have it, unless all do.
func (r *Result) settingTable() sheet.Section {
	var all []setup.Difference
	scenarios := map[setup.Difference][]string{}
	for _, s := range r.Scenarios {
		for _, d := range s.settings {
			if scenarios[d] == nil {
				all = append(all, d)
			}
			scenarios[d] = append(scenarios[d], s.Name)
		}
	}
	var rows [][]string
	for _, d := range all {
		name := strings.TrimPrefix(d.Name, "the ")
		if len(scenarios[d]) < len(r.Scenarios) {
			name += ", in " + nameList(scenarios[d])
		}
		rows = append(rows, []string{name, d.Before, d.After})
	}
	table := sheet.Table([]string{"setting", "was", "is"}, rows)
	return sheet.Section{Title: "Settings that differ", Shown: sheet.EvenQuiet, LeastRows: shownSettings, Table: table}
}

// advice says what to do about a regression.
func (r *Result) advice() string {
	if r.from != "" {
		return "correct what has changed since " + r.from + ", unless the result is intended"
	}
	if slices.ContainsFunc(r.Scenarios, func(s *Scenario) bool { return len(s.settings) > 0 && len(s.Problems)+len(s.worse()) > 0 }) {
		return "check the settings that differ, and other changes of the scenario; if they are intended, write a new baseline with --json"
	}
	return "find what has changed since the baseline; if it is intended, write a new one with --json"
}
