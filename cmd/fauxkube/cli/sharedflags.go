package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// addSharedFlags gives a command and its subcommands the flags that follow from their rows.
func addSharedFlags(c *cobra.Command) {
	row, flags := rowOf(c), c.Flags()
	if row.seeds != noSeeds {
		addSeedFlags(c, row)
	}
	if row.runsClusters() {
		flags.StringArray("program", nil, "`IMAGE=FILE`: run a program from fauxkube build in the containers of an image; can be repeated")
		flags.StringArray(controlPlaneFlag, nil,
			"`COMPONENT=FILE`: run a program from fauxkube build as the controller-manager or the scheduler; see help control-plane")
	}
	if row.spread&byJobs != 0 {
		setShorthand(flags, "jobs", "j")
	}
	switch row.outputs {
	case printsResult:
		addResultFlags(c)
		for _, f := range resultFormats {
			if row.noResultWith != "" {
				c.MarkFlagsMutuallyExclusive(row.noResultWith, f.flag)
			}
		}
	case printsVerdict:
		var all cobra.Command
		addResultFlags(&all)
		flags.AddFlag(all.Flag("quiet"))
		flags.AddFlag(all.Flag("verbose"))
	}
	for _, child := range c.Commands() {
		addSharedFlags(child)
	}
}

// resultFlagNames are those of addResultFlags.
func resultFlagNames() (names []string) {
	for _, f := range resultFormats {
		names = append(names, f.flag)
	}
	return append(names, "quiet", "verbose")
}

// setShorthand adds all flags again, because a set learns a shorthand only when its flag is added.
func setShorthand(flags *pflag.FlagSet, name, short string) {
	flags.Lookup(name).Shorthand = short
	again := pflag.NewFlagSet(flags.Name(), pflag.ContinueOnError)
	again.SetOutput(flags.Output())
	again.AddFlagSet(flags)
	*flags = *again
}

// addSeedFlags derives --seed from --seeds or the reverse, and gives both the same help in every command.
func addSeedFlags(c *cobra.Command, row commandRow) {
	switch one, many := c.Flag("seed"), c.Flag("seeds"); {
	case one == nil:
		addSpelling(c, "seed", &seedOfMany{many: many.Value}, many)
	case many == nil:
		addSpelling(c, "seeds", &seedsOfOne{one: one.Value, command: row.path}, one)
	}
	c.MarkFlagsMutuallyExclusive("seed", "seeds")
	one, many := c.Flag("seed"), c.Flag("seeds")
	one.Usage, many.Usage = "use this `SEED` for all random choices", "run each of these `SEEDS`, such as 1-20"
	one.DefValue, many.DefValue = "", ""
	main := many
	if row.seeds == singleSeed {
		main, many.Hidden = one, true // It only accepts what --seed says more clearly.
	}
	main.Usage += " (default: " + row.defaultSeeds + ")"
}

// addSpelling adds a flag that sets another one, and that excludes the same flags.
func addSpelling(c *cobra.Command, name string, value pflag.Value, of *pflag.Flag) {
	c.Flags().Var(value, name, "")
	for _, group := range of.Annotations["cobra_annotation_mutually_exclusive"] {
		c.MarkFlagsMutuallyExclusive(append(strings.Fields(group), name)...)
	}
}

// seedOfMany is --seed of a command that has declared --seeds.
type seedOfMany struct {
	oneSeed
	many pflag.Value
}

func (s *seedOfMany) Set(text string) error {
	if err := s.oneSeed.Set(text); err != nil {
		return err
	}
	return s.many.Set(fmt.Sprintf("%d-%[1]d", s.oneSeed[0])) // Some commands read a plain number as a count.
}

// seedsOfOne is --seeds of a command that runs one seed. It reads a plain number as a count, so that nobody takes one seed for twenty.
type seedsOfOne struct {
	seedCount
	one     pflag.Value
	command string
}

func (s *seedsOfOne) Set(text string) error {
	if err := s.seedCount.Set(text); err != nil {
		return err
	}
	if len(s.seedCount) != 1 {
		return fmt.Errorf("%s takes one seed: choose it with --seed N", s.command)
	}
	return s.one.Set(s.String())
}
