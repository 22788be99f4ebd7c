package traces

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/workloads/inputs/sheet"
)

// Mapping says which columns of a CSV file hold the fields of a job.
type Mapping struct {
	format  string
	columns [fieldCount]column
	// header names the columns of a file that has no header.
	header sheet.Columns
	dates  dateOrder
	// assumption is what a reader of the results must know about the format.
	assumption string
}

// column is where a field comes from.
type column struct {
	name string
	// unit is that of numbers without one, in seconds, bytes, cores or GPUs. 0 says that it is not given.
	unit float64
	// total says that the amount is for all members together.
	total bool
	// label is that of the nodes, for slowdownAcrossLabel.
	label string
}

type field int

const (
	jobName field = iota
	submit
	start
	end
	duration
	estimate
	members
	cpus
	memory
	gpus
	gpuShare
	gpuModels
	queue
	priority
	checkpointInterval
	checkpointCost
	restartCost
	slowdownAcrossNodes
	slowdownAcrossLabel
	fieldCount
)

// unitSizes has the sizes of units by their names in lower case.
type unitSizes map[string]float64

var (
	timeUnits = unitSizes{
		"ns": 1e-9, "us": 1e-6, "ms": 1e-3, "s": 1, "sec": 1, "secs": 1, "seconds": 1, "m": 60, "min": 60, "mins": 60, "minutes": 60,
		"h": 3600, "hours": 3600, "d": 86400, "days": 86400,
	}
	countUnits = unitSizes{"m": 1e-3, "milli": 1e-3, "%": 1e-2, "percent": 1e-2, "cores": 1, "count": 1}
	// Batch systems mean powers of two, however they spell them.
	byteUnits = unitSizes{
		"b": 1, "bytes": 1, "k": 1 << 10, "kb": 1 << 10, "ki": 1 << 10, "kib": 1 << 10, "m": 1 << 20, "mb": 1 << 20, "mi": 1 << 20, "mib": 1 << 20,
		"g": 1 << 30, "gb": 1 << 30, "gi": 1 << 30, "gib": 1 << 30, "t": 1 << 40, "tb": 1 << 40, "ti": 1 << 40, "tib": 1 << 40, "p": 1 << 50,
	}
)

// fields has each field's key in a mapping, and the names that need no mapping, the preferred one first.
var fields = [fieldCount]struct {
	key, names string
	units      unitSizes
}{
	jobName:   {"name", "name job jobid jobname id", nil},
	submit:    {"submit", "submit submittime submitted submittedat submittedtime submissiontime arrival arrivaltime", timeUnits},
	start:     {"start", "start starttime started startedat", timeUnits},
	end:       {"end", "end endtime ended endedat finished finishedat finishtime", timeUnits},
	duration:  {"duration", "duration runtime elapsed", timeUnits},
	estimate:  {"estimate", "estimate timelimit requestedtime", timeUnits},
	members:   {"members", "members workers workernum numworkers replicas pods", nil},
	cpus:      {"cpus", "cpus cpu cores numcpu numcpus ncpus cpunum cpurequest", countUnits},
	memory:    {"memory", "memory mem ram memoryrequest", byteUnits},
	gpus:      {"gpus", "gpus gpu numgpu numgpus ngpus gpunum gpurequest", countUnits},
	gpuShare:  {"gpuShare", "gpushare", countUnits},
	gpuModels: {"gpuModels", "gpumodels gpumodel", nil},
	queue:     {"queue", "queue team account tenant organization user", nil},
	priority:  {"priority", "priority", nil},

	checkpointInterval:  {key: "checkpointInterval", names: "checkpointinterval checkpointevery", units: timeUnits},
	checkpointCost:      {key: "checkpointCost", names: "checkpointcost", units: timeUnits},
	restartCost:         {key: "restartCost", names: "restartcost", units: timeUnits},
	slowdownAcrossNodes: {key: "slowdownAcrossNodes", names: "slowdownacrossnodes slowdownacrossnode"},
	slowdownAcrossLabel: {key: "slowdownAcrossLabel"},
}

// ParseMapping reads a mapping in YAML. Each field of a job has the name of its column, or {column: NAME, unit: UNIT, total: true}.
// Fields that it does not name are found by their usual names. Errors begin with name.
func ParseMapping(name string, data []byte) (*Mapping, error) {
	var document yaml.Node
	if err := yaml.Unmarshal(data, &document); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if len(document.Content) == 0 || document.Content[0].Kind != yaml.MappingNode {
		return nil, fmt.Errorf("%s: want lines such as `submit: COLUMN`", name)
	}
	m, seen := &Mapping{format: plainFormat}, map[string]bool{}
	for pair := range slices.Chunk(document.Content[0].Content, 2) {
		key := pair[0].Value
		err := m.set(key, pair[1])
		if seen[key] {
			err = errors.New("it is given twice")
		}
		if seen[key] = true; err != nil {
			return nil, fmt.Errorf("%s: line %d: %s: %w", name, pair[0].Line, key, err)
		}
	}
	return m, nil
}

func (m *Mapping) set(key string, value *yaml.Node) error {
	switch key {
	case "dates":
		if m.dates = dateOrder(value.Value); m.dates != dayFirst && m.dates != monthFirst {
			return fmt.Errorf("want %s or %s, got %q", dayFirst, monthFirst, value.Value)
		}
		return nil
	case "header":
		if value.Kind != yaml.SequenceNode {
			return errors.New("want a list with the names of all columns")
		}
		for _, name := range value.Content {
			m.header = append(m.header, strings.ToLower(name.Value))
		}
		return nil
	}
	var keys []string
	for f := range fieldCount {
		if keys = append(keys, fields[f].key); fields[f].key == key {
			return m.columns[f].parse(f, value)
		}
	}
	return fmt.Errorf("unknown field: want one of %s, dates, header", strings.Join(keys, ", "))
}

func (c *column) parse(f field, value *yaml.Node) error {
	if c.name = strings.ToLower(value.Value); value.Kind == yaml.MappingNode {
		for pair := range slices.Chunk(value.Content, 2) {
			switch key, text := pair[0].Value, strings.ToLower(pair[1].Value); {
			case key == "column":
				c.name = text
			case key == "unit" && fields[f].units != nil:
				if c.unit = fields[f].units[text]; c.unit == 0 {
					return fmt.Errorf("unknown unit %q: want one of %s", text, strings.Join(slices.Sorted(maps.Keys(fields[f].units)), ", "))
				}
			case key == "total" && f >= cpus && f <= gpus && (text == "true" || text == "false"):
				c.total = text == "true"
			case key == "label" && f == slowdownAcrossLabel:
				c.label = text
			default:
				return fmt.Errorf("unexpected `%s: %s`: want column, for amounts unit, and for resources total: true", key, text)
			}
		}
	}
	if f == slowdownAcrossLabel && c.label == "" {
		return errors.New("want {column: NAME, label: LABEL}, with a label of the nodes")
	}
	if c.name == "" {
		return errors.New("want the name of a column, or {column: NAME, unit: UNIT}")
	}
	return nil
}

func (m *Mapping) has(f field) bool { return m.columns[f].name != "" }

func (m *Mapping) uses(name string) bool {
	return slices.ContainsFunc(m.columns[:], func(c column) bool { return c.name == name })
}

var punctuation = strings.NewReplacer(" ", "", "\u00a0", "", "_", "", "-", "", "(", "", ")", "", "[", "", "]", "", "#", "")

// complete adds the columns with usual names, which may end with a unit, as in memory_gib or "Duration (min)".
func (m *Mapping) complete(header sheet.Columns) {
	hasEnd := m.has(end)
	for f := range fieldCount {
		for usual := range strings.FieldsSeq(fields[f].names) {
			for _, name := range header {
				rest, ok := strings.CutPrefix(punctuation.Replace(name), usual)
				c, unit := &m.columns[f], fields[f].units[rest]
				switch {
				case !ok || rest != "" && unit == 0 || f == duration && hasEnd:
				case c.name == name:
					c.unit = cmp.Or(c.unit, unit)
				case c.name == "" && !m.uses(name):
					c.name, c.unit = name, unit
				}
			}
		}
	}
	for _, name := range header {
		if label, ok := strings.CutPrefix(name, slowdownPrefix); ok && label != "" && !m.uses(name) && !m.has(slowdownAcrossLabel) {
			m.columns[slowdownAcrossLabel] = column{name: name, label: label}
		}
	}
}

// slowdownPrefix and a label of the nodes are the usual name of the column slowdownAcrossLabel.
const slowdownPrefix = "slowdown_across_"

// check says what a header lacks.
func (m *Mapping) check(header sheet.Columns) error {
	for f, c := range m.columns {
		if c.name != "" && !header.Has(c.name) {
			return fmt.Errorf("missing column %s (for %s)", c.name, fields[f].key)
		}
	}
	switch {
	case !m.has(submit):
		return errors.New("no column for submit")
	case !m.has(duration) && (!m.has(start) || !m.has(end)):
		return errors.New("no column for duration, or for start and end")
	case !m.has(cpus) && !m.has(gpus) && !m.has(memory) && (m.format != sacctFormat || firstOf(header, tresColumns...) == ""):
		return errors.New("no column for gpus, cpus or memory")
	}
	return nil
}
