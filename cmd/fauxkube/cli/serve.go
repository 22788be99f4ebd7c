package cli

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/signal"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/serve"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/session"
	"github.com/fauxkube/fauxkube/sim"
)

// serveFlags are the flags of serve beside those that say what runs.
type serveFlags struct {
	runFlags
	speed      speed
	kubeconfig string
	port       uint16
	record     string
	// shortHeadStart says that the run is started again, earlier, if it takes longer than its head start.
	shortHeadStart bool
}

// speed is a flag that takes one of package serve's.
type speed serve.Speed

func (s *speed) String() string { return serve.Speed(*s).String() }
func (s *speed) Type() string   { return "speed" }
func (s *speed) Set(text string) error {
	parsed, err := serve.ParseSpeed(text)
	*s = speed(parsed)
	return err
}

func (a *app) serveCommand() *cobra.Command {
	f := &serveFlags{speed: speed{Rate: 1}}
	c := &cobra.Command{
		Use:   "serve [SCENARIO | -f MANIFEST...]",
		Short: "Give kubectl and other clients a cluster to talk to",
		Long: `Start a cluster and serve its API to kubectl, k9s, client-go and other clients on this machine, until an interrupt.

The cluster is empty, or what is left at the end of a scenario, or of applying your manifests. From then on its clock runs with
--speed:
  1     as fast as real time
  60    a minute in a second; any other number from 0 works too
  0     the clock stands still between requests
  max   real time, but it jumps ahead while somebody waits: for an answer, or in a watch for what the cluster is busy with

The server listens on the loopback interface only, and wants the token that is in the kubeconfig.`,
		Example: `  fauxkube serve
  fauxkube serve quickstart
  fauxkube serve -f app.yaml --nodes 10 --speed max`,
		ValidArgsFunction: completeOneScenario,
		RunE:              func(c *cobra.Command, args []string) error { return a.serve(c.Context(), f, args) },
	}
	flags := c.Flags()
	f.addManifests(flags)
	flags.Lookup("nodes").Usage = fmt.Sprintf("`NUMBER` of nodes, unless there is a scenario (default %d)", defaultNodes)
	f.addNamespace(flags)
	flags.Var((*oneSeed)(&f.seeds), "seed", "`SEED`, in place of the scenario's first")
	flags.Var(&f.speed, "speed", "`SPEED` of the clock: a number, or max")
	flags.StringVar(&f.kubeconfig, "kubeconfig", "", "`FILE` to write for clients (default: fauxkube/kubeconfig in your cache folder)")
	flags.StringVar(&f.record, "record", "", "write what clients do to `FILE`, for replay")
	flags.Uint16Var(&f.port, "port", 0, "`PORT` to listen at (default: any that is free)")
	return c
}

// serve is the verb.
func (a *app) serve(ctx context.Context, f *serveFlags, args []string) (err error) {
	began := time.Now()
	if f.kubeconfig == "" {
		if f.kubeconfig, err = defaultKubeconfig(); err != nil {
			return err
		}
	}
	if err := serve.CheckUnused(ctx, f.kubeconfig); err != nil {
		return err
	}
	recording, err := a.create("--record", f.record)
	if err != nil {
		return err
	}
	defer recording.discard()
	f.inline = recording != nil // The recording then needs no manifests.
	j, err := a.serveJob(f, args, began)
	if err != nil {
		return err
	}
	files := map[string][]byte{}
	j.scenario = scenarios.Remember(j.scenario, files)
	served := &served{job: j, toItsEnd: len(args)+len(f.manifests) > 0}
	defer func() {
		if value := recover(); value != nil {
			err = newBug(j, simulationOf(served.run), value, debug.Stack())
		}
	}()
	defer served.close()
	s, err := served.start(ctx, a.started)
	if err == nil && f.shortHeadStart && s.Time().After(time.Now()) {
		start := &j.scenario.Spec.StartTime
		start.Time = start.Add(-time.Until(s.Time())).Truncate(time.Second)
		s, err = served.start(ctx, a.started)
	}
	if err != nil {
		return err
	}
	if recording != nil {
		s.Record(recording, session.NewHeader(j.scenario, files, j.options, served.toItsEnd))
	}
	return a.listen(ctx, f, served, s, recording, began)
}

// listen serves a session until ctx ends.
func (a *app) listen(ctx context.Context, f *serveFlags, served *served, s *session.Session, recording *output, began time.Time) error {
	run := served.run
	served.opened, served.named = run.Now(), run.Named()
	if err := s.CatchUp(time.Now()); err != nil {
		return err
	}
	server, err := serve.Listen(s, served.again, serve.Options{Speed: serve.Speed(f.speed), Port: int(f.port)})
	if err != nil {
		return err
	}
	config, err := server.Kubeconfig(placesOf(run))
	if err != nil {
		return err
	}
	if err := serve.WriteKubeconfig(f.kubeconfig, config); err != nil {
		return err
	}
	defer serve.RemoveKubeconfig(f.kubeconfig, config)
	if err := recording.publish(); err != nil {
		return err
	}
	if !signal.Ignored(syscall.SIGHUP) { // Closing the terminal is like an interrupt, except under nohup.
		var stop func()
		ctx, stop = signal.NotifyContext(ctx, syscall.SIGHUP)
		defer stop()
	}
	if slices.Contains(run.Named(), "failure") {
		fmt.Fprintf(a.err, "fauxkube: not everything held before: `%s` says what\n", served.options.Repeat)
	}
	a.welcome(f.kubeconfig, server.URL(), run, time.Since(began))
	if err := server.Run(ctx); err != nil {
		return err
	}
	if err := errors.Join(s.End(), recording.commit()); err != nil || recording == nil {
		return err
	}
	fmt.Fprintf(a.out, "\nThe session is recorded in %s.\ndigest: %016x\n", recording.path, s.Digest())
	return nil
}

// defaultKubeconfig is where serve writes, and clock reads, unless told otherwise.
func defaultKubeconfig() (string, error) {
	folder, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("%w: name a file with --kubeconfig", err)
	}
	return filepath.Join(folder, "fauxkube", "kubeconfig"), nil
}

// welcome says how to use the cluster.
func (a *app) welcome(kubeconfig, server string, run *scenarios.Execution, took time.Duration) {
	fmt.Fprintf(a.out, `Kubernetes %s on %s is ready after %v. In another terminal:

  export KUBECONFIG=%s
  kubectl get pods --all-namespaces
`, api.KubernetesVersion, layout.Count(len(run.Cluster().Nodes()), "node"), took.Round(time.Millisecond), layout.Command(kubeconfig))
	if named := placesOf(run); len(named) > 1 {
		var names []string
		for _, p := range named[1:] {
			if !strings.HasPrefix(p.Name, "before-") {
				names = append(names, p.Name)
			}
		}
		fmt.Fprintf(a.out, "\nMoments of its past are contexts, as in kubectl --context %s get nodes: %s\n", named[len(named)/2].Name, strings.Join(names, ", "))
		fmt.Fprintln(a.out, "A step's name is its end, and before-NAME its beginning.")
	}
	fmt.Fprintf(a.out, "\nAny past moment is a path: kubectl --server %s/at/1s ...\n", server)
	fmt.Fprintln(a.out, "\nAn interrupt (ctrl-C) ends it.")
}

// placesOf are the contexts of the kubeconfig: the present, and the moments of the scenario that have a name.
func placesOf(run *scenarios.Execution) []serve.Place {
	all := []serve.Place{{Name: "fauxkube"}}
	for _, moment := range run.Named() {
		name := contextName(moment)
		all = append(all, serve.Place{Name: name, Path: "/at/" + url.PathEscape(name)})
	}
	return all
}

// contextName is a moment's name without what is awkward in a command line or a path.
func contextName(moment string) string {
	return strings.NewReplacer(" ", "-", "/", "-").Replace(moment)
}

// served is the run that clients talk to, which can be run again up to any moment.
type served struct {
	job
	toItsEnd bool
	// opened is when clients could begin to talk to it, since the steps began.
	opened time.Duration
	// named are the moments of the scenario that have a name.
	named []string
	run   *scenarios.Execution
}

// start begins the run, in place of an earlier one, and opens it. started may be nil.
func (s *served) start(ctx context.Context, started func(*sim.Simulation)) (_ *session.Session, err error) {
	s.close()
	if s.run, err = scenarios.Start(s.scenario, s.options); err != nil {
		return nil, err
	}
	if started != nil {
		started(s.run.Simulation())
	}
	return s.open(ctx, s.run)
}

func (s *served) close() {
	if s.run != nil {
		s.run.Close()
	}
}

// open takes a run to where clients find it: the end of its scenario, or the beginning of one in which nothing happens.
func (s *served) open(ctx context.Context, run *scenarios.Execution) (*session.Session, error) {
	moment := scenarios.At(0)
	if s.toItsEnd {
		moment = scenarios.End()
	}
	err := run.RunUntil(ctx, moment)
	if ctx.Err() != nil {
		return nil, errInterrupted
	}
	if err != nil {
		return nil, err
	}
	return session.Open(run)
}

// again implements serve.Again. Clients can have changed what comes after they could begin to, and nothing before.
func (s *served) again(ctx context.Context, text string, operations []session.Operation) (_ *session.Session, err error) {
	run, err := scenarios.Start(s.scenario, s.options)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			run.Close()
		}
	}()
	if at, err := time.ParseDuration(text); err == nil && at >= s.opened {
		opened, err := s.open(ctx, run)
		if err != nil {
			return nil, err
		}
		return opened, opened.ReplayUntil(ctx, operations, at)
	}
	if i := slices.IndexFunc(s.named, func(moment string) bool { return contextName(moment) == text }); i >= 0 {
		text = s.named[i]
	}
	moment, err := run.Moment(text)
	if err != nil {
		return nil, err
	}
	if err := run.RunUntil(ctx, moment); err != nil {
		return nil, fmt.Errorf("%w; %s", err, s.onlyTimes())
	}
	if run.Now() > s.opened { // This run lacks what clients have done.
		return nil, fmt.Errorf("%s: %s", text, s.onlyTimes())
	}
	return session.Open(run)
}

func (s *served) onlyTimes() string {
	return fmt.Sprintf("from %v on, when clients could connect, only a time such as 1m10s names a moment", s.opened.Round(time.Millisecond))
}

func simulationOf(run *scenarios.Execution) *sim.Simulation {
	if run == nil {
		return nil
	}
	return run.Simulation()
}

// serveJob prepares the run that the cluster comes from: an empty one without a scenario and manifests.
func (a *app) serveJob(f *serveFlags, args []string, now time.Time) (job, error) {
	var sources []source
	var err error
	if len(args) == 0 && len(f.manifests) == 0 {
		sources, err = f.emptyCluster()
	} else {
		sources, err = a.runSources(&f.runFlags, args)
	}
	if err != nil {
		return job{}, err
	}
	if len(sources) != 1 {
		return job{}, fmt.Errorf("%s holds %d scenarios: want one", args[0], len(sources))
	}
	before := headStart
	if len(f.manifests) > 0 {
		before = manifestsHeadStart
	} else if sources[0].words != nil {
		before = headStartOf(sources[0].scenario)
	}
	f.shortHeadStart = before > headStart && before < scenarioHeadStart && sources[0].scenario.Spec.StartTime.IsZero()
	beginBefore(sources[0].scenario, now.Add(-before))
	f.seeds = seedsOf(sources[0], f.seeds)[:1]
	jobs, err := f.jobs(sources)
	if err != nil {
		return job{}, err
	}
	return jobs[0], nil
}

// beginBefore sets the cluster's clock, unless the scenario does.
func beginBefore(s *scenarios.Scenario, now time.Time) {
	if start := &s.Spec.StartTime; start.IsZero() {
		start.Time = now.UTC().Truncate(time.Second)
	}
}

// The cluster's clock begins in the past, so that it can show the present when clients come: kubectl describe counts ages from its own.
// These are more than an empty cluster takes to boot, and than most manifests and scenarios take. What is left of them costs start-up time.
const (
	headStart          = 20 * time.Second
	manifestsHeadStart = 2 * time.Minute
	scenarioHeadStart  = 15 * time.Minute
)

// headStartOf is shorter than scenarioHeadStart if the last step has a fixed time. A run ends a quiet minute after that.
func headStartOf(s *scenarios.Scenario) time.Duration {
	steps := s.Spec.Steps
	if len(steps) == 0 || steps[len(steps)-1].At == 0 {
		return scenarioHeadStart
	}
	return min(headStart+steps[len(steps)-1].At.Duration()+time.Minute, scenarioHeadStart)
}

// emptyCluster is a scenario in which nothing happens.
func (f *serveFlags) emptyCluster() ([]source, error) {
	pool := format.DefaultPool
	if f.nodes > 0 {
		pool.Count = int(f.nodes)
	}
	s := &scenarios.Scenario{APIVersion: format.APIVersion, Kind: format.Kind, SkipUnknownKinds: f.skipUnknownKinds}
	s.Metadata.Name = "serve"
	s.Spec.Cluster.NodePools = []format.NodePool{pool}
	if err := f.changes.apply(s); err != nil {
		return nil, err
	}
	return []source{{s, nil}}, scenarios.Check(s)
}
