package requests

import (
	"fmt"
	"time"

	"github.com/fauxkube/fauxkube/cluster/dns"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// resolve finds the address for a new connection.
func (l *link) resolve(c *podnetwork.Call) {
	t := l.traffic
	if l.pod == nil {
		address, port, err := fromOutside(t.cluster, l.draws, l.Host, l.Port)
		if err != nil {
			c.Fail(err)
			return
		}
		c.Connect(address, port)
		return
	}
	t.aggregator.lookups++
	ask := func(server string, q dns.Question, timeout time.Duration, done func(*dns.Response, error)) {
		if c.Abandoned() {
			return
		}
		l.host.Ask(l.request.Client, server, dns.Port, q, q.SizeBytes(), timeout, func(answer any, err error) {
			response, _ := answer.(*dns.Response)
			if err == nil && response == nil {
				err = fmt.Errorf("%s is no DNS server", server)
			}
			done(response, err)
		})
	}
	dns.ForPod(l.pod).Resolve(l.Host, ask, func(addresses []string, err error) {
		if err != nil {
			c.Fail(&runtime.Failure{Err: err, Moment: runtime.Resolving})
			return
		}
		c.Connect(addresses[l.draws.Int63n(purposeChoice, int64(len(addresses)))], l.Port)
	})
}
