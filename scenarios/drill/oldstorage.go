package drill

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/manifests"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// The default cluster only guesses that a volume can move to another node, and that lost machines are replaced. Neither is so on a
// small cluster of fixed machines.

// restsOnGuess reports whether a workload that a change adds is harmed only by these guesses.
func (d *drill) restsOnGuess(found weakness) bool {
	isChange := d.hasOldVersion() || manifests.VersionsOf(d.scenario).IsChange()
	isPinned := (found.kind == CausePinned || found.kind == CauseLocalVolume) && found.workload.Replicas == 1
	return isChange && d.scenario.DefaultNodes && (isPinned || d.isUsualStorage(found))
}

// isUsualStorage reports whether a workload is harmed by its volume, and either its storage class is a guess too, or several old
// workloads use their storage as it does.
func (d *drill) isUsualStorage(found weakness) bool {
	w := found.workload
	hangs := found.kind == CauseRollOutBlocked && found.outcome.obstacle.Field == "volumes" && w.Replicas == 1
	if len(w.storage) == 0 || !hangs && found.kind != CauseLocalVolume {
		return false
	}
	isUnusual := func(class string) bool {
		if d.guessesClass(class) {
			return false
		}
		if !d.hasOldVersion() {
			return true
		}
		alike := slices.DeleteFunc(slices.Clone(d.options.Baseline.inventory.workloads), func(old *Workload) bool {
			return !slices.Contains(old.storage, class) || hangs && !keepsOldPods(old.object)
		})
		return len(alike) < 2
	}
	return !slices.ContainsFunc(w.storage, isUnusual)
}

// guessesClass reports whether a storage class is only that of the default cluster. On k3s and kind, the default class keeps a pod on
// the node of its volume.
func (d *drill) guessesClass(name string) bool {
	var written []api.Object
	if d.hasOldVersion() {
		written = d.options.change.Written()
	} else {
		written = manifests.VersionsOf(d.scenario).Written()
	}
	isWritten := func(o api.Object) bool { return refs.Of(o) == refs.To(api.StorageClasses, name) }
	return name == volume.DefaultClass && !slices.ContainsFunc(written, isWritten)
}

// storageOf returns the classes of the ReadWriteOnce volumes of the first pod. It returns none if a volume is for a single pod.
func storageOf(store *cluster.Store, pods []*corev1.Pod) (classes []string) {
	if len(pods) == 0 {
		return nil
	}
	for _, claim := range claimsOf(pods[0]) {
		switch volume := volumeOf(store, claim); {
		case volume == nil:
		case slices.Contains(volume.Spec.AccessModes, corev1.ReadWriteOncePod):
			return nil
		case isForOneNode(volume.Spec.AccessModes):
			classes = appendNew(classes, volume.Spec.StorageClassName)
		}
	}
	return classes
}
