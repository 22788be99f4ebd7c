package suspects

import (
	"slices"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/causes/variation"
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

// withPodGroups is for jobs that each hold a part of the room, and wait for the rest.
func withPodGroups(q *Inquiry) []*Suspect {
	i := slices.IndexFunc(q.Steps, func(s *Step) bool { return s.WithoutPodGroups })
	if i < 0 {
		return nil
	}
	return []*Suspect{{
		Variation: variation.Variation{PodGroups: true}, Role: Lack, Rank: Likely, Step: q.Steps[i], ID: "PodGroups",
		Fact: q.Steps[i].Title + " has the members of each job scheduled one by one", Without: "with PodGroups",
		Advice: "schedule the members of each job together, with a PodGroup",
	}}
}
