package client

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Throttle describes a client whose requests wait for its own rate limit.
type Throttle struct {
	Process *host.Process
	// User is the name with which the client authenticates.
	User     string
	QPSMilli int64
	Waiting  int
}

// Throttles knows the token buckets of a simulation in which requests wait.
type Throttles struct {
	// buckets have had a queue since Each was last called.
	buckets []*TokenBucket
}

const throttlesKey = "cluster/client.throttles"

func newThrottles() any { return &Throttles{} }

// ThrottlesOf returns the Throttles of a simulation.
func ThrottlesOf(s *sim.Simulation) *Throttles {
	return s.Attach(throttlesKey, newThrottles).(*Throttles)
}

// Each visits the clients that are throttled now. It leaves out those that send Events, for which nothing waits.
func (t *Throttles) Each(visit func(Throttle)) {
	t.buckets = slices.DeleteFunc(t.buckets, func(b *TokenBucket) bool {
		b.listed = b.Waiting() > 0 && b.process.IsUp() && uint64(b.process.Incarnation()) == b.incarnation
		return !b.listed
	})
	for _, b := range t.buckets {
		first, isRequest := b.waiting[b.head].call.(*call)
		if !isRequest || b.process.Paused() || first.request.Resource == api.Events || first.request.Resource == api.EventsV1 {
			continue
		}
		throttle := Throttle{Process: b.process, QPSMilli: b.level.rate, Waiting: b.Waiting()}
		if user := first.client.config.User; user != nil {
			throttle.User = user.Name
		}
		visit(throttle)
	}
}

// list adds a bucket in which a queue has formed to the simulation's Throttles.
func (b *TokenBucket) list() {
	if !b.listed {
		t := b.process.Attach(throttlesKey, newThrottles).(*Throttles)
		t.buckets, b.listed, b.incarnation = append(t.buckets, b), true, uint64(b.process.Incarnation())
	}
}
