package saturation

import (
	"cmp"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// key says who ran out of what. Its fields are those of reports.Saturation.
type key struct {
	resource                 reports.Resource
	component, machine, part string
}

// shortage has the latest episode of a key, and the sum of the earlier ones that count.
type shortage struct {
	key
	past, current episode
}

// episode is a stretch of looks that found a shortage, or the sum of count such stretches.
type episode struct {
	from, to sim.Time
	lasted   time.Duration
	count    int

	limit    float64
	wait     time.Duration
	queue    int
	slowedBy int64 // in thousandths of the full speed
	users    []user
}

// user is a program with the CPU time that it asked for.
type user struct {
	program string
	cpu     time.Duration
}

func (e *episode) charge(program string, cpu time.Duration) {
	i := slices.IndexFunc(e.users, func(u user) bool { return u.program == program })
	if i < 0 {
		i, e.users = len(e.users), append(e.users, user{program: program})
	}
	e.users[i].cpu += cpu
}

// total returns the sum of the episodes that have lasted long enough.
func (s *shortage) total() episode {
	shortest := shortestEpisode
	if s.resource == reports.RateLimit {
		shortest = shortestThrottling
	}
	sum, past := s.current, &s.past
	if sum.lasted < shortest {
		return s.past
	}
	if past.count == 0 {
		return sum
	}
	sum.from, sum.lasted, sum.count = past.from, past.lasted+sum.lasted, past.count+1
	sum.limit, sum.wait, sum.queue = max(sum.limit, past.limit), max(sum.wait, past.wait), max(sum.queue, past.queue)
	sum.slowedBy, sum.users = max(sum.slowedBy, past.slowedBy), slices.Clone(sum.users)
	for _, u := range past.users {
		sum.charge(u.program, u.cpu)
	}
	return sum
}

func (e *episode) report(k key, origin sim.Time) reports.Saturation {
	s := reports.Saturation{
		Resource: k.resource, Component: k.component, Machine: k.machine, Part: k.part,
		From: e.from.Sub(origin).Seconds(), To: e.to.Sub(origin).Seconds(), Seconds: e.lasted.Seconds(), Episodes: e.count,
		Limit: e.limit, LongestWait: e.wait.Seconds(), LongestQueue: e.queue, SlowedBy: float64(e.slowedBy) / 1000,
	}
	var all time.Duration
	for _, u := range e.users {
		all += u.cpu
	}
	for _, u := range slices.SortedStableFunc(slices.Values(e.users), func(a, b user) int { return cmp.Compare(b.cpu, a.cpu) }) {
		if u.cpu > 0 {
			s.Users = append(s.Users, reports.CPUUser{Program: u.program, Share: float64(u.cpu) / float64(all)})
		}
	}
	if len(s.Users) > 0 {
		s.Component = s.Users[0].Program
	}
	return s
}
