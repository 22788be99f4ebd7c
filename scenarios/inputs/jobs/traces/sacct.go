package traces

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/workloads/inputs/sheet"
)

// sacctCommand exports a trace. Without -S, sacct begins at the last midnight.
const sacctCommand = "sacct -a -X -P -S now-30days -o JobID,Account,Submit,Start,End,Timelimit,AllocTRES"

// tresColumns list a job's resources, as in cpu=8,gres/gpu=1,mem=64G,node=1.
var tresColumns = []string{"alloctres", "reqtres"}

func isSacct(header sheet.Columns) bool {
	return firstOf(header, "jobid", "jobidraw") != "" && firstOf(header, "alloctres", "reqtres", "alloccpus", "ncpus", "reqcpus", "nnodes") != ""
}

// sacctMapping uses the columns that the user of sacct has chosen. Slurm's Priority is not among them: it is a result of Slurm's own policy.
func sacctMapping(header sheet.Columns, given *Mapping) *Mapping {
	first := func(names ...string) column { return column{name: firstOf(header, names...), total: true} }
	m := &Mapping{format: sacctFormat, columns: [fieldCount]column{
		jobName: first("jobid", "jobidraw"), submit: first("submit"), start: first("start"), end: first("end"),
		duration: first("elapsedraw", "elapsed"), estimate: {name: firstOf(header, "timelimit", "timelimitraw"), unit: 60},
		members: first("nnodes", "allocnodes"), cpus: first("alloccpus", "ncpus", "reqcpus"), queue: first("account", "user", "partition"),
	}}
	for f := range fieldCount {
		m.columns[f] = cmp.Or(given.columns[f], m.columns[f])
	}
	if firstOf(header, tresColumns...) == "" && !m.has(gpus) && !m.has(memory) {
		m.assumption = "without the column AllocTRES, jobs request neither GPUs nor memory"
	}
	return m
}

// sacctReason says why a row of sacct is no job, or returns "".
func sacctReason(r *row) string {
	if strings.Contains(cmp.Or(r.Text("jobid"), r.Text("jobidraw")), ".") {
		return partOfJob
	}
	switch state := r.Text("state"); {
	case state == "PENDING", r.mapping.has(start) && isMissing(r.text(start)):
		return neverRan
	case r.Has("alloctres") && isMissing(r.Text("alloctres")) && tookNoTime(r):
		return neverRan
	case state == "RUNNING", state == "SUSPENDED", r.mapping.has(end) && isMissing(r.text(end)):
		return notEnded
	}
	return ""
}

// tookNoTime reports whether a job ended when it began. sacct may give such times to a job that was cancelled while it waited.
func tookNoTime(r *row) bool {
	if r.mapping.has(duration) {
		return r.amount(duration, maxSeconds) == 0
	}
	return r.text(start) == r.text(end)
}

// sacctCounts are the suffixes with which sacct shortens large numbers.
var sacctCounts = unitSizes{"k": 1 << 10, "m": 1 << 20}

// sacctResources returns the sum of a job's resources and the number of its nodes. What the row does not list is 0.
func sacctResources(r *row, b *builder) (total demand, nodes float64) {
	i := slices.IndexFunc(tresColumns, func(name string) bool { return !isMissing(r.Text(name)) })
	if i < 0 {
		if r.mapping.assumption == "" && !r.mapping.has(gpus) && !r.mapping.has(memory) {
			b.assume("jobs whose AllocTRES is empty request neither GPUs nor memory")
		}
		return total, 0
	}
	name := tresColumns[i]
	var typedGPUs float64
	for entry := range strings.SplitSeq(r.Text(name), ",") {
		key, text, _ := strings.Cut(entry, "=")
		amount := func(u unitSizes, unit, most float64) float64 {
			v, ok := withUnit(text, u, unit)
			if !ok || v < 0 || v > most {
				r.fail(name, fmt.Errorf("%q has no valid amount", entry))
			}
			return v
		}
		switch {
		case key == "cpu":
			total.cpus = amount(sacctCounts, 1, maxCount)
		case key == "mem":
			total.memory = amount(byteUnits, 1<<20, maxBytes)
		case key == "node":
			nodes = amount(sacctCounts, 1, maxMembers)
		case key == "gres/gpu":
			total.gpus = amount(sacctCounts, 1, maxCount)
		case strings.HasPrefix(key, "gres/gpu:"):
			typedGPUs += amount(sacctCounts, 1, maxCount-typedGPUs)
		}
	}
	total.gpus = cmp.Or(total.gpus, typedGPUs)
	return total, nodes
}
