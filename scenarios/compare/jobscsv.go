package compare

import (
	"encoding/csv"
	"io"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/layout"
)

const jobsCSVHeader = "scenario,candidate,seed,index,job,queue,state,members,submit_seconds,start_seconds,end_seconds," +
	"duration_seconds,waiting_seconds,completion_seconds,lost_seconds,preemptions,nodes,cpus,gpus,memory_gib,estimate_seconds,priority\n"

var jobsCSV = rowFormat{
	of: "jobs", header: jobsCSVHeader, where: "a table of jobs, or on a scenario with Jobs",
	expects: func(r *comparison.Run) bool { return r.Jobs != nil },
	has:     func(r *comparison.Run) bool { return r.Jobs != nil && r.Jobs.Rows != nil },
	write:   func(to io.Writer, c Cell, r *comparison.Run) error { return writeJobRows(to, c, r.Jobs) },
}

func writeJobRows(to io.Writer, c Cell, j *comparison.Jobs) error {
	w, index := csv.NewWriter(to), 0
	scenario, candidate, seed := layout.TextCell(c.Scenario), layout.TextCell(c.Scheduler), strconv.FormatUint(c.Seed, 10)
	seconds := func(x float64) string { return strings.TrimSuffix(strconv.FormatFloat(x, 'f', 3, 64), ".000") }
	amount := func(x float64) string { return strconv.FormatFloat(x, 'f', -1, 64) }
	for r := range j.Rows {
		var start, end, completion string
		if r.Finished || len(r.Nodes) > 0 {
			start, end = seconds(r.Start), seconds(r.End)
		}
		if r.Finished {
			completion = seconds(r.End - r.Submit)
		}
		err := w.Write([]string{
			scenario, candidate, seed, strconv.Itoa(index), layout.TextCell(r.Name), layout.TextCell(r.Queue), r.State, strconv.Itoa(r.Members),
			seconds(r.Submit), start, end, seconds(r.Duration), seconds(r.Waited), completion, seconds(r.Lost), strconv.Itoa(r.Preemptions),
			layout.TextCell(strings.Join(r.Nodes, " ")), amount(r.Each.CPUs), amount(r.Each.GPUs), amount(r.Each.Memory), seconds(r.Estimate),
			strconv.Itoa(r.Priority),
		})
		if err != nil {
			return err
		}
		index++
	}
	w.Flush()
	return w.Error()
}
