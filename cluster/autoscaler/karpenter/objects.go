package karpenter

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/sim"
)

// IsNodePool reports whether a resource is Karpenter's NodePool.
func IsNodePool(r *api.Resource) bool {
	return addons.Of(r) == addons.Karpenter && r.Kind == "NodePool"
}

// Check returns a *FieldError if a NodePool or a node class is invalid or can't be simulated.
func (c *Cloud) Check(o *api.Custom) error {
	if r := api.ResourceOf(o); IsNodePool(r) {
		if r.Version != "v1" {
			return invalid("apiVersion", "only NodePools of karpenter.sh/v1 are simulated")
		}
		_, err := parseNodePool(o)
		return err
	}
	class, err := parseNodeClass(o)
	if err != nil {
		return err
	}
	_, err = c.Image(class.kubelet)
	if wrong := new(settings.Error); errors.As(err, &wrong) {
		return invalid("spec.kubelet."+wrong.Name, "%s", wrong.Problem)
	}
	return err
}

// NamedZones returns the zones that a NodePool lists, or nil if it is invalid.
func NamedZones(o *api.Custom) []string {
	p, err := parseNodePool(o)
	if err != nil {
		return nil
	}
	return p.named(corev1.LabelTopologyZone)
}

// FollowNodePools makes Karpenter launch nodes for the NodePools in the API. It must be called before the informers start.
func (c *Controller) FollowNodePools(cloud *Cloud) {
	c.cloud, c.adopted = cloud, map[string]bool{}
	followed := map[string]*api.Resource{}
	c.FollowResources("kinds", func(r *api.Resource) {
		if addons.Of(r) != addons.Karpenter || IsNodePool(r) && r.Version != "v1" || slices.Contains(c.Resources(), followed[r.String()]) {
			return
		}
		followed[r.String()] = r
		put := func(o api.Object) { c.objectChanged(r, o.(*api.Custom), true) }
		informer := c.Informers.For(r, client.Options{})
		if IsNodePool(r) {
			c.poolInformer = informer
		}
		informer.OnEvent(client.Handler{
			Add: put, Update: func(_, o api.Object) { put(o) }, Delete: func(o api.Object) { c.objectChanged(r, o.(*api.Custom), false) },
		})
	})
	c.Loop("nodepools", func(t *sim.Task) {
		t.Wait(pollingPeriod, &c.poolsChanged)
		c.poolsChanged.Clear()
		for _, p := range c.currentPools() {
			if p.replicas != nil {
				c.keepReplicas(p)
			}
			if p.object != nil {
				c.updateStatus(t, p)
			}
		}
	})
}

// isDiscovering reports whether NodePools are defined, but have not been read yet.
func (c *Controller) isDiscovering() bool {
	if c.cloud == nil || c.poolInformer != nil && c.poolInformer.Synced() {
		return false
	}
	_, defined := c.Informers.For(api.CustomResourceDefinitions, client.Options{}).Get("", "nodepools.karpenter.sh")
	return defined
}

// objectChanged keeps the last valid version of an object, since a real API server would have refused an invalid one.
func (c *Controller) objectChanged(r *api.Resource, o *api.Custom, exists bool) {
	if !IsNodePool(r) {
		ref := classRef{r.Group, r.Kind, o.Name}
		if class, err := parseNodeClass(o); !exists {
			c.note(r, o.Name, NotSimulated, "deletion", "it was deleted; Karpenter would keep it while it has nodes, and launch no more of them")
		} else if err == nil {
			c.classes[ref] = class
			c.noteClass(r, o, class)
		}
		c.edits++
		return
	}
	i := slices.IndexFunc(c.pools, func(p *nodePool) bool { return p.object != nil && p.name == o.Name })
	gone := !exists || o.DeletionTimestamp != nil
	if i >= 0 && !gone && o.UID == c.pools[i].object.UID && reflect.DeepEqual(o.Fields["spec"], c.pools[i].object.Fields["spec"]) {
		c.pools[i].object = o
		return
	}
	p, err := parseNodePool(o)
	if !gone && err != nil {
		return
	}
	if c.pools = slices.Clone(c.pools); i >= 0 {
		c.pools = slices.Delete(c.pools, i, i+1)
	}
	if !gone {
		c.pools, c.referenced[p.class] = append(c.pools, p), true
		slices.SortStableFunc(c.pools, byWeight)
	}
	c.edits++
	c.poolsChanged.Set()
}

// currentPools returns the NodePools in the order in which they are tried, with their offerings up to date.
func (c *Controller) currentPools() []*nodePool {
	for _, p := range c.pools {
		if p.object != nil {
			c.adopt(p)
			c.offer(p)
		}
	}
	return c.pools
}

// current returns the present version of a NodePool, or nil if it was deleted.
func (c *Controller) current(old *nodePool) *nodePool {
	for _, p := range c.pools {
		if p == old || p.object != nil && old.object != nil && p.object.UID == old.object.UID {
			return p
		}
	}
	return nil
}

// classOf returns a NodePool's node class. One that does not exist is assumed to have only defaults.
func (c *Controller) classOf(p *nodePool) *nodeClass {
	if class := c.classes[p.class]; class != nil {
		return class
	}
	return &nodeClass{}
}

// ask remembers the labels and values that a pod's constraints name.
func (c *Controller) ask(pod *corev1.Pod) {
	add := func(key string, values ...string) {
		all := slices.Concat(c.asked[key], values)
		slices.Sort(all)
		c.asked[key] = slices.Compact(all)
	}
	for _, key := range slices.Sorted(maps.Keys(pod.Spec.NodeSelector)) {
		add(key, pod.Spec.NodeSelector[key])
	}
	for _, term := range nodeTerms(pod, true) {
		for _, e := range term.MatchExpressions {
			if e.Operator != corev1.NodeSelectorOpDoesNotExist {
				add(e.Key, examples([]requirement{{Key: e.Key, Operator: e.Operator, Values: e.Values}})...)
			}
		}
	}
	for _, spread := range pod.Spec.TopologySpreadConstraints {
		add(spread.TopologyKey)
	}
	if a := pod.Spec.Affinity; a != nil && a.PodAntiAffinity != nil {
		for _, term := range a.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
			add(term.TopologyKey)
		}
	}
}

// usage returns the capacity and the number of a NodePool's nodes, without those that are leaving or excepted.
func (c *Controller) usage(p *nodePool, except func(node string) bool) corev1.ResourceList {
	sum, nodes := corev1.ResourceList{}, int64(0)
	for _, i := range c.Fleet.Instances() {
		if c.poolOf(i.Group) != p || c.IsLeaving(i.Name) || except != nil && except(i.Name) {
			continue
		}
		nodes++
		for name, q := range i.Group.Template.Status.Capacity { //sim:unordered adds
			total := sum[name]
			total.Add(q)
			sum[name] = total
		}
	}
	sum[resourceNodes] = *resource.NewQuantity(nodes, resource.DecimalSI)
	return sum
}

// updateStatus writes what kubectl shows of a NodePool. A failed write is repeated in the next pass.
func (c *Controller) updateStatus(t *sim.Task, p *nodePool) {
	usage, resources := c.usage(p, nil), map[string]any{}
	for name, q := range usage { //sim:unordered builds another map
		resources[string(name)] = q.String()
	}
	var conditions []any
	for _, name := range []string{"ValidationSucceeded", "NodeClassReady", "Ready"} {
		conditions = append(conditions, map[string]any{
			"type": name, "status": "True", "reason": name, "message": "", "observedGeneration": p.object.Generation,
			"lastTransitionTime": p.object.CreationTimestamp.UTC().Format(time.RFC3339),
		})
	}
	status := map[string]any{"conditions": conditions, "resources": resources, "nodes": new(usage[resourceNodes]).Value()}
	if written := fmt.Sprint(status); written != p.status {
		o := api.Shallow(p.object)
		o.Fields = maps.Clone(o.Fields)
		o.Fields["status"] = status
		if _, err := client.UpdateStatus(t, c.Client, api.ResourceOf(o), o); err == nil {
			p.status = written
		}
	}
	c.notePool(p)
}
