package serve

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"maps"
	"sync"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/serve/session"
	"github.com/fauxkube/fauxkube/sim"
)

// Options configure a server. The zero value runs the scenario to its end with seed 0, listens at a free port of 127.0.0.1, and has a
// clock that stands still between requests.
type Options struct {
	// Run has the seed and the other options of the run. Once clients can connect, each call of its Webhooks has a goroutine of its own,
	// and may use the API. Their answers are recorded.
	Run scenarios.Options
	// FromStart lets clients connect when the scenario's steps begin, instead of after its end.
	FromStart bool
	// KeepJudging keeps checking the scenario's always and never expectations, and postpones its finally expectations, until Stop.
	// Without it, they are decided when the scenario ends, before clients connect. FromStart implies it.
	KeepJudging bool
	// Speed is the initial speed of the clock.
	Speed Speed
	// HeadStart is how far in the past the cluster's clock begins, so that it shows the real time when clients connect. It should be a
	// little more than the scenario takes. By default it is estimated. It is ignored if the scenario has a start time.
	HeadStart time.Duration
	// Record, if not nil, receives a recording for Replay. It contains the bodies of all requests, including Secrets.
	Record io.Writer
	// WebhookHosts are names and addresses at which the URLs of webhooks are called, beside those of the loopback interface.
	WebhookHosts []string

	// Address must belong to the loopback interface.
	Address string
	Port    int
	// Certificate is the server's. If it is nil, the server creates one.
	Certificate *tls.Certificate
	// Clients, if not nil, is an authority whose client certificates are accepted instead of the token. They name the user.
	Clients *x509.CertPool
}

// Start runs a scenario and then serves its cluster until Stop or Close is called. ctx only limits the start. It is not an error if the
// scenario does not hold: see Opening. A panic in the simulation is returned as a *batch.Bug.
func Start(ctx context.Context, s *scenarios.Scenario, o Options) (*Server, error) {
	if _, err := o.address(); err != nil {
		return nil, err
	}
	if err := o.Speed.check(); err != nil {
		return nil, err
	}
	for _, host := range o.WebhookHosts {
		if err := CheckWebhookHost(host); err != nil {
			return nil, err
		}
	}
	files := map[string][]byte{}
	var clusterPath string
	var cluster []byte
	if o.Record != nil {
		var err error
		if clusterPath, cluster, err = planning.ClusterFile(s); err != nil {
			return nil, err
		}
	}
	from := &origin{scenario: planning.Remember(s, files), options: o.Run, toItsEnd: !o.FromStart, keepJudging: o.KeepJudging}
	opened, err := batch.Guard(from.label(), func(watch func(*sim.Simulation)) (*session.Session, error) {
		return from.startLive(ctx, cmp.Or(o.HeadStart, from.headStart()), watch)
	})
	if err != nil {
		return nil, err
	}
	server, err := listen(opened, from.again, o)
	if err != nil {
		return nil, cmp.Or(err, opened.Run().Close())
	}
	from.webhooks = new(opened.Webhooks())
	if o.Record != nil {
		maps.DeleteFunc(files, func(path string, _ []byte) bool { return cluster != nil && path == clusterPath })
		header := session.NewHeader(from.scenario, files, o.Run, from.toItsEnd)
		header.KeepJudging, header.ClusterPath, header.Cluster, header.Webhooks = o.KeepJudging, clusterPath, cluster, from.webhooks
		opened.Record(o.Record, header)
	}
	from.scenario.Read = s.Read // Later runs are concurrent, and must not write to files.
	server.origin, server.driver.label, server.stopped, server.closing = from, from.label(), make(chan struct{}), &closing{}
	ctx, server.stop = context.WithCancel(context.WithoutCancel(ctx))
	go func() {
		defer close(server.stopped)
		server.closing.err = server.run(ctx)
	}()
	return server, nil
}

// Opening returns the report of the scenario, as it was before clients could connect. It is nil with Options.FromStart or KeepJudging.
func (s *Server) Opening() *reports.Report { return s.origin.opening }

// FailedAtStart reports whether a step, an expectation or a guarantee had failed when clients could first connect.
func (s *Server) FailedAtStart() bool { return s.origin.failed }

// InitialNodes returns the number of nodes at the time when clients could first connect.
func (s *Server) InitialNodes() int { return s.origin.nodes }

// Moments returns the names of the past moments that /at and /fork accept beside times: the beginning and end of each step, each
// expectation that failed, and "failure" if a step or an expectation failed.
func (s *Server) Moments() []string {
	var names []string
	for _, moment := range s.origin.named {
		names = append(names, contextName(moment))
	}
	return names
}

// Done returns a channel that is closed when the server has ended, which it does by itself only after an error. Stop returns the error.
func (s *Server) Done() <-chan struct{} { return s.stopped }

// closing is the result of a server that has ended.
type closing struct {
	once   sync.Once
	report *reports.Report
	err    error
}

// Stop disconnects the clients, completes the recording, and returns the report of the whole run, including what clients did. If the
// scenario is still running, it first runs to its end. Further calls return the same.
func (s *Server) Stop() (*reports.Report, error) {
	s.close(true)
	return s.closing.report, s.closing.err
}

// Close is Stop without a report. After Close, Stop returns none either.
func (s *Server) Close() error {
	s.close(false)
	return s.closing.err
}

func (s *Server) close(withReport bool) {
	s.closing.once.Do(func() {
		s.stop()
		<-s.stopped
		c, live := s.closing, s.driver.session
		if c.err == nil {
			c.err = live.End()
		}
		if c.err == nil && withReport {
			c.report, c.err = batch.Guard(s.driver.label, func(watch func(*sim.Simulation)) (*reports.Report, error) {
				watch(live.Run().Simulation())
				return finish(context.Background(), live)
			})
		}
		c.err = cmp.Or(c.err, live.Run().Close())
	})
}

// finish returns the final report of a session. Its digest is that of the session's end, which a recording also has.
func finish(ctx context.Context, s *session.Session) (*reports.Report, error) {
	digest, run := digestText(s), s.Run()
	if s.HangUp(); !run.Ended() {
		if err := run.RunUntil(ctx, scenarios.End()); err != nil {
			return nil, err
		}
	}
	report := run.Report()
	report.Digest = digest
	return report, nil
}
