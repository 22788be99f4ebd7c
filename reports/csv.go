package reports

import (
	"encoding/csv"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// WriteCSV writes everything that was measured in some runs, a value in each row. The columns scenario, seed, table, name and labels say what
// it is; at is when it was, in simulated seconds since the steps began, or empty.
func WriteCSV(w io.Writer, runs []*Report) error {
	c := &csvWriter{out: csv.NewWriter(w)}
	c.write("scenario", "seed", "table", "name", "labels", "at", "value", "unit")
	for _, r := range runs {
		c.run = r
		c.steps()
		c.verdicts()
		c.measurements()
		c.history()
		c.stepTotals()
		c.storeLoad()
	}
	c.out.Flush()
	return c.out.Error()
}

type csvWriter struct {
	out *csv.Writer
	run *Report
}

func (c *csvWriter) write(cells ...string) {
	_ = c.out.Write(cells) // Error returns it at the end.
}

func (c *csvWriter) row(table, name, labels string, at *float64, value float64, unit string) {
	when := ""
	if at != nil {
		when = strconv.FormatFloat(*at, 'f', -1, 64)
	}
	seed, number := strconv.FormatUint(c.run.Seed, 10), strconv.FormatFloat(value, 'f', -1, 64)
	c.write(textCell(c.run.Scenario.Name), seed, table, textCell(name), textCell(labels), when, number, unit)
}

// formulaStart matches the characters with which spreadsheets begin a formula, at the start of a cell. In many locales a semicolon
// separates cells, and quotes in the middle of such a cell protect neither it nor a line break.
var formulaStart = regexp.MustCompile(`(^|[;\n])([\s"]*[-=+@＝＋－＠])`)

// textCell returns a cell that spreadsheets read as text: it puts an apostrophe before what could be a formula.
func textCell(text string) string {
	return formulaStart.ReplaceAllString(layout.Printable(text), "$1'$2")
}

func (c *csvWriter) steps() {
	for i := range c.run.Timeline {
		s := &c.run.Timeline[i]
		if s.Started != nil && s.Ended != nil {
			c.row("steps", s.ID, "duration", s.Started, *s.Ended-*s.Started, "s")
		}
		if s.Convergence != nil {
			c.row("steps", s.ID, "convergence", s.Ended, *s.Convergence, "s")
		}
	}
}

// verdicts are 1 for what held, 0 for what did not, and -1 for what was not decided.
func (c *csvWriter) verdicts() {
	held := func(v Verdict) float64 { return map[Verdict]float64{Held: 1, NotSeen: -1}[v] }
	c.row("run", "held", "", nil, held(c.run.Verdict()), "")
	for i := range c.run.Expectations {
		e := &c.run.Expectations[i]
		c.row("expectations", e.ID, e.Kind, e.At, held(e.Verdict), "")
	}
	for i := range c.run.Measures {
		if m := &c.run.Measures[i]; m.Value != nil {
			c.row("measures", m.Metric, m.Bound, nil, *m.Value, "")
		}
	}
}

func (c *csvWriter) measurements() {
	for i := range c.run.Latencies {
		l := &c.run.Latencies[i]
		labels := func(statistic string) string { return strings.Trim(l.Labels+","+statistic, ",") }
		c.row("latencies", l.Name, labels("count"), nil, float64(l.Count), "")
		c.row("latencies", l.Name, labels("p50"), nil, l.P50, "ms")
		c.row("latencies", l.Name, labels("p90"), nil, l.P90, "ms")
		c.row("latencies", l.Name, labels("p99"), nil, l.P99, "ms")
		c.row("latencies", l.Name, labels("max"), nil, l.Max, "ms")
	}
	for _, s := range c.run.Starts {
		c.row("starts", s.Name, "mean", nil, s.Mean, "ms")
		c.row("starts", s.Name, "count", nil, float64(s.Pods), "")
		c.row("starts", s.Name, "p50", nil, s.P50, "ms")
		c.row("starts", s.Name, "p99", nil, s.P99, "ms")
	}
	for _, q := range c.run.Requests {
		c.row("requests", q.Client, fmt.Sprintf("verb=%s,resource=%s,code=%d", q.Verb, q.Resource, q.Code), nil, float64(q.Count), "")
	}
	for _, cost := range c.run.Costs {
		c.row("cpu", cost.Operation, "", nil, cost.CPUSeconds, "s")
	}
	for _, e := range c.run.Events {
		c.row("events", e.Reason, "type="+e.Type+",object="+e.Object, nil, float64(e.Count), "")
	}
	s := &c.run.Store
	for _, figure := range []struct {
		name  string
		value int64
	}{{"revision", s.Revision}, {"keys", s.Keys}, {"bytes", s.Bytes}, {"leader changes", s.LeaderChanges}, {"fsyncs", s.Fsyncs}} {
		c.row("store", figure.name, "", nil, float64(figure.value), "")
	}
}

// history writes the least value of each interval, and the greatest one if that differs.
func (c *csvWriter) history() {
	h := c.run.History
	if h == nil {
		return
	}
	for i := range h.Lines {
		l := &h.Lines[i]
		for j, low := range l.Low {
			at := h.From + float64(j)*h.Width
			c.row("history", l.Name, "low", &at, float64(low), "")
			if l.High[j] != low {
				c.row("history", l.Name, "high", &at, float64(l.High[j]), "")
			}
		}
	}
}

func (c *csvWriter) stepTotals() {
	totals := c.run.StepTotals
	if totals == nil {
		return
	}
	for _, t := range totals.Totals {
		for i, step := range totals.Steps {
			count, nanos := t.At(i)
			if count != 0 {
				c.row("step totals", t.Name, "step="+step+",count", nil, float64(count), "")
			}
			if nanos != 0 {
				c.row("step totals", t.Name, "step="+step+",sum", nil, float64(nanos)/1e9, "s")
			}
		}
	}
}

func (c *csvWriter) storeLoad() {
	if c.run.StoreLoad == nil {
		return
	}
	for _, w := range c.run.StoreLoad.Windows {
		c.row("store load", "answered", "", &w.At, float64(w.Answered), "")
		c.row("store load", "failed", "", &w.At, float64(w.Failed), "")
		c.row("store load", "write", "p50", &w.At, w.WriteP50, "ms")
		c.row("store load", "write", "p99", &w.At, w.WriteP99, "ms")
		c.row("store load", "read", "p50", &w.At, w.ReadP50, "ms")
		c.row("store load", "read", "p99", &w.At, w.ReadP99, "ms")
	}
}
