package traces

import (
	"errors"
	"fmt"
	"strconv"

	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

// maxSlowdown is far above what networks cause, and below a percentage.
const maxSlowdown = 100

func (r *row) recovery() jobs.Recovery {
	recovery := jobs.Recovery{
		Interval:   seconds(r.amount(checkpointInterval, maxSeconds)),
		Checkpoint: seconds(r.amount(checkpointCost, maxSeconds)),
		Restart:    seconds(r.amount(restartCost, maxSeconds)),
	}
	if recovery.Checkpoint > 0 && !r.mapping.has(checkpointInterval) {
		r.fail(r.mapping.columns[checkpointCost].name, errors.New("no job writes a checkpoint: add the column checkpoint_interval"))
	}
	return recovery
}

func (r *row) slowdown() jobs.Slowdown {
	s := jobs.Slowdown{AcrossNodes: r.factor(slowdownAcrossNodes), AcrossLabel: r.factor(slowdownAcrossLabel)}
	if s.AcrossLabel > 0 {
		s.Label = r.mapping.columns[slowdownAcrossLabel].label
	}
	return s
}

// factor returns 0 if the cell is empty.
func (r *row) factor(f field) float64 {
	if isMissing(r.text(f)) {
		return 0
	}
	v, err := strconv.ParseFloat(r.numeral(f), 64)
	if err != nil || !(v >= 1 && v <= maxSlowdown) {
		err = fmt.Errorf("want a factor from 1 to %d, such as 1.2 for a job that takes 20 %% longer, got %q", maxSlowdown, r.text(f))
		r.fail(r.mapping.columns[f].name, err)
	}
	return v
}
