package volumebinding

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// Reasons for rejecting a node, in the order in which they are listed.
const (
	reasonNodeConflict   = "node(s) didn't match PersistentVolume's node affinity"
	reasonBindConflict   = "node(s) didn't find available persistent volumes to bind"
	reasonNotEnoughSpace = "node(s) did not have enough free storage"
	reasonNoVolume       = "node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)"
)

// Filter finds volumes for the pod's claims on a node, and stores them for Reserve.
func (p *VolumeBinding) Filter(c *framework.Cycle, node *framework.NodeInfo) *framework.Status {
	s := framework.StateOf[state](c, p.key)
	if s == nil {
		return errNotFound
	}
	reasons := p.reach(s.bound, node.Node)
	found, more, err := p.choose(s, node.Node)
	if err != nil {
		return framework.AsStatus(err)
	}
	if reasons = append(reasons, more...); len(reasons) > 0 {
		// The reason for a missing volume is listed last.
		if reasons[0] == reasonNoVolume {
			reasons = append(reasons[1:], reasonNoVolume)
		}
		return refuse(reasons...)
	}
	s.byNode[node.Name()] = found
	return nil
}

// reach returns the reason why the node cannot access the volumes of the bound claims. It stops at the first problem.
func (p *VolumeBinding) reach(bound []*corev1.PersistentVolumeClaim, node *corev1.Node) []string {
	for _, pvc := range bound {
		pv := p.assumed.volume(pvc.Spec.VolumeName)
		if pv == nil {
			return []string{reasonNoVolume}
		}
		if !claims.IsReachable(pv, node.Labels) {
			return []string{reasonNodeConflict}
		}
	}
	return nil
}

// choose finds volumes for the unbound claims, smallest claims first, and checks that the remaining claims can be
// provisioned. A claim that is already assigned to a node can be provisioned only there.
func (p *VolumeBinding) choose(s *state, node *corev1.Node) (*choice, []string, error) {
	found := &choice{}
	var search, provision []*corev1.PersistentVolumeClaim
	for _, pvc := range s.waiting {
		selected, ok := pvc.Annotations[claims.SelectedNode]
		switch {
		case ok && selected != node.Name:
			return nil, []string{reasonBindConflict}, nil
		case ok:
			provision = append(provision, pvc)
		default:
			search = append(search, pvc)
		}
	}
	slices.SortStableFunc(search, bySize)
	taken := map[string]*corev1.PersistentVolume{}
	for _, pvc := range search {
		candidates := s.candidates[claims.Class(pvc)]
		search := claims.Search{Claim: pvc, Node: node, Taken: taken}
		pv, err := search.Find(candidates)
		if err != nil {
			return nil, nil, err
		}
		if pv == nil {
			provision = append(provision, pvc)
			continue
		}
		taken[pv.Name] = pv
		found.bindings = append(found.bindings, binding{pvc, pv})
	}
	found.provisions = provision
	reason, err := p.cannotProvision(found, node)
	if reason != "" || err != nil {
		return nil, []string{reason}, err
	}
	return found, nil, nil
}

func bySize(a, b *corev1.PersistentVolumeClaim) int {
	x, y := a.Spec.Resources.Requests[corev1.ResourceStorage], b.Spec.Resources.Requests[corev1.ResourceStorage]
	return x.Cmp(y)
}

// cannotProvision returns the reason why claims cannot be provisioned on a node, or "". It sets found.pools.
func (p *VolumeBinding) cannotProvision(found *choice, node *corev1.Node) (string, error) {
	for _, pvc := range found.provisions {
		name := claims.Class(pvc)
		if name == "" {
			return "", fmt.Errorf("no class for claim %q", keyOf(pvc))
		}
		class := p.handle.Storage.StorageClass(name)
		if class == nil {
			return "", fmt.Errorf("failed to find storage class %q", name)
		}
		if class.Provisioner == "" || class.Provisioner == claims.NoProvisioner ||
			!allows(class.AllowedTopologies, node.Labels) {
			return reasonBindConflict, nil
		}
		pool, fits := p.findSpace(class, pvc, node)
		if !fits {
			return reasonNotEnoughSpace, nil
		}
		if pool != nil {
			if found.pools == nil {
				found.pools = map[string]*storagev1.CSIStorageCapacity{}
			}
			found.pools[pvc.Name] = pool
		}
	}
	return "", nil
}

// allows reports whether a storage class can provision volumes on a node with these labels. One of its terms must
// match, if there are any. A term without expressions matches nothing.
func allows(terms []corev1.TopologySelectorTerm, labels map[string]string) bool {
	return len(terms) == 0 || slices.ContainsFunc(terms, func(t corev1.TopologySelectorTerm) bool {
		for _, e := range t.MatchLabelExpressions {
			if value, ok := labels[e.Key]; !ok || !slices.Contains(e.Values, value) {
				return false
			}
		}
		return len(t.MatchLabelExpressions) > 0
	})
}

// findSpace reports whether the driver of a class can create a claim's volume for a node, and in which pool. Only drivers that ask for
// it are checked. Of several pools, upstream takes any.
func (p *VolumeBinding) findSpace(
	class *storagev1.StorageClass, pvc *corev1.PersistentVolumeClaim, node *corev1.Node,
) (pool *storagev1.CSIStorageCapacity, fits bool) {
	size, asks := pvc.Spec.Resources.Requests[corev1.ResourceStorage]
	if driver := p.handle.Storage.CSIDriver(class.Provisioner); !asks || driver == nil || !api.Deref(driver.Spec.StorageCapacity, false) {
		return nil, true
	}
	for _, c := range p.handle.Storage.CSIStorageCapacities(class) {
		if largestVolume(c) < size.Value() {
			continue
		}
		nodes, err := metav1.LabelSelectorAsSelector(c.NodeTopology) // nil selects no node
		if err == nil && nodes.Matches(labels.Set(node.Labels)) {
			return c, true
		}
	}
	return nil, false
}

// largestVolume returns the size in bytes of the largest volume that fits, or -1 if that is not known.
func largestVolume(c *storagev1.CSIStorageCapacity) int64 {
	if limit := cmp.Or(c.MaximumVolumeSize, c.Capacity); limit != nil {
		return limit.Value()
	}
	return -1
}
