package verdict

import (
	"fmt"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/known"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/observe/pods"
)

// FigureOf returns what a measure asks for.
func FigureOf(m *format.Measure) catalogue.Figure {
	f := catalogue.Figure{
		Metric: m.Metric, Step: m.Fault, Labels: m.Labels, Percentile: m.Percentile,
		From: m.From.String(), Until: m.Until.String(), Selector: m.Selector,
	}
	if m.Objective != "" {
		f.Metric, f.Percentile = m.Objective, ObjectivePercentile
	}
	return f
}

// reading is the value of a measure: seconds where it is a time.
type reading struct {
	// most is what the value may still become. It is more than the value if the run has ended before something that counts.
	value, most float64
	// unfinished counts the pods, jobs or calls that never got there, and remark says so.
	unfinished int64
	remark     string
	// step is the step that a convergence or a duration is about, and episode has ended that convergence.
	step    string
	episode *reports.Episode
	// certain is the value without the episodes whose cause is uncertain. It is nil if there are none.
	certain *reading
	// isCutOff is true for a lower bound for which nothing has gone wrong, and the run has only lacked time.
	isCutOff bool
	// limit is the bound of an objective.
	limit format.Bound
	// slowest is nil if the value is not about pods.
	slowest    func() []pods.Wait
	example    metrics.Example
	hasExample bool
}

// namedPods is the number of the slowest pods that a missed bound names.
const namedPods = 3

func exactly(value float64) reading { return reading{value: value, most: value} }

// Measure compares a metric with its bounds at the end of the run. A measure without a bound always holds. If it has no value, its
// message says why.
func (r *Result) Measure(asked *format.Measure) reports.Measure {
	x, err := r.read(r.scopeOf(asked))
	m := *asked
	if m.Objective != "" {
		m.Max = x.limit
	}
	row := reports.Measure{ID: m.ID, Metric: FigureOf(&m).String(), Bound: boundText(&m), Verdict: reports.Held, Step: x.step}
	if r.UnknownLosses != "" && (m.Metric == catalogue.LostRequests || m.Metric == catalogue.IngressRequests) {
		r.judgeUnknown(&row, &m)
		return row
	}
	if err != nil {
		r.judgeMissing(&row, &m, err)
		return row
	}
	row.Value, row.AtLeast, row.Unfinished, row.Remark = &x.value, x.most > x.value, x.unfinished, x.remark
	if x.hasExample {
		if r.examples == nil {
			r.examples = map[string]metrics.Example{}
		}
		r.examples[m.ID] = x.example
	}
	r.judge(&row, &m, &x)
	if row.LastEpisode = x.episode; x.episode != nil && (row.Verdict != reports.Held || row.AtLeast || x.episode.IsUncertain()) {
		row.Remark = remarkOf(&x)
	}
	return row
}

func remarkOf(x *reading) string {
	if x.episode == nil {
		return x.remark
	}
	return strings.TrimSuffix(x.episode.String()+"; "+x.remark, "; ")
}

// possible returns the values that a reading may have.
func (x *reading) possible() known.Range { return known.Range{Least: x.value, Most: x.most} }

// compare answers whether values meet each bound of a measure. They meet a bound that is not set.
func compare(values known.Range, m *format.Measure) (meetsMin, meetsMax known.Answer) {
	meetsMin, meetsMax = known.Yes, known.Yes
	if m.Min.Set {
		meetsMin = known.Exactly(m.Min.Value).AtMost(values)
	}
	if m.Max.Set {
		meetsMax = values.AtMost(known.Exactly(m.Max.Value))
	}
	return meetsMin, meetsMax
}

// meets answers whether values meet both bounds of a measure.
func meets(values known.Range, m *format.Measure) known.Answer {
	meetsMin, meetsMax := compare(values, m)
	return meetsMin.And(meetsMax)
}

// dependsOnGuess reports whether the verdict would be another without the episodes whose cause is uncertain.
func (x *reading) dependsOnGuess(m *format.Measure) bool {
	if x.certain == nil {
		return false
	}
	with, without := meets(x.possible(), m), meets(x.certain.possible(), m)
	return with != without && (with == known.Yes || without == known.Yes || x.certain.most == x.certain.value)
}

// judgeUnknown judges a count of requests that may have any value.
func (r *Result) judgeUnknown(row *reports.Measure, m *format.Measure) {
	row.Message = row.Metric + " is not known: " + r.UnknownLosses
	if meets(known.AtLeast(0), m) != known.Yes {
		row.Verdict, row.Problem = reports.NotSeen, r.problem(reports.CodeUnknownInput)
	}
}

func (r *Result) judgeMissing(row *reports.Measure, m *format.Measure, why error) {
	if row.Message = why.Error(); !hasBound(m) {
		return
	}
	row.Verdict, row.Problem = reports.Failed, r.problem(reports.CodeMeasureMissing)
	if r.Broken {
		row.Verdict = reports.NotSeen
	} else if r.CutOff {
		row.Verdict, row.Message = reports.NotSeen, row.Title()+" had no value when the run was cut off"
	}
}

// judge lets a bound hold only if it holds for every value that the measure may still get. A lower bound within its limit fails
// only if the run has waited until nothing more was due, so that what it counts never happens.
func (r *Result) judge(row *reports.Measure, m *format.Measure, x *reading) {
	seen := fmt.Sprintf("%s is %.4g", row.Metric, x.value)
	if row.AtLeast {
		seen = fmt.Sprintf("%s is at least %.4g", row.Metric, x.value)
	}
	meetsMin, meetsMax := compare(x.possible(), m)
	switch {
	case x.dependsOnGuess(m):
		row.Verdict, row.Problem = reports.NotSeen, r.problem(reports.CodeMeasureUncertain)
		row.Message = fmt.Sprintf("%s, and %.4g without what has an uncertain cause; %s was wanted", seen, x.certain.value, row.Bound)
	case meetsMax == known.No:
		row.Verdict, row.Message = reports.Failed, seen+", more than "+m.Max.Text
		row.Problem = outOfBounds(r.problem(reports.CodeMeasureOutOfBounds), x.value, "<=", m.Max.Value)
	case meetsMin == known.No:
		row.Verdict, row.Message = reports.Failed, seen+", less than "+m.Min.Text
		row.Problem = outOfBounds(r.problem(reports.CodeMeasureOutOfBounds), x.value, ">=", m.Min.Value)
	case meetsMin.And(meetsMax) == known.Undecided:
		row.Verdict, row.Message = reports.Failed, seen+", which does not show that it is "+row.Bound
		row.Problem = r.problem(reports.CodeMeasureIncomplete)
		if r.EndedEarly || x.isCutOff {
			row.Verdict, row.Problem.Code = reports.NotSeen, reports.CodeMeasureMissing
		} else if r.TimedOut || meetsMax == known.Yes {
			row.Verdict = reports.NotSeen
		}
	default:
		return
	}
	if remark := remarkOf(x); remark != "" {
		row.Message += ": " + remark
	}
	if x.slowest != nil && meetsMax != known.Yes {
		for i, w := range x.slowest() {
			if i > 0 && !w.Unfinished && w.Time.Seconds() <= m.Max.Value {
				break
			}
			row.Slowest = append(row.Slowest, reports.SlowPod{
				Pod: w.Pod.Ref(), Workload: w.Pod.Workload, Step: w.Pod.Step,
				Created: w.Pod.Created.Sub(r.origin).Seconds(), Seconds: w.Time.Seconds(), Unfinished: w.Unfinished,
			})
		}
	}
	if len(row.Slowest) > 0 {
		row.Message += "; the slowest pods: " + row.SlowestText()
	}
}

// outOfBounds adds the comparison that a measure has failed.
func outOfBounds(p *reports.Problem, seen float64, operator string, bound float64) *reports.Problem {
	p.Value = &reports.Value{Seen: fmt.Sprint(seen), Operator: operator, Bound: fmt.Sprint(bound)}
	return p
}

func boundText(m *format.Measure) string {
	switch {
	case m.Max.Set && m.Min.Set:
		return fmt.Sprintf("from %s to %s", m.Min.Text, m.Max.Text)
	case m.Max.Set:
		return "at most " + m.Max.Text
	case m.Min.Set:
		return "at least " + m.Min.Text
	}
	switch row, _ := catalogue.Find(m.Metric); row.Better {
	case catalogue.Lower:
		return reports.LowerIsBetter
	case catalogue.Higher:
		return reports.HigherIsBetter
	}
	return reports.NoThreshold
}
