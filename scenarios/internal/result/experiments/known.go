package experiments

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/result/explain"
)

// Known has the causes that experiments have found for the seeds of one scenario.
type Known struct {
	causes map[symptom]reports.RootCause
	// investigated counts the seeds that have had experiments.
	investigated int
}

// mostSeeds limits the work for a scenario whose seeds all fail in other ways.
const mostSeeds = 5

// symptom is equal for findings of different seeds that the record cannot tell apart.
type symptom struct {
	finding reports.Key
	trail   reports.CauseKey
}

func symptomOf(f *reports.Finding) symptom {
	if f.Cause == nil {
		return symptom{finding: f.Key()}
	}
	return symptom{f.Key(), f.Cause.Key()}
}

// Decide gives a report the known causes of its findings. If one is new, it calls investigate instead, which must change the report.
func (k *Known) Decide(report *reports.Report, investigate func()) {
	isNew := func(f reports.Finding) bool {
		_, known := k.causes[symptomOf(&f)]
		return !known
	}
	if k.investigated == mostSeeds || !slices.ContainsFunc(Open(report), isNew) {
		k.share(report)
		return
	}
	if k.causes == nil {
		k.causes = map[symptom]reports.RootCause{}
	}
	before := report.Findings()
	investigate()
	k.investigated++
	for i, f := range report.Findings() {
		if f.Cause != nil {
			k.causes[symptomOf(&before[i])] = *f.Cause
		}
	}
}

func (k *Known) share(report *reports.Report) {
	decided := explain.Decided{}
	for _, f := range report.Findings() {
		if cause := k.causes[symptomOf(&f)]; cause.Evidence != nil && cause.Evidence.Experiments > 0 {
			decided.Set(&f, cause)
		}
	}
	if len(decided) > 0 {
		decided.Apply(report)
	}
}
