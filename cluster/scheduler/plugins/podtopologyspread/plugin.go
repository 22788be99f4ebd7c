package podtopologyspread

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/helper"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/names"
)

// Args are the PodTopologySpreadArgs. The zero value means the system defaults.
type Args struct {
	// ListDefaulting means that DefaultConstraints replace the system defaults.
	ListDefaulting     bool
	DefaultConstraints []corev1.TopologySpreadConstraint
}

// systemDefaults apply to pods without constraints (pkg/scheduler/framework/plugins/podtopologyspread/plugin.go).
var systemDefaults = []corev1.TopologySpreadConstraint{
	{TopologyKey: corev1.LabelHostname, WhenUnsatisfiable: corev1.ScheduleAnyway, MaxSkew: 3},
	{TopologyKey: corev1.LabelTopologyZone, WhenUnsatisfiable: corev1.ScheduleAnyway, MaxSkew: 5},
}

// PodTopologySpread is a PreFilter, Filter, PreScore and Score plugin.
type PodTopologySpread struct {
	listers     framework.Listers
	defaults    []corev1.TopologySpreadConstraint
	system      bool
	emptyCounts bool // an empty selector counts all pods, and not none (kubernetes/kubernetes pull request 141340)
	filterState framework.StateKey
	scoreState  framework.StateKey
	layouts     helper.Recent[layout]
	tallies     helper.Recent[tally]
	versions    int64 // the highest version of a layout
	selectors   selectors
	services    helper.Recent[serviceIndex] // by namespace
	// key, seen and sums are buffers.
	key  []byte
	seen []bool
	sums []float64
}

var (
	errConstraints  = framework.Rejection(names.PodTopologySpread, framework.Unschedulable, "node(s) didn't match pod topology spread constraints")
	errMissingLabel = framework.Rejection(names.PodTopologySpread, framework.UnschedulableAndUnresolvable,
		"node(s) didn't match pod topology spread constraints (missing required label)")
	skip = framework.NewStatus(framework.Skip)
)

// New returns the plugin.
func New(h *framework.Handle, args Args) *PodTopologySpread {
	p := &PodTopologySpread{
		listers: h.Listers, defaults: systemDefaults, system: true, emptyCounts: h.Minor >= 38,
		filterState: h.NewStateKey(), scoreState: h.NewStateKey(), selectors: selectors{},
	}
	if args.ListDefaulting {
		p.defaults, p.system = args.DefaultConstraints, false
	}
	return p
}

func (*PodTopologySpread) Name() string { return names.PodTopologySpread }

// constraint is a parsed TopologySpreadConstraint with defaults applied.
type constraint struct {
	maxSkew       int32
	topologyKey   string
	selector      labels.Selector
	minDomains    int32
	honorNodes    bool // count only nodes that the pod's node affinity allows
	honorTaints   bool // count only nodes whose taints the pod tolerates
	matchesItself bool
	countsPods    bool // false for an empty selector before v1.38
}

// constraints returns the pod's constraints with the given action. If the pod has no constraints at all, it returns the
// default ones.
func (p *PodTopologySpread) constraints(pod *corev1.Pod, kind corev1.UnsatisfiableConstraintAction) ([]constraint, error) {
	if len(pod.Spec.TopologySpreadConstraints) > 0 {
		return p.parse(pod.Spec.TopologySpreadConstraints, pod, kind)
	}
	defaults, err := p.parse(p.defaults, pod, kind)
	if err != nil || len(defaults) == 0 {
		return nil, err
	}
	selector := p.defaultSelector(pod)
	if selector.Empty() {
		return nil, nil
	}
	for i := range defaults {
		defaults[i].selector, defaults[i].countsPods = selector, true
		defaults[i].matchesItself = selector.Matches(labels.Set(pod.Labels))
	}
	return defaults, nil
}

func (p *PodTopologySpread) parse(list []corev1.TopologySpreadConstraint, pod *corev1.Pod, kind corev1.UnsatisfiableConstraintAction) ([]constraint, error) {
	var parsed []constraint
	for i := range list {
		c := &list[i]
		if c.WhenUnsatisfiable != kind {
			continue
		}
		selector, err := p.selectors.parse(c.LabelSelector)
		if err != nil {
			return nil, err
		}
		selector = withMatchLabelKeys(selector, c.MatchLabelKeys, pod)
		one := constraint{
			maxSkew: c.MaxSkew, topologyKey: c.TopologyKey, selector: selector, minDomains: 1,
			honorNodes:    c.NodeAffinityPolicy == nil || *c.NodeAffinityPolicy == corev1.NodeInclusionPolicyHonor,
			honorTaints:   c.NodeTaintsPolicy != nil && *c.NodeTaintsPolicy == corev1.NodeInclusionPolicyHonor,
			matchesItself: selector.Matches(labels.Set(pod.Labels)),
			countsPods:    p.emptyCounts || !selector.Empty(),
		}
		if c.MinDomains != nil {
			one.minDomains = *c.MinDomains
		}
		parsed = append(parsed, one)
	}
	return parsed, nil
}

// withMatchLabelKeys adds the pod's values of the given labels to the selector.
func withMatchLabelKeys(selector labels.Selector, keys []string, pod *corev1.Pod) labels.Selector {
	own := labels.Set{}
	for _, key := range keys {
		if value, ok := pod.Labels[key]; ok {
			own[key] = value
		}
	}
	requirements, selectable := selector.Requirements()
	if len(own) == 0 || !selectable {
		return selector
	}
	return labels.SelectorFromSet(own).Add(requirements...)
}

// hasKeys reports whether a node has the topology labels of all constraints.
func hasKeys(nodeLabels map[string]string, constraints []constraint) bool {
	for i := range constraints {
		if _, ok := nodeLabels[constraints[i].topologyKey]; !ok {
			return false
		}
	}
	return true
}

func errorf(format string, err error) *framework.Status {
	return framework.AsStatus(fmt.Errorf(format, err))
}
