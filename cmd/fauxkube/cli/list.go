package cli

import (
	"cmp"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/cluster"
	componentsettings "github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/figures"
	"github.com/fauxkube/fauxkube/scenarios/inputs/settings"
	"github.com/fauxkube/fauxkube/scenarios/library"
	"github.com/fauxkube/fauxkube/sim/failpoints"
	"github.com/fauxkube/fauxkube/sim/rare"
)

func listCommand(a *app) *cobra.Command {
	c := &cobra.Command{
		Use:   "list",
		Short: "List the scenarios that ship with Fauxkube",
		Long: `List the scenarios that ship with Fauxkube, and what each shows. You can run them by name from any folder. fauxkube show
NAME prints one, as a starting point for your own.`,
		Example: "  fauxkube list\n  fauxkube show quickstart > mine.yaml",
		Args:    exactly(0, "nothing after it"),
		RunE: func(*cobra.Command, []string) error {
			var rows [][]string
			for _, entry := range library.List() {
				rows = append(rows, []string{entry.Name, entry.Description})
			}
			return printColumns(a.out, rows)
		},
	}
	c.AddCommand(listMetricsCommand(a), listSettingsCommand(a), listBugsCommand(a), listRareCommand(a), listFailpointsCommand(a))
	return c
}

func listSettingsCommand(a *app) *cobra.Command {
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
			var rows [][]string
			for _, c := range settings.Components() {
				componentsettings.Flags(c.Defaults).VisitAll(func(f *pflag.Flag) {
					rows = append(rows, []string{c.Name + "." + f.Name, f.Value.String(), f.Usage})
				})
			}
			return printColumns(a.out, rows)
		},
	}
}

func listMetricsCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "metrics",
		Short: "List the metrics that can be measured, limited and ranked by",
		Long: `List all metrics with their labels, units, directions and meanings. A scenario can show or limit them in spec.measure,
and a sweep draws what the scenario measures. compare and tune rank by those with a direction. Expressions can also
read those without a star, as in metric('apiserver_request_total', 'verb=LIST'). See help measures.`,
		Example: "  fauxkube list metrics | grep scheduler",
		Args:    exactly(0, "nothing after it"),
		RunE: func(*cobra.Command, []string) error {
			var rows [][]string
			for _, m := range catalogue.All() {
				rows = append(rows, metricRow(&m))
			}
			for _, m := range figures.Metrics(figures.Comparisons) {
				if m.Source == catalogue.Report {
					rows = append(rows, metricRow(&m))
				}
			}
			return printColumns(a.out, rows)
		},
	}
}

func metricRow(m *catalogue.Metric) []string {
	name, direction, text := m.Name, "", m.Description()
	if m.Source != catalogue.Series {
		name += "*"
	}
	if m.Better != catalogue.Neither {
		direction = string(m.Better) + " is better"
	}
	switch m.Source {
	case catalogue.Comparison:
		text += "; only in compare and tune"
	case catalogue.Report:
		text += "; not in spec.measure"
	case catalogue.Objective:
		text += "; an objective"
	default:
	}
	if len(m.Labels) > 0 {
		text += "; labels: " + strings.Join(m.Labels, ",")
	}
	return []string{name, cmp.Or(m.ShortUnit(), m.Difference, "count"), direction, text}
}

func listBugsCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "bugs",
		Short: "List the bugs of Kubernetes and etcd that can be planted",
		Long: `List the bugs that can be planted in the simulated Kubernetes and etcd, with their upstream issues if they have any.
Plant one with hunt --plant BUG to see it found, or with spec.bugs in a scenario.`,
		Example: "  fauxkube list bugs | grep scheduler\n  fauxkube hunt quickstart --plant replicaset/creates-twice",
		Args:    exactly(0, "nothing after it"),
		RunE: func(*cobra.Command, []string) error {
			var rows [][]string
			for _, b := range cluster.Bugs() {
				rows = append(rows, []string{b.Name, b.Issue, b.What})
			}
			return printColumns(a.out, rows)
		},
	}
}

func listRareCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "rare",
		Short: "List rare behaviours of components that a scenario can turn on",
		Long: `List behaviours that are legal but rare in real components, such as losing a response. Those that a scenario names in
spec.rare happen often. A hunt turns on a random selection for each seed.`,
		Example: "  fauxkube list rare",
		Args:    exactly(0, "nothing after it"),
		RunE: func(*cobra.Command, []string) error {
			var rows [][]string
			for _, e := range rare.Events() {
				rows = append(rows, []string{e.Name, e.What})
			}
			return printColumns(a.out, rows)
		},
	}
}

func listFailpointsCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "failpoints",
		Short: "List the places in components where a scenario can inject a fault",
		Long: `List the failpoints, with the actions that each takes. A scenario arms one with a FailpointChaos, and hunts draw them.
See help faults.`,
		Example: "  fauxkube list failpoints\n  fauxkube hunt quickstart --faults failpoint",
		Args:    exactly(0, "nothing after it"),
		RunE: func(*cobra.Command, []string) error {
			var rows [][]string
			for _, s := range failpoints.Sites() {
				actions := "panic, sleep, pause"
				if s.Rare {
					actions = "return(true)"
				}
				rows = append(rows, []string{s.Name, actions, s.What})
			}
			return printColumns(a.out, rows)
		},
	}
}

func printColumns(w io.Writer, rows [][]string) error {
	_, err := io.WriteString(w, columns("", rows))
	return err
}
