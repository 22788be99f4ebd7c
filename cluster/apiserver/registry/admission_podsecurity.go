package registry

import (
	"fmt"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	psa "k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
)

// PodSecurity configures the PodSecurity admission plugin, like a PodSecurityConfiguration.
type PodSecurity struct {
	// Defaults applies to namespaces without Pod Security labels.
	Defaults psa.Policy
	// Pods in these namespaces, created by these users, or with these runtime classes are exempt.
	Namespaces, Usernames, RuntimeClasses []string
}

// privileged is upstream's default: without labels, everything is allowed.
var privileged = func() *PodSecurity {
	latest := psa.LevelVersion{Level: psa.LevelPrivileged, Version: psa.LatestVersion()}
	return &PodSecurity{Defaults: psa.Policy{Enforce: latest, Audit: latest, Warn: latest}}
}()

// evaluators has the evaluator of each minor version. Upstream's module has no checks of later versions than the default.
var evaluators = func() (all [api.DefaultMinor + 1]func() policy.Evaluator) {
	for minor := range all {
		all[minor] = sync.OnceValue(func() policy.Evaluator {
			e, err := policy.NewEvaluator(policy.DefaultChecks(), new(psa.MajorMinorVersion(1, minor)))
			if err != nil {
				panic(fmt.Sprintf("registry: the pod security checks: %v", err))
			}
			return e
		})
	}
	return all
}()

// podChecks returns an evaluator for the Pod Security Standards up to the context's version.
func podChecks(ctx *Context) policy.Evaluator {
	return evaluators[min(ctx.minor(), api.DefaultMinor)]()
}

// securesPods reports whether the plugin checks objects of this resource.
func securesPods(r *api.Resource) bool {
	return r == api.Pods || r == api.Namespaces || r == api.PodTemplates || r.HasPodTemplate() && !r.Custom
}

// podSecurity checks pods against the Pod Security Standard selected by their namespace's labels. For workloads, it
// only returns warnings about their pod templates.
func podSecurity(ctx *Context, req *attributes) error {
	if req.scales { // Admission sees only the Scale, not the pod template.
		return nil
	}
	s := ctx.PodSecurity
	if s == nil {
		s = privileged
	}
	switch obj := req.obj.(type) {
	case *corev1.Namespace:
		return s.namespace(ctx, req, obj)
	case *corev1.PodTemplate:
		return s.pod(ctx, req, &obj.Template.ObjectMeta, &obj.Template.Spec, false)
	case *corev1.Pod:
		if req.subresource == "status" || req.old != nil && !changesImages(&obj.Spec, &req.old.(*corev1.Pod).Spec) {
			return nil
		}
		return s.pod(ctx, req, &obj.ObjectMeta, &obj.Spec, true)
	}
	if req.subresource != "" {
		return nil
	}
	t := api.PodTemplate(req.obj)
	return s.pod(ctx, req, &t.ObjectMeta, &t.Spec, false)
}

// changesImages reports whether an update changes fields that the standards cover. Only images can change, and
// ephemeral containers can be added.
func changesImages(pod, old *corev1.PodSpec) bool {
	same := func(a, b corev1.Container) bool { return a.Image == b.Image }
	return !slices.EqualFunc(pod.Containers, old.Containers, same) || !slices.EqualFunc(pod.InitContainers, old.InitContainers, same) ||
		!slices.EqualFunc(pod.EphemeralContainers, old.EphemeralContainers, func(a, b corev1.EphemeralContainer) bool { return a.Image == b.Image })
}

func (s *PodSecurity) exempts(ctx *Context, namespace string, pod *corev1.PodSpec) bool {
	return slices.Contains(s.Namespaces, namespace) || ctx.User != nil && slices.Contains(s.Usernames, ctx.User.Name) ||
		pod.RuntimeClassName != nil && slices.Contains(s.RuntimeClasses, *pod.RuntimeClassName)
}

// pod evaluates a pod in all three modes: enforce, audit and warn.
func (s *PodSecurity) pod(ctx *Context, req *attributes, meta *metav1.ObjectMeta, pod *corev1.PodSpec, enforce bool) error {
	if s.exempts(ctx, req.namespace, pod) {
		return nil
	}
	ns, _ := ctx.Lookup.Get(api.Namespaces, "", req.namespace).(*corev1.Namespace)
	if ns == nil && !enforce {
		return nil
	}
	if ns == nil {
		return apierrors.NewInternalError(fmt.Errorf("failed to lookup namespace %q", req.namespace))
	}
	p, _ := psa.PolicyToEvaluate(ns.Labels, s.Defaults)
	if p.FullyPrivileged() {
		return nil
	}
	violates := func(lv psa.LevelVersion) string {
		if result := policy.AggregateCheckResults(podChecks(ctx).EvaluatePod(lv, meta, pod)); !result.Allowed {
			return fmt.Sprintf("%q: %s", lv.String(), result.ForbiddenDetail())
		}
		return ""
	}
	if found := violates(p.Audit); found != "" {
		ctx.Audit = api.With(ctx.Audit, psa.AuditAnnotationPrefix+psa.AuditViolationsAnnotationKey, "would violate PodSecurity "+found)
	}
	if enforce {
		if found := violates(p.Enforce); found != "" {
			by := decision.Obstacle{Class: decision.Limit, By: decision.Of(ns)}
			level := decision.Entry(by.By, "metadata.labels", psa.EnforceLevelLabel)
			own := decision.Field(decision.Object{}, "spec.securityContext")
			return ctx.refuse(forbidden(req, fmt.Errorf("violates PodSecurity %s", found)), by, level, templateField("securityContext"),
				own)
		}
	}
	if found := violates(p.Warn); found != "" {
		ctx.Warnings = append(ctx.Warnings, "would violate PodSecurity "+found)
	}
	return nil
}
