package calibrate

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Scrape is what one process answered to a request for /metrics. It keeps only the series that fits use.
type Scrape struct {
	file string
	at   time.Time
	// components has several if they share the process, and with it the registry of metrics, as in k3s.
	components []*component
	samples    map[string][]*model.Sample
}

// series selects the samples of a metric. If label is set, its value must be one of values, or with except none of them.
type series struct {
	name   string
	label  model.LabelName
	values []string
	except bool
}

func metric(name string) series { return series{name: name} }

func (s series) with(label model.LabelName, values ...string) series {
	return series{name: s.name, label: label, values: values}
}

func (s series) without(label model.LabelName, values ...string) series {
	return series{name: s.name, label: label, values: values, except: true}
}

// sum adds up the selected samples.
func (s *Scrape) sum(of series) (sum float64) {
	for _, sample := range s.samples[of.name] {
		if of.label == "" || slices.Contains(of.values, string(sample.Metric[of.label])) != of.except {
			sum += float64(sample.Value)
		}
	}
	return sum
}

func (s *Scrape) has(name string) bool { return len(s.samples[name]) > 0 }

// sharesProcess reports whether the process of s runs several components. Another scrape may show that, because an embedded etcd can
// have an endpoint of its own.
func (s *Scrape) sharesProcess(all []*Scrape) bool {
	return len(s.components) > 1 || s.has(startTime) && slices.ContainsFunc(all, func(other *Scrape) bool {
		return len(other.components) > 1 && other.sum(metric(startTime)) == s.sum(metric(startTime))
	})
}

// unixTime matches seconds since 1970 in the name of a file, as date +%s and date +%s.%N print them.
var unixTime = regexp.MustCompile(`(?:^|\D)([12]\d{9}(?:\.\d{1,9})?)(?:\D|$)`)

// Parse reads a scrape in Prometheus' text format. The format has no time: it is the Unix time in the file's name, or else modified.
func Parse(file string, data []byte, modified time.Time) (*Scrape, error) {
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(data))
	if wrong := new(expfmt.ParseError); errors.As(err, wrong) {
		return nil, &format.Error{File: file, Line: wrong.Line, What: "this is not Prometheus' text format: " + wrong.Msg}
	}
	s := &Scrape{file: file, at: modified}
	if err == nil {
		err = s.keep(families)
	}
	if err != nil {
		return nil, &format.Error{File: file, What: err.Error(), Cause: err}
	}
	if m := unixTime.FindStringSubmatch(filepath.Base(file)); m != nil {
		seconds, _ := strconv.ParseFloat(m[1], 64) // The pattern admits only numbers.
		s.at = time.UnixMilli(int64(math.Round(seconds * 1000)))
	}
	return s, nil
}

// keep finds out whose metrics these are, and keeps those that are needed.
func (s *Scrape) keep(families map[string]*dto.MetricFamily) error {
	var markers, needed []string
	for _, c := range components {
		markers = append(markers, c.markers[0])
		if slices.ContainsFunc(c.markers, func(name string) bool { return families[name] != nil }) {
			s.components, needed = append(s.components, c), append(needed, c.metrics()...)
		}
	}
	if s.components == nil {
		return fmt.Errorf("this is not a scrape of an API server, a scheduler, a controller manager or etcd: it has none of %s", strings.Join(markers, ", "))
	}
	s.samples = map[string][]*model.Sample{}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(needed))) {
		family := families[name]
		if i := strings.LastIndexByte(name, '_'); family == nil {
			family = families[name[:i]] // The _sum, _count or _bucket of a histogram.
		}
		if family == nil {
			continue
		}
		samples, err := expfmt.ExtractSamples(&expfmt.DecodeOptions{}, family)
		if err != nil {
			return err
		}
		for _, sample := range samples {
			if string(sample.Metric[model.MetricNameLabel]) != name {
				continue
			}
			if v := float64(sample.Value); !(v >= 0 && v <= 1e18) && !slices.Contains(nodeCounts, name) { // So that NaN is refused too.
				return fmt.Errorf("%s is %v: want a number from 0 to 1e18", name, v)
			}
			s.samples[name] = append(s.samples[name], sample)
		}
	}
	for _, name := range []string{cpuSeconds, startTime} {
		if n := len(s.samples[name]); n > 1 {
			return fmt.Errorf("this has %s %d times: want the answer of one process to /metrics", name, n)
		}
	}
	return nil
}
