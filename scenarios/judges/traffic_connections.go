package judges

import "time"

// closedFor is how long Linux tracks a closed TCP connection (nf_conntrack_tcp_timeout_time_wait).
const closedFor = 120 * time.Second

// entriesPerRequest are a connection and a DNS lookup.
const entriesPerRequest = 2

// TrackedConnections estimates how many entries the run's requests need in a node's conntrack table, if none reuses a connection and all
// pass through that node.
func (j *TrafficJudge) TrackedConnections() int64 {
	var sent, tracked, received float64
	for _, c := range j.Clients {
		s := c.Stats()
		end, ended := c.Ended()
		if !ended {
			end = j.Simulation.Now()
		}
		attempts := float64(s.Sent + s.Retries)
		sent += attempts
		tracked += attempts / max(end.Sub(c.Began()).Seconds()/closedFor.Seconds(), 1)
	}
	if sent == 0 {
		return 0
	}
	for _, a := range j.Traffic.Summaries() {
		received += a.Received
	}
	return int64(tracked*max(received/sent, 1)) * entriesPerRequest // Applications get more than was sent if they call each other.
}
