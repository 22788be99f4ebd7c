package openmetrics

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/metrics"
)

// Target is a process that Prometheus would scrape.
type Target struct {
	Job, Instance string
	Up            bool
}

// Recorder collects the samples of one run.
type Recorder struct {
	cluster string
	last    time.Time
	// timestamps has the end of a sample's line for each scrape.
	timestamps []string
	all        []*series
	bySource   map[*metrics.Series]*series
	up         map[string]*series // by labels
}

// series is the history of a counter, a gauge or a histogram.
type series struct {
	family, kind string
	// lines has the name and labels of each value in a sample. Only histograms have more than one.
	lines   []string
	samples []sample
}

type sample struct {
	scrape int
	values []float64
}

// NewRecorder returns a Recorder whose series have the given cluster label.
func NewRecorder(cluster string) *Recorder {
	return &Recorder{cluster: cluster, bySource: map[*metrics.Series]*series{}, up: map[string]*series{}}
}

// Scrape records the current values. Prometheus rejects two samples in one millisecond, so the second is moved to the next.
func (r *Recorder) Scrape(at time.Time, registry *metrics.Registry, controlPlane []Target) {
	r.last = time.UnixMilli(max(at.UnixMilli(), r.last.UnixMilli()+1))
	scrape := len(r.timestamps)
	r.timestamps = append(r.timestamps, fmt.Sprintf(" %.3f\n", float64(r.last.UnixMilli())/1000))
	var values []float64
	registry.Each(func(source *metrics.Series) {
		s := r.bySource[source]
		if s == nil {
			s = newSeries(source, r.labelsOf(source))
			r.bySource[source], r.all = s, append(r.all, s)
			if scrape > 0 && source.Gauge == nil { // Without a zero, rate() would miss the first increase.
				s.add(scrape-1, make([]float64, len(s.lines)))
			}
		}
		values = appendValues(values[:0], source)
		s.add(scrape, values)
	})
	for _, t := range append([]Target{{kubelet, allNodes, true}, {kubeProxy, allNodes, true}}, controlPlane...) {
		r.recordUp(scrape, t)
	}
}

func (r *Recorder) recordUp(scrape int, t Target) {
	labels := r.targetLabels(t.Job, t.Instance)
	s := r.up[labels]
	if s == nil {
		s = &series{family: "up", kind: "gauge", lines: []string{"up{" + labels + "} "}}
		r.up[labels], r.all = s, append(r.all, s)
	}
	value := 0.0
	if t.Up {
		value = 1
	}
	s.add(scrape, []float64{value})
}

func newSeries(source *metrics.Series, labels string) *series {
	name := source.Name
	if source.Histogram == nil {
		s := &series{family: name, kind: "gauge", lines: []string{name + "{" + labels + "} "}}
		if family, isTotal := strings.CutSuffix(name, "_total"); isTotal && source.Counter != nil {
			s.family, s.kind = family, "counter"
		}
		return s
	}
	s := &series{family: name, kind: "histogram"}
	source.Histogram.Each(func(upperBound float64, _ int64) {
		bound := strconv.FormatFloat(upperBound, 'g', -1, 64)
		if !strings.ContainsAny(bound, ".eI") {
			bound += ".0" // OpenMetrics' canonical form
		}
		s.lines = append(s.lines, name+"_bucket{"+labels+`,le="`+bound+`"} `)
	})
	s.lines = append(s.lines, name+"_sum{"+labels+"} ", name+"_count{"+labels+"} ")
	return s
}

// appendValues appends a value for each line of a series.
func appendValues(values []float64, s *metrics.Series) []float64 {
	switch {
	case s.Counter != nil:
		return append(values, float64(s.Counter.Value()))
	case s.Gauge != nil:
		return append(values, inBaseUnit(s.Gauge.Value(), s.Gauge.IsDuration()))
	}
	h := s.Histogram
	h.Each(func(_ float64, cumulative int64) { values = append(values, float64(cumulative)) })
	return append(values, inBaseUnit(h.Sum(), h.IsDuration()), float64(h.Count()))
}

func inBaseUnit(value int64, isDuration bool) float64 {
	if isDuration {
		return float64(value) / float64(time.Second)
	}
	return float64(value)
}

// add copies the values, unless they are those of the previous sample, as most are.
func (s *series) add(scrape int, values []float64) {
	if n := len(s.samples); n > 0 && slices.Equal(s.samples[n-1].values, values) {
		s.samples = append(s.samples, sample{scrape, s.samples[n-1].values})
		return
	}
	s.samples = append(s.samples, sample{scrape, slices.Clone(values)})
}

// Write writes all samples, ordered by metric, series and time.
func (r *Recorder) Write(w io.Writer) error {
	slices.SortFunc(r.all, func(a, b *series) int {
		return cmp.Or(cmp.Compare(a.family, b.family), cmp.Compare(a.lines[0], b.lines[0]))
	})
	out := bufio.NewWriterSize(w, 1<<18)
	var text []byte
	for i, s := range r.all {
		if i == 0 || r.all[i-1].family != s.family {
			fmt.Fprintf(out, "# TYPE %s %s\n", s.family, s.kind)
		}
		for _, sample := range s.samples {
			text = text[:0]
			for j, line := range s.lines {
				text = appendNumber(append(text, line...), sample.values[j])
				text = append(text, r.timestamps[sample.scrape]...)
			}
			_, _ = out.Write(text) // Flush returns the error.
		}
	}
	fmt.Fprintln(out, "# EOF")
	return out.Flush()
}

// appendNumber has a fast path for integers, which nearly all values are.
func appendNumber(text []byte, value float64) []byte {
	if n := int64(value); float64(n) == value {
		return strconv.AppendInt(text, n, 10)
	}
	return strconv.AppendFloat(text, value, 'g', -1, 64)
}
