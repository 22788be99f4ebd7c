package patches

import (
	"cmp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
)

const podSpec = "spec.template.spec"

// Spread requires that the pods of a workload are spread evenly over all the topology keys. It keeps other constraints, and tightens one
// for the same key. There is no patch for pods that must stay together.
func Spread(workload api.Object, keys ...string) []Patch { return spreadIn(newest, workload, keys) }

func spreadIn(r release, workload api.Object, keys []string) []Patch {
	if selectorOf(workload) == nil || len(keys) == 0 || rollouts.View(workload).Spec.WorkloadRef != nil {
		return nil
	}
	if slices.ContainsFunc(keys, func(key string) bool { return StaysTogether(workload, key) }) {
		return nil
	}
	keys = slices.Compact(slices.Sorted(slices.Values(keys)))
	t := api.PodTemplate(workload).DeepCopy()
	constraints := t.Spec.TopologySpreadConstraints
	for _, key := range keys {
		i := constraintFor(constraints, key)
		if i < 0 {
			i, constraints = len(constraints), append(constraints, corev1.TopologySpreadConstraint{TopologyKey: key, LabelSelector: selectorOf(workload)})
		}
		tighten(&constraints[i], workload, r)
		if !selectsOwnPods(constraints[i].LabelSelector, workload) {
			return nil // kubectl apply merges constraints by their key, so it cannot add a second one.
		}
	}
	var list []any
	for _, c := range constraints {
		list = append(list, c)
	}
	if len(t.Spec.TopologySpreadConstraints) > 0 {
		list = replacing(workload, list)
	}
	spec := fields{"topologySpreadConstraints": list}
	p := Patch{Field: podSpec + ".topologySpreadConstraints", Text: "spread its pods over " + strings.Join(keys, " and "), Moves: true, action: spreads, keys: keys, release: r}
	if hasClaims(workload) {
		p.Caveat = "existing volumes may keep pods in their zones"
	}
	return p.of(workload, at(podSpec, spec))
}

func hasClaims(workload api.Object) bool {
	set, ok := workload.(*appsv1.StatefulSet)
	return ok && len(set.Spec.VolumeClaimTemplates) > 0 || slices.ContainsFunc(api.PodSpecOf(workload).Volumes, isClaim)
}

func isClaim(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil }

// constraintFor returns the index of the strictest constraint with a key, or -1.
func constraintFor(all []corev1.TopologySpreadConstraint, key string) int {
	found := -1
	for i := range all {
		if all[i].TopologyKey == key && (found < 0 || all[i].WhenUnsatisfiable == corev1.DoNotSchedule) {
			found = i
		}
	}
	return found
}

func tighten(c *corev1.TopologySpreadConstraint, workload api.Object, r release) {
	c.MaxSkew, c.WhenUnsatisfiable, c.LabelSelector = 1, corev1.DoNotSchedule, cmp.Or(c.LabelSelector, selectorOf(workload))
	// Otherwise a lost or cordoned node counts as an empty domain, and replacements stay Pending.
	if r >= nodeTaintsPolicySince {
		c.NodeTaintsPolicy = new(corev1.NodeInclusionPolicyHonor)
	}
	// The old pods of a Deployment must not count while the new ones are placed. A StatefulSet removes each old pod first.
	hash := map[string]string{api.Deployments.Kind: appsv1.DefaultDeploymentUniqueLabelKey, rollouts.Kind: rollouts.HashLabel}[api.ResourceOf(workload).Kind]
	if r >= matchLabelKeysSince && hash != "" && !slices.Contains(c.MatchLabelKeys, hash) {
		c.MatchLabelKeys = append(c.MatchLabelKeys, hash)
	}
}

func selectsOwnPods(s *metav1.LabelSelector, workload api.Object) bool {
	return s != nil && api.Selector(s).Matches(labels.Set(api.PodTemplate(workload).Labels))
}

// StaysTogether reports whether a required affinity of a workload's pods to each other keeps them in one domain of a topology key.
func StaysTogether(workload api.Object, key string) bool {
	template, namespace := api.PodTemplate(workload), workload.GetNamespace()
	if template == nil || template.Spec.Affinity == nil || template.Spec.Affinity.PodAffinity == nil {
		return false
	}
	terms := template.Spec.Affinity.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	return slices.ContainsFunc(terms, func(term corev1.PodAffinityTerm) bool {
		here := len(term.Namespaces) == 0
		if term.NamespaceSelector != nil {
			here = api.Selector(term.NamespaceSelector).Matches(labels.Set{corev1.LabelMetadataName: namespace})
		}
		isAsNarrow := term.TopologyKey == key || term.TopologyKey == corev1.LabelHostname
		return isAsNarrow && (here || slices.Contains(term.Namespaces, namespace)) && selectsOwnPods(term.LabelSelector, workload)
	})
}
