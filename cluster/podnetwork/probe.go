package podnetwork

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster/runtime"
)

const probeBytes = 200 // a line and a few headers

// probeSegment is a TCP segment of a probe.
type probeSegment struct {
	from, to string
	bytes    int
	backoff  time.Duration // the wait before it is sent again
}

// probeTrip returns the trip of a probe of the kubelet to one of the host's pods, or nil if no fault affects it.
func (h *Host) probeTrip(pod string, _ time.Duration) runtime.ProbeTrip {
	if !h.network.isImpaired(h.IP, pod) {
		return nil
	}
	return func(connectOnly bool, after func(time.Duration, func()), arrived func()) {
		left := []probeSegment{{h.IP, pod, synBytes, connectTimeout}, {pod, h.IP, synBytes, connectTimeout}}
		if !connectOnly {
			left = append(left, probeSegment{h.IP, pod, probeBytes, dataTimeout}, probeSegment{pod, h.IP, probeBytes, dataTimeout})
		}
		var send func()
		send = func() {
			if len(left) == 0 {
				arrived()
				return
			}
			s := &left[0]
			f := h.network.pass(packetPath{from: s.from, to: s.to}, s.bytes)
			if f.Lost {
				f.Delay, s.backoff = s.backoff, 2*s.backoff
			} else {
				left = left[1:]
			}
			after(f.Delay, send)
		}
		send()
	}
}
