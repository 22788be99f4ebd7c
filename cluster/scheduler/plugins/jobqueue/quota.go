package jobqueue

import (
	"iter"
	"slices"
)

// quota gives each queue a quota, and lends what it leaves unused to the others. It follows the ClusterQueues of one cohort in Kueue
// (pkg/scheduler): each queue offers its first job that can start, by priority and arrival, and one that need not borrow goes first.
// Unlike Kueue, it starts only jobs for which the nodes have room.
type quota struct {
	queues map[string]QueueArgs
	// reclaims lets a job within its queue's quota preempt jobs of queues that borrow (reclaimWithinCohort: Any).
	reclaims bool
}

func withQuotas(reclaims bool) func(*Args) Discipline {
	return func(a *Args) Discipline { return &quota{queues: a.Queues, reclaims: reclaims} }
}

func (*quota) Compare(a, b *Job) int { return byPriority(a, b) }

func (*quota) IgnoresWaiting() {}

func (q *quota) Decide(r *Round) {
	p := r.plugin
	c := p.waiting.indexOf(q, func() index { return newCohort(q.queues, p) }).(*cohort)
	c.refresh()
	canStart := admissible{hasRoom: hasRoom{round: r}, cohort: c}
	next := c.firstWithinQuota(canStart)
	if q.reclaims && c.reclaim(r, next) {
		return
	}
	if next == nil {
		next = c.find(&p.nodes, canStart)
	}
	if next != nil {
		r.TryStart(next)
	}
}

// firstWithinQuota returns the first of the queues' offers that need not borrow, or nil. A queue offers its first job that can start.
func (c *cohort) firstWithinQuota(canStart admissible) (best *Job) {
	open := slices.Collect(c.withRoom(&c.plugin.nodes))
	for _, class := range open {
		for l := range c.linesWithinQuota(class) {
			j := l.search(canStart, best)
			if j == best {
				continue
			}
			for _, other := range open {
				if earlier := other.lineOf[l.queue]; earlier != nil {
					j = earlier.search(canStart, j)
				}
			}
			if c.withinQuota(c.accountOf(l.queue), demandOf(j)) {
				best = j
			}
		}
	}
	return best
}

// linesWithinQuota yields the lines of a class that may have a job for which their queue need not borrow.
func (c *cohort) linesWithinQuota(of *class) iter.Seq[*line] {
	return func(yield func(*line) bool) {
		if !of.mixed && c.exceeds(demand{}, of.demand(&needs{}), c.largest) {
			return
		}
		for _, l := range of.lines {
			if (of.mixed || c.withinQuota(c.accountOf(l.queue), of.demand(&l.root.least))) && !yield(l) {
				return
			}
		}
	}
}

// admissible is the test that a job has room, and stays within all limits.
type admissible struct {
	hasRoom
	cohort *cohort
}

func (t admissible) mayPass(l *line, least *needs) bool {
	return l.class.mixed || t.cohort.admits(t.cohort.accountOf(l.queue), l.class.demand(least)) && t.hasRoom.mayPass(l, least)
}

func (t admissible) passes(j *Job) bool {
	return t.cohort.admits(t.cohort.accountOf(j.queue), demandOf(j)) && t.hasRoom.passes(j)
}

// entitled is the test that a job needs a resource with a quota, and that even with it, its queue borrows nothing that the job needs.
type entitled struct{ cohort *cohort }

func (t entitled) mayPass(l *line, least *needs) bool {
	a := t.cohort.accountOf(l.queue)
	hasQuotaLeft := t.cohort.above(a.quota, l.queue.held.demand()) != 0
	return hasQuotaLeft && (l.class.mixed || t.cohort.withinQuota(a, l.class.demand(least)))
}

func (t entitled) passes(j *Job) bool {
	d := demandOf(j)
	return t.cohort.isCovered(d) && t.cohort.withinQuota(t.cohort.accountOf(j.queue), d)
}

// reclaim preempts jobs of queues that borrow, for the first job within its quota that can then start. If before is not
// nil, the job must come before it.
func (c *cohort) reclaim(r *Round, before *Job) bool {
	claimants := c.claimants(before)
	if len(claimants) == 0 {
		return false
	}
	candidates := preemptible(r, c.isBorrowing)
	if len(candidates) == 0 {
		return false
	}
	for _, j := range claimants {
		t := &reclaiming{reservation: project(r, j), cohort: c, demand: demandOf(j), short: c.shortage(r, j), omitted: map[*queue]*total{}}
		if makeRoom(r, j, candidates, t) {
			return true
		}
	}
	return false
}

// isBorrowing reports whether a running job holds a resource with a quota, and its queue more than its quota.
func (c *cohort) isBorrowing(j *Job) bool {
	return c.borrowed(j.queue, &total{}) != 0 && c.isCovered(demandOfMembers(j.members))
}

// claimants returns the first job of each class that stays within its queue's quota, in their order.
func (c *cohort) claimants(before *Job) (all []*Job) {
	for _, class := range c.list {
		first := before
		for l := range c.linesWithinQuota(class) {
			first = l.search(entitled{cohort: c}, first)
		}
		if first != before {
			all = append(all, first)
		}
	}
	slices.SortFunc(all, c.order)
	return all
}

// reclaiming is the trial of a job that takes back its queue's quota.
type reclaiming struct {
	*reservation
	cohort *cohort
	demand demand
	short  resourceSet
	// omitted has what the omitted jobs of each queue hold, and freed is the sum.
	omitted map[*queue]*total
	freed   total
}

// mayOmit reports whether a job holds a resource that is short, and its queue still borrows one (pkg/scheduler/preemption/classical).
func (t *reclaiming) mayOmit(j *Job) bool {
	borrowed := t.short & t.cohort.borrowed(j.queue, t.omittedOf(j.queue))
	if borrowed == 0 {
		return false
	}
	held := t.short & t.cohort.above(demandOfMembers(j.members), demand{})
	// If both queues borrow, the victim must hold what its queue borrows. Otherwise two jobs could preempt each other forever.
	return held&borrowed != 0 || held != 0 && t.cohort.borrowed(t.job.queue, &total{}) == 0
}

func (t *reclaiming) omittedOf(q *queue) *total {
	if t.omitted[q] == nil {
		t.omitted[q] = &total{}
	}
	return t.omitted[q]
}

func (t *reclaiming) omit(j *Job) {
	t.count(j, 1)
	t.reservation.omit(j)
}

func (t *reclaiming) restore(j *Job) {
	t.count(j, -1)
	t.reservation.restore(j)
}

func (t *reclaiming) count(j *Job, sign int64) {
	for _, m := range j.members {
		if m.node != nil {
			t.omittedOf(j.queue).add(m.shape.amounts, m.shape.milliGPUs(), sign)
			t.freed.add(m.shape.amounts, m.shape.milliGPUs(), sign)
		}
	}
}

func (t *reclaiming) holds() bool {
	return t.cohort.hasUnused(t.demand, &t.freed) && t.reservation.holds()
}
