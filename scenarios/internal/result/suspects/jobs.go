package suspects

import (
	batchv1 "k8s.io/api/batch/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// forOverlaps changes the defaults that let the work of a Job or a CronJob run twice at a time, if a check has counted too many.
func (w workload) forOverlaps() (all []*Suspect) {
	r := w.inquiry.Report.ReadingOf(&w.inquiry.Finding)
	if r == nil || r.Number == nil || r.Limit == nil || *r.Number < *r.Limit || len(w.inquiry.Reads) == 0 {
		return nil
	}
	spec := w.root().At("spec")
	if c, ok := w.stored().(*batchv1.CronJob); ok {
		const field = "concurrencyPolicy"
		if c.Spec.ConcurrencyPolicy == batchv1.AllowConcurrent {
			all = w.lacking(field, "starts a Job while the last one still runs", setting(w.first(), spec.At(field), "Forbid"))
		}
		spec = spec.At("jobTemplate", "spec")
	} else if w.Resource() != api.Jobs {
		return nil
	}
	const field = "podReplacementPolicy"
	if spec.At(field).Value == nil && spec.At("podFailurePolicy").Value == nil {
		all = append(all, w.lacking(field, "replaces a pod that is still terminating", setting(w.first(), spec.At(field), "Failed"))...)
	}
	return all
}
