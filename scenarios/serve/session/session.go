package session

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client/rest"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/judges/ending"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Session is a run that clients outside of the simulation talk to.
type Session struct {
	run     *scenarios.Execution
	process *host.Process
	front   *rest.Front
	// wait began when a client last changed something.
	wait *ending.Wait
	// operations are what clients have done, and begun counts their requests.
	operations []Operation
	begun      int
	// keptBytes is the size of operations. From maxKeptBytes on, no more are kept.
	keptBytes int
	recorder  *Recorder // nil unless they are written to a file
	// writes has the requests that Repeat has made to change something, by number.
	writes map[int]*api.Request
	// outside has the calls of webhooks that leave the simulation.
	outside *Outside
}

// Open connects clients to a run's cluster, through a process on the operator's workstation. The run must have come to its steps.
func Open(run *scenarios.Execution) (*Session, error) {
	run.Simulation().DisturbUntil() // Clients may watch Leases or read metrics, so no heartbeat is left out from now on.
	c := run.Cluster()
	if c.Kubectl() == nil {
		return nil, errors.New("this scenario runs the store alone: there is no API server to ask")
	}
	s := &Session{run: run, wait: run.Wait(busyReach), outside: &Outside{}}
	s.process = c.Operator().Machine().Spawn("clients", func(p *host.Process) {
		s.front = rest.New(p, c.Network(), c.Kubectl().Config().Server)
		s.front.Gates, s.front.Metrics, s.front.ManagedFields = c.Topology().Gates, true, true
		s.front.Warn = s.notSimulated
	})
	c.Store().OnCommit(s.follow)
	return s, nil
}

// Run is the run that the session is about.
func (s *Session) Run() *scenarios.Execution { return s.run }

// Now is the virtual time since the simulation's start.
func (s *Session) Now() sim.Time { return s.run.Simulation().Now() }

// Time is the time of day in the cluster.
func (s *Session) Time() time.Time { return s.run.Simulation().Start().Add(s.Now().Duration()) }

// Next is when something happens next in the cluster, if no client does anything.
func (s *Session) Next() (sim.Time, bool) { return s.run.Simulation().Next() }

// Call is a request that an API server must answer.
type Call struct {
	*rest.Call
	operation Operation
	key       TokenKey
}

// Read reads a request: see rest.Front.Read. It is the administrator's, unless its context has Credentials.
func (s *Session) Read(r *http.Request, body []byte) (*Call, *rest.Reply) {
	credentials, _ := r.Context().Value(credentialsKey{}).(Credentials)
	u, err := s.authenticate(credentials)
	if err != nil {
		return nil, rest.Refusal(err)
	}
	key := credentials.Key
	o := operationOf(r, key.convert(body, signed, masked))
	recordUser(o.Header, u)
	c, reply := s.read(o)
	if reply != nil || key == "" {
		return c, reply
	}
	if review, ok := c.Request().Object.(*authenticationv1.TokenReview); ok {
		o.Body = string(key.reviewOf(review))
		o.Header.Set("Content-Type", "application/json")
		if c, reply = s.read(o); reply != nil {
			return nil, reply
		}
	}
	if c.key = key; c.Request().Resource == api.Secrets || c.Request().Subresource == "token" {
		c.Present(key.present)
	}
	return c, nil
}

// read is for new requests and for repeated ones. Both go through an Operation, so that nothing counts that is not recorded.
func (s *Session) read(o Operation) (*Call, *rest.Reply) {
	address, err := url.ParseRequestURI(o.URL)
	if err != nil {
		address = &url.URL{} // It leads nowhere.
	}
	u, err := userOf(o.Header)
	if err != nil {
		return nil, rest.Refusal(err)
	}
	r := &http.Request{Method: o.Method, URL: address, Header: o.Header}
	c, reply := s.front.Read(r, []byte(o.Body), u)
	if reply == nil {
		return &Call{Call: c, operation: o}, nil
	}
	if err := s.authorizeURL(r, u); err != nil {
		return nil, rest.Refusal(err)
	}
	return nil, reply
}

// Start sends a request now. The answer arrives while the session advances. After cancel, no more of it does.
func (s *Session) Start(c *Call, to rest.Answer) (cancel func()) {
	s.begun++
	number := s.begun
	c.operation.Request = number
	s.record(c.operation)
	stop := s.perform(c.Call, unmasking{to, c.key})
	return func() {
		s.record(Operation{Cancel: number})
		s.process.Do(stop)
	}
}

// Perform starts a step now, and records it like a request. See scenarios.Execution.Perform.
func (s *Session) Perform(step string, done func(output string, err error)) error {
	if err := s.run.Perform(step, done); err != nil {
		return err
	}
	s.wait = s.run.Wait(busyReach)
	s.record(Operation{Do: step})
	return nil
}

func (s *Session) perform(c *rest.Call, to rest.Answer) (cancel func()) {
	s.process.Do(func() {
		s.process.Because(0) // Nothing in the cluster has caused it.
		cancel = s.front.Start(c, to)
	})
	return cancel
}

// CatchUp advances until the cluster's clock shows a time of day, if that is ahead.
func (s *Session) CatchUp(with time.Time) error {
	for at := s.Now().Add(with.Sub(s.Time())); s.Now() < at; {
		if err := s.Advance(at, nil); err != nil {
			return err
		}
	}
	return nil
}

// sliceSteps is the number of the kernel's steps, which take some milliseconds, that Advance runs at most.
const sliceSteps = 10_000

// Advance runs the cluster up to a time. It returns earlier after some milliseconds of host time, or when stop, which may be nil,
// returns true after a step; but never between two events of one instant. An error is a *sim.LivelockError.
func (s *Session) Advance(to sim.Time, stop func() bool) error {
	x := s.run.Simulation()
	if to <= x.Now() {
		return s.finishInstant()
	}
	x.StopWhen(stop)
	x.StopAt(x.Steps() + sliceSteps)
	err := x.Run(to)
	x.StopWhen(nil)
	x.StopAt(0)
	if err != nil {
		return err
	}
	return s.finishInstant()
}

// finishInstant runs what is left of the present instant.
func (s *Session) finishInstant() error {
	x := s.run.Simulation()
	for next, ok := x.Next(); ok && next <= x.Now(); next, ok = x.Next() {
		if err := x.Run(x.Now()); err != nil {
			return err
		}
	}
	return nil
}

// busyReach keeps the clock from running far ahead of a client that only watches. It exceeds the time after which a lost node shows.
const busyReach = 90 * time.Second

// Busy reports whether the cluster is on its way to its desired state: something is not as it should be, and something has made progress
// recently or is due soon.
func (s *Session) Busy() bool { return !s.run.Settled() && s.wait.GoesOn() }

// isComponent reports whether an author is a part of Kubernetes.
func isComponent(a *api.Author) bool {
	return a != nil && a.User != nil && slices.ContainsFunc([]string{"system:node:", "system:kube-", "system:serviceaccount:kube-system:"},
		func(prefix string) bool { return strings.HasPrefix(a.User.Name, prefix) })
}

// follow notes what clients change, other than heartbeats, leases and Events.
func (s *Session) follow(c cluster.Commit) {
	if isComponent(c.Author) {
		return
	}
	for i := range c.Changes {
		if !isPeriodic(&c.Changes[i]) {
			s.wait = s.run.Wait(busyReach)
			return
		}
	}
}

func isPeriodic(c *cluster.Change) bool {
	switch c.Resource {
	case api.Leases, api.Events:
		return true
	case api.Nodes:
		old, _ := c.Old.(*corev1.Node)
		new, _ := c.New.(*corev1.Node)
		return old != nil && new != nil && old.Spec.Unschedulable == new.Spec.Unschedulable && api.IsNodeReady(old) == api.IsNodeReady(new) &&
			len(old.Spec.Taints) == len(new.Spec.Taints)
	}
	return false
}

// Digest is the digest over everything that has happened.
func (s *Session) Digest() uint64 { return s.run.Simulation().Digest() }

// keptHeaders are those of a request's headers that make a difference to its answer, besides those that begin with Impersonate-Extra-.
var keptHeaders = []string{"Accept", "Content-Type", "User-Agent", "Impersonate-User", "Impersonate-Group", "Impersonate-Uid"}

// operationOf replaces bytes in the URL and the headers that are not UTF-8, as writing them to a recording would.
func operationOf(r *http.Request, body []byte) Operation {
	o := Operation{Method: r.Method, URL: strings.ToValidUTF8(r.URL.RequestURI(), "\uFFFD"), Header: http.Header{}, Body: string(body)}
	for name, values := range r.Header { //sim:unordered fills a map
		if !slices.Contains(keptHeaders, name) && !strings.HasPrefix(name, authenticationv1.ImpersonateUserExtraHeaderPrefix) {
			continue
		}
		for _, value := range values {
			o.Header[name] = append(o.Header[name], strings.ToValidUTF8(value, "\uFFFD"))
		}
	}
	return o
}
