package runtime

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/names"
)

// A profile can enable a plugin's Filter without its PreFilter, or its Score without its PreScore. For the plugins below, the result is the
// same for all pods, so their fast variants need no check. All other plugins check their own state.
var (
	// needPreFilter and needPreScore have the errors of upstream's plugins (pkg/scheduler/framework/plugins).
	needPreFilter = map[string]string{
		names.NodePorts:            "reading %q from cycleState: not found",
		names.NodeResourcesFit:     "error reading %q from cycleState: not found",
		names.PodTopologySpread:    "reading %q from cycleState: not found",
		names.InterPodAffinity:     "error reading %q from cycleState: not found",
		names.NodeDeclaredFeatures: "error reading %q from cycle-state: not found",
	}
	needPreScore = map[string]string{
		names.TaintToleration:   "failed to read %q from cycleState: not found",
		names.PodTopologySpread: "error reading %q from cycleState: not found",
		names.InterPodAffinity:  "failed to read %q from cycleState: not found",
	}
	// implyPreScore are the plugins whose Score works alone in upstream. Here, their PreScore runs for it.
	implyPreScore = []string{names.NodeResourcesFit, names.NodeResourcesBalancedAllocation, names.ImageLocality, names.DynamicResources}
)

// resolveUnprepared applies these tables to the profile.
func (f *Framework) resolveUnprepared() {
	preFilters, preScores := f.At("PreFilter"), f.At("PreScore")
	for i, p := range f.filters {
		name := p.plugin.Name()
		if format := needPreFilter[name]; format != "" && !slices.Contains(preFilters, name) {
			f.filters[i] = filter{id: p.id, plugin: failing{p.plugin, fmt.Errorf(format, "PreFilter"+name)}}
		}
	}
	for i, p := range f.scorers {
		switch name := p.plugin.Name(); {
		case slices.Contains(preScores, name):
		case slices.Contains(implyPreScore, name):
			f.addPreScore(Enabled{Plugin: p.plugin})
		case needPreScore[name] != "":
			f.scorers[i] = scorer{id: p.id, weight: p.weight, plugin: failing{p.plugin, fmt.Errorf(needPreScore[name], "PreScore"+name)}}
		}
	}
}

// failing replaces a plugin that returns an error for every node.
type failing struct {
	framework.Plugin
	err error
}

func (p failing) Filter(*framework.Cycle, *framework.NodeInfo) *framework.Status {
	return framework.AsStatus(p.err)
}

func (p failing) Score(*framework.Cycle, *framework.NodeInfo) (int64, *framework.Status) {
	return 0, framework.AsStatus(p.err)
}
