package gate

import (
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/sim"
)

// State is what a Program has learnt about its guest.
type State struct {
	// Outside lists addresses that it could not reach, because they are outside of the simulation.
	Outside []string
	// MissedStep says that its machine's clock has jumped, which the guest's cannot do.
	MissedStep bool
	// Ports are those at which others can reach a built program, in decimal.
	Ports []string

	portsID   uint64
	connected bool
	// origin is the time of day at the start, by the machine's clock at the last turn.
	origin sim.Wall
}

// leastStep is the smallest change of a clock that counts as a jump, and not as its drift.
const leastStep = 100 * time.Millisecond

// State returns what is known after the last turn.
func (g *Program) State() State { return g.state }

func (s *State) setPorts(o *turns.Output) {
	if o.ID > s.portsID {
		s.Ports, s.portsID = strings.Fields(string(o.Body)), o.ID
	}
}

func (g *Program) learn(r *turns.Reply) {
	s, origin := &g.state, g.process.Wall()-sim.Wall(g.now())
	s.Outside = append(s.Outside, r.Outside...)
	s.MissedStep, s.origin = s.MissedStep || s.origin != 0 && time.Duration(origin-s.origin).Abs() >= leastStep, origin
}
