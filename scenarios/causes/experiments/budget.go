package experiments

import "github.com/fauxkube/fauxkube/reports"

// The benchmarks failing-small and failing-3k hold a failed run to 20 and to 5 times the cost of a plain one.
const (
	// runsIfSmall and runsIfLarge are multiples of the failed run's cost. Beyond podsIfSmall, the multiple falls with the pods.
	runsIfSmall, runsIfLarge = 16, 3
	podsIfSmall              = 500
	// eventsOfStart is what the start of the program costs. A plain run pays that, and experiments do not.
	eventsOfStart = 35_000
	// mostEvents take about two minutes of processor time.
	mostEvents = 40_000_000
)

// budget is the work that experiments may still do, in events of the simulator.
type budget struct {
	left uint64
	// overhead is what a run costs beside its events, and expected the least that is set aside for an experiment.
	overhead, expected uint64
	// reserved is a number of experiments that must stay possible.
	reserved int
}

func budgetFor(failed *reports.Report, manifestBytes int) budget {
	b := budget{overhead: uint64(manifestBytes)} // To parse and apply a byte costs about as much as an event.
	cost, pods := failed.Steps+b.overhead, uint64(failed.Cluster.PodsAtEnd)
	b.expected, b.left = cost+cost/8+1, runsIfSmall*(cost+eventsOfStart)
	if pods > podsIfSmall {
		b.left = max(runsIfSmall*podsIfSmall/pods, runsIfLarge) * b.expected
	}
	b.left = min(b.left, mostEvents)
	return b
}

// affordable returns how many more experiments can be made.
func (b *budget) affordable() int { return max(int(b.left/b.expected)-b.reserved, 0) }

// share returns the most events of each of some experiments that run side by side. A single one leaves half of the budget.
func (b *budget) share(experiments int) uint64 {
	return max(b.left/uint64(max(experiments, 2)), b.expected) - b.overhead
}

func (b *budget) charge(run *reports.Report) { b.left -= min(run.Steps+b.overhead, b.left) }
