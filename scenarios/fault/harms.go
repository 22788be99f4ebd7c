package fault

import (
	"cmp"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// aspects says what the faults of a kind disturb. An entry for a kind and an action comes before that for the kind.
var aspects = map[string]decision.Aspect{
	"ControlPlaneChaos stale-cache": decision.Program | decision.Cache,
	"ControlPlaneChaos":             decision.Program,
	"ControllerChaos":               decision.Program,
	"DNSChaos":                      decision.Names,
	"EtcdChaos":                     decision.Store,
	"FailpointChaos":                decision.Program,
	"IOChaos":                       decision.Disk,
	"NetworkChaos":                  decision.Latency,
	"NetworkChaos corrupt":          decision.Packets,
	"NetworkChaos loss":             decision.Packets,
	"NetworkChaos partition":        decision.Packets,
	"NodeChaos":                     decision.Power,
	"NodeChaos disk-full":           decision.Disk | decision.Pulls,
	"NodeChaos kubelet-stop":        decision.Program,
	"NodeChaos slow":                decision.CPU,
	"NodeChaos swizzle-clog":        decision.Packets,
	"PodChaos":                      decision.Containers,
	"ProgramChaos":                  decision.Containers,
	"ProgramChaos pause":            decision.Containers | decision.Liveness,
	"ProgramChaos power-loss":       decision.Power,
	"RuntimeChaos":                  decision.Containers,
	"RuntimeChaos hang":             decision.Program,
	"RuntimeChaos image-pull-error": decision.Pulls,
	"RuntimeChaos image-pull-slow":  decision.SlowPulls,
	"RuntimeChaos liveness-failure": decision.Liveness,
	"TimeChaos":                     decision.Clock,
	"VolumeChaos":                   decision.Volumes,
	"WatchChaos":                    decision.Program,
}

// aspects returns what the fault disturbs. It is nothing for a fault that only injects others.
func (f *Fault) aspects() (all decision.Aspect) {
	stress, isStress := f.spec.(*StressChaos)
	if !isStress {
		return cmp.Or(aspects[f.name()], aspects[f.Kind])
	}
	if stress.Stressors.CPU != nil {
		all |= decision.CPU
	}
	if stress.Stressors.Memory != nil {
		all |= decision.Memory
	}
	return all
}

// Harm says what a fault has disturbed besides its Objects, and until when.
type Harm struct {
	// Name is the kind and the action.
	Name    string
	Aspects decision.Aspect
	// Delay is what it adds to each pull, attachment or detachment, if its spec says so.
	Delay time.Duration
	// Processes are the programs that it has hit, if it is aimed at some.
	Processes []*host.Process
	// Machines are those of a zone that it has hit.
	Machines []string
	// Lifted is when it was lifted, or 0.
	Lifted sim.Time
}

// Harm returns what the fault has disturbed.
func (i *Injected) Harm() Harm { return i.harm }

func (f *Fault) delay() time.Duration {
	switch spec := f.spec.(type) {
	case *RuntimeChaos:
		return spec.Delay.Duration()
	case *VolumeChaos:
		return spec.Delay.Duration()
	}
	return 0
}
