package cli

import (
	"fmt"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

func versionCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version, and the versions of the file formats",
		Args:  exactly(0, "nothing after it"),
		RunE:  func(*cobra.Command, []string) error { return printVersion(a) },
	}
}

// addVersionFlag makes --version do what the command version does. Cobra's own flag would take -v, which means --verbose elsewhere.
func addVersionFlag(a *app, root *cobra.Command) {
	asked, otherwise := root.Flags().Bool("version", false, "print the version and the commit"), root.RunE
	root.RunE = func(c *cobra.Command, args []string) error {
		if *asked {
			return printVersion(a)
		}
		return otherwise(c, args)
	}
}

func printVersion(a *app) error {
	_, err := fmt.Fprintf(a.out, "fauxkube %s\nbuilt with   %s for %s/%s\nimitates     Kubernetes %s\nscenarios    %s\nreports      %s\n",
		batch.Version(), runtime.Version(), runtime.GOOS, runtime.GOARCH, format.KubernetesVersion, format.APIVersion, reports.Version)
	return err
}
