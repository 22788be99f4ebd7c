package manifests

import (
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// TrialSuffix is appended to the name of a CronJob to name the Job that runs it once.
const TrialSuffix = "-now"

// tryCronJobs runs each CronJob of the manifests once by hand. Their schedules may have them run long after everything else is ready, and
// the question is whether they can run.
func tryCronJobs(objects []kubectl.Manifest, within time.Duration, o Options, run Runner) (
	steps []format.Step, expect []format.Expectation, notes []reports.Note,
) {
	last := lastVersions(objects)
	for _, m := range objects {
		c, ok := m.Object().(*batchv1.CronJob)
		if !ok || last[RefOf(c)] != m.Object() {
			continue
		}
		if IsSuspended(c) && !slices.Contains(o.Variant.Suspended, RefOf(c)) || tolerates(o.AcceptUnready, c) {
			continue
		}
		key := api.KeyOf(c)
		job := TrialOf(RefOf(c)).Name
		step := format.Step{Name: "run " + key, Do: run.Kubectl(fmt.Sprintf("create job %s -n %s --from=cronjob/%s", job, c.Namespace, c.Name))}
		step.Role = format.RoleTryCronJob
		if w, ok := run.writers[RefOf(c)]; ok {
			step.After.Step, step.Unit = w.last, w.unit
		}
		steps = append(steps, step)
		expect = append(expect, format.Expectation{
			Name: "CronJob " + key + " can run", After: format.After{Step: step.Name}, Within: format.Duration(within),
			Eventually: fmt.Sprintf("ready(get('Job', '%s'))", api.Key(c.Namespace, job)),
		})
		notes = append(notes, reports.Note{
			Kind: reports.Remark, Code: codeCronJobRun, Subject: key, Objects: Refs(api.CronJobs, c.Namespace, c.Name),
			Message: fmt.Sprintf("CronJob %s is run once by hand, whatever its schedule", key),
		})
	}
	return steps, expect, notes
}

// lastVersions returns the last object of each name. Several units may apply the same object.
func lastVersions(objects []kubectl.Manifest) map[reports.Ref]api.Object {
	last := map[reports.Ref]api.Object{}
	for _, o := range ObjectsIn(objects) {
		last[RefOf(o)] = o
	}
	return last
}

// TrialOf returns the Job that the scenario creates to run a CronJob once.
func TrialOf(cronJob reports.Ref) reports.Ref {
	const longest = 52
	return Refs(api.Jobs, cronJob.Namespace, cronJob.Name[:min(len(cronJob.Name), longest)]+TrialSuffix)[0]
}

// IsSuspended reports whether an object is a suspended CronJob.
func IsSuspended(o api.Object) bool {
	c, isCronJob := o.(*batchv1.CronJob)
	return isCronJob && api.Deref(c.Spec.Suspend, false)
}
