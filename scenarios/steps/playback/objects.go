package playback

import (
	"errors"
	"net/http"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

// The pauses between the tries of a request double from firstPause to longestPause. A refusal that may pass is final after patience.
const (
	firstPause   = 100 * time.Millisecond
	longestPause = 5 * time.Second
	patience     = time.Minute
)

// obstacle is why a change cannot be made in this run. It continues "changes of pods that".
type obstacle string

func (o obstacle) Error() string { return string(o) }

const errAbsent obstacle = "this run did not have"

// errLeaving is no refusal, so the request is repeated for as long as it takes.
var errLeaving = errors.New("an earlier object of this name is being deleted")

func reasonOf(err error) string {
	if o, is := errors.AsType[obstacle](err); is {
		return string(o)
	}
	return "the API server refused (" + string(apierrors.ReasonForError(err)) + ")"
}

// retry repeats a request until it succeeds or is refused. Some refusals pass when another change has been made, such as those for a
// namespace that is missing, a quota or a budget.
func (p *Player) retry(t *sim.Task, request func() error) error {
	for began, pause := p.now(), firstPause; ; pause = min(2*pause, longestPause) {
		err := request()
		refusal, isStatus := errors.AsType[*apierrors.StatusError](err)
		switch _, isObstacle := errors.AsType[obstacle](err); {
		case err == nil, isObstacle:
			return err
		case !isStatus, apierrors.IsConflict(err), refusal.Status().Code >= http.StatusInternalServerError:
		case p.now()-began > patience, !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err) && !apierrors.IsTooManyRequests(err):
			return err
		}
		t.Sleep(pause)
	}
}

func (p *Player) create(t *sim.Task, o api.Object) error {
	r, again := api.ResourceOf(o), false
	err := p.retry(t, func() error {
		_, err := client.Create(t, p.client, r, o.DeepCopyObject().(api.Object))
		switch stored, exists := p.cluster.Store().Get(r, api.KeyOf(o)); {
		case !apierrors.IsAlreadyExists(err):
			again = true
		case !exists || stored.GetDeletionTimestamp() != nil:
			return errLeaving
		case again, r == api.PersistentVolumeClaims: // The answer was lost, or the controller of StatefulSets has been faster.
			return nil
		}
		return err
	})
	if pod, isPod := o.(*corev1.Pod); isPod && err == nil {
		p.wanted[history.RefOf(pod)] = pod
	}
	return err
}

// update sets the fields of a change in the object that has a key in this run.
func (p *Player) update(t *sim.Task, c *history.Change, key string) error {
	r := api.ResourceOf(c.Object)
	return p.retry(t, func() error {
		stored, exists := p.cluster.Store().Get(r, key)
		if !exists {
			return errAbsent
		}
		o := api.ShallowCopy(stored)
		history.CopyFields(o, c.Object.DeepCopyObject().(api.Object), c.Fields)
		switch o := o.(type) {
		case *batchv1.Job: // Its selector has the UID of this run.
			o.Spec.Template.Labels = stored.(*batchv1.Job).Spec.Template.Labels
		case *corev1.Node:
			if slices.Contains(c.Fields, "spec.taints") {
				own := slices.Clone(stored.(*corev1.Node).Spec.Taints)
				o.Spec.Taints = append(o.Spec.Taints,
					slices.DeleteFunc(own, func(t corev1.Taint) bool { return !history.IsOfKubernetes(t) })...)
			}
		}
		_, err := client.Update(t, p.client, r, o)
		return err
	})
}

// remove deletes an object. It may be gone already, for example with its namespace.
func (p *Player) remove(t *sim.Task, o api.Object) error {
	delete(p.wanted, history.RefOf(o))
	options := &metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground)}
	return p.retry(t, func() error {
		return unlessGone(client.Delete(t, p.client, api.ResourceOf(o), o.GetNamespace(), o.GetName(), options))
	})
}

func unlessGone(err error) error {
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}

// hasFinished reports whether a Job or a pod has ended in this run, or is gone for good.
func (p *Player) hasFinished(o api.Object) bool {
	if p.wanted[history.RefOf(o)] != nil {
		return false
	}
	switch stored, _ := p.cluster.Store().Get(api.ResourceOf(o), api.KeyOf(o)); stored := stored.(type) {
	case *batchv1.Job:
		return api.Jobs.IsReady(stored) || health.JobFailure(stored) != nil
	case *corev1.Pod:
		return api.IsPodTerminal(stored)
	}
	return true
}

// followWanted creates a pod again that has gone before its end, and before the history deletes it.
func (p *Player) followWanted(pod *corev1.Pod, gone bool) {
	ref := history.RefOf(pod)
	switch want := p.wanted[ref]; {
	case want == nil:
	case api.IsPodTerminal(pod) && pod.DeletionTimestamp == nil:
		delete(p.wanted, ref)
	case gone:
		p.cluster.Operator().Go("history", func(t *sim.Task) { p.createAgain(t, want) })
	}
}

func (p *Player) createAgain(t *sim.Task, pod *corev1.Pod) {
	ref := history.RefOf(pod)
	err := p.retry(t, func() error {
		if p.wanted[ref] != pod {
			return nil
		}
		_, err := client.Create(t, p.client, api.Pods, pod.DeepCopy())
		if apierrors.IsAlreadyExists(err) {
			return nil
		}
		if err == nil && p.wanted[ref] == nil { // The history has deleted it in the meantime.
			return p.remove(t, pod)
		}
		return err
	})
	if err == nil {
		return
	}
	p.omit("replacements of pods that " + reasonOf(err))
	delete(p.wanted, ref)
	if l := p.lanes[laneKey{Ref: ref}]; l != nil {
		l.wake.Set()
	}
}

// evict evicts any pod of a workload that is on a node.
func (p *Player) evict(t *sim.Task, workload history.Ref) error {
	pods := slices.DeleteFunc(p.activePods(workload.Namespace), func(pod *corev1.Pod) bool {
		return pod.Spec.NodeName == "" || p.timing.owners.OwnerOf(pod) != workload
	})
	if len(pods) == 0 {
		return obstacle("had none on a node in this run")
	}
	pod := pods[p.draws.Int63n(purposeVictim, int64(len(pods)))]
	return p.retry(t, func() error { return p.evictPod(t, pod) })
}

func (p *Player) evictPod(t *sim.Task, pod *corev1.Pod) error {
	if stored, exists := p.cluster.Store().Get(api.Pods, api.KeyOf(pod)); !exists || stored.GetUID() != pod.UID {
		return nil
	}
	return unlessGone(client.Evict(t, p.client, pod.Namespace, pod.Name, nil))
}

// activePods returns a new list. The namespace "" stands for all.
func (p *Player) activePods(namespace string) []*corev1.Pod {
	pods := api.Items[*corev1.Pod](p.cluster.Store().List(api.Pods, namespace, nil))
	return slices.DeleteFunc(pods, func(pod *corev1.Pod) bool { return !api.IsPodActive(pod) })
}
