package twin

import (
	"maps"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
)

var (
	valuesReplaced = &topic{reports.Assumed, "twin-values-replaced", "update strategies that are not simulated are replaced by the default, and capacities that are too large are reduced"}
	objectsLeftOut = &topic{reports.Skipped, "twin-objects-left-out", "these objects have a selector, metric or amount that is not simulated, and are left out"}
)

// versionOf returns the version of a dump's API server, or else of its newest kubelet, since no kubelet may be newer than the server.
func versionOf(d *dump.Dump) (text string) {
	if versions.Parse(d.ServerVersion) != 0 {
		return d.ServerVersion
	}
	newest := version.MajorMinor(1, 0)
	for _, o := range d.Objects {
		if n, ok := o.(*corev1.Node); ok {
			if v, err := version.ParseGeneric(n.Status.NodeInfo.KubeletVersion); err == nil && v.Major() == 1 && newest.LessThan(v) {
				newest, text = v, n.Status.NodeInfo.KubeletVersion
			}
		}
	}
	return text
}

// isDamage reports whether no version of Kubernetes stores an object with a problem, so that the file must be wrong.
func isDamage(problem *field.Error) bool {
	switch problem.Field {
	case "metadata.name", "metadata.creationTimestamp", "spec.replicas":
		return true
	case "spec.selector", "spec.template", "spec.template.spec.containers", "spec.jobTemplate.spec.template.spec.containers", "spec.containers":
		return problem.Type == field.ErrorTypeRequired
	}
	amount, _ := problem.BadValue.(string)
	return strings.HasPrefix(problem.Field, "status.") && strings.HasPrefix(amount, "-")
}

// salvage replaces a stored object that controllers cannot work with by the nearest one that they can, or else leaves it out.
func (b *builder) salvage(o api.Object) {
	b.remove(o)
	switch o := o.(type) {
	case *appsv1.Deployment:
		o.Spec.Strategy = appsv1.DeploymentStrategy{}
	case *appsv1.StatefulSet:
		o.Spec.UpdateStrategy = appsv1.StatefulSetUpdateStrategy{}
	case *appsv1.DaemonSet:
		o.Spec.UpdateStrategy = appsv1.DaemonSetUpdateStrategy{}
	case *corev1.Node:
		o.Status.Capacity, o.Status.Allocatable = capped(o.Status.Capacity), capped(o.Status.Allocatable)
	}
	if o = add(b, o); fatalProblem(o, o.GetCreationTimestamp().Time) == nil {
		b.note(valuesReplaced, o)
		return
	}
	b.remove(o)
	b.note(objectsLeftOut, o)
}

func capped(list corev1.ResourceList) corev1.ResourceList {
	list = maps.Clone(list)
	for name, q := range list { //sim:unordered each amount is changed by itself
		if most := largestAmount(name); q.AsApproximateFloat64() > most {
			list[name] = *resource.NewQuantity(int64(most), resource.DecimalSI)
		}
	}
	return list
}

// largestAmount keeps sums of amounts within 64 bits.
func largestAmount(name corev1.ResourceName) float64 {
	if name == corev1.ResourceCPU {
		return 1e9
	}
	return 1e18
}
