package traces

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

// The fields of the Standard Workload Format that are used, and the number of all. A negative value is unknown.
const (
	swfNumber              = 0
	swfSubmit              = 1
	swfRun                 = 3
	swfProcessors          = 4
	swfRequestedProcessors = 7
	swfRequestedTime       = 8
	swfRequestedMemory     = 9 // in kilobytes for each processor
	swfStatus              = 10
	swfUser                = 11
	swfQueue               = 14
	swfPredecessor         = 16
	swfFields              = 18
)

var swfNumbers = []struct {
	field int
	name  string
	most  float64
}{
	{swfSubmit, "submit time", maxInstant}, {swfRun, "run time", maxSeconds}, {swfProcessors, "processors", maxCount},
	{swfRequestedProcessors, "requested processors", maxCount}, {swfRequestedTime, "requested time", maxInstant},
	{swfRequestedMemory, "requested memory", maxBytes}, {swfStatus, "status", maxCount}, {swfPredecessor, "preceding job", maxBytes},
}

// isSWF reports whether the first line that is no comment begins with numbers that have blanks between them. Some traces have names in
// later fields.
func isSWF(head string) bool {
	for line := range strings.Lines(head) {
		text, _, _ := strings.Cut(line, ";")
		if fields := strings.Fields(text); len(fields) > 0 {
			first := fields[:min(len(fields), swfStatus+1)]
			return len(first) > swfProcessors && strings.Trim(strings.Join(first, ""), "0123456789.-+e") == ""
		}
	}
	return strings.HasPrefix(head, "; ")
}

type swfReader struct {
	*builder
	processors, nodes int64
	dependent         int
	// preempted has the jobs of which partial executions were read. open has those whose last part is still to come, by number.
	preempted []*swfParts
	open      map[string]*swfParts
}

func readSWF(b *builder, in io.Reader) error {
	b.table.Format = "swf"
	r, lines := &swfReader{builder: b, open: map[string]*swfParts{}}, bufio.NewScanner(in)
	lines.Buffer(nil, 2*maxLineBytes)
	var fields []string
	for line := 1; lines.Scan() && lines.Err() == nil; line++ {
		text, comment, _ := strings.Cut(lines.Text(), ";")
		fields = slices.AppendSeq(fields[:0], strings.FieldsSeq(text))
		var err error
		if len(fields) == 0 {
			err = r.header(comment)
		} else {
			err = r.row(fields, line)
		}
		if err != nil {
			return fmt.Errorf("line %d: %w", line, err)
		}
	}
	if err := cmp.Or(lines.Err(), r.addPreempted()); err != nil {
		return err
	}
	if n := cmp.Or(r.processors, r.nodes); n > 0 && len(b.sizes) == 0 {
		b.table.Nodes = []*corev1.Node{Node("machine", jobs.Resources{MilliCPU: n * 1000, MemoryBytes: n << 30})}
		b.assume(fmt.Sprintf("the header's %d processors are one node, so a job can use any of them, and memory is ignored", n))
	}
	if r.dependent > 0 {
		b.assume("preceding jobs are not awaited: " + units.Count(r.dependent, "job"))
	}
	return nil
}

func (r *swfReader) header(comment string) error {
	name, value, _ := strings.Cut(strings.TrimSpace(comment), ":")
	value, _, _ = strings.Cut(strings.TrimSpace(value), " ")
	n, _ := strconv.ParseInt(value, 10, 64) // It is 0 for other text, and the largest number for one that is out of range.
	switch {
	case n < 1 || name != "MaxProcs" && name != "MaxNodes":
	case n > jobs.MaxCores && len(r.sizes) == 0:
		return fmt.Errorf("%s: %s is too large: want at most %d, which is Fauxkube's limit", name, value, jobs.MaxCores)
	case name == "MaxProcs":
		r.processors = n
	case name == "MaxNodes":
		r.nodes = n
	}
	return nil
}

// swfRow is a job, or one partial execution of a job.
type swfRow struct {
	name, queue string
	line        int
	// values has the fields of swfNumbers. Negative ones are unknown.
	values [swfFields]float64
}

func (r *swfReader) row(fields []string, line int) error {
	row, err := parseSWF(fields, line)
	if err != nil {
		return err
	}
	if len(fields) > swfFields {
		r.assume("the fields after the 18 of SWF are ignored")
	}
	if status := row.values[swfStatus]; status >= swfContinued && status <= swfLastPartFailed {
		return r.addPart(&row)
	}
	return r.addJob(&row)
}

func parseSWF(fields []string, line int) (swfRow, error) {
	if len(fields) < swfFields {
		return swfRow{}, fmt.Errorf("a row of SWF has %d fields, got %d", swfFields, len(fields))
	}
	row := swfRow{name: fields[swfNumber], line: line}
	for _, n := range swfNumbers {
		v, err := strconv.ParseFloat(fields[n.field], 64)
		if err != nil || math.IsNaN(v) || math.IsInf(v, 0) || v > n.most {
			return row, fmt.Errorf("field %d (%s): want a number up to %.0f, or -1, got %q", n.field+1, n.name, n.most, fields[n.field])
		}
		row.values[n.field] = v
	}
	if fields[swfUser] != "-1" {
		row.queue = "user-" + fields[swfUser]
	} else if fields[swfQueue] != "-1" {
		row.queue = "queue-" + fields[swfQueue]
	}
	return row, nil
}

// reason says why a row is no job, or returns "".
func (row *swfRow) reason() string {
	switch v := &row.values; {
	case v[swfSubmit] < 0:
		return noSubmit
	case v[swfRun] < 0:
		return noDuration
	case v[swfRun] == 0 && v[swfProcessors] <= 0:
		return neverRan
	}
	return ""
}

func (r *swfReader) addJob(row *swfRow) error {
	if reason := row.reason(); reason != "" {
		r.leaveOut(reason, row.line)
		return nil
	}
	v := &row.values
	j := jobs.Job{Name: row.name, Queue: row.queue, Submit: seconds(v[swfSubmit]), Duration: seconds(v[swfRun]), Members: 1}
	j.Estimate = seconds(min(max(0, v[swfRequestedTime]), maxSeconds))
	d := demand{cpus: max(0, v[swfProcessors], v[swfRequestedProcessors])}
	if len(r.sizes) > 0 {
		d.memory = min(max(0, v[swfRequestedMemory])*1024*d.cpus, maxBytes)
	}
	if v[swfPredecessor] > 0 {
		r.dependent++
	}
	return r.add(j, d, row.line)
}
