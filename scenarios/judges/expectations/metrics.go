package expectations

import (
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
)

// metricChecker is implemented by a Source that can say why a metric has no value.
type metricChecker interface {
	// CheckMetric returns an error if no series can have the name and labels.
	CheckMetric(name string, labels map[string]string) error
}

// metricCall is a call of metric with its computed arguments.
type metricCall struct{ name, selector string }

func (c metricCall) String() string {
	if c.selector == "" {
		return fmt.Sprintf("metric('%s')", c.name)
	}
	return fmt.Sprintf("metric('%s', '%s')", c.name, c.selector)
}

// metricReads has the calls of metric that an expression has made.
type metricReads struct {
	hadValue map[metricCall]bool
	// missed are those without a value at first.
	missed []missedMetric
	// unknown says why a metric that the last evaluation has read is not known, if that is so.
	unknown string
}

type missedMetric struct {
	metricCall
	labels map[string]string
}

// Metric implements expressions.View.
func (v view) Metric(name string, want map[string]string) (float64, bool) {
	value, found := v.Source.Metric(name, want)
	r, call := v.metrics, metricCall{name, labels.Set(want).String()}
	if name == catalogue.IngressRequests {
		r.unknown = v.judge.whyUnknown("", "", nil)
	}
	had, seen := r.hadValue[call]
	if !seen && !found {
		r.missed = append(r.missed, missedMetric{call, maps.Clone(want)})
	}
	if r.hadValue == nil {
		r.hadValue = map[metricCall]bool{}
	}
	r.hadValue[call] = had || found
	return value, found
}

// valueless returns the calls that have never had a value.
func (r *metricReads) valueless() []missedMetric {
	return slices.DeleteFunc(slices.Clone(r.missed), func(m missedMetric) bool { return r.hadValue[m.metricCall] })
}

// rejectUnknownMetrics fails an expectation that has read a metric which cannot exist. That is only certain at the end of a whole run, because
// metrics, and the objects that their labels name, can appear at any time.
func (t *trial) rejectUnknownMetrics() {
	checker, ok := t.judge.sources[""].Source.(metricChecker)
	if !ok || t.spec.AllowEmpty {
		return
	}
	for _, m := range t.watch.metrics.valueless() {
		err := checker.CheckMetric(m.name, m.labels)
		if err == nil {
			continue
		}
		if t.result.Verdict == reports.Held {
			t.result.Verdict, t.result.Problem = reports.Failed, t.problem(reports.CodeExpectationVacuous, "NoMetric")
			t.result.Message = fmt.Sprintf("passed, but %v never had a value: %v", m.metricCall, err)
			return
		}
		t.result.Message += fmt.Sprintf("; %v: %v", m.metricCall, err)
		if t.result.Reading != nil && t.lastProblem != "" {
			t.result.Reading = &reports.Reading{Seen: fmt.Sprintf("%v: %v", m.metricCall, err)}
		}
		return
	}
}
