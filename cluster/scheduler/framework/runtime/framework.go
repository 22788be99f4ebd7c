package runtime

import (
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/helper"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/names"
)

// Enabled is a plugin of a profile. Weight is only used for Score plugins.
type Enabled struct {
	Plugin framework.Plugin
	Weight int64
	// Only restricts the plugin to the extension points at which Config.Enabled lists it.
	Only bool
}

// Config configures a profile. By default, each plugin is enabled at all extension points that it implements, in the
// given order. Enabled and Disabled change this.
type Config struct {
	SchedulerName string
	Plugins       []Enabled
	// Enabled lists plugins by extension point ("Filter", "Score", ...). If they are enabled by default, they are moved
	// to the front; otherwise they are appended.
	Enabled map[string][]string
	// Disabled lists plugins to disable by extension point, unless Enabled also lists them there; "*" means all.
	Disabled map[string][]string
	// Batching enables opportunistic batching (feature gate OpportunisticBatching).
	Batching bool
	// Extenders are called after the plugins. Ignorable extenders come last.
	Extenders []framework.Extender
	// PercentageOfNodesToScore overrides the scheduler's setting, if not nil.
	PercentageOfNodesToScore *int32
}

// Framework is a profile with its plugins.
type Framework struct {
	config Config
	names  *framework.PluginNames
	handle *framework.Handle

	preEnqueue []framework.PreEnqueuePlugin
	queueSorts []framework.QueueSortPlugin // exactly one
	enqueue    []framework.EnqueueExtensions
	preFilters []preFilter
	filters    []filter
	objects    int // the number of filters, counted from the first, that depend only on the node object
	postFilter []framework.PostFilterPlugin
	preScores  []preScore
	scorers    []scorer
	reserve    []framework.ReservePlugin
	permit     []framework.PermitPlugin
	preBind    []framework.PreBindPlugin
	bind       []framework.BindPlugin
	postBind   []framework.PostBindPlugin

	verdicts classes[*framework.Status]
	raw      classes[int64]
	// fitnesses and ratings contain the results of local filters and scorers, by class of pods.
	fitnesses helper.Recent[fitnesses]
	ratings   helper.Recent[ratings]

	signer signer
	batch  *batch // nil if batching is disabled
	plain  bool   // evaluate each node separately, for comparison in tests
}

type preFilter struct {
	id         framework.PluginID
	plugin     framework.PreFilterPlugin
	extensions framework.PreFilterExtensions // nil if none
}

type filter struct {
	id     framework.PluginID
	plugin framework.FilterPlugin
	object framework.ObjectFilter // nil if the answer depends on more than the node object
	column framework.ColumnFilter // nil if it needs the NodeInfo
	local  framework.LocalFilter  // nil if the answer depends on more than the NodeInfo
	sieve  framework.SieveFilter
}

type preScore struct {
	id     framework.PluginID
	plugin framework.PreScorePlugin
}

type scorer struct {
	id        framework.PluginID
	plugin    framework.ScorePlugin
	weight    int64
	object    framework.ObjectScorer
	column    framework.ColumnScorer
	local     framework.LocalScorer
	partition framework.PartitionScorer
	normalize framework.ScoreNormalizer
}

// New assigns a profile's plugins to their extension points.
func New(c Config, names *framework.PluginNames, handle *framework.Handle) (*Framework, error) {
	f := &Framework{config: c, names: names, handle: handle}
	for _, enabled := range c.Plugins {
		f.listen(enabled.Plugin)
	}
	if err := f.enableAll(); err != nil {
		return nil, fmt.Errorf("profile %s: %w", c.SchedulerName, err)
	}
	if n := len(f.queueSorts); n != 1 {
		return nil, fmt.Errorf("only one queue sort plugin required for profile with scheduler name %q, but got %d", c.SchedulerName, n)
	}
	if len(f.bind) == 0 {
		return nil, fmt.Errorf("at least one bind plugin is needed for profile with scheduler name %q", c.SchedulerName)
	}
	for f.objects < len(f.filters) && f.filters[f.objects].object != nil {
		f.objects++
	}
	if handle.Extenders = c.Extenders; len(c.Extenders) > 0 {
		// Any event can make a pod schedulable that an extender rejected.
		f.enqueue = append([]framework.EnqueueExtensions{anyEvent{framework.ExtenderName}}, f.enqueue...)
	}
	f.signer = newSigner(f)
	if c.Batching {
		f.batch = &batch{f: f}
	}
	handle.Runner = f
	return f, nil
}

// listen registers the events for which a plugin wants to retry pods that it rejected.
func (f *Framework) listen(p framework.Plugin) {
	if enqueue, ok := p.(framework.EnqueueExtensions); ok && framework.Has(p, "EnqueueExtensions") {
		f.enqueue = append(f.enqueue, enqueue)
	} else if canReject(p) {
		f.enqueue = append(f.enqueue, anyEvent{p.Name()})
	}
}

// canReject reports whether a plugin has an extension point at which it can reject pods.
func canReject(p framework.Plugin) bool {
	has := func(point string, ok bool) bool { return ok && framework.Has(p, point) }
	_, preEnqueue := p.(framework.PreEnqueuePlugin)
	_, preFilter := p.(framework.PreFilterPlugin)
	_, filter := p.(framework.FilterPlugin)
	_, reserve := p.(framework.ReservePlugin)
	_, permit := p.(framework.PermitPlugin)
	return has("PreEnqueue", preEnqueue) || has("PreFilter", preFilter) || has("Filter", filter) || has("Reserve", reserve) || has("Permit", permit)
}

// anyEvent represents a plugin that does not register events: all events retry its pods.
type anyEvent struct{ name string }

func (a anyEvent) Name() string { return a.name }

func (a anyEvent) EventsToRegister() []framework.ClusterEventWithHint {
	var events []framework.ClusterEventWithHint
	for _, r := range []framework.EventResource{
		framework.Pod, framework.Node, framework.PersistentVolume, framework.PersistentVolumeClaim, framework.CSINode,
		framework.CSIDriver, framework.CSIStorageCapacity, framework.StorageClass, framework.ResourceClaim, framework.DeviceClass,
	} {
		events = append(events, framework.ClusterEventWithHint{Event: framework.ClusterEvent{Resource: r, Action: framework.All}})
	}
	return events
}

// CostRows returns the operations that are charged for scoring a node: those declared by plugins, own once for all of
// kube-scheduler's plugins, and undeclared for each other plugin.
func (f *Framework) CostRows(own, undeclared string) []string {
	var rows []string
	for i := range f.scorers {
		p := f.scorers[i].plugin
		costed, declares := p.(framework.CostedPlugin)
		switch {
		case declares:
			rows = append(rows, costed.CostRow())
		case !slices.Contains(names.Scoring, p.Name()):
			rows = append(rows, undeclared)
		case !slices.Contains(rows, own):
			rows = append(rows, own)
		}
	}
	return rows
}

// isOptionalFilter reports whether a Filter plugin costs more than a node's share of the filters that run for every pod.
func isOptionalFilter(name string) bool {
	return name != names.NodeUnschedulable && name != names.NodeName && name != names.TaintToleration && name != names.NodeResourcesFit
}

// isOptionalScorer reports whether a Score plugin is one of kube-scheduler's that a plain pod skips.
func isOptionalScorer(name string) bool {
	return name == names.NodeAffinity || name == names.VolumeBinding || name == names.PodTopologySpread || name == names.InterPodAffinity
}

// ProfileName returns the schedulerName.
func (f *Framework) ProfileName() string { return f.config.SchedulerName }

// monotonic returns the time that batching uses.
func (f *Framework) monotonic() time.Duration {
	if f.handle.Monotonic == nil {
		return 0
	}
	return f.handle.Monotonic()
}

// observe returns the Observer, which is never nil.
func (f *Framework) observe() framework.Observer {
	if f.handle.Observe == nil {
		return framework.NoObserver{}
	}
	return f.handle.Observe
}

// Less orders the queue.
func (f *Framework) Less(a, b *framework.QueuedPodInfo) bool { return f.queueSorts[0].Less(a, b) }

// PreEnqueue returns the PreEnqueue plugins in order.
func (f *Framework) PreEnqueue() []framework.PreEnqueuePlugin { return f.preEnqueue }

// Enqueue returns the plugins that register events.
func (f *Framework) Enqueue() []framework.EnqueueExtensions { return f.enqueue }

// HasPostFilter reports whether the profile has PostFilter plugins.
func (f *Framework) HasPostFilter() bool { return len(f.postFilter) > 0 }

// Plugins returns the names of all enabled plugins in order.
func (f *Framework) Plugins() []string {
	names := make([]string, len(f.config.Plugins))
	for i, enabled := range f.config.Plugins {
		names[i] = enabled.Plugin.Name()
	}
	return names
}
