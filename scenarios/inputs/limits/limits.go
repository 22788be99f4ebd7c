// Package limits checks the replicas and objects that a scenario asks for against format.MaxReplicas and format.MaxObjects.
package limits

import (
	"fmt"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/keda"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Replicas returns how many pods a workload wants at a time, and the field that says so. The field is empty for other objects.
func Replicas(o api.Object) (n int64, field string) {
	switch o := o.(type) {
	case *batchv1.Job:
		return parallelism(&o.Spec), "spec.parallelism"
	case *batchv1.CronJob:
		return parallelism(&o.Spec.JobTemplate.Spec), "spec.jobTemplate.spec.parallelism"
	case *autoscalingv2.HorizontalPodAutoscaler:
		return int64(api.Deref(o.Spec.MinReplicas, 1)), "spec.minReplicas"
	}
	if r := api.ResourceOf(o); r != nil && !r.Custom && r.HasScale() {
		return int64(api.Deref(*r.Scale(o).Replicas, 1)), "spec.replicas"
	}
	return 0, ""
}

func parallelism(job *batchv1.JobSpec) int64 {
	n := api.Deref(job.Parallelism, 1)
	return int64(min(n, api.Deref(job.Completions, n)))
}

// CheckReplicas returns an error if one workload wants too many pods.
func CheckReplicas(n int64) error {
	if n > format.MaxReplicas {
		return fmt.Errorf("%d replicas: want at most %d, which is Fauxkube's limit", n, format.MaxReplicas)
	}
	return nil
}

// Totals adds up what the steps of a scenario ask for, in the order of the file. What a method refuses is not added, so that one
// mistake gives one error. The zero value is ready to use.
type Totals struct {
	objects, replicas int64
	byWorkload        map[string]int64
}

// Scale sets the replicas of a workload. Workloads with the same key count once.
func (t *Totals) Scale(key string, n int64) error {
	if err := CheckReplicas(n); err != nil {
		return err
	}
	n = max(n, 0) // The API server refuses negative numbers.
	sum := t.replicas - t.byWorkload[key] + n
	if sum > format.MaxReplicas {
		return fmt.Errorf("%d replicas make %d in all workloads together: want at most %d, which is Fauxkube's limit", n, sum, format.MaxReplicas)
	}
	if t.byWorkload == nil {
		t.byWorkload = map[string]int64{}
	}
	t.replicas, t.byWorkload[key] = sum, n
	return nil
}

// Release forgets all replicas. It is for commands that may remove any workload.
func (t *Totals) Release() { t.replicas, t.byWorkload = 0, nil }

// Create counts objects.
func (t *Totals) Create(n int64) error {
	if sum := t.objects + n; sum > format.MaxObjects {
		return fmt.Errorf("the steps create %d objects up to here: want at most %d, which is Fauxkube's limit", sum, format.MaxObjects)
	}
	t.objects += n
	return nil
}

// Key identifies a workload in Totals.
func Key(kind, namespace, name string) string { return kind + " " + api.Key(namespace, name) }

// Add counts an object and its replicas. If it is refused, field says why.
func (t *Totals) Add(o api.Object) (field string, err error) {
	if err := t.Create(1); err != nil {
		return "kind", err
	}
	if keda.Is(api.ResourceOf(o)) {
		target, n := keda.MinReplicas(o)
		return "spec.minReplicaCount", t.ScaleUp(Key(target.Kind, o.GetNamespace(), target.Name), int64(n))
	}
	n, field := Replicas(o)
	if field == "" {
		return "", nil
	}
	if h, ok := o.(*autoscalingv2.HorizontalPodAutoscaler); ok {
		return field, t.ScaleUp(Key(h.Spec.ScaleTargetRef.Kind, h.Namespace, h.Spec.ScaleTargetRef.Name), n)
	}
	return field, t.Scale(Key(api.ResourceOf(o).Kind, o.GetNamespace(), o.GetName()), n)
}

// ScaleUp gives a workload at least n replicas, as an autoscaler does.
func (t *Totals) ScaleUp(key string, n int64) error { return t.Scale(key, max(n, t.byWorkload[key])) }
