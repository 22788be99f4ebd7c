package compare

import (
	"cmp"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/scheduler/jobinfo"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/observe/pods"
)

// undoneMetric guards the other metrics of whole clusters, because work that is not done costs nothing.
var undoneMetric = func() comparison.Metric {
	m := comparison.MetricOf("work_undone")
	m.Includes = neverPlacedMetric.Name
	return m
}()

// losses counts the work that was not done for other reasons than the lack of a node.
type losses struct {
	// pods were rejected, or ended early and have no controller.
	pods int
	// owed counts by owner the Jobs that have not completed, and the pods that an operator has not replaced.
	owed map[types.UID]int
	// completed has the pods that have succeeded.
	completed map[types.NamespacedName]bool
}

func (l *losses) observe(change *cluster.Change) {
	if l.owed == nil {
		l.owed, l.completed = map[types.UID]int{}, map[types.NamespacedName]bool{}
	}
	switch o := change.New.(type) {
	case *corev1.Pod:
		old, _ := change.Old.(*corev1.Pod)
		l.observePod(old, o)
		if o.Status.Phase == corev1.PodSucceeded && o.DeletionTimestamp == nil {
			l.completed[types.NamespacedName{Namespace: o.Namespace, Name: o.Name}] = true
		}
	case *batchv1.Job:
		id := cmp.Or(types.UID(o.Spec.Template.Annotations[jobinfo.AnnotationJob]), o.UID) // Each attempt of a replayed job is a new Job.
		delete(l.owed, id)
		owner := api.ControllerOf(&o.ObjectMeta)
		periodic := owner != nil && owner.Kind == api.CronJobs.Kind // Whether one is running at the end is chance.
		if o.Status.CompletionTime == nil && (!periodic || slices.ContainsFunc(o.Status.Conditions, isJobFailure)) {
			l.owed[id] = 1
		}
	}
}

func isJobFailure(c batchv1.JobCondition) bool {
	return c.Type == batchv1.JobFailed && c.Status == corev1.ConditionTrue
}

func (l *losses) observePod(old, pod *corev1.Pod) {
	owner := api.ControllerOf(&pod.ObjectMeta)
	switch {
	case judges.Rejected(old, pod): // Even if it is replaced, because its binding has shortened the waiting times.
		l.pods++
	case isReplica(pod), owner != nil && (owner.Kind == api.Jobs.Kind || owner.Kind == api.Nodes.Kind):
	case old == nil:
		if owner != nil && l.owed[owner.UID] > 0 {
			l.owed[owner.UID]--
		}
	case !endsEarly(pod) || endsEarly(old) || !api.IsPodActive(old) || pod.Spec.NodeName == "":
	case owner == nil:
		l.pods++
	default:
		l.owed[owner.UID]++
	}
}

// endsEarly reports whether a pod is evicted or preempted, or has failed without being deleted.
func endsEarly(pod *corev1.Pod) bool {
	target := api.PodCondition(pod, corev1.DisruptionTarget)
	return target != nil && target.Status == corev1.ConditionTrue || pod.Status.Phase == corev1.PodFailed && pod.DeletionTimestamp == nil
}

// minWait is how long a pod must have waited for a node for its deletion to count. Without it, a pod that a controller deletes right after
// its creation would count against a scheduler by chance.
const minWait = time.Second

// neverPlaced counts the pods that never got a node. A replayed job whose pods are deleted starts again, and counts as a Job if it
// never finishes.
func neverPlaced(q pods.Query) (n int) {
	for w := range q.Waits(pods.Scheduling) {
		if w.Unfinished && (w.Pod.Gone == pods.Never || w.Time >= minWait && !w.Pod.OfReplayedJob) {
			n++
		}
	}
	return n
}

// podTime adds up the times of the pods that a scheduler had to place.
func (p *placements) podTime(q pods.Query) *comparison.PodTime {
	var sum comparison.PodTime
	for w := range q.Waits(pods.Scheduling) {
		switch {
		case w.Pod.OfReplayedJob:
		case p.lost.completed[types.NamespacedName{Namespace: w.Pod.Namespace, Name: w.Pod.Name}]:
			sum.Postponed += w.Time.Seconds()
		default:
			sum.Pending += w.Time.Seconds()
		}
		if !w.Unfinished {
			sum.Placed += max(0, min(w.Pod.Ended, w.Pod.Gone, q.Now).Sub(w.To).Seconds())
		}
	}
	return &sum
}

// undone returns the values of neverPlacedMetric and undoneMetric.
func (p *placements) undone(q pods.Query) []catalogue.Measure {
	unplaced, lost := neverPlaced(q), p.lost.pods
	for _, n := range p.lost.owed { //sim:unordered a sum of whole numbers
		lost += n
	}
	return []catalogue.Measure{
		{Metric: neverPlacedMetric.Name, Value: float64(unplaced)}, {Metric: undoneMetric.Name, Value: float64(unplaced + lost)},
	}
}
