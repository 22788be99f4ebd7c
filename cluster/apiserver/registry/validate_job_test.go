package registry

import (
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestWhenAJobsTemplateMayChange(t *testing.T) {
	started := new(metav1.Unix(1, 0))
	stopped := []batchv1.JobCondition{{Type: batchv1.JobSuspended, Status: corev1.ConditionTrue}}
	for _, c := range []struct {
		name    string
		suspend bool
		status  batchv1.JobStatus
		allowed bool
	}{
		{"not suspended", false, batchv1.JobStatus{}, false},
		{"never started", true, batchv1.JobStatus{}, true},
		{"not stopped yet", true, batchv1.JobStatus{StartTime: started}, false},
		{"stopped", true, batchv1.JobStatus{StartTime: started, Conditions: stopped}, true},
		{"a pod is left", true, batchv1.JobStatus{StartTime: started, Conditions: stopped, Active: 1}, false},
	} {
		changed := &corev1.PodTemplateSpec{Spec: corev1.PodSpec{NodeSelector: map[string]string{"pool": "spot"}}}
		errs := validateJobTemplateUpdate(changed, &batchv1.Job{Spec: batchv1.JobSpec{Suspend: &c.suspend}, Status: c.status})
		if (len(errs) == 0) != c.allowed {
			t.Errorf("%s: errors %v, want the change allowed: %v", c.name, errs, c.allowed)
		}
	}
}
