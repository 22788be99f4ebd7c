package cli

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cluster/foreign"
)

// realSchedulers are the files of --control-plane scheduler=FILE where each is a candidate of a comparison.
type realSchedulers []string

// realSchedulersKey is their key in the command's context. A shard and a merge run another command with that context.
type realSchedulersKey struct{}

// comparesSchedulers reports whether a command is a comparison of schedulers, or merges the parts of one.
func comparesSchedulers(c *cobra.Command) bool {
	if c.Name() != "merge" {
		return c.Name() == "compare" && !c.Flags().Changed("autoscaler") && !c.Flags().Changed("policy")
	}
	for _, file := range c.Flags().Args() {
		if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() { // A pipe can be read only once.
			continue
		}
		if parts, _, _ := readParts([]string{file}); len(parts) > 0 && len(parts[0].Command) > 0 { // The merge reports the problems.
			return parts[0].Command[0] == "compare" && len(only(parts[0].Command, "autoscaler", "policy")) == 0
		}
	}
	return false
}

// addRealSchedulers adds the real schedulers of the command to a comparison.
func (f *compareFlags) addRealSchedulers(ctx context.Context, a *app) error {
	if a.controlPlane.Scheduler != "" && len(f.autoscalers)+len(f.policies) == 0 {
		return errors.New("to merge a comparison with --control-plane scheduler, give at least one part as a regular file")
	}
	f.real, _ = ctx.Value(realSchedulersKey{}).(realSchedulers)
	if err := f.options.SetRealSchedulers(f.real...); err != nil {
		return fmt.Errorf("--control-plane %w", err)
	}
	return nil
}

// words returns the flags again. The name of each candidate depends on all of them.
func (all realSchedulers) words() (words []string) {
	for _, file := range all {
		words = append(words, wordsOfControlPlane(foreign.ControlPlane{Scheduler: file})...)
	}
	return words
}
