package controller

import (
	"cmp"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

// PodControl creates and deletes pods for a controller and records an Event on the owner for each.
type PodControl struct {
	Client   *client.Client
	Recorder *client.Recorder
	// Expected is what CreateAndDelete records what it does in.
	Expected *Expectations
	// Wrote, if set, is called with each pod that was written and the reference to its controller.
	Wrote func(pod *corev1.Pod, ref *metav1.OwnerReference)
	// TakesTimeOutsForSuccess is a planted bug.
	TakesTimeOutsForSuccess bool
}

// CreateAndDelete creates and then deletes pods of an owner, and expects to see both in the informer. Creations start slowly,
// deletions all at once. It returns the errors; a pod that is gone already, or whose namespace is being deleted, is none.
func (pc *PodControl) CreateAndDelete(t *sim.Task, owner api.Object, create, remove []*corev1.Pod) error {
	key, names := api.KeyOf(owner), make([]string, len(remove))
	for i, p := range remove {
		names[i] = api.KeyOf(p)
	}
	pc.Expected.Expect(key, len(create), names)
	_, creating := pc.createExpected(t, owner, create)
	_, deleting := Parallel(t, len(remove), func(i int, done func(error)) {
		pc.Delete(owner, remove[i].Name, func(err error) {
			if err != nil {
				pc.Expected.DeletionObserved(key, names[i])
				if apierrors.IsNotFound(err) {
					err = nil
				}
			}
			done(err)
		})
	})
	if creating != nil && deleting != nil {
		return errors.Join(creating, deleting)
	}
	return cmp.Or(creating, deleting)
}

// CreateAll creates pods of an owner, slowly at first, and expects to see them in the informer. It returns how many were
// created and the first error. In a namespace that is being deleted all count as created.
func (pc *PodControl) CreateAll(t *sim.Task, owner api.Object, pods []*corev1.Pod) (created int, err error) {
	pc.Expected.Expect(api.KeyOf(owner), len(pods), nil)
	return pc.createExpected(t, owner, pods)
}

func (pc *PodControl) createExpected(t *sim.Task, owner api.Object, pods []*corev1.Pod) (created int, err error) {
	created, err = SlowStart(t, len(pods), len(pods), func(i int, done func(error)) {
		pc.Create(owner, pods[i], func(err error) {
			if err != nil && IsNamespaceTerminating(err) {
				err = nil // Nothing can be created there any more.
			}
			if pc.TakesTimeOutsForSuccess && (apierrors.IsTimeout(err) || apierrors.IsServerTimeout(err)) {
				err = nil
			}
			done(err)
		})
	})
	for range len(pods) - created { // They failed or were never asked for, so that they will not be seen.
		pc.Expected.CreationObserved(api.KeyOf(owner))
	}
	return created, err
}

// PodFromTemplate is the pod that owner creates from its template. It shares what the template points to.
func PodFromTemplate(template *corev1.PodTemplateSpec, ownerName string, ref metav1.OwnerReference) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			GenerateName:    podNamePrefix(ownerName),
			Labels:          template.Labels,
			Annotations:     template.Annotations,
			Finalizers:      template.Finalizers,
			OwnerReferences: []metav1.OwnerReference{ref},
		},
		Spec: template.Spec,
	}
}

// podNamePrefix is the owner's name and a dash, or without it where that makes the name invalid.
func podNamePrefix(ownerName string) string {
	if len(ownerName) >= validation.DNS1123SubdomainMaxLength {
		return ownerName
	}
	return ownerName + "-"
}

// Create creates a pod in the owner's namespace and calls done with the outcome.
func (pc *PodControl) Create(owner api.Object, pod *corev1.Pod, done func(error)) {
	request := &api.Request{
		Verb: api.VerbCreate, Resource: api.Pods, Namespace: owner.GetNamespace(), Object: pod,
	}
	pc.Client.Start(request, func(answer *api.Response, err error) {
		if err != nil {
			// Every creation in a terminating namespace fails: no news.
			if !IsNamespaceTerminating(err) {
				pc.Recorder.Eventf(owner, corev1.EventTypeWarning, "FailedCreate", "Error creating: %v", err)
			}
			done(err)
			return
		}
		created := answer.Object.(*corev1.Pod)
		if pc.Wrote != nil {
			pc.Wrote(created, api.ControllerOf(&created.ObjectMeta))
		}
		pc.Recorder.Eventf(owner, corev1.EventTypeNormal, "SuccessfulCreate", "Created pod: %v", created.Name)
		done(nil)
	})
}

// Delete deletes the owner's pod of that name and calls done with the outcome; a pod that is gone is an error too.
func (pc *PodControl) Delete(owner api.Object, name string, done func(error)) {
	request := &api.Request{
		Verb: api.VerbDelete, Resource: api.Pods, Namespace: owner.GetNamespace(), Name: name,
		Delete: &metav1.DeleteOptions{},
	}
	pc.Client.Start(request, func(_ *api.Response, err error) {
		switch {
		case err == nil:
			pc.Recorder.Eventf(owner, corev1.EventTypeNormal, "SuccessfulDelete", "Deleted pod: %v", name)
		case !apierrors.IsNotFound(err):
			pc.Recorder.Eventf(owner, corev1.EventTypeWarning, "FailedDelete", "Error deleting: %v", err)
			err = fmt.Errorf("unable to delete pods: %w", err)
		}
		done(err)
	})
}

// Patch changes a pod and calls done with the outcome.
func (pc *PodControl) Patch(namespace, name string, body *api.PatchBody, done func(error)) {
	request := &api.Request{Verb: api.VerbPatch, Resource: api.Pods, Namespace: namespace, Name: name, Patch: body}
	pc.Client.Start(request, func(answer *api.Response, err error) {
		if err == nil && pc.Wrote != nil {
			pod := answer.Object.(*corev1.Pod)
			pc.Wrote(pod, api.ControllerOf(&pod.ObjectMeta))
		}
		done(err)
	})
}

// IsNamespaceTerminating reports whether the server refused because the namespace is being deleted.
func IsNamespaceTerminating(err error) bool {
	return apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause)
}
