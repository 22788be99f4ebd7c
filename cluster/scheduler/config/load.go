package config

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	configv1 "k8s.io/kube-scheduler/config/v1"

	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	schedulerruntime "github.com/fauxkube/fauxkube/cluster/scheduler/framework/runtime"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/gpushare"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/names"
	"github.com/fauxkube/fauxkube/cluster/scheduler/policies"
)

// Configuration is a validated configuration.
type Configuration struct {
	file     configv1.KubeSchedulerConfiguration // with defaults applied
	profiles []scheduler.Profile
	noHints  bool
	noBatch  bool
	async    bool                  // API calls
	tie      *schedulerruntime.Tie // nil means the scheduler's default
	groups   bool
	gangs    bool
	settings scheduler.Settings
	source   source
}

// Filters reports whether every profile has the Filter plugins for resources, taints, cordons and node affinity.
func (c *Configuration) Filters() bool {
	filters := []string{names.NodeResourcesFit, names.TaintToleration, names.NodeUnschedulable, names.NodeAffinity}
	return !slices.ContainsFunc(filters, func(name string) bool { return !c.has(name) })
}

// has reports whether every profile enables a plugin at Filter.
func (c *Configuration) has(name string) bool {
	without := func(s configv1.PluginSet) bool {
		named := func(p configv1.Plugin) bool { return p.Name == name }
		disabled := slices.ContainsFunc(s.Disabled, func(p configv1.Plugin) bool { return p.Name == "*" || named(p) })
		return disabled && !slices.ContainsFunc(s.Enabled, named)
	}
	return !slices.ContainsFunc(c.file.Profiles, func(p configv1.KubeSchedulerProfile) bool {
		return p.Plugins != nil && (without(p.Plugins.MultiPoint) || without(p.Plugins.Filter))
	})
}

// Options are the settings that kube-scheduler receives in addition to the file.
type Options struct {
	// Gates contains feature gates.
	Gates map[string]bool
	// Minor is the minor version of Kubernetes, which decides the gates, plugins and fields; 0 means api.DefaultMinor.
	Minor int
	// OutOfTree contains the factories of additional plugins by name.
	OutOfTree map[string]Factory
	// Policy is a predefined configuration to use instead of a file; see Policies. A file can enable the policy's
	// plugin instead.
	Policy string
	// Workload is the target workload of the FGD policy. If it is empty, it is derived from the pods that arrive.
	Workload []policies.TypicalPod
	// Ties selects one of several nodes with the highest score: upstream, random or name. The default is name with a
	// policy, and otherwise upstream.
	Ties string
	// Settings are the process's arguments. Those that are not at their default go before the file; nil leaves all to it.
	Settings *scheduler.Settings
	// Given names the arguments that go before the file even at their default.
	Given []string
	// ForProgram says that a real scheduler gets the configuration. Its plugins and feature gates are then left to that program.
	ForProgram bool

	gangs bool // see Base.Gangs
}

// Factory creates a plugin. args is nil if the file contains no arguments for it.
type Factory func(args *runtime.Unknown, h *framework.Handle) (framework.Plugin, error)

var codecs = func() serializer.CodecFactory {
	scheme := runtime.NewScheme()
	utilruntime.Must(configv1.AddToScheme(scheme))
	return serializer.NewCodecFactory(scheme, serializer.EnableStrict)
}()

// Load reads a YAML or JSON file. Error messages start with name.
func Load(name string, data []byte, o Options) (*Configuration, error) {
	c, err := load(data, o)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return c, nil
}

// Default returns the configuration of a scheduler without a file: the default profile, or that of Options.Policy.
func Default(o Options) (*Configuration, error) {
	if err := checkPolicy(o.Policy); err != nil {
		return nil, err
	}
	if o.Policy != "" {
		return finish(policyFile(o.Policy), o)
	}
	return finish(&configv1.KubeSchedulerConfiguration{}, o)
}

func load(data []byte, o Options) (*Configuration, error) {
	if o.Policy != "" {
		return nil, fmt.Errorf("cannot combine the policy %s with a configuration file: enable its plugin in the file instead, one of %s", o.Policy, strings.Join(gpushare.Names(), ", "))
	}
	decoder := codecs.UniversalDeserializer()
	object, _, err := decoder.Decode(data, nil, nil)
	if o.minor() >= 38 {
		err = checkFieldsOfVersion38(data, err)
	}
	if err != nil {
		return nil, err
	}
	file, ok := object.(*configv1.KubeSchedulerConfiguration)
	if !ok {
		return nil, fmt.Errorf("couldn't decode as KubeSchedulerConfiguration, got %s", object.GetObjectKind().GroupVersionKind())
	}
	if err := file.DecodeNestedObjects(decoder); err != nil {
		return nil, err
	}
	return finish(file, o)
}

// finish applies defaults and validates the configuration. It also creates all plugins once, so that errors are
// reported now instead of when the scheduler starts.
func finish(file *configv1.KubeSchedulerConfiguration, o Options) (*Configuration, error) {
	if err := o.checkGates(); err != nil && !o.ForProgram {
		return nil, err
	}
	given := source{file.DeepCopy(), o}
	setDefaults(file)
	arguments := o.applySettings(file)
	if errs := validate(file); len(errs) > 0 {
		return nil, errs.ToAggregate()
	}
	if err := ignoreManaged(file, o); err != nil {
		return nil, err
	}
	tie, err := o.tie()
	if err != nil {
		return nil, err
	}
	c := &Configuration{
		file: *file, noHints: !o.enabled("SchedulerQueueingHints"), noBatch: !o.enabled("OpportunisticBatching"), async: o.enabled("SchedulerAsyncAPICalls"),
		tie: tie, groups: o.enabled("GenericWorkload"), gangs: o.enabled("GangScheduling"), settings: arguments, source: given,
	}
	for i := range file.Profiles {
		if o.ForProgram {
			c.profiles = append(c.profiles, scheduler.Profile{SchedulerName: *file.Profiles[i].SchedulerName})
			continue
		}
		profile, err := buildProfile(&file.Profiles[i], o)
		if err != nil {
			return nil, err
		}
		if err := profile.Check(); err != nil {
			return nil, err
		}
		c.profiles = append(c.profiles, profile)
	}
	return c, nil
}

// SchedulerNames returns the names of the profiles.
func (c *Configuration) SchedulerNames() []string {
	var names []string
	for _, p := range c.profiles {
		names = append(names, p.SchedulerName)
	}
	return names
}

// Apply sets the fields of a scheduler's Config. It clears Identity if the file disables leader election.
func (c *Configuration) Apply(s *scheduler.Config) {
	f := &c.file
	s.Profiles, s.WithoutHints, s.WithoutBatching, s.AsyncAPICalls = c.profiles, c.noHints, c.noBatch, c.async
	s.PodGroups, s.GangScheduling = c.groups, c.gangs
	s.Extenders = f.Extenders
	s.PercentageOfNodesToScore = *f.PercentageOfNodesToScore
	s.Parallelism = int(*f.Parallelism)
	s.InitialBackoff = time.Duration(*f.PodInitialBackoffSeconds) * time.Second
	s.MaxBackoff = time.Duration(*f.PodMaxBackoffSeconds) * time.Second
	if c.tie != nil {
		s.Tie = *c.tie
	}
	if !*f.LeaderElection.LeaderElect {
		s.Identity = ""
	}
	s.LeaseNamespace, s.LeaseName, s.Settings = f.LeaderElection.ResourceNamespace, f.LeaderElection.ResourceName, c.settings
}
