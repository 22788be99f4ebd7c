package drill

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// The default cluster only guesses that a volume can move to another node, and that lost machines are replaced. Neither is so on a
// small cluster of fixed machines.

// restsOnGuess reports whether a workload that a change adds is harmed only by these guesses.
func (d *drill) restsOnGuess(found weakness) bool {
	needsOneNode := slices.Contains([]CauseKind{CausePinned, CauseLocalVolume, CauseBarePod}, found.kind) && found.workload.Replicas == 1
	return d.deploysChange() && d.scenario.DefaultNodes && (needsOneNode || d.isUsualStorage(found))
}

// deploysChange reports whether the manifests are compared with an old version, even if that has none of them.
func (d *drill) deploysChange() bool {
	return d.hasOldVersion() || change.VersionsOf(d.scenario).IsChange()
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
// the node of its volume. In a new target, any class that the manifests lack is a guess.
func (d *drill) guessesClass(name string) bool {
	var written []api.Object
	if d.hasOldVersion() {
		written = d.options.change.Written()
	} else {
		written = change.VersionsOf(d.scenario).Written()
	}
	isWritten := func(o api.Object) bool { return refs.Of(o) == refs.To(api.StorageClasses, name) }
	return (name == volume.DefaultClass || !d.hasOldVersion() && d.deploysChange()) && !slices.ContainsFunc(written, isWritten)
}

// sharingGuessedClass returns the workloads that wait for the volume of another workload, if its class is a guess.
func (d *drill) sharingGuessedClass(store *cluster.Store) (all []reports.Ref) {
	pods := api.Items[*corev1.Pod](store.List(api.Pods, "", nil))
	isKnown := func(class string) bool { return !d.guessesClass(class) }
	for _, pod := range pods {
		owner := health.OwnerOf(store, pod).Ref
		blocks := func(holder *corev1.Pod) bool {
			return waitsForVolumeOf(store, pod, holder) && health.OwnerOf(store, holder).Ref != owner
		}
		if !slices.ContainsFunc(pods, blocks) {
			continue
		}
		if classes := storageOf(store, []*corev1.Pod{pod}); len(classes) > 0 && !slices.ContainsFunc(classes, isKnown) {
			all = appendNew(all, owner)
		}
	}
	return all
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
