package registry

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

func TestLimitRangesSeeExactRatiosAndNoOverhead(t *testing.T) {
	memory := func(amount string) corev1.ResourceList {
		return corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(amount)}
	}
	for name, c := range map[string]struct {
		item    corev1.LimitRangeItem
		limit   string
		refused bool
	}{
		"at the ratio":                 {corev1.LimitRangeItem{MaxLimitRequestRatio: memory("2")}, "2Gi", false},
		"just above the ratio":         {corev1.LimitRangeItem{MaxLimitRequestRatio: memory("2")}, "2049Mi", true},
		"at the maximum with overhead": {corev1.LimitRangeItem{Max: memory("1Gi")}, "1Gi", false},
		"below the minimum without it": {corev1.LimitRangeItem{Min: memory("1100Mi")}, "2Gi", true},
	} {
		resources := corev1.ResourceRequirements{Requests: memory("1Gi"), Limits: memory(c.limit)}
		pod := &corev1.Pod{Spec: corev1.PodSpec{Overhead: memory("256Mi"), Containers: []corev1.Container{{Resources: resources}}}}
		if errs := within(&c.item, podResources(pod)); (len(errs) > 0) != c.refused {
			t.Errorf("%s: errors %v, want refused: %v", name, errs, c.refused)
		}
	}
}
