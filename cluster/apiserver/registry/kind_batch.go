package registry

import (
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Defaults of the batch group (k8s.io/kubernetes pkg/apis/batch/v1/defaults.go).
const (
	defaultBackoffLimit   = 6
	indexedBackoffLimit   = 1<<31 - 1 // with backoffLimitPerIndex, the overall limit has no effect
	defaultSuccessfulJobs = 3
	defaultFailedJobs     = 1
	legacyControllerUID   = "controller-uid"
	legacyJobName         = "job-name"
)

func batchEntries() []*Entry {
	return []*Entry{{
		Resource:      api.Jobs,
		meta:          nameOnCreateOnly,
		deep:          true,
		orphans:       true,
		name:          subdomainName,
		defaults:      fill(defaultJob),
		prepareCreate: on(prepareJob),
		prepareUpdate: pair(func(ctx *Context, j, old *batchv1.Job) {
			jobFields.drop(ctx, &j.Spec, &old.Spec)
			dropDisabledTemplateFields(ctx, &j.Spec.Template, &old.Spec.Template)
			j.Status = old.Status
			if !api.Equal(&j.Spec, &old.Spec) {
				j.Generation++
			}
		}),
		prepareStatus: pair(func(_ *Context, j, old *batchv1.Job) {
			if len(j.Labels) == 0 { // The default applies to the request, and again to what is stored.
				j.Labels = j.Spec.Template.Labels
			}
			if j.Spec = old.Spec; len(j.Labels) == 0 {
				j.Labels = j.Spec.Template.Labels
			}
		}),
		validateNew:  onCreate(validateJob),
		update:       both(validateJob),
		warnCreate:   onCreate(jobWarnings),
		warnUpdate:   both(jobWarnings),
		updateStatus: both(validateJobStatus),
		selectable:   []string{"status.successful"},
		value:        func(o api.Object, _ string) string { return itoa(int(o.(*batchv1.Job).Status.Succeeded)) },
	}, {
		Resource: api.CronJobs,
		meta:     nameOnCreateOnly | anyFinalizersOnStatus,
		deep:     true,
		name:     subdomainName,
		defaults: fill(defaultCronJob),
		prepareCreate: on(func(ctx *Context, c *batchv1.CronJob) {
			c.Status, c.Generation = batchv1.CronJobStatus{}, 1
			jobFields.drop(ctx, &c.Spec.JobTemplate.Spec, nil)
			dropDisabledTemplateFields(ctx, &c.Spec.JobTemplate.Spec.Template, nil)
		}),
		prepareUpdate: pair(func(ctx *Context, c, old *batchv1.CronJob) {
			jobFields.drop(ctx, &c.Spec.JobTemplate.Spec, &old.Spec.JobTemplate.Spec)
			dropDisabledTemplateFields(ctx, &c.Spec.JobTemplate.Spec.Template, &old.Spec.JobTemplate.Spec.Template)
			c.Status = old.Status
			if !api.Equal(&c.Spec, &old.Spec) {
				c.Generation++
			}
		}),
		prepareStatus: pair(func(_ *Context, c, old *batchv1.CronJob) { c.Spec = old.Spec }),
		validateNew:   onCreate(validateCronJob),
		update:        both(validateCronJob),
		warnCreate:    onCreate(cronJobWarnings),
		warnUpdate:    both(cronJobWarnings),
	}}
}

func defaultJob(j *batchv1.Job) {
	defaultJobSpec(&j.Spec)
	if len(j.Labels) == 0 {
		j.Labels = j.Spec.Template.Labels
	}
	if j.Spec.PodReplacementPolicy == nil {
		policy := batchv1.TerminatingOrFailed
		if j.Spec.PodFailurePolicy != nil {
			policy = batchv1.Failed
		}
		j.Spec.PodReplacementPolicy = &policy
	}
	if j.Spec.ManualSelector == nil {
		j.Spec.ManualSelector = new(false)
	}
	defaultTemplate(&j.Spec.Template)
}

func defaultJobSpec(s *batchv1.JobSpec) {
	if s.Completions == nil && s.Parallelism == nil {
		s.Completions = new(int32(1))
	}
	unsetInt32(&s.Parallelism, 1)
	if s.BackoffLimit == nil {
		limit := int32(defaultBackoffLimit)
		if s.BackoffLimitPerIndex != nil {
			limit = indexedBackoffLimit
		}
		s.BackoffLimit = &limit
	}
	if s.CompletionMode == nil {
		s.CompletionMode = new(batchv1.NonIndexedCompletion)
	}
	if s.Suspend == nil {
		s.Suspend = new(false)
	}
	if s.PodFailurePolicy != nil {
		defaultFailurePolicy(s.PodFailurePolicy)
	}
}

func defaultFailurePolicy(p *batchv1.PodFailurePolicy) {
	for i := range p.Rules {
		for j := range p.Rules[i].OnPodConditions {
			if c := &p.Rules[i].OnPodConditions[j]; c.Status == "" {
				c.Status = corev1.ConditionTrue
			}
		}
	}
}

// prepareJob generates the selector and labels that identify the job's pods, unless manualSelector is set.
func prepareJob(ctx *Context, j *batchv1.Job) {
	jobFields.drop(ctx, &j.Spec, nil)
	dropDisabledTemplateFields(ctx, &j.Spec.Template, nil)
	j.Status, j.Generation = batchv1.JobStatus{}, 1
	if api.Deref(j.Spec.ManualSelector, false) {
		return
	}
	uid := string(j.UID)
	labels := j.Spec.Template.Labels
	for _, l := range generatedJobLabels(j) {
		if _, has := labels[l[0]]; !has {
			labels = api.With(labels, l[0], l[1])
		}
	}
	// A job without labels gets those of its template, including generated ones.
	if len(j.Labels) == 0 || isSameMap(j.Labels, j.Spec.Template.Labels) {
		j.Labels = labels
	}
	j.Spec.Template.Labels = labels
	if j.Spec.Selector == nil {
		j.Spec.Selector = &metav1.LabelSelector{}
	}
	if _, has := j.Spec.Selector.MatchLabels[batchv1.ControllerUidLabel]; !has {
		j.Spec.Selector.MatchLabels = api.With(j.Spec.Selector.MatchLabels, batchv1.ControllerUidLabel, uid)
	}
}

func defaultCronJob(c *batchv1.CronJob) {
	if c.Spec.ConcurrencyPolicy == "" {
		c.Spec.ConcurrencyPolicy = batchv1.AllowConcurrent
	}
	if c.Spec.Suspend == nil {
		c.Spec.Suspend = new(false)
	}
	unsetInt32(&c.Spec.SuccessfulJobsHistoryLimit, defaultSuccessfulJobs)
	unsetInt32(&c.Spec.FailedJobsHistoryLimit, defaultFailedJobs)
	defaultTemplate(&c.Spec.JobTemplate.Spec.Template)
	if p := c.Spec.JobTemplate.Spec.PodFailurePolicy; p != nil {
		defaultFailurePolicy(p)
	}
}
