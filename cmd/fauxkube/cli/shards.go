package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// shardable adds --part to a command that has --shard. The command must pass app.split on to its batches, and in a shard end after them.
func (a *app) shardable(c *cobra.Command) *cobra.Command {
	var part string
	c.Flags().StringVar(&part, "part", "", "with --shard: write the shard's results to `FILE` for merge, instead of giving a verdict; see help shards")
	whole := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if !c.Flags().Changed("part") {
			return whole(c, args)
		}
		return writePart(a, c, part)
	}
	return onKubernetes(a, c)
}

// checkShardable refuses the flags of a command that make no sense if its runs are on several machines.
func checkShardable(c *cobra.Command) error {
	flags, ofOneRun := c.Flags(), rowOf(c).ofOneRun
	switch {
	case flags.Changed("fail-fast"):
		return errors.New("--fail-fast does not work across shards: a shard is merged only if it has done all its runs")
	case slices.ContainsFunc(rowFlags, flags.Changed):
		return errRowsInShards(rowFlags[slices.IndexFunc(rowFlags, flags.Changed)])
	case slices.ContainsFunc(ofOneRun, flags.Changed):
		return fmt.Errorf("--%s record one run, which cannot be split into shards", strings.Join(ofOneRun, " and --"))
	case flags.Changed("record") || flags.Changed("replay"):
		return errors.New("--record and --replay are about one run, which cannot be split into shards")
	}
	return nil
}

// shardLine checks the flags of a shard.
func shardLine(a *app, c *cobra.Command, path string) (line commandLine, shard batch.Shard, err error) {
	if line, err = a.commandLine(c); err != nil {
		return line, shard, err
	}
	shard, err = batch.ParseShard(c.Flags().Lookup("shard").Value.String())
	switch {
	case path == "":
		err = errors.New("--part requires the name of a file")
	case err != nil:
		err = errors.New("--part goes with --shard I/N")
	case shard.Of > batch.MaxShards:
		err = fmt.Errorf("--shard: at most %d shards can be merged", batch.MaxShards)
	case len(line.outputs) > 0:
		err = fmt.Errorf("--%s does not go with --part, because a shard has no verdict: give it to fauxkube merge", flagName(line.outputs[0]))
	default:
		err = checkShardable(c)
	}
	return line, shard, err
}

// writePart runs a shard of a command, and writes its part if it is complete.
func writePart(a *app, c *cobra.Command, path string) error {
	line, shard, err := shardLine(a, c, path)
	if err != nil {
		return err
	}
	file, err := a.create("--part", path)
	if err != nil {
		return err
	}
	defer func() { file.discard() }()
	journal := flagValue(c, "journal")
	if file.replaces() {
		file.discard() // A killed shard must leave nothing in the way of its next attempt, which may have the same process ID.
	}
	if file.replaces() && !c.Flags().Changed("journal") {
		journal = journalOf(path)
		err = a.claimJournal(journal)
	}
	if err != nil {
		return err
	}
	split := batch.NewShard(line.shared, shard, journal)
	err = runSplit(batch.InStage(c.Context(), "shard "+shard.String()), a, split, line.shared, only(line.local, "jobs", "timeout"))
	if a.command = c; c.Context().Err() != nil {
		err = errInterrupted
	}
	if err == nil && file.replaces() {
		file, err = a.create("--part", path)
	}
	if err == nil {
		err = file.fill(split.Part().Write)
	}
	saved := err == nil
	if saved {
		err = printSheet(a, shardSheet(split, file.path))
	}
	return errors.Join(err, split.End(saved))
}

func shardSheet(split *batch.Split, path string) *sheet.Sheet {
	p := split.Part()
	runs, withError := p.Runs()
	s := &sheet.Sheet{
		Status: sheet.Done, Subject: fmt.Sprintf("shard %s", p.Shard), Reason: units.Count(runs, "run") + " written to " + path,
		Next: []sheet.Fact{{Label: "no verdict", Text: "give the parts of all shards to " + layout.Command("fauxkube", "merge")}},
	}
	for _, n := range split.JournalNotes() {
		s.Next = append(s.Next, sheet.Fact{Label: "journal", Text: n.Message})
	}
	if withError > 0 {
		wording.AddNotes(s, reports.Note{
			Code: batch.CodeShard, Message: units.Count(withError, "run") + " ended with an error, which the merge repeats and reports",
		})
	}
	return s
}

// runSplit runs a shared command line as a shard or as the merge, with further flags.
func runSplit(ctx context.Context, a *app, split *batch.Split, shared, flags []string) error {
	c := splitCommand(a, shared[0])
	for _, word := range flags {
		if c.Flags().Lookup(flagName(word)) == nil {
			return fmt.Errorf("the parts are of %s, which has no flag --%s", c.Name(), flagName(word))
		}
	}
	if err := c.ParseFlags(slices.Concat(flags, shared[1:])); err != nil {
		return err
	}
	if err := errors.Join(c.ValidateArgs(c.Flags().Args()), c.ValidateFlagGroups()); err != nil {
		return err
	}
	c.SetContext(ctx)
	a.command, a.split = c, split
	return c.RunE(c, c.Flags().Args())
}

// withItsFiles follows the name of a scenario as an input.
const withItsFiles = " (or a file that it reads)"

// splitInputs returns the inputs of a split command with some jobs. There is one hash for a scenario together with its files: that of
// a file alone could be used to guess a Secret.
func splitInputs(jobs []job) (inputs []batch.Input) {
	for i, j := range jobs {
		if i > 0 && jobs[i-1].scenario == j.scenario {
			continue
		}
		name := "scenario " + j.scenario.Title() + withItsFiles
		if j.isOfManifests() {
			name = j.origin("")
		}
		j.options.Repeat = "" // It has the folders of --allow-files.
		// How manifests are rewritten for a dump's hashes is part of the scenario.
		isRewritten := j.isOfManifests() && j.scenario.Spec.Cluster.From != ""
		inputs = append(inputs, batch.Input{Name: name, Hash: inputsOf([]job{j}), OfBuild: isRewritten})
	}
	return inputs
}

// beginSplit is batch.Split.Begin for the inputs of jobs, and for others. Every command that can be split calls it when it has read all
// its inputs, and before it simulates anything.
func (a *app) beginSplit(jobs []job, others ...batch.Input) error {
	if a.split == nil {
		return nil
	}
	all := append(splitInputs(jobs), others...)
	if a.loadedAll != nil {
		if err := a.loadedAll(); err != nil {
			return err
		}
	}
	return a.split.Begin(all)
}

// jobsOf returns a job without options for each source.
func jobsOf(sources []source) (jobs []job) {
	for _, s := range sources {
		jobs = append(jobs, job{source: s})
	}
	return jobs
}

// executeShard runs the jobs of a shard into its part.
func (a *app) executeShard(ctx context.Context, o batch.Options, jobs []job) error {
	_, err := a.executeAll(ctx, o, jobs, nil)
	return err
}
