package config

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// gate is a feature gate of kube-scheduler (pkg/features/kube_features.go). Its default in the simulated version is always accepted.
type gate struct {
	// added and removed are the first minor versions that have the gate and that lack it again. 0 means outside of the known ones.
	added, removed int
	// onFrom is the first minor version in which the gate is on by default; 0 means none.
	onFrom int
	// off and on say that this value is simulated, even where it is not the default.
	off, on bool
}

const (
	// always is a version before all that are simulated.
	always           = 1
	resizePreemption = "InPlacePodVerticalScalingSchedulerPreemption"
)

// gates lists the feature gates that affect the scheduler:
//
//   - NodeDeclaredFeatures and DynamicResourceAllocation add the corresponding plugins to the defaults.
//   - SchedulerQueueingHints makes the scheduler ask plugins whether an event may help a pod.
//   - SchedulerAsyncAPICalls: the scheduling loop does not wait for status updates of pods that could not be scheduled.
//   - SchedulerAsyncPreemption: the scheduling loop does not wait until the victims have been deleted.
//   - ComponentFlagz and ComponentStatusz only add diagnostic pages, which do not exist here.
//   - DRASchedulerFilterTimeout only limits the real time of a search for devices, which is not simulated.
//   - InterPodAffinityHostnameFastPath only makes upstream faster.
//   - OpportunisticBatching does not affect the default profile, because its default topology constraints prevent pods
//     from being signed.
var gates = map[string]gate{
	"ClearingNominatedNodeNameAfterBinding":          {onFrom: always},
	"ComponentFlagz":                                 {onFrom: always, off: true, on: true},
	"ComponentStatusz":                               {onFrom: always, off: true, on: true},
	"CompositePodGroup":                              {added: 37},
	"CoordinatedLeaderElection":                      {},
	"DRAAdminAccess":                                 {onFrom: always},
	"DRAConsumableCapacity":                          {onFrom: always},
	"DRADerivedAttributes":                           {added: 37},
	"DRADeviceBindingConditions":                     {onFrom: always},
	"DRADeviceCompatibilityGroups":                   {added: 37},
	"DRADeviceTaintRules":                            {onFrom: 37, off: true},
	"DRADeviceTaints":                                {onFrom: always},
	"DRAExtendedResource":                            {onFrom: always},
	"DRAExtendedResourceCapacity":                    {added: 38},
	"DRAFractionalCapacityRange":                     {added: 37, onFrom: 37, off: true},
	"DRAListTypeAttributes":                          {onFrom: 38, off: true},
	"DRANodeAllocatableResources":                    {onFrom: 38, off: true},
	"DRAOptionalNodeOperations":                      {added: 37, onFrom: 38, off: true},
	"DRAPartitionableDevices":                        {onFrom: always},
	"DRAPreemption":                                  {added: 38},
	"DRAPrioritizedList":                             {onFrom: always},
	"DRAResourceClaimDeviceStatus":                   {onFrom: always},
	"DRASchedulerFilterTimeout":                      {onFrom: always, off: true, on: true},
	"DRASharedConsumableCapacity":                    {added: 38},
	"DRAWorkloadResourceClaims":                      {},
	"DynamicResourceAllocation":                      {removed: 38, onFrom: always, off: true, on: true},
	"GangScheduling":                                 {removed: 37, off: true, on: true},
	"GenericWorkload":                                {off: true, on: true},
	"InPlacePodLevelResourcesVerticalScaling":        {onFrom: always},
	"InPlacePodVerticalScaling":                      {removed: 38, onFrom: always},
	resizePreemption:                                 {added: 37, onFrom: 38, off: true},
	"InterPodAffinityHostnameFastPath":               {added: 37, on: true},
	"MatchLabelKeysInPodTopologySpread":              {onFrom: always},
	"MatchLabelKeysInPodTopologySpreadSelectorMerge": {onFrom: always},
	"NodeDeclaredFeatures":                           {onFrom: 36, off: true, on: true},
	"NodeInclusionPolicyInPodTopologySpread":         {onFrom: always},
	"NominatedNodeNameForExpectation":                {onFrom: always},
	"OpportunisticBatching":                          {onFrom: 35, off: true, on: true},
	"PodGroupPreemptionPolicy":                       {added: 37, removed: 38},
	"PodLevelResources":                              {onFrom: always},
	"PodLevelResourcesFixInitContainerLimits":        {added: 38, onFrom: 38},
	"SchedulerAsyncAPICalls":                         {off: true, on: true},
	"SchedulerAsyncPreemption":                       {onFrom: 33, off: true, on: true},
	"SchedulerPopFromBackoffQ":                       {onFrom: always},
	"SchedulerPreQueueingHints":                      {added: 37, onFrom: 38, off: true},
	"SchedulerQueueingHints":                         {removed: 37, onFrom: always, off: true, on: true},
	"SidecarContainers":                              {removed: 37, onFrom: always},
	"StorageCapacityScoring":                         {onFrom: 37, off: true, on: true},
	"TaintTolerationComparisonOperators":             {},
	"TopologyAwareWorkloadScheduling":                {},
	"VolumeAttributesClass":                          {onFrom: always},
	"VolumeLimitScaling":                             {onFrom: 37, off: true},
	"WorkloadAwarePreemption":                        {removed: 37},
}

func (o Options) minor() int { return cmp.Or(o.Minor, api.DefaultMinor) }

func (g gate) existsIn(minor int) bool {
	return minor >= g.added && (g.removed == 0 || minor < g.removed)
}
func (g gate) isOnIn(minor int) bool { return g.onFrom != 0 && minor >= g.onFrom }

// checkGates rejects unknown feature gates and unsupported values.
func (o Options) checkGates() error {
	for _, name := range slices.Sorted(maps.Keys(o.Gates)) {
		g, known := gates[name]
		switch on := o.Gates[name]; {
		case !known:
			existing := slices.DeleteFunc(slices.Sorted(maps.Keys(gates)), func(n string) bool { return !gates[n].existsIn(o.minor()) })
			return fmt.Errorf("feature gate %s does not affect the scheduler; the ones that do are %v", name, existing)
		case !g.existsIn(o.minor()):
			return fmt.Errorf("there is no feature gate %s in Kubernetes v1.%d", name, o.minor())
		case on != g.isOnIn(o.minor()) && (on && !g.on || !on && !g.off):
			return fmt.Errorf("feature gate %s=%v is not supported: only the default, %v, is", name, on, !on)
		}
	}
	// Placements and preemption of groups are rejected above. Everything else about groups depends on GenericWorkload.
	if o.Gates["GangScheduling"] && !o.enabled("GenericWorkload") {
		return errors.New("feature gate GangScheduling=true requires GenericWorkload=true")
	}
	return nil
}

// givenGates returns Gates, and the gates for gangs if they are asked for.
func (o Options) givenGates() map[string]bool {
	if !o.gangs {
		return o.Gates
	}
	needed := map[string]bool{"GenericWorkload": true}
	if gates["GangScheduling"].existsIn(o.minor()) {
		needed["GangScheduling"] = true
	}
	return union(needed, o.Gates)
}

// enabled returns the value of a feature gate.
func (o Options) enabled(name string) bool {
	if name == "GangScheduling" && !gates[name].existsIn(o.minor()) { // It has become a part of GenericWorkload.
		name = "GenericWorkload"
	}
	if value, set := o.givenGates()[name]; set {
		return value
	}
	return gates[name].isOnIn(o.minor())
}

// MinorFor returns the minor version for gates that come without one: the default one, or the last before one of them was removed.
func MinorFor(set map[string]bool) int {
	minor := api.DefaultMinor
	for name := range set { //sim:unordered finds a minimum
		if removed := gates[name].removed; removed != 0 {
			minor = min(minor, removed-1)
		}
	}
	return minor
}
