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
		Long: `List the scenarios that ship with Fauxkube, and what each shows. You can run them by name from any folder. fauxkube show
NAME prints one, as a starting point for your own.`,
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
		Long: `List the settings of Kubernetes' components that can be changed, with their defaults. They have the same names as in
Kubernetes' own command-line arguments and configuration files.

On the command line, change one with --set COMPONENT.NAME=VALUE. In a scenario, use extraArgs under apiServer,
controllerManager, scheduler or etcd.local in spec.cluster, and kubeletConfiguration or kubeProxyConfiguration in a node
pool. See help settings.`,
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
		Short: "List the metrics that scenarios can limit and read",
		Long: `List the metrics that a scenario can limit in spec.measure, with their labels and meanings. Expressions can also read
those without a star, as in metric('apiserver_request_total', 'verb=LIST'). See help measures.`,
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
		Short: "List the bugs of Kubernetes and etcd that can be planted",
		Long: `List the bugs that can be planted in the simulated Kubernetes and etcd, with their upstream issues if they have any.
Plant one with hunt --plant BUG to see it found, or with spec.bugs in a scenario.`,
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
		Short: "List rare behaviours of components that a scenario can turn on",
		Long: `List behaviours that are legal but rare in real components, such as losing a response. Those that a scenario names in
spec.rare happen often. A hunt turns on a random selection for each seed.`,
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
