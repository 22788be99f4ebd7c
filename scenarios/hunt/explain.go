package hunt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/shrink"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// maxReasons is how many different reasons for one finding are explained.
const maxReasons = 3

// explain shrinks the first findings of the trials, and writes the files of all. Runs that a shrunk scenario does not explain become a
// finding of their own.
func (o *Outcome) explain(ctx context.Context) error {
	if err := o.moveEarlier(); err != nil {
		return err
	}
	if o.options.Split.OfOtherBuild() {
		return nil
	}
	defer o.sortFindings()
	reasons, number := map[findings.Key]int{}, 0
	for i := 0; i < len(o.Findings); i++ { // Shrinking can add findings.
		f := o.Findings[i]
		if !f.isExplained() {
			continue
		}
		key := findings.KeyOf(&f.group.Finding)
		number++
		if reasons[key]++; number <= o.options.Stories && reasons[key] <= maxReasons {
			o.options.Progress(Explaining, o)
			if err := o.shrink(batch.InStage(ctx, o.shrinkingStage(number)), f); err != nil {
				return err
			}
		}
		if reasons[key] > 1 {
			f.Title += ", with other faults"
		}
		if err := o.writeFinding(ctx, f, number); err != nil {
			return err
		}
	}
	o.dropRepeated()
	return o.writePlan()
}

func (o *Outcome) shrink(ctx context.Context, f *Found) error {
	g := f.group
	runner := &countingRunner{runner: o.options.Runner, count: batch.Begin(ctx, batch.Stage{Unit: "run"})}
	small, err := shrink.Shrink(ctx, runner, g.Best, &g.Finding)
	if err != nil {
		return err
	}
	f.Shrunk, f.Finding = small, *findings.Reported(small.Finding)
	if g.Upstream == "" {
		f.Title = small.Finding.String()
	}
	f.withdrawExcuse()
	f.Whose = o.Hunt.whoseAfterShrinking(f.Whose, small)
	if explained, others := g.Split(small); others != nil {
		f.Runs, f.Seeds, o.Findings = explained.Runs, explained.Seeds, append(o.Findings, o.foundOf(others))
	}
	if r := findings.Reported(small.Finding); findings.IsComparative(r) {
		f.Remarks = append(f.Remarks, "if this may differ after a fault, write spec.hunt.acceptDifferences: ["+r.Subject+"]")
	} else if kinds := small.Unbudgeted(); len(kinds) > 0 && small.AboutApplication() && !small.Unsure && f.Beyond == "" &&
		!findings.IsOfProgram(r) {
		f.Remarks = append(f.Remarks,
			"the fault limit does not apply to this; to leave it out, write spec.hunt.without: ["+strings.Join(kinds, ", ")+"]")
	}
	f.Remarks = append(f.Remarks, serviceRemarks(small)...)
	if rare := trials.RareEvents(small.Trial); len(rare) > 0 && !f.fails() && !g.Best.Origin.BlamesRareEvents { // It gets no story.
		f.Remarks = append(f.Remarks, "it needs rare events of Kubernetes that the hunt turned on: "+strings.Join(rare, ", "))
	}
	if f.Beyond == "" && small.Faults() == 1 && o.Hunt.ground.CountsRequests(small.Finding) {
		f.Remarks = append(f.Remarks, "if requests may fail during a fault, give the expectation outsideFaults")
	}
	return nil
}

var notInNames = regexp.MustCompile(`[^a-z0-9]+`)

// pathOf returns Found.Path for the finding with a number.
func (o *Outcome) pathOf(f *Found, number int) string {
	what := f.group.What
	if r := findings.Reported(&f.group.Finding); f.group.Class == findings.Controller {
		what = string(r.Code) + " " + r.Subject
	}
	name := strings.Trim(notInNames.ReplaceAllString(strings.ToLower(what), "-"), "-")
	return o.folder.free(fmt.Sprintf("%s-%d-%s", o.Scenario, number, strings.Trim(name[:min(len(name), 40)], "-")))
}

// writeFinding writes the scenario of a finding, and its story if it was shrunk and fails the hunt.
func (o *Outcome) writeFinding(ctx context.Context, f *Found, number int) error {
	if o.folder == nil {
		return nil
	}
	if f.Shrunk == nil {
		return o.writeWhole(f, number)
	}
	f.Path = o.pathOf(f, number)
	file, small := f.Path+".yaml", f.Shrunk
	written, err := o.writeTrial(file, small.Finding.String(), small.Trial)
	if err != nil {
		return err
	}
	trial := written
	switch {
	case small.Of > 0:
		if trial = keepRecording(ctx, f, written); trial == nil {
			return nil
		}
	case small.Unsure:
		f.Remarks = append(f.Remarks, "it did not fail again in another process; "+file+" is the whole run")
		return nil
	default:
		f.Repeat = layout.Command("fauxkube", "run", file)
	}
	if all, err := scenarios.Load(file); err != nil || planning.Check(all[0]) != nil {
		f.Remarks = append(f.Remarks, "it reads other files: to run it, move it to where "+o.file+" is")
	}
	if !f.fails() {
		return nil
	}
	return o.writeStory(batch.InStage(ctx, fmt.Sprintf("explaining finding %d", number)), f, trial)
}

// writeStory gives a shrunk finding its cause and its story. trial runs the file that was written for it.
func (o *Outcome) writeStory(ctx context.Context, f *Found, trial *trials.Trial) error {
	needed, err := shrink.NeededSteps(f.Shrunk, ctx, o.options.Runner)
	if err != nil {
		return err
	}
	q := inquiry{Trial: trial, Finding: f.Shrunk.Finding, Needed: needed, Experiments: !o.options.NoExperiments}
	if err := q.Tell(ctx, f.Repeat); err != nil {
		return err
	}
	if o.options.Inevitable {
		if err := q.AddChances(ctx, o.options.Runner); err != nil {
			return err
		}
	}
	f.Story, f.Cause, f.PowerLosses = q.Story, cmp.Or(q.Cause, f.Cause), q.LostWrites
	return errors.Join(writePage(f.Path+".md", f.Story.Sheet().WriteMarkdown), writePage(f.Path+".html", f.Story.Sheet().WriteHTML))
}

// writePlan writes the trial of a hunt with a single seed, for the commands run and log.
func (o *Outcome) writePlan() error {
	if o.folder == nil || len(o.options.Seeds) != 1 {
		return nil
	}
	seed := o.options.Seeds[0]
	o.PlanPath = o.folder.free(fmt.Sprintf("%s-seed-%d", o.Scenario, seed)) + ".yaml"
	_, err := o.writeTrial(o.PlanPath, "the faults and operations of one seed", o.Hunt.Plan(seed))
	return err
}

// keepRecording says how often a finding's scenario fails, and puts the recording of a failed run beside it. It returns a trial that replays
// this, or nil. written is the trial of the scenario's file.
func keepRecording(ctx context.Context, f *Found, written *trials.Trial) *trials.Trial {
	small, path := f.Shrunk, f.Path+".recording"
	f.Remarks = append(f.Remarks, fmt.Sprintf("the controller does not repeat: %s.yaml failed in %d of %d further runs", f.Path, small.Failed, small.Of))
	if small.Origin.Recording == "" {
		f.Remarks = append(f.Remarks, "there is no recording of a failed run, and so no story")
		return nil
	}
	if _, err := scenarios.CopyRecording(ctx, small.Origin.Recording, path, trials.MustDecode(written),
		scenarios.Options{Seed: small.Seed}); err != nil {
		f.Remarks = append(f.Remarks, "the recording of the failed run was not kept, so there is no story: "+err.Error())
		return nil
	}
	f.Repeat = layout.Command("fauxkube", "run", f.Path+".yaml", "--replay", path)
	replay := *written
	replay.Origin.Replay = path
	return &replay
}
