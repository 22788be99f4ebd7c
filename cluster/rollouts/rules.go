package rollouts

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// This file has the rules that need no other object. They follow pkg/apis/rollouts/validation/validation.go and rollout/templateref.go.
// The API server checks the template when it gets the ReplicaSet.

// defaultDeadlineSeconds is the default of progressDeadlineSeconds (utils/defaults).
const defaultDeadlineSeconds = 600

// problem is a rule that a field breaks. cmp.Or finds the first of several.
type problem struct{ field, text string }

// refuse returns a problem if broken is true, and otherwise nil.
func refuse(broken bool, field, format string, args ...any) *problem {
	if !broken {
		return nil
	}
	return &problem{field, fmt.Sprintf(format, args...)}
}

// under puts the path of its parent before the field. p may be nil.
func (p *problem) under(format string, args ...any) *problem {
	if p == nil {
		return nil
	}
	return &problem{strings.TrimSuffix(fmt.Sprintf(format, args...)+"."+p.field, "."), p.text}
}

// each returns the first problem of the items of a list.
func each[T any](field string, items []T, check func(T) *problem) *problem {
	for i, item := range items {
		if p := check(item); p != nil {
			return p.under("%s[%d]", field, i)
		}
	}
	return nil
}

func count(conditions ...bool) int {
	return len(slices.DeleteFunc(conditions, func(holds bool) bool { return !holds }))
}

func (s *spec) validate() (field string, err error) {
	if p := cmp.Or(s.checkPods(), s.checkNumbers(), s.checkStrategy().under("strategy")).under("spec"); p != nil {
		return p.field, errors.New(p.text)
	}
	return "", nil
}

func (s *spec) checkPods() *problem {
	if ref := s.WorkloadRef; ref != nil {
		return cmp.Or(
			refuse(ref.Kind != "Deployment", "workloadRef.kind", "only Deployment is simulated"),
			refuse(ref.APIVersion != "apps/v1", "workloadRef.apiVersion", "want apps/v1"),
			refuse(len(s.Template.Labels)+len(s.Template.Annotations) > 0, "template", "must be empty if there is a workloadRef"),
		)
	}
	selector, err := metav1.LabelSelectorAsSelector(s.Selector)
	if err != nil {
		return refuse(true, "selector", "%v", err)
	}
	return cmp.Or(
		refuse(len(s.Template.Spec.Containers) == 0, "template", "want either a template with containers or a workloadRef"),
		refuse(s.Selector == nil || len(s.Selector.MatchLabels)+len(s.Selector.MatchExpressions) == 0, "selector", "must not be empty"),
		refuse(!selector.Matches(labels.Set(s.Template.Labels)), "selector", "must match the labels of the template"),
	)
}

func (s *spec) deadlineSeconds() int32 {
	if s.hasDeadline {
		return s.ProgressDeadlineSeconds
	}
	return defaultDeadlineSeconds
}

func (s *spec) historyLimit() int32 { return api.Deref(s.RevisionHistoryLimit, defaultHistoryLimit) }

func (s *spec) checkNumbers() *problem {
	return cmp.Or(
		refuse(s.replicas() < 0, "replicas", "must not be negative"),
		refuse(s.MinReadySeconds < 0, "minReadySeconds", "must not be negative"),
		refuse(s.historyLimit() < 0, "revisionHistoryLimit", "must not be negative"),
		refuse(s.deadlineSeconds() <= s.MinReadySeconds, "progressDeadlineSeconds",
			"is %d, and must be greater than minReadySeconds", s.deadlineSeconds()),
	)
}

func (s *spec) checkStrategy() *problem {
	c, b := s.Strategy.Canary, s.Strategy.BlueGreen
	stable, next := s.roles()
	switch {
	case (c == nil) == (b == nil):
		return &problem{text: "want either canary or blueGreen"}
	case stable.service != "" && stable.service == next.service:
		return &problem{text: "its two Services must differ"}
	case c != nil:
		return cmp.Or(c.checkLimits(), c.checkRouting(), c.checkPingPong(), each("steps", c.Steps, c.checkStep),
			c.checkAntiAffinity(), checkForm[analysis](c.Analysis, "analysis")).under("canary")
	}
	return cmp.Or(
		refuse(api.Deref(b.ScaleDownDelayRevisionLimit, 0) > s.historyLimit(), "scaleDownDelayRevisionLimit",
			"must not exceed revisionHistoryLimit, which is %d", s.historyLimit()),
		b.checkAntiAffinity(),
		checkForm[analysis](b.PrePromotionAnalysis, "prePromotionAnalysis"),
		checkForm[analysis](b.PostPromotionAnalysis, "postPromotionAnalysis"),
	).under("blueGreen")
}

func (s *shared) checkAntiAffinity() *problem {
	a := s.AntiAffinity
	if a == nil {
		return nil
	}
	const suffix = "DuringSchedulingIgnoredDuringExecution"
	return cmp.Or(
		refuse((a.Required == nil) == (a.Preferred == nil), "", "want either required%s or preferred%[1]s", suffix),
		refuse(a.Preferred != nil && (a.Preferred.Weight < 1 || a.Preferred.Weight > 100), "preferred"+suffix+".weight", "want 1 to 100"),
	).under("antiAffinity")
}

func (c *canary) checkLimits() *problem {
	surge, unavailable := scaled(c.MaxSurge, 100, true), scaled(c.MaxUnavailable, 100, true)
	return cmp.Or(
		refuse(surge < 0, "maxSurge", "want a number of pods or a percentage"),
		refuse(unavailable < 0, "maxUnavailable", "want a number of pods or a percentage"),
		refuse(surge+unavailable == 0, "maxSurge", "must not be 0 if maxUnavailable is"),
	)
}

func (c *canary) checkRouting() *problem {
	if c.TrafficRouting == nil {
		return cmp.Or(
			refuse(c.ScaleDownDelaySeconds != nil, "scaleDownDelaySeconds", "needs trafficRouting"),
			refuse(c.DynamicStableScale, "dynamicStableScale", "needs trafficRouting"),
		)
	}
	r := read[routing](c.TrafficRouting)
	needsServices := r.uses("smi", "apisix", "ambassador", "nginx", "appMesh", "traefik") ||
		c.PingPong == nil && (r.ALB != nil || r.Istio != nil && r.Istio.DestinationRule == nil)
	return cmp.Or(
		checkForm[routing](c.TrafficRouting, "trafficRouting"),
		refuse(needsServices && c.StableService == "", "stableService", "must be set for this trafficRouting"),
		refuse(needsServices && c.CanaryService == "", "canaryService", "must be set for this trafficRouting"),
		refuse(c.DynamicStableScale && c.ScaleDownDelaySeconds != nil, "dynamicStableScale",
			"cannot be combined with scaleDownDelaySeconds"),
		r.check().under("trafficRouting"),
	)
}

// check has the rules of validation_references.go and rollout/controller.go about how a router names its objects.
func (r routing) check() *problem {
	nginx, alb, istio := r.Nginx, r.ALB, r.Istio
	return cmp.Or(
		refuse(r.MaxTrafficWeight != nil && !r.uses("nginx", "plugins"), "maxTrafficWeight", "needs nginx or a plugin"),
		refuse(nginx != nil && (nginx.StableIngress == "") == (nginx.StableIngresses == nil), "nginx",
			"want either stableIngress or stableIngresses"),
		refuse(alb != nil && (alb.Ingress == "") == (alb.Ingresses == nil), "alb", "want either ingress or ingresses"),
		refuse(alb != nil && alb.ServicePort == nil, "alb.servicePort", "must be set"),
		refuse(istio != nil && (istio.VirtualService == nil) == (istio.VirtualServices == nil), "istio",
			"want either virtualService or virtualServices"),
		refuse(r.Ambassador != nil && len(r.Ambassador.Mappings) == 0, "ambassador.mappings", "must not be empty"),
		refuse(r.AppMesh != nil && r.AppMesh.VirtualService.Name == "", "appMesh.virtualService", "must be set"),
		refuse(r.Traefik != nil && r.Traefik.WeightedTraefikServiceName == "", "traefik.weightedTraefikServiceName", "must be set"),
	)
}

func (c *canary) checkPingPong() *problem {
	if c.PingPong == nil {
		return nil
	}
	p, r := read[pingPong](c.PingPong), read[routing](c.TrafficRouting)
	return cmp.Or(
		refuse(c.TrafficRouting != nil && !r.uses("alb", "istio", "plugins"), "pingPong", "works only with alb, istio or a plugin"),
		refuse(p.PingService == "" || p.PongService == "", "pingPong", "needs both pingService and pongService"),
		refuse(p.PingService == p.PongService, "pingPong", "its two Services must differ"),
		refuse(r.ALB != nil && r.ALB.RootService == "", "trafficRouting.alb.rootService", "must be set for pingPong"),
	)
}

func (c *canary) checkStep(s step) *problem {
	weight, r := int64(api.Deref(s.SetWeight, 0)), read[routing](c.TrafficRouting)
	return cmp.Or(
		refuse(reflect.ValueOf(s).IsZero(), "", "is empty"),
		refuse(count(s.SetWeight != nil, s.Pause != nil, s.Experiment != nil, s.Analysis != nil) > 1, "",
			"want only one of setWeight, pause, experiment and analysis in a step"),
		refuse(weight < 0 || weight > c.fullWeight(), "setWeight", "want 0 to %d", c.fullWeight()),
		refuse(s.Pause != nil && s.Pause.length() < 0, "pause.duration", "want seconds, or a duration such as 10m"),
		refuse(s.SetCanaryScale != nil && c.TrafficRouting == nil, "setCanaryScale", "needs trafficRouting"),
		r.checkHeaderRoute(s.SetHeaderRoute).under("setHeaderRoute"),
		r.checkMirrorRoute(s.SetMirrorRoute).under("setMirrorRoute"),
		r.checkExperiment(s.Experiment).under("experiment"),
		checkForm[analysis](s.Analysis, "analysis"),
		read[analysis](s.Analysis).checkPaths().under("analysis"),
	)
}

func (r routing) checkHeaderRoute(fields ignored) *problem {
	if fields == nil {
		return nil
	}
	route := read[stepRoute](fields)
	checkMatch := func(m routeMatch) *problem {
		v := api.Deref(m.HeaderValue, stringMatch{})
		return cmp.Or(v.check(), refuse(r.ALB != nil && v.Exact == "", "", "alb supports only exact")).under("headerValue")
	}
	return cmp.Or(
		checkForm[stepRoute](fields, ""),
		refuse(!r.uses("istio", "alb", "apisix", "plugins"), "", "needs trafficRouting with istio, alb, apisix or a plugin"),
		each("match", route.Match, checkMatch),
		r.checkManaged(route),
	)
}

func (r routing) checkMirrorRoute(fields ignored) *problem {
	if fields == nil {
		return nil
	}
	route := read[stepRoute](fields)
	checkMatch := func(m routeMatch) *problem {
		return cmp.Or(m.Method.check().under("method"), m.Path.check().under("path"))
	}
	return cmp.Or(
		checkForm[stepRoute](fields, ""),
		refuse(!r.uses("istio", "plugins"), "", "needs trafficRouting with istio or a plugin"),
		each("match", route.Match, checkMatch),
		r.checkManaged(route),
	)
}

func (r routing) checkManaged(route stepRoute) *problem {
	return refuse(!r.manages(route.Name), "name", "trafficRouting.managedRoutes must list %q", route.Name)
}

// check accepts nil.
func (m *stringMatch) check() *problem {
	return refuse(m != nil && count(m.Exact != "", m.Prefix != "", m.Regex != "") != 1, "", "want exactly one of exact, prefix and regex")
}

func (r routing) checkExperiment(fields ignored) *problem {
	if fields == nil {
		return nil
	}
	e := read[experiment](fields)
	checkWeight := func(t experimentTemplate) *problem {
		return refuse(t.Weight != nil && !r.uses("alb", "smi", "istio", "plugins"), "weight",
			"needs trafficRouting with alb, smi, istio or a plugin")
	}
	return cmp.Or(
		checkForm[experiment](fields, ""),
		refuse(e.Templates == nil, "templates", "must be set"),
		each("templates", e.Templates, checkWeight),
		each("analyses", e.Analyses, analysis.checkPaths),
	)
}

// checkPaths checks the arguments that come from the metadata of the Rollout.
func (a analysis) checkPaths() *problem {
	return each("args", a.Args, func(arg argument) *problem {
		if arg.ValueFrom == nil {
			return nil
		}
		path := arg.ValueFrom.FieldRef.FieldPath
		return refuse(strings.HasPrefix(path, "metadata") && !isMetadataPath(path), "valueFrom.fieldRef.fieldPath",
			"want metadata.name, .namespace, .uid, .labels['KEY'] or .annotations['KEY']")
	})
}

// isMetadataPath follows ExtractFieldPathAsString in Kubernetes' pkg/fieldpath.
func isMetadataPath(path string) bool {
	field, rest, hasKey := strings.Cut(strings.TrimPrefix(path, "metadata."), "['")
	if !hasKey {
		return slices.Contains([]string{"name", "namespace", "uid", "labels", "annotations"}, field)
	}
	key, isClosed := strings.CutSuffix(rest, "']")
	if field == "annotations" {
		key = strings.ToLower(key)
	}
	return isClosed && (field == "labels" || field == "annotations") && len(validation.IsQualifiedName(key)) == 0
}
