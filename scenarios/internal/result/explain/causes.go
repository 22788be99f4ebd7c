package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
)

// Act is a time at which a step has disturbed the cluster.
type Act struct {
	Step *reports.Step
	// At is in seconds since the steps began.
	At      float64
	Objects []reports.Ref
}

// Run is what the explanations need to know beside the report.
type Run struct {
	// Acts are in the order of time.
	Acts []Act
	// ConvergesAfter has the step from which a measure of convergence counts, by the ID of the measure.
	ConvergesAfter map[string]*reports.Step
	// Refusal describes the first request for which a component lacked a permission, or is empty.
	Refusal string
	// Redact removes the values of Secrets. It only finds whole values, so it must see each text before that is shortened.
	Redact func(string) string
}

// short returns what a step does in a few words.
func (q *inquiry) short(what string) string {
	return layout.Shorten(layout.OneLine(q.Redact(what)), longestStep)
}

// describe names the step of an act and its time. A fault also says what it does.
func (q *inquiry) describe(a *Act) string {
	what := q.short(a.Step.What)
	switch {
	case a.Step.Unnamed:
		return fmt.Sprintf("“%s” at %s", what, layout.Moment(a.At))
	case a.Step.Fault:
		return fmt.Sprintf("step %s (%s) at %s", a.Step.ID, what, layout.Moment(a.At))
	}
	return fmt.Sprintf("step %s at %s", a.Step.ID, layout.Moment(a.At))
}

// longestStep is the width at which what a step does is shortened.
const longestStep = 60

// maxExplained is how many findings about objects are explained, and how many others.
const maxExplained = 6

// inquiry looks for the causes of a run's findings. It calls a cause established only if the simulation has recorded the link: a
// workload lacks replicas because of the state of its own pods, and a request carries the situation in which it was lost. What merely
// happened before a failure, or at the same time, is reported as such.
type inquiry struct {
	*Exhibits
	report   *reports.Report
	findings []reports.Finding
	Run
	// atEnd are the suspects at the end of the run.
	atEnd lineup
}

// Explain gives each finding of a report its cause, and returns the longer explanations of the first ones.
func (e *Exhibits) Explain(report *reports.Report, run Run) (all []reports.Explanation) {
	q := &inquiry{Exhibits: e, report: report, findings: report.Findings(), Run: run}
	q.atEnd = e.suspects(q.findings)
	report.SetCauses(q.causeOf)
	explained := map[bool]int{}
	for i := range q.findings {
		f := &q.findings[i]
		isObject := f.Source == reports.SourceObject
		if f.Undecided || explained[isObject] == maxExplained {
			continue
		}
		if x := q.explain(f); x != (reports.Explanation{}) {
			x.Source, x.Object = f.Source, f.Object
			all = append(all, x)
			explained[isObject]++
		}
	}
	return all
}

func (q *inquiry) explain(f *reports.Finding) reports.Explanation {
	reading := q.report.ReadingOf(f)
	switch {
	case f.Source == reports.SourcePromise:
		return q.guarantee(f)
	case f.Source == reports.SourceObject && f.Code == reports.CodeNotReady:
		x, _ := q.bySuspects(f, f.Objects, q.atEnd)
		return cmp.Or(x, known(q.Refusal))
	case f.Source == reports.SourceMeasure && reading != nil:
		return q.measure(f, reading)
	case f.Source == reports.SourceMeasure:
		return known(q.otherFinding())
	case reading != nil && f.Reason == reports.ReasonDisruptionBudget:
		return q.budget(f)
	case reading == nil && f.Reason == reports.ReasonTimedOut:
		return q.condition(f, &reports.Reading{})
	case reading == nil:
		return reports.Explanation{} // The message has the error.
	case reading.Topic == reports.TopicLost:
		return q.lostRequests(f, reading)
	case reading.Topic == reports.TopicSlow:
		return q.slowRequests(reading)
	}
	return q.condition(f, reading)
}

// known returns an explanation that only lists circumstances. It leaves out empty ones.
func known(facts ...string) reports.Explanation {
	return reports.Explanation{Text: strings.Join(slices.DeleteFunc(facts, func(fact string) bool { return fact == "" }), "; ")}
}

// guarantee says what is known about a violated guarantee. The page has the chain of events that led to it.
func (q *inquiry) guarantee(f *reports.Finding) reports.Explanation {
	planted := ""
	if len(q.report.Planted) > 0 {
		planted = "this bug was planted: " + strings.Join(q.report.Planted, ", ")
	}
	return known(cmp.Or(planted, q.lastAct(f)))
}

// budget names the disruption budget that keeps a drain from evicting a pod.
func (q *inquiry) budget(f *reports.Finding) reports.Explanation {
	if b := q.refusingBudget(f); b != nil {
		return reports.Explanation{Established: true, Text: fmt.Sprintf("the PodDisruptionBudget %s allows no eviction: it requires %s, and has %d",
			api.KeyOf(b), layout.Count(int(b.Status.DesiredHealthy), "healthy pod"), b.Status.CurrentHealthy)}
	}
	return reports.Explanation{Established: true, Text: "a PodDisruptionBudget refused the eviction"}
}

// refusingBudget returns a budget that allows no eviction of one of a finding's pods, or nil.
func (q *inquiry) refusingBudget(f *reports.Finding) *policyv1.PodDisruptionBudget {
	for _, o := range q.existing(f.Objects, len(f.Objects)) {
		for _, stored := range q.Store.List(api.PodDisruptionBudgets, o.object.GetNamespace(), nil) {
			b := stored.(*policyv1.PodDisruptionBudget)
			selector, err := metav1.LabelSelectorAsSelector(b.Spec.Selector)
			if err == nil && o.resource == api.Pods && b.Status.DisruptionsAllowed == 0 && selector.Matches(labels.Set(o.object.GetLabels())) {
				return b
			}
		}
	}
	return nil
}

// condition explains an expectation or a wait that is about objects.
func (q *inquiry) condition(f *reports.Finding, reading *reports.Reading) reports.Explanation {
	suspects := q.suspectsAt(f)
	x, related := q.bySuspects(f, fallingShort(f, reading), suspects)
	if x.Established && reading.Topic == reports.TopicUnready {
		x.Focus = cmp.Or(q.part(reading.Subject), x.Focus)
		return x
	}
	if i := slices.IndexFunc(suspects.all, (*suspect).hasReason); related == nil && i >= 0 {
		related = suspects.all[i]
	}
	state := ""
	if related != nil {
		state = "at that time, " + related.state(0, q.Redact)
	}
	x = known(q.Refusal, cmp.Or(state, q.otherFinding(), q.saturation()), q.lastAct(f))
	x.Focus = q.part(reading.Subject)
	return x
}

// bySuspects explains why the objects of a finding are not ready. It also returns the suspect that belongs to them, or nil.
func (q *inquiry) bySuspects(f *reports.Finding, objects []reports.Ref, l lineup) (reports.Explanation, *suspect) {
	var own []*suspect
	seen := map[*suspect]bool{}
	for _, o := range objects {
		for _, s := range l.behind[o] {
			repeatsFinding := f.Source == reports.SourceObject && s.owners[0] == o
			if !seen[s] && !repeatsFinding && (s.hasReason() || s.owners[0].Kind == api.Pods.Kind) {
				own, seen[s] = append(own, s), true
			}
		}
	}
	if len(own) == 0 {
		return reports.Explanation{}, nil
	}
	first := blame(own)
	if !first.hasReason() {
		return reports.Explanation{}, first
	}
	alike := 0
	for _, s := range own {
		if s.reason == first.reason && s.owners[0].Kind == first.owners[0].Kind {
			alike++
		}
	}
	x := reports.Explanation{Text: first.state(alike-1, q.Redact), Sequel: first.sequel(), Established: true, Focus: q.part(nameOf(first.workload))}
	if a := q.actOn(first, f); a != nil {
		x.After = q.describe(a)
	}
	return x, first
}

// before returns the acts up to the time of a finding.
func (q *inquiry) before(f *reports.Finding) []Act {
	if i := slices.IndexFunc(q.Acts, func(a Act) bool { return f.At != nil && a.At > *f.At }); i >= 0 {
		return q.Acts[:i]
	}
	return q.Acts
}

// actOn returns the last act on a suspect, its owners or its node, or nil. The first step of a run, which sets things up, does not count.
func (q *inquiry) actOn(s *suspect, f *reports.Finding) *Act {
	node := reports.Ref{Kind: api.Nodes.Kind, Name: s.node}
	for i, a := range slices.Backward(q.before(f)) {
		hit := slices.Contains(a.Objects, node) || s.reason != reasonNodeDown && s.reason != reasonNodeNotReady && s.belongsTo(a.Objects)
		if hit && (i > 0 || a.Step.Fault) {
			return &a
		}
	}
	return nil
}

// lastAct names the last act before a finding, or returns "".
func (q *inquiry) lastAct(f *reports.Finding) string {
	acts := q.before(f)
	if len(acts) == 0 {
		return ""
	}
	return "it came after " + q.describe(&acts[len(acts)-1])
}

// otherFinding returns the first finding about an object at the end of the run, or "".
func (q *inquiry) otherFinding() string {
	for i := range q.findings {
		if f := &q.findings[i]; f.Source == reports.SourceObject && !f.Undecided {
			return "at the end, " + firstSentence(q.Redact(f.String()))
		}
	}
	return ""
}

// saturation names the first resource that the control plane ran out of, or returns "".
func (q *inquiry) saturation() string {
	if len(q.report.Saturated()) == 0 {
		return ""
	}
	return "the control plane was saturated"
}

// part returns a name if the report has a part with it, and otherwise "".
func (q *inquiry) part(name string) string {
	if q.report.HistoryOf(name) == nil {
		return ""
	}
	return name
}

// Concerned returns the names of the parts that a report should have because findings are about them.
func (e *Exhibits) Concerned(report *reports.Report) (names []string) {
	findings := report.Findings()
	for _, f := range findings[:min(len(findings), maxExplained)] {
		for _, o := range f.Objects[:min(len(f.Objects), maxObjects)] {
			names = append(names, nameOf(o))
		}
	}
	for i := range report.Traffic {
		for _, l := range report.Traffic[i].Losses {
			names = append(names, e.workloadOf(l.Pod))
		}
	}
	return names
}

// workloadOf returns the name of the workload that a pod belongs to, or "" if it has none.
func (e *Exhibits) workloadOf(key string) string {
	pod, exists := e.Store.Get(api.Pods, key)
	if !exists {
		return e.workloadOfRemoved[key]
	}
	return e.workload(pod)
}

// NoteRemovals remembers the workloads of the pods that a commit removes, because requests may have been lost at them.
func (e *Exhibits) NoteRemovals(c *cluster.Commit) {
	for i := range c.Changes {
		if change := &c.Changes[i]; change.Resource == api.Pods && change.New == nil && change.Old != nil {
			if e.workloadOfRemoved == nil {
				e.workloadOfRemoved = map[string]string{}
			}
			e.workloadOfRemoved[change.Key] = e.workload(change.Old)
		}
	}
}

func (e *Exhibits) workload(pod api.Object) string {
	if owner := health.OwnerOf(e.Store, pod); owner.Object != nil && owner.Object != pod {
		return nameOf(owner.Ref)
	}
	return ""
}
