package show

import (
	"fmt"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func describeJob(d *description, j *batchv1.Job) {
	d.head(&j.ObjectMeta)
	d.line(0, "Selector:\t%s", api.Selector(j.Spec.Selector))
	d.pairs("Labels", j.Labels)
	d.annotations("Annotations", j.Annotations)
	d.controlledBy(&j.ObjectMeta)
	optional(d, "Parallelism", "", j.Spec.Parallelism)
	optional(d, "Completions", "<unset>", j.Spec.Completions)
	optional(d, "Completion Mode", "", j.Spec.CompletionMode)
	optional(d, "Suspend", "", j.Spec.Suspend)
	optional(d, "Backoff Limit", "", j.Spec.BackoffLimit)
	optional(d, "TTL Seconds After Finished", "", j.Spec.TTLSecondsAfterFinished)
	started, completed := j.Status.StartTime, j.Status.CompletionTime
	if started != nil {
		d.line(0, "Start Time:\t%s", stamp(started.Time))
	}
	if completed != nil {
		d.line(0, "Completed At:\t%s", stamp(completed.Time))
		if started != nil {
			d.line(0, "Duration:\t%s", duration.HumanDuration(completed.Sub(started.Time)))
		}
	}
	if limit := j.Spec.ActiveDeadlineSeconds; limit != nil {
		d.line(0, "Active Deadline Seconds:\t%ds", *limit)
	}
	ready := ""
	if j.Status.Ready != nil {
		ready = fmt.Sprintf(" (%d Ready)", *j.Status.Ready)
	}
	d.line(0, "Pods Statuses:\t%d Active%s / %d Succeeded / %d Failed", j.Status.Active, ready, j.Status.Succeeded, j.Status.Failed)
	if api.Deref(j.Spec.CompletionMode, "") == batchv1.IndexedCompletion {
		d.line(0, "Completed Indexes:\t%s", orText(firstIndexes(j.Status.CompletedIndexes), "<none>"))
	}
	d.template(&j.Spec.Template)
}

// firstIndexes cuts a list of indexes at the first comma after 50 characters.
func firstIndexes(all string) string {
	const shown = 50
	if len(all) > shown {
		if comma := strings.IndexByte(all[shown:], ','); comma >= 0 {
			return all[:shown+comma+1] + "..."
		}
	}
	return all
}

func describeCronJob(d *description, c *batchv1.CronJob) {
	d.head(&c.ObjectMeta)
	d.pairs("Labels", c.Labels)
	d.annotations("Annotations", c.Annotations)
	d.line(0, "Schedule:\t%s", c.Spec.Schedule)
	d.line(0, "Concurrency Policy:\t%s", c.Spec.ConcurrencyPolicy)
	d.line(0, "Suspend:\t%s", yesNoUnset(c.Spec.Suspend))
	optional(d, "Time Zone", "<unset>", c.Spec.TimeZone)
	optional(d, "Successful Job History Limit", "<unset>", c.Spec.SuccessfulJobsHistoryLimit)
	optional(d, "Failed Job History Limit", "<unset>", c.Spec.FailedJobsHistoryLimit)
	if limit := c.Spec.StartingDeadlineSeconds; limit != nil {
		d.line(0, "Starting Deadline Seconds:\t%ds", *limit)
	} else {
		d.line(0, "Starting Deadline Seconds:\t<unset>")
	}
	d.jobTemplate(&c.Spec.JobTemplate.Spec)
	last := "<unset>"
	if c.Status.LastScheduleTime != nil {
		last = stamp(c.Status.LastScheduleTime.Time)
	}
	d.line(0, "Last Schedule Time:\t%s", last)
	var active []string
	for _, job := range c.Status.Active {
		active = append(active, job.Name)
	}
	d.line(0, "Active Jobs:\t%s", orText(strings.Join(active, ", "), "<none>"))
}

func (d *description) jobTemplate(j *batchv1.JobSpec) {
	selector := "<unset>"
	if j.Selector != nil {
		selector = api.Selector(j.Selector).String()
	}
	d.line(0, "Selector:\t%s", selector)
	optional(d, "Parallelism", "<unset>", j.Parallelism)
	optional(d, "Completions", "<unset>", j.Completions)
	if limit := j.ActiveDeadlineSeconds; limit != nil {
		d.line(0, "Active Deadline Seconds:\t%ds", *limit)
	}
	d.template(&j.Template)
}

// optional writes a field. One that is not set gets the text of unset, or no line if that is empty.
func optional[T any](d *description, title, unset string, value *T) {
	switch {
	case value != nil:
		d.line(0, "%s:\t%v", title, *value)
	case unset != "":
		d.line(0, "%s:\t%s", title, unset)
	}
}

func yesNoUnset(b *bool) string {
	if b == nil {
		return "<unset>"
	}
	return yesNo(*b)
}
