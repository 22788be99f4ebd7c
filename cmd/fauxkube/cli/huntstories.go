package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/page"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/hunt"
)

var notInNames = regexp.MustCompile(`[^a-z0-9]+`)

// mostReasons is how many different reasons for one finding are explained.
const mostReasons = 3

// stories adds the findings to the page. Runs that a story does not explain become a finding of their own, after the others.
func (w *huntReport) stories(ctx context.Context) error {
	groups, reasons := w.hunt.Groups(), map[string]int{}
	for i := 0; i < len(groups); i++ {
		g := groups[i]
		name := strings.Trim(notInNames.ReplaceAllString(strings.ToLower(g.What), "-"), "-")
		path := w.folder.free(fmt.Sprintf("%s-%d-%s", w.folder.scenario, i+1, strings.Trim(name[:min(len(name), 40)], "-")))
		f := page.HuntFinding{Title: g.String(), Beyond: g.Beyond, Count: w.count(g), Repeat: w.repeat(uintText(g.Seed))}
		if reasons[g.What]++; uint(i) >= w.flags.stories || reasons[g.What] > mostReasons {
			f.Note = "not shrunk; the whole run is " + path + ".yaml"
			if err := writeFile(path+".yaml", []byte((&hunt.Shrunk{Trial: g.Best, Finding: &g.Finding}).File())); err != nil {
				return err
			}
		} else {
			line := w.app.newProgressLine(false)
			line.draw(func() string {
				return fmt.Sprintf("finding %d of %d: looking for the smallest scenario that shows it", i+1, len(groups))
			})
			small, err := hunt.Shrink(ctx, w.workers, g.Best, &g.Finding)
			if line.clear(); err != nil {
				return err
			}
			if explained, others := g.Split(small); others != nil {
				f.Count, groups = w.count(explained), append(groups, others)
			}
			if err := w.story(ctx, path, small, &f); err != nil {
				return err
			}
		}
		if g.Upstream != "" {
			f.Title += " (a known bug of Kubernetes v1.36)"
			f.Note = strings.TrimPrefix(fmt.Sprintf("%s; see fauxkube show %s; --ignore %[2]s accepts it", f.Note, g.Upstream), "; ")
		} else if reasons[g.What] > 1 {
			f.Title += ", for another reason"
		}
		w.page.Findings = append(w.page.Findings, f)
	}
	return nil
}

// writePlan writes the run of a single seed as a scenario, for run and log.
func (w *huntReport) writePlan() error {
	if len(w.flags.seeds) != 1 {
		return nil
	}
	path := w.folder.free(fmt.Sprintf("%s-seed-%d", w.folder.scenario, w.flags.seeds[0])) + ".yaml"
	fmt.Fprintln(w.app.out, "the run of this seed: "+layout.Command("fauxkube", "run", path))
	return writeFile(path, []byte(hunt.FoundBy+"the faults and operations of one seed\n"+w.hunt.Plan(w.flags.seeds[0]).Scenario))
}

// story writes the files of a finding, and completes its line. The first story is also printed.
func (w *huntReport) story(ctx context.Context, path string, small *hunt.Shrunk, f *page.HuntFinding) error {
	if err := writeFile(path+".yaml", []byte(small.File())); err != nil {
		return err
	}
	if small.Unsure {
		f.Note = "it did not fail again in another process; " + path + ".yaml is the whole run"
		return nil
	}
	f.Repeat, f.Size, f.Story, f.File = layout.Command("fauxkube", "run", path+".yaml"), small.Size(), filepath.Base(path)+".html", filepath.Base(path)+".yaml"
	if kinds := small.Triggers(); len(kinds) > 0 {
		f.Size += " (" + strings.Join(kinds, ", ") + ")"
	}
	if small.Unfinished {
		f.Size += fmt.Sprintf("; shrinking stopped after %d runs", small.Runs)
	}
	if kinds := small.Unbudgeted(); len(kinds) > 0 && small.AboutApplication() {
		f.Note = "no budget limits this; to leave it out, write spec.hunt.without: [" + strings.Join(kinds, ", ") + "]"
	}
	if all, err := scenarios.Load(path + ".yaml"); err != nil || scenarios.Check(all[0]) != nil {
		f.Note = "it reads other files: to run it, move it to where " + w.source.scenario.File + " is"
	}
	told, err := hunt.Tell(ctx, w.workers, small.Trial, small.Finding, f.Repeat)
	if err != nil {
		return err
	}
	f.Title, f.Explanation = small.Finding.String(), told
	for _, file := range []struct {
		extension string
		write     func(io.Writer) error
	}{{".md", told.WriteMarkdown}, {".html", told.WriteHTML}} {
		var text bytes.Buffer
		if err := errors.Join(file.write(&text), w.folder.write(path+file.extension, text.Bytes())); err != nil {
			return err
		}
	}
	if len(w.page.Findings) > 0 {
		return nil
	}
	fmt.Fprintln(w.app.out)
	return told.WriteText(w.app.out, w.app.out.width())
}
