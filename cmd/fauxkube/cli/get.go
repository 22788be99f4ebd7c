package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl/show"
	"github.com/fauxkube/fauxkube/sim"
)

// lookFlags are the flags of get and describe beside kubectl's: which run to look into, and when.
type lookFlags struct {
	runFlags
	scenario, at, view string
}

// momentsLong explains scenarios.MomentHelp with an example each.
const momentsLong = `--at takes one of these moments:
  1m10s             this time after the first step began
  rollout           the end of this step; rollout+5s is five seconds later, and "before rollout" is its beginning
  failure           when the first expectation fails; the name of an expectation selects its own failure
  "revision 1234"   when etcd reaches this revision
  'CONDITION'       when this CEL expression becomes true; see help expectations
  end               the end of the run`

func getCommand(a *app) *cobra.Command {
	return lookCommand(a, &cobra.Command{
		Use:   "get TYPE[,TYPE...] [NAME...] (--in SCENARIO | -f MANIFEST...) [--at MOMENT]",
		Short: "Print a run's objects at any moment, like kubectl get",
		Long: `Run a scenario, or your manifests, up to a moment, and print objects as kubectl get does. The default moment is the
end of the run.

` + momentsLong,
		Example: `  fauxkube get pods -n shop -o wide --in quickstart --at 1m10s
  fauxkube get deploy,pods -A --in quickstart --at rollout+5s
  fauxkube get pods -n shop --in quickstart --at 1m10s --view apiserver-1
  fauxkube get all -f app.yaml`,
	})
}

func describeCommand(a *app) *cobra.Command {
	return lookCommand(a, &cobra.Command{
		Use:   "describe TYPE [NAME | NAME-PREFIX] (--in SCENARIO | -f MANIFEST...) [--at MOMENT]",
		Short: "Describe a run's objects at any moment, like kubectl describe",
		Long: `Run a scenario, or your manifests, up to a moment, and describe objects and their Events as kubectl describe does.
The default moment is the end of the run.

` + momentsLong,
		Example: `  fauxkube describe pod web -n shop --in quickstart --at 1m10s
  fauxkube describe node web-0 --in quickstart --at failure`,
	})
}

// lookCommand adds what get and describe have in common.
func lookCommand(a *app, c *cobra.Command) *cobra.Command {
	f := &lookFlags{}
	flags := c.Flags()
	command := kubectl.Looking(c.Name(), flags)
	flags.StringVar(&f.scenario, "in", "", "`SCENARIO` to run: a name from fauxkube list, a file, or - for standard input")
	flags.StringVar(&f.at, "at", "end", "`MOMENT` of the run to show: a time, a step, failure or end, among others")
	flags.StringVar(&f.view, "view", "", "show the watch cache of this API `SERVER`, such as apiserver-1, instead of etcd")
	flags.Var((*oneSeed)(&f.seeds), "seed", "`SEED` to use instead of the scenario's first")
	flags.Var(&f.mode, "mode", modeUsage)
	f.addManifests(flags)
	f.addReplay(flags)
	completeChoices(c, "mode", sim.Benchmark.String(), sim.Hunt.String())
	if err := c.RegisterFlagCompletionFunc("in", completeScenarios); err != nil {
		panic(err)
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		k, err := command(args)
		if err != nil {
			return err
		}
		if f.hasManifests() && flags.Changed("namespace") {
			f.namespace = flags.Lookup("namespace").Value.String()
		}
		return lookAt(c.Context(), a, f, k)
	}
	return c
}

// lookAt runs up to the moment, and prints what the command sees there.
func lookAt(ctx context.Context, a *app, f *lookFlags, k *kubectl.Command) error {
	j, err := lookJob(a, f)
	if err != nil {
		return err
	}
	var text string
	var answer error
	var unwritten []string
	var breakdowns []reports.Finding
	j.carryOut = func(ctx context.Context, run *scenarios.Execution) (*reports.Report, error) {
		moment, err := run.Moment(f.at)
		if err != nil {
			return nil, fmt.Errorf("--at: %w", err)
		}
		if err := run.RunUntil(ctx, moment); err != nil {
			return nil, err
		}
		breakdowns = run.Breakdowns()
		reader, err := f.reader(run)
		if err != nil {
			return nil, err
		}
		table := api.TableOf(run.Simulation())
		text, answer = k.Print(notingReader{reader, table, &unwritten}, table)
		return &reports.Report{}, nil
	}
	if _, err := a.execute(ctx, j); err != nil {
		return err
	}
	if ctx.Err() != nil {
		return errInterrupted
	}
	if text != "" {
		fmt.Fprintln(objectsOutput(a), text)
	}
	warnOfBreakdowns(a, breakdowns)
	if len(unwritten) > 0 {
		fmt.Fprintf(a.err, "The default %s are not shown: nothing in this run has asked for them yet.\n", strings.Join(slices.Compact(unwritten), " and "))
	}
	if answer != nil {
		return kubectlError{answer}
	}
	return nil
}

// warnOfBreakdowns is for commands that print no report.
func warnOfBreakdowns(a *app, all []reports.Finding) {
	for _, f := range all {
		fmt.Fprintf(a.err, "In this run, a controller has broken down: %q. The command run shows the stack.\n", f.String())
	}
}

// notingReader notes the resources that are read before their default objects were written. Looking must not change the run.
type notingReader struct {
	show.Reader
	table     *api.Table
	unwritten *[]string
}

func (n notingReader) note(r *api.Resource) {
	if r.HasDefaults && !n.table.InUse(r) {
		*n.unwritten = append(*n.unwritten, r.Name)
	}
}

func (n notingReader) Get(r *api.Resource, namespace, name string) (api.Object, error) {
	n.note(r)
	return n.Reader.Get(r, namespace, name)
}

func (n notingReader) List(r *api.Resource, namespace string, selector labels.Selector, field fields.Selector) ([]api.Object, error) {
	n.note(r)
	return n.Reader.List(r, namespace, selector, field)
}

// kubectlError is an error in kubectl's words, and with its exit status of 1.
type kubectlError struct{ error }

func (e kubectlError) Error() string { return kubectl.ErrorText(e.error) }
func (kubectlError) Unwrap() error   { return errFailed }

// lookJob prepares the one run that is looked into.
func lookJob(a *app, f *lookFlags) (job, error) {
	var args []string
	switch {
	case f.scenario != "":
		args = []string{f.scenario}
	case !f.hasManifests() && f.cluster == "":
		return job{}, errors.New("which run? Add --in SCENARIO, e.g. --in quickstart, or -f MANIFEST")
	}
	sources, err := a.runSources(&f.runFlags, args)
	if err != nil {
		return job{}, err
	}
	if len(sources) != 1 {
		return job{}, fmt.Errorf("%s holds %d scenarios: want one", f.scenario, len(sources))
	}
	if err := f.seedOfReplay(); err != nil {
		return job{}, err
	}
	f.seeds = seedsOf(sources[0], f.seeds)[:1]
	jobs, err := f.jobs(sources)
	if err != nil {
		return job{}, err
	}
	return jobs[0], nil
}

// reader reads from the store, or from an API server's cache.
func (f *lookFlags) reader(run *scenarios.Execution) (show.Reader, error) {
	if run.Cluster().Kubectl() == nil {
		return nil, errors.New("this scenario runs the store alone: there are no objects to look at")
	}
	now := run.Simulation().Start().Add(run.Simulation().Now().Duration())
	if f.view == "" {
		return show.Snapshot{Objects: run.Cluster().Store(), Time: now}, nil
	}
	view, ok := run.Cluster().View(f.view)
	if !ok {
		return nil, fmt.Errorf("--view: there is no %s: the API servers are apiserver-0 to apiserver-%d", f.view, len(run.Cluster().APIServerProcesses())-1)
	}
	if !view.Up() {
		return nil, fmt.Errorf("--view: %s is down at that moment, and its cache is empty", f.view)
	}
	return show.Snapshot{Objects: view, Time: now}, nil
}

// objectsOutput returns where objects are printed. Formats such as YAML and JSONPath are for programs, and tables are for people.
func objectsOutput(a *app) io.Writer {
	output := a.command.Flags().Lookup("output")
	if output == nil {
		return a.out
	}
	if form := output.Value.String(); form == "" || form == "wide" || strings.HasPrefix(form, "custom-columns") {
		return a.out
	}
	return a.document()
}
