package manifests

import (
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/roles"
	"github.com/fauxkube/fauxkube/scenarios/kubectl"
)

// trialSuffix ends the name of a Job that tries a CronJob.
const trialSuffix = "-now"

// tryCronJobs runs each CronJob of the manifests once by hand. Their schedules may have them run long after everything else is ready, and
// the question is whether they can run.
func tryCronJobs(objects []kubectl.Manifest, within time.Duration, unready []string, run Runner) (steps []format.Step, expect []format.Expectation, notes []reports.Note) {
	for _, m := range objects {
		c, ok := m.Object().(*batchv1.CronJob)
		if !ok || api.Deref(c.Spec.Suspend, false) || tolerates(unready, c) {
			continue
		}
		key := api.KeyOf(c)
		job := c.Name[:min(len(c.Name), 52)] + trialSuffix
		step := format.Step{Name: "run " + key, Do: run.Kubectl(fmt.Sprintf("create job %s -n %s --from=cronjob/%s", job, c.Namespace, c.Name))}
		step.Role = roles.TryCronJob
		if w, ok := run.writers[refOf(c)]; ok {
			step.After.Step, step.Unit = w.last, w.unit
		}
		steps = append(steps, step)
		expect = append(expect, format.Expectation{
			Name: "CronJob " + key + " can run", After: format.After{Step: step.Name}, Within: format.Duration(within),
			Eventually: fmt.Sprintf("ready(get('Job', '%s'))", api.Key(c.Namespace, job)),
		})
		notes = append(notes, reports.Note{
			Kind: reports.Remark, Code: codeCronJobRun, Subject: key, Objects: refs(api.CronJobs, c.Namespace, c.Name),
			Message: fmt.Sprintf("CronJob %s is run once by hand, whatever its schedule", key),
		})
	}
	return steps, expect, notes
}
