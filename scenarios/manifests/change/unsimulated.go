package change

import (
	"cmp"
	"slices"
	"strings"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/fauxkube/fauxkube/cluster/addons/products"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// A change may be the first to use an operator, a driver or a controller that is not simulated. That must not fail it, so
// this file leaves the objects that depend on one not judged.

const sharesGuessedClass = "it shares a ReadWriteOnce volume with another workload; check that the default class keeps them on one node"

// AssumingOutside returns a copy of the scenario s with assumptions for the findings that only the user's cluster can resolve, such as
// a missing driver or controller. The objects that depend on these assumptions are not judged. The result is nil if there is nothing
// further to assume. sharing lists the workloads that wait for another workload's volume of an unknown class.
func (v *Versions) AssumingOutside(s *format.Scenario, findings []reports.Finding, sharing []reports.Ref) (*format.Scenario, error) {
	tolerant := v.Tolerating(sharing, sharesGuessedClass)
	next := *cmp.Or(tolerant, v)
	next.assumed = *next.assumed.clipped()
	added := anyOf(tolerant != nil, next.acceptUnhandled(findings))
	if v.options.Variant.Adapts {
		l := &learner{assumptions: &next.assumed, findings: findings, old: v.earlier.inputs(), present: v.present.in}
		added = anyOf(added, l.addControllers(), l.addBalancerClasses(), l.addFilledVolumes(), l.addNewDrivers())
		added = anyOf(added, v.addSysctlsOfNeighbours(l.assumptions))
	}
	if v.isNew() {
		added = anyOf(added, v.excuseMissing(&next.assumed, v.earlier.inputs(), findings))
	}
	if !added {
		return nil, nil
	}
	present, err := next.presentSource().buildAccepting()
	if err != nil {
		return nil, err
	}
	next.present, next.notes = present, len(present.scenario.Notes)
	result := v.withSettings(s, present.scenario)
	result.Versions = &next
	return result, nil
}

// acceptUnhandled accepts the kinds of the objects that no component handles. Services get a stand-in instead, and a NetworkPolicy is
// only unhandled if it is invalid.
func (v *Versions) acceptUnhandled(findings []reports.Finding) bool {
	count := func() int { return len(v.options.AcceptInactive) + len(v.assumed.inactive) }
	before := count()
	for _, f := range findings {
		if f.Code != reports.CodeInactive || len(f.Objects) == 0 {
			continue
		}
		switch first := f.Objects[0]; {
		case isOfOperator(first):
			v.options.AcceptInactive = manifests.AppendNew(slices.Clip(v.options.AcceptInactive), manifests.KindOf(first))
		case first.Kind != api.Services.Kind && first.Kind != api.NetworkPolicies.Kind:
			v.doubtUnhandled(f.Objects)
			// Both versions must leave out an add-on's kind.
			v.assumed.inactive = manifests.AppendNew(slices.Clip(v.assumed.inactive), manifests.KindOf(first))
		}
	}
	return count() > before
}

// doubtUnhandled adds doubts about some objects, and about the workloads of the pods among them.
func (v *Versions) doubtUnhandled(objects []reports.Ref) {
	const reason = "it needs a driver or a feature that is not simulated; check that your cluster has it"
	for _, o := range v.Written() {
		isItsPod := func(ref reports.Ref) bool {
			return ref.Kind == api.Pods.Kind && ref.Namespace == o.GetNamespace() && strings.HasPrefix(ref.Name, o.GetName()+"-")
		}
		if slices.Contains(objects, manifests.RefOf(o)) || api.PodSpecOf(o) != nil && slices.ContainsFunc(objects, isItsPod) {
			v.assumed.doubts = manifests.AppendNew(v.assumed.doubts, manifests.Doubt{Ref: manifests.RefOf(o), Reason: reason})
		}
	}
}

// addControllers tolerates the failing objects that need a controller which is not simulated. It leaves out one that also lacks an
// object, so that this is still reported.
func (l *learner) addControllers() bool {
	before := len(l.unready)
	all := manifests.ObjectsIn(l.present.All())
	for _, o := range all {
		ref := manifests.RefOf(o)
		fails := func(f reports.Finding) bool { return !f.Undecided && slices.Contains(f.Objects, ref) }
		isNeeded := func(m reports.Missing) bool { return slices.Contains(m.NeededBy, ref) }
		lacks := func(f reports.Finding) bool { return slices.ContainsFunc(f.Missing, isNeeded) }
		if !slices.ContainsFunc(l.findings, fails) || slices.ContainsFunc(l.findings, lacks) {
			continue
		}
		if reason := cmp.Or(whyUnsimulated(o, all), l.whyUnscheduled(o)); reason != "" {
			l.tolerate(ref)
			l.doubts = manifests.AppendNew(l.doubts, manifests.Doubt{Ref: ref, Reason: reason})
		}
	}
	return len(l.unready) > before
}

// whyUnscheduled returns a reason if a workload waits for a scheduler that the old version names too, or "".
func (l *learner) whyUnscheduled(o api.Object) string {
	schedulerOf := func(o api.Object) string { return api.Deref(api.PodSpecOf(o), corev1.PodSpec{}).SchedulerName }
	name := schedulerOf(o)
	isAwaited := func(f reports.Finding) bool {
		return f.Cause != nil && f.Cause.Field == "schedulerName" && f.Cause.Subject == name
	}
	namesIt := func(old api.Object) bool { return schedulerOf(old) == name }
	if !slices.ContainsFunc(l.findings, isAwaited) || !slices.ContainsFunc(manifests.ObjectsIn(l.old.All()), namesIt) {
		return ""
	}
	return "it needs the scheduler " + name + ", which the old version uses too, and which is not simulated"
}

// whyUnsimulated returns why an object cannot become ready here, or "".
func whyUnsimulated(o api.Object, all []api.Object) string {
	switch o := o.(type) {
	case *autoscalingv2.HorizontalPodAutoscaler:
		target, _ := needs.ScaleTarget(o)
		hasTarget := slices.ContainsFunc(all, func(other api.Object) bool { return manifests.RefOf(other) == target })
		if hasTarget && len(o.Spec.Metrics) > 0 && !slices.ContainsFunc(o.Spec.Metrics, isResourceMetric) {
			return "its metrics are not simulated; check that your cluster has them"
		}
	case *corev1.Service:
		if manifests.SelectsAny(o, slices.DeleteFunc(slices.Clone(all), func(other api.Object) bool { return !mayExitBeside(other, o) })) {
			return "it leads to a pod that is not restarted, and such a pod is assumed to exit"
		}
	}
	switch spec := api.Deref(api.PodSpecOf(o), corev1.PodSpec{}); {
	case len(spec.ReadinessGates) > 0:
		return "the controller of its readiness gate is not simulated; check that your cluster has it"
	case len(spec.ResourceClaims) > 0:
		return "the driver of its devices is not simulated; check that your cluster has it"
	}
	for _, data := range all {
		if !isLeftToController(data) {
			continue
		}
		if n := needOf(manifests.RefOf(data), o); n != nil && !hasKeys(data, n) {
			return "it needs keys of " + manifests.RefOf(data).String() + ", which a controller fills; check that it writes them"
		}
	}
	return ""
}

// isLeftToController reports whether the manifest of an object leaves its data to a controller.
func isLeftToController(o api.Object) bool { return products.IsFilled(o.GetAnnotations()) }

// IsLeftToController reports whether the present manifest of an object leaves its data for a controller to fill in.
func (c *Change) IsLeftToController(ref reports.Ref) bool {
	isIt := func(o api.Object) bool { return manifests.RefOf(o) == ref && isLeftToController(o) }
	return c.deployed != nil && slices.ContainsFunc(c.Written(), isIt)
}

func isResourceMetric(m autoscalingv2.MetricSpec) bool {
	return m.Resource != nil || m.ContainerResource != nil
}

// mayExitBeside reports whether an object is a pod in the namespace of a Service, and is not restarted after it has succeeded.
func mayExitBeside(o api.Object, service *corev1.Service) bool {
	pod, isPod := o.(*corev1.Pod)
	if !isPod || pod.Namespace != service.Namespace {
		return false
	}
	return pod.Spec.RestartPolicy == corev1.RestartPolicyNever || pod.Spec.RestartPolicy == corev1.RestartPolicyOnFailure
}

const reasonBalancerClass = "its class of load balancers is not simulated; check that your cluster has it"

// addBalancerClasses lets the simulated load balancer stand in for those that no component handles.
func (l *learner) addBalancerClasses() bool {
	before := len(l.Unclassed)
	for _, o := range manifests.ObjectsIn(l.present.All()) {
		service, isService := o.(*corev1.Service)
		isUnhandled := func(f reports.Finding) bool {
			return f.Code == reports.CodeInactive && slices.Contains(f.Objects, manifests.RefOf(o))
		}
		if isService && service.Spec.LoadBalancerClass != nil && slices.ContainsFunc(l.findings, isUnhandled) {
			l.Unclassed = manifests.AppendNew(slices.Clip(l.Unclassed), manifests.RefOf(o))
			l.doubts = manifests.AppendNew(l.doubts, manifests.Doubt{Ref: manifests.RefOf(o), Reason: reasonBalancerClass})
		}
	}
	return len(l.Unclassed) > before
}

// addFilledVolumes adds volumes for the unbound claims that are to be filled from a snapshot, or by an operator.
func (l *learner) addFilledVolumes() bool {
	var volumes []*needs.Need
	for _, c := range slices.Concat(provisionedClaims(l.present)...) {
		ofSource := api.Deref(c.Spec.DataSource, corev1.TypedLocalObjectReference{}).APIGroup
		ofReference := api.Deref(c.Spec.DataSourceRef, corev1.TypedObjectReference{}).APIGroup
		if api.Deref(ofSource, "")+api.Deref(ofReference, "") != "" && l.isNamed(c) {
			volumes = append(volumes, needs.VolumeOf(c))
			reason := "the source of its data is not simulated; check that your cluster has it"
			l.doubts = manifests.AppendNew(l.doubts, manifests.Doubt{Ref: manifests.RefOf(c), Reason: reason})
		}
	}
	return l.addNeeds(volumes)
}

// addNewDrivers adds the unknown drivers of the new classes and volumes.
func (l *learner) addNewDrivers() bool {
	before := len(l.Drivers)
	known := volume.KnownDrivers()
	for _, o := range manifests.ObjectsIn(l.old.All()) {
		known = append(known, namedDriver(o))
	}
	for _, o := range manifests.ObjectsIn(l.present.All()) {
		name := namedDriver(o)
		if isUnknownDriver(name) && !slices.Contains(known, name) {
			l.Drivers = manifests.AppendNew(slices.Clip(l.Drivers), name)
			reason := "its driver " + name + " is not simulated; check that your cluster has it"
			l.doubts = manifests.AppendNew(l.doubts, manifests.Doubt{Ref: manifests.RefOf(o), Reason: reason})
		}
	}
	return len(l.Drivers) > before
}

// namedDriver returns the driver of a volume or a class, or "".
func namedDriver(o api.Object) string {
	switch o := o.(type) {
	case *corev1.PersistentVolume:
		return api.Deref(o.Spec.CSI, corev1.CSIPersistentVolumeSource{}).Driver
	case *storagev1.StorageClass:
		return volume.DriverFor(o.Provisioner)
	}
	return ""
}
