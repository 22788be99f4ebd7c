package cli

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/observe/runlog"
)

// logFlags are the flags of log.
type logFlags struct {
	runFlags
	all, output         bool
	objects, components []string
	from, to            time.Duration
	why, perfetto       string
}

func logCommand(a *app) *cobra.Command {
	f := &logFlags{}
	c := &cobra.Command{
		Use:   "log (SCENARIO | -f MANIFEST...)",
		Short: "Run a scenario and print what happened in it, or why",
		Long: `Run a scenario and print what happened in it: API requests and what they changed, scheduling decisions, actions of
kubelets, elections, steps, faults, and machines that crashed or booted. To get a verdict, use run instead.

--why OBJECT finds the last time that the object was created, assigned to a node or deleted, and prints the chain of
causes that led to it. With --to, it finds the last such change before that time.

Times count from the start of the first step. Earlier events, such as the start of the cluster, have negative times: use
--from=-1m to see them. A scenario runs with its first seed unless you give --seed.

To debug Fauxkube itself, use trace, which shows every event of the simulator.`,
		Example: `  fauxkube log quickstart --object 'pod/shop/web-*'
  fauxkube log quickstart --component 'kubelet@*' --from 30s --to 2m
  fauxkube log quickstart --why 'pod/shop/web-*' --to 2m30s
  fauxkube log -f app.yaml --nodes 10`,
		ValidArgsFunction: completeOneScenario,
		RunE:              func(c *cobra.Command, args []string) error { return printLog(a, c, f, args) },
	}
	f.addSource(c)
	flags := c.Flags()
	flags.BoolVar(&f.all, "all", false, "also show routine work: reads, heartbeats, renewals of Leases, and raft's replication")
	flags.BoolVar(&f.output, "controller-output", false, "also show each line that a real controller prints, as an entry about its pod")
	flags.StringArrayVar(&f.objects, "object", nil, "show only entries about this `OBJECT`: KIND/NAME or KIND/NAMESPACE/NAME, with the wildcards * and ?; can be repeated")
	flags.StringArrayVar(&f.components, "component", nil, "show only what this `COMPONENT` did, such as kubelet@web-1 or etcd*; can be repeated")
	flags.DurationVar(&f.from, "from", 0, "show only entries from this simulated `TIME` on")
	flags.DurationVar(&f.to, "to", 0, "show only entries up to this simulated `TIME`")
	flags.StringVar(&f.why, "why", "", "explain the last change of this `OBJECT`, written as for --object")
	flags.StringVar(&f.perfetto, "perfetto", "", "write the log to `FILE` for https://ui.perfetto.dev, with a track for each component and pod")
	c.MarkFlagsMutuallyExclusive("why", "perfetto")
	return c
}

func printLog(a *app, c *cobra.Command, f *logFlags, args []string) error {
	s, _, err := f.selection(c, checkObject)
	if err != nil {
		return err
	}
	file, err := a.create("--perfetto", f.perfetto)
	if err != nil {
		return err
	}
	defer file.discard()
	jobs, err := a.runJobs(&f.runFlags, args)
	if err != nil {
		return err
	}
	until := scenarios.End()
	if s.To != nil {
		until = scenarios.At(max(*s.To, 0))
	}
	r, err := recordLog(c.Context(), a, jobs[0], until, f.output)
	if err != nil {
		return err
	}
	s, why, err := f.selection(c, r.ParseObject)
	switch {
	case err != nil:
		return err
	case file != nil:
		return errors.Join(r.WritePerfetto(file, s), file.commit())
	case why != nil:
		return r.WriteWhy(a.out, why, s, logWidth(a))
	}
	return r.WriteText(a.out, s, logWidth(a))
}

// checkObject finds the mistakes in a pattern that show before the run. The run may define its kind.
func checkObject(text string) (*runlog.Pattern, error) {
	p, err := runlog.ParseObject(text)
	if errors.Is(err, runlog.ErrUnknownKind) {
		return nil, nil
	}
	return p, err
}

// selection reads the flags that say what to show. why is nil unless a change is to be explained.
func (f *logFlags) selection(c *cobra.Command, parseObject func(string) (*runlog.Pattern, error)) (s *runlog.Selection, why *runlog.Pattern, err error) {
	var problems []error
	parse := func(text string) *runlog.Pattern {
		p, err := parseObject(text)
		problems = append(problems, err)
		return p
	}
	s = &runlog.Selection{All: f.all, Components: f.components}
	for _, text := range f.objects {
		s.Objects = append(s.Objects, parse(text))
	}
	if f.why != "" {
		why = parse(f.why)
	}
	if c.Flags().Changed("from") || why == nil { // The cause of a change may lie before the steps.
		s.From = &f.from
	}
	if c.Flags().Changed("to") {
		s.To = &f.to
	}
	return s, why, errors.Join(problems...)
}

// recordLog runs one job up to a moment and returns its log.
func recordLog(ctx context.Context, a *app, j job, until scenarios.Moment, withOutput bool) (*runlog.Recorder, error) {
	r := &runlog.Recorder{}
	var breakdowns []reports.Finding
	j.options.Configure = r.Configure
	j.carryOut = func(ctx context.Context, run *scenarios.Execution) (*reports.Report, error) {
		if withOutput {
			run.Cluster().Containers().LogControllerOutput()
		}
		err := r.Follow(ctx, run, until)
		breakdowns = run.Breakdowns()
		return run.Report(), err
	}
	_, err := a.execute(ctx, j)
	if ctx.Err() != nil {
		return nil, errInterrupted
	}
	warnOfBreakdowns(a, breakdowns)
	return r, err
}

// logWidth is the terminal's width; 0, which breaks no line, for whoever searches the log.
func logWidth(a *app) int {
	if term.IsTerminal(int(a.out.file.Fd())) {
		return a.out.width()
	}
	return 0
}
