package cli

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/scenarios/batch"
)

const rootLong = `Fauxkube simulates a whole Kubernetes v1.37 in one process, on a virtual clock, with machines, disks
and a network that can fail. One seed decides everything, so every run can be repeated exactly.
To get started, see fauxkube help tutorial. --kubernetes-version chooses from v1.32 to v1.38.

Exit status: 0 everything held; 1 something did not hold or never became ready; 2 bad files or
flags; 3 a bug of Fauxkube; 130 interrupted.`

// rootCommand puts the verbs together.
func (a *app) rootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:   "fauxkube",
		Short: "A deterministic simulator of Kubernetes",
		Long:  rootLong,
		Example: `  fauxkube run quickstart                 an example: deploy, lose a node, roll out
  fauxkube run -f app.yaml --nodes 10     check that your manifests become ready on ten nodes
  fauxkube drill -f app.yaml              see what lost nodes, drains and roll-outs do to them
  fauxkube hunt -f app.yaml               find faults that break them`,
		Args:          unknownCommand,
		RunE:          func(c *cobra.Command, _ []string) error { return c.Help() },
		SilenceUsage:  true,
		SilenceErrors: true,
		PersistentPreRunE: func(c *cobra.Command, _ []string) (err error) {
			a.command = c
			if err := a.outputs.Refusal(); err != nil {
				return err
			}
			a.startProgress(c)
			c.SetContext(batch.OnWork(c.Context(), a.outputs.ExpireVerdicts)) // A command that is killed can remove nothing.
			if a.programs, err = registerPrograms(c); err != nil {
				return err
			}
			if err := a.registerControlPlane(c); err != nil {
				return err
			}
			a.printPrograms()
			return a.profile.start(a)
		},
	}
	root.SetHelpCommand(helpCommand(a))
	root.SetOut(a.out)
	root.SetErr(a.err)
	root.SetFlagErrorFunc(func(c *cobra.Command, err error) error {
		if refused := refuseCluster(c, err); refused != nil {
			return refused
		}
		return fmt.Errorf("%w; see `%s --help`", err, c.CommandPath())
	})
	a.profile.addFlags(root.PersistentFlags())
	root.PersistentFlags().StringArrayVar(&a.folders, "allow-files", nil,
		"let scenarios read and write files below `FOLDER`, in addition to their own folder and the current one; can be repeated")
	for _, row := range commandTable() {
		if row.build != nil {
			root.AddCommand(row.newCommand(a))
		}
	}
	root.SetUsageFunc(func(c *cobra.Command) error {
		_, err := io.WriteString(c.OutOrStderr(), usageText(c, a.out.width()))
		return err
	})
	addVersionFlag(a, root)
	addCompletions(a, root)
	return root
}

// unknownCommand returns the error for an unknown command, with a suggestion.
func unknownCommand(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	c.SuggestionsMinimumDistance = 2
	hint := ""
	if meant := c.SuggestionsFor(args[0]); len(meant) > 0 {
		hint = fmt.Sprintf("did you mean `%s %s`? ", c.CommandPath(), meant[0])
	}
	return fmt.Errorf("unknown command %q; %ssee `%s --help`", args[0], hint, c.CommandPath())
}

// exactly requires n arguments. what describes them in the error message.
func exactly(n int, what string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if len(args) != n {
			return fmt.Errorf("%s requires %s, got %d arguments; see `%s --help`", c.Name(), what, len(args), c.CommandPath())
		}
		return nil
	}
}
