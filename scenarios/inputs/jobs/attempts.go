package jobs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// Recovery says what an interruption costs a job. With the zero value, the job starts from the beginning at no further cost.
type Recovery struct {
	// Interval is the computing time after which the job writes a checkpoint, and Checkpoint is the time that this takes.
	Interval, Checkpoint time.Duration
	// Restart is the time for which an interrupted job holds its nodes before it computes again.
	Restart time.Duration
}

// Slowdown has the factors by which a job takes longer when its members are apart. 0 stands for 1, and the largest that applies counts.
type Slowdown struct {
	AcrossNodes, AcrossLabel float64
	// Label is the label of nodes whose values AcrossLabel is about. It is in lower case, as the names of columns are.
	Label string
}

// factor returns the slowdown of members on these nodes.
func (s *Slowdown) factor(nodes []*corev1.Node) float64 {
	factor := 1.0
	for _, n := range nodes {
		if n.Name == nodes[0].Name {
			continue
		}
		factor = max(factor, s.AcrossNodes)
		if s.AcrossLabel > factor && LabelOf(n, s.Label) != LabelOf(nodes[0], s.Label) {
			factor = s.AcrossLabel
		}
	}
	return factor
}

// LabelOf returns the value of a node's label, whose name may differ in case. Of several such labels, the least value counts.
func LabelOf(n *corev1.Node, name string) (least string) {
	if value, has := n.Labels[name]; has {
		return value
	}
	for key, value := range n.Labels { //sim:unordered finds the minimum
		if strings.EqualFold(key, name) && (least == "" || value < least) {
			least = value
		}
	}
	return least
}

// CheckLabel refuses jobs that slow down across the values of a label that no node has.
func CheckLabel(all []Job, nodes []*corev1.Node) error {
	i := slices.IndexFunc(all, func(j Job) bool { return j.Slowdown.Label != "" })
	if i < 0 || slices.ContainsFunc(nodes, func(n *corev1.Node) bool { return LabelOf(n, all[i].Slowdown.Label) != "" }) {
		return nil
	}
	return fmt.Errorf("line %d: jobs slow down across %s, but no node has that label: give it to the pools, as in labels: {%[2]s: a}",
		all[i].Line, all[i].Slowdown.Label)
}

// MostFutile is the number of interruptions in a row after which a job fails, if it has saved no work and no job has come or finished.
// Without this limit, a job that is longer than the time between failures would make a run endless.
const MostFutile = 100

// LongestPause is how long a run goes on while no job runs, if something is still due that may let one start.
const LongestPause = 7 * 24 * time.Hour

// Progress is what a job has done in its attempts so far. Both levels of detail compute the length of an attempt with it.
type Progress struct {
	// Attempts counts those that were interrupted, even before the job computed.
	Attempts int
	// saved is the part of Job.Duration that a checkpoint has.
	saved    time.Duration
	computed bool
	// futile counts the interruptions since the job last saved work, or since the run had this number of arrivals and ends.
	futile, events int
}

// Attempt is the plan of a job's time on some nodes.
type Attempt struct {
	Recovery
	// Length is the time until the job has finished. Recovery.Restart is 0 for the first attempt.
	Length      time.Duration
	factor      float64
	checkpoints int64
}

// Begin plans an attempt, given the node of each member. A job writes no checkpoint at its end.
func (p *Progress) Begin(j *Job, nodes []*corev1.Node) Attempt {
	a := Attempt{Recovery: j.Recovery, factor: j.Slowdown.factor(nodes)}
	if !p.computed {
		a.Restart = 0
	}
	work := j.Duration - p.saved
	if a.factor > 1 {
		work = time.Duration(min(float64(MaxTime), float64(work)*a.factor))
	}
	if a.Interval > 0 && work > 0 {
		a.checkpoints = int64((work - 1) / a.Interval)
	}
	a.Length = MaxTime + 1
	if float64(a.Restart)+float64(work)+float64(float64(a.checkpoints)*float64(a.Checkpoint)) <= float64(MaxTime) {
		a.Length = a.Restart + work + time.Duration(a.checkpoints)*a.Checkpoint
	}
	return a
}

// Interrupt ends an attempt after some time, and adds what was saved and lost to the job's record.
func (p *Progress) Interrupt(r *Record, a *Attempt, elapsed time.Duration) {
	elapsed = min(elapsed, a.Length)
	var written int64
	if a.checkpoints > 0 && elapsed > a.Restart {
		written = min(a.checkpoints, int64((elapsed-a.Restart)/(a.Interval+a.Checkpoint)))
	}
	kept := time.Duration(written) * (a.Interval + a.Checkpoint)
	r.Saved += kept
	r.Lost += elapsed - kept
	computed := time.Duration(written) * a.Interval
	a.addOverhead(r, computed, written)
	p.saved = min(r.Job.Duration, p.saved+a.workOf(computed))
	p.computed = true
	if written > 0 {
		p.futile = 0
	}
}

// Finish adds the cost of the last restart to the record of a job that has done its work.
func (a *Attempt) Finish(r *Record) {
	r.Lost += a.Restart
	r.Restart = a.Restart
	a.addOverhead(r, a.Length-a.Restart-time.Duration(a.checkpoints)*a.Checkpoint, a.checkpoints)
}

// workOf returns the part of Job.Duration that some computing time does.
func (a *Attempt) workOf(computed time.Duration) time.Duration {
	if a.factor == 1 {
		return computed
	}
	return time.Duration(float64(computed) / a.factor)
}

func (a *Attempt) addOverhead(r *Record, computed time.Duration, checkpoints int64) {
	r.Slowed += computed - a.workOf(computed)
	r.Checkpointing += time.Duration(checkpoints) * a.Checkpoint
}

// Retry counts an interruption, and reports whether the job may start again. events is the number of jobs that have come or finished.
// mayRecur is false for kube-scheduler's own preemptions, which end when the jobs of higher priority do.
func (p *Progress) Retry(events int, mayRecur bool) bool {
	if events != p.events {
		p.futile, p.events = 0, events
	}
	p.Attempts++
	if mayRecur {
		p.futile++
	}
	return p.futile <= MostFutile
}

// estimate returns what schedulers are told about the next attempt: the job's estimate without the work that is saved.
func (p *Progress) estimate(j *Job) time.Duration {
	estimate := cmp.Or(j.Estimate, j.Duration)
	if !p.computed {
		return estimate
	}
	return j.Recovery.Restart + max(estimate-p.saved, min(estimate, time.Second))
}
