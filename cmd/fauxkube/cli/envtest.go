package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/envtest"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
)

func envtestCommand(a *app) *cobra.Command {
	controllers := false
	var f changes
	var hosts webhookHosts
	c := &cobra.Command{
		Use:   "envtest",
		Short: "Run an operator's envtest suites against simulated API servers",
		Long: `Print a shell command that makes controller-runtime's envtest start Fauxkube instead of etcd and kube-apiserver. Each
test environment is then a simulated cluster, which starts in a fraction of a second.

As with envtest's own programs, only the API server runs: there are no controllers, no garbage collection and no nodes.
--controllers adds them. With --cluster as well, each environment starts as a copy of that cluster.

The URLs of admission and conversion webhooks are called on the loopback interface, and at the hosts of --webhook-host.

These tests run in real time. The Go package scenarios/operatortest/envtest runs them on virtual time: see help operators.`,
		Example: `  eval "$(fauxkube envtest)" && go test ./...`,
		Args:    exactly(0, "no arguments"),
		RunE: func(*cobra.Command, []string) error {
			cluster, err := envtestCluster(a, f.cluster, controllers)
			if err != nil {
				return err
			}
			folder, err := envtest.LinkAssets(controllers)
			if err != nil {
				return err
			}
			_, err = fmt.Fprintf(a.out, "export KUBEBUILDER_ASSETS=%s\n%s%s", layout.Command(folder), cluster, hosts.forShell()+f.kubernetes.forShell())
			return err
		},
	}
	c.Flags().BoolVar(&controllers, "controllers", false, "also run the controllers, the scheduler and three nodes")
	f.addCluster(c.Flags())
	hosts.add(c.Flags())
	return c
}

// forShell returns the line that passes the hosts on, or takes back those of an earlier call.
func (h *webhookHosts) forShell() string {
	switch {
	case len(*h) > 0:
		return fmt.Sprintf("export %s=%s\n", envtest.HostsVariable, layout.Command(h.String()))
	case os.Getenv(envtest.HostsVariable) != "":
		return "unset " + envtest.HostsVariable + "\n"
	}
	return ""
}

// envtestCluster checks --cluster, and returns the line for the shell that passes it on.
func envtestCluster(a *app, path string, controllers bool) (string, error) {
	switch {
	case path == "" && os.Getenv(envtest.ClusterVariable) == "":
		return "", nil
	case path == "":
		return "unset " + envtest.ClusterVariable + "\n", nil
	case !controllers:
		return "", errors.New("--cluster goes with --controllers: without them there are no nodes")
	case path == "-":
		return "", errors.New("each test environment reads --cluster again: name a file")
	}
	whole, err := filepath.Abs(path)
	if err == nil {
		_, err = a.clusterSource(&runFlags{changes: changes{cluster: whole}}, 0)
	}
	return fmt.Sprintf("export %s=%s\n", envtest.ClusterVariable, layout.Command(whole)), err
}

// standIn runs the program in whose name this one was called. It returns false if it was called by its own name.
func standIn(a *app, name string, args []string) (status int, is bool) {
	s := envtest.StandIn{Out: a.out, Load: func(cluster string, settings []string) (*scenarios.Scenario, error) {
		f := &serveFlags{}
		f.cluster, f.settings, f.kubernetes = cluster, settings, versionFlag(os.Getenv(versionVariable))
		j, err := serveJob(a, f, nil)
		return j.scenario, err
	}}
	is, err := s.Run(filepath.Base(name), args)
	if err != nil {
		fmt.Fprintf(a.err, "fauxkube, in place of %s: %v\n", filepath.Base(name), err)
		return statusFailed, true
	}
	return 0, is
}
