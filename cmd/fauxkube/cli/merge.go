package cli

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/compare"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// mergeFlags are the flags, beside those of results, that change no run but only what is made of the runs. merge passes them on to the
// command of the parts.
var mergeFlags = []string{"baseline", "threshold", "out", "stories", "inevitable", "fresh", "patches", "stubs"}

func isMergeFlag(name string) bool {
	return slices.Contains(mergeFlags, name) || slices.Contains(resultFlagNames(), name)
}

// addMergeFlags copies mergeFlags from the commands that can be split. Those check the values.
func addMergeFlags(flags *pflag.FlagSet) {
	for _, row := range commandTable() {
		if row.spread&byParts == 0 {
			continue
		}
		row.build(&app{}).Flags().VisitAll(func(f *pflag.Flag) {
			switch usage := row.path + ": " + f.Usage; {
			case !slices.Contains(mergeFlags, f.Name) || flags.Lookup(f.Name) != nil:
			case f.NoOptDefVal != "":
				flags.Bool(f.Name, false, usage)
			default:
				flags.String(f.Name, "", usage)
			}
		})
	}
}

func mergeCommand(a *app) *cobra.Command {
	c := &cobra.Command{
		Use:   "merge PART...",
		Short: "Combine the shards of a test, run, hunt, drill or comparison into one result",
		Long: `Combine the parts that run, test, hunt, drill or compare wrote with --shard I/N --part FILE. merge prints, writes and
exits as the whole command would have on one machine, except for host times. It takes that command's output flags.
With --baseline, it runs no extra seeds: with fewer than eight, a worse metric is only a warning.

Run it in a folder with the same files as the shards had, such as the same checkout, because a part contains only hashes
of the inputs. It is an error if a part is missing, given twice or truncated, or comes from other flags, other inputs or
another build than the other parts. The findings of a hunt are grouped across all shards, and then shrunk, unless an
earlier build wrote the parts. See help shards.

merge also takes the files of compare --shard I/N --json FILE. It needs no other file for those.

Exit status: that of the whole command; 2 if the parts are incomplete or do not belong together.`,
		Example: `  fauxkube test scenarios/... --seeds 1-100 --shard 1/2 --part 1.part
  fauxkube test scenarios/... --seeds 1-100 --shard 2/2 --part 2.part
  fauxkube merge 1.part 2.part --junit junit.xml --html report.html`,
		RunE: func(c *cobra.Command, files []string) error { return mergeFiles(a, c, files) },
	}
	addMergeFlags(c.Flags())
	new(downloadFlags).add(c.Flags())
	c.Flags().Var(new(count), "jobs", "`NUMBER` of parallel runs while the findings of a hunt are shrunk (default: one for each processor)")
	return c
}

// mergeFiles is the verb.
func mergeFiles(a *app, c *cobra.Command, files []string) error {
	line, err := a.commandLine(c)
	if err != nil {
		return err
	}
	parts, others, problems := readParts(files)
	switch {
	case len(files) == 0:
		return abortMerge(a, errors.New("merge requires the FILES that the shards wrote; see `fauxkube merge --help`"))
	case len(others) == len(files):
		return mergeComparison(a, line.outputs, others)
	case len(parts) == 0:
		return abortMerge(a, errors.Join(slices.DeleteFunc(problems, func(err error) bool { return errors.Is(err, batch.ErrNoPart) })...))
	case flagValue(c, "download") != "true" && slices.ContainsFunc(parts, func(p *batch.Part) bool { return asksToDownload(a, p.Command) }):
		return abortMerge(a, errors.New("the shards ran with --download, which a part cannot turn on: give it to merge too"))
	}
	return mergeParts(c.Context(), a, parts, append(line.outputs, only(line.local, "jobs")...), problems...)
}

// readParts returns the parts among files, the files that are something else, and an error for each file that is no part.
func readParts(files []string) (parts []*batch.Part, others []mergedFile, problems []error) {
	for _, file := range files {
		var p *batch.Part
		data, err := format.ReadReports(file)
		if err == nil {
			p, err = batch.ReadPart(file, bytes.NewReader(data))
		}
		if err == nil {
			parts = append(parts, p)
			continue
		}
		if problems = append(problems, err); errors.Is(err, batch.ErrNoPart) {
			others = append(others, mergedFile{file, data})
		}
	}
	return parts, others, problems
}

// mergeParts runs the command of at least one part with the results of all, and with flags of merge. problems are the reasons why further
// parts are missing.
func mergeParts(ctx context.Context, a *app, parts []*batch.Part, flags []string, problems ...error) error {
	split, shared, problem := batch.NewMerge(parts, errors.Join(problems...))
	if !isShared(a, shared) {
		at := slices.IndexFunc(parts, func(p *batch.Part) bool { return slices.Equal(p.Command, shared) })
		return abortMerge(a, errors.Join(problem, fmt.Errorf("%s has a command that this build cannot merge: %s", parts[at], layout.Command(shared...))))
	}
	if problem == nil && isTerminal(a.err.file) && !slices.Contains(flags, "--quiet=true") {
		fmt.Fprintf(a.err, "merging %s of: fauxkube %s\n", units.Count(len(parts), "shard"), layout.Command(shared...))
	}
	err := runSplit(ctx, a, split, shared, flags)
	if status(err) == statusBadInput && problem == nil && !split.Matched() {
		err = errors.Join(errors.New("merge reads the inputs of the shards again, from the current folder; see `fauxkube help shards`"), err)
	}
	return errors.Join(problem, err)
}

// isShared reports whether a shard could have recorded a command line. A part must not name files for the merge to write.
func isShared(a *app, words []string) bool {
	c := splitCommand(a, words[0])
	if c == nil {
		return false
	}
	line, err := sortWords(c, words)
	return err == nil && len(line.outputs)+len(line.local) == 0 && c.ParseFlags(words[1:]) == nil && checkShardable(c) == nil
}

// abortMerge writes an error to the files of the running command, and returns it.
func abortMerge(a *app, problem error) error {
	w, err := openResult(a)
	if err != nil {
		return errors.Join(problem, err)
	}
	defer w.discard()
	return w.abort(a.newSummary(), problem)
}

// mergeComparison merges the JSON files of the shards of a comparison.
func mergeComparison(a *app, flags []string, files []mergedFile) error {
	d, problem := mergeDocuments(files)
	own := &cobra.Command{}
	addResultFlags(own)
	if err := own.ParseFlags(flags); err != nil {
		return abortMerge(a, cmp.Or(problem, fmt.Errorf("%w for the JSON of comparisons", err)))
	}
	outputs, err := openResult(a)
	if err != nil {
		return err
	}
	defer outputs.discard()
	summary := a.newSummary()
	if problem != nil {
		return outputs.abort(summary, problem)
	}
	if err := outputs.write(comparisonResult(outputs, summary, d, nil)); err != nil {
		return err
	}
	return verdictError(summary)
}

// mergedFile is the content of an argument of merge, which may be a pipe that can be read only once.
type mergedFile struct {
	name string
	data []byte
}

func mergeDocuments(files []mergedFile) (*comparison.Document, error) {
	var parts []compare.Part
	for _, file := range files {
		d, err := comparison.Decode(bytes.NewReader(file.data))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file.name, outfile.Reason(err))
		}
		parts = append(parts, compare.Part{File: file.name, Document: d})
	}
	return compare.Merge(parts)
}
