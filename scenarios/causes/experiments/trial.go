package experiments

import "github.com/fauxkube/fauxkube/reports"

// trial runs the experiments for one finding.
type trial struct {
	check
	lab *lab
	// seen has the experiments that were looked at.
	seen     map[experimentKey]bool
	controls controls
}

// run returns the effects of experiments.
func (t *trial) run(all ...experiment) (effects []effect) {
	t.lab.run(all...)
	for _, e := range all {
		result := t.lab.results[e.key()]
		if result != nil {
			t.seen[e.key()] = true
		}
		effects = append(effects, t.effectIn(result))
	}
	return effects
}

// try returns the effect of taking away each of some groups.
func (t *trial) try(all ...group) []effect {
	var experiments []experiment
	for _, g := range all {
		experiments = append(experiments, experiment{group: g})
	}
	if len(t.controls.failing) == 0 { // Nothing could be confirmed without a run for a control.
		t.lab.reserved = 1
		defer func() { t.lab.reserved = 0 }()
	}
	return t.run(experiments...)
}

// resultOf returns the run without a group, or nil if it was not made.
func (t *trial) resultOf(g group) *reports.Report { return t.lab.results[experiment{group: g}.key()] }
