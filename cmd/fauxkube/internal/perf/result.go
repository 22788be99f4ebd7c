package perf

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/workloads/schedulerperf"
)

// Result has a tally for each workload of scheduler_perf that has run.
type Result struct {
	Tallies []*reports.Tally
	Notes   []reports.Note

	results []*schedulerperf.Result
	splits  []reports.Split
	seed    uint64
	stopped bool
}

// HasFigures reports whether anything was measured.
func (r *Result) HasFigures() bool { return len(r.results) > 0 }

// WriteJSON writes the figures as DataItems for perf-dash.
func (r *Result) WriteJSON(w io.Writer) error {
	_, err := w.Write(schedulerperf.JSON(r.results...))
	return err
}

// Sheet returns the result for people.
func (r *Result) Sheet() *sheet.Sheet {
	ran := units.Count(len(r.Tallies), "workload")
	s := &sheet.Sheet{Status: sheet.Held, Subject: fmt.Sprintf("scheduler_perf, seed %d", r.seed), Reason: ran + " ran to the end", Sections: r.throughputs()}
	if len(r.splits) > 0 {
		s.Sections = append(s.Sections, r.whereTimeWent())
	}
	notes, failed := slices.Clone(r.Notes), 0
	for _, t := range r.Tallies {
		failed += min(len(t.Findings), 1)
		notes = append(notes, t.Notes...)
	}
	if s.Findings = r.causes(); failed > 0 {
		s.Status, s.Reason = sheet.Failed, fmt.Sprintf("%d of %s did not run to the end", failed, ran)
	} else if r.stopped {
		s.Status, s.Reason = sheet.Undecided, "stopped after "+ran
	}
	wording.AddNotes(s, notes...)
	return s
}

// particulars matches what differs between workloads that fail for one cause: counts, and the name of a pod.
var particulars = regexp.MustCompile(`\bpod \S+ is|\b[0-9]+[ /]`)

// causes returns a finding for each way in which an operation of a file has failed.
func (r *Result) causes() (all []sheet.Finding) {
	known := map[string]int{}
	for _, t := range r.Tallies {
		for _, f := range t.Findings {
			key := t.File + particulars.ReplaceAllString(strings.TrimPrefix(f.Message, t.Name), "") //wording:allow A workload's error has only a text.
			if i, found := known[key]; found {
				all[i].Affects, all[i].Details = append(all[i].Affects, t.Name), append(all[i].Details, f.Message)
				continue
			}
			known[key] = len(all)
			all = append(all, sheet.Finding{Text: t.File + ": " + f.Message, Affects: []string{t.Name}, Facts: []sheet.Fact{
				{Label: sheet.NotTried, Text: "check that operation's counts and templates against the nodes that the workload creates"},
				sheet.Repeat(f.Repeat),
			}})
		}
	}
	return all
}

// throughputs returns a table for each clock, with a row for each measurement.
func (r *Result) throughputs() []sheet.Section {
	var simulated, onHost [][]string
	for _, result := range r.results {
		for _, item := range result.Items {
			if name := item.Labels["Name"]; item.Labels["Metric"] == schedulerperf.SimulatedThroughput {
				simulated = append(simulated, figures(name, item.Data))
				onHost = append(onHost, append(figures(name, hostFigures(result, name)), verdictOf(result, name)))
			}
		}
	}
	if len(simulated) == 0 {
		return nil
	}
	header := []string{"measurement", "average", "p50", "p99", "upstream's threshold"}
	return []sheet.Section{
		{Title: "Simulated pods/s, by the cost model; they repeat with the seed", Shown: sheet.EvenQuiet, Table: sheet.Table(header[:4], simulated)},
		{Title: "Host pods/s, the simulator's speed on this machine; no run fails by a threshold", Shown: sheet.EvenQuiet, Table: sheet.Table(header, onHost)},
	}
}

func figures(name string, data map[string]float64) []string {
	if name = strings.TrimPrefix(name, schedulerperf.NamePrefix); len(data) == 0 {
		return []string{name, "-", "-", "-"}
	}
	rate := func(key string) string { return units.Number(data[key]) + " pods/s" }
	return []string{name, rate("Average"), rate("Perc50"), rate("Perc99")}
}

func hostFigures(r *schedulerperf.Result, name string) map[string]float64 {
	for _, item := range r.Items {
		if item.Labels["Metric"] == schedulerperf.Throughput && item.Labels["Name"] == name {
			return item.Data
		}
	}
	return nil
}

func verdictOf(r *schedulerperf.Result, name string) string {
	var words []string
	for _, v := range r.Verdicts {
		if v.Name != name {
			continue
		}
		sign, word := ">", "met"
		if v.ExpectLower {
			sign = "<"
		}
		switch {
		case v.Missing != "":
			word = v.Missing
		case !v.Met():
			word = "not met"
		}
		what := fmt.Sprintf("%s %g: %s", sign, v.Threshold, word)
		if v.Metric != schedulerperf.Throughput || v.Bucket != "Average" {
			what = v.Metric + " " + v.Bucket + " " + what
		}
		words = append(words, what)
	}
	if len(words) == 0 {
		return "-"
	}
	return strings.Join(words, "; ")
}
