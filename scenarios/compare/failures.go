package compare

import (
	"errors"
	"fmt"
	"time"

	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/jobqueue"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// ParseDuration reads a duration as Go writes it, or a number of days such as 30d.
func ParseDuration(text string) (time.Duration, error) {
	var p jobqueue.Period
	err := p.UnmarshalText([]byte(text))
	return time.Duration(p), err
}

// failures returns how nodes fail.
func (o *Options) failures() jobs.Failures {
	if o.NodeMTBF == 0 {
		return jobs.Failures{}
	}
	if o.NodeRepair == nil {
		return jobs.Failures{Every: o.NodeMTBF, Repair: jobs.DefaultRepair}
	}
	return jobs.Failures{Every: o.NodeMTBF, Repair: *o.NodeRepair}
}

func (o *Options) checkFailures() error {
	switch f := o.failures(); {
	case o.NodeMTBF == 0 && o.NodeRepair != nil:
		return errors.New("--node-repair needs --node-mtbf, which says how often nodes fail")
	case o.NodeMTBF != 0 && o.NodeMTBF < jobs.ShortestUptime:
		return fmt.Errorf("--node-mtbf %v: want at least %v", o.NodeMTBF, jobs.ShortestUptime)
	case f.Repair < 0 || f.Repair > format.MaxDuration:
		return fmt.Errorf("--node-repair %v: want at most a year", f.Repair)
	}
	return nil
}

// stepFailures returns the failures as a step of a scenario has them.
func stepFailures(f jobs.Failures) *steps.NodeFailures {
	if f.Every == 0 {
		return nil
	}
	return &steps.NodeFailures{MTBF: format.Duration(f.Every), Repair: new(format.Duration(f.Repair))}
}
