package cli

import (
	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/drill/project"
)

func schemaCommand(a *app) *cobra.Command {
	var ofProject bool
	c := &cobra.Command{
		Use:   "schema",
		Short: "Print the JSON Schema of scenario files",
		Long: `Print the JSON Schema of scenario files, which editors use to complete and check them as you type.

With the YAML language server, put this at the top of a scenario:
  # yaml-language-server: $schema=scenario.schema.json`,
		Example: "  fauxkube schema > scenario.schema.json",
		Args:    exactly(0, "nothing after it"),
		RunE: func(*cobra.Command, []string) error {
			schema := scenarios.Schema
			if ofProject {
				schema = project.Schema
			}
			_, err := a.out.Write(schema())
			return err
		},
	}
	c.Flags().BoolVar(&ofProject, "project", false, "print the schema of "+project.FileName+" instead")
	return c
}
