package cli

import (
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/cluster"
	componentsettings "github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/scenarios/library"
	"github.com/fauxkube/fauxkube/scenarios/measures"
	"github.com/fauxkube/fauxkube/scenarios/settings"
	"github.com/fauxkube/fauxkube/sim/rare"
)

func (a *app) listCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "list",
		Short: "List the scenarios that ship with Fauxkube",
		Long: `List the scenarios that ship with Fauxkube, with what each shows. They run by name from anywhere; show prints
one, as a beginning for your own.`,
		Example: "  fauxkube list\n  fauxkube show quickstart > mine.yaml",
		Args:    exactly(0, "nothing after it"),
		RunE: func(*cobra.Command, []string) error {
			w := tabwriter.NewWriter(a.out, 0, 0, 2, ' ', 0)
			for _, entry := range library.List() {
				fmt.Fprintf(w, "%s\t%s\n", entry.Name, entry.Description)
			}
			return w.Flush()
		},
	}
	c.AddCommand(a.listMetricsCommand(), a.listSettingsCommand(), a.listBugsCommand(), a.listRareCommand())
	return c
}

func (a *app) listSettingsCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "settings",
		Short: "List the settings of Kubernetes' components that can be changed",
		Long: `List the settings of Kubernetes' components that can be changed, with their defaults. They have the names of
Kubernetes' own command-line arguments and configuration files.

On the command line, --set COMPONENT.NAME=VALUE changes one. In a scenario, spec.cluster has apiServer,
controllerManager, scheduler and etcd.local, each with extraArgs as in kubeadm's ClusterConfiguration, or names a file
with one (clusterConfiguration: kubeadm.yaml). A node pool has kubeletConfiguration and kubeProxyConfiguration: fields, or
the name of a file.`,
		Example: "  fauxkube list settings | grep node\n  fauxkube run quickstart --set controllerManager.node-monitor-grace-period=20s",
		Args:    exactly(0, "nothing after it"),
		RunE: func(*cobra.Command, []string) error {
			w := tabwriter.NewWriter(a.out, 0, 0, 2, ' ', 0)
			for _, c := range settings.Components() {
				componentsettings.Flags(c.Defaults).VisitAll(func(f *pflag.Flag) {
					fmt.Fprintf(w, "%s.%s\t%s\t%s\n", c.Name, f.Name, f.Value, f.Usage)
				})
			}
			return w.Flush()
		},
	}
}

func (a *app) listMetricsCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "metrics",
		Short: "List the metrics that scenarios can bound and read",
		Long: `List the metrics that a scenario can bound under measure, with their labels and what they say. Those without a star
can also be read in expressions: metric('apiserver_request_total', 'verb=LIST').`,
		Example: "  fauxkube list metrics | grep scheduler",
		Args:    exactly(0, "nothing after it"),
		RunE: func(*cobra.Command, []string) error {
			w := tabwriter.NewWriter(a.out, 0, 0, 2, ' ', 0)
			for _, m := range measures.Metrics() {
				star := ""
				if m.OnlyMeasure {
					star = "*"
				}
				fmt.Fprintf(w, "%s%s\t%s\t%s\n", m.Name, star, strings.Join(m.Labels, ","), m.What)
			}
			return w.Flush()
		},
	}
}

func (a *app) listBugsCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "bugs",
		Short: "List the bugs of Kubernetes and etcd that can be brought back",
		Long: `List the bugs of Kubernetes and etcd that can be brought back, with the number of their issue where they were reported.
hunt --plant BUG shows how one is found. In a scenario, spec.bugs names them.`,
		Example: "  fauxkube list bugs | grep scheduler\n  fauxkube hunt quickstart --plant replicaset/creates-twice",
		Args:    exactly(0, "nothing after it"),
		RunE: func(*cobra.Command, []string) error {
			w := tabwriter.NewWriter(a.out, 0, 0, 2, ' ', 0)
			for _, b := range cluster.Bugs() {
				fmt.Fprintf(w, "%s\t%s\t%s\n", b.Name, b.Issue, b.What)
			}
			return w.Flush()
		},
	}
}

func (a *app) listRareCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "rare",
		Short: "List what components may do and hardly ever do",
		Long: `List what components may do and hardly ever do. In a scenario, spec.rare names what is to happen often. A hunt draws some of it for
each seed.`,
		Example: "  fauxkube list rare",
		Args:    exactly(0, "nothing after it"),
		RunE: func(*cobra.Command, []string) error {
			w := tabwriter.NewWriter(a.out, 0, 0, 2, ' ', 0)
			for _, e := range rare.Events() {
				fmt.Fprintf(w, "%s\t%s\n", e.Name, e.What)
			}
			return w.Flush()
		},
	}
}
