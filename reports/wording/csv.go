package wording

import (
	"cmp"
	"encoding/csv"
	"io"
	"strconv"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/figures"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// WriteCSV writes everything that was measured in some runs, a value in each row. The columns scenario, seed, table, name and labels say
// what it is; at is when it was, in simulated seconds since the steps began, or empty.
func WriteCSV(w io.Writer, runs []*reports.Report) error {
	out := csv.NewWriter(w)
	write := func(cells ...string) { _ = out.Write(cells) } // Error returns it at the end.
	write("scenario", "seed", "table", "name", "labels", "at", "value", "unit")
	for _, r := range runs {
		scenario, seed := layout.TextCell(r.Scenario.Name), strconv.FormatUint(r.Seed, 10)
		for _, f := range figures.Raw(r) {
			at := ""
			if f.At != nil {
				at = strconv.FormatFloat(*f.At, 'f', -1, 64)
			}
			value := strconv.FormatFloat(f.Value, 'f', -1, 64)
			write(scenario, seed, f.Table, layout.TextCell(f.Name), layout.TextCell(f.Labels), at, value, f.Unit)
		}
	}
	out.Flush()
	return out.Error()
}

// PodsCSVHeader is the first line of the table of pods as CSV.
const PodsCSVHeader = "scenario,candidate,seed,namespace,pod,kind,workload,step,node,created,bound,running,ready,ended,gone," +
	"scheduling_latency,startup\n"

// WritePodsCSV writes a row for each pod of some runs.
func WritePodsCSV(w io.Writer, runs []*reports.Report) error {
	_, err := io.WriteString(w, PodsCSVHeader)
	for _, r := range runs {
		err = cmp.Or(err, WritePodRows(w, r.Scenario.Name, "", r.Seed, r.Pods))
	}
	return err
}

// WritePodRows writes the rows of one run. candidate is empty outside of a comparison.
func WritePodRows(w io.Writer, scenario, candidate string, seed uint64, pods []reports.Pod) error {
	out := csv.NewWriter(w)
	for i := range pods {
		p := &pods[i]
		row := []string{
			scenario, candidate, strconv.FormatUint(seed, 10), p.Namespace, p.Name, p.Workload.Kind, p.Workload.Name, p.Step, p.Node,
		}
		for j := range row {
			row[j] = layout.TextCell(row[j])
		}
		for _, seconds := range []*float64{&p.Created, p.Bound, p.Running, p.Ready, p.Ended, p.Gone, p.SchedulingLatency, p.Startup} {
			if row = append(row, ""); seconds != nil {
				row[len(row)-1] = strconv.FormatFloat(*seconds, 'f', 9, 64)
			}
		}
		_ = out.Write(row) // Error returns any failure at the end.
	}
	out.Flush()
	return out.Error()
}
