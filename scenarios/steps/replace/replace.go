// Package replace evicts pods one by one, so that their controllers create them again and the scheduler places each anew.
//
// It uses the Eviction API of Kubernetes v1.36, and therefore respects disruption budgets. After an eviction it waits until the pod is gone
// and its replacement has a node. Before an eviction it waits until the earlier replacements of the same controller are ready. Pods whose
// eviction is refused are tried again at the end, for as long as any of them can be evicted.
package replace

import (
	"fmt"
	"math/rand/v2"
	"path"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/sim"
)

// CodeNotReplaced is the code of the notes whose objects are the pods that were not evicted. There is one note for each reason.
const CodeNotReplaced reports.Code = "pods-not-replaced"

const (
	poll = 500 * time.Millisecond
	// bindLimit is longer than the scheduler's longest back-off, 10 s by default.
	bindLimit = 15 * time.Second
	// readyLimit is the default progressDeadlineSeconds of a Deployment. It also limits the wait for an evicted pod to end.
	readyLimit = 10 * time.Minute
	// retryPause is how long kubectl drain waits before it repeats an eviction.
	retryPause = 5 * time.Second
)

// reason says why a pod was not evicted.
type reason string

const (
	noController reason = "no ReplicaSet or StatefulSet would create a replacement"
	notReady     reason = "only ready pods are evicted"
	stuck        reason = "the replacement of another pod of the same controller did not become ready"
	refused      reason = "a disruption budget does not allow it"
	failed       reason = "the request failed"
)

// replacer is the state of one call of Pods.
type replacer struct {
	task    *sim.Task
	cluster *cluster.Cluster
	// created has the keys of the pods that each controller has created in the meantime. It is nil afterwards.
	created map[types.UID][]string
	// stuck has the controllers of which a replacement did not become ready in time.
	stuck   map[types.UID]bool
	left    map[reason][]*corev1.Pod
	evicted int
}

// Pods replaces the pods of the namespaces that match a glob pattern, in an order that depends only on the seed and on their names. It returns
// the number of evictions, and notes about the pods that stay. The pods of DaemonSets and mirror pods are in neither.
func Pods(t *sim.Task, c *cluster.Cluster, namespaces string) (evicted int, notes []reports.Note) {
	r := &replacer{task: t, cluster: c, created: map[types.UID][]string{}, stuck: map[types.UID]bool{}, left: map[reason][]*corev1.Pod{}}
	c.Store().OnCommit(r.commit)
	queue := r.choose(namespaces)
	rand.New(rand.NewPCG(c.Simulation().Seed(), 0)).Shuffle(len(queue), func(i, j int) { queue[i], queue[j] = queue[j], queue[i] })
	for first := true; len(queue) > 0; first = false {
		before := r.evicted
		for _, pod := range queue {
			r.replace(pod)
		}
		queue = slices.Concat(r.left[refused], r.left[failed])
		if len(queue) == 0 || !first && r.evicted == before {
			break
		}
		r.left[refused], r.left[failed] = nil, nil
		for _, owner := range api.SortedKeys(r.created) { // A budget may cover the pods of several controllers.
			r.awaitReady(owner)
		}
		t.Sleep(retryPause)
	}
	r.created = nil
	return r.evicted, r.notes()
}

func (r *replacer) commit(c cluster.Commit) {
	for i := 0; i < len(c.Changes) && r.created != nil; i++ {
		change := &c.Changes[i]
		if pod, ok := change.New.(*corev1.Pod); ok && change.Old == nil {
			if owner := api.ControllerOf(&pod.ObjectMeta); owner != nil {
				r.created[owner.UID] = append(r.created[owner.UID], change.Key)
			}
		}
	}
}

// choose returns the pods to evict, sorted by name.
func (r *replacer) choose(namespaces string) (pods []*corev1.Pod) {
	for _, o := range r.cluster.Store().List(api.Pods, "", nil) {
		pod := o.(*corev1.Pod)
		owner := api.ControllerOf(&pod.ObjectMeta)
		switch matches, _ := path.Match(namespaces, pod.Namespace); { // The pattern was validated.
		case !matches, !api.IsPodActive(pod), pod.Annotations[corev1.MirrorPodAnnotationKey] != "", owner != nil && owner.Kind == api.DaemonSets.Kind:
		case !r.recreates(pod.Namespace, owner):
			r.left[noController] = append(r.left[noController], pod)
		case !api.IsPodReady(pod):
			r.left[notReady] = append(r.left[notReady], pod)
		default:
			pods = append(pods, pod)
		}
	}
	return pods
}

// recreates reports whether an owner replaces its pods. Jobs are left out, because an eviction counts towards their backoffLimit.
func (r *replacer) recreates(namespace string, owner *metav1.OwnerReference) bool {
	return owner != nil && slices.ContainsFunc([]*api.Resource{api.ReplicaSets, api.StatefulSets}, func(kind *api.Resource) bool {
		o, found := r.cluster.Store().Get(kind, api.Key(namespace, owner.Name))
		return found && o.GetUID() == owner.UID
	})
}

// replace evicts a pod and waits for its replacement, or records why it cannot.
func (r *replacer) replace(pod *corev1.Pod) {
	owner := api.ControllerOf(&pod.ObjectMeta).UID
	if !r.awaitReady(owner) {
		r.left[stuck] = append(r.left[stuck], pod)
		return
	}
	if now := r.get(api.KeyOf(pod)); now == nil || now.UID != pod.UID || now.DeletionTimestamp != nil {
		return // Something else, such as an autoscaler, has removed it.
	}
	known := len(r.created[owner])
	err := client.Evict(r.task, r.cluster.Kubectl(), pod.Namespace, pod.Name, nil)
	switch {
	case apierrors.IsNotFound(err):
	case apierrors.IsTooManyRequests(err):
		r.left[refused] = append(r.left[refused], pod)
	case err != nil: // For example, the pod has two budgets.
		r.left[failed] = append(r.left[failed], pod)
	default:
		r.evicted++
		r.await(readyLimit, func() bool { now := r.get(api.KeyOf(pod)); return now == nil || now.UID != pod.UID })
		r.await(bindLimit, func() bool {
			return len(r.created[owner]) > known && r.all(r.created[owner][known:], func(p *corev1.Pod) bool { return p.Spec.NodeName != "" })
		})
	}
}

// awaitReady waits for the replacements of a controller, and reports whether they are ready.
func (r *replacer) awaitReady(owner types.UID) bool {
	ready := func(p *corev1.Pod) bool { return api.IsPodReady(p) || !api.IsPodActive(p) }
	r.stuck[owner] = r.stuck[owner] || !r.await(readyLimit, func() bool { return r.all(r.created[owner], ready) })
	return !r.stuck[owner]
}

func (r *replacer) await(limit time.Duration, done func() bool) bool {
	for waited := time.Duration(0); !done(); waited += poll {
		if waited >= limit {
			return false
		}
		r.task.Sleep(poll)
	}
	return true
}

// all reports whether a condition holds for those of the pods that still exist.
func (r *replacer) all(keys []string, holds func(*corev1.Pod) bool) bool {
	return !slices.ContainsFunc(keys, func(key string) bool { pod := r.get(key); return pod != nil && !holds(pod) })
}

func (r *replacer) get(key string) *corev1.Pod {
	o, _ := r.cluster.Store().Get(api.Pods, key)
	pod, _ := o.(*corev1.Pod)
	return pod
}

func (r *replacer) notes() (notes []reports.Note) {
	for _, why := range api.SortedKeys(r.left) {
		var keys []string
		for _, pod := range r.left[why] {
			keys = append(keys, api.KeyOf(pod))
		}
		if len(keys) == 0 {
			continue
		}
		slices.Sort(keys)
		n := reports.Note{Kind: reports.Skipped, Code: CodeNotReplaced, Subject: string(why),
			Message: fmt.Sprintf("%s not replaced, because %s: %s", units.Count(len(keys), "pod"), why, format.Abridge(keys))}
		for _, key := range keys {
			n.Objects = append(n.Objects, refs.To(api.Pods, key))
		}
		notes = append(notes, n)
	}
	return notes
}
