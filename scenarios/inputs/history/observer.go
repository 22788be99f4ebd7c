package history

import (
	"cmp"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Observer computes the Outcome from the versions of objects. It is given those at the start with the moment Before.
type Observer struct {
	Outcome
	// pods has nil for those that had ended before the dump.
	pods map[types.UID]*Pod
	// cronJobs has the CronJob of each Job that has one.
	cronJobs  map[Ref]Ref
	workloads map[Ref]*workload
}

// workload is one with roll-outs. open are those that have not converged.
type workload struct {
	template *corev1.PodTemplateSpec
	// generation is that of the version which had the template.
	generation int64
	open       []*Rollout
}

// NewObserver returns one that has seen nothing.
func NewObserver() *Observer {
	return &Observer{pods: map[types.UID]*Pod{}, cronJobs: map[Ref]Ref{}, workloads: map[Ref]*workload{}}
}

// RefOf returns the name of an object.
func RefOf(o api.Object) Ref {
	return Ref{Kind: api.ResourceOf(o).Kind, Namespace: o.GetNamespace(), Name: o.GetName()}
}

// See takes a version of an object, which it does not change. It must see a Job before its pods.
func (w *Observer) See(at Moment, o api.Object) {
	switch o := o.(type) {
	case *corev1.Pod:
		w.seePod(at, o)
	case *batchv1.Job:
		if owner, isOwned := controllerOf(o); isOwned && !isStartedByHand(o) {
			w.cronJobs[RefOf(o)] = owner
		}
	case *appsv1.Deployment, *appsv1.StatefulSet, *appsv1.DaemonSet:
		w.seeWorkload(at, o)
	}
}

// SeeRemoval takes the last version of an object that is gone.
func (w *Observer) SeeRemoval(at Moment, o api.Object) {
	if pod, isPod := o.(*corev1.Pod); isPod {
		if p := w.seePod(at, pod); p != nil {
			p.reach(Deleted, at, true)
			p.reach(Gone, at, true)
		}
		delete(w.pods, pod.UID)
		return
	}
	ref := RefOf(o)
	if known := w.workloads[ref]; known != nil {
		known.converge(at)
	}
	delete(w.workloads, ref)
	delete(w.cronJobs, ref)
}

// PodOf returns what is known of a pod that exists. It is nil if the pod had ended before the dump.
func (w *Observer) PodOf(uid types.UID) *Pod { return w.pods[uid] }

func (w *Observer) seePod(at Moment, pod *corev1.Pod) *Pod {
	p, known := w.pods[pod.UID]
	if !known {
		if len(pod.Spec.Containers) > 0 && (at != Before || !api.IsPodTerminal(pod)) {
			p = &Pod{Name: pod.Name, Owner: w.OwnerOf(pod), Image: pod.Spec.Containers[0].Image}
			p.At = [Stages]Moment{Never, Never, Never, Never, Never, Never, Never}
			w.Pods = append(w.Pods, p)
		}
		w.pods[pod.UID] = p
	}
	if p == nil {
		return nil
	}
	p.Node = cmp.Or(p.Node, pod.Spec.NodeName)
	if pod.Status.Phase == corev1.PodFailed && p.At[Ended] == Never {
		p.ExitCode = exitCodeOf(pod)
	}
	if c := api.PodCondition(pod, corev1.DisruptionTarget); c != nil && c.Status == corev1.ConditionTrue {
		p.Disruption = cmp.Or(p.Disruption, c.Reason)
	}
	p.reach(Created, at, true)
	p.reach(Bound, at, pod.Spec.NodeName != "")
	p.reach(Running, at, pod.Status.Phase == corev1.PodRunning)
	p.reach(Ready, at, api.IsPodReady(pod))
	p.reach(Deleted, at, pod.DeletionTimestamp != nil)
	p.reach(Ended, at, api.IsPodTerminal(pod))
	return p
}

func (p *Pod) reach(s Stage, at Moment, holds bool) {
	if holds && p.At[s] == Never {
		p.At[s] = at
	}
}

// exitCodeOf returns the first code other than 0 of a failed pod's containers, or else 1.
func exitCodeOf(pod *corev1.Pod) int32 {
	for _, s := range pod.Status.ContainerStatuses {
		if ended := s.State.Terminated; ended != nil && ended.ExitCode != 0 {
			return ended.ExitCode
		}
	}
	return 1
}

// controllerOf returns an object's controller, if that is a workload of Kubernetes.
func controllerOf(o api.Object) (Ref, bool) {
	if ref := api.ControllerOf(api.Meta(o)); ref != nil {
		if r := api.ForKind(ref.APIVersion, ref.Kind); r != nil && r.HasPodTemplate() {
			return Ref{Kind: r.Kind, Namespace: o.GetNamespace(), Name: ref.Name}, true
		}
	}
	return Ref{}, false
}

// OwnerOf returns the Owner that a pod has in the Outcome.
func (w *Observer) OwnerOf(pod *corev1.Pod) Ref {
	owner, isOwned := controllerOf(pod)
	if !isOwned {
		return RefOf(pod)
	}
	// A Deployment names its ReplicaSet by itself and by the hash in this label.
	name, ofDeployment := strings.CutSuffix(owner.Name, "-"+pod.Labels[appsv1.DefaultDeploymentUniqueLabelKey])
	if ofDeployment && owner.Kind == api.ReplicaSets.Kind {
		return Ref{Kind: api.Deployments.Kind, Namespace: owner.Namespace, Name: name}
	}
	return cmp.Or(w.cronJobs[owner], owner)
}

func (w *Observer) seeWorkload(at Moment, o api.Object) {
	ref, template := RefOf(o), api.PodTemplate(o)
	known := w.workloads[ref]
	if known == nil {
		known = &workload{}
		w.workloads[ref] = known
	} else if known.generation != o.GetGeneration() && !api.Same(known.template, template) {
		r := &Rollout{Workload: ref, At: at, Converged: Never}
		known.open, w.Rollouts = append(known.open, r), append(w.Rollouts, r)
	}
	known.template, known.generation = template, o.GetGeneration()
	if len(known.open) > 0 && api.ResourceOf(o).IsReady(o) {
		known.converge(at)
	}
}

func (w *workload) converge(at Moment) {
	for _, r := range w.open {
		r.Converged = at
	}
	w.open = nil
}
