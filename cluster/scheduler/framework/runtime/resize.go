package runtime

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/names"
)

// PreemptsForResizes reports whether the profile evaluates deferred resizes.
func (f *Framework) PreemptsForResizes() bool {
	has := func(point string) bool { return slices.Contains(f.At(point), names.DeferredPodScheduling) }
	return f.handle.PreemptsForResizes && has("Filter") && has("Bind")
}

// FilterResize runs the filters that concern resizes on the pod's own node. It returns nil if the resize fits.
func (f *Framework) FilterResize(c *framework.Cycle, node *framework.NodeInfo) *framework.Diagnosis {
	c.Resize = true
	for _, name := range f.Plugins() {
		if !names.ConcernsResizes(name) {
			c.SkipFilter = c.SkipFilter.With(f.names.ID(name))
		}
	}
	_, _, status := f.PreFilter(c)
	if status.IsSuccess() {
		status = f.FilterWithNominated(c, node)
	}
	if status.IsSuccess() {
		return nil
	}
	d := &framework.Diagnosis{Statuses: framework.NewNodeStatuses(len(c.Snapshot.Nodes))}
	d.Statuses.Set(node.Slot, status)
	f.blame(d, status)
	return d
}
