package compare

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/jobqueue"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

const (
	codeColumnIgnored reports.Code = "column-ignored"
	codeColumnUnread  reports.Code = "column-only-measured"
	codeColumnMissing reports.Code = "column-missing"
	codeQueueUnknown  reports.Code = "queue-unknown"
)

// readsOf returns what a scheduler looks at, or nil if that is up to code of the user's.
func (s *Scheduler) readsOf(c *config.Configuration) *jobqueue.Reads {
	switch args := c.JobQueueArgs(); {
	case s.reads != nil:
		return s.reads
	case len(s.Plugins) > 0 || s.installed != nil || s.file != "":
		return nil
	case c.QueuesJobs() && args != nil:
		return new(args.Reads())
	}
	return &kubeSchedulerReads
}

var kubeSchedulerReads = jobqueue.Reads{Priority: true, Preempts: true}

// columns says which columns of a table tell jobs apart, or have a value.
type columns struct {
	priorities, estimates, recovery, slowdowns bool
	queues                                     []string
}

func columnsOf(t *jobs.Table) (c columns) {
	queues := map[string]bool{}
	for i := range t.Jobs {
		j := &t.Jobs[i]
		queues[j.Queue] = true
		c.priorities = c.priorities || j.Priority != t.Jobs[0].Priority
		c.estimates = c.estimates || j.Estimate != 0
		c.recovery = c.recovery || j.Recovery != jobs.Recovery{}
		c.slowdowns = c.slowdowns || max(j.Slowdown.AcrossNodes, j.Slowdown.AcrossLabel) > 1
	}
	c.queues = slices.Sorted(maps.Keys(queues))
	return c
}

// ignoredBy returns a note for each column that has no effect on a candidate's decisions.
func (c *columns) ignoredBy(candidate *resolved, nodesFail bool) (all []reports.Note) {
	reads := candidate.reads
	if reads == nil {
		return nil
	}
	add := func(applies bool, code reports.Code, column, text string) {
		if applies {
			all = append(all, reports.Note{Kind: reports.Skipped, Code: code, Subject: column, Message: text})
		}
	}
	add(c.priorities && !reads.Priority, codeColumnIgnored, "priority",
		"the column priority is ignored, so urgent jobs wait like any other; the schedulers priority and priority-easy read it")
	add(len(c.queues) > 1 && !reads.Queue, codeColumnIgnored, "queue",
		"the column queue is ignored, except for the figures; the schedulers drf, fair-share and quota read it")
	add(c.estimates && !reads.Estimate, codeColumnUnread, "estimate", "the column estimate is ignored; the schedulers easy and sjf read it")
	args := candidate.config.JobQueueArgs()
	add(len(c.queues) > 0 && !c.priorities && args != nil && args.Reads().Priority && !reads.Queue, codeColumnMissing, "priority",
		"all jobs have the same priority, so they start by age: add the column priority")
	add(len(c.queues) == 1 && reads.Queue, codeColumnMissing, "queue", "all jobs are in one queue: add the column queue")
	mayPreempt := reads.Preempts && (c.priorities || reads.Queue)
	add(c.recovery && !nodesFail && !mayPreempt, codeColumnIgnored, "checkpoint",
		"no job is interrupted, so checkpoints save nothing; --node-mtbf lets nodes fail")
	return append(all, c.unknownQueues(args)...)
}

// unknownQueues says if a configuration and the table do not name the same queues. args may be nil.
func (c *columns) unknownQueues(args *jobqueue.Args) (all []reports.Note) {
	if args == nil {
		return nil
	}
	add := func(names []string, format string) {
		if len(names) > 0 {
			text := fmt.Sprintf(format, fewOf(names))
			all = append(all, reports.Note{Kind: reports.Skipped, Code: codeQueueUnknown, Subject: names[0], Message: text})
		}
	}
	named, hasQuotas := slices.Sorted(maps.Keys(args.Queues)), false
	for _, name := range named {
		hasQuotas = hasQuotas || args.Queues[name].Quota != nil
	}
	add(without(named, c.queues), "the configuration names queues that have no job: %s")
	if hasQuotas {
		add(without(c.queues, named), "these queues have no quota, and can only borrow: %s")
	}
	return all
}

func without(names, sorted []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		_, found := slices.BinarySearch(sorted, name)
		return found
	})
}

func fewOf(names []string) string {
	const most = 5
	var quoted []string
	for _, name := range names[:min(most, len(names))] {
		quoted = append(quoted, fmt.Sprintf("%q", name))
	}
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(quoted, ", "), len(names)-most)
	}
	return strings.Join(quoted, ", ")
}
