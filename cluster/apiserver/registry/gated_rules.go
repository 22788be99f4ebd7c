package registry

import (
	"fmt"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	netutils "k8s.io/utils/net"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// gatedRule changes the errors of validation for one value of a feature gate, or for older versions. old is nil on create.
type gatedRule func(errs field.ErrorList, obj, old api.Object) field.ErrorList

var gatedRules = []struct {
	gate string
	when bool
	rule gatedRule
}{
	{"HPAScaleToZero", true, allowZeroReplicas},
	{"ManifestBasedAdmissionControlConfig", true, refuseStaticNames},
	{"PodLevelResourcesFixInitContainerLimits", true, inPods(refuseHighInitLimits)},
	{"SELinuxMount", false, refuseSELinuxMounts},
	{"StatefulSetRecreateStrategy", true, allowRecreate},
	{"StrictIPCIDRValidation", false, allowLegacyAddresses},
	{"MutablePodResourcesForSuspendedJobs", false, refuseNewJobResources},
	{"MutableSchedulingDirectivesForSuspendedJobs", false, refuseChangeOfStartedJob},
	{"PodLifecycleSleepActionAllowZero", false, inPods(refuseZeroSleep)},
	{"PreferSameTrafficDistribution", false, unlessStored(refuseNewDistributions)},
	{"RelaxedDNSSearchValidation", false, inPods(refuseRelaxedSearches)},
	{"RelaxedServiceNameValidation", false, unlessStored(refuseLeadingDigits)},
	{"RestartAllContainersOnContainerExits", false, inPods(refuseRestartAll)},
}

// mostLenient accepts what any version may have stored.
var mostLenient = &Context{Minor: 36, Gates: map[string]bool{
	"HPAScaleToZero": true, "SELinuxMount": true, "StatefulSetRecreateStrategy": true, "StrictIPCIDRValidation": false,
}}

// applyGates adjusts the result of validation to the version and its feature gates. old is nil on create.
func applyGates(ctx *Context, errs field.ErrorList, obj, old api.Object) field.ErrorList {
	if set, ok := old.(*appsv1.StatefulSet); ok && set.Spec.UpdateStrategy.Type == appsv1.RecreateStatefulSetStrategyType {
		errs = allowRecreate(errs, obj, old)
	}
	if ctx.minor() < 37 {
		errs = asBefore37(errs, obj, old)
	}
	for _, r := range gatedRules {
		if ctx.enabled(r.gate) == r.when {
			errs = r.rule(errs, obj, old)
		}
	}
	return errs
}

// unlessStored adds the errors of a check, unless the stored object fails it too.
func unlessStored(check func(api.Object) field.ErrorList) gatedRule {
	return func(errs field.ErrorList, obj, old api.Object) field.ErrorList {
		found := check(obj)
		if len(found) == 0 || old != nil && len(check(old)) > 0 {
			return errs
		}
		for _, e := range found {
			errs = withoutErrorsAt(errs, e.Field)
		}
		return append(errs, found...)
	}
}

func inPods(check func(*corev1.PodSpec, *field.Path) field.ErrorList) gatedRule {
	return unlessStored(func(obj api.Object) field.ErrorList {
		if s, at := podSpecIn(obj); s != nil {
			return check(s, at)
		}
		return nil
	})
}

func withoutErrorsAt(errs field.ErrorList, path string) field.ErrorList {
	return slices.DeleteFunc(errs, func(e *field.Error) bool { return e.Field == path })
}

func allowZeroReplicas(errs field.ErrorList, obj, _ api.Object) field.ErrorList {
	var least *int32
	switch h := obj.(type) {
	case *autoscalingv1.HorizontalPodAutoscaler:
		least = h.Spec.MinReplicas
	case *autoscalingv2.HorizontalPodAutoscaler:
		least = h.Spec.MinReplicas
	}
	i := slices.IndexFunc(errs, func(e *field.Error) bool { return e.Field == "spec.minReplicas" })
	if least == nil || i < 0 {
		return errs
	}
	return slices.Replace(errs, i, i+1, nonNegative(*least, specPath.Child("minReplicas"))...)
}

func allowRecreate(errs field.ErrorList, obj, _ api.Object) field.ErrorList {
	set, ok := obj.(*appsv1.StatefulSet)
	i := slices.IndexFunc(errs, func(e *field.Error) bool { return e.Field == "spec.updateStrategy" })
	if !ok || i < 0 {
		return errs
	}
	u := set.Spec.UpdateStrategy
	if u.Type != appsv1.RecreateStatefulSetStrategyType {
		errs[i].Detail = "must be 'RollingUpdate', 'OnDelete', or 'Recreate'"
		return errs
	}
	u.Type = appsv1.OnDeleteStatefulSetStrategyType // It has the same rules.
	return slices.Replace(errs, i, i+1, validateStatefulStrategy(&u, specPath.Child("updateStrategy"))...)
}

// The origins of the errors about addresses in fields that are older than strict validation. The library sets the first.
const (
	legacyIP   = "format=ip-sloppy"
	legacyCIDR = "format=cidr-sloppy"
)

func checkLegacyCIDR(at *field.Path, cidr string, stored []string) field.ErrorList {
	return validation.IsValidCIDRForLegacyField(at, cidr, true, stored).WithOrigin(legacyCIDR)
}

// keptIfSpecial makes the errors about the spelling of an address apply in all versions if no endpoint may have the address anyway.
func keptIfSpecial(errs field.ErrorList, ip string) field.ErrorList {
	if len(errs) > 0 && len(checkEndpointIP(ip, nil)) > 0 {
		return errs.WithOrigin("")
	}
	return errs
}

func allowLegacyAddresses(errs field.ErrorList, _, _ api.Object) field.ErrorList {
	return slices.DeleteFunc(errs, func(e *field.Error) bool {
		text, _ := e.BadValue.(string)
		_, _, err := netutils.ParseCIDRSloppy(text)
		return e.Origin == legacyCIDR && err == nil || e.Origin == legacyIP && netutils.ParseIPSloppy(text) != nil
	})
}

func refuseNewJobResources(errs field.ErrorList, obj, old api.Object) field.ErrorList {
	was, ok := old.(*batchv1.Job)
	if !ok || !api.Deref(was.Spec.Suspend, false) {
		return errs
	}
	t := api.PodTemplate(obj)
	if len(validateJobTemplateUpdate(t, was)) == 0 && api.Same(t, withResourcesOf(t, &was.Spec.Template)) {
		return errs
	}
	return withFixedTemplate(errs, t)
}

func refuseChangeOfStartedJob(errs field.ErrorList, obj, old api.Object) field.ErrorList {
	was, ok := old.(*batchv1.Job)
	if !ok || !api.Deref(was.Spec.Suspend, false) || was.Status.StartTime == nil {
		return errs
	}
	if t := api.PodTemplate(obj); !api.Same(t, withResourcesOf(&was.Spec.Template, t)) {
		return withFixedTemplate(errs, t)
	}
	return errs
}

func withFixedTemplate(errs field.ErrorList, t *corev1.PodTemplateSpec) field.ErrorList {
	errs = withoutErrorsAt(withoutErrorsAt(errs, "spec.template.spec"), "spec.template")
	return append(errs, immutable(false, t, specPath.Child("template"))...)
}

func refuseZeroSleep(s *corev1.PodSpec, path *field.Path) (errs field.ErrorList) {
	check := func(h *corev1.LifecycleHandler, at *field.Path) {
		if h != nil && h.Sleep != nil && h.Sleep.Seconds == 0 {
			errs = append(errs, field.Invalid(at.Child("sleep"), 0,
				fmt.Sprintf("must be greater than 0 and less than terminationGracePeriodSeconds (%d)", api.Deref(s.TerminationGracePeriodSeconds, 0))))
		}
	}
	eachContainer(s, path, func(c *corev1.Container, at *field.Path) {
		if l := c.Lifecycle; l != nil {
			check(l.PostStart, at.Child("lifecycle", "postStart"))
			check(l.PreStop, at.Child("lifecycle", "preStop"))
		}
	})
	return errs
}

func refuseNewDistributions(obj api.Object) field.ErrorList {
	if s, ok := obj.(*corev1.Service); ok {
		return optionalOneOf(s.Spec.TrafficDistribution, distributions[:1], specPath, "trafficDistribution")
	}
	return nil
}

func refuseRelaxedSearches(s *corev1.PodSpec, path *field.Path) (errs field.ErrorList) {
	for i, search := range api.Deref(s.DNSConfig, corev1.PodDNSConfig{}).Searches {
		errs = append(errs, checkSubdomain(strings.TrimSuffix(search, "."), path.Child("dnsConfig", "searches").Index(i))...)
	}
	return errs
}

// refuseLeadingDigits requires DNS-1035 labels as the names of Services, also in the backends of an Ingress.
func refuseLeadingDigits(obj api.Object) (errs field.ErrorList) {
	check := func(name string, at *field.Path) {
		if name != "" && !isLabel1035(name) {
			errs = append(errs, invalid(at.Child("name"), name, validation.IsDNS1035Label(name))...)
		}
	}
	backend := func(b *networkingv1.IngressBackend, at *field.Path) {
		if b != nil && b.Service != nil {
			check(b.Service.Name, at.Child("service"))
		}
	}
	switch o := obj.(type) {
	case *corev1.Service:
		check(o.Name, metadataPath)
	case *networkingv1.Ingress:
		backend(o.Spec.DefaultBackend, specPath.Child("defaultBackend"))
		for i, rule := range o.Spec.Rules {
			for j, p := range api.Deref(rule.HTTP, networkingv1.HTTPIngressRuleValue{}).Paths {
				backend(&p.Backend, specPath.Child("rules").Index(i).Child("http", "paths").Index(j).Child("backend"))
			}
		}
	}
	return errs
}

func refuseRestartAll(s *corev1.PodSpec, path *field.Path) (errs field.ErrorList) {
	eachContainer(s, path, func(c *corev1.Container, at *field.Path) {
		if len(c.RestartPolicyRules) > 0 && isSidecarOf(s, c) {
			errs = append(errs, field.Forbidden(at.Child("restartPolicyRules"), "restartPolicyRules are not allowed for init containers with restart policy Always"))
			return
		}
		for i, rule := range c.RestartPolicyRules {
			errs = append(errs, optionalOneOf(&rule.Action, restartActions[:1], at.Child("restartPolicyRules").Index(i), "action")...)
		}
	})
	return errs
}

func refuseStaticNames(errs field.ErrorList, obj, old api.Object) field.ErrorList {
	if name := obj.GetName(); old == nil && strings.HasSuffix(name, staticSuffix) {
		r := api.ResourceOf(obj)
		reserved := r != nil && r.Group == admissionregistrationv1.GroupName
		return append(errs, invalidIf(reserved, metadataPath.Child("name"), name, staticNamesAreReserved)...)
	}
	return errs
}

func refuseHighInitLimits(s *corev1.PodSpec, path *field.Path) (errs field.ErrorList) {
	if s.Resources == nil || isWindows(s) {
		return nil
	}
	for i := range s.InitContainers {
		limits, at := s.InitContainers[i].Resources.Limits, path.Child("initContainers").Index(i).Child("resources", "limits")
		for _, name := range sortedKeys(limits) {
			limit := limits[name]
			if highest, has := s.Resources.Limits[name]; has && limit.Cmp(highest) > 0 {
				why := "must be less than or equal to pod limits of " + highest.String()
				errs = append(errs, field.Invalid(at.Key(string(name)), limit.String(), why))
			}
		}
	}
	return errs
}

// refuseSELinuxMounts allows the seLinuxChangePolicy MountOption only if the old spec has a policy.
func refuseSELinuxMounts(errs field.ErrorList, obj, old api.Object) field.ErrorList {
	hasPolicy := func(o api.Object) bool {
		s, _ := podSpecIn(o)
		return s != nil && s.SecurityContext != nil && s.SecurityContext.SELinuxChangePolicy != nil
	}
	if !hasPolicy(obj) || old != nil && hasPolicy(old) {
		return errs
	}
	s, at := podSpecIn(obj)
	at = at.Child("securityContext")
	errs = withoutErrorsAt(errs, at.Child("seLinuxChangePolicy").String())
	return append(errs, optionalOneOf(s.SecurityContext.SELinuxChangePolicy, seLinuxChanges[1:], at, "seLinuxChangePolicy")...)
}

// asBefore37 undoes the changes of v1.37 that have no feature gate.
func asBefore37(errs field.ErrorList, obj, old api.Object) field.ErrorList {
	if was, ok := old.(*batchv1.Job); ok && obj.GetGeneration() != was.Generation {
		errs = append(validateGeneratedSelector(obj.(*batchv1.Job), &was.Spec.Template), errs...)
	}
	if _, isPod := obj.(*corev1.Pod); !isPod {
		errs = slices.DeleteFunc(errs, func(e *field.Error) bool { return e.Origin == legacyOrigin+imageReferences })
	}
	_, isSet := obj.(*appsv1.StatefulSet)
	for i, e := range errs {
		switch spec, shares := strings.CutSuffix(e.Field, ".shareProcessNamespace"); {
		case shares && e.Type == field.ErrorTypeInvalid:
			e.Field = spec + ".securityContext.shareProcessNamespace"
		case e.Field == "roleRef" && e.Detail == fieldImmutable:
			e.Detail = "cannot change roleRef"
		case e.Field == "spec.providerID":
			errs[i] = field.Forbidden(specPath.Child("providerID"), `node updates may not change providerID except from "" to valid`)
		case isSet && e.Detail == fieldImmutable && strings.HasPrefix(e.Field, "spec."):
			errs[i] = field.Forbidden(specPath, statefulImmutable)
		}
	}
	return slices.CompactFunc(errs, func(a, b *field.Error) bool { return a.Detail == statefulImmutable && b.Detail == a.Detail })
}
