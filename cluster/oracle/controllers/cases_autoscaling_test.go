package controllers

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/labels"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/load"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

const (
	// sampled is how much later one side may know of a change in CPU use: a sample of cAdvisor (20 s), a scrape (15 s) and a sync (15 s).
	sampled = 50 * time.Second
	// Syncs are 15 s apart, and steps a multiple of that. The first step is offset, so that it is not a race which of the two is first.
	offset = 6 * time.Second
	// Recommendations hold for up to 5 minutes.
	recommended = 6 * time.Minute
)

// Autoscalers by what the pods use. When that is measured is random, so one case can end with many different outcomes on each side.
func TestAutoscalerByUsage(t *testing.T) {
	judge(t, []string{"horizontal-pod-autoscaler-controller"}, func(t *rapid.T) *scenario {
		s := drawAutoscaled(t, "cpu", "cpu average", "memory", "container", "missing container", "requests")
		s.slack, s.seeds = sampled, 4*seeds
		return s
	})
}

// Autoscalers by metrics that are never late, so that each sync must decide the same.
func TestAutoscalerByCustomMetrics(t *testing.T) {
	judge(t, []string{"horizontal-pod-autoscaler-controller"}, func(t *rapid.T) *scenario {
		return drawAutoscaled(t, "requests", "requests", "hits", "hits average", "length", "length average", "length of a", "unknown", "unmapped", "mistyped")
	})
}

// Most clusters have no adapter for custom metrics.
func TestAutoscalerWithoutAdapter(t *testing.T) {
	judge(t, []string{"horizontal-pod-autoscaler-controller"}, func(t *rapid.T) *scenario {
		s := drawAutoscaled(t, "memory", "requests", "hits", "length average")
		s.steps, s.slack = slices.DeleteFunc(s.steps, func(x step) bool { return strings.HasPrefix(x.what, "load") }), sampled
		if len(s.steps) > 0 {
			s.steps[0].after += offset
		}
		return s
	})
}

func drawAutoscaled(t *rapid.T, metrics ...string) *scenario {
	target := pick(t, "target", api.Deployments, api.Deployments, api.StatefulSets)
	s := &scenario{quiet: recommended, objects: []object{drawTarget(t, target), drawAutoscaler(t, target, metrics)}}
	s.steps = append([]step{drawLoad(t)}, drawSteps(t, drawLoad, drawLoad, drawLoad, scale(target), scale(target), func(t *rapid.T) step { return editAutoscaler(t, metrics) }, deletePod,
		remove(api.HorizontalPodAutoscalers))...)
	for i := range s.steps {
		s.steps[i].after = time.Duration(pick(t, "after", 15, 30, 60, 120)) * time.Second
	}
	s.steps[0].after = offset
	return s
}

func drawTarget(t *rapid.T, r *api.Resource) object {
	requests := pick(t, "requests", `{"cpu":"100m","memory":"4Mi"}`, `{"cpu":"100m","memory":"4Mi"}`, `{"cpu":"100m","memory":"4Mi"}`, `{"memory":"8Mi"}`)
	sidecar := pick(t, "sidecar", "", "", `,{"name":"sidecar","image":"good:2","resources":{"requests":{"cpu":"10m","memory":"1Mi"}}}`)
	return object{r, fmt.Sprintf(`{"spec":{"replicas":%d,%s,"template":{"metadata":{"labels":{"app":"app"}},"spec":{"containers":[`+
		`{"name":"main","image":%q,"resources":{"requests":%s}}%s]}}}}`,
		drawSize(t), selector, pick(t, "image", "good:1", "good:1", "good:1", "slow:1", "missing:1"), requests, sidecar)}
}

func drawAutoscaler(t *rapid.T, target *api.Resource, metrics []string) object {
	lowest := rapid.IntRange(1, 4).Draw(t, "minReplicas")
	group, name := "apps/v1", "app"
	switch rapid.IntRange(0, 15).Draw(t, "fault") {
	case 0:
		name = "other"
	case 1:
		group = "apps/v1beta1" // The group alone counts.
	case 2:
		group = "batch/v1" // There is no such kind.
	}
	return object{api.HorizontalPodAutoscalers, fmt.Sprintf(`{"spec":{"scaleTargetRef":{"apiVersion":%q,"kind":%q,"name":%q},"minReplicas":%d,"maxReplicas":%d,%s%s}}`,
		group, target.Kind, name, lowest, lowest+rapid.IntRange(0, 12).Draw(t, "more"), drawBehavior(t), drawMetrics(t, metrics))}
}

// drawBehavior draws stabilization windows, policies and tolerances.
func drawBehavior(t *rapid.T) string {
	if rapid.Bool().Draw(t, "no behavior") {
		return ""
	}
	rules := func(direction string) string {
		parts := []string{fmt.Sprintf(`"selectPolicy":%q`, pick(t, "selectPolicy", "Max", "Max", "Min", "Disabled"))}
		if rapid.Bool().Draw(t, "window") {
			parts = append(parts, fmt.Sprintf(`"stabilizationWindowSeconds":%d`, pick(t, "stabilizationWindowSeconds", 0, 20, 50, 130)))
		}
		if rapid.Bool().Draw(t, "policies") {
			policies := make([]string, rapid.IntRange(1, 2).Draw(t, "number of policies"))
			for i := range policies {
				policies[i] = fmt.Sprintf(`{"type":%q,"value":%d,"periodSeconds":%d}`, pick(t, "type", "Pods", "Percent"), pick(t, "value", 1, 2, 30, 70), pick(t, "periodSeconds", 10, 25, 70))
			}
			parts = append(parts, `"policies":[`+strings.Join(policies, ",")+`]`)
		}
		if rapid.Bool().Draw(t, "tolerance") {
			parts = append(parts, fmt.Sprintf(`"tolerance":%q`, pick(t, "tolerance", "0", "50m", "500m")))
		}
		return fmt.Sprintf(`%q:{%s}`, direction, strings.Join(parts, ","))
	}
	return fmt.Sprintf(`"behavior":{%s},`, strings.Join([]string{rules("scaleUp"), rules("scaleDown")}[:rapid.IntRange(1, 2).Draw(t, "directions")], ","))
}

func drawMetrics(t *rapid.T, from []string) string {
	all := make([]string, rapid.IntRange(1, 3).Draw(t, "metrics"))
	for i := range all {
		all[i] = drawMetric(t, pick(t, "metric", from...))
	}
	return `"metrics":[` + strings.Join(all, ",") + `]`
}

// drawMetric draws the target of a metric. The loads have requests of pods, hits of a Service, and the external metric length.
func drawMetric(t *rapid.T, kind string) string {
	const (
		web     = `"describedObject":{"apiVersion":"v1","kind":"Service","name":"web"}`
		ingress = `"describedObject":{"kind":"Ingress","name":"web"}` // Its API group is missing.
	)
	each, whole := pick(t, "averageValue", "10", "25", "1500m"), pick(t, "value", "40", "100")
	average, value := fmt.Sprintf(`"target":{"type":"AverageValue","averageValue":%q}`, each), fmt.Sprintf(`"target":{"type":"Value","value":%q}`, whole)
	utilization := fmt.Sprintf(`"target":{"type":"Utilization","averageUtilization":%d}`, pick(t, "averageUtilization", 50, 80, 150))
	return map[string]string{
		"cpu":               `{"type":"Resource","resource":{"name":"cpu",` + utilization + `}}`,
		"cpu average":       `{"type":"Resource","resource":{"name":"cpu","target":{"type":"AverageValue","averageValue":"120m"}}}`,
		"memory":            `{"type":"Resource","resource":{"name":"memory",` + utilization + `}}`,
		"container":         `{"type":"ContainerResource","containerResource":{"name":"cpu","container":"main",` + utilization + `}}`,
		"missing container": `{"type":"ContainerResource","containerResource":{"name":"cpu","container":"sidecar",` + utilization + `}}`,
		"requests":          `{"type":"Pods","pods":{"metric":{"name":"requests"},` + average + `}}`,
		"hits":              `{"type":"Object","object":{"metric":{"name":"hits"},` + web + `,` + value + `}}`,
		"hits average":      `{"type":"Object","object":{"metric":{"name":"hits"},` + web + `,` + average + `}}`,
		"length":            `{"type":"External","external":{"metric":{"name":"length"},` + value + `}}`,
		"length average":    `{"type":"External","external":{"metric":{"name":"length"},` + average + `}}`,
		"length of a":       `{"type":"External","external":{"metric":{"name":"length","selector":{"matchLabels":{"queue":"a"}}},` + average + `}}`,
		"unknown":           `{"type":"Pods","pods":{"metric":{"name":"unknown"},` + average + `}}`,
		"mistyped":          `{"type":"Object","object":{"metric":{"name":"hits"},` + web + `,"target":{"type":"Value","averageValue":"10"}}}`,
		"unmapped":          `{"type":"Object","object":{"metric":{"name":"hits"},` + ingress + `,` + value + `}}`,
	}[kind]
}

// drawLoad is a step that changes how much work there is.
func drawLoad(t *rapid.T) step {
	amount := func(what string, factor int64) runtime.Course {
		course := runtime.Constant(factor * int64(pick(t, what, 0, 1, 5, 11, 30, 100)))
		if rapid.Bool().Draw(t, "changes") {
			course = append(course, runtime.Point{After: 45 * time.Second, Amount: factor * int64(pick(t, what, 0, 1, 5, 11, 30, 100))})
		}
		return course
	}
	pods := load.Load{
		Namespace: "default", Pods: labels.SelectorFromSet(labels.Set{"app": "app"}), CPU: amount("CPU", 20),
		Metrics: map[string]runtime.Course{"requests": amount("requests", 2000)},
	}
	values := []load.Value{
		{Namespace: "default", Object: "Service/web", Metric: "hits", Amount: amount("hits", 1700)},
		{Namespace: "default", Metric: "length", Labels: map[string]string{"queue": "a"}, Amount: amount("length a", 1100)},
		{Namespace: "default", Metric: "length", Labels: map[string]string{"queue": "b"}, Amount: amount("length b", 300)},
	}
	return step{what: fmt.Sprintf("load %v, %v, and %+v", pods.CPU, pods.Metrics, values), do: func(op *operator) error {
		op.cluster.SetLoad(pods)
		for _, v := range values {
			op.cluster.SetMetric(v)
		}
		return nil
	}}
}

func editAutoscaler(t *rapid.T, metrics []string) step {
	switch rapid.IntRange(0, 2).Draw(t, "edit") {
	case 0:
		lowest := rapid.IntRange(1, 6).Draw(t, "minReplicas")
		return patch(api.HorizontalPodAutoscalers, `{"spec":{"minReplicas":%d,"maxReplicas":%d}}`, lowest, lowest+rapid.IntRange(0, 6).Draw(t, "more"))
	case 1:
		return patch(api.HorizontalPodAutoscalers, `{"spec":{"behavior":null}}`)
	}
	return patch(api.HorizontalPodAutoscalers, `{"spec":{%s}}`, drawMetrics(t, metrics))
}
