package job

import (
	"errors"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/sim"
)

// orphan names a pod that may have lost its Job, or all pods of a Job, by its uid.
type orphan struct {
	namespace, name string
	job             types.UID
}

func orphansOf(job *batchv1.Job) orphan { return orphan{job.Namespace, job.Name, job.UID} }

// syncOrphan removes the finalizer from pods that no Job is going to count.
func (c *Controller) syncOrphan(t *sim.Task, o orphan) error {
	var pods []*corev1.Pod
	if o.job != "" {
		pods = controller.PodsOf(c.podInformer, &metav1.ObjectMeta{Namespace: o.namespace, Name: o.name, UID: o.job}, api.Jobs.Kind, false)
	} else if found, ok := c.podInformer.Get(o.namespace, o.name); ok {
		pods = []*corev1.Pod{found.(*corev1.Pod)}
	}
	var failures []error
	for _, p := range pods {
		if !isTracked(p) || c.willBeCounted(p) {
			continue
		}
		_, err := controller.Parallel(t, 1, func(_ int, done func(error)) { c.removeFinalizer(p, done) })
		failures = append(failures, ignoreNotFound(err))
	}
	return errors.Join(failures...)
}

// willBeCounted reports whether a Job will still count the pod and remove its finalizer.
func (c *Controller) willBeCounted(pod *corev1.Pod) bool {
	ref := api.ControllerOf(&pod.ObjectMeta)
	if ref == nil {
		return false
	}
	if ref.Kind != api.Jobs.Kind || ref.APIVersion != api.Jobs.APIVersion() {
		return true
	}
	owner := c.owned.Owner(pod)
	if owner == nil {
		return false
	}
	job := owner.(*batchv1.Job)
	return isManagedElsewhere(job) || !isFinished(job) || c.finishesEarly
}

// finalizerPatchBytes is the length of the patch that removes the finalizer.
const finalizerPatchBytes = 84

// removeFinalizer removes a pod's finalizer, if it has one, and calls done with the outcome.
func (c *Controller) removeFinalizer(pod *corev1.Pod, done func(error)) {
	if !isTracked(pod) {
		done(nil)
		return
	}
	c.podControl.Patch(pod.Namespace, pod.Name, &api.PatchBody{
		Type: types.StrategicMergePatchType, SizeBytes: finalizerPatchBytes,
		Apply: func(old api.Object) (api.Object, error) {
			next := api.Shallow(old.(*corev1.Pod))
			next.Finalizers = controller.WithoutFinalizer(next.Finalizers, batchv1.JobTrackingFinalizer)
			return next, nil
		},
	}, done)
}

func ignoreNotFound(err error) error {
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}
