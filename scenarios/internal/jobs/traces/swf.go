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

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/internal/jobs"
)

// The fields of the Standard Workload Format that are used, and the number of all. -1 stands for an unknown value.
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

// isSWF reports whether the first line that is no comment consists of numbers with blanks between them.
func isSWF(head string) bool {
	for line := range strings.Lines(head) {
		if line = strings.TrimSpace(line); line != "" && line[0] != ';' {
			return len(strings.Fields(line)) > swfProcessors && strings.Trim(line, "0123456789.-+e \t") == ""
		}
	}
	return strings.HasPrefix(head, "; ")
}

type swfReader struct {
	*builder
	processors, nodes int64
	dependent         int
}

func readSWF(b *builder, in io.Reader) error {
	b.table.Format = "swf"
	r, lines := &swfReader{builder: b}, bufio.NewScanner(in)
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
	if n := cmp.Or(r.processors, r.nodes); n > 0 && len(b.sizes) == 0 {
		b.table.Nodes = []*corev1.Node{Node("machine", jobs.Resources{MilliCPU: n * 1000, MemoryBytes: n << 30})}
		b.assume(fmt.Sprintf("the header's %d processors are one node, so a job can use any of them, and memory is ignored", n))
	}
	if r.dependent > 0 {
		b.assume("preceding jobs are not awaited: " + layout.Count(r.dependent, "job"))
	}
	return lines.Err()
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

func (r *swfReader) row(fields []string, line int) (err error) {
	if len(fields) < swfFields {
		return fmt.Errorf("a row of SWF has %d fields, got %d", swfFields, len(fields))
	}
	var v [swfFields]float64
	for _, n := range swfNumbers {
		if v[n.field], err = strconv.ParseFloat(fields[n.field], 64); err != nil || math.IsNaN(v[n.field]) || math.Abs(v[n.field]) > n.most {
			return fmt.Errorf("field %d (%s): want a number up to %.0f, or -1, got %q", n.field+1, n.name, n.most, fields[n.field])
		}
	}
	switch {
	case v[swfStatus] >= 2 && v[swfStatus] <= 4: // Another row sums up the partial executions.
		r.leaveOut(partOfJob, line)
	case v[swfSubmit] < 0:
		r.leaveOut(noSubmit, line)
	case v[swfRun] < 0:
		r.leaveOut(noDuration, line)
	case v[swfRun] == 0 && v[swfProcessors] <= 0:
		r.leaveOut(neverRan, line)
	default:
		j := jobs.Job{Name: fields[swfNumber], Submit: seconds(v[swfSubmit]), Duration: seconds(v[swfRun]), Members: 1}
		j.Estimate = seconds(min(max(0, v[swfRequestedTime]), maxSeconds))
		if fields[swfUser] != "-1" {
			j.Queue = "user-" + fields[swfUser]
		} else if fields[swfQueue] != "-1" {
			j.Queue = "queue-" + fields[swfQueue]
		}
		d := demand{cpus: max(0, v[swfProcessors], v[swfRequestedProcessors])}
		if len(r.sizes) > 0 {
			d.memory = min(max(0, v[swfRequestedMemory])*1024*d.cpus, maxBytes)
		}
		if v[swfPredecessor] > 0 {
			r.dependent++
		}
		return r.add(j, d, line)
	}
	return nil
}
