package origins

import (
	"cmp"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// Run is a run at the moment at which it is asked.
type Run struct {
	*past.Record
	Cluster *cluster.Cluster
	Traffic *requests.Traffic
	// Began is when the steps began.
	Began, Now sim.Time
	Steps      []*past.Step
	Harms      []past.Harm
	// Unready are the findings about the objects that are not in their desired state now.
	Unready []reports.Finding
	// BehaveAlike reports whether the scenario describes two images in the same way.
	BehaveAlike func(a, b string) bool
	// Redact removes the values of Secrets. It only finds whole values, so it must see each text before that is shortened.
	Redact func(string) string
}

// Tracer answers questions about a run. It is only valid until the run continues.
type Tracer struct {
	Run
	*parts
	run *past.Run
}

// New returns a tracer.
func New(run Run) *Tracer {
	q := newInquiry(&run)
	return &Tracer{Run: run, parts: newParts(q), run: q.Run}
}

// Condition says why an expression does not have its value.
func (t *Tracer) Condition(c *Condition) *Result { return t.teller.result(t.conditions.condition(c)) }

// Deeds returns what a step has done. A run without a log knows only the disturbances.
func (t *Tracer) Deeds(stepID string) []Deed { return t.deeds.ofStep(stepID) }

// Objects says why the objects of one finding are not in their desired state. If they have different causes, the kind is untraced.
func (t *Tracer) Objects(all []reports.Ref) *Result { return t.findings.common(all) }

// Outage says why a workload has lost replicas at a time.
func (t *Tracer) Outage(ref reports.Ref, at sim.Time) *Result {
	o := t.LastKnown(t.run.NameOf(ref), at)
	if o == nil || !t.HasLog() {
		return nil
	}
	return t.teller.result(cmp.Or(t.workloads.dropped(o, at), t.objects.unready(decision.Of(o), at)))
}

// Revision says why a revision was written.
func (t *Tracer) Revision(revision int64) *Result {
	v := t.ByRevision[revision]
	if v == nil || v.Author == nil || v.Author.Cause == 0 {
		return nil
	}
	e := t.Log.Entry(v.Author.Cause)
	return t.teller.result(t.changes.why(v).Continued(trails.Link{At: v.At, Text: e.Component + " wrote " + v.Of.String()}))
}

// Ineffective says why an object does not do what it is there for: what it has held back, or why a Service has no endpoints.
func (t *Tracer) Ineffective(ref reports.Ref) *Result {
	name := t.run.NameOf(ref)
	if name.Resource == nil || !t.HasLog() {
		return nil
	}
	if name.Resource == api.Services {
		return t.teller.result(t.objects.unready(name, t.Now))
	}
	d := t.Decisions.LatestBy(name)
	if d == nil {
		return nil
	}
	return t.teller.result(t.objects.unready(d.About, t.Now))
}

// Lost says why requests of a step were lost.
func (t *Tracer) Lost(of Losses) *Result { return t.teller.result(t.losses.lost(of)) }

// Failed says why a request or a lookup has just ended with an error.
func (t *Tracer) Failed(err error) *Result { return t.teller.result(t.losses.failed(err, t.Now)) }

// Shortfall says why workloads have lacked replicas longest since a time. name is that of a workload, or "" for all.
func (t *Tracer) Shortfall(namespace, name string, since sim.Time) *Result {
	return t.teller.result(t.measures.shortfall(namespace, name, since))
}

// Unsent says why the requests of a step were not sent.
func (t *Tracer) Unsent(namespace string, selector labels.Selector) *Result {
	if selector == nil {
		return nil
	}
	return t.teller.result(t.requests.unsent(namespace, selector))
}

// Stopped says why a component does not work now. objects are its pods, or the nodes on which it runs.
func (t *Tracer) Stopped(program string, objects []reports.Ref) *Result {
	from := t.Now.Add(-2 * patience)
	if isOfNode(program) && len(objects) > 0 {
		return t.teller.result(t.stalls.stalledOn(objects[0].Name, from, t.Now))
	}
	return t.teller.result(t.stalls.stalled(program, from, t.Now))
}

// StepFailure says why a step has failed or not ended. It has begun at a time.
func (t *Tracer) StepFailure(reason reports.Reason, objects []reports.Ref, began sim.Time) *Result {
	return t.teller.result(t.steps.failure(reason, objects, began))
}
