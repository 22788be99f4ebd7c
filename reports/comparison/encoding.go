package comparison

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api/stablejson"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
)

// Row is a value measured in a run.
type Row struct {
	Scheduler string   `json:"scheduler"`
	Scenario  string   `json:"scenario"`
	Seed      uint64   `json:"seed"`
	Metric    string   `json:"metric"`
	At        *float64 `json:"at"`
	Value     float64  `json:"value"`
	AtLeast   bool     `json:"at_least,omitempty"`
}

// rowLines returns the rows in JSON.
func (d *Document) rowLines() [][]byte {
	var lines [][]byte
	for i := range d.runs {
		r := &d.runs[i]
		for _, m := range r.Measures {
			lines = append(lines, encode(Row{r.Scheduler, r.Scenario, r.Seed, m.Metric, m.At, m.Value, m.AtLeast}))
		}
	}
	return lines
}

func encode(value any) []byte {
	data, err := json.Marshal(value)
	if err != nil {
		panic(fmt.Sprintf("comparison: %T cannot be encoded: %v", value, err))
	}
	return data
}

// runOnHost contains a run's CPU time. It is part of the JSON, so that documents can be merged.
type runOnHost struct {
	Scheduler string `json:"scheduler"`
	Scenario  string `json:"scenario"`
	Seed      uint64 `json:"seed"`
	Decisions int    `json:"decisions"`
	Host      int64  `json:"host_ns"`
}

// runReport contains what a run reported besides its values.
type runReport struct {
	Scheduler  string              `json:"scheduler"`
	Scenario   string              `json:"scenario"`
	Seed       uint64              `json:"seed"`
	Findings   []reports.Finding   `json:"findings,omitempty"`
	Notes      []reports.Note      `json:"notes,omitempty"`
	Repeat     string              `json:"repeat,omitempty"`
	Placements string              `json:"placements,omitempty"`
	Jobs       *Jobs               `json:"jobs,omitempty"`
	Split      *reports.Split      `json:"split,omitempty"`
	Settings   map[string]string   `json:"settings,omitempty"`
	Latency    *SchedulingLatency  `json:"scheduling_latency,omitempty"`
	Replay     *reports.Replay     `json:"replay,omitempty"`
	Bounds     []catalogue.Measure `json:"lower_bounds,omitempty"`
	PodTime    *PodTime            `json:"pod_time,omitempty"`
}

// JSON returns the document in JSON, with one row per line.
func (d *Document) JSON() []byte {
	head, err := json.MarshalIndent(d, "", "  ")
	if err != nil {
		panic(fmt.Sprintf("comparison: the document cannot be encoded: %v", err))
	}
	var b bytes.Buffer
	b.Write(bytes.TrimSuffix(head, []byte("\n}")))
	var runs, reported [][]byte
	for i := range d.runs {
		r := &d.runs[i]
		runs = append(runs, encode(runOnHost{r.Scheduler, r.Scenario, r.Seed, r.Decisions, r.Host.Nanoseconds()}))
		hasDetails := r.Placements != "" || r.Jobs != nil || r.Split != nil || r.Settings != nil || r.Latency != nil || r.Replay != nil
		if len(r.Findings)+len(r.Notes)+len(r.LowerBounds) > 0 || hasDetails || r.PodTime != nil {
			reported = append(reported, encode(runReport{
				r.Scheduler, r.Scenario, r.Seed, r.Findings, r.Notes, r.Repeat, r.Placements, r.Jobs, r.Split, r.Settings, r.Latency,
				r.Replay, r.LowerBounds, r.PodTime,
			}))
		}
	}
	if len(reported) > 0 {
		writeLines(&b, "run_reports", reported)
	}
	writeLines(&b, "host_runs", runs)
	writeLines(&b, "rows", d.rowLines())
	b.WriteString("\n}\n")
	return b.Bytes()
}

// writeLines writes a list with one element per line.
func writeLines(b *bytes.Buffer, key string, lines [][]byte) {
	fmt.Fprintf(b, ",\n  %q: [", key)
	for i, line := range lines {
		if i > 0 {
			b.WriteByte(',')
		}
		b.WriteString("\n    ")
		b.Write(line)
	}
	if len(lines) > 0 {
		b.WriteString("\n  ")
	}
	b.WriteByte(']')
}

// Decode reads a document. It recomputes all results from the rows.
func Decode(r io.Reader) (*Document, error) {
	var file struct {
		Document
		Runs    []runOnHost `json:"host_runs"`
		Rows    []Row       `json:"rows"`
		Reports []runReport `json:"run_reports"`
	}
	data, err := io.ReadAll(r)
	if err != nil {
		return nil, err
	}
	if err := stablejson.Unmarshal(data, &file.Header); err != nil {
		return nil, fmt.Errorf("not the JSON of a comparison: %w", err)
	}
	if file.Version != Version {
		return nil, fmt.Errorf("not a comparison of this version: want version %q, got %q", Version, file.Version)
	}
	if err := stablejson.Unmarshal(data, &file); err != nil {
		return nil, fmt.Errorf("not the JSON of a comparison: %w", err)
	}
	if len(file.Metrics) == 0 {
		return nil, errors.New("the comparison contains no metrics")
	}
	return New(file.Header, file.Metrics, collect(file.Runs, file.Rows, file.Reports)), nil
}

// collect converts rows to runs.
func collect(hosts []runOnHost, rows []Row, reported []runReport) []Run {
	type key struct {
		scheduler, scenario string
		seed                uint64
	}
	at := map[key]int{}
	var runs []Run
	run := func(k key) *Run {
		i, ok := at[k]
		if !ok {
			i = len(runs)
			at[k] = i
			runs = append(runs, Run{Scheduler: k.scheduler, Scenario: k.scenario, Seed: k.seed})
		}
		return &runs[i]
	}
	for _, row := range rows {
		r := run(key{row.Scheduler, row.Scenario, row.Seed})
		r.Measures = append(r.Measures, catalogue.Measure{Metric: row.Metric, At: row.At, Value: row.Value, AtLeast: row.AtLeast})
	}
	for _, h := range hosts {
		r := run(key{h.Scheduler, h.Scenario, h.Seed})
		r.Decisions, r.Host = h.Decisions, time.Duration(h.Host)
	}
	for _, x := range reported {
		r := run(key{x.Scheduler, x.Scenario, x.Seed})
		r.Findings, r.Notes, r.Repeat, r.Placements, r.Jobs = x.Findings, x.Notes, x.Repeat, x.Placements, x.Jobs
		r.Split, r.Settings, r.Latency, r.Replay, r.LowerBounds = x.Split, x.Settings, x.Latency, x.Replay, x.Bounds
		r.PodTime = x.PodTime
	}
	return runs
}
