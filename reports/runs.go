package reports

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// WriteRuns writes runs with several seeds for a terminal: one line per scenario, and for failures the properties, the
// seeds, and the findings of the first failing run.
func WriteRuns(w io.Writer, runs []*Report, s Screen) error {
	p := &printer{w: w, screen: s}
	for _, g := range groups(runs) {
		if failing := g.failing(); len(failing) > 0 || !s.Quiet {
			p.group(g, len(failing))
		}
	}
	return p.err
}

// shownCases is the maximum number of failing properties to list per scenario.
const shownCases = 5

func (p *printer) group(g *group, failing int) {
	var simulated float64
	for _, r := range g.runs {
		simulated += r.SimulatedSeconds
	}
	word, verdict, seeds := "ok  ", Held, layout.Count(len(g.runs), "seed")
	if failing > 0 {
		word, verdict = "FAIL", Failed
	}
	if failing > 0 && len(g.runs) > 1 {
		seeds = fmt.Sprintf("%d of %s failed", failing, seeds)
	}
	width := p.screen.text()
	names := min(max(width-56, 20), 32)
	name := layout.Cut(layout.OneLine(g.name), names)
	line := fmt.Sprintf("%s  %s  %s simulated in %s", name+strings.Repeat(" ", names-layout.Width(name)), seeds, seconds(simulated), seconds(g.hostSeconds()))
	p.printf("%s  %s\n", p.screen.colored(word, verdict), layout.Cut(line, width-6))
	lines := g.trafficLines("      ", p.screen)
	if failing == 0 {
		lines = append(lines, g.notes(width)...)
	} else {
		lines = append(lines, g.failures(width, p.screen.Verbose)...)
	}
	for _, line := range lines {
		p.printf("%s\n", line)
	}
}

// shownNotes is the maximum number of notes to print for a scenario that held.
const shownNotes = 3

// notes returns remarks about a scenario that held, without duplicates from different seeds.
func (g *group) notes(width int) (lines []string) {
	const indent = "      "
	var all []string
	seen := map[string]bool{}
	add := func(key, text string) {
		if !seen[key] {
			seen[key] = true
			all = append(all, text)
		}
	}
	for _, r := range g.runs {
		if images := r.Cluster.AssumedExits; len(images) > 0 {
			add("exits", "assumed to exit after 1s, with code 0 unless described otherwise: "+strings.Join(images, ", "))
		}
		if images := r.Cluster.AssumedUsage; len(images) > 0 {
			add("usage", assumedUsage+strings.Join(images, ", "))
		}
	}
	all = append(all, g.bySeed(func(r *Report) []string { return slices.DeleteFunc(slices.Clone(r.Notes), r.isAboutTraffic) })...)
	for _, r := range g.runs {
		for i := range r.Expectations {
			if e := &r.Expectations[i]; e.Message != "" { // Times in it differ between seeds.
				add("expectation "+e.ID, e.Title()+": "+e.Message)
			}
		}
	}
	for _, r := range g.runs {
		if images := r.Cluster.DefaultImages; len(images) > 0 {
			add("images", "the behaviour of these images is assumed, and their command and args are ignored: "+strings.Join(images, ", "))
		}
		if kinds := r.Cluster.SkippedKinds; len(kinds) > 0 {
			add("kinds", "skipped, not served: "+strings.Join(kinds, ", "))
		}
	}
	for i, text := range all {
		if i == shownNotes-1 && len(all) > shownNotes {
			return append(lines, fmt.Sprintf("%s%d more notes; `fauxkube run` with --verbose shows all", indent, len(all)-i))
		}
		lines = append(lines, layout.Abridge(text, indent+"note: ", indent+"  ", width, longNote)...)
	}
	return lines
}

// failures lists the failing properties with their seeds, and the findings of the first failing seed.
func (g *group) failures(width int, verbose bool) (lines []string) {
	const indent = "      "
	room := maxLines - 4
	if verbose {
		room = everything
	}
	if len(g.runs) > 1 {
		var blocks [][]string
		for _, c := range g.cases() {
			seeds := "seeds " + strings.Trim(fmt.Sprint(c.seeds), "[]")
			if len(c.seeds) == len(g.runs) {
				seeds = "all seeds"
			}
			if len(c.seeds) > 0 {
				blocks = append(blocks, layout.Limit(layout.Wrap(layout.Shorten(c.name, max(width/2, minName-len(indent)))+": failed with "+seeds, indent, indent+"  ", width), 1, width))
			}
		}
		lines = fit(blocks, min(room, shownCases), indent, width)
	}
	for _, r := range g.runs {
		if r.Held() {
			continue
		}
		deeper := indent
		if len(g.runs) > 1 {
			lines = append(lines, fmt.Sprintf("%sseed %d:", indent, r.Seed))
			deeper += "  "
		}
		lines = append(lines, r.failure(deeper, room-len(lines), width)...)
		return append(lines, indent+"repeat with: "+r.Repeat)
	}
	return lines
}
