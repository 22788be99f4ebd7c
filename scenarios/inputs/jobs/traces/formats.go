package traces

import (
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/workloads/inputs/sheet"
)

// Formats of tables that are treated differently from the others.
const (
	// OpenbFormat is that of openb's lists of pods, whose nodes are in another file.
	OpenbFormat = "openb"
	plainFormat = "csv"
	sacctFormat = "sacct"
)

// published is the format of a public trace.
type published struct {
	Mapping
	// marks are the columns by which it is recognised. The fields in optional are missing in some of its files.
	marks    string
	optional []field
}

// alibabaTasks is pai_task_table of github.com/alibaba/clusterdata, cluster-trace-gpu-v2020. Its gpu_type is what a task got, not what
// it asked for.
var alibabaTasks = Mapping{
	format: "alibaba-2020", header: strings.Fields("job_name task_name inst_num status start_time end_time plan_cpu plan_mem plan_gpu gpu_type"),
	assumption: "each task is a job of its own, submitted when it was launched, and runs on any model of GPU",
	columns: [fieldCount]column{
		jobName: {name: "job_name"}, submit: {name: "start_time", unit: 1}, start: {name: "start_time"}, end: {name: "end_time"}, members: {name: "inst_num"},
		cpus: {name: "plan_cpu", unit: 0.01}, memory: {name: "plan_mem", unit: 1 << 30}, gpus: {name: "plan_gpu", unit: 0.01},
	},
}

// alibabaTask matches a row of that table, which is published without its header.
var alibabaTask = regexp.MustCompile(`^\w+,[^,]*,[\d.]*,(Terminated|Failed|Running|Waiting)(,[\d.]*){5},\w*\s*$`)

var formats = []published{
	{marks: "inst_num plan_cpu plan_gpu start_time", Mapping: alibabaTasks},
	// simulator/utils.py of the same trace: requests are in cores and GPUs for each instance.
	{marks: "num_inst num_cpu num_gpu submit_time", optional: []field{jobName, queue}, Mapping: Mapping{format: "alibaba-2020-simulator", columns: [fieldCount]column{
		jobName: {name: "job_id"}, submit: {name: "submit_time", unit: 1}, duration: {name: "duration"}, members: {name: "num_inst"},
		cpus: {name: "num_cpu"}, gpus: {name: "num_gpu"}, queue: {name: "user"},
	}}},
	// github.com/S-Lab-System-Group/HeliosData, cluster_log.csv. Its column queue is the time that a job waited.
	{marks: "vc gpu_num node_num", Mapping: Mapping{format: "helios", columns: [fieldCount]column{
		jobName: {name: "job_id"}, submit: {name: "submit_time"}, duration: {name: "duration"}, members: {name: "node_num"},
		cpus: {name: "cpu_num", total: true}, gpus: {name: "gpu_num", total: true}, queue: {name: "vc"},
	}}},
	// github.com/InternLM/AcmeTrace. In Kalos, the column duration includes the wait.
	{marks: "gpu_time gpu_num node_num", optional: []field{memory}, Mapping: Mapping{format: "acme", columns: [fieldCount]column{
		jobName: {name: "job_id"}, submit: {name: "submit_time"}, start: {name: "start_time"}, end: {name: "end_time"}, members: {name: "node_num"},
		cpus: {name: "cpu_num", total: true}, gpus: {name: "gpu_num", total: true}, memory: {name: "mem_per_pod_gb", unit: 1 << 30}, queue: {name: "user"},
	}}},
	// github.com/hkust-adsl/kubernetes-scheduler-simulator, data/csv.
	{marks: "cpu_milli num_gpu gpu_milli", optional: []field{gpuModels}, Mapping: Mapping{format: OpenbFormat, columns: [fieldCount]column{
		jobName: {name: "name"}, submit: {name: "creation_time", unit: 1}, start: {name: "creation_time"}, end: {name: "deletion_time"},
		cpus: {name: "cpu_milli", unit: 0.001}, memory: {name: "memory_mib", unit: 1 << 20}, gpus: {name: "num_gpu"},
		gpuShare: {name: "gpu_milli", unit: 0.001}, gpuModels: {name: "gpu_spec"},
	}}},
}

// Shipped returns the mapping for a public trace, such as "helios", or nil.
func Shipped(name string) *Mapping {
	for i := range formats {
		if formats[i].format == name {
			return &formats[i].Mapping
		}
	}
	return nil
}

// ShippedNames returns the names that Shipped knows.
func ShippedNames() (names []string) {
	for i := range formats {
		names = append(names, formats[i].format)
	}
	return names
}

// mappingFor returns the mapping for a header. The format is recognised unless the given mapping names columns.
func mappingFor(header sheet.Columns, given *Mapping) *Mapping {
	m, recognise := *given, given.columns == [fieldCount]column{}
	for i := range formats {
		if p := &formats[i]; p.format == given.format || recognise && header.Has(strings.Fields(p.marks)...) {
			m = p.Mapping
			for _, f := range p.optional {
				m.columns[f].name = firstOf(header, m.columns[f].name)
			}
			return &m
		}
	}
	if isSacct(header) {
		return sacctMapping(header, given)
	}
	m.complete(header)
	return &m
}

// firstOf returns the first of names that is in a header, or "".
func firstOf(header sheet.Columns, names ...string) string {
	if i := slices.IndexFunc(names, func(name string) bool { return header.Has(name) }); i >= 0 {
		return names[i]
	}
	return ""
}
