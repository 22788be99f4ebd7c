package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/cluster"
	componentsettings "github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/compare"
	"github.com/fauxkube/fauxkube/scenarios/inputs/settings"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// addCompletions registers the values of flags that mean the same in all commands, for a command and those below it.
func addCompletions(a *app, c *cobra.Command) {
	for name, complete := range map[string]cobra.CompletionFunc{
		"set": completeSettings, "vary": completeSettings, "plant": completeBugs, "at": a.completeMoments, "metric": a.completeMetrics,
	} {
		if _, has := c.GetFlagCompletionFunc(name); !has && c.Flags().Lookup(name) != nil {
			if err := c.RegisterFlagCompletionFunc(name, complete); err != nil {
				panic(err)
			}
		}
	}
	for _, child := range c.Commands() {
		addCompletions(a, child)
	}
}

// offer returns the completions that begin with what has been typed. The shell adds no space after one that is only the first part of a value.
func offer(typed string, all []cobra.Completion) ([]cobra.Completion, cobra.ShellCompDirective) {
	var matching []cobra.Completion
	directive := cobra.ShellCompDirectiveNoFileComp
	for _, completion := range all {
		value, description, described := strings.Cut(completion, "\t")
		if !strings.HasPrefix(value, typed) || value != layout.OneLine(value) { // Names come from the user's files.
			continue
		}
		if strings.HasSuffix(value, ".") || strings.HasSuffix(value, "=") {
			directive |= cobra.ShellCompDirectiveNoSpace
		}
		if described {
			completion = cobra.CompletionWithDesc(value, layout.OneLine(description))
		}
		matching = append(matching, completion)
	}
	return matching, directive
}

// completeSettings offers the components, then the settings of one, and then its default value.
func completeSettings(_ *cobra.Command, _ []string, typed string) ([]cobra.Completion, cobra.ShellCompDirective) {
	name, _, hasValue := strings.Cut(typed, "=")
	all := []cobra.Completion{
		"autoscaler=\tthe node autoscaler", "controlPlane.cpu=\tthe cores of each control-plane host",
		"nodes=\tthe nodes that the cluster begins with", "replicas=\tthe replicas of the only workload",
		"rate=\trequests or arrivals in a second", "spec.\tany field of the scenario",
		"costScale=\ta factor for all CPU times of the cost table",
	}
	if hasValue {
		all = []cobra.Completion{"autoscaler=cluster-autoscaler", "autoscaler=karpenter", "autoscaler=none", "controlPlane.cpu=auto"}
	}
	for _, c := range settings.Components() {
		if !strings.HasPrefix(name, c.Name+".") {
			all = append(all, c.Name+".")
			continue
		}
		componentsettings.Flags(c.Defaults).VisitAll(func(f *pflag.Flag) {
			switch setting := c.Name + "." + f.Name + "="; {
			case !hasValue:
				all = append(all, cobra.CompletionWithDesc(setting, f.Usage))
			case f.Value.Type() == "bool":
				all = append(all, setting+"false", setting+"true")
			case f.Value.String() != "" && f.Value.String() != "[]":
				all = append(all, cobra.CompletionWithDesc(setting+strings.Trim(f.Value.String(), "[]"), "the default"))
			}
		})
	}
	return offer(typed, all)
}

// completeBugs completes the last of a list of bugs.
func completeBugs(_ *cobra.Command, _ []string, typed string) ([]cobra.Completion, cobra.ShellCompDirective) {
	earlier := typed[:strings.LastIndex(typed, ",")+1]
	var all []cobra.Completion
	for _, b := range cluster.Bugs() {
		if !slices.Contains(strings.Split(earlier, ","), b.Name) {
			all = append(all, cobra.CompletionWithDesc(earlier+b.Name, b.What))
		}
	}
	return offer(typed, all)
}

// completeMoments offers the moments of every run, and the named steps of the scenario of --in.
func (a *app) completeMoments(c *cobra.Command, _ []string, typed string) ([]cobra.Completion, cobra.ShellCompDirective) {
	if c.Flags().Lookup("in") == nil { // The command takes only a time.
		return offer(typed, []cobra.Completion{"30s", "1m", "5m", "10m"})
	}
	all := []cobra.Completion{"end\tthe end of the run", "failure\tthe first expectation that fails"}
	if in := flagText(c, "in"); in != "" && in != "-" {
		found, _ := readScenarios(a, in) // The command will say what is wrong with it.
		for _, s := range found {
			_ = compose.Include(s) // The same holds here.
			for _, step := range s.Spec.Steps {
				if step.Name != "" {
					all = append(all, cobra.CompletionWithDesc(step.Name, "the end of this step"))
				}
			}
		}
	} else if c.Flags().Changed("file") || c.Flags().Changed("kustomize") || c.Flags().Changed("chart") {
		all = append(all, "apply\twhen the manifests have been applied")
	}
	return offer(typed, all)
}

// completeMetrics offers the metrics that can decide the comparison that has been typed so far.
func (a *app) completeMetrics(c *cobra.Command, args []string, typed string) ([]cobra.Completion, cobra.ShellCompDirective) {
	twin := twinFlags{changes: changes{cluster: flagText(c, "cluster")}}
	if twin.cluster == "-" || slices.Contains(args, "-") {
		return offer(typed, nil)
	}
	o := compare.Options{
		Seeds: []uint64{1}, Trace: flagText(c, "trace"), Arrivals: flagText(c, "arrivals") == "true", WholeCluster: flagText(c, "whole-cluster") == "true",
		Load: func(argument string) ([]*scenarios.Scenario, error) { return twin.load(a, argument) },
	}
	kind, rest := compare.KindOf(twin.arguments(args))
	if len(args) == 0 && o.Trace != "" {
		kind, rest, o.Columns = &compare.Tables, nil, flagText(c, "columns")
		o.Cluster, _ = a.readCluster(twin.cluster) // Without nodes, nothing is offered.
	}
	if c.Flags().Changed("autoscaler") {
		kind, rest = &compare.Autoscalers, twin.arguments(args)
		o.Schedulers, _ = c.Flags().GetStringArray("autoscaler")
		slices.Sort(o.Schedulers)
		o.Schedulers = slices.Compact(o.Schedulers) // Cobra parses the flags twice for a completion.
	}
	o.Scenarios = rest
	var all []cobra.Completion
	if subject, err := kind.Subject(o); err == nil {
		for _, m := range subject.Metrics() {
			if m.Better != catalogue.Neither {
				all = append(all, cobra.CompletionWithDesc(m.Name, m.Title))
			}
		}
	}
	return offer(typed, all)
}

// flagText returns the value of a flag, or "" if the command has no such flag.
func flagText(c *cobra.Command, name string) string {
	if f := c.Flags().Lookup(name); f != nil {
		return f.Value.String()
	}
	return ""
}
