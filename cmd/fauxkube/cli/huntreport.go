package cli

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/page"
	"github.com/fauxkube/fauxkube/scenarios/hunt"
	"github.com/fauxkube/fauxkube/sim/marks"
)

// huntReport prints what a hunt has found, and writes the files. What matters most comes last: a terminal shows the end.
type huntReport struct {
	app     *app
	flags   *huntFlags
	source  source
	folder  *huntFolder
	workers *huntWorkers
	hunt    *hunt.Hunt
	page    page.Hunt
	html    *output // of --html
}

// wrap prints a text in lines that fit.
func (w *huntReport) wrap(text, first, others string) {
	for _, line := range layout.Wrap(text, first, others, w.app.out.width()) {
		fmt.Fprintln(w.app.out, line)
	}
}

// begin says what earlier hunts have to do with this one.
func (w *huntReport) begin(renewed bool) {
	name := w.folder.scenario + ": "
	if renewed {
		w.wrap(name+"scenario, budget or program are not those of the last hunt: beginning anew", "", "  ")
	}
	if w.hunt.Tried > 0 {
		w.wrap(fmt.Sprintf("%sgoing on after %s runs with these seeds; --fresh begins anew", name, thousands(uint64(w.hunt.Tried))), "", "  ")
	}
	if n := w.hunt.Others(); n > 0 {
		w.wrap(fmt.Sprintf("%s%s runs of earlier hunts with other seeds do not count here", name, thousands(uint64(n))), "", "  ")
	}
}

// mostKinds is how many kinds of faults are listed. The page has them all.
const mostKinds = 5

// summary says how much was tried, and how long it took to recover.
func (w *huntReport) summary(tried int, took time.Duration) {
	out, h := w.app.out, w.hunt
	w.page = page.Hunt{
		Scenario: w.folder.scenario, Budget: h.Budget().String(), Repeat: w.repeat(""), Again: w.repeat("SEED"),
		Summary: fmt.Sprintf("%s runs in %v, %v simulated", thousands(uint64(tried)), took.Round(100*time.Millisecond), shortly(time.Duration(h.Simulated)*time.Second)),
	}
	if earlier := h.Tried - tried; earlier > 0 {
		w.page.Summary = thousands(uint64(earlier)) + " earlier runs and " + w.page.Summary
	}
	w.wrap(fmt.Sprintf("%s: %s; to be survived: %v", w.page.Scenario, w.page.Summary, h.Budget()), "", "  ")
	rows := [][]string{{"slowest to recover from", "times", "average", "longest", "seed"}}
	for _, k := range h.Figures() {
		if k.Settled == 0 {
			continue
		}
		average := k.Sum / float64(k.Settled)
		w.page.Kinds = append(w.page.Kinds, page.HuntKind{Name: k.Kind, Count: k.Count, Average: average, Most: k.Worst, Seed: k.WorstSeed})
		if len(rows) <= mostKinds && k.Worst >= 1 {
			rows = append(rows, []string{k.Kind, strconv.Itoa(k.Count), fmt.Sprintf("%.0fs", average), fmt.Sprintf("%.0fs", k.Worst), uintText(k.WorstSeed)})
		}
	}
	if s := h.Scheduling; s.Runs > 0 {
		w.page.Scheduling = fmt.Sprintf("pods waited for the scheduler for %v (p99, average of the runs), at most %v, with seed %d", milliseconds(s.Sum/float64(s.Runs)), milliseconds(s.Worst), s.WorstSeed)
	}
	if len(rows) == 1 {
		return
	}
	fmt.Fprintln(out)
	for _, line := range layout.Table(rows, func(column int) bool { return column > 0 }, out.width()) {
		fmt.Fprintln(out, "  "+line)
	}
	w.wrap("Times count from when a fault begins, and include faults that overlap it. To get a seed's run as a scenario:", "  ", "  ")
	fmt.Fprintln(out, "  "+w.repeat("SEED"))
}

// shortly is a long duration without its seconds.
func shortly(d time.Duration) string { return strings.TrimSuffix(d.Round(time.Minute).String(), "0s") }

func milliseconds(ms float64) time.Duration {
	return time.Duration(ms * float64(time.Millisecond)).Round(time.Millisecond)
}

// repeat is the command that hunts in the scenario again, with one seed if it is given.
func (w *huntReport) repeat(seed string) string {
	words := append([]string{"fauxkube", "hunt"}, w.source.words...)
	if w.flags.budget != "" {
		words = append(words, "--budget", w.flags.budget)
	}
	if len(w.flags.only) > 0 {
		words = append(words, "--only", strings.Join(w.flags.only, ","))
	}
	for _, name := range w.flags.ignore {
		words = append(words, "--ignore", name)
	}
	if len(w.flags.bugs) > 0 {
		words = append(words, "--plant", strings.Join(w.flags.bugs, ","))
	}
	switch {
	case seed != "":
		words = append(words, "--seeds", seed+"-"+seed, "--out", "again") // A single number would be a number of seeds.
	case len(w.flags.seeds) > 0:
		words = append(words, "--seeds", ranges(w.flags.seeds))
	case w.flags.lasts > 0:
		words = append(words, "--for", w.flags.lasts.String())
	}
	if seed == "" && w.flags.shard != "" {
		words = append(words, "--shard", w.flags.shard)
	}
	return layout.Command(words...)
}

// ranges writes seeds as --seeds takes them, such as 1-200,305-305.
func ranges(seeds []uint64) string {
	var parts []string
	for i := 0; i < len(seeds); {
		end := i + 1
		for end < len(seeds) && seeds[end] == seeds[end-1]+1 {
			end++
		}
		parts = append(parts, fmt.Sprintf("%d-%d", seeds[i], seeds[end-1]))
		i = end
	}
	return strings.Join(parts, ",")
}

// marks counts the rare states that trials have reached. The page lists them.
func (w *huntReport) marks() {
	reached := w.hunt.Marks()
	for _, name := range marks.Names() {
		w.page.Marks = append(w.page.Marks, page.HuntMark{Name: name, Count: reached[name]})
	}
	varied := ""
	if w.hunt.Varied > 0 {
		varied = fmt.Sprintf("; %d runs vary earlier plans", w.hunt.Varied)
	}
	fmt.Fprintf(w.app.out, "\n%d of %d rare states were reached%s\n", len(reached), len(marks.Names()), varied)
}

// idle says why the hunt shows nothing; "" if it does: no fault took place, or a planted bug never had an effect.
func (w *huntReport) idle(ctx context.Context) (string, error) {
	if err := w.hunt.Idle(); err != nil {
		return err.Error(), nil
	}
	bugs, compared, err := w.hunt.WithoutEffect(ctx, w.workers)
	if err != nil || len(bugs) == 0 {
		return "", err
	}
	return fmt.Sprintf("the planted bug %s was never reached: %d runs are exactly the same without it. Hunt in a scenario with what the bug is about (fauxkube list bugs)",
		strings.Join(bugs, ", "), compared), nil
}

// tell explains the findings, and says in the end what the hunt comes to. It returns errFailed if something broke within the budget, or if
// the hunt shows nothing.
func (w *huntReport) tell(ctx context.Context) (err error) {
	w.marks()
	w.page.Omissions = w.hunt.Omissions()
	if w.page.Idle, err = w.idle(ctx); err != nil {
		return err
	}
	aside, err := w.folder.putAside()
	if err != nil {
		return err
	}
	if n := len(w.hunt.Groups()); n > 0 && w.flags.stories > 0 {
		fmt.Fprintf(w.app.out, "findings: %d, which are now made as small as possible\n", n)
	}
	if err := w.stories(ctx); err != nil {
		if ctx.Err() != nil {
			w.soFar()
		}
		return err
	}
	if err := w.writePlan(); err != nil {
		return err
	}
	var text bytes.Buffer
	if err := w.page.WriteHTML(&text); err != nil {
		return err
	}
	path := w.folder.in(w.folder.scenario + ".html")
	if err := w.folder.write(path, text.Bytes()); err != nil {
		return err
	}
	if err := w.html.fill(w.writeWithoutLinks); err != nil {
		return err
	}
	w.verdict(path)
	if aside != "" && !w.folder.dropRepeated(aside) {
		w.wrap("what earlier hunts found is in "+aside, "", "  ")
	}
	if w.page.Failed() {
		return errFailed
	}
	return nil
}

// writeWithoutLinks writes the page so that it can be passed on without the other files.
func (w *huntReport) writeWithoutLinks(to io.Writer) error {
	alone := w.page
	alone.Findings = slices.Clone(alone.Findings)
	for i := range alone.Findings {
		alone.Findings[i].Story = ""
	}
	return alone.WriteHTML(to)
}

// soFar lists what an interrupted hunt has found.
func (w *huntReport) soFar() {
	fmt.Fprintln(w.app.out)
	for i, g := range w.hunt.Groups() {
		w.wrap(g.String(), fmt.Sprintf("%2d. ", i+1), "    ")
		w.wrap(w.count(g), "    ", "    ")
	}
	w.wrap("interrupted; the same command goes on from here, and explains what was found", "", "  ")
}

// count says in how many runs something was found, and with which seeds.
func (w *huntReport) count(g *hunt.Group) string {
	const most = 4
	var seeds []string
	for _, seed := range g.Seeds[:min(len(g.Seeds), most)] {
		seeds = append(seeds, uintText(seed))
	}
	text := fmt.Sprintf("%d of %d runs, seed %s", g.Runs, w.hunt.Tried, strings.Join(seeds, ", "))
	if more := len(g.Seeds) - most; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

// verdict lists the findings with the commands that repeat them, and says what the hunt comes to.
func (w *huntReport) verdict(path string) {
	fmt.Fprintln(w.app.out)
	for i := range w.page.Findings {
		f := &w.page.Findings[i]
		title := f.Title
		if f.Beyond != "" {
			title += " (beyond the budget: " + f.Beyond + ")"
		}
		w.wrap(title, fmt.Sprintf("%2d. ", i+1), "    ")
		details := f.Count
		if f.Size != "" {
			details += "; shrunk to " + f.Size
		}
		w.wrap(details, "    ", "    ")
		fmt.Fprintln(w.app.out, "    "+f.Repeat)
		if f.Note != "" {
			w.wrap(f.Note, "    ", "    ")
		}
	}
	word := "held"
	if w.page.Failed() {
		word = "FAILED"
	}
	if len(w.page.Findings) > 0 {
		fmt.Fprintln(w.app.out)
	}
	for _, note := range w.page.Omissions {
		w.wrap(note, "note: ", "  ")
	}
	w.wrap(fmt.Sprintf("%s  %s: %s", word, w.folder.scenario, w.outcome()), "", "  ")
	fmt.Fprintln(w.app.out, "everything on a page: "+path)
}

// outcome is the result in a sentence.
func (w *huntReport) outcome() string {
	within := 0
	for i := range w.page.Findings {
		if w.page.Findings[i].Beyond == "" {
			within++
		}
	}
	runs := fmt.Sprintf(" in %s runs", thousands(uint64(w.hunt.Tried)))
	if w.hunt.Tried == 1 {
		runs = " in 1 run"
	}
	if w.flags.shard != "" {
		runs += " of shard " + w.flags.shard
	}
	text := "nothing broke" + runs
	switch beyond := len(w.page.Findings) - within; {
	case within == 1:
		text = "1 thing broke" + runs
	case within > 0:
		text = fmt.Sprintf("%d things broke%s", within, runs)
	case beyond > 0:
		text = "nothing broke within the budget" + runs
	}
	if n := w.hunt.LeftOut; n > 0 {
		text += fmt.Sprintf("; %d of them had only findings of kinds that --only leaves out", n)
	}
	if w.page.Idle != "" {
		text += ", but " + w.page.Idle
	}
	return text
}
