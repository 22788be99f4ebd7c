package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/listing"
	"github.com/fauxkube/fauxkube/reports/sweep"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/library"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// source is a scenario and the words by which a command line names it.
type source struct {
	scenario *scenarios.Scenario
	words    []string
}

// changes are what flags change about a scenario: what manifests may hold that is not simulated, and settings of the cluster's
// components.
type changes struct {
	// cluster is the path of --cluster.
	cluster          string
	kubernetes       versionFlag
	skipUnknownKinds bool
	acceptInactive   []string
	acceptUnready    []string
	readyWhen        []string
	// externalControlPlane is applied before settings, some of which are for the control plane's kubelets.
	externalControlPlane bool
	csiDrivers           []string
	instanceTypes        string
	costTable            string
	settings             []string
	allHeartbeats        bool
	// varies is true if the command runs a scenario with each of the values in its spec.vary.
	varies bool
}

// words are the flags that say the same.
func (l changes) words() []string {
	var words []string
	if l.cluster != "" {
		words = append(words, "--cluster", l.cluster)
	}
	if l.kubernetes != "" {
		words = append(words, "--kubernetes-version", string(l.kubernetes))
	}
	if l.allHeartbeats {
		words = append(words, "--all-heartbeats")
	}
	if l.skipUnknownKinds {
		words = append(words, "--skip-unknown-kinds")
	}
	if len(l.acceptInactive) > 0 {
		words = append(words, "--accept-inactive", strings.Join(l.acceptInactive, ","))
	}
	if len(l.acceptUnready) > 0 {
		words = append(words, "--accept-unready", strings.Join(l.acceptUnready, ","))
	}
	for _, rule := range l.readyWhen {
		words = append(words, "--ready-when", rule)
	}
	if l.externalControlPlane {
		words = append(words, "--external-control-plane")
	}
	if len(l.csiDrivers) > 0 {
		words = append(words, "--csi-drivers", strings.Join(l.csiDrivers, ","))
	}
	if l.instanceTypes != "" {
		words = append(words, "--instance-types", l.instanceTypes)
	}
	if l.costTable != "" {
		words = append(words, "--cost-table", l.costTable)
	}
	for _, s := range l.settings {
		words = append(words, "--set", s)
	}
	return words
}

// addSettings adds the flags --cluster, --set, --instance-types and --cost-table, which every command has that runs a scenario.
func (l *changes) addSettings(flags *pflag.FlagSet) {
	l.addCluster(flags)
	flags.BoolVar(&l.allHeartbeats, "all-heartbeats", false, "simulate every heartbeat, even while the cluster is healthy and idle; see help heartbeats")
	flags.StringArrayVar(&l.settings, "set", nil, "override the scenario with `NAME=VALUE`: a setting of Kubernetes (see list settings), or nodes, replicas, rate or spec.PATH (see help sweep); can be repeated")
	flags.StringVar(&l.instanceTypes, "instance-types", "", "`FILE` with the instance types that Karpenter's NodePools can launch; see help autoscaling")
	flags.StringVar(&l.costTable, "cost-table", "", "use the cost table in `FILE`, as calibrate writes it, instead of the built-in one")
}

// apply changes the scenario's cluster.
func (l changes) apply(s *scenarios.Scenario) error {
	if l.externalControlPlane {
		s.Spec.Cluster.ControlPlane.External = true
	}
	s.Spec.Cluster.CSIDrivers = append(s.Spec.Cluster.CSIDrivers, l.csiDrivers...)
	s.Spec.AllHeartbeats = s.Spec.AllHeartbeats || l.allHeartbeats
	problems := []error{addReadyRules(s, l.readyWhen)}
	if l.instanceTypes != "" {
		problems = append(problems, s.UseInstanceTypes(l.instanceTypes))
	}
	if l.costTable != "" {
		problems = append(problems, s.UseCostTable(l.costTable))
	}
	for _, setting := range l.allSettings() {
		problems = append(problems, compose.Set(s, setting))
	}
	return errors.Join(problems...)
}

// load finds the scenarios that one argument names: one of the library, a file, or - for standard input. Each is
// checked as far as that is possible before it runs. An empty argument stands for the cluster of --cluster, left alone.
func (a *app) load(argument string, l changes) ([]source, error) {
	if argument == "" && l.cluster != "" {
		return a.clusterSource(&runFlags{changes: l}, leftAlone)
	}
	return a.loaded(func() ([]source, error) { return loadOne(a, argument, l) })
}

// loaded waits for what f loads, unless it is told to stop: a file may hold thousands of expressions to compile.
func (a *app) loaded(f func() ([]source, error)) ([]source, error) {
	sources, err := batch.Promptly(a.ctx, func(context.Context) ([]source, error) { return f() })
	if errors.Is(err, batch.ErrAbandoned) {
		return nil, errInterrupted
	}
	if err == nil {
		err = refuseCopies(a, sources)
	}
	if err == nil && !rowOf(a.command).ofSuite {
		for _, s := range sources {
			a.programs.requireIn(s.scenario)
		}
	}
	return sources, adviseSkipping(a, err)
}

// refuseCopies refuses --set replicas for a workload in a file if the command makes further scenarios, which would read the original.
func refuseCopies(a *app, sources []source) error {
	if !rowOf(a.command).derivesScenarios {
		return nil
	}
	for _, s := range sources {
		for _, n := range s.scenario.AllNotes() {
			if n.Code == compose.CodeSetInFiles {
				return fmt.Errorf("--set: %s, which %s cannot pass on to its runs: change the file itself", n.Message, a.command.Name())
			}
		}
	}
	return nil
}

func loadOne(a *app, argument string, l changes) ([]source, error) {
	if argument == "-" && l.cluster == "-" {
		return nil, errStdinTwice
	}
	found, err := readScenarios(a, argument)
	if err != nil {
		return nil, adviseManifests(a, argument, err)
	}
	cluster, err := a.readCluster(l.cluster)
	if err != nil {
		return nil, err
	}
	var sources []source
	var problems []error
	var variants []*scenarios.Scenario
	for _, s := range found {
		s.Folders = a.folders
		if err := compose.Include(s); err != nil {
			return nil, format.JoinDistinct(err)
		}
		variants = append(variants, s.Variants(l.fixes)...)
	}
	for _, s := range variants {
		varyLine := s.Spec.VaryLine // Settings lose it.
		if cluster != nil {
			compose.UseCluster(s, cluster)
		}
		s.SkipUnknownKinds = l.skipUnknownKinds
		s.Spec.AcceptInactive = append(s.Spec.AcceptInactive, l.acceptInactive...)
		s.Spec.AcceptUnready = append(s.Spec.AcceptUnready, l.acceptUnready...)
		if err := l.apply(s); err != nil {
			return nil, err
		}
		if err := applyVariant(s, varyLine); err != nil {
			return nil, err
		}
		if err := scenarios.ExpandCharts(s, chartRenderer(a)); err != nil {
			return nil, err
		}
		problems = append(problems, planning.Check(s))
		words := slices.Concat([]string{argument}, folderFlags(a), l.words(), changes{settings: s.Variant}.words())
		sources = append(sources, source{s, words})
	}
	return sources, format.JoinDistinct(problems...)
}

// fixes reports whether the values that spec.vary has for a name are not used.
func (l changes) fixes(name string) bool {
	return !l.varies || l.checkVaried(sweep.Plan{{Name: name}}) != nil
}

// applyVariant gives a scenario the values of its variant. line is that of spec.vary.
func applyVariant(s *scenarios.Scenario, line int) error {
	for _, setting := range s.Variant {
		if err := compose.Set(s, setting); err != nil {
			what := err.Error()
			if refused, ok := errors.AsType[*format.Error](err); ok {
				what = refused.What
			}
			return &format.Error{File: s.File, Line: line, Field: "spec.vary", What: setting + ": " + what}
		}
	}
	return nil
}

// readScenarios leaves it to the caller to include steps, since flags open folders for that.
func readScenarios(a *app, argument string) ([]*scenarios.Scenario, error) {
	if argument == "-" {
		data, err := format.ReadAll("standard input", a.in)
		if err != nil {
			return nil, err
		}
		return format.Decode("standard input", data, steps.Kinds())
	}
	if listing.IsPath(argument) {
		return format.Load(argument, steps.Kinds())
	}
	if slices.Contains(library.Names(), argument) {
		s, err := library.Load(argument)
		return []*scenarios.Scenario{s}, err
	}
	if _, err := os.Stat(argument); err == nil || isShipped(argument) {
		return format.Load(argument, steps.Kinds())
	}
	return nil, fmt.Errorf("%s is neither a scenario of the library nor a file; `fauxkube list` shows the library: %s",
		argument, strings.Join(library.Names(), ", "))
}

// folderFlags are the flags that open the same folders to scenarios.
func folderFlags(a *app) []string {
	var flags []string
	for _, folder := range a.folders {
		flags = append(flags, "--allow-files", folder)
	}
	return flags
}

// completeScenarios offers the library's names, and files.
func completeScenarios(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	return libraryCompletions(), cobra.ShellCompDirectiveDefault
}

func completeOneScenario(c *cobra.Command, args []string, toComplete string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return completeScenarios(c, args, toComplete)
}

func libraryCompletions() []string {
	var names []string
	for _, entry := range library.List() {
		names = append(names, cobra.CompletionWithDesc(entry.Name, entry.Description))
	}
	return names
}
