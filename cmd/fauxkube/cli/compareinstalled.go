package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/scenarios/compare"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// chartNamespace is where the chart of a scheduler is installed.
const chartNamespace = "scheduler-system"

// installedSchedulers are the values of --scheduler-manifests.
type installedSchedulers []string

func (all *installedSchedulers) addFlag(c *cobra.Command) {
	c.Flags().StringArrayVar((*[]string)(all), "scheduler-manifests", nil,
		"scheduler of --program to compare, as `[LABEL:]NAME=PATHS`: its schedulerName, and its files, kustomization, or chart and values; repeat the flag")
	c.MarkFlagsMutuallyExclusive("scheduler-manifests", "autoscaler", "policy")
}

// addCandidates adds the schedulers to a comparison. It takes their programs out of those that every run must start.
func (all *installedSchedulers) addCandidates(a *app, o *compare.Options, version string) error {
	var used []string
	for _, value := range *all {
		names, paths, _ := strings.Cut(value, "=")
		label, name, _ := strings.Cut(names, ":")
		s, err := readScheduler(a, cmp.Or(name, label), paths, version)
		if err == nil {
			err = o.AddInstalled(cmp.Or(label, name), s)
		}
		if err != nil {
			return fmt.Errorf("--scheduler-manifests %s: %w", value, err)
		}
		used = append(used, s.Programs()...)
	}
	a.programs = slices.DeleteFunc(a.programs, func(p builtProgram) bool { return slices.Contains(used, p.image) })
	return nil
}

func readScheduler(a *app, name, paths, version string) (*compose.InstalledScheduler, error) {
	var f runFlags
	f.kubernetes = versionFlag(version)
	o := manifests.Options{Programs: a.programs.images()}
	for path := range strings.SplitSeq(paths, ",") {
		has := func(file string) bool { _, err := os.Stat(filepath.Join(path, file)); return err == nil }
		switch {
		case name == "" || path == "":
			return nil, errors.New("want a schedulerName and paths, such as volcano=installer.yaml")
		case o.Chart != "":
			f.values = append(f.values, path)
		case has("Chart.yaml") || strings.HasSuffix(path, ".tgz"):
			o.Chart, o.Namespace, f.charts, f.namespace = path, chartNamespace, []string{path}, chartNamespace
		case has("kustomization.yaml") || has("kustomization.yml") || has("Kustomization"):
			o.Kustomizations = append(o.Kustomizations, path)
		default:
			f.manifests = append(f.manifests, path)
		}
	}
	o.RenderChart = func(apiVersions []string) ([]byte, error) {
		data, _, err := renderChart(a, &f, apiVersions)
		return data, err
	}
	return compose.SchedulerFromManifests(name, f.manifests, o)
}

// words returns the flags again, and reports whether one of them is a candidate. They change the runs of the other candidates too.
func (all *installedSchedulers) words(candidate string) (words []string, found bool) {
	for _, value := range *all {
		words = append(words, "--scheduler-manifests", value)
		found = found || strings.HasPrefix(value, candidate+"=") || strings.HasPrefix(value, candidate+":")
	}
	return words, found
}
