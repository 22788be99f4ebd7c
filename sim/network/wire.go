package network

import "github.com/fauxkube/fauxkube/sim/host"

// Wire is the path from one machine to another, for callers that deliver their packets themselves. It is subject to the same faults
// as connections and datagrams.
type Wire path

// Wire returns the path from a to b.
func (n *Network) Wire(a, b *host.Machine) *Wire { return (*Wire)(n.path(n.node(a), n.node(b))) }

// Reverse returns the path in the other direction.
func (w *Wire) Reverse() *Wire { return (*Wire)(w.reverse) }

// Send decides what becomes of a packet that is sent now. Whether the machines are up is for the caller to check.
func (w *Wire) Send(bytes int64) Fate {
	p := (*path)(w)
	c, draws, now := &p.config, chances{p.draws}, p.network.simulation.Now()
	if !p.abnormal && len(p.faults) == 0 {
		return Fate{Delay: p.draws.Duration(purposeLatency, c.Latency)}
	}
	p.used()
	lost := draws.happens(purposeLoss, c.LossPPM, &p.memory.loss, c.Correlation.LossPPM)
	damaged := draws.happens(purposeCorrupt, c.CorruptPPM, &p.memory.corrupt, c.Correlation.CorruptPPM)
	if p.blocked || lost || damaged || p.overflows(now, bytes) {
		return Fate{Lost: true}
	}
	return Fate{Delay: p.network.datagramArrival(p, Datagram{SizeBytes: int(bytes)}).Sub(now)}
}
