package statefulset

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/sim"
)

// progressing is the condition of a set with the strategy Recreate.
const progressing appsv1.StatefulSetConditionType = "Progressing"

func recreates(set *appsv1.StatefulSet) bool {
	return set.Spec.UpdateStrategy.Type == appsv1.RecreateStatefulSetStrategyType
}

// deleteOldPods deletes all pods of old revisions, whatever the management policy. It says stop until they are gone.
func (s *pass) deleteOldPods() (stop bool, err error) {
	isOld := func(pod *corev1.Pod) bool { return exists(pod) && revisionOf(pod) != s.updated.Name }
	pods := slices.Concat(s.replicas, s.surplus)
	if !slices.ContainsFunc(pods, isOld) {
		if s.current.Name != s.updated.Name {
			s.setProgressing(corev1.ConditionTrue, "RecreateInProgress", "Waiting for new-revision pods to be created")
		}
		return false, nil
	}
	err = s.inBatches(pods, func(pod *corev1.Pod) bool { return !isOld(pod) || isTerminating(pod) },
		func(t *sim.Task, pod *corev1.Pod) (bool, error) { return false, s.deletePod(t, pod) })
	if err == nil {
		s.setProgressing(corev1.ConditionTrue, "RecreateInProgress", "Deleting old revision pods")
	}
	return true, err
}

func isProgressing(c appsv1.StatefulSetCondition) bool { return c.Type == progressing }

func (s *pass) completeRecreation() {
	if isComplete(s.set, &s.status) && slices.ContainsFunc(s.status.Conditions, isProgressing) {
		s.setProgressing(corev1.ConditionFalse, "RecreateCompleted", "All pods recreated successfully")
	}
}

func (s *pass) setProgressing(status corev1.ConditionStatus, reason, message string) {
	next := appsv1.StatefulSetCondition{Type: progressing, Status: status, Reason: reason, Message: message, LastTransitionTime: s.env.Now()}
	for _, c := range s.status.Conditions {
		if isProgressing(c) && c.Status == status {
			next.LastTransitionTime = c.LastTransitionTime
		}
	}
	s.status.Conditions = append(slices.DeleteFunc(slices.Clone(s.status.Conditions), isProgressing), next)
}
