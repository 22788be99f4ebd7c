package deployment

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
)

// byOwner indexes ReplicaSets by "uid/" and their controller's uid, or by "orphans/" and their namespace if they have none.
const byOwner = "deployment.owner"

func ownedBy(uid types.UID) string      { return "uid/" + string(uid) }
func orphansIn(namespace string) string { return "orphans/" + namespace }

func (c *Controller) addReplicaSetIndex() {
	c.replicaSets.AddIndex(byOwner, func(o api.Object) []string {
		m := api.Meta(o)
		if ref := api.ControllerOf(m); ref != nil {
			return []string{ownedBy(ref.UID)}
		}
		return []string{orphansIn(m.Namespace)}
	})
}

// watch turns changes of Deployments, ReplicaSets and pods into keys.
func (c *Controller) watch() {
	c.deployments.OnEvent(client.Handler{
		Add:    c.enqueue,
		Update: func(_, cur api.Object) { c.enqueue(cur) },
		Delete: c.enqueue,
	})
	c.replicaSets.OnEvent(client.Handler{
		Add:    c.owned.Added,
		Update: c.owned.Updated,
		Delete: func(rs api.Object) {
			delete(c.compared, rs.GetUID())
			c.owned.Deleted(rs)
		},
	})
	c.pods.OnEvent(client.Handler{Delete: c.podDeleted})
}

func (c *Controller) enqueue(d api.Object) { c.queue.Add(api.KeyOf(d)) }

// podDeleted wakes a Deployment that recreates its pods. Before v1.37 it asks the server for the ReplicaSets, and wakes the Deployment
// only if they have no pod left.
func (c *Controller) podDeleted(o api.Object) {
	d := c.deploymentOf(o.(*corev1.Pod))
	if d == nil || isRollingUpdate(d) {
		return
	}
	if c.env.Minor() >= 37 {
		c.enqueue(d)
		return
	}
	request := &api.Request{
		Verb: api.VerbList, Resource: api.ReplicaSets, Namespace: d.Namespace, LabelSelector: api.Selector(d.Spec.Selector),
	}
	c.client.Start(request, func(answer *api.Response, err error) {
		if err == nil && !c.hasPods(d, answer.List.Items) {
			c.enqueue(d)
		}
	})
}

// hasPods reports whether any of the ReplicaSets that d controls has pods in the informer.
func (c *Controller) hasPods(d *appsv1.Deployment, replicaSets []api.Object) bool {
	for _, rs := range replicaSets {
		m := api.Meta(rs)
		if api.IsControlledBy(m, d.UID) && len(controller.PodsOf(c.pods, m, api.ReplicaSets.Kind, false)) > 0 {
			return true
		}
	}
	return false
}

func (c *Controller) deploymentOf(pod *corev1.Pod) *appsv1.Deployment {
	ref := api.ControllerOf(&pod.ObjectMeta)
	if ref == nil || ref.Kind != api.ReplicaSets.Kind {
		return nil
	}
	rs, ok := c.replicaSets.Get(pod.Namespace, ref.Name)
	if !ok || rs.GetUID() != ref.UID {
		return nil
	}
	d, _ := c.owned.Owner(rs).(*appsv1.Deployment)
	return d
}
