package userpolicy

import (
	"cmp"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/jobqueue"
)

// order is the discipline of an expression. No job starts while one with a higher value waits.
type order struct {
	expression *Expression
	handle     *framework.Handle
	values     map[*jobqueue.Job]float64 // of the jobs in the queue
}

func (o *order) Compare(a, b *jobqueue.Job) int { return cmp.Compare(o.value(b), o.value(a)) }
func (*order) Decide(r *jobqueue.Round)         { jobqueue.InOrder(r, r.Waiting, false) }
func (*order) NodeChanged(*jobqueue.Node)       {}

func (o *order) JobChanged(j *jobqueue.Job) {
	if !j.Waits() {
		delete(o.values, j)
	}
}

func (o *order) value(j *jobqueue.Job) float64 {
	if value, known := o.values[j]; known {
		return value
	}
	value, err := o.expression.evaluate(&input{job: queuedJob(j, o.handle.Symbols)})
	if err != nil {
		o.handle.Fail(err)
	}
	if l, ok := o.handle.Attach(launcherKey, func() any { return nil }).(*Launcher); ok {
		l.observe(value)
	}
	o.values[j] = value
	return value
}
