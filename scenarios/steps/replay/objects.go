package replay

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/scheduler/jobinfo"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/sim"
)

// submit creates the objects of an attempt.
func (p *Player) submit(t *sim.Task, e *entry, number int32) {
	a := &attempt{entry: e, name: jobs.ID(int(e.index)), number: number}
	if number > 1 {
		a.name += fmt.Sprintf("-%d", number)
	}
	p.attempts[a.key()], p.ledger.expected[a.key()] = a, e
	for _, o := range p.objects(a) {
		err := p.retry(t, func(again bool) error {
			_, err := client.Create(t, p.cluster.Kubectl(), api.ResourceOf(o), o)
			if apierrors.IsAlreadyExists(err) && (again || api.ResourceOf(o) == api.PriorityClasses) {
				return nil
			}
			return err
		})
		if err != nil {
			p.fail(a, err)
			return
		}
	}
	p.priorities[e.Job.Priority] = true
}

func (p *Player) objects(a *attempt) (all []api.Object) {
	row, meta := &p.config.Jobs[a.index-p.entries[0].index], metav1.ObjectMeta{Namespace: metav1.NamespaceDefault, Name: a.name}
	job := &batchv1.Job{ObjectMeta: meta, Spec: batchv1.JobSpec{
		Parallelism: new(a.Job.Members), Completions: new(a.Job.Members), BackoffLimit: new(int32(math.MaxInt32)),
		Template: jobs.PodTemplate(int(a.index), row),
	}}
	p.needs.Adapt(&job.Spec.Template, row)
	a.progress.Continue(&job.Spec.Template, row)
	if b := p.batches[a.Job.Submit]; b.jobs > 1 && a.number == 1 && !p.config.Kueue { // Kueue decides itself which pods exist.
		job.Spec.Template.Annotations[jobinfo.AnnotationBatch] = fmt.Sprintf("%s/%d", jobs.ID(b.last), b.pods)
	}
	pod := &job.Spec.Template.Spec
	pod.Containers[0].Image, pod.Containers[0].ImagePullPolicy = Image, "IfNotPresent"
	// Without a grace period a deleted pod vanishes before its container has stopped, and the kubelet rejects the next one.
	pod.TerminationGracePeriodSeconds = nil
	if row.Priority != 0 {
		if pod.PriorityClassName = fmt.Sprintf("job-priority-%d", row.Priority); !p.priorities[row.Priority] {
			all = append(all, &schedulingv1.PriorityClass{ObjectMeta: metav1.ObjectMeta{Name: pod.PriorityClassName}, Value: row.Priority})
		}
	}
	pod.SchedulerName = p.config.Scheduler.Name
	switch kind := p.groupKind(a); kind {
	case api.PodGroups:
		group := jobs.PodGroup(int(a.index), row)
		group.ObjectMeta, pod.SchedulingGroup.PodGroupName = meta, new(a.name)
		all = append(all, group)
	case nil:
		pod.SchedulingGroup = nil
	default:
		together := int32(1)
		if p.config.PodGroups {
			together = a.Job.Members
		}
		pod.SchedulingGroup = nil
		all = append(all, p.config.Scheduler.group(kind, meta, together, &job.Spec.Template))
	}
	if p.config.Kueue {
		job.Labels, job.Spec.Suspend = map[string]string{queueLabel: localQueue(row.Queue)}, new(true)
	}
	return append(all, job)
}

// groupKind returns the kind of an attempt's PodGroup, or nil if it has none. Volcano schedules no pod without one.
func (p *Player) groupKind(a *attempt) *api.Resource {
	switch s, isGang := p.config.Scheduler, p.config.PodGroups && a.Job.Members > 1; {
	case s.Groups == volcanoGroups || isGang && s.Groups != "":
		return api.TableOf(p.cluster.Simulation()).ForName(s.Groups)
	case isGang && s.Name == "":
		return api.PodGroups
	}
	return nil
}

var notInNames = regexp.MustCompile(`[^a-z0-9]+`)

// localQueue returns the name of the LocalQueue for a trace's queue.
func localQueue(queue string) string {
	return cmp.Or(strings.Trim(notInNames.ReplaceAllString(strings.ToLower(queue), "-"), "-"), "default")
}

// remove deletes the objects of an attempt. The garbage collector deletes its pods.
func (p *Player) remove(t *sim.Task, a *attempt) {
	var kinds []*api.Resource
	if p.ledger.expected[a.key()] == nil { // Otherwise it was not created, and a Job of that name is somebody else's.
		kinds = append(kinds, api.Jobs)
	}
	if kind := p.groupKind(a); kind != nil {
		kinds = append(kinds, kind)
	}
	options := &metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationBackground)}
	for _, kind := range kinds {
		err := p.retry(t, func(bool) error {
			return client.Delete(t, p.cluster.Kubectl(), kind, metav1.NamespaceDefault, a.name, options)
		})
		if err != nil && !apierrors.IsNotFound(err) {
			p.firstFailure = cmp.Or(p.firstFailure, fmt.Errorf("deleting %s %s: %w", kind.Kind, a.name, err))
		}
	}
}

// retry repeats a request while the control plane or a webhook does not answer.
func (p *Player) retry(t *sim.Task, request func(again bool) error) error {
	const pause = 5 * time.Second
	for began, again := p.now(), false; ; again = true {
		err := request(again)
		refused := apierrors.IsInvalid(err) || apierrors.IsForbidden(err) || apierrors.IsBadRequest(err) || apierrors.IsNotFound(err) || apierrors.IsAlreadyExists(err)
		if waited := p.now() - began; err == nil || refused || waited > jobs.LongestPause ||
			!p.config.MayChange() && (waited > stallAfter || p.firstFailure != nil) {
			return err
		}
		t.Sleep(pause)
	}
}
