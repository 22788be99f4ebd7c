package requests

import "github.com/fauxkube/fauxkube/sim"

// Selection counts a part of the requests of a client. A request is counted, or left out, when it ends.
type Selection struct {
	tally
	from     sim.Time
	leaveOut func(began sim.Time) bool
	leftOut  int64
}

// Select counts the requests that begin from now on, except those for which leaveOut returns true when they end.
func (c *Client) Select(leaveOut func(began sim.Time) bool) *Selection {
	s := &Selection{from: c.traffic.simulation.Now(), leaveOut: leaveOut}
	c.selections = append(c.selections, s)
	return s
}

// Stats returns what became of the selected requests, and the number of those that were left out.
func (s *Selection) Stats() (stats *Stats, leftOut int64) { return s.snapshot(), s.leftOut }

// countSelected calls count for each selection that n requests, which began at a time and have just ended, belong to.
func (c *Client) countSelected(began sim.Time, n int64, count func(t *tally)) {
	for _, s := range c.selections {
		switch {
		case began < s.from:
		case s.leaveOut(began):
			s.leftOut += n
		default:
			count(&s.tally)
		}
	}
}
