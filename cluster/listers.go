package cluster

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Lister is a program that lists all objects of a resource again and again, as agents without informers do.
type Lister struct {
	Resource *api.Resource
	// Every is the time between two requests, whether the first has been answered or not.
	Every time.Duration
}

func (c *Cluster) listerProgram(l Lister) func(*host.Process, *runtime.Server) runtime.Program {
	return func(p *host.Process, _ *runtime.Server) runtime.Program {
		to := client.New(p, client.Config{
			Network: c.network, Server: apiAddress, UserAgent: p.Program(),
			User: api.NewUser("system:serviceaccount:default:default", "system:serviceaccounts", "system:authenticated"),
		})
		p.Go("list", func(t *sim.Task) {
			for t.Err() == nil {
				to.Start(&api.Request{Verb: api.VerbList, Resource: l.Resource}, func(*api.Response, error) {}) // It carries on after errors, which the API server counts.
				t.Sleep(l.Every)
			}
		})
		return l
	}
}

// Ready implements runtime.Program.
func (Lister) Ready() bool { return true }

// Serve implements runtime.Program.
func (Lister) Serve(_ any, reply func(answer any, sizeBytes int)) { reply(nil, runtime.AnswerBytes) }
