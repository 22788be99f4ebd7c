//sim:allow clock the clock is that of the bubble, which the simulation moves

package cluster

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"k8s.io/client-go/rest"

	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
	"github.com/fauxkube/fauxkube/cluster/hosting/gate"
	"github.com/fauxkube/fauxkube/cluster/hosting/guest"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Attachment connects a bubble of testing/synctest to a cluster. Only the goroutine that runs the simulation may call its methods.
type Attachment struct {
	// Config leads to the cluster's API, as the administrator.
	Config *rest.Config
	// Webhooks answers the calls of webhooks whose URL has the host 127.0.0.1 or localhost, by their path.
	Webhooks *http.ServeMux

	bubble  *guest.Bubble
	process *host.Process
	gate    *gate.Program
}

// Attach connects the bubble that the caller is in to the cluster, through a process on the operator's workstation. It first moves the
// bubble's clock forward to the cluster's.
//
// From then on one goroutine of the bubble must run the simulation, and do nothing else. The bubble's clock follows the simulated one, and
// the other goroutines run whenever an answer arrives or one of their timers is due. They must not call synctest.Wait.
func (c *Cluster) Attach() *Attachment {
	a := &Attachment{}
	a.process = c.Operator().Machine().Spawn(fmt.Sprint("test-", c.simulation.Steps()), func(p *host.Process) {
		if a.bubble == nil {
			a.bubble = guest.New(c.simulation.Seed(), p.Wall().Time())
			a.gate = gate.Start(p, gate.Config{
				Guest: a.bubble, Front: c.front(p), User: Administrator(), Observer: c.containers.TestObserver(),
				Exited: func(*turns.Exit) {}, Failed: c.simulation.Stop,
			})
		}
	})
	a.Config, a.Webhooks = a.bubble.Config(), a.bubble.Webhooks
	others := c.webhooks.intercept
	c.InterceptWebhooks(func(call *webhook.Call, reply func(webhook.Response)) bool {
		return others != nil && others(call, reply) || a.answer(call, reply)
	})
	return a
}

// answer is a webhook.Responder.
func (a *Attachment) answer(call *webhook.Call, reply func(webhook.Response)) bool {
	if u, err := url.Parse(call.URL()); err != nil || u.Hostname() != "127.0.0.1" && u.Hostname() != "localhost" {
		return false
	}
	a.gate.Call(call.URL(), call.Body, func(r gate.Response) {
		if r.Status == 0 {
			reply(webhook.Response{Err: errors.New(string(r.Body))})
			return
		}
		reply(webhook.Response{Code: r.Status, ContentType: r.ContentType, Body: r.Body})
	})
	return true
}

// Deliver calls f on a new goroutine of the bubble, once its clock shows the present simulated time.
func (a *Attachment) Deliver(f func()) {
	time.AfterFunc(time.Until(a.process.Wall().Time()), f)
	a.gate.Wake()
}

// Close makes all open and later requests fail.
func (a *Attachment) Close() { a.bubble.Close() }
