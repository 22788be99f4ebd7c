package twin

import (
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/cronjob"
)

// selectOwnPods gives a Job without a selector the one that an API server generates.
func selectOwnPods(job *batchv1.Job) {
	if job.Spec.Selector != nil || api.Deref(job.Spec.ManualSelector, false) {
		return
	}
	t := &job.Spec.Template
	t.Labels = api.With(t.Labels, batchv1.ControllerUidLabel, string(job.UID))
	t.Labels["controller-uid"], t.Labels["job-name"], t.Labels[batchv1.JobNameLabel] = string(job.UID), job.Name, job.Name
	job.Spec.Selector = &metav1.LabelSelector{MatchLabels: map[string]string{batchv1.ControllerUidLabel: string(job.UID)}}
}

// ending returns the condition that says how a Job has ended, or nil.
func ending(job *batchv1.Job) *batchv1.JobCondition {
	for i := range job.Status.Conditions {
		if c := &job.Status.Conditions[i]; (c.Type == batchv1.JobComplete || c.Type == batchv1.JobFailed) && c.Status == corev1.ConditionTrue {
			return c
		}
	}
	return nil
}

// alignJobs prepares Jobs and CronJobs.
func (b *builder) alignJobs() {
	for _, c := range all[*batchv1.CronJob](b, api.CronJobs) {
		b.alignCronJob(c)
	}
	for _, job := range all[*batchv1.Job](b, api.Jobs) {
		if c := ending(job); c == nil {
			b.alignJob(job)
		} else if c.LastTransitionTime.IsZero() { // Its time to live counts from then.
			c.LastTransitionTime = api.Time(b.Time)
		}
	}
}

func (b *builder) alignJob(job *batchv1.Job) {
	pods, selector, counted := b.podsOf(job), selectorOf(job), int32(0)
	b.prepare(b.topOf(job), &job.Spec.Template, pods, nil)
	for _, pod := range pods {
		if !selector.Matches(labelsOf(pod)) && api.IsPodActive(pod) && !api.Deref(job.Spec.ManualSelector, false) {
			for _, key := range api.SortedKeys(job.Spec.Selector.MatchLabels) {
				if pod.Labels[key] == "" {
					pod.Labels = api.With(pod.Labels, key, job.Spec.Selector.MatchLabels[key])
				}
			}
		}
		switch tracked := api.HasFinalizer(&pod.ObjectMeta, batchv1.JobTrackingFinalizer); {
		case tracked || isManagedElsewhere(job):
		case api.IsPodActive(pod):
			pod.Finalizers = api.Append(pod.Finalizers, batchv1.JobTrackingFinalizer)
		case pod.Status.Phase == corev1.PodSucceeded:
			counted++
		}
	}
	if job.Status.StartTime == nil && !*job.Spec.Suspend && len(pods) > 0 { // The status was not dumped.
		job.Status.StartTime, job.Status.Succeeded = new(api.Time(b.Time)), max(job.Status.Succeeded, counted)
	}
}

func (b *builder) alignCronJob(c *batchv1.CronJob) {
	template := &c.Spec.JobTemplate.Spec.Template
	// The template may have changed since its last run.
	like := slices.DeleteFunc(b.podsOf(c), func(p *corev1.Pod) bool { return !api.Same(api.PodSpecOf(b.controllerOf(p)), &template.Spec) })
	b.prepare(c, template, like, nil)
	c.Status.Active = slices.DeleteFunc(c.Status.Active, func(ref corev1.ObjectReference) bool {
		return get[*batchv1.Job](b, api.Jobs, c.Namespace, ref.Name) == nil
	})
	for i := range c.Status.Active {
		ref := &c.Status.Active[i]
		ref.Namespace, ref.UID = c.Namespace, get[*batchv1.Job](b, api.Jobs, c.Namespace, ref.Name).UID
	}
	if strings.Contains(c.Spec.Schedule, "TZ=") && !strings.Contains(c.Spec.Schedule, " ") { // The parser panics.
		c.Spec.Suspend = new(true)
		return
	}
	// A run that seems to be missed may have started after the CronJob was read.
	last := api.Deref(c.Status.LastScheduleTime, c.CreationTimestamp)
	if schedule, err := cronjob.Parse(&c.Spec); err == nil && !*c.Spec.Suspend && !schedule.Next(last.Time).After(b.Time) {
		c.Status.LastScheduleTime = new(api.Time(b.Time))
	}
}

// isJobLabel reports whether a label names one Job.
func isJobLabel(key string) bool {
	return key == "controller-uid" || key == "job-name" || key == batchv1.ControllerUidLabel || key == batchv1.JobNameLabel
}
