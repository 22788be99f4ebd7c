package lint

import (
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// monitorSpec has the fields of a ServiceMonitor that lead to the ports of Services.
type monitorSpec struct {
	Selector          metav1.LabelSelector `json:"selector"`
	NamespaceSelector struct {
		Any        bool     `json:"any"`
		MatchNames []string `json:"matchNames"`
	} `json:"namespaceSelector"`
	Endpoints []struct {
		Port intstr.IntOrString `json:"port"`
	} `json:"endpoints"`
}

// brokenMonitors returns the ServiceMonitors that have led to a port of a Service, and no longer do.
func (d *Change) brokenMonitors() []Mistake { return d.monitorsWithoutPort(true) }

// idleMonitors returns those that begin to select Services, and name none of their ports. They may be meant for other Services.
func (d *Change) idleMonitors() []Mistake { return d.monitorsWithoutPort(false) }

func (d *Change) monitorsWithoutPort(haveWorked bool) (all []Mistake) {
	before := byRef(d.Before)
	oldServices, services := ofType[*corev1.Service](d.Before), ofType[*corev1.Service](d.After)
	for _, o := range d.After {
		ref := refs.Of(o)
		if ref.Group != "monitoring.coreos.com" || ref.Kind != "ServiceMonitor" || slices.Contains(d.Intended, ref) {
			continue
		}
		wasSelected, hadPort := monitoredBy(before[ref], oldServices)
		selected, hasPort := monitoredBy(o, services)
		if hasPort || hadPort != haveWorked || len(wasSelected) > 0 && !hadPort {
			continue
		}
		add := func(service reports.Ref, why string) {
			text := "collects no metrics, because " + refs.Title(service) + " " + why
			all = append(all, Mistake{Object: ref, Others: []reports.Ref{service}, Text: text})
		}
		remains := func(s *corev1.Service) bool { return slices.Contains(wasSelected, refs.Of(s)) }
		hasSameSpec := reflect.DeepEqual(specOfMonitor(before[ref]), specOfMonitor(o)) // Otherwise it may mean another Service.
		if i := slices.IndexFunc(services, remains); len(selected) > 0 {
			add(selected[0], "has no port with a name from its endpoints")
		} else if i >= 0 && hasSameSpec {
			add(refs.Of(services[i]), "no longer has the labels of its selector")
		}
	}
	return all
}

// specOfMonitor returns the zero value for nil.
func specOfMonitor(o api.Object) (spec monitorSpec) {
	if monitor, isCustom := o.(*api.Custom); isCustom {
		written, _ := monitor.Fields["spec"].(map[string]any)
		_ = runtime.DefaultUnstructuredConverter.FromUnstructured(written, &spec) // What cannot be read has no endpoints.
	}
	return spec
}

// monitoredBy returns the Services that a monitor selects, and whether one of them has one of its ports. It returns none for nil, and
// for a monitor that may select Services anywhere.
func monitoredBy(monitor api.Object, services []*corev1.Service) (selected []reports.Ref, hasPort bool) {
	spec := specOfMonitor(monitor)
	selector, err := metav1.LabelSelectorAsSelector(&spec.Selector)
	if err != nil || selector.Empty() || spec.NamespaceSelector.Any || len(spec.Endpoints) == 0 {
		return nil, false
	}
	namespaces := spec.NamespaceSelector.MatchNames
	if len(namespaces) == 0 {
		namespaces = []string{monitor.GetNamespace()}
	}
	for _, s := range services {
		if !slices.Contains(namespaces, s.Namespace) || !selector.Matches(labels.Set(s.Labels)) {
			continue
		}
		selected = append(selected, refs.Of(s))
		for _, e := range spec.Endpoints {
			isNamed := func(p corev1.ServicePort) bool { return intstr.FromString(p.Name) == e.Port }
			namesNone := e.Port == (intstr.IntOrString{}) || e.Port == intstr.FromString("")
			hasPort = hasPort || namesNone || slices.ContainsFunc(s.Spec.Ports, isNamed)
		}
	}
	return selected, hasPort
}
