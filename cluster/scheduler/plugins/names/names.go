// Package names contains the names of the plugins of kube-scheduler.
package names

const (
	PrioritySort                    = "PrioritySort"
	DefaultBinder                   = "DefaultBinder"
	DefaultPreemption               = "DefaultPreemption"
	DeferredPodScheduling           = "DeferredPodScheduling"
	DynamicResources                = "DynamicResources"
	GangScheduling                  = "GangScheduling"
	ImageLocality                   = "ImageLocality"
	InterPodAffinity                = "InterPodAffinity"
	NodeAffinity                    = "NodeAffinity"
	NodeDeclaredFeatures            = "NodeDeclaredFeatures"
	NodeName                        = "NodeName"
	NodePorts                       = "NodePorts"
	NodeResourcesBalancedAllocation = "NodeResourcesBalancedAllocation"
	NodeResourcesFit                = "NodeResourcesFit"
	NodeUnschedulable               = "NodeUnschedulable"
	NodeVolumeLimits                = "NodeVolumeLimits"
	PodTopologySpread               = "PodTopologySpread"
	SchedulingGates                 = "SchedulingGates"
	TaintToleration                 = "TaintToleration"
	VolumeBinding                   = "VolumeBinding"
	VolumeRestrictions              = "VolumeRestrictions"
	VolumeZone                      = "VolumeZone"
)

// Scoring contains kube-scheduler's own Score plugins. The cost table has a single operation for all of them.
var Scoring = []string{
	TaintToleration, NodeAffinity, NodeResourcesFit, VolumeBinding, PodTopologySpread, InterPodAffinity, DynamicResources,
	NodeResourcesBalancedAllocation, ImageLocality,
}

// ConcernsResizes reports whether a plugin runs for a pod whose resize is deferred. The others only concern the choice of a node.
func ConcernsResizes(plugin string) bool {
	return plugin == DeferredPodScheduling || plugin == NodeResourcesFit || plugin == DefaultPreemption
}
