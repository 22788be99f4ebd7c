package cli

import (
	"fmt"
	"strconv"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/page"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/hunt"
)

// huntPrinter prints the progress and the outcome of a hunt. What matters most comes last, because a terminal shows the end.
type huntPrinter struct {
	app  *app
	line *progressLine
	// explained is the number of findings whose shrinking has begun.
	explained int
}

// wrap prints a text in lines that fit.
func (p *huntPrinter) wrap(text, first, others string) {
	for _, line := range layout.Wrap(text, first, others, p.app.out.width()) {
		fmt.Fprintln(p.app.out, line)
	}
}

// println prints a line that must not be wrapped, such as a command.
func (p *huntPrinter) println(indent, text string) {
	fmt.Fprintln(p.app.out, indent+layout.Printable(text))
}

// progress is hunt.Options.Progress.
func (p *huntPrinter) progress(phase hunt.Phase, o *hunt.Outcome) {
	switch phase {
	case hunt.Resumed:
		p.resumed(o)
	case hunt.Drilling:
		p.line.draw(func() string { return "the drill: lost nodes and zones, drains, roll-outs" })
	case hunt.Trying:
		p.line.draw(func() string {
			h := o.Hunt
			return fmt.Sprintf("%s runs  %.1f/s  %v simulated  %d rare states  %d findings", thousands(uint64(h.Tried)), float64(h.Tried-o.Resumed)/o.Took.Seconds(),
				(time.Duration(h.Simulated) * time.Second).Round(time.Minute), len(h.Marks()), len(h.Groups()))
		})
	case hunt.Tried:
		p.line.clear()
		p.figures(o)
	case hunt.Explaining:
		if p.explained++; p.explained == 1 {
			fmt.Fprintf(p.app.out, "findings: %d, which are now made as small as possible\n", len(o.Hunt.Groups()))
		}
		p.line.draw(func() string {
			return fmt.Sprintf("finding %d: looking for the smallest scenario that shows it", p.explained)
		})
	}
}

// resumed says what earlier hunts have to do with this one.
func (p *huntPrinter) resumed(o *hunt.Outcome) {
	say := func(format string, args ...any) { p.wrap(o.Scenario+": "+fmt.Sprintf(format, args...), "", "  ") }
	if e := o.Earlier; e != nil {
		why := "scenario or options are not those of the last hunt"
		if e.Build != batch.Build() {
			why = fmt.Sprintf("the last hunt was done by another build (%s)", e.Build)
		}
		say("%s: beginning anew", why)
		p.wrap(fmt.Sprintf("its journal has %s with %s, and is kept as %s", layout.Count(e.Runs, "run"), layout.Count(e.Findings, "finding"), e.Path), "  ", "  ")
	}
	if o.Resumed > 0 {
		say("going on after %s runs with these seeds; --fresh begins anew", thousands(uint64(o.Resumed)))
	}
	if n := o.Hunt.Others(); n > 0 {
		say("%s runs of earlier hunts with other seeds do not count here", thousands(uint64(n)))
	}
}

// mostKinds is how many kinds of faults are listed. The page has them all.
const mostKinds = 5

// figures says how much was tried, how long it took to recover, and how many rare states were reached.
func (p *huntPrinter) figures(o *hunt.Outcome) {
	out, all := p.app.out, o.Page()
	p.wrap(fmt.Sprintf("%s: %s; to be survived: %s", all.Scenario, all.Summary, all.Budget), "", "  ")
	rows := [][]string{{"slowest to recover from", "times", "average", "longest", "seed"}}
	for _, k := range all.Kinds {
		if len(rows) <= mostKinds && k.Most >= 1 {
			rows = append(rows, []string{k.Name, strconv.Itoa(k.Count), fmt.Sprintf("%.0fs", k.Average), fmt.Sprintf("%.0fs", k.Most), uintText(k.Seed)})
		}
	}
	if len(rows) > 1 {
		fmt.Fprintln(out)
		for _, line := range layout.Table(rows, func(column int) bool { return column > 0 }, out.width()) {
			p.println("  ", line)
		}
		p.wrap("Times count from when a fault begins, and include faults that overlap it. To get a seed's run as a scenario:", "  ", "  ")
		p.println("  ", all.Again)
	}
	varied := ""
	if o.Hunt.Varied > 0 {
		varied = fmt.Sprintf("; %d runs follow up on earlier seeds", o.Hunt.Varied)
	}
	fmt.Fprintf(out, "\ncoverage: the runs reached %d of %d rare states of the cluster%s\n", len(o.Hunt.Marks()), len(all.Marks), varied)
}

// outcome prints the first story, the findings, the notes and the verdict. A hunt that has not finished gets no verdict.
func (p *huntPrinter) outcome(o *hunt.Outcome, finished bool) error {
	out := p.app.out
	p.line.clear()
	if o.Hunt == nil {
		if !finished {
			return nil
		}
		fmt.Fprintf(out, "%s fails without any fault, so there is nothing to hunt for yet:\n\n", o.Scenario)
		err := o.Survey.WriteTerminal(out, p.app.layout(false, true)) // The short form leaves out findings and notes.
		fmt.Fprintln(out, "\nMake it hold with fauxkube run first.")
		return err
	}
	saturation, notes := reports.SaturationLines(o.Tally().Notes, out.width())
	for _, line := range saturation {
		fmt.Fprintln(out, line)
	}
	if err := p.firstStory(o); err != nil {
		return err
	}
	if o.PlanPath != "" {
		p.println("the run of this seed: ", layout.Command("fauxkube", "run", o.PlanPath))
	}
	fmt.Fprintln(out)
	p.findings(o.Page().Findings)
	for _, line := range reports.NoteLines(notes, "", out.width()) {
		fmt.Fprintln(out, line)
	}
	if !finished {
		p.wrap("not finished; the same command goes on from here, and explains what was found", "", "  ")
		return nil
	}
	word := "held"
	if o.Failed() {
		word = "FAILED"
	}
	p.wrap(fmt.Sprintf("%s  %s: %v", word, o.Scenario, o), "", "  ")
	p.println("everything on a page: ", o.PagePath)
	if o.EarlierFolder != "" {
		p.wrap("what earlier hunts found is in "+o.EarlierFolder, "", "  ")
	}
	return nil
}

func (p *huntPrinter) firstStory(o *hunt.Outcome) error {
	for _, f := range o.Findings {
		if f.Story != nil {
			fmt.Fprintln(p.app.out)
			return f.Story.WriteText(p.app.out, p.app.out.width())
		}
	}
	return nil
}

// findings lists the findings with the commands that repeat them.
func (p *huntPrinter) findings(all []page.HuntFinding) {
	for i, f := range all {
		if f.Beyond != "" {
			f.Title += " (beyond the budget: " + f.Beyond + ")"
		} else if f.Filtered {
			f.Title += " (filtered or accepted)"
		}
		p.wrap(f.Title, fmt.Sprintf("%2d. ", i+1), "    ")
		if f.Answer != "" {
			p.wrap(f.Answer, "    result: ", "            ")
		}
		if f.Cause != "" {
			p.wrap(f.Cause, "    cause:  ", "            ")
		}
		if f.Size != "" {
			f.Count += "; shrunk to " + f.Size
		}
		p.wrap(f.Count, "    ", "    ")
		p.println("    ", f.Repeat)
		if f.Note != "" {
			p.wrap(f.Note, "    ", "    ")
		}
	}
	if len(all) > 0 {
		fmt.Fprintln(p.app.out)
	}
}
