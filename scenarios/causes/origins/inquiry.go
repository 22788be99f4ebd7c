package origins

import (
	"fmt"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/sentences"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/values"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// inquiry is what all questions about one moment of a run share.
type inquiry struct {
	*past.Run
	harms   *past.Disturbances
	waits   *past.Waits
	trees   *values.Trees
	traffic *requests.Traffic
	// findingOf has the findings about the objects that are not ready now.
	findingOf   map[reports.Ref]*reports.Finding
	behaveAlike func(a, b string) bool
	redact      func(string) string

	// open are the questions that are being answered, and left is how many more may be asked for this answer.
	open map[question]bool
	left int
}

func newInquiry(run *Run) *inquiry {
	known := &past.Run{Record: run.Record, Cluster: run.Cluster, Began: run.Began, Now: run.Now, Steps: run.Steps, Harms: run.Harms}
	return &inquiry{
		Run: known, harms: &past.Disturbances{Run: known}, waits: &past.Waits{Run: known}, traffic: run.Traffic, trees: values.NewTrees(),
		findingOf: byUnreadyObject(run.Unready), behaveAlike: run.BehaveAlike, redact: run.Redact, open: map[question]bool{},
	}
}

// byUnreadyObject returns the first finding about each object that is not ready.
func byUnreadyObject(findings []reports.Finding) map[reports.Ref]*reports.Finding {
	all := map[reports.Ref]*reports.Finding{}
	for i := range findings {
		for _, o := range findings[i].Objects {
			if f := &findings[i]; f.Code == reports.CodeNotReady && all[o] == nil {
				all[o] = f
			}
		}
	}
	return all
}

// question identifies what is asked about an object at a time.
type question struct {
	what  string
	about decision.Object
	at    sim.Time
}

// mostQuestions limits the work for one answer. The roll-out of a StatefulSet needs about five for each pod.
const mostQuestions = 5000

// victims names the first thing that a harm has hit.
func victims(h *past.Harm) string {
	var all []string
	for _, p := range h.Processes {
		all = append(all, p.Program+" on "+p.Machine)
	}
	if len(all) == 0 {
		for _, o := range refs.Distinct(h.Objects) {
			all = append(all, o.Name)
		}
	}
	switch len(all) {
	case 0:
		return ""
	case 1:
		return all[0]
	}
	return fmt.Sprintf("%s and %d more", all[0], len(all)-1)
}

const reasonNotReady reports.Reason = "NotReady"

// ask answers a question, unless the answer depends on itself or too many have been asked.
func (q *inquiry) ask(asked question, answer func() *trails.Trail) *trails.Trail {
	if len(q.open) == 0 {
		q.left = mostQuestions
	}
	if q.left--; q.open[asked] || q.left < 0 {
		return nil
	}
	q.open[asked] = true
	defer delete(q.open, asked)
	return answer()
}

func (q *inquiry) short(text string) string { return sentences.Shorten(layout.OneLine(q.redact(text))) }

// disturbed returns the trail that begins with what has disturbed an object at a time.
func (q *inquiry) disturbed(o decision.Object, aspects decision.Aspect, at sim.Time) *trails.Trail {
	return q.beginningWith(q.harms.Strongest(o, aspects, at))
}

// beginningWith returns the trail that begins with a harm, which may be nil.
func (q *inquiry) beginningWith(h *past.Harm) *trails.Trail {
	if h == nil {
		return nil
	}
	text := h.Step.Title + " " + h.What
	if hit := victims(h); hit != "" && h.Step.Fault {
		text += " into " + hit
	} else if hit != "" {
		text += " " + hit
	}
	s := trails.Source{Kind: reports.OriginStep, Step: h.Step, At: h.From, Weak: h.Aspects == decision.Latency}
	s.Work = h.Aspects&(decision.Load|decision.Traffic) != 0
	s.Disturbs = !s.Work
	if h.Step.Fault {
		s.Kind = reports.OriginFault
	}
	when := sentences.Duration(h.From.Sub(q.Began))
	return &trails.Trail{Links: []trails.Link{{At: h.From, Text: text + " at " + when, Step: h.Step}}, Source: s}
}

// rootOf classifies a decision.
func (q *inquiry) rootOf(d *decision.Recorded) reports.RootCause {
	if d.Class == decision.State {
		root := q.stateOf(d.About, reports.Reason(d.Reason), d.At)
		root.Field = d.Field
		return root
	}
	return reports.RootCause{
		Kind: reports.CauseKind(d.Class), Reason: reports.Reason(d.Reason), Object: past.RefOf(d.By), Subject: d.Subject, Field: d.Field,
		Witness: past.RefOf(d.About),
	}
}

// stateOf puts the root at the workload of an object. A generated name differs between seeds, so its prefix stands for it. The reason
// is that of the finding about the object, if there is one.
func (q *inquiry) stateOf(name decision.Object, reason reports.Reason, at sim.Time) reports.RootCause {
	root := reports.RootCause{Kind: reports.CauseState, Reason: reason, Object: past.RefOf(name), Witness: past.RefOf(name)}
	if f := q.findingOf[root.Witness]; f != nil && f.Reason != reasonNotReady {
		root.Reason = f.Reason
	}
	o := q.LastKnown(name, at)
	if o == nil {
		return root
	}
	top := q.Top(o, at)
	root.Object = refs.Of(top)
	if ref := health.ManagerOf(top); ref != nil && name.Resource == api.Pods && top == o {
		root.Object = reports.Ref{Kind: ref.Kind, Namespace: o.GetNamespace(), Name: ref.Name}
	} else if top.GetGenerateName() != "" {
		root.Object.Name = top.GetGenerateName() + "*"
	}
	return root
}
