package statefulset

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/sim"
)

// maxBatchSize is how many pods of a parallel set are handled at once (pkg/controller/statefulset MaxBatchSize).
const maxBatchSize = 500

var (
	startPace  = controller.Pace{Doing: "starts one at a time", Field: "podManagementPolicy"}
	stopPace   = controller.Pace{Doing: "stops one at a time", Field: "podManagementPolicy"}
	updatePace = controller.Pace{Doing: "replaces in order", Field: "updateStrategy"}
)

// update brings the pods closer to the spec and counts them in s.status.
func (s *pass) update() error {
	if err := s.planPods(); err != nil {
		return err
	}
	if s.set.DeletionTimestamp != nil {
		return nil // The garbage collector deletes the pods.
	}
	if recreates(s.set) {
		if stop, err := s.deleteOldPods(); stop {
			return err
		}
	}
	first, second := s.syncReplicas, s.syncSurplus
	if !s.isOrdered() && s.env.Minor() >= 38 { // The surplus may use up the quota that the missing pods need.
		first, second = second, first
	}
	stop, err := first()
	if !stop {
		stop, err = second()
	}
	count(s.set, &s.status, s.now, s.replicas, s.surplus)
	s.recordHold(stop)
	if stop || recreates(s.set) || s.set.Spec.UpdateStrategy.Type == appsv1.OnDeleteStatefulSetStrategyType {
		return err
	}
	return s.replaceOutdated()
}

func (s *pass) syncReplicas() (stop bool, err error) {
	return s.forEach(s.replicas, s.isSettled, s.syncReplica)
}

func (s *pass) syncSurplus() (stop bool, err error) {
	if stop, err := s.forEach(s.surplus, s.claimOwnersAreCurrent, s.syncSurplusClaims); stop {
		return true, err
	}
	return s.forEach(s.surplus, isTerminating, s.removeSurplus)
}

// planPods sorts the pods and fills the gaps with pods that are still to be created.
func (s *pass) planPods() error {
	s.status = appsv1.StatefulSetStatus{
		ObservedGeneration: s.set.Generation, CurrentRevision: s.current.Name, UpdateRevision: s.updated.Name, CollisionCount: &s.collisions,
	}
	if recreates(s.set) || s.env.Minor() >= 37 {
		s.status.Conditions = s.set.Status.Conditions
	}
	count(s.set, &s.status, s.now, s.pods)
	s.replicas, s.surplus = sortPods(s.set, s.pods)
	for i, pod := range s.replicas {
		if pod != nil {
			continue
		}
		revision, ordinal := s.updated, firstOrdinal(s.set)+i
		if keepsCurrent(s.set, ordinal) {
			revision = s.current
		}
		template, err := s.template(revision)
		if err != nil {
			return err
		}
		s.replicas[i] = newPod(s.set, template, revision.Name, ordinal)
	}
	s.firstUnavailable = firstUnavailable(s.set, s.replicas, s.surplus, s.now)
	return nil
}

func (s *pass) isOrdered() bool {
	return s.set.Spec.PodManagementPolicy != appsv1.ParallelPodManagement && !s.ignoresOrder
}

// forEach calls work for each pod. In an ordered set it ends with the first for which work fails or says stop; in a parallel
// one it handles pods at once, in growing batches, and ends after a batch with a failure. Pods that are settled count in the batches,
// but need no task of their own.
func (s *pass) forEach(pods []*corev1.Pod, isSettled func(*corev1.Pod) bool, work func(*sim.Task, *corev1.Pod) (stop bool, err error)) (stop bool, err error) {
	if s.isOrdered() {
		for _, pod := range pods {
			if stop, err := work(s.t, pod); stop || err != nil {
				return true, err
			}
		}
		return false, nil
	}
	err = s.inBatches(pods, isSettled, work)
	return err != nil, err
}

func (s *pass) inBatches(pods []*corev1.Pod, isSettled func(*corev1.Pod) bool, work func(*sim.Task, *corev1.Pod) (bool, error)) error {
	_, err := controller.SlowStart(s.t, len(pods), maxBatchSize, func(i int, done func(error)) {
		if isSettled(pods[i]) {
			done(nil)
			return
		}
		s.env.Process.Go("statefulset pod", func(t *sim.Task) {
			_, err := work(t, pods[i])
			done(err)
		})
	})
	return err
}

// isSettled reports whether syncReplica has nothing to write for a pod of a parallel set.
func (s *pass) isSettled(pod *corev1.Pod) bool {
	switch {
	case !exists(pod):
		return false
	case api.IsPodTerminal(pod):
		return pod.DeletionTimestamp != nil
	case pod.Status.Phase == corev1.PodPending && !s.hasClaims(pod):
		return false
	}
	return s.isAsWanted(pod)
}

// syncReplica creates, replaces or repairs one replica. It says stop where the next one has to wait.
func (s *pass) syncReplica(t *sim.Task, pod *corev1.Pod) (stop bool, err error) {
	switch {
	case api.IsPodTerminal(pod): // Also one that succeeded. Its successor is created when it is gone.
		if pod.DeletionTimestamp == nil {
			err = s.deletePod(t, pod)
		}
		return true, err
	case !exists(pod):
		if s.hasStaleClaim(pod) {
			return true, nil
		}
		if s.isOrdered() && len(s.replicas) > 1 && s.current.Name == s.updated.Name {
			startPace.TakeTurn(s.env.Process, s.set)
		}
		if err := s.createPod(t, pod); err != nil || s.isOrdered() {
			return true, err
		}
		// A parallel set goes on to check the new pod. If the informer has not yet seen who owns its claims, their update
		// conflicts with the one that createPod made: an Event says FailedUpdate, and a retry finds nothing to do.
	case pod.Status.Phase == corev1.PodPending && !s.usesDyingClaims:
		if err := s.createClaims(t, pod); err != nil {
			return true, err
		}
		if err := s.updateClaimOwners(t, pod); err != nil {
			return true, s.reportPod("Update", pod, err)
		}
	}
	if s.isOrdered() && (!isRunningAndReady(pod) || isUnavailable(s.set, pod, s.now)) {
		return true, nil
	}
	if s.isAsWanted(pod) {
		return false, nil
	}
	return false, s.repairPod(t, pod)
}

func isTerminating(pod *corev1.Pod) bool { return pod.DeletionTimestamp != nil }

func (s *pass) syncSurplusClaims(t *sim.Task, pod *corev1.Pod) (stop bool, err error) {
	if s.claimOwnersAreCurrent(pod) {
		return false, nil
	}
	return false, s.updateClaimOwners(t, pod)
}

// removeSurplus deletes a pod that the set has no more place for. An ordered set deletes one at a time, and waits for the others
// to be available unless this pod is itself the first that is not.
func (s *pass) removeSurplus(t *sim.Task, pod *corev1.Pod) (stop bool, err error) {
	if pod.DeletionTimestamp != nil {
		return true, nil
	}
	if s.isOrdered() && pod != s.firstUnavailable && (!isRunningAndReady(pod) || isUnavailable(s.set, pod, s.now)) {
		return true, nil
	}
	if s.isOrdered() {
		stopPace.TakeTurn(s.env.Process, s.set)
	}
	return true, s.deletePod(t, pod)
}

// replaceOutdated deletes pods of an old revision; the next sync creates them anew.
func (s *pass) replaceOutdated() error {
	var next []*corev1.Pod
	switch minor := s.env.Minor(); {
	case !api.Enabled(s.env.Gates, "MaxUnavailableStatefulSet"):
		next = outdated(s.set, s.replicas, s.updated.Name, s.now)
	case !s.isOrdered() && minor >= 37:
		next = outdatedBrokenFirst(s.set, s.replicas, s.updated.Name, s.now, minor)
	default:
		next = outdatedWithin(s.set, s.replicas, s.updated.Name, s.now, minor)
	}
	if len(next) > 0 {
		updatePace.TakeTurn(s.env.Process, s.set)
	}
	for _, pod := range next {
		if err := s.deletePod(s.t, pod); err != nil {
			return err
		}
		s.status.CurrentReplicas--
	}
	return nil
}
