package origins

import (
	"cmp"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/values"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// Options are what a tracer needs besides the record of a run.
type Options struct {
	Traffic *requests.Traffic
	// Unready are the findings about the objects that are not in their desired state now.
	Unready []reports.Finding
	// BehaveAlike reports whether the scenario describes two images in the same way.
	BehaveAlike func(a, b string) bool
	// Redact removes the values of Secrets. It only finds whole values, so it must see each text before that is shortened.
	Redact func(string) string
}

// Tracer answers questions about a run. It is only valid until the run continues.
type Tracer struct {
	*past.Run
	Options

	trees *values.Trees
	// findingOf has the first finding about each object that is not ready now.
	findingOf map[reports.Ref]*reports.Finding
	// largest caches the workload that takes most of each node, by time.
	largest map[sim.Time]map[string]occupant
	// open are the questions that are being answered, and left is how many more may be asked for this answer.
	open map[question]bool
	left int
}

// New returns a tracer.
func New(run past.Run, options Options) *Tracer {
	t := &Tracer{
		Run: &run, Options: options, trees: values.NewTrees(), findingOf: map[reports.Ref]*reports.Finding{},
		largest: map[sim.Time]map[string]occupant{}, open: map[question]bool{},
	}
	for i, f := range t.Unready {
		for _, o := range f.Objects {
			if f.Code == reports.CodeNotReady && t.findingOf[o] == nil {
				t.findingOf[o] = &t.Unready[i]
			}
		}
	}
	return t
}

// question identifies what is asked about an object at a time.
type question struct {
	what  string
	about decision.Object
	at    sim.Time
}

// maxQuestions limits the work for one answer. The roll-out of a StatefulSet needs about five for each pod.
const maxQuestions = 5000

// ask answers a question, unless the answer depends on itself or too many have been asked.
func (t *Tracer) ask(asked question, answer func() *chain) *chain {
	if len(t.open) == 0 {
		t.left = maxQuestions
	}
	if t.left--; t.open[asked] || t.left < 0 {
		return nil
	}
	t.open[asked] = true
	defer delete(t.open, asked)
	return answer()
}

// Outage says why a workload has lost replicas at a time.
func (t *Tracer) Outage(ref reports.Ref, at sim.Time) *Result {
	o := t.LastKnown(t.NameOf(ref), at)
	if o == nil || !t.HasLog() {
		return nil
	}
	return t.result(cmp.Or(t.whyReplicaLost(o, at), t.whyUnready(decision.Of(o), at)))
}

// Revision says why a revision was written.
func (t *Tracer) Revision(revision int64) *Result {
	v := t.ByRevision[revision]
	if v == nil || v.Author == nil || v.Author.Cause == 0 {
		return nil
	}
	e := t.Log.Entry(v.Author.Cause)
	return t.result(t.whyWritten(v).thenIfAny(link{At: v.At, Text: e.Component + " wrote " + v.Of.String()}))
}

// Ineffective says why an object does not do what it is there for: what it has held back, or why a Service has no endpoints.
func (t *Tracer) Ineffective(ref reports.Ref) *Result {
	name := t.NameOf(ref)
	if name.Resource == nil || !t.HasLog() {
		return nil
	}
	if name.Resource == api.Services {
		return t.result(t.whyUnready(name, t.Now))
	}
	d := t.Decisions.LatestBy(name)
	if d == nil {
		return nil
	}
	return t.result(t.whyUnready(d.About, t.Now))
}

// Lost says why requests of a step were lost.
func (t *Tracer) Lost(of Losses) *Result { return t.result(t.whyRequestsLost(of)) }

// Failed says why a request or a lookup has just ended with an error.
func (t *Tracer) Failed(err error) *Result { return t.result(t.whyRequestFailed(err, t.Now)) }

// Shortfall says why workloads have lacked replicas longest since a time. name is that of a workload, or "" for all.
func (t *Tracer) Shortfall(namespace, name string, since sim.Time) *Result {
	return t.result(t.whyShortfall(namespace, name, since))
}

// Unsent says why the requests of a step were not sent.
func (t *Tracer) Unsent(namespace string, selector labels.Selector) *Result {
	if selector == nil {
		return nil
	}
	return t.result(t.whyUnsent(namespace, selector))
}

// Stopped says why a component does not work now. objects are its pods, or the nodes on which it runs.
func (t *Tracer) Stopped(program string, objects []reports.Ref) *Result {
	from := t.Now.Add(-2 * stallThreshold)
	if isOfNode(program) && len(objects) > 0 {
		return t.result(t.whyNodeStalled(objects[0].Name, from, t.Now))
	}
	return t.result(t.whyStalled(program, from, t.Now))
}
