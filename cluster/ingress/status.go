package ingress

import (
	"cmp"
	"encoding/json"
	"errors"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

// status has the fields that the controller writes in the kinds of the Gateway API.
type status struct {
	Addresses  []gatewayAddress   `json:"addresses,omitempty"`
	Conditions []metav1.Condition `json:"conditions,omitempty"`
	Parents    []parentStatus     `json:"parents,omitempty"`
}

type gatewayAddress struct {
	Type  string `json:"type"`
	Value string `json:"value"`
}

type parentStatus struct {
	ParentRef      reference          `json:"parentRef"`
	ControllerName string             `json:"controllerName"`
	Conditions     []metav1.Condition `json:"conditions"`
}

// statusOf returns an empty status if somebody has written one of another form.
func statusOf(o api.Object) (s status) {
	if data, err := json.Marshal(o.(*api.Custom).Fields["status"]); err != nil || json.Unmarshal(data, &s) != nil {
		return status{}
	}
	return s
}

// writeStatuses runs in every pod. Since they all write the same, they need no leader.
func (c *Controller) writeStatuses(t *sim.Task) {
	for t.Wait(sim.Forever, &c.statusDue) >= 0 {
		c.statusDue.Clear()
		s, ok := c.get(api.Services.Kind, namespace, name).(*corev1.Service)
		if !ok || len(s.Status.LoadBalancer.Ingress) == 0 {
			continue
		}
		address := s.Status.LoadBalancer.Ingress[0].IP
		if errors.Join(c.writeIngresses(t, address), c.writeGateways(t, address), c.writeRoutes(t)) != nil {
			t.Sleep(time.Second)
			c.statusDue.Set()
		}
	}
}

func (c *Controller) writeIngresses(t *sim.Task, address string) (all error) {
	for _, i := range c.builder().ingresses() {
		if has := i.Status.LoadBalancer.Ingress; len(has) != 1 || has[0].IP != address {
			i = api.Shallow(i)
			i.Status.LoadBalancer.Ingress = []networkingv1.IngressLoadBalancerIngress{{IP: address}}
			_, err := client.UpdateStatus(t, c.client, api.Ingresses, i)
			all = errors.Join(all, err)
		}
	}
	return all
}

func (c *Controller) writeGateways(t *sim.Task, address string) (all error) {
	for _, o := range c.all(kindClass) {
		if s := statusOf(o); slices.Contains(c.config.Classes, o.GetName()) {
			c.setCondition(o, &s.Conditions, "Accepted", "")
			all = errors.Join(all, c.write(t, o, s))
		}
	}
	for _, o := range c.all(kindGateway) {
		if _, handled := c.builder().gateway(o.GetNamespace(), o.GetName()); handled {
			s := statusOf(o)
			s.Addresses = []gatewayAddress{{"IPAddress", address}}
			c.setCondition(o, &s.Conditions, "Accepted", "")
			c.setCondition(o, &s.Conditions, "Programmed", "")
			all = errors.Join(all, c.write(t, o, s))
		}
	}
	return all
}

func (c *Controller) writeRoutes(t *sim.Task) (all error) {
	for _, o := range c.all(kindRoute) {
		spec, err := specOf[routeSpec](o)
		if err != nil {
			continue
		}
		invalid, old, s := "", statusOf(o), status{}
		for _, r := range spec.Rules {
			for _, b := range c.builder().backendsOf(o, &r) {
				invalid = cmp.Or(invalid, b.invalid)
			}
		}
		for i, a := range c.builder().attachments(o, &spec) {
			p := parentStatus{ParentRef: a.parent, ControllerName: controllerName}
			if i < len(old.Parents) {
				p.Conditions = old.Parents[i].Conditions
			}
			c.setCondition(o, &p.Conditions, "Accepted", a.refusal)
			c.setCondition(o, &p.Conditions, "ResolvedRefs", invalid)
			s.Parents = append(s.Parents, p)
		}
		all = errors.Join(all, c.write(t, o, s))
	}
	return all
}

// setCondition sets a condition to true, or to false if there is a reason for that.
func (c *Controller) setCondition(o api.Object, conditions *[]metav1.Condition, name, failure string) {
	value := metav1.ConditionTrue
	if failure != "" {
		value = metav1.ConditionFalse
	}
	meta.SetStatusCondition(conditions, metav1.Condition{
		Type: name, Status: value, Reason: cmp.Or(failure, name), ObservedGeneration: o.GetGeneration(), LastTransitionTime: client.Now(c.process),
	})
}

func (c *Controller) write(t *sim.Task, o api.Object, s status) error {
	if equality.Semantic.DeepEqual(statusOf(o), s) {
		return nil
	}
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&s)
	if err != nil {
		panic("ingress: a status cannot be converted: " + err.Error())
	}
	updated := api.Shallow(o.(*api.Custom))
	updated.Fields, updated.Schema = map[string]any{"spec": updated.Fields["spec"], "status": fields}, nil
	_, err = client.UpdateStatus(t, c.client, api.ResourceOf(o), updated)
	return err
}
