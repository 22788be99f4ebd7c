package kubectl

import (
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func runStatus(e *execution) error {
	return e.each(func(t target, _ []string) error {
		if !hasRevisions(t.resource) {
			return fmt.Errorf("no status viewer has been implemented for %v", t.resource.GroupKind())
		}
		if _, err := e.get(t); err != nil {
			return err
		}
		state := func(o api.Object) string {
			message, _, _ := rolloutStatus(o)
			return message
		}
		return e.await(t, e.options.timeout, state, func(o api.Object) (bool, error) {
			if o == nil {
				return false, ErrDeleted
			}
			message, done, err := rolloutStatus(o)
			if message != "" {
				e.printf("%s", message)
			}
			return done, err
		})
	})
}

// rolloutStatus is kubectl's verdict on a roll-out (k8s.io/kubectl/pkg/polymorphichelpers).
func rolloutStatus(o api.Object) (message string, done bool, err error) {
	switch o := o.(type) {
	case *appsv1.Deployment:
		return deploymentStatus(o)
	case *appsv1.StatefulSet:
		return statefulSetStatus(o)
	}
	return daemonSetStatus(o.(*appsv1.DaemonSet))
}

// ErrProgressDeadline ends rollout status if a Deployment has made no progress for progressDeadlineSeconds.
var ErrProgressDeadline = errors.New("exceeded its progress deadline")

// errNotRolling is about sets whose pods are replaced by hand.
var errNotRolling = errors.New("rollout status is only available for RollingUpdate strategy type")

func deploymentStatus(d *appsv1.Deployment) (message string, done bool, err error) {
	if d.Generation > d.Status.ObservedGeneration {
		return "Waiting for deployment spec update to be observed...", false, nil
	}
	for _, c := range d.Status.Conditions {
		if c.Type == appsv1.DeploymentProgressing && c.Reason == "ProgressDeadlineExceeded" {
			return "", false, fmt.Errorf("deployment %q %w", d.Name, ErrProgressDeadline)
		}
	}
	want := api.Deref(d.Spec.Replicas, 1)
	switch s := d.Status; {
	case s.UpdatedReplicas < want:
		return fmt.Sprintf("Waiting for deployment %q rollout to finish: %d out of %d new replicas have been updated...", d.Name, s.UpdatedReplicas, want), false, nil
	case s.Replicas > s.UpdatedReplicas:
		return fmt.Sprintf("Waiting for deployment %q rollout to finish: %d old replicas are pending termination...", d.Name, s.Replicas-s.UpdatedReplicas), false, nil
	case s.AvailableReplicas < s.UpdatedReplicas:
		return fmt.Sprintf("Waiting for deployment %q rollout to finish: %d of %d updated replicas are available...", d.Name, s.AvailableReplicas, s.UpdatedReplicas), false, nil
	}
	return fmt.Sprintf("deployment %q successfully rolled out", d.Name), true, nil
}

func statefulSetStatus(set *appsv1.StatefulSet) (message string, done bool, err error) {
	if set.Spec.UpdateStrategy.Type != appsv1.RollingUpdateStatefulSetStrategyType {
		return "", true, errNotRolling
	}
	want, s, rolling := api.Deref(set.Spec.Replicas, 1), &set.Status, set.Spec.UpdateStrategy.RollingUpdate
	switch {
	case s.ObservedGeneration == 0 || set.Generation > s.ObservedGeneration:
		return "Waiting for statefulset spec update to be observed...", false, nil
	case s.ReadyReplicas < want:
		return fmt.Sprintf("Waiting for %d pods to be ready...", want-s.ReadyReplicas), false, nil
	case rolling != nil && s.UpdatedReplicas < want-api.Deref(rolling.Partition, 0):
		return fmt.Sprintf("Waiting for partitioned roll out to finish: %d out of %d new pods have been updated...",
			s.UpdatedReplicas, want-api.Deref(rolling.Partition, 0)), false, nil
	case rolling != nil:
		return fmt.Sprintf("partitioned roll out complete: %d new pods have been updated...", s.UpdatedReplicas), true, nil
	case s.UpdateRevision != s.CurrentRevision:
		return fmt.Sprintf("waiting for statefulset rolling update to complete %d pods at revision %s...", s.UpdatedReplicas, s.UpdateRevision), false, nil
	}
	return fmt.Sprintf("statefulset rolling update complete %d pods at revision %s...", s.CurrentReplicas, s.CurrentRevision), true, nil
}

func daemonSetStatus(ds *appsv1.DaemonSet) (message string, done bool, err error) {
	if ds.Spec.UpdateStrategy.Type != appsv1.RollingUpdateDaemonSetStrategyType {
		return "", true, errNotRolling
	}
	switch s := &ds.Status; {
	case ds.Generation > s.ObservedGeneration:
		return "Waiting for daemon set spec update to be observed...", false, nil
	case s.UpdatedNumberScheduled < s.DesiredNumberScheduled:
		return fmt.Sprintf("Waiting for daemon set %q rollout to finish: %d out of %d new pods have been updated...",
			ds.Name, s.UpdatedNumberScheduled, s.DesiredNumberScheduled), false, nil
	case s.NumberAvailable < s.DesiredNumberScheduled:
		return fmt.Sprintf("Waiting for daemon set %q rollout to finish: %d of %d updated pods are available...",
			ds.Name, s.NumberAvailable, s.DesiredNumberScheduled), false, nil
	}
	return fmt.Sprintf("daemon set %q successfully rolled out", ds.Name), true, nil
}

// ErrDeleted is the error of rollout status for an object that is gone, or that a stale cache does not have yet.
var ErrDeleted = errors.New("object has been deleted")
