package diagnosis

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
)

var ownerGone = judges.NewCause("OwnerGone", "remains although its owner has gone")

// orphans finds objects that nobody has cleaned up although their owner or node is gone.
func orphans(t *desired.Tracker, tolerated *judges.Tolerated) (findings []reports.Finding) {
	store, exists := t.Cluster.Store(), map[types.UID]bool{}
	for _, r := range store.Resources() {
		for _, o := range store.List(r, "", nil) {
			exists[o.GetUID()] = true
		}
	}
	for _, r := range store.Resources() {
		if r == api.Events || r == api.EventsV1 {
			continue // They expire.
		}
		for _, o := range store.List(r, "", nil) {
			lost := lostPart(store, o, exists)
			if lost == ownerGone && t.IsCollected(o) {
				continue
			}
			if lost.Found() && !wasOrphan(t, o) && !tolerated.Excuses(o) {
				findings = append(findings, judges.FindingOf(reports.CodeOrphaned, o, lost))
			}
		}
	}
	return findings
}

// lostPart names what an object cannot be without, if that does not exist.
func lostPart(store *cluster.Store, o api.Object, exists map[types.UID]bool) judges.Cause {
	owners := o.GetOwnerReferences()
	owned := len(owners) == 0
	for i := range owners {
		// The garbage collector can't look up an owner of an unknown kind.
		owned = owned || exists[owners[i].UID] || !slices.ContainsFunc(store.Resources(), func(r *api.Resource) bool { return r.Kind == owners[i].Kind })
	}
	if !owned {
		return ownerGone
	}
	node := ""
	switch o := o.(type) {
	case *corev1.Pod:
		node = o.Spec.NodeName
	case *storagev1.VolumeAttachment:
		node = o.Spec.NodeName
	}
	if node != "" {
		if _, ok := store.Get(api.Nodes, node); !ok {
			return judges.NewCause("NodeGone", "remains although its node has gone")
		}
	}
	return judges.Cause{}
}
