package controllers

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

// operator does what the steps of a case say.
type operator struct {
	*sim.Task
	kubectl *client.Client
	cluster *cluster.Cluster
}

func (op *operator) create(o object) error {
	obj := o.resource.New()
	if err := json.Unmarshal([]byte(o.manifest), obj); err != nil {
		return fmt.Errorf("%s: %w", o.manifest, err)
	}
	obj.SetName(cmp.Or(obj.GetName(), "app"))
	if o.resource.Namespaced {
		obj.SetNamespace(cmp.Or(obj.GetNamespace(), "default"))
	}
	_, err := client.Create(op.Task, op.kubectl, o.resource, obj)
	return err
}

// patch is a step that changes the object called "app" of a kind.
func patch(r *api.Resource, change string, values ...any) step {
	change = fmt.Sprintf(change, values...)
	return step{what: fmt.Sprintf("patch %s: %s", r.Singular, change), do: func(op *operator) error {
		return op.patch(r, "default", "app", change)
	}}
}

func (op *operator) patch(r *api.Resource, namespace, name, change string) error {
	kind := types.StrategicMergePatchType
	_, err := client.Patch[api.Object](op.Task, op.kubectl, r, namespace, name, &api.PatchBody{Type: kind, Data: []byte(change)}, "")
	return err
}

// remove is a step that deletes the object called "app" of a kind.
func remove(r *api.Resource) func(*rapid.T) step {
	return func(t *rapid.T) step { return removeNamed(t, r, "app") }
}

func removeNamed(t *rapid.T, r *api.Resource, name string) step {
	policy := pick(t, "propagationPolicy", metav1.DeletePropagationBackground, metav1.DeletePropagationForeground, metav1.DeletePropagationOrphan)
	return step{what: fmt.Sprintf("delete %s/%s, %s", r.Singular, name, policy), do: func(op *operator) error {
		return client.Delete(op.Task, op.kubectl, r, "default", name, &metav1.DeleteOptions{PropagationPolicy: &policy})
	}}
}

// onPod is a step that does something to one of the pods, if there are enough.
func onPod(t *rapid.T, what string, do func(op *operator, pod *corev1.Pod) error) step {
	n := rapid.IntRange(0, 3).Draw(t, "pod")
	return step{what: fmt.Sprintf("%s pod %d", what, n), do: func(op *operator) error {
		pods, err := client.ListAll[*corev1.Pod](op.Task, op.kubectl, api.Pods, "default", nil)
		if err != nil || n >= len(pods) {
			return err
		}
		slices.SortStableFunc(pods, func(a, b *corev1.Pod) int {
			// Names are random, so the node decides between the pods of a DaemonSet.
			return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Spec.NodeName, b.Spec.NodeName))
		})
		return do(op, pods[n])
	}}
}

func deletePod(t *rapid.T) step {
	return onPod(t, "delete", func(op *operator, pod *corev1.Pod) error {
		return client.Delete(op.Task, op.kubectl, api.Pods, pod.Namespace, pod.Name, nil)
	})
}

// drawSteps draws what happens: some of the changes.
func drawSteps(t *rapid.T, changes ...func(*rapid.T) step) []step {
	steps := make([]step, rapid.IntRange(0, 4).Draw(t, "steps"))
	for i := range steps {
		steps[i] = changes[rapid.IntRange(0, len(changes)-1).Draw(t, "change")](t)
		steps[i].after = time.Duration(pick(t, "after", 1, 3, 10, 30, 60)) * time.Second
	}
	return steps
}

func pick[T any](t *rapid.T, what string, from ...T) T { return rapid.SampledFrom(from).Draw(t, what) }
