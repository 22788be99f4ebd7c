package variation

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

var (
	// tunings are the fields of objects that only say how fast or in which way something is done. All others say what the user wants.
	tunings = []string{
		"strategy", "updateStrategy", "podManagementPolicy", "minReadySeconds", "progressDeadlineSeconds", "paused", "suspend",
		"startingDeadlineSeconds", "ttlSecondsAfterFinished", "terminationGracePeriodSeconds", "lifecycle", "imagePullPolicy",
		"initialDelaySeconds", "periodSeconds", "timeoutSeconds", "failureThreshold", "successThreshold", "dnsPolicy", "dnsConfig",
		"trafficDistribution", "externalTrafficPolicy", "internalTrafficPolicy", "sessionAffinity", "publishNotReadyAddresses",
		"failurePolicy", "volumeBindingMode", "behavior", "pollingInterval", "cooldownPeriod", "consolidateAfter",
	}
	// components are the fields of spec.cluster that hold the settings of real components, and ofNodes those of a node pool.
	components = []string{"addOns", "apiServer", "controllerManager", "scheduler", "etcd", "clusterAutoscaler", "karpenter", "clients"}
	ofNodes    = []string{"kubeletConfiguration", "kubeProxyConfiguration"}
	// fixtures are the settings among them that are a limit without a default, a budget, or a description for the simulation.
	fixtures = []string{"limits", "budgets", "max-nodes-total", "cores-total", "memory-total", "extenders", "ties", "workload"}
	// speeds are the fields that say how fast the simulated machines are.
	speeds = []string{
		"cluster.costs", "cluster.costTable", "cluster.costScale", "cluster.network.sameZone", "cluster.network.crossZone",
		"cluster.network.crossRegion", "cluster.network.policyDelay", "cluster.nodePools.autoscaling.provisioningTime",
		"cluster.ingress.delay",
	}
)

// KeepsPurpose reports whether a variation may be advised. commands has those of each step, by its ID.
//
// Advice is something to do to a real cluster. It leaves the steps as they are, and of the settings it changes only those of real
// components and the number of nodes. It may add to objects and change their values. It removes no object, and no field but a tuning.
func (v Variation) KeepsPurpose(commands map[string][]*kubectl.Command) bool {
	isUnfit := func(e Edit) bool {
		return !e.addsNodes() && (!e.Path.isOfComponent() || e.Path.has(fixtures))
	}
	if len(v.Skips) > 0 || v.Nudge != 0 || v.SeedOffset != 0 || slices.ContainsFunc(v.Settings, isUnfit) {
		return false
	}
	for step, all := range commands { //sim:unordered any of them decides
		for _, c := range all {
			if varied, err := v.Command(step, c); err != nil || varied == nil || !keepsAll(c.Manifests(), varied.Manifests()) {
				return false
			}
		}
	}
	return true
}

func (p Path) isOfComponent() bool {
	return len(p) > 1 && p[0].Name == "cluster" && p[1:2].has(components) || p.has(ofNodes)
}

// IsSpeed reports whether a field of Settings says how fast the simulated machines are.
func (p Path) IsSpeed() bool {
	return slices.ContainsFunc(speeds, func(field string) bool { return strings.HasPrefix(p.Keys()+".", field+".") })
}

// has reports whether one of some keys or names is on the path.
func (p Path) has(names []string) bool {
	return slices.ContainsFunc(p, func(s Segment) bool {
		first, _, _ := strings.Cut(s.Name, ".") // The name of a setting can be a path.
		return slices.Contains(names, first)
	})
}

// keepsAll relies on rewrites keeping the order of manifests.
func keepsAll(before, after []kubectl.Manifest) bool {
	for _, m := range before {
		i := slices.IndexFunc(after, func(other kubectl.Manifest) bool { return refs.Of(other.Object()) == refs.Of(m.Object()) })
		if i < 0 || !keepsObject(m.Object(), after[i].Object()) {
			return false
		}
		after = after[i+1:]
	}
	return true
}

func keepsObject(before, after api.Object) bool {
	if before == after {
		return true
	}
	old, now := Field{Value: TreeOf(before)}, Field{Value: TreeOf(after)}
	if replicas := now.At("spec", "replicas").Value; replicas == 0.0 && old.At("spec", "replicas").Value != replicas {
		return false
	}
	if api.ResourceOf(before) == api.PodDisruptionBudgets && now.At("spec", "maxUnavailable").Value != nil {
		// The budget remains, in other terms.
		old.Value = with(old.Value, old.At("spec", "minAvailable").Path, nil)
	}
	return keepsField(old, now.Value)
}

// keepsField reports whether a document still has a field, and all that is below it. A list of plain values counts as one value.
func keepsField(f Field, document Value) bool {
	if f.Value == nil || len(f.Path) > 0 && f.Path.Last().isTuning() {
		return true
	}
	isLost := func(child Field) bool {
		_, isMapping := child.Value.(Tree)
		return (isMapping || !f.IsList()) && !keepsField(child, document)
	}
	return Get(document, f.Path) != nil && !slices.ContainsFunc(f.Children(), isLost)
}

// caveats say what a user gives up with a tuning.
var caveats = map[string]string{
	"minReadySeconds": "a roll-out then notices fewer pods that fail soon after their start",
	"strategy":        "the old and the new version must be able to run side by side",
}

// Caveat returns the condition under which a field of an object's spec can be removed, or "".
func (p Path) Caveat() string {
	field, _, _ := strings.Cut(strings.TrimPrefix(p.Keys(), "spec."), ".")
	return caveats[field]
}

func (s Segment) isTuning() bool { return !s.IsItem && slices.Contains(tunings, s.Name) }

// TreeOf returns an object as JSON has it.
func TreeOf(object Value) (tree Tree) {
	data, _ := json.Marshal(object) // It was decoded from JSON.
	_ = json.Unmarshal(data, &tree)
	return tree
}
