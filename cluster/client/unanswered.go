package client

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// Unanswered follows the requests that no API server has answered. The servers' own metrics cannot show them. It only observes.
type Unanswered struct {
	// OnFailure is called when a request has ended with a timeout or an error of the network, after all its attempts. It may be nil.
	OnFailure func(r *api.Request, waited time.Duration)
	// newest is the head of the list of the calls that have been sent and have not ended.
	newest *call
}

// UnansweredOf returns the unanswered requests of a process's simulation.
func UnansweredOf(p *sim.Process) *Unanswered {
	return p.Attach("cluster/client.unanswered", func() any { return &Unanswered{} }).(*Unanswered)
}

// EachWaiting visits the requests for which a running process still waits, the newest first.
func (u *Unanswered) EachWaiting(visit func(r *api.Request, waited time.Duration)) {
	for s := u.newest; s != nil; s = s.older {
		if p := s.client.process; p.IsUp() && !p.Paused() && p.Incarnation() == s.client.incarnation {
			visit(s.request, p.Monotonic().Sub(s.sent))
		}
	}
}

// add is called when a call is sent for the first time.
func (u *Unanswered) add(s *call, now sim.Monotonic) {
	s.sent, s.older = now, u.newest
	if s.older != nil {
		s.older.newer = s
	}
	u.newest = s
}

// remove is called when a call that was added has ended.
func (u *Unanswered) remove(s *call, err error) {
	if s.older != nil {
		s.older.newer = s.newer
	}
	if s.newer != nil {
		s.newer.older = s.older
	} else {
		u.newest = s.older
	}
	s.older, s.newer = nil, nil
	if err != nil && u.OnFailure != nil && !IsStatus(err) {
		u.OnFailure(s.request, s.client.process.Monotonic().Sub(s.sent))
	}
}
