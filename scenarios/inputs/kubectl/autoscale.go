package kubectl

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
)

// runAutoscale creates an autoscaler, with the name of what it scales unless another is given.
func runAutoscale(e *execution) error {
	o := &e.options
	switch {
	case o.max < 1:
		return fmt.Errorf("--max=MAXPODS is required and must be at least 1, max: %d", o.max)
	case o.max < o.min:
		return fmt.Errorf("--max=MAXPODS must be larger or equal to --min=MINPODS, max: %d, min: %d", o.max, o.min)
	case o.cpuPercent > 0 && o.cpu != "":
		return errors.New("--cpu-percent and --cpu are mutually exclusive")
	}
	if o.cpuPercent > 0 {
		o.cpu = fmt.Sprintf("%d%%", o.cpuPercent)
	}
	metrics, err := e.metricTargets()
	if err != nil {
		return err
	}
	return e.each(func(t target, _ []string) error {
		if !t.resource.HasScale() {
			return fmt.Errorf("cannot autoscale a %s", t.resource.Kind)
		}
		if _, err := e.get(t); err != nil {
			return err
		}
		h := &autoscalingv2.HorizontalPodAutoscaler{ObjectMeta: metav1.ObjectMeta{Name: cmp.Or(o.name, t.name), Namespace: t.namespace}}
		h.Spec = autoscalingv2.HorizontalPodAutoscalerSpec{
			ScaleTargetRef: autoscalingv2.CrossVersionObjectReference{APIVersion: t.resource.APIVersion(), Kind: t.resource.Kind, Name: t.name},
			MaxReplicas:    o.max, Metrics: metrics,
		}
		if o.min > 0 {
			h.Spec.MinReplicas = &o.min
		}
		if _, err := client.Create(e.task, e.client, api.HorizontalPodAutoscalers, h); err != nil {
			return err
		}
		e.touch(api.HorizontalPodAutoscalers, h.Namespace, h.Name)
		e.printf("%s autoscaled", title(api.HorizontalPodAutoscalers, h.Name))
		return nil
	})
}

// metricTargets reads --cpu and --memory; without them, the API server has a default.
func (e *execution) metricTargets() (all []autoscalingv2.MetricSpec, err error) {
	for _, given := range []struct {
		name       corev1.ResourceName
		text, unit string
	}{{corev1.ResourceCPU, e.options.cpu, "m"}, {corev1.ResourceMemory, e.options.memory, "Mi"}} {
		if given.text == "" {
			continue
		}
		target, err := targetOf(given.text, given.unit)
		if err != nil {
			return nil, fmt.Errorf("invalid resource %s value: %s", given.name, given.text)
		}
		all = append(all, autoscalingv2.MetricSpec{
			Type: autoscalingv2.ResourceMetricSourceType, Resource: &autoscalingv2.ResourceMetricSource{Name: given.name, Target: target},
		})
	}
	return all, nil
}

// targetOf reads a percentage of the requests, or an amount, for which a bare number has a unit.
func targetOf(text, unit string) (autoscalingv2.MetricTarget, error) {
	if percent, ok := strings.CutSuffix(text, "%"); ok {
		n, err := strconv.ParseInt(percent, 10, 32)
		return autoscalingv2.MetricTarget{Type: autoscalingv2.UtilizationMetricType, AverageUtilization: new(int32(n))}, err
	}
	if _, err := strconv.ParseFloat(text, 64); err == nil {
		text += unit
	}
	amount, err := resource.ParseQuantity(text)
	return autoscalingv2.MetricTarget{Type: autoscalingv2.AverageValueMetricType, AverageValue: &amount}, err
}
