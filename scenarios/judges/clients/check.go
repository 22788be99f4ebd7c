package clients

import (
	"cmp"
	"net/http"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/sim"
)

const (
	// checkTime is for how long each pod gets requests without a fault, one after another.
	checkTime = 3 * time.Second
	// detectTimeout is how long a port may be silent and still count as one for HTTP.
	detectTimeout = 10 * time.Second
	// restartTime is enough for a container to be started again a few times.
	restartTime = 2 * time.Minute
)

// detections are tried in turn to find a port's protocol. Package net/http answers OPTIONS * by itself, however broken its handlers are.
// Other servers may refuse that with 400, which is also how a port for TLS answers plain HTTP.
var detections = []podnetwork.HTTP{
	{Protocol: podnetwork.PlainHTTP, Method: http.MethodOptions, Path: "*"},
	{Protocol: podnetwork.HTTPS, Method: http.MethodOptions, Path: "*"},
	{Protocol: podnetwork.PlainHTTP},
}

// Check finds out which ports speak HTTP, and whether they answer without a fault. It needs a run of its own, because a program may not
// survive a request in the wrong protocol.
type Check struct {
	cluster *cluster.Cluster
	// open counts the unfinished series of requests for each port.
	open map[*ProgramPort]int
}

// StartCheck begins in a run of the surveyed cluster. The results are written to the ports.
func StartCheck(c *cluster.Cluster, ports []*ProgramPort) *Check {
	k := &Check{cluster: c, open: map[*ProgramPort]int{}}
	var sampled []*ProgramPort
	for _, p := range ports {
		if p.IsSampled() {
			sampled = append(sampled, p)
			k.open[p] = len(p.pods) * len(p.requests)
		}
	}
	c.Simulation().World().After(0, func() { k.detectFrom(sampled, 0) })
	return k
}

// Done reports whether all ports have their results.
func (k *Check) Done() bool { return len(k.open) == 0 }

// Longest returns the time after which the remaining ports will get no result.
func (k *Check) Longest() time.Duration {
	return time.Duration(len(k.open)+1) * (restartTime + AnswerTimeout)
}

// Close marks the ports without a result.
func (k *Check) Close() {
	for p := range k.open { //sim:unordered each is changed alone
		p.Omission = Unchecked
	}
}

// detectFrom finds the protocols one port after another, and then sends the requests.
func (k *Check) detectFrom(ports []*ProgramPort, first int) {
	if first < len(ports) {
		k.detect(ports[first], detections, func() { k.detectFrom(ports, first+1) })
		return
	}
	for _, p := range ports {
		if !p.IsSampled() {
			delete(k.open, p)
			continue
		}
		for _, pod := range p.pods {
			for _, r := range p.requests {
				k.repeat(p, pod, r, k.cluster.Simulation().Now().Add(checkTime))
			}
		}
	}
}

func (k *Check) detect(p *ProgramPort, tries []podnetwork.HTTP, done func()) {
	if p.protocol != podnetwork.AnyProtocol {
		done()
		return
	}
	r := tries[0]
	r.Host, r.Path, r.Timeout = p.requests[0].Host, cmp.Or(r.Path, p.requests[0].Path), detectTimeout
	send(k.cluster, p.pods[0], p.number, r, func(err error) {
		var wait time.Duration
		switch status := statusOf(err); {
		case status != 0 && (status != http.StatusBadRequest || r.Protocol == podnetwork.HTTPS):
			p.protocol = r.Protocol
		case isRefusal(err) && len(tries) == len(detections):
			p.Failure = err
		case isRefusal(err), isCrash(err):
			p.Omission, wait = NotHTTP, restartTime
		case len(tries) == 1:
			p.Omission = NotHTTP
		default:
			k.detect(p, tries[1:], done)
			return
		}
		k.cluster.Simulation().World().After(wait, done)
	})
}

func (k *Check) repeat(p *ProgramPort, pod *corev1.Pod, r podnetwork.HTTP, until sim.Time) {
	s := k.cluster.Simulation()
	sent := s.Now()
	p.ask(k.cluster, pod, r, func(err error) {
		p.Streams = p.Streams || err == nil && s.Now().Sub(sent).Round(time.Second) >= AnswerTimeout
		p.Failure = cmp.Or(p.Failure, err)
		if p.Failure == nil && s.Now() < until {
			s.World().After(leastGap, func() { k.repeat(p, pod, r, until) })
			return
		}
		k.open[p]--
		if k.open[p] == 0 {
			delete(k.open, p)
		}
	})
}
