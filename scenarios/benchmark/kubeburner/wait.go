package kubeburner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/itchyny/gojq"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// awaitAll waits for objects in several namespaces, as many at a time as the job's rate.
func (j *job) awaitAll(t *sim.Task, namespaces []string, objects []*object) {
	j.d.each(t, len(namespaces), int(j.QPS), func(t *sim.Task, i int) {
		for _, o := range objects {
			j.await(t, namespaces[i], o)
		}
	})
}

// await waits until all objects of o's kind that this run has created in a namespace are ready (pkg/burner/waiters.go).
func (j *job) await(t *sim.Task, namespace string, o *object) {
	if !o.Wait || o.awaited || len(o.conditions) == 0 && readiness[o.waitKind] == nil {
		return
	}
	written := o.WaitOptions.Kind
	if j.Type != createJob {
		written = cmp.Or(written, o.Kind)
	}
	if len(o.conditions) == 0 && written != "" && written != o.waitKind.Kind { // kube-burner chooses its waiter by the exact name.
		j.d.remark(codeIgnored, fmt.Sprint(j.title, " wait ", o.index), "job %s did not wait until its %s were ready: kube-burner does so for the kind %s, but not for %s",
			j.title, o.waitKind.Name, o.waitKind.Kind, written)
		return
	}
	namespaces, resources := o.unawaited.names, o.resources
	if o.unawaited = (orderedSet{}); o.namespace == "" {
		namespaces = append(namespaces, namespace)
	}
	if o.WaitOptions.Kind != "" {
		resources = []*api.Resource{j.d.served(t, o.waitKind)}
		if len(o.conditions) == 0 {
			namespaces = []string{""}
		}
	}
	for _, r := range resources {
		for _, namespace := range namespaces {
			if !j.d.halted(t) {
				j.awaitIn(t, o, r, namespace)
			}
		}
	}
}

func (j *job) awaitIn(t *sim.Task, o *object, r *api.Resource, namespace string) {
	selector := labels.Merge(labels.Set{labelRunID: j.runID}, o.WaitOptions.LabelSelector).AsSelector()
	limiter, c, page := j.limiter, j.dynamic, int64(0)
	switch {
	case len(o.conditions) > 0, r == api.Jobs:
	case r == api.Pods:
		c, page = j.typed, 1000
	case r == api.PersistentVolumeClaims:
		c = j.typed
	default:
		limiter = j.waitLimiter
	}
	if !r.Namespaced {
		namespace = ""
	}
	var problem error
	ready := j.d.poll(t, time.Second, j.MaxWait, func() bool {
		limiter.Wait(t)
		items, err := list(t, c, r, namespace, selector, page)
		if err != nil {
			problem = cmp.Or(problem, err)
			return false
		}
		if len(items) == 0 && (o.WaitOptions.Kind != "" || len(o.WaitOptions.LabelSelector) > 0) {
			j.d.remark(codeNothingSelected, fmt.Sprint(j.title, " wait ", o.index), "job %s waited for nothing: its waitOptions select no %s of this run", j.title, r.Name)
		}
		for _, item := range items {
			if ok, err := o.isReady(r, item); err != nil {
				j.d.abort(err)
				return false
			} else if !ok {
				problem = fmt.Errorf("%s %s is not ready", r.Kind, api.KeyOf(item))
				return false
			}
		}
		o.awaited = o.awaited || o.RunOnce && len(items) > 0
		return true
	})
	if !ready {
		j.d.fail("the wait for %s has timed out: %w", r.Name, cmp.Or(problem, context.DeadlineExceeded))
	}
}

func (o *object) isReady(r *api.Resource, item api.Object) (bool, error) {
	if len(o.conditions) == 0 {
		return readiness[r] == nil || readiness[r](item), nil
	}
	tree, err := api.ToMap(item)
	if err != nil {
		return false, err
	}
	status, _ := tree["status"].(map[string]any)
	for _, c := range o.conditions {
		if ok, err := c.holds(status); !ok {
			return false, err
		}
	}
	return true, nil
}

// readiness has the kinds for which kube-burner waits, and when they are ready for it. It does not look at generations.
var readiness = map[*api.Resource]func(api.Object) bool{
	api.Pods: as(func(p *corev1.Pod) bool {
		return p.Status.Phase == corev1.PodRunning && !slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool {
			return c.Type == corev1.PodReady && c.Status == corev1.ConditionFalse
		})
	}),
	api.Deployments:  as(func(o *appsv1.Deployment) bool { return o.Status.ReadyReplicas == api.Deref(o.Spec.Replicas, 1) }),
	api.ReplicaSets:  as(func(o *appsv1.ReplicaSet) bool { return o.Status.ReadyReplicas == api.Deref(o.Spec.Replicas, 1) }),
	api.StatefulSets: as(func(o *appsv1.StatefulSet) bool { return o.Status.ReadyReplicas == api.Deref(o.Spec.Replicas, 1) }),
	api.DaemonSets:   as(func(o *appsv1.DaemonSet) bool { return o.Status.NumberReady == o.Status.DesiredNumberScheduled }),
	api.Jobs:         as(func(o *batchv1.Job) bool { return !completion(o).IsZero() }),

	api.ReplicationControllers: as(func(o *corev1.ReplicationController) bool {
		return o.Status.ReadyReplicas == api.Deref(o.Spec.Replicas, 1)
	}),
	api.PersistentVolumeClaims: as(func(o *corev1.PersistentVolumeClaim) bool { return o.Status.Phase == corev1.ClaimBound }),
}

func as[T api.Object](f func(T) bool) func(api.Object) bool {
	return func(o api.Object) bool { return f(o.(T)) }
}

// completion returns when a Job became complete, or the zero time.
func completion(job *batchv1.Job) time.Time {
	for _, c := range job.Status.Conditions {
		if c.Type == batchv1.JobComplete && c.Status == corev1.ConditionTrue {
			return c.LastTransitionTime.Time
		}
	}
	return time.Time{}
}

// condition is an entry of customStatusPaths: a query of jq on the status, which must give a string.
type condition struct {
	code        *gojq.Code
	query, want string
}

var usesClock = regexp.MustCompile(`(^|[^.\w$"])(now|localtime|strflocaltime)\b`)

func newCondition(query, want string) (condition, error) {
	if usesClock.MatchString(query) {
		return condition{}, errors.New("now, localtime and strflocaltime are refused, because they use this machine's clock")
	}
	parsed, err := gojq.Parse(query)
	if err != nil {
		return condition{}, err
	}
	code, err := gojq.Compile(parsed)
	return condition{code, query, want}, err
}

func (c condition) holds(status map[string]any) (bool, error) {
	const maxInstructions = 1_000_000
	if len(status) == 0 {
		return false, nil
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	results := c.code.RunWithContext(&budget{ctx, cancel, maxInstructions}, status)
	for {
		v, more := results.Next()
		if ctx.Err() != nil {
			return false, fmt.Errorf("the query %s takes too long", c.query)
		}
		if _, failed := v.(error); failed || !more {
			return false, nil
		}
		if s, ok := v.(string); ok && s == c.want {
			return true, nil
		}
	}
}

// budget is a context that ends after a number of looks at it. gojq looks before each instruction.
type budget struct {
	context.Context
	cancel func()
	left   int
}

// Done implements context.Context.
//
//sim:allow channel context.Context asks for one
func (b *budget) Done() <-chan struct{} {
	if b.left--; b.left == 0 {
		b.cancel()
	}
	return b.Context.Done()
}
