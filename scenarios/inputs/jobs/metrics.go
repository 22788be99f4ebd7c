package jobs

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/statistics"
)

// MetricUnfinished counts the jobs that were submitted and did not finish. It guards the other metrics, which such jobs can improve.
const MetricUnfinished = "jobs_unfinished"

// slowdownThreshold is the least duration by which a completion time is divided, so that the shortest jobs do not decide the mean.
const slowdownThreshold = 10 * time.Second

type measures []catalogue.Measure

func (m *measures) add(metric string, value float64) {
	*m = append(*m, catalogue.Measure{Metric: metric, Value: value})
}

// Measure returns the values of the metrics of jobs. Jobs that never fit are only counted, and those that did not finish count with their
// time so far.
// The metrics of GPUs are left out if no job wants one.
func Measure(o *Outcome) []catalogue.Measure {
	var m measures
	var neverFit, unfinished, preemptions, restarts int
	span, gpus := period{from: 1<<63 - 1}, false
	for i := range o.Records {
		r := &o.Records[i]
		if r.State == NeverFits {
			neverFit++
			continue
		}
		if r.State != Finished {
			unfinished++
		}
		preemptions += int(r.Preemptions)
		restarts += int(r.Restarts)
		span, gpus = period{min(span.from, r.Job.Submit), max(span.to, r.End)}, gpus || r.Job.Each.GPUs > 0
	}
	m.add("jobs", float64(len(o.Records)))
	m.add("jobs_never_fit", float64(neverFit))
	m.add(MetricUnfinished, float64(unfinished))
	if neverFit == len(o.Records) {
		return m
	}
	m.add("preempted_jobs", float64(preemptions))
	m.add("restarts", float64(restarts))
	m.add("makespan_seconds", (span.to - span.from).Seconds())
	queues, count := queueIndexes(o)
	m.addTimes(o, queues, count)
	m.add("fairness", fairness(o, queues, count))
	m.addWork(o, span, gpus)
	dollars, kilowattHours := bill(o, span)
	m.add("cost_dollars", dollars)
	m.add("energy_kilowatt_hours", kilowattHours)
	return m
}

type period struct{ from, to time.Duration }

func (p period) clip(t time.Duration) time.Duration { return min(max(t, p.from), p.to) }

// queueIndexes numbers the queues, and returns the number for each record.
func queueIndexes(o *Outcome) (queues []int32, count int) {
	queues, known := make([]int32, len(o.Records)), map[string]int32{}
	for i := range o.Records {
		name := o.Records[i].Job.Queue
		if _, ok := known[name]; !ok {
			known[name] = int32(len(known))
		}
		queues[i] = known[name]
	}
	return queues, len(known)
}

func (m *measures) addTimes(o *Outcome, queues []int32, count int) {
	waits, completions := make([]float64, 0, len(queues)), make([]float64, 0, len(queues))
	byQueue := make([]total, count)
	var slowdown, worst float64
	for i := range o.Records {
		if r := &o.Records[i]; r.State != NeverFits {
			completion := (r.End - r.Job.Submit).Seconds()
			waits, completions = append(waits, r.Waited.Seconds()), append(completions, completion)
			slowdown += max(1, completion/max(r.Job.Duration, slowdownThreshold).Seconds())
			byQueue[queues[i]].add(total{1, r.Waited.Seconds()})
		}
	}
	for _, q := range byQueue {
		worst = max(worst, q.sum/float64(max(q.weight, 1)))
	}
	m.addDistribution("waiting_seconds", waits)
	m.addDistribution("completion_seconds", completions)
	m.add("waiting_seconds_max", slices.Max(waits))
	m.add("worst_queue_waiting_seconds", worst)
	m.add("bounded_slowdown_mean", slowdown/float64(len(waits)))
}

// addDistribution adds the mean, and the 90th percentile by the nearest rank.
func (m *measures) addDistribution(name string, values []float64) {
	slices.Sort(values)
	m.add(name+"_mean", mean(values))
	m.add(name+"_p90", statistics.Percentile(values, 90))
}

// stays yields Stays and the last attempts that they leave out. Consecutive members on one node are one stay.
func (o *Outcome) stays(yield func(Stay) bool) {
	listed := make([]bool, len(o.Records))
	for _, s := range o.Stays {
		if s.Record != NoJob && s.Useful {
			listed[s.Record] = true
		}
		if !yield(s) {
			return
		}
	}
	for i := range o.Records {
		r := &o.Records[i]
		if listed[i] || r.State != Finished {
			continue
		}
		each, members := r.Job.Each.Amounts(), int64(0)
		for j, node := range r.Nodes {
			if members++; j+1 < len(r.Nodes) && r.Nodes[j+1] == node {
				continue
			}
			s := Stay{Record: int32(i), Node: node, From: r.Start, To: r.End, Useful: true, Pods: int32(members)}
			s.Holds, s.MemoryBytes = Amounts{each.CPU * members, each.GPU * members}, r.Job.Each.MemoryBytes*members
			if !yield(s) {
				return
			}
			members = 0
		}
	}
}

// resourceHours converts thousandths of a resource that are held for a time.
func resourceHours(milli int64, d time.Duration) float64 {
	return float64(milli) * d.Hours() / gpu.Whole
}

func reservesForControlPlane(t corev1.Taint) bool {
	return t.Key == "node-role.kubernetes.io/control-plane" && t.Effect != corev1.TaintEffectPreferNoSchedule
}

func (m *measures) addWork(o *Outcome, span period, gpus bool) {
	var useful, usefulCPU, offeredCPU, lostGPU, lostCPU float64
	lose := func(a Amounts, members int64, d time.Duration) {
		lostGPU += resourceHours(a.GPU*members, d)
		lostCPU += resourceHours(a.CPU*members, d)
	}
	listed, worked := make([]bool, len(o.Records)), make([]bool, len(o.Nodes))
	for s := range o.stays {
		worked[s.Node] = worked[s.Node] || s.Record != NoJob
		switch d := span.clip(s.To) - span.clip(s.From); {
		case s.Record == NoJob:
		case s.Useful:
			useful += resourceHours(s.Holds.GPU, d)
			usefulCPU += resourceHours(s.Holds.CPU, d)
		default:
			listed[s.Record] = true
			lose(s.Holds, 1, d)
		}
	}
	for i := range o.Records {
		r := &o.Records[i]
		each, members := r.Job.Each.Amounts(), int64(r.Job.Members)
		kept := r.Saved - r.Restart // The stays count each attempt as all lost, or all useful.
		if listed[i] {
			lose(each, members, -kept)
		} else {
			lose(each, members, r.Lost)
		}
		useful += resourceHours(each.GPU*members, kept-r.Slowed-r.Checkpointing)
		usefulCPU += resourceHours(each.CPU*members, kept-r.Slowed-r.Checkpointing)
	}
	lostCPU, lostGPU = max(lostCPU, 0), max(lostGPU, 0) // They may be below 0 by rounding.
	m.add("lost_cpu_hours", lostCPU)
	for i, n := range o.Nodes {
		if worked[i] || !slices.ContainsFunc(n.Spec.Taints, reservesForControlPlane) {
			offeredCPU += resourceHours(n.Status.Allocatable.Cpu().MilliValue(), span.to-span.from)
		}
	}
	if offeredCPU > 0 {
		m.add("cpu_use", 100*usefulCPU/offeredCPU)
	}
	if offered, _ := gpuCapacity(o, span); gpus && offered > 0 {
		m.add("gpu_use", 100*useful/offered)
		m.add("lost_gpu_hours", lostGPU)
	}
}

func mean(values []float64) float64 {
	var sum float64
	for _, v := range values {
		sum += v
	}
	return sum / float64(len(values))
}
