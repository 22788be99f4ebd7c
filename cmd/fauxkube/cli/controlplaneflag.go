package cli

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

const controlPlaneFlag = "control-plane"

// registerControlPlane registers the values of --control-plane. Schedulers that are candidates of a comparison go to the command's context.
func (a *app) registerControlPlane(c *cobra.Command) error {
	if !rowOf(c).runsClusters() || !c.Flag(controlPlaneFlag).Changed {
		return nil
	}
	values, err := c.Flags().GetStringArray(controlPlaneFlag)
	if err != nil {
		return err
	}
	if len(values) == 0 { // pflag drops a single empty value.
		values = []string{""}
	}
	var files foreign.ControlPlane
	var candidates realSchedulers
	compares := comparesSchedulers(c)
	for _, value := range values {
		component, file, err := parseControlPlane(value)
		if err != nil {
			return err
		}
		if component == foreign.Scheduler && compares {
			candidates = append(candidates, file)
			continue
		}
		if files.File(component) != "" {
			return fmt.Errorf("--control-plane: %s is given twice", component)
		}
		files = files.With(component, file)
	}
	if err := foreign.RegisterControlPlane(files); err != nil {
		return fmt.Errorf("--control-plane %w", err)
	}
	a.controlPlane = files
	c.SetContext(context.WithValue(c.Context(), realSchedulersKey{}, candidates))
	return nil
}

// parseControlPlane reads a value of --control-plane, and checks that its file may be read.
func parseControlPlane(value string) (foreign.Component, string, error) {
	name, file, _ := strings.Cut(value, "=")
	component := foreign.Component(strings.TrimPrefix(name, "kube-"))
	if !slices.Contains(foreign.Components(), component) || file == "" {
		const text = "--control-plane %q: want controller-manager=FILE or scheduler=FILE; see `fauxkube help control-plane`"
		return "", "", fmt.Errorf(text, value)
	}
	if _, err := os.Stat(file); err != nil {
		const text = "--control-plane %s: %s cannot be read: %w; `fauxkube build` makes such a file"
		return "", "", fmt.Errorf(text, component, file, outfile.Reason(err))
	}
	return component, file, inputs.CurrentGuard().Read(file)
}

func wordsOfControlPlane(files foreign.ControlPlane) (words []string) {
	for _, c := range foreign.Components() {
		if file := files.File(c); file != "" {
			words = append(words, "--"+controlPlaneFlag, string(c)+"="+file)
		}
	}
	return words
}

// programWords are the flags that name the command's real programs, for its own child processes and for the commands that it prints.
func (a *app) programWords() []string {
	return slices.Concat(a.programs.words(), wordsOfControlPlane(a.controlPlane))
}

// printPrograms adds the flags of programWords to the commands that are printed.
func (a *app) printPrograms() {
	named := slices.DeleteFunc(slices.Clone(a.programs), func(p builtProgram) bool { return p.file == "" })
	words := slices.Concat(named.words(), wordsOfControlPlane(a.controlPlane))
	for _, row := range commandTable() {
		if row.runsClusters() && len(words) > 0 {
			layout.SetFlags(row.path, words...)
		}
	}
}
