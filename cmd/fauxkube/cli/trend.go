package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/trend"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

// trendFlags are the flags of report trend.
type trendFlags struct {
	threshold share
	order     string
}

func (a *app) reportTrendCommand() *cobra.Command {
	f := &trendFlags{threshold: baseline.DefaultThreshold, order: string(trend.ByTime)}
	c := &cobra.Command{
		Use:   "trend FOLDER",
		Short: "Draw stored reports over time, and mark where a figure has changed",
		Long: `Read the reports that run --json or test --json wrote into a folder and the folders below it, and follow each figure of each
scenario through them. A figure is marked where it has changed by more than the threshold, and by more than chance explains.
Failed runs, other inputs, other cost tables and files that cannot be read are listed too. --verbose shows the history
of all scenarios. With fewer than eight seeds, a worse figure is not decided. See help trend.

Exit status: 0 the last report has no regression; 1 it has a failed run or a figure that is or may be worse, something is missing
from it, a file cannot be read, or there is nothing to compare yet; 2 bad flags, or no report.`,
		Example: `  fauxkube report trend reports --html trend.html
  fauxkube report trend reports --order name --threshold 25%`,
		Args: exactly(1, "the FOLDER with the reports"),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return nil, cobra.ShellCompDirectiveFilterDirs
		},
		RunE: func(_ *cobra.Command, args []string) error { return writeTrend(a, f, args[0]) },
	}
	flags, orders := c.Flags(), []string{string(trend.ByTime), string(trend.ByName)}
	flags.Var(&f.threshold, "threshold", "mark a figure if it changes by more than this `PERCENT`")
	flags.Var(newChoice(&f.order, orders...), "order", "`ORDER` of the reports: time sorts by when they were written, and name by their file names")
	completeChoices(c, "order", orders...)
	return c
}

// writeTrend is the verb.
func writeTrend(a *app, f *trendFlags, folder string) error {
	d, problem := f.read(a.ctx, folder)
	files, err := openResult(a)
	if err != nil {
		return err
	}
	defer files.discard()
	summary := a.newSummary()
	if problem != nil {
		return files.abort(summary, problem)
	}
	summary.Notes, summary.Tallies = d.Warnings(), d.Tallies()
	err = files.write(result{sheet: drawnIfWanted(files, d), summary: summary, json: d.WriteJSON})
	if err == nil && d.Verdict != reports.Held {
		return errFailed
	}
	return err
}

// read returns a document even with an error.
func (f *trendFlags) read(ctx context.Context, folder string) (*trend.Document, error) {
	found, err := collectReports(ctx, folder)
	if err != nil {
		return &trend.Document{}, err
	}
	d := found.Document(trend.Order(f.order), float64(f.threshold))
	if len(d.Reports) == 0 {
		problems := []error{fmt.Errorf("%s has no report: want files that run --json or test --json wrote, whose names end in .json", folder)}
		for _, l := range d.LeftOut {
			problems = append(problems, fmt.Errorf("%s: %s", l.File, l.Why))
		}
		return d, errors.Join(problems...)
	}
	return d, nil
}

// maxTrendFiles limits the files below a folder.
const maxTrendFiles = 10_000

// collectReports reads the files below a folder. It does not follow links to other folders.
func collectReports(ctx context.Context, folder string) (*trend.Collection, error) {
	if info, err := os.Stat(folder); err != nil || !info.IsDir() {
		return nil, fmt.Errorf("%s is not a folder: want the one into which run --json or test --json wrote reports", folder)
	}
	found, files := &trend.Collection{}, 0
	return found, fs.WalkDir(os.DirFS(folder), ".", func(name string, entry fs.DirEntry, err error) error {
		switch files++; {
		case ctx.Err() != nil:
			return errInterrupted
		case files > maxTrendFiles:
			return fmt.Errorf("%s has more than %d files: name a folder with fewer", folder, maxTrendFiles)
		case err != nil:
			found.Fail(name, outfile.Reason(err).Error())
		case entry.IsDir() && name != "." && strings.HasPrefix(entry.Name(), "."):
			found.Skip(name, "a hidden folder")
			return fs.SkipDir
		case entry.IsDir(), isOwnFile(filepath.Join(folder, name)):
		case !strings.EqualFold(filepath.Ext(name), ".json"):
			found.Skip(name, "its name does not end in .json")
		default:
			collectFile(found, filepath.Join(folder, name), name)
		}
		return nil
	})
}

// isOwnFile reports whether a file is an output of the command. One with reports is an input all the same.
func isOwnFile(path string) bool {
	return inputs.CurrentGuard().IsOutput(path) && !outfile.Report.IsAt(path)
}

func collectFile(found *trend.Collection, path, name string) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() { // A pipe would block.
		found.Fail(name, "this is not a plain file")
		return
	}
	data, err := format.ReadReports(path)
	if unread := new(format.Error); errors.As(err, &unread) {
		found.Fail(name, unread.What)
		return
	}
	runs, err := baseline.Parse(data)
	if err == nil {
		found.Add(name, runs)
		return
	}
	if version := versionOf(data); strings.HasPrefix(version, "fauxkube.dev/") && !strings.HasPrefix(version, "fauxkube.dev/report/") {
		found.Skip(name, "it is a "+version)
	} else {
		found.Fail(name, err.Error())
	}
}

// commitVariables name the commit under test: ours, and those of GitHub Actions, GitLab CI and Jenkins.
var commitVariables = []string{"FAUXKUBE_COMMIT", "GITHUB_SHA", "CI_COMMIT_SHA", "GIT_COMMIT"}

// stamped returns copies of reports that say when they were written, by which build, and for which commit.
func stamped(runs []*reports.Report, build string) []*reports.Report {
	now, commit := time.Now().UTC().Format(time.RFC3339Nano), ""
	for _, name := range commitVariables {
		commit = cmp.Or(commit, os.Getenv(name))
	}
	all := make([]*reports.Report, len(runs))
	for i, r := range runs {
		copied := *r
		copied.Host.Time, copied.Host.Commit, copied.Host.Build = now, commit, build
		all[i] = &copied
	}
	return all
}
