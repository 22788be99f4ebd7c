package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/scenarios/examples"
	"github.com/fauxkube/fauxkube/scenarios/library"
)

// exampleCluster is the name by which show prints the example of an imported cluster.
const exampleCluster = "example-cluster"

func showCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use:     "show NAME",
		Short:   "Print a scenario of the library, or the example of an imported cluster",
		Example: "  fauxkube show quickstart\n  fauxkube show quickstart | fauxkube run -\n  fauxkube show example-cluster > cluster.json",
		Args:    exactly(1, "the NAME of a scenario of the library"),
		ValidArgsFunction: func(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return append(libraryCompletions(), exampleCluster+"\ta synthetic cluster for --cluster"), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(_ *cobra.Command, args []string) error {
			if args[0] == exampleCluster {
				return examples.WriteCluster(a.out)
			}
			data, err := library.Source(args[0])
			if err != nil {
				return fmt.Errorf("%w; `fauxkube list` shows those it has", err)
			}
			_, err = a.out.Write(data)
			return err
		},
	}
}
