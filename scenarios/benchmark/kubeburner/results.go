package kubeburner

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
)

// metadata describes the cluster in every document. Simulator is not one of kube-burner's keys.
type metadata struct {
	Version   string `json:"k8sVersion"`
	Nodes     int    `json:"totalNodes"`
	Simulator string `json:"simulator"`
	Increment string `json:"incrementalLoadUUID,omitempty"`
}

// header has the fields of every document of a measurement.
type header struct {
	Timestamp time.Time `json:"timestamp"`
	Metric    string    `json:"metricName"`
	UUID      string    `json:"uuid"`
	Job       string    `json:"jobName"`
	Churn     bool      `json:"churnMetric,omitempty"`
	Metadata  metadata  `json:"metadata"`
}

type origin struct {
	Namespace string `json:"namespace"`
	Iteration int    `json:"jobIteration"`
	Replica   int    `json:"replica"`
}

// quantiles is the document that sums up one condition.
type quantiles struct {
	Name string `json:"quantileName"`
	P99  int64  `json:"P99"`
	P95  int64  `json:"P95"`
	P50  int64  `json:"P50"`
	Min  int64  `json:"min"`
	Max  int64  `json:"max"`
	Avg  int64  `json:"avg"`
	header
}

// statistics are the metrics that thresholds can name.
var statistics = []string{"Avg", "P50", "P95", "P99", "Max"}

func (q quantiles) get(statistic string) int64 {
	return []int64{q.Avg, q.P50, q.P95, q.P99, q.Max}[slices.Index(statistics, statistic)]
}

// newQuantiles sums up at least one value. A percentile between two ranks is the mean of the values at these ranks, as with
// montanaflynn/stats v0.7.1, which kube-burner uses.
func newQuantiles(values []int64) quantiles {
	sorted := slices.Sorted(slices.Values(values))
	percentile := func(percent float64) int64 {
		rank := float64(percent / 100 * float64(len(sorted)))
		below := max(int(rank), 1)
		if rank <= float64(below) {
			return sorted[below-1]
		}
		return (sorted[below-1] + sorted[below]) / 2
	}
	var sum float64
	for _, v := range sorted {
		sum += float64(v)
	}
	return quantiles{
		P99: percentile(99), P95: percentile(95), P50: percentile(50), Min: sorted[0], Max: sorted[len(sorted)-1], Avg: int64(sum / float64(len(sorted))),
	}
}

// summary is a jobSummary. NotMeasured is not one of kube-burner's keys.
type summary struct {
	Start       time.Time  `json:"timestamp"`
	End         time.Time  `json:"endTimestamp"`
	ChurnStart  time.Time  `json:"churnStartTimestamp,omitzero"`
	ChurnEnd    time.Time  `json:"churnEndTimestamp,omitzero"`
	Elapsed     float64    `json:"elapsedTime"`
	UUID        string     `json:"uuid"`
	Metric      string     `json:"metricName"`
	Config      *jobConfig `json:"jobConfig"`
	Passed      bool       `json:"passed"`
	Errors      string     `json:"executionErrors,omitempty"`
	NotMeasured []string   `json:"notMeasured,omitempty"`
	metadata
}

// results has what kube-burner's local indexer would write.
type results struct {
	documents map[string][]any // by the name of the file
	summaries []*summary
	// exceeded has the thresholds that were exceeded. They fail the run as measures, not as steps.
	exceeded []error
}

func (r *results) begin(job *jobConfig, at time.Time) *summary {
	s := &summary{Start: at, Metric: "jobSummary", Config: job}
	r.summaries = append(r.summaries, s)
	return s
}

func (r *results) index(name string, documents []any) {
	if r.documents == nil {
		r.documents = map[string][]any{}
	}
	r.documents[name] = append(r.documents[name], documents...)
}

// problems returns why the benchmark has not passed. As for kube-burner, they are the same for all jobs.
func (d *driver) problems(findings []reports.Finding) []error {
	all := slices.Concat(d.failures, d.results.exceeded)
	switch {
	case d.fatal != nil:
		all = append(all, d.fatal)
	case !d.finished:
		all = append(all, errors.New("the run ended before the benchmark"))
	}
	if len(all) == 0 { // Otherwise the findings would repeat them.
		for _, f := range findings {
			all = append(all, errors.New(f.String()))
		}
	}
	return all
}

// Files implements benchmark.Driver.
func (d *driver) Files(findings []reports.Finding) (files []benchmark.File) {
	all := map[string][]any{}
	maps.Copy(all, d.results.documents)
	for _, s := range d.results.summaries {
		if s.End.IsZero() {
			s.End = d.run.Now()
		}
		problems := d.problems(findings)
		s.UUID, s.Elapsed, s.NotMeasured = d.uuid, s.End.Sub(s.Start).Round(time.Second).Seconds(), d.omitted
		s.Version, s.Nodes, s.Simulator = d.metadata.Version, d.metadata.Nodes, d.metadata.Simulator
		if s.Passed, s.Errors = len(problems) == 0, summarize(problems); !s.Config.SkipIndexing {
			all[s.Metric] = append(all[s.Metric], s)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if len(all[name]) == 0 {
			continue
		}
		data, err := json.Marshal(all[name])
		if err != nil {
			panic(fmt.Sprintf("kubeburner: %s: %v", name, err))
		}
		files = append(files, benchmark.File{Name: name + ".json", Data: data})
	}
	return files
}
