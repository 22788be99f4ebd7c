package jobqueue

import "time"

// reservation is the earliest time at which a job fits, going by the estimates. The nodes' future rooms are as they will be then. It names
// no nodes: other jobs may take any room for as long as enough remains.
type reservation struct {
	round *Round
	job   *Job
	at    time.Duration
	// spare is how many more members like the job's first one would fit then; negative if too few do.
	spare int64
	// refused has, for each shape, the fewest members that were found to be in the way.
	refused map[*shape]int
}

// project returns a reservation for the present time, which need not hold.
func project(r *Round, j *Job) *reservation {
	v := &reservation{round: r, job: j, at: r.Now, refused: map[*shape]int{}}
	for _, m := range j.pending {
		if m.shape == j.shape {
			v.spare--
		}
	}
	r.plugin.nodes.resetFuture()
	v.spare += r.plugin.nodes.count(j.shape, unlimited, present)
	return v
}

func reserve(r *Round, j *Job) *reservation {
	v := project(r, j)
	for _, running := range r.Running() {
		// Jobs without an estimate are taken to end one by one, after all others.
		if (running.end > v.at || running.end == unknown) && v.holds() {
			break
		}
		v.at = max(v.at, running.end)
		for _, m := range running.members {
			if m.node != nil && !m.endless {
				v.add(m.seat, 1)
			}
		}
	}
	return v
}

// add frees a seat in the future, or with sign -1 takes it.
func (v *reservation) add(s seat, sign int64) {
	v.spare -= s.node.count(v.job.shape, future)
	s.add(future, sign)
	v.round.plugin.nodes.diverge(s.node)
	v.spare += s.node.count(v.job.shape, future)
}

func (v *reservation) holds() bool {
	return v.spare >= 0 && (v.job.uniform || len(v.round.plugin.nodes.plan(v.job, future, nil)) == len(v.job.pending))
}

// take takes a seat in the future, unless the reservation needs it.
func (v *reservation) take(s seat) bool {
	if v.add(s, -1); v.holds() {
		return true
	}
	v.add(s, 1)
	return false
}

// These methods and holds implement trial.
func (*reservation) mayOmit(*Job) bool { return true }
func (v *reservation) omit(j *Job)     { v.addSeats(j, 1) }
func (v *reservation) restore(j *Job)  { v.addSeats(j, -1) }

func (v *reservation) addSeats(j *Job, sign int64) {
	for _, m := range j.members {
		if m.node != nil {
			v.add(m.seat, sign)
		}
	}
}

// endsInTime reports whether a job with an estimate would end before the reservation begins.
func (v *reservation) endsInTime(estimate time.Duration) bool {
	return v.at != unknown && estimate <= v.at-v.round.Now
}

// backfill starts a job if it ends in time, or else on nodes where it leaves enough room.
func (v *reservation) backfill(j *Job) bool {
	if v.endsInTime(j.endFrom(0)) {
		return v.round.TryStart(j)
	}
	seats := v.beside(j)
	if seats != nil {
		v.round.start(j, seats, true)
	}
	return seats != nil
}

// beside returns seats for a job that leave enough room, or nil.
func (v *reservation) beside(j *Job) []seat {
	if j.uniform && v.isRefused(j.shape, len(j.pending)) {
		return nil
	}
	seats := v.round.plugin.nodes.plan(j, present, v.take)
	for _, s := range seats {
		v.add(s, 1)
	}
	if len(seats) == len(j.pending) {
		return seats
	}
	if j.uniform {
		v.refused[j.shape] = len(seats) + 1
	}
	return nil
}

func (v *reservation) isRefused(s *shape, members int) bool {
	fewest, known := v.refused[s]
	return known && members >= fewest
}

// passes implements test: the job can be backfilled.
func (v *reservation) passes(j *Job) bool {
	return v.round.Fits(j) && (v.endsInTime(j.endFrom(0)) || v.beside(j) != nil)
}

// mayPass implements test.
func (v *reservation) mayPass(l *line, least *needs) bool {
	c := l.class
	switch {
	case c.mixed:
		return true
	case v.endsInTime(least.estimate):
		return hasRoom{round: v.round}.mayPass(l, least)
	case v.isRefused(least.shape, c.members):
		return false
	}
	smallest, missing := c.probe(least), int64(c.members)
	for _, n := range c.space.open {
		missing -= v.mostBeside(n, smallest, missing)
		if missing <= 0 {
			return true
		}
	}
	return false
}

// mostBeside returns how many pods a node could take, up to a limit, if they alone used what the reservation can spare.
func (v *reservation) mostBeside(n *Node, s *shape, limit int64) int64 {
	var taken []seat
	for range min(limit, n.rooms[present].count(s)) {
		next := n.seatFor(s, present)
		if !v.take(next) {
			break
		}
		next.add(present, -1)
		taken = append(taken, next)
	}
	for _, s := range taken {
		s.add(present, 1)
		v.add(s, 1)
	}
	return int64(len(taken))
}
