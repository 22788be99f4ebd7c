package findings

import (
	"context"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/observe/knownbugs"
)

// floodPods is by how many the pods must grow in floodInterval before a trial ends for it. Kubernetes would delete them over days, and
// the rest of the run would take minutes on the host.
const floodPods, floodInterval = 200, 20 * time.Second

// RunUntilFlood runs to the end, or until a known bug floods the cluster with pods. It returns the finding of that bug, or nil.
func RunUntilFlood(ctx context.Context, run *scenarios.Execution, known *knownbugs.Record) (*reports.Finding, error) {
	store, before := run.Cluster().Store(), 0
	for at := floodInterval; ; at += floodInterval {
		err := run.RunUntil(ctx, scenarios.At(at))
		if run.Ended() || ctx.Err() != nil {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		pods := store.Count(api.Pods)
		if f := floodIn(run, pods-before, known); f != nil {
			return f, nil
		}
		before = pods
	}
}

func floodIn(run *scenarios.Execution, newPods int, known *knownbugs.Record) *reports.Finding {
	if newPods < floodPods || !known.Met(knownbugs.DaemonSetFlood) {
		return nil
	}
	all := run.Unsettled()
	if i := slices.IndexFunc(all, func(f reports.Finding) bool { return hasFailedDaemons(Of(&f)) }); i >= 0 {
		all[i].At = new(run.Now().Seconds())
		return &all[i]
	}
	return nil
}

// WithFlood returns the findings of a run that a flood has ended: those that were decided before, and that of the flood.
func WithFlood(all []reports.Finding, flood *reports.Finding) []reports.Finding {
	decided := slices.DeleteFunc(slices.Clone(all), func(f reports.Finding) bool {
		return ClassOf(&f) == Undecided || ClassOf(&f) == Unsettled
	})
	return append(decided, *flood)
}

// FloodAt returns when a flood has ended the run of a finding, if that is the finding.
func FloodAt(f *Finding) (time.Duration, bool) {
	if at := Reported(f).At; f.Upstream == FloodBug && at != nil {
		return timeline.Seconds(*at), true
	}
	return 0, false
}
