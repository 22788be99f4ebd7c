package clusterroleaggregation

import (
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// concurrentSyncs is how many workers cmd/kube-controller-manager starts.
const concurrentSyncs = 5

// Controller is the ClusterRole aggregation controller.
type Controller struct {
	env    *controller.Env
	client *client.Client
	queue  *client.WorkQueue[string] // names of ClusterRoles
	cost   host.Op
	roles  *client.Informer
}

// New returns a controller that has not been started.
func New() controller.Controller { return &Controller{} }

// Start implements controller.Controller.
func (c *Controller) Start(env *controller.Env) {
	c.env = env
	c.client = env.NewClient("clusterrole-aggregation-controller")
	c.queue = client.NewWorkQueue[string](env.Process, "ClusterRoleAggregator", client.QueueConfig{})
	c.cost = env.Process.Op("kcm.clusterroleaggregation.sync")
	c.roles = env.Informers.For(api.ClusterRoles, client.Options{})
	c.roles.OnEvent(client.Handler{
		Add:    func(api.Object) { c.enqueueAll() },
		Update: func(_, _ api.Object) { c.enqueueAll() },
		Delete: func(api.Object) { c.enqueueAll() },
	})
	loop := controller.Workers[string]{Name: "clusterroleaggregation", Queue: c.queue, Count: concurrentSyncs, Sync: c.sync}
	loop.Run(env.Process, env.Synced(c.roles))
}

// enqueueAll looks at every role that aggregates, since any role may be part of it.
func (c *Controller) enqueueAll() {
	for _, o := range c.roles.List("", nil) {
		if o.(*rbacv1.ClusterRole).AggregationRule != nil {
			c.queue.Add(o.GetName())
		}
	}
}

func (c *Controller) sync(t *sim.Task, name string) error {
	found, ok := c.roles.Get("", name)
	if !ok || found.(*rbacv1.ClusterRole).AggregationRule == nil {
		return nil
	}
	role := found.(*rbacv1.ClusterRole)
	c.env.Process.Compute(t, c.cost, 1)
	rules, err := aggregate(role, api.Items[*rbacv1.ClusterRole](c.roles.List("", nil)))
	if err != nil || slices.EqualFunc(rules, role.Rules, sameRule) {
		return err
	}
	body := &api.PatchBody{Type: types.MergePatchType, SizeBytes: patchBytes(rules), Apply: func(old api.Object) (api.Object, error) {
		next := api.Shallow(old.(*rbacv1.ClusterRole))
		next.Rules = rules
		return next, nil
	}}
	_, err = client.Patch[*rbacv1.ClusterRole](t, c.client, api.ClusterRoles, "", name, body, "")
	return err
}

// bytesPerRule is about the size of a rule in JSON.
const bytesPerRule = 100

func patchBytes(rules []rbacv1.PolicyRule) int { return bytesPerRule * (1 + len(rules)) }

// aggregate collects the rules of all other roles that a selector matches, by selector and name, each rule once.
func aggregate(role *rbacv1.ClusterRole, all []*rbacv1.ClusterRole) ([]rbacv1.PolicyRule, error) {
	all = slices.Clone(all)
	slices.SortFunc(all, func(a, b *rbacv1.ClusterRole) int { return strings.Compare(a.Name, b.Name) })
	rules := []rbacv1.PolicyRule{}
	for i := range role.AggregationRule.ClusterRoleSelectors {
		selector, err := metav1.LabelSelectorAsSelector(&role.AggregationRule.ClusterRoleSelectors[i])
		if err != nil {
			return nil, err
		}
		for _, other := range all {
			if other.Name == role.Name || !selector.Matches(labels.Set(other.Labels)) {
				continue
			}
			for _, rule := range other.Rules {
				if !slices.ContainsFunc(rules, func(r rbacv1.PolicyRule) bool { return sameRule(r, rule) }) {
					rules = append(rules, rule)
				}
			}
		}
	}
	return rules, nil
}

func sameRule(a, b rbacv1.PolicyRule) bool {
	return slices.Equal(a.Resources, b.Resources) && slices.Equal(a.Verbs, b.Verbs) && slices.Equal(a.APIGroups, b.APIGroups) &&
		slices.Equal(a.ResourceNames, b.ResourceNames) && slices.Equal(a.NonResourceURLs, b.NonResourceURLs)
}
