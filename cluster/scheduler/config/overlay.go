package config

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	configv1 "k8s.io/kube-scheduler/config/v1"

	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/gpushare"
)

// source is what a configuration was made from.
type source struct {
	file    *configv1.KubeSchedulerConfiguration // without defaults
	options Options
}

// Base is what applies where a configuration says nothing.
type Base struct {
	// Configuration may be nil. If it is a policy, its scores are not inherited.
	Configuration *Configuration
	// Gangs turns on the feature gates that gangs need in the scheduler's version.
	Gangs bool
	// SharedGPUs adds the plugin GPUShare to each profile in which no plugin assigns GPUs.
	SharedGPUs bool
	// Ties, unless it is empty, replaces the rule for equal scores.
	Ties string
}

// Over returns the configuration with everything that it does not name taken from a base: feature gates, arguments, extenders, profiles,
// plugins, and the fields of their arguments.
func (c *Configuration) Over(b Base) (*Configuration, error) {
	if b.Configuration == nil && !b.Gangs && !b.SharedGPUs && b.Ties == "" {
		return c, nil
	}
	file, o := c.source.file.DeepCopy(), c.source.options
	file.SetGroupVersionKind(configv1.SchemeGroupVersion.WithKind("KubeSchedulerConfiguration"))
	file.Profiles = c.givenProfiles()
	if c.tie != nil {
		o.Ties = c.tie.String()
	}
	o.Policy, o.Ties, o.gangs = "", cmp.Or(b.Ties, o.Ties), o.gangs || b.Gangs
	if base := b.Configuration; base != nil {
		inheritOptions(&o, base)
		inheritFields(file, &base.file)
		if base.source.options.Policy == "" {
			orZero(&file.PercentageOfNodesToScore, base.file.PercentageOfNodesToScore)
			if err := inheritProfiles(file, base.givenProfiles()); err != nil {
				return nil, err
			}
		}
	}
	for i := range file.Profiles {
		if p := file.Profiles[i].Plugins; b.SharedGPUs && !assignsGPUs(p) {
			p.MultiPoint.Enabled = append(p.MultiPoint.Enabled, configv1.Plugin{Name: gpushare.GPUShare})
		}
	}
	data, err := json.Marshal(file)
	if err != nil {
		return nil, err
	}
	return load(data, o)
}

// AssignsGPUs reports whether every profile sees the GPUs that pods request with annotations.
func (c *Configuration) AssignsGPUs() bool {
	return !slices.ContainsFunc(c.file.Profiles, func(p configv1.KubeSchedulerProfile) bool { return p.Plugins == nil || !assignsGPUs(p.Plugins) })
}

func assignsGPUs(p *configv1.Plugins) bool {
	return slices.ContainsFunc(p.MultiPoint.Enabled, isGPUPlugin) || slices.ContainsFunc(p.Filter.Enabled, isGPUPlugin)
}

func isGPUPlugin(p configv1.Plugin) bool { return slices.Contains(gpushare.Names(), p.Name) }

// givenProfiles returns a copy of the profiles as they were written. Each has a name and Plugins.
func (c *Configuration) givenProfiles() []configv1.KubeSchedulerProfile {
	file := c.source.file.DeepCopy()
	setDefaults(file)
	for i := range file.Profiles {
		orElse(&file.Profiles[i].Plugins, configv1.Plugins{})
	}
	return file.Profiles
}

func union[V any](base, own map[string]V) map[string]V {
	all := map[string]V{}
	maps.Copy(all, base)
	maps.Copy(all, own)
	return all
}

func inheritOptions(o *Options, base *Configuration) {
	given := &base.source.options
	o.Gates, o.OutOfTree = union(given.Gates, o.Gates), union(given.OutOfTree, o.OutOfTree)
	orZero(&o.Minor, given.Minor)
	orZero(&o.gangs, given.gangs)
	if len(o.Workload) == 0 {
		o.Workload = given.Workload
	}
	arguments := scheduler.DefaultSettings() // The others are in the base's file.
	arguments.MaxInUnschedulable = base.settings.MaxInUnschedulable
	orZero(&o.Settings, &arguments)
}

func inheritFields(file, base *configv1.KubeSchedulerConfiguration) {
	orZero(&file.Parallelism, base.Parallelism)
	orZero(&file.PodInitialBackoffSeconds, base.PodInitialBackoffSeconds)
	orZero(&file.PodMaxBackoffSeconds, base.PodMaxBackoffSeconds)
	orZero(&file.ClientConnection.QPS, base.ClientConnection.QPS)
	orZero(&file.ClientConnection.Burst, base.ClientConnection.Burst)
	own, other := &file.LeaderElection, &base.LeaderElection
	orZero(&own.LeaderElect, other.LeaderElect)
	orZero(&own.ResourceNamespace, other.ResourceNamespace)
	orZero(&own.ResourceName, other.ResourceName)
	orZero(&own.LeaseDuration, other.LeaseDuration)
	orZero(&own.RenewDeadline, other.RenewDeadline)
	orZero(&own.RetryPeriod, other.RetryPeriod)
	if file.Extenders == nil { // An empty list removes them.
		file.Extenders = base.Extenders
	}
}

func inheritProfiles(file *configv1.KubeSchedulerConfiguration, bases []configv1.KubeSchedulerProfile) error {
	for _, base := range bases {
		i := slices.IndexFunc(file.Profiles, func(p configv1.KubeSchedulerProfile) bool { return *p.SchedulerName == *base.SchedulerName })
		if i < 0 {
			i, file.Profiles = len(file.Profiles), append(file.Profiles, withQueueOf(&file.Profiles[0], base.SchedulerName))
		}
		p := &file.Profiles[i]
		orZero(&p.PercentageOfNodesToScore, base.PercentageOfNodesToScore)
		inheritPlugins(p.Plugins, base.Plugins)
		if err := inheritArguments(p, base.PluginConfig); err != nil {
			return err
		}
	}
	return nil
}

// withQueueOf returns a profile that names only another one's order of the queue, which all profiles share.
func withQueueOf(other *configv1.KubeSchedulerProfile, name *string) configv1.KubeSchedulerProfile {
	p := configv1.KubeSchedulerProfile{SchedulerName: name, Plugins: &configv1.Plugins{QueueSort: other.Plugins.QueueSort}}
	for _, c := range other.PluginConfig {
		if slices.Contains(namesOf(p.Plugins.QueueSort.Enabled), c.Name) {
			p.PluginConfig = append(p.PluginConfig, c)
		}
	}
	return p
}

func inheritPlugins(own, base *configv1.Plugins) {
	points := func(p *configv1.Plugins) []*configv1.PluginSet {
		return []*configv1.PluginSet{
			&p.MultiPoint, &p.PreEnqueue, &p.QueueSort, &p.PreFilter, &p.Filter, &p.PostFilter, &p.PreScore, &p.Score, &p.Reserve, &p.Permit,
			&p.PreBind, &p.Bind, &p.PostBind,
		}
	}
	everywhere, gpus := slices.Concat(own.MultiPoint.Enabled, own.MultiPoint.Disabled), assignsGPUs(own)
	for i, set := range points(own) {
		named, from := namesOf(slices.Concat(everywhere, set.Enabled, set.Disabled)), points(base)[i]
		replaced := func(p configv1.Plugin) bool {
			return slices.Contains(named, p.Name) || slices.Contains(named, "*") || gpus && isGPUPlugin(p)
		}
		set.Enabled = append(slices.DeleteFunc(from.Enabled, replaced), set.Enabled...)
		set.Disabled = append(slices.DeleteFunc(from.Disabled, replaced), set.Disabled...)
	}
}

func inheritArguments(p *configv1.KubeSchedulerProfile, bases []configv1.PluginConfig) error {
	for _, base := range bases {
		i := slices.IndexFunc(p.PluginConfig, func(c configv1.PluginConfig) bool { return c.Name == base.Name })
		if i < 0 {
			p.PluginConfig = append(p.PluginConfig, base)
			continue
		}
		var fields map[string]json.RawMessage
		for _, raw := range [][]byte{base.Args.Raw, p.PluginConfig[i].Args.Raw} {
			if len(raw) == 0 {
				continue
			}
			if err := json.Unmarshal(raw, &fields); err != nil {
				return err
			}
		}
		raw, err := json.Marshal(fields)
		if err != nil {
			return err
		}
		p.PluginConfig[i].Args = runtime.RawExtension{Raw: raw}
	}
	return nil
}

// ForVersion returns the configuration as the scheduler of a minor version of Kubernetes reads it.
func (c *Configuration) ForVersion(minor int) (*Configuration, error) {
	o := c.source.options
	o.Minor = minor
	other, err := finish(c.source.file.DeepCopy(), o)
	if err != nil {
		return nil, err
	}
	other.settings = c.settings
	return other, nil
}
