package jobs

import (
	"cmp"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
)

// Census counts the jobs in each state over time. The zero value has no jobs.
type Census struct{ changes []change }

// The lines of a Census.
const (
	lineWaiting = iota
	lineRunning
	lineDone
	lineFailed
	lineLeftOut
)

var censusLines = [...]string{
	reports.LineJobsWaiting, reports.LineJobsRunning, reports.LineJobsDone, reports.LineJobsFailed, reports.LineJobsLeftOut,
}

// change says that a line has one job more or less.
type change struct {
	at       time.Duration
	line, by int8
}

// Add adds the jobs of a table whose first job came at a time. A job runs while all its members have a node.
func (c *Census) Add(o *Outcome, began time.Duration) {
	for i := range o.Records {
		r := &o.Records[i]
		if r.State == NeverFits {
			c.changes = append(c.changes, change{began + r.Job.Submit, lineLeftOut, 1})
			continue
		}
		c.changes = append(c.changes, change{began + r.Job.Submit, lineRunning, 1})
		for _, w := range r.Waits {
			c.move(began+w.From, lineRunning, lineWaiting)
			if w.To < r.End || r.State != Unfinished {
				c.move(began+w.To, lineWaiting, lineRunning)
			}
		}
		switch r.State {
		case Finished:
			c.move(began+r.End, lineRunning, lineDone)
		case Failed:
			c.move(began+r.End, lineRunning, lineFailed)
		case NeverFits, Unfinished:
		}
	}
}

func (c *Census) move(at time.Duration, from, to int8) {
	c.changes = append(c.changes, change{at, from, -1}, change{at, to, 1})
}

// censusIntervals leaves a few pixels of a chart for each.
const censusIntervals = 240

// History returns the counts from time 0 until end, or nil without jobs.
func (c *Census) History(end time.Duration) *reports.History {
	if len(c.changes) == 0 {
		return nil
	}
	slices.SortFunc(c.changes, func(a, b change) int { return cmp.Compare(a.at, b.at) })
	width := time.Second
	for end/width >= censusIntervals {
		width *= 2
	}
	h := &reports.History{Width: width.Seconds()}
	for line, name := range censusLines {
		changes := slices.DeleteFunc(slices.Clone(c.changes), func(each change) bool { return int(each.line) != line || each.at > end })
		h.Lines = append(h.Lines, lineOf(name, changes, width, int(end/width)+1))
	}
	return h
}

// lineOf sums changes that are in order of time. Those of one instant count as one.
func lineOf(name string, changes []change, width time.Duration, intervals int) reports.Line {
	l, count := reports.Line{Name: name}, int64(0)
	for i := range intervals {
		low, high := count, count
		for ; len(changes) > 0 && changes[0].at < time.Duration(i+1)*width; changes = changes[1:] {
			count += int64(changes[0].by)
			if len(changes) == 1 || changes[1].at > changes[0].at {
				low, high = min(low, count), max(high, count)
			}
		}
		l.Low, l.High = append(l.Low, low), append(l.High, high)
	}
	return l
}
