package fit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/sim"
)

// filler adds replicas until one does not fit. It creates them in growing batches. If one of a batch fails, it deletes that one and
// those after it, which may have taken its quota or its room, and tries it again alone. Only a replica that fails alone ends the count.
type filler struct {
	*pattern
	limit  int
	task   *sim.Task
	client *client.Client

	// found are the pods that the cluster had before the first replica was added.
	found []*corev1.Pod
	// placed are the replicas that fit, in order.
	placed []*corev1.Pod
	// sample is a replica as the API server has admitted it, if it has.
	sample *corev1.Pod
	stop   *Stop
	// alone is the key of the replica that is tried alone, and explanation describes the last attempt to schedule it.
	alone       string
	explanation *scheduler.Explanation
}

const (
	largestBatch = 512
	// lookEvery is the time between two looks at a batch.
	lookEvery = 50 * time.Millisecond
	// patience is how long a replica may wait for the scheduler, its volumes and its devices.
	patience = time.Minute
	// release is the time for quotas and kubelets to notice that pods are gone.
	release = 10 * time.Second
	// admission is the time for kubelets to admit or refuse the pods that were bound last.
	admission = 2 * time.Second
)

func (f *filler) wantsExplained(namespace, name string) bool {
	return f.alone != "" && f.alone == api.Key(namespace, name)
}

func (f *filler) setExplanation(e scheduler.Explanation) { f.explanation = &e }

// fill runs the cluster until f.stop is known.
func (f *filler) fill(ctx context.Context, run *scenarios.Execution, w *workload) (err error) {
	f.pattern, f.client = newPattern(w), run.Cluster().Kubectl()
	if err := f.check(run.Cluster().SchedulerNames()); err != nil {
		return err
	}
	f.found = allPods(f.store)
	done := false
	run.Cluster().Operator().Go("fit", func(t *sim.Task) {
		f.task = t
		err, done = f.addReplicas(), true
	})
	for !done {
		if err := run.RunUntil(ctx, scenarios.At(run.Now()+time.Second)); err != nil {
			return err
		}
	}
	return err
}

func (f *filler) addReplicas() error {
	shared := f.singleNodeClaim()
	// Replicas that the workload wants and lacks come first, and those that manifests have added count.
	missing := f.before - len(f.bound())
	for size := 1; f.stop == nil && f.task.Err() == nil; {
		if len(f.placed) >= f.limit+missing {
			f.stop = &Stop{Cause: StopLimit, Message: "the count has reached its limit"}
			break
		}
		size = min(size, f.limit+missing-len(f.placed))
		stop, err := f.addBatch(size)
		switch {
		case err != nil:
			return err
		case stop != nil && size == 1:
			f.stop = stop
		case stop != nil:
			size = 1
			f.task.Sleep(release)
		case shared != "":
			f.checkShared(shared)
		default:
			size = min(2*size, largestBatch)
		}
	}
	f.task.Sleep(admission)
	f.checkKubelets()
	return f.task.Err()
}

// addBatch creates replicas, and keeps those up to the first that fails. It returns why that one has failed, or nil if none has.
func (f *filler) addBatch(size int) (stop *Stop, err error) {
	var batch []*corev1.Pod
	f.alone, f.explanation = "", nil
	for len(batch) < size && stop == nil {
		pod, claims := f.replica(len(f.placed) + len(batch))
		if size == 1 {
			f.alone = api.KeyOf(pod)
		}
		switch pod, err = f.create(pod, claims); {
		case apierrors.IsForbidden(err):
			stop = &Stop{Cause: StopAdmission, Message: err.Error()}
		case err != nil:
			return nil, fmt.Errorf("a replica of %s cannot be created: %w", nameOf(f.Object), err)
		default:
			batch, f.sample = append(batch, pod), pod
		}
	}
	rest := f.awaitBinding(batch)
	if len(rest) == 0 {
		return stop, nil
	}
	if size == 1 {
		return f.whyUnbound(rest[0])
	}
	for _, pod := range rest {
		err := client.Delete(f.task, f.client, api.Pods, pod.Namespace, pod.Name, &metav1.DeleteOptions{GracePeriodSeconds: new(int64)})
		if err != nil && !apierrors.IsNotFound(err) {
			return nil, err
		}
	}
	return &Stop{Cause: StopScheduler}, nil
}

// create creates a pod, and those of its claims that are not left from earlier replicas.
func (f *filler) create(pod *corev1.Pod, claims []*corev1.PersistentVolumeClaim) (*corev1.Pod, error) {
	for _, claim := range claims {
		if _, exists := f.store.Get(api.PersistentVolumeClaims, api.KeyOf(claim)); exists {
			continue
		}
		if _, err := client.Create(f.task, f.client, api.PersistentVolumeClaims, claim.DeepCopy()); err != nil {
			return nil, err
		}
	}
	return client.Create(f.task, f.client, api.Pods, pod.DeepCopy())
}

// current returns a pod as the store has it now, or nil if it is gone.
func (f *filler) current(pod *corev1.Pod) *corev1.Pod {
	o, _ := f.store.Get(api.Pods, api.KeyOf(pod))
	now, _ := o.(*corev1.Pod)
	return now
}

// awaitBinding moves pods to f.placed as they are bound, in order. It returns the first one that is not bound, and all after it.
func (f *filler) awaitBinding(pods []*corev1.Pod) []*corev1.Pod {
	for waited := time.Duration(0); len(pods) > 0 && waited < patience && f.task.Err() == nil; {
		pod := f.current(pods[0])
		switch {
		case pod == nil, isUnschedulable(pod) && !hasClaims(pod):
			return pods
		case pod.Spec.NodeName != "":
			f.placed, pods, waited = append(f.placed, pod), pods[1:], 0
		default:
			f.task.Sleep(lookEvery)
			waited += lookEvery
		}
	}
	return pods
}

// hasClaims reports whether a pod needs volumes or devices. The scheduler may reject it at first, until controllers have prepared them.
func hasClaims(pod *corev1.Pod) bool {
	return len(pod.Spec.ResourceClaims) > 0 ||
		slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil || v.Ephemeral != nil })
}

func isUnschedulable(pod *corev1.Pod) bool {
	c := api.PodCondition(pod, corev1.PodScheduled)
	return pod.Spec.NodeName == "" && c != nil && c.Reason == corev1.PodReasonUnschedulable
}

// unboundClaims returns the names of a pod's claims that have no volume.
func (f *filler) unboundClaims(pod *corev1.Pod) (names []string) {
	for i := range pod.Spec.Volumes {
		name, _ := api.ClaimOf(pod, &pod.Spec.Volumes[i])
		if name == "" {
			continue
		}
		if o, ok := f.store.Get(api.PersistentVolumeClaims, api.Key(pod.Namespace, name)); !ok || o.(*corev1.PersistentVolumeClaim).Spec.VolumeName == "" {
			names = append(names, name)
		}
	}
	return names
}

// whyUnbound explains the failure of the replica that was tried alone.
func (f *filler) whyUnbound(pod *corev1.Pod) (*Stop, error) {
	if now := f.current(pod); f.explanation == nil && now != nil && isUnschedulable(now) { // A real scheduler explains only so much.
		f.explanation = &scheduler.Explanation{Message: api.PodCondition(now, corev1.PodScheduled).Message}
	}
	e, claims := f.explanation, f.unboundClaims(pod)
	switch {
	case e == nil:
		return nil, errors.New("the scheduler does not try the replicas of " + nameOf(f.Object))
	case len(claims) > 0 && (e.Node != "" || len(e.Nodes) == 0):
		f.explanation = nil
		return &Stop{Cause: StopVolume, Message: fmt.Sprintf("the claim %s gets no volume%s", claims[0], f.whyNoVolume(claims[0]))}, nil
	case e.Node != "":
		return nil, fmt.Errorf("the scheduler has chosen %s for a replica of %s, but has not bound it within %v", e.Node, nameOf(f.Object), patience)
	}
	return &Stop{Cause: StopScheduler, Message: e.Message}, nil
}

// whyNoVolume returns the end of a sentence about a claim that gets no volume.
func (f *filler) whyNoVolume(name string) string {
	o, ok := f.store.Get(api.PersistentVolumeClaims, api.Key(f.GetNamespace(), name))
	if !ok {
		return ": it does not exist"
	}
	class := api.Deref(o.(*corev1.PersistentVolumeClaim).Spec.StorageClassName, "")
	if class == "" {
		return ": it has no StorageClass, and no free volume matches it"
	}
	if _, ok := f.store.Get(api.StorageClasses, class); !ok {
		return ": the cluster has no StorageClass " + class
	}
	return fmt.Sprintf(" from the StorageClass %s within %v", class, patience)
}

// checkShared stops the count if the last replica is on another node than the first user of a claim that only one node can attach.
func (f *filler) checkShared(claim string) {
	last := f.placed[len(f.placed)-1]
	for _, o := range f.store.List(api.Pods, last.Namespace, nil) {
		pod := o.(*corev1.Pod)
		if node := pod.Spec.NodeName; node != "" && node != last.Spec.NodeName && api.IsPodActive(pod) && api.UsesClaim(&pod.Spec, claim) {
			f.placed = f.placed[:len(f.placed)-1]
			f.stop = &Stop{Cause: StopVolume, Message: fmt.Sprintf("the scheduler puts it on %s, where it cannot start: all replicas share the claim %s, "+
				"which the twin has as ReadWriteOnce and in use on %s", last.Spec.NodeName, claim, node)}
			return
		}
	}
}

// checkKubelets ends the count before the first replica that has not kept its node.
func (f *filler) checkKubelets() {
	for i, placed := range f.placed {
		pod := f.current(placed)
		if pod != nil && api.IsPodActive(pod) {
			continue
		}
		message := fmt.Sprintf("it was bound to %s and then removed from there", placed.Spec.NodeName)
		if pod != nil && pod.Status.Message != "" {
			message += ": " + pod.Status.Message
		}
		f.placed, f.stop = f.placed[:i], &Stop{Cause: StopKubelet, Message: message}
		return
	}
}

// bound returns the workload's own pods that have a node, but not more than it wants.
func (f *filler) bound() []*corev1.Pod {
	pods := slices.DeleteFunc(f.pods(), func(pod *corev1.Pod) bool { return pod.Spec.NodeName == "" })
	return pods[:min(len(pods), wanted(f.Object))]
}
