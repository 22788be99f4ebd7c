package invariants

import (
	"math"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// rollouts tracks Deployments and the sizes of their ReplicaSets, for the checks of rolling updates.
type rollouts struct {
	*Checker
	deployments map[types.UID]*deployment
	resized     []resized
}

// resized is called when the Deployment controller has created or scaled a ReplicaSet. old is nil if it was created.
type resized func(d *deployment, old, new *appsv1.ReplicaSet)

// deployment is a Deployment with the limits of its strategy over all generations that the controller may be using,
// back to the one in status.observedGeneration.
type deployment struct {
	object *appsv1.Deployment // nil if only its ReplicaSets are known
	// mostPods is replicas + maxSurge, and leastAvailable is replicas - maxUnavailable.
	mostPods, leastAvailable, leastReplicas int32
	sets                                    []*setOf
}

// setOf is a ReplicaSet of a Deployment.
type setOf struct {
	uid             types.UID
	created         sim.Time
	size, available recent
}

func followRollouts(c *Checker, f resized) {
	if c.rollouts == nil {
		r := &rollouts{Checker: c, deployments: map[types.UID]*deployment{}}
		c.rollouts = r
		on(c, api.Deployments, r.deploymentChanged)
		on(c, api.ReplicaSets, r.replicaSetChanged)
	}
	paused := c.pausedBy(c.unsteady(&c.managers, steadyAfter), c.unanswered(&c.managers, deploymentController))
	c.rollouts.resized = append(c.rollouts.resized, func(d *deployment, old, new *appsv1.ReplicaSet) {
		if !paused() {
			f(d, old, new)
		}
	})
}

func (r *rollouts) of(uid types.UID) *deployment {
	d := r.deployments[uid]
	if d == nil {
		d = &deployment{}
		r.deployments[uid] = d
	}
	return d
}

func (r *rollouts) deploymentChanged(old, new *appsv1.Deployment) {
	if new == nil {
		d := r.of(old.UID)
		d.object = nil
		r.drop(old.UID, d)
		return
	}
	d := r.of(new.UID)
	d.object = new
	if old != nil && old.Generation == new.Generation && old.Status.ObservedGeneration == new.Status.ObservedGeneration {
		return
	}
	most, least := allowed(new)
	if old == nil || new.Status.ObservedGeneration >= new.Generation {
		d.mostPods, d.leastAvailable, d.leastReplicas = most, least, *new.Spec.Replicas
		return
	}
	d.mostPods, d.leastAvailable, d.leastReplicas = max(d.mostPods, most), min(d.leastAvailable, least), min(d.leastReplicas, *new.Spec.Replicas)
}

func (r *rollouts) drop(uid types.UID, d *deployment) {
	if d.object == nil && len(d.sets) == 0 {
		delete(r.deployments, uid)
	}
}

// allowed returns the maximum number of pods and the minimum number of available pods. maxSurge is rounded up and
// maxUnavailable down. If both are 0, one pod may be unavailable.
func allowed(d *appsv1.Deployment) (most, leastAvailable int32) {
	replicas := *d.Spec.Replicas
	if d.Spec.Strategy.Type != appsv1.RollingUpdateDeploymentStrategyType || d.Spec.Strategy.RollingUpdate == nil {
		return replicas, 0
	}
	surge := share(d.Spec.Strategy.RollingUpdate.MaxSurge, replicas, true)
	unavailable := share(d.Spec.Strategy.RollingUpdate.MaxUnavailable, replicas, false)
	if surge == 0 && unavailable == 0 {
		unavailable = 1
	}
	return int32(min(int64(replicas)+int64(surge), math.MaxInt32)), max(replicas-unavailable, 0)
}

func share(v *intstr.IntOrString, of int32, up bool) int32 {
	if v == nil {
		return 0
	}
	n, err := intstr.GetScaledValueFromIntOrPercent(v, int(of), up)
	if err != nil {
		return 0 // Validation rejects such values.
	}
	return int32(n)
}

func (r *rollouts) replicaSetChanged(old, new *appsv1.ReplicaSet) {
	if old != nil && new != nil && *old.Spec.Replicas == *new.Spec.Replicas &&
		old.Status.AvailableReplicas == new.Status.AvailableReplicas && api.Shared(old.OwnerReferences, new.OwnerReferences) {
		return
	}
	was, is := deploymentOf(old), deploymentOf(new)
	if was != "" && was != is {
		r.remove(was, old.UID)
	}
	if is == "" {
		return
	}
	d := r.of(is)
	s := d.set(new.UID)
	if s == nil {
		size := *new.Spec.Replicas
		s = &setOf{uid: new.UID, created: r.now, size: recent{value: size, least: size, most: size}}
		d.sets = append(d.sets, s)
	}
	s.available.set(new.Status.AvailableReplicas, r.now)
	if resized := old == nil || *old.Spec.Replicas != *new.Spec.Replicas; resized {
		s.size.set(*new.Spec.Replicas, r.now)
		if d.object != nil && r.by(deploymentController) {
			for _, f := range r.resized {
				f(d, old, new)
			}
		}
	}
}

func (r *rollouts) remove(from, set types.UID) {
	d := r.of(from)
	for i, s := range d.sets {
		if s.uid == set {
			d.sets = append(d.sets[:i], d.sets[i+1:]...)
			break
		}
	}
	r.drop(from, d)
}

func (d *deployment) set(uid types.UID) *setOf {
	for _, s := range d.sets {
		if s.uid == uid {
			return s
		}
	}
	return nil
}

func deploymentOf(rs *appsv1.ReplicaSet) types.UID {
	if rs == nil {
		return ""
	}
	if ref := controllerOf(&rs.ObjectMeta, api.Deployments.Kind); ref != nil {
		return ref.UID
	}
	return ""
}
