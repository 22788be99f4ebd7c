package judges

import (
	"fmt"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// Passive is embedded by judges that need no commits, or that the run need not wait for.
type Passive struct{}

// Observe implements Judge.
func (Passive) Observe(*cluster.Commit) {}

// Pending implements Judge.
func (Passive) Pending(*Agenda) {}

// AtEnd returns a judge that only makes checks when it reports.
func AtEnd(checks ...func(*Found)) Judge { return atEnd{checks: checks} }

type atEnd struct {
	Passive
	checks []func(*Found)
}

func (j atEnd) Report() ([]reports.Finding, []reports.Note) { return collect(j.checks...) }

// Later returns a judge that creates a Reporter each time that it has to report. It refuses a whole Judge, which would see no commits.
func Later[J Reporter](create func() J) Judge {
	return AtEnd(func(found *Found) {
		reporter := Reporter(create())
		if _, follows := reporter.(Judge); follows {
			panic(fmt.Sprintf("judges: %T follows the run, so its row must create it at the start", reporter))
		}
		found.Findings, found.Notes = reporter.Report()
	})
}

// AwaitedUpTo returns a judge for which a run waits no longer than up to a limit.
func AwaitedUpTo(limit func() sim.Time, j Judge) Judge { return limited{Judge: j, limit: limit} }

type limited struct {
	Judge
	limit func() sim.Time
}

func (l limited) Pending(a *Agenda) { a.UpTo(l.limit(), l.Judge.Pending) }
