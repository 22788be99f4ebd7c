package coredns

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/dns"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// The upstream server is broken until a time. The results are those of questions at 0 s, 7 s and 12 s, with the time that each took.
func TestFailuresOfAnUpstreamServer(t *testing.T) {
	for _, c := range []struct {
		name     string
		responds bool
		until    time.Duration
		want     string
	}{
		{"a time-out is not cached", false, 6 * time.Second, "SERVFAIL 6s, NOERROR 0s, NOERROR 0s"},
		{"an unhealthy server gets one attempt", false, time.Minute, "SERVFAIL 6s, SERVFAIL 2s, SERVFAIL 2s"},
		{"its own SERVFAIL is cached", true, 6 * time.Second, "SERVFAIL 3s, SERVFAIL 0s, NOERROR 0s"},
	} {
		file, err := parseCorefile(". {\ncache\nforward . 10.0.0.1\n}")
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		simulation := sim.New(sim.Config{Seed: 1})
		t.Cleanup(simulation.Close)
		host.NewMachine(simulation, host.Config{Name: "n", Zone: "a", Cores: 1}).Spawn("coredns", func(p *host.Process) {
			start := p.Monotonic()
			s := &Server{process: p, file: file, draws: p.Stream("test"), hits: new(metrics.Counter)}
			s.config.Ask = func(_ string, _ dns.Question, timeout time.Duration, done func(*dns.Response, error)) {
				switch {
				case p.Monotonic().Sub(start) >= c.until:
					done(&dns.Response{Records: []dns.Record{{}}, TTL: time.Minute}, nil)
				case c.responds:
					p.After(3*time.Second, func() { done(&dns.Response{Code: dns.ServerFailure}, nil) })
				default:
					p.After(timeout, func() { done(nil, errors.New("timed out")) })
				}
			}
			for _, at := range []time.Duration{0, 7 * time.Second, 12 * time.Second} {
				p.After(at, func() {
					s.resolve(query{Question: dns.Question{Name: "example.com", Type: dns.A}}, func(r *dns.Response) {
						got = append(got, fmt.Sprint(r.Code, " ", p.Monotonic().Sub(start)-at))
					})
				})
			}
		})
		if err := simulation.Run(sim.Time(30 * time.Second)); err != nil {
			t.Fatal(err)
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: got %q, want %s", c.name, got, c.want)
		}
	}
}
