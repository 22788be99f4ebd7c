package cli

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/serve"
)

// serveFlags are the flags of serve beside those that say what runs.
type serveFlags struct {
	runFlags
	speed      speed
	kubeconfig string
	port       uint16
	record     string
	hosts      webhookHosts
}

// webhookHosts is the flag --webhook-host.
type webhookHosts []string

func (h *webhookHosts) String() string { return strings.Join(*h, ",") }
func (h *webhookHosts) Type() string   { return "hosts" }
func (h *webhookHosts) Set(text string) error {
	for host := range strings.SplitSeq(text, ",") {
		if err := serve.CheckWebhookHost(host); err != nil {
			return err
		}
		*h = append(*h, host)
	}
	return nil
}

func (h *webhookHosts) add(flags *pflag.FlagSet) {
	flags.Var(h, "webhook-host", "also call the URLs of webhooks at `HOST`, and not only on the loopback interface; can be repeated")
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

func serveCommand(a *app) *cobra.Command {
	f := &serveFlags{speed: speed{Rate: 1}}
	c := &cobra.Command{
		Use:   "serve [SCENARIO | -f MANIFEST... | -k FOLDER | --chart FOLDER]",
		Short: "Serve a simulated cluster to kubectl and other clients",
		Long: `Start a cluster and serve its API to kubectl, k9s, client-go and other clients on this machine, until you interrupt it.

The cluster starts empty, in the state at the end of a scenario, or with your manifests applied. --speed says how fast
its clock runs from then on:
  1     as fast as real time
  60    a minute in a second; other numbers work too
  0     the clock stands still between requests
  max   like 1, but it jumps ahead while a client waits for a response, or watches while the cluster is busy

The server listens on the loopback interface only, and requires the token in the kubeconfig. It calls the URLs of
webhooks on that interface only, unless --webhook-host names their host.

The scenario's findings and notes are printed before clients connect, and any new ones at the end.

Exit status: 0 after an interrupt; 1 a guarantee was violated; 2 bad files or flags; 3 a bug of Fauxkube.`,
		Example: `  fauxkube serve
  fauxkube serve quickstart
  fauxkube serve -f app.yaml --nodes 10 --speed max`,
		ValidArgsFunction: completeOneScenario,
		RunE:              func(c *cobra.Command, args []string) error { return runServer(c.Context(), a, f, args) },
	}
	flags := c.Flags()
	f.addManifests(flags)
	flags.Lookup("nodes").Usage = fmt.Sprintf("`NUMBER` of nodes, unless there is a scenario (default %d)", defaultNodes)
	f.addNamespace(flags)
	flags.Var((*oneSeed)(&f.seeds), "seed", "`SEED` to use instead of the scenario's first")
	flags.Var(&f.speed, "speed", "`SPEED` of the clock: a multiple of real time, or max")
	flags.StringVar(&f.kubeconfig, "kubeconfig", "", "write the kubeconfig for clients to `FILE` (default: fauxkube/kubeconfig in your cache folder)")
	flags.StringVar(&f.record, "record", "", "record the clients' requests in `FILE`, for replay; it contains their Secrets")
	flags.Uint16Var(&f.port, "port", 0, "`PORT` to listen on (default: any free port)")
	f.hosts.add(flags)
	return c
}

// runServer is the verb.
func runServer(ctx context.Context, a *app, f *serveFlags, args []string) (err error) {
	began := time.Now()
	if f.kubeconfig == "" {
		if f.kubeconfig, err = defaultKubeconfig(); err != nil {
			return err
		}
	}
	if err := a.outputs.Claim(a.outputOf("--kubeconfig", f.kubeconfig)); err != nil {
		return err
	}
	if err := checkUnused(ctx, f.kubeconfig); err != nil {
		return err
	}
	recording, err := a.createPrivate("--record", f.record)
	if err != nil {
		return err
	}
	defer recording.discard()
	f.inline = recording != nil // The recording then needs no manifests.
	j, err := serveJob(a, f, args)
	if err != nil {
		return err
	}
	o := serve.Options{Run: j.options, Speed: serve.Speed(f.speed), Port: int(f.port), FromStart: len(args) == 0 && !f.hasManifests(), WebhookHosts: f.hosts}
	if f.hasManifests() {
		o.HeadStart = manifestsHeadStart
	}
	if recording != nil {
		o.Record = recording
	}
	server, err := serve.Start(ctx, j.scenario, o)
	if err != nil && ctx.Err() != nil {
		return errInterrupted
	} else if err != nil {
		return err
	}
	defer func() { _ = server.Close() }() // Stop returns the same error.
	remove, err := server.WriteKubeconfig(f.kubeconfig)
	if err != nil {
		return err
	}
	defer remove()
	return serveUntilInterrupt(ctx, a, server, j.scenario, f.kubeconfig, recording, began)
}

// manifestsHeadStart is more than most manifests take to become ready.
const manifestsHeadStart = 2 * time.Minute

func serveUntilInterrupt(ctx context.Context, a *app, server *serve.Server, scenario *scenarios.Scenario, kubeconfig string, recording *output, began time.Time) error {
	a.progress.Stop()
	if err := recording.publish(); err != nil {
		return err
	}
	a.printOpening(server.Opening())
	if a.cluster != nil && server.Opening() == nil {
		if twin, _ := planning.TwinOf(scenario); twin != nil { // It has been checked.
			warn(a, a.out, twin.Notes...)
		}
	}
	welcome(a, planning.KubernetesOf(scenario), kubeconfig, server, time.Since(began))
	select {
	case <-ctx.Done():
	case <-server.Done():
	}
	report, err := server.Stop()
	if err != nil {
		return err
	}
	verdict := a.printClosing(server.Opening(), report)
	if recording == nil {
		return verdict
	}
	if err := recording.commitPrivate(); err != nil {
		return err
	}
	fmt.Fprintf(a.out, "\nThe session is recorded in %s. %s\ndigest: %s\n", recording.path, recording.secretsWarning(), report.Digest)
	return verdict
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
func welcome(a *app, version, kubeconfig string, server *serve.Server, took time.Duration) {
	fmt.Fprintf(a.out, `Kubernetes %s on %s is ready after %v. In another terminal:

  export KUBECONFIG=%s
  kubectl get pods --all-namespaces
`, version, units.Count(server.InitialNodes(), "node"), took.Round(time.Millisecond), layout.Command(kubeconfig))
	if moments := server.Moments(); len(moments) > 0 {
		example := moments[(len(moments)-1)/2]
		names := slices.DeleteFunc(moments, func(name string) bool { return strings.HasPrefix(name, "before-") })
		fmt.Fprintf(a.out, "\nMoments of its past are contexts, as in kubectl --context %s get nodes: %s\n",
			layout.OneLine(layout.Command(example)), layout.OneLine(strings.Join(names, ", ")))
		fmt.Fprintln(a.out, "A step's name is its end, and before-NAME its beginning.")
	}
	fmt.Fprintf(a.out, "\nAny past moment is a path: kubectl --server %s/at/1s ...\n", server.URL())
	fmt.Fprintln(a.out, "\nAn interrupt (ctrl-C) ends it.")
}

// serveJob prepares the run that the cluster comes from: an empty one without a scenario and manifests.
func serveJob(a *app, f *serveFlags, args []string) (job, error) {
	var sources []source
	var err error
	switch {
	case len(args) > 0 || f.hasManifests():
		sources, err = a.runSources(&f.runFlags, args)
	case f.cluster != "":
		sources, err = a.clusterSource(&f.runFlags, 0)
	default:
		sources, err = f.emptyCluster()
	}
	if err != nil {
		return job{}, err
	}
	if len(sources) != 1 {
		return job{}, fmt.Errorf("%s holds %d scenarios: want one", args[0], len(sources))
	}
	f.seeds = seedsOf(sources[0], f.seeds)[:1]
	jobs, err := f.jobs(sources)
	if err != nil {
		return job{}, err
	}
	return jobs[0], nil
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
	return []source{{s, nil}}, planning.Check(s)
}
