package wording

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
)

// group contains all runs of a scenario.
type group struct {
	name string
	runs []*reports.Report
}

func groups(runs []*reports.Report) []*group {
	var all []*group
	byKey := map[string]*group{}
	for _, r := range runs {
		key := r.Scenario.File + "\x00" + r.Scenario.Name
		g := byKey[key]
		if g == nil {
			g = &group{name: r.Scenario.Name}
			byKey[key] = g
			all = append(all, g)
		}
		g.runs = append(g.runs, r)
	}
	return all
}

func (g *group) hostSeconds() (sum float64) {
	for _, r := range g.runs {
		sum += r.Host.Seconds
	}
	return sum
}

// remarks returns the notes of all runs without duplicates, except those about saturation, and what became of their requests.
func (g *group) remarks() []string {
	var all []string
	for _, line := range g.traffic("") {
		all = append(all, line.Text)
	}
	for _, h := range g.harms(nil) {
		if !h.InReason { // Saturation has a place of its own.
			all = append(all, "harm: "+h.Text)
		}
	}
	for _, n := range g.notes(func(n reports.Note) bool { return n.Code != reports.CodeRequestsSent && !reports.IsSaturation(n) }, true) {
		all = append(all, n.Message)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// notes returns the selected notes of all runs without duplicates. Those that not every run has come last, and begin with their seeds.
// If the text of a note differs between seeds, only the first text is returned, unless everyText is set.
func (g *group) notes(selected func(reports.Note) bool, everyText bool) []reports.Note {
	type variant struct {
		reports.NoteKey
		text string
	}
	var all, common, rare []reports.Note
	seeds, seedsOfKey := map[variant][]uint64{}, map[reports.NoteKey][]uint64{}
	for _, r := range g.runs {
		for _, n := range r.AllNotes() {
			v := variant{n.Key(), n.Message}
			if !selected(n) || slices.Contains(seeds[v], r.Seed) {
				continue
			}
			if seedsOfKey[v.NoteKey] == nil || everyText && seeds[v] == nil {
				all = append(all, n)
			}
			seeds[v], seedsOfKey[v.NoteKey] = append(seeds[v], r.Seed), append(seedsOfKey[v.NoteKey], r.Seed)
		}
	}
	for _, n := range all {
		with := seeds[variant{n.Key(), n.Message}]
		if !everyText && len(seedsOfKey[n.Key()]) > len(with) {
			n.Message += fmt.Sprintf(" (seed %d; the details differ between seeds)", with[0])
			with = seedsOfKey[n.Key()]
		}
		switch {
		case !slices.ContainsFunc(g.runs, func(r *reports.Report) bool { return !slices.Contains(with, r.Seed) }):
			common = append(common, n)
			continue
		case len(with) == 1:
			n.Message = fmt.Sprintf("seed %d: %s", with[0], n.Message)
		default:
			n.Message = fmt.Sprintf("seeds %s: %s", units.Numbers(with), n.Message)
		}
		rare = append(rare, n)
	}
	return append(common, rare...)
}

// saturation returns a message for each resource that ran out in any run of a scenario.
func (g *group) saturation() []string { return messages(g.notes(reports.IsSaturation, false)) }
