package registry

import (
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	policyv1 "k8s.io/api/policy/v1"
	unversioned "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// statusCounts checks the numbers of a status. Controllers write statuses all the time, so it allocates only for errors.
type statusCounts struct{ errs field.ErrorList }

func (c *statusCounts) count(name string, n int32) {
	if n < 0 {
		c.errs = append(c.errs, nonNegative(n, field.NewPath("status", name))...)
	}
}

func (c *statusCounts) generation(n int64) {
	if n < 0 {
		c.errs = append(c.errs, nonNegative(n, field.NewPath("status", "observedGeneration"))...)
	}
}

func (c *statusCounts) atMost(name string, n, bound int32, what string) {
	if n > bound {
		c.errs = append(c.errs, field.Invalid(field.NewPath("status", name), n, "cannot be greater than "+what))
	}
}

// part checks a number of replicas that is included in status.replicas.
func (c *statusCounts) part(name string, n, replicas int32) {
	c.count(name, n)
	c.atMost(name, n, replicas, "status.replicas")
}

func (c *statusCounts) collisions(n, old *int32) {
	c.count("collisionCount", api.Deref(n, 0))
	if old != nil && (n == nil || *n < *old) {
		c.errs = append(c.errs, field.Invalid(field.NewPath("status", "collisionCount"), api.Deref(n, 0), "cannot be decremented"))
	}
}

func validateDeploymentStatus(d, old *appsv1.Deployment) field.ErrorList {
	s, c := &d.Status, statusCounts{}
	c.generation(s.ObservedGeneration)
	c.count("replicas", s.Replicas)
	c.part("updatedReplicas", s.UpdatedReplicas, s.Replicas)
	c.part("readyReplicas", s.ReadyReplicas, s.Replicas)
	c.part("availableReplicas", s.AvailableReplicas, s.Replicas)
	c.atMost("availableReplicas", s.AvailableReplicas, s.ReadyReplicas, "readyReplicas")
	c.count("unavailableReplicas", s.UnavailableReplicas)
	c.count("terminatingReplicas", api.Deref(s.TerminatingReplicas, 0))
	c.collisions(s.CollisionCount, old.Status.CollisionCount)
	return c.errs
}

func validateReplicaSetStatus(rs, _ *appsv1.ReplicaSet) field.ErrorList {
	s, c := &rs.Status, statusCounts{}
	c.count("replicas", s.Replicas)
	c.part("fullyLabeledReplicas", s.FullyLabeledReplicas, s.Replicas)
	c.part("readyReplicas", s.ReadyReplicas, s.Replicas)
	c.part("availableReplicas", s.AvailableReplicas, s.Replicas)
	c.atMost("availableReplicas", s.AvailableReplicas, s.ReadyReplicas, "readyReplicas")
	c.generation(s.ObservedGeneration)
	c.count("terminatingReplicas", api.Deref(s.TerminatingReplicas, 0))
	return c.errs
}

func validateStatefulSetStatus(set, old *appsv1.StatefulSet) field.ErrorList {
	s, c := &set.Status, statusCounts{}
	c.count("replicas", s.Replicas)
	c.part("readyReplicas", s.ReadyReplicas, s.Replicas)
	c.part("currentReplicas", s.CurrentReplicas, s.Replicas)
	c.part("updatedReplicas", s.UpdatedReplicas, s.Replicas)
	c.part("availableReplicas", s.AvailableReplicas, s.Replicas)
	c.atMost("availableReplicas", s.AvailableReplicas, s.ReadyReplicas, "status.readyReplicas")
	c.generation(s.ObservedGeneration)
	c.collisions(s.CollisionCount, old.Status.CollisionCount)
	return c.errs
}

func validateDaemonSetStatus(d, old *appsv1.DaemonSet) field.ErrorList {
	s, c := &d.Status, statusCounts{validateTemplateGeneration(d)}
	c.count("currentNumberScheduled", s.CurrentNumberScheduled)
	c.count("numberMisscheduled", s.NumberMisscheduled)
	c.count("desiredNumberScheduled", s.DesiredNumberScheduled)
	c.count("numberReady", s.NumberReady)
	c.generation(s.ObservedGeneration)
	c.count("updatedNumberScheduled", s.UpdatedNumberScheduled)
	c.count("numberAvailable", s.NumberAvailable)
	c.count("numberUnavailable", s.NumberUnavailable)
	c.collisions(s.CollisionCount, old.Status.CollisionCount)
	return c.errs
}

func validateAutoscalerStatus(h, _ *autoscalingv2.HorizontalPodAutoscaler) field.ErrorList {
	var c statusCounts
	c.count("currentReplicas", h.Status.CurrentReplicas)
	c.count("desiredReplicas", h.Status.DesiredReplicas)
	for i, condition := range h.Status.Conditions {
		if g := condition.ObservedGeneration; g != nil && *g < 0 {
			c.errs = append(c.errs, nonNegative(*g, statusConditionsPath.Index(i).Child("observedGeneration"))...)
		}
	}
	return c.errs
}

var statusConditionsPath = field.NewPath("status", "conditions")

func validateBudgetStatus(b, _ *policyv1.PodDisruptionBudget) field.ErrorList {
	s := &b.Status
	c := statusCounts{unversioned.ValidateConditions(s.Conditions, statusConditionsPath)}
	c.count("disruptionsAllowed", s.DisruptionsAllowed)
	c.count("currentHealthy", s.CurrentHealthy)
	c.count("desiredHealthy", s.DesiredHealthy)
	c.count("expectedPods", s.ExpectedPods)
	return c.errs
}
