package metricsserver

import (
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metricsv1beta1 "k8s.io/metrics/pkg/apis/metrics/v1beta1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func TestMetricsAreSelectedOnlyByMetadata(t *testing.T) {
	wanted := &metricsv1beta1.PodMetrics{ObjectMeta: metav1.ObjectMeta{Name: "a"}}
	got, err := withFields([]api.Object{&metricsv1beta1.PodMetrics{}, wanted}, api.ByField("metadata.name", "a"))
	if err != nil || len(got) != 1 || got[0] != wanted {
		t.Errorf("got %v, %v", got, err)
	}
	if _, err := withFields(nil, api.ByField("spec.nodeName", "a")); !apierrors.IsBadRequest(err) {
		t.Errorf("got %v, want BadRequest", err)
	}
}
