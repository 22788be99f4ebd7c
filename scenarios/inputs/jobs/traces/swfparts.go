package traces

import (
	"fmt"

	"github.com/fauxkube/fauxkube/reports/units"
)

// The statuses from 2 to 4 mark a partial execution: one that is continued, or the last one of a job that completed or failed.
const (
	swfContinued      = 2
	swfLastPartFailed = 4
)

// swfParts is the sum of the partial executions of a job. Only the first has a submit time.
type swfParts struct {
	swfRow
	rows int
}

func (r *swfReader) addPart(row *swfRow) error {
	parts := r.open[row.name]
	if parts == nil {
		parts = &swfParts{swfRow: *row, rows: 1}
		r.open[row.name] = parts
		r.preempted = append(r.preempted, parts)
	} else {
		parts.extend(row)
	}
	if row.values[swfStatus] != swfContinued {
		delete(r.open, row.name)
	}
	if parts.values[swfRun] > maxSeconds {
		return fmt.Errorf("field %d (run time): the parts of job %s take more than ten years together", swfRun+1, row.name)
	}
	return nil
}

func (p *swfParts) extend(next *swfRow) {
	p.rows++
	if p.values[swfRun] < 0 || next.values[swfRun] < 0 {
		p.values[swfRun] = -1
	} else {
		p.values[swfRun] += next.values[swfRun]
	}
	for _, field := range []int{swfProcessors, swfRequestedProcessors, swfRequestedMemory} {
		p.values[field] = max(p.values[field], next.values[field])
	}
}

// addPreempted adds the jobs that no other row sums up. A trace with "Preemption: Double" has such rows, and one with "Yes" does not.
// The rows decide, because the header is optional.
func (r *swfReader) addPreempted() error {
	if len(r.preempted) == 0 {
		return nil
	}
	summed, before := map[string]bool{}, len(r.table.Jobs)
	for i := range r.table.Jobs {
		summed[r.table.Jobs[i].Name] = true
	}
	for _, parts := range r.preempted {
		if err := r.addSum(parts, summed[parts.name]); err != nil {
			return fmt.Errorf("line %d: %w", parts.line, err)
		}
	}
	if added := len(r.table.Jobs) - before; added > 0 {
		r.assume("the parts of a preempted job run as one, with the processors of the largest: " + units.Count(added, "job"))
	}
	return nil
}

func (r *swfReader) addSum(parts *swfParts, summed bool) error {
	reason := parts.reason()
	if summed {
		reason = partOfJob
	}
	if reason == "" {
		return r.addJob(&parts.swfRow)
	}
	for range parts.rows {
		r.leaveOut(reason, parts.line)
	}
	return nil
}
