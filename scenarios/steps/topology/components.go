package topology

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver"
	"github.com/fauxkube/fauxkube/cluster/controller/manager"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	componentsettings "github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/configs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/settings"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
)

// given are the settings of each component as the scenario has them, to say where one was given that is refused late. Those of
// node pools have the pool's name behind the program's.
type given map[string][]format.Setting

// components configures the control plane as the scenario says. Arguments in a ClusterConfiguration come first, so that those in
// the scenario go before them.
func (b *Builder) components(t *cluster.Topology) error {
	c := &b.scenario.Spec.Cluster
	file, gates := b.file, map[string]configs.Gates{}
	servers, managers := apiserver.DefaultSettings(), manager.DefaultSettings()
	b.schedulerSettings = scheduler.DefaultSettings()
	t.APIServer, t.ControllerManager, t.Etcd = &servers, &managers, cluster.DefaultEtcdSettings()
	t.Programs = cluster.Programs{Files: &b.Programs, Arguments: map[foreign.Component][]string{}}
	var problems []error
	for _, component := range []struct {
		program  string
		settings componentsettings.Component
		file     []format.Setting
		own      format.Arguments
	}{
		{"kube-apiserver", &servers, file.APIServer, c.APIServer.ExtraArgs},
		{"kube-controller-manager", &managers, file.ControllerManager, c.ControllerManager.ExtraArgs},
		{"kube-scheduler", &b.schedulerSettings, file.Scheduler, c.Scheduler.ExtraArgs},
		{"etcd", &t.Etcd, file.Etcd, c.Etcd.Local.ExtraArgs},
	} {
		written := slices.Concat(b.clientRate(component.program), component.file, component.own)
		all, own, err := b.arguments(t, component.program, component.settings, written)
		b.given[component.program], gates[component.program] = all, own
		problems = append(problems, err, settings.Apply(component.program, component.settings, all))
	}
	minor := b.Minor().Simulated()
	t.Minor = int(minor)
	b.addPatchGates(gates)
	t.Gates, b.schedulerGates = featureGates(gates, c.Scheduler.FeatureGates, minor)
	if _, set := b.schedulerGates["GangScheduling"]; set && minor >= versions.BetaGangs {
		problems = append(problems,
			fmt.Errorf("there is no feature gate GangScheduling in Kubernetes %s: GenericWorkload alone turns gangs on", minor))
	}
	for _, name := range slices.Sorted(maps.Keys(c.Clients)) {
		if rateSettings[name] == [2]string{} {
			problems = append(problems, fmt.Errorf("clients: %q is not a client whose rate can be set: want one of %s", name, strings.Join(slices.Sorted(maps.Keys(rateSettings)), ", ")))
		}
	}
	return errors.Join(append(problems, b.addOns(t))...)
}

// addOns configures the controllers in spec.cluster.addOns.
func (b *Builder) addOns(t *cluster.Topology) error {
	written := b.scenario.Spec.Cluster.AddOns
	var problems []error
	var names []string
	for _, s := range cluster.DefaultAddOnSettings() {
		names = append(names, s.Name())
		if arguments, ok := written[s.Name()]; ok {
			problems = append(problems, settings.Apply(s.Program, &s, arguments.ExtraArgs))
			t.AddOns = append(t.AddOns, s)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(written)) {
		if !slices.Contains(names, name) {
			what := fmt.Sprintf("%q has no settings: want one of %s", name, strings.Join(names, ", "))
			problems = append(problems, &format.Error{File: b.scenario.File, Field: "spec.cluster.addOns", What: what})
		}
	}
	return errors.Join(problems...)
}

// arguments screens the arguments of a program. A real one also gets those that its model lacks.
func (b *Builder) arguments(
	t *cluster.Topology, program string, c componentsettings.Component, written []format.Setting,
) ([]format.Setting, configs.Gates, error) {
	for _, component := range foreign.Components() {
		if component.Program() == program && b.Programs.File(component) != "" {
			kept, gates, passed, err := b.configs.ProgramArguments(program, c, written)
			t.Programs.Arguments[component] = passed
			return kept, gates, err
		}
	}
	return b.configs.Arguments(program, c, written)
}

// featureGates returns the gates of the API and those of the scheduler, given those in the arguments of each program and those in
// spec.cluster.scheduler.featureGates, which count for both.
func featureGates(arguments map[string]configs.Gates, written map[string]bool, minor versions.Minor) (forAPI, forScheduler map[string]bool) {
	if len(arguments["kube-apiserver"])+len(arguments["kube-scheduler"])+len(arguments["kube-controller-manager"]) == 0 {
		return written, written
	}
	const workloads = "GenericWorkload"
	forAPI, forScheduler = map[string]bool{}, map[string]bool{}
	maps.Copy(forScheduler, arguments["kube-scheduler"])
	for _, name := range api.VersionedGates() {
		if name != "InPlacePodVerticalScalingSchedulerPreemption" { // The scheduler has this one too.
			delete(forScheduler, name)
		}
		byDefault := api.Enabled(api.GatesOf(int(minor), nil), name)
		isOff := func(program string) bool {
			on, given := arguments[program][name]
			return given && !on || !given && !byDefault
		}
		if on := !slices.ContainsFunc(programsOf(name), isOff); on != byDefault {
			forAPI[name] = on
		}
	}
	if arguments["kube-apiserver"][workloads] || forScheduler[workloads] {
		forAPI[workloads] = true
	}
	maps.Copy(forAPI, written)
	maps.Copy(forScheduler, written)
	return forAPI, forScheduler
}

// programsOf returns the programs that must all have a gate on for its feature to work.
func programsOf(gate string) []string {
	switch gate {
	case "MaxUnavailableStatefulSet", "StatefulSetRecreateStrategy":
		return []string{"kube-apiserver", "kube-controller-manager"}
	case "NodeControllerLeaseCircuitBreaker":
		return []string{"kube-controller-manager"}
	}
	return []string{"kube-apiserver"}
}

// rateSettings are the settings that limit the API calls of a client: requests a second, and at once.
var rateSettings = map[string][2]string{
	"kube-controller-manager": {"kube-api-qps", "kube-api-burst"},
	"kube-scheduler":          {"kube-api-qps", "kube-api-burst"},
	"kubelet":                 {"kubeAPIQPS", "kubeAPIBurst"},
}

// clientRate returns the settings for which an entry of spec.cluster.clients is short.
func (b *Builder) clientRate(program string) []format.Setting {
	rate, ok := b.scenario.Spec.Cluster.Clients[program]
	names := rateSettings[program]
	if !ok || names[0] == "" {
		return nil
	}
	field := "spec.cluster.clients." + program
	return []format.Setting{
		{Name: names[0], Value: strconv.FormatFloat(rate.QPS, 'f', -1, 64), File: b.scenario.File, Field: field},
		{Name: names[1], Value: strconv.Itoa(rate.Burst), File: b.scenario.File, Field: field},
	}
}

// configure applies the simulated settings of a kind of configuration to a program on the nodes of a pool.
func (b *Builder) configure(s componentsettings.Component, program, pool, kind string, all []format.Setting) error {
	all = slices.Concat(b.clientRate(program), all)
	b.given[program+" "+pool] = all
	return settings.Apply(kind, s, all)
}

// blame says where the setting was given that the cluster refuses; another error stays as it is.
func (b *Builder) blame(err error) error {
	var refused *cluster.SettingError
	var contradiction *componentsettings.Error
	if !errors.As(err, &refused) || !errors.As(err, &contradiction) {
		return err
	}
	program := refused.Program
	if refused.Pool != "" {
		program += " " + refused.Pool
	}
	return settings.Blame(contradiction, b.given[program])
}
