package jobfigures

import (
	"cmp"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

// Report returns the value for comparison.Run.Jobs, or nil if there are no jobs. The outcome must not change afterwards.
func Report(o *jobs.Outcome) *comparison.Jobs {
	if o == nil || len(o.Records) == 0 {
		return nil
	}
	var nodes []comparison.JobNode
	gpus := jobs.MostGPUs(o)
	for i, n := range o.Nodes {
		has := n.Status.Allocatable
		amounts := jobs.Amounts{CPU: has.Cpu().MilliValue(), GPU: gpus[i]}
		nodes = append(nodes, comparison.JobNode{Name: n.Name, Has: reportResources(amounts, has.Memory().Value())})
	}
	account := func() *comparison.JobAccount {
		splits := jobs.Explain(o)
		a := &comparison.JobAccount{Waiting: jobs.MeanSplit(splits, jobs.Fitting(o)), Groups: groupFigures(o, splits)}
		if jobs.QueueGrows(o) {
			a.QueueGrows = 1
		}
		for i := range o.Records {
			if slowed := o.Records[i].Slowed; slowed > 0 {
				a.SlowedJobs++
				a.SlowedSeconds += slowed.Seconds()
			}
		}
		return a
	}
	return &comparison.Jobs{Nodes: nodes, Account: account, Rows: func(yield func(comparison.JobRow) bool) {
		for i := range o.Records {
			if !yield(reportRow(o, &o.Records[i])) {
				return
			}
		}
	}}
}

func reportRow(o *jobs.Outcome, r *jobs.Record) comparison.JobRow {
	row := comparison.JobRow{
		Name: r.Job.Name, Queue: r.Job.Queue, State: string(r.State), Finished: r.State == jobs.Finished,
		Members: int(r.Job.Members), Preemptions: int(r.Preemptions), Priority: int(r.Job.Priority),
		Submit: r.Job.Submit.Seconds(), Start: r.Start.Seconds(), End: r.End.Seconds(),
		Duration: r.Job.Duration.Seconds(), Waited: r.Waited.Seconds(), Lost: r.Lost.Seconds(),
		Each: reportResources(r.Job.Each.Amounts(), r.Job.Each.MemoryBytes), Estimate: cmp.Or(r.Job.Estimate, r.Job.Duration).Seconds(),
	}
	for _, a := range r.Earlier {
		attempt := comparison.JobAttempt{Start: a.Start.Seconds(), End: a.End.Seconds(), Nodes: nodeNames(o, a.Nodes)}
		row.Earlier = append(row.Earlier, attempt)
	}
	if r.Start >= r.Job.Submit || row.Finished { // Otherwise its members never ran together.
		row.Nodes = nodeNames(o, r.Nodes)
	}
	return row
}

func nodeNames(o *jobs.Outcome, nodes []int32) (names []string) {
	for _, node := range nodes {
		if node >= 0 { // A member may have no node.
			names = append(names, o.Nodes[node].Name)
		}
	}
	return names
}

func reportResources(a jobs.Amounts, memoryBytes int64) comparison.Resources {
	return comparison.Resources{CPUs: float64(a.CPU) / 1000, GPUs: float64(a.GPU) / gpu.Whole, Memory: float64(memoryBytes) / (1 << 30)}
}
