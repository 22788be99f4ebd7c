package runtime

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/names"
)

// PreFilter runs the PreFilter plugins. If nodes is not nil, only these nodes need to be filtered; narrowed contains
// the plugins that restricted them.
func (f *Framework) PreFilter(c *framework.Cycle) (nodes map[string]bool, narrowed framework.PluginSet, status *framework.Status) {
	var refused *framework.Status
	for _, p := range f.preFilters {
		if c.Resize && !names.ConcernsResizes(p.plugin.Name()) {
			continue
		}
		result, s := p.plugin.PreFilter(c)
		switch {
		case s.IsSkip():
			c.SkipFilter = c.SkipFilter.With(p.id)
			continue
		case s.Code() == framework.UnschedulableAndUnresolvable:
			return nil, 0, s.WithPlugin(p.plugin.Name())
		case s.Code() == framework.Unschedulable:
			refused = s.WithPlugin(p.plugin.Name()) // Continue, because preemption needs the state of all plugins.
			continue
		case !s.IsSuccess():
			return nil, 0, framework.AsStatus(fmt.Errorf("running PreFilter plugin %q: %w", p.plugin.Name(), s.AsError())).WithPlugin(p.plugin.Name())
		}
		if result == nil || result.NodeNames == nil {
			continue
		}
		narrowed = narrowed.With(p.id)
		if nodes = intersect(nodes, result.NodeNames); len(nodes) == 0 {
			return nodes, narrowed, framework.NewStatus(framework.UnschedulableAndUnresolvable, f.narrowedToNothing(narrowed))
		}
	}
	return nodes, narrowed, refused
}

func (f *Framework) narrowedToNothing(by framework.PluginSet) string {
	names := slices.Sorted(slices.Values(f.names.Names(by)))
	if len(names) == 1 {
		return "node(s) didn't satisfy plugin " + names[0]
	}
	return "node(s) didn't satisfy plugin(s) [" + strings.Join(names, " ") + "] simultaneously"
}

// intersect returns the names that are in both sets. nil means all names.
func intersect(a, b map[string]bool) map[string]bool {
	if a == nil {
		return maps.Clone(b)
	}
	maps.DeleteFunc(a, func(name string, _ bool) bool { return !b[name] })
	return a
}

// filterRun contains the filters to run in an attempt, and the cached results for the pod's class.
type filterRun struct {
	f      *Framework
	c      *framework.Cycle
	left   []filter // filters to run for this pod, except object filters
	object []filter // object filters to run for this pod
	class  *class[*framework.Status]
	// nominated is true if any node has nominated pods, so that each node must be checked for them.
	nominated bool
	// optional is the number of filters to run that not every pod needs.
	optional int64
	// key is a buffer. It begins with the class of the pod for the object filters.
	key       []byte
	objectKey int
	// copies is the number of filtered nodes that have nominated pods.
	copies int64
}

// classPays is the minimum number of nodes for which looking up cached results is worthwhile.
const classPays = 8

func (f *Framework) startFilters(c *framework.Cycle, nodes int, run *filterRun) {
	run.f, run.c, run.class, run.optional, run.copies = f, c, nil, 0, 0
	run.left, run.object = run.left[:0], run.object[:0]
	for i, p := range f.filters {
		switch {
		case c.SkipFilter.Has(p.id):
			continue
		case i < f.objects:
			run.object = append(run.object, p)
		default:
			run.left = append(run.left, p)
		}
		if isOptionalFilter(p.plugin.Name()) {
			run.optional++
		}
	}
	run.nominated = f.handle.Nominator != nil && f.handle.Nominator.HasNominated()
	run.key, run.objectKey = run.key[:0], 0
	if f.plain || nodes < classPays || len(run.object) == 0 {
		return
	}
	for _, p := range run.object {
		run.key = p.object.AppendFilterClass(append(run.key, byte(p.id)), c.Pod.Pod)
	}
	run.class, run.objectKey = f.verdicts.find(run.key, len(c.Snapshot.Nodes)), len(run.key)
}

// spend records upstream's steps for a number of filtered nodes.
func (r *filterRun) spend(nodes int64) {
	r.c.FurtherFilters = r.optional
	r.c.Spend(framework.StageFilter, framework.StepFilterPlugin, nodes*r.optional)
	r.c.Spend(framework.StageFilter, framework.StepNominated, r.copies)
	r.c.SpendCopies(framework.StageFilter, r.copies)
}

// slot runs the filters for a node of the snapshot.
func (r *filterRun) slot(slot int32) *framework.Status {
	nominated := r.nominated && len(r.f.handle.Nominator.NominatedPods(r.c.Snapshot.Nodes[slot].Name())) > 0
	if nominated {
		r.copies++
	}
	if nominated || r.f.plain {
		return r.f.FilterWithNominated(r.c, r.c.Snapshot.Nodes[slot])
	}
	if status := r.objects(slot); status != nil {
		return status
	}
	for i := range r.left {
		if status := r.ask(&r.left[i], slot); status != nil {
			return status
		}
	}
	return nil
}

func (r *filterRun) ask(p *filter, slot int32) *framework.Status {
	var status *framework.Status
	if p.column != nil {
		status = p.column.FilterSlot(r.c, slot)
	} else {
		status = p.plugin.Filter(r.c, r.c.Snapshot.Nodes[slot])
	}
	if status.IsSuccess() {
		return nil
	}
	return verdict(p.plugin, status)
}

func (r *filterRun) objects(slot int32) *framework.Status {
	if r.class == nil {
		return r.askObjects(slot)
	}
	version := r.c.Snapshot.ObjectVersion[slot]
	if r.class.versions[slot] != version {
		r.class.answers[slot] = r.askObjects(slot)
		r.class.versions[slot] = version
	}
	return r.class.answers[slot]
}

func (r *filterRun) askObjects(slot int32) *framework.Status {
	node := r.c.Snapshot.Nodes[slot]
	for i := range r.object {
		if status := r.object[i].plugin.Filter(r.c, node); !status.IsSuccess() {
			return verdict(r.object[i].plugin, status)
		}
	}
	return nil
}

// verdict adds the plugin's name to a rejection, and converts unexpected statuses to errors.
func verdict(p framework.Plugin, status *framework.Status) *framework.Status {
	if !status.IsRejected() {
		status = framework.AsStatus(fmt.Errorf("running %q filter plugin: %w", p.Name(), status.AsError()))
	}
	return status.WithPlugin(p.Name())
}

// Filter runs the filters for any node, without using cached results.
func (f *Framework) Filter(c *framework.Cycle, node *framework.NodeInfo) *framework.Status {
	for i := range f.filters {
		p := &f.filters[i]
		if c.SkipFilter.Has(p.id) {
			continue
		}
		if status := p.plugin.Filter(c, node); !status.IsSuccess() {
			return verdict(p.plugin, status)
		}
	}
	return nil
}

// FilterWithNominated runs the filters twice if the node has nominated pods of equal or higher priority: with these
// pods added to the node, and without them. The pod must fit in both cases, because the nominated pods may not be
// scheduled there after all.
func (f *Framework) FilterWithNominated(c *framework.Cycle, node *framework.NodeInfo) *framework.Status {
	with, changed, status := f.addNominated(c, node)
	if status != nil {
		return status
	}
	if with != c {
		if status := f.Filter(with, changed); !status.IsSuccess() {
			return status
		}
	}
	return f.Filter(c, node)
}

// addNominated returns copies of the cycle and node with the nominated pods added. If there are none, it returns its
// arguments.
func (f *Framework) addNominated(c *framework.Cycle, node *framework.NodeInfo) (*framework.Cycle, *framework.NodeInfo, *framework.Status) {
	if f.handle.Nominator == nil {
		return c, node, nil
	}
	with, changed := c, node
	for _, p := range f.handle.Nominator.NominatedPods(node.Name()) {
		if p.Priority() < c.Pod.Priority() || p.Pod.UID == c.Pod.Pod.UID {
			continue
		}
		if with == c {
			with, changed = c.Clone(), node.Clone()
		}
		changed.AddPod(p)
		if status := f.AddPod(with, p, changed); !status.IsSuccess() {
			return c, node, framework.AsStatus(status.AsError())
		}
	}
	return with, changed, nil
}

// AddPod updates the state of the PreFilter plugins after a pod was added to a node.
func (f *Framework) AddPod(c *framework.Cycle, added *framework.PodInfo, node *framework.NodeInfo) *framework.Status {
	for _, p := range f.preFilters {
		if p.extensions == nil || c.SkipFilter.Has(p.id) {
			continue
		}
		if s := p.extensions.AddPod(c, added, node); !s.IsSuccess() {
			return framework.AsStatus(fmt.Errorf("running AddPod on PreFilter plugin %q: %w", p.plugin.Name(), s.AsError()))
		}
	}
	return nil
}

// RemovePod updates the state of the PreFilter plugins after a pod was removed from a node.
func (f *Framework) RemovePod(c *framework.Cycle, removed *framework.PodInfo, node *framework.NodeInfo) *framework.Status {
	for _, p := range f.preFilters {
		if p.extensions == nil || c.SkipFilter.Has(p.id) {
			continue
		}
		if s := p.extensions.RemovePod(c, removed, node); !s.IsSuccess() {
			return framework.AsStatus(fmt.Errorf("running RemovePod on PreFilter plugin %q: %w", p.plugin.Name(), s.AsError()))
		}
	}
	return nil
}

// PostFilter runs the PostFilter plugins until one succeeds. The status contains the reasons of all.
func (f *Framework) PostFilter(c *framework.Cycle, statuses *framework.NodeStatuses) (*framework.NominatingInfo, *framework.Status) {
	var result *framework.NominatingInfo
	var reasons []string
	rejector := ""
	for _, p := range f.postFilter {
		if c.Resize && !names.ConcernsResizes(p.Name()) {
			continue
		}
		r, s := p.PostFilter(c, statuses)
		var nominate *framework.NominatingInfo
		if r != nil {
			nominate = r.Nominate
		}
		switch {
		case s.IsSuccess():
			return nominate, s
		case s.Code() == framework.UnschedulableAndUnresolvable:
			return nominate, s.WithPlugin(p.Name())
		case !s.IsRejected():
			return nil, framework.AsStatus(s.AsError()).WithPlugin(p.Name())
		case nominate != nil:
			result = nominate
		}
		reasons = append(reasons, s.Reasons()...)
		if rejector == "" {
			rejector = p.Name()
		}
	}
	return result, framework.NewStatus(framework.Unschedulable, reasons...).WithPlugin(rejector)
}
