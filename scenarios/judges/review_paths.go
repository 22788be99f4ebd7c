package judges

import (
	"cmp"
	"fmt"
	"slices"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/ingress"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// Codes of the notes about Ingresses and routes whose controller is assumed.
const (
	codeRouteUnchecked reports.Code = "route-unchecked"
	codeRouteReaches   reports.Code = "route-reaches-pods"
)

// Reasons why requests to an Ingress or a route fail.
const (
	reasonNoBackend  reports.Reason = "NoBackend"
	reasonNoEndpoint reports.Reason = "NoEndpoint"
	reasonPortClosed reports.Reason = "PortClosed"
)

// trace follows the requests of one Ingress or route from its Services to their pods.
type trace struct {
	*Inactive
	*ingress.Inspection
	tolerated *Tolerated
	notes     []reports.Note
}

func (t *trace) note(kind reports.NoteKind, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if !slices.ContainsFunc(t.notes, func(n reports.Note) bool { return n.Subject == text }) {
		t.notes = append(t.notes, reports.Note{Kind: kind, Code: codeRouteUnchecked, Subject: text, Message: text})
	}
}

// follow returns why a request along a path of an Ingress or a route fails, and notes about what was not checked.
func (i *Inactive) follow(found *ingress.Inspection, tolerated *Tolerated) (broken Cause, notes []reports.Note) {
	t := &trace{Inactive: i, Inspection: found, tolerated: tolerated}
	if found.Problem != "" {
		broken = NewCause(reasonNoBackend, found.Problem)
	}
	reached := 0
	for n := range found.Paths {
		p := &found.Paths[n]
		if c := t.problemOf(p); c.Found() {
			broken = cmp.Or(broken, NewCausef(c.Reason, "%s: %s", p.Name, c.Text))
		} else if len(p.Endpoints) > 0 {
			reached++
		}
	}
	for _, text := range found.Unchecked {
		t.note(reports.Skipped, "%s", text)
	}
	if reached > 0 && !broken.Found() {
		text := "requests reach ready endpoints along %s"
		if len(t.notes) > 0 {
			text = "the backends of %s have ready endpoints"
		}
		t.notes = append(t.notes, remark(codeRouteReaches, "", text, units.Count(reached, "path")))
	}
	return broken, t.notes
}

func (t *trace) problemOf(p *ingress.Path) Cause {
	if len(p.Endpoints) == 0 {
		return t.withoutEndpoints(p)
	}
	for _, e := range p.Endpoints {
		o, ok := t.store.Get(api.Pods, api.Key(p.Service.Namespace, e.Pod))
		if !ok {
			t.note(reports.Assumed, "the endpoints of Service %s that are not pods are assumed to answer", api.KeyOf(p.Service))
			continue
		}
		pod := o.(*corev1.Pod)
		if c := cmp.Or(closedPort(pod, e.Port, p), t.denial(pod, e.Port, p.Protocol)); c.Found() {
			return c
		}
	}
	return Cause{}
}

// withoutEndpoints fails a path unless the lack of endpoints is intended, or is reported or accepted for the pods themselves.
func (t *trace) withoutEndpoints(p *ingress.Path) Cause {
	key, why := api.KeyOf(p.Service), t.serviceReason(p.Service).Text
	var selected []candidate
	if len(p.Service.Spec.Selector) > 0 {
		selected = t.selected(p.Service.Namespace, labels.SelectorFromSet(p.Service.Spec.Selector))
	}
	switch {
	case refs.IsStub(p.Service):
	case p.Standby:
		t.note(reports.Skipped, "its backend Service %s has no ready endpoint, and gets no requests", key)
	case why != "" && t.tolerated.Excuses(p.Service), slices.ContainsFunc(selected, func(c candidate) bool { return isUnready(c.object) }):
		t.note(reports.Skipped, "its backend Service %s has no ready endpoint, so the rest of the way was not checked", key)
	case slices.ContainsFunc(selected, func(c candidate) bool { return t.scalesFromZero(c.object) }):
		t.note(reports.Skipped, "its backend Service %s has no ready endpoint, since KEDA has scaled its pods to zero; requests fail until it starts one", key)
	case why == "" && len(selected) == 0 && len(t.assumedPods(p.Service.Namespace, labels.SelectorFromSet(p.Service.Spec.Selector))) > 0:
		t.note(reports.Skipped, "the pods of its backend Service %s do not run here, so the rest of the way was not checked", key)
	case why == "" && len(selected) == 0 && len(p.Service.Spec.Selector) > 0:
		t.note(reports.Skipped, "its backend Service %s has no ready endpoint any more, since the workload that it selects was deleted", key)
	case len(selected) > 0:
		return NewCausef(reasonNoEndpoint, "the backend Service %s has no ready endpoint for the port: %s",
			key, t.whyNoEndpoint(p.Service, selected))
	default:
		return NewCausef(reasonNoEndpoint, "the backend Service %s has no ready endpoint", key)
	}
	return Cause{}
}

// isUnready reports whether an object is a workload that lacks pods, or a pod that is not ready and has not ended.
func isUnready(o api.Object) bool {
	if pod, ok := o.(*corev1.Pod); ok {
		return !api.IsPodReady(pod) && !api.IsPodTerminal(pod)
	}
	_, keepsPods := api.ReplicasOf(o)
	return keepsPods && !api.ResourceOf(o).IsReady(o)
}

func (s *selectors) whyNoEndpoint(service *corev1.Service, selected []candidate) string {
	if !slices.ContainsFunc(selected, func(c candidate) bool { pod, ok := c.object.(*corev1.Pod); return ok && !api.IsPodTerminal(pod) }) {
		return selected[0].name() + " runs no pod"
	}
	for n := range service.Spec.Ports {
		if reason := portReason(&service.Spec.Ports[n], selected); reason != "" {
			return reason
		}
	}
	return "no pod that it selects has the port"
}

// scalesFromZero reports whether the HorizontalPodAutoscaler of a ScaledObject scales a workload.
func (s *selectors) scalesFromZero(workload api.Object) bool {
	return slices.ContainsFunc(api.Items[*autoscalingv2.HorizontalPodAutoscaler](s.store.List(api.HorizontalPodAutoscalers, workload.GetNamespace(), nil)),
		func(h *autoscalingv2.HorizontalPodAutoscaler) bool {
			owner, target := api.ControllerOf(&h.ObjectMeta), &h.Spec.ScaleTargetRef
			return owner != nil && owner.Kind == "ScaledObject" && target.Name == workload.GetName() && target.Kind == api.ResourceOf(workload).Kind
		})
}

// closedPort applies the runtime's rule: a pod that declares ports listens only at these.
func closedPort(pod *corev1.Pod, port int32, p *ingress.Path) Cause {
	var ports []runtime.Port
	for _, c := range refs.LastingContainers(&pod.Spec) {
		ports = append(ports, runtime.PortsOf(&c)...)
	}
	if listens, _ := runtime.Listens(ports, port, p.Protocol); listens {
		return Cause{}
	}
	return NewCausef(reasonPortClosed,
		"the backend Service %s leads to port %d (%s), but its pods declare only %s; correct its targetPort, "+
			"or declare the port if the program listens there", api.KeyOf(p.Service), port, p.Protocol, portList(ports))
}
