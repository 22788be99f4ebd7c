package registry

import (
	"reflect"
	"testing"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/randfill"
)

func TestEventsKeepAllFieldsInBothVersions(t *testing.T) {
	var stored corev1.Event
	randfill.NewWithSeed(1).NilChance(0).Fill(&stored)
	stored.TypeMeta = metav1.TypeMeta{}
	v1 := eventEntries()[1]
	if back := v1.toStorage(v1.Present(&stored)); !reflect.DeepEqual(back, &stored) {
		t.Errorf("got %+v, want %+v", back, &stored)
	}
	for name, want := range map[string]string{"regarding.name": stored.InvolvedObject.Name, "reportingController": stored.ReportingController, "type": stored.Type} {
		if got, ok := v1.Field(&stored, name); !ok || got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestAnnotationsOfAutoscalingV1AreNotStored(t *testing.T) {
	h := &autoscalingv2.HorizontalPodAutoscaler{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{
		"autoscaling.alpha.kubernetes.io/metrics": "[]", "autoscaling.alpha.kubernetes.io/conditions": "[]", "mine": "x",
	}}}
	if defaultAutoscaler(h); !reflect.DeepEqual(h.Annotations, map[string]string{"mine": "x"}) {
		t.Error(h.Annotations)
	}
}
