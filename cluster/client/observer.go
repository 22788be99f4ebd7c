package client

import (
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/marks"
)

var unknownOutcome = marks.New("client: nobody knows whether a write has happened")

// Observer receives what all informers of a simulation pass to their handlers, and the writes whose result is unknown. It must
// not influence the simulation.
type Observer interface {
	// Informer is called when an informer starts. It returns nil if that informer need not be observed.
	Informer(p *host.Process, i *Informer) InformerObserver
	// Lost is called when a write fails and may have taken effect nevertheless.
	Lost(r *api.Request)
	// Refused is called when the API server refuses a write because the object is invalid.
	Refused(r *api.Request, err error)
}

// InformerObserver observes one informer.
type InformerObserver interface {
	// Listed is called when the informer has replaced all its objects by those of a revision.
	Listed(revision int64, objects func(yield func(api.Object) bool))
	// Told is called for each change. A deleted object has the revision of its deletion.
	Told(o api.Object, deleted bool)
	// Progress is called when the informer learns that it has seen everything up to a revision.
	Progress(revision int64)
	// End is called when the informer stops.
	End()
}

// observers is where a simulation keeps its observer.
type observers struct{ one Observer }

func observersOf(h interface {
	Attach(key string, make func() any) any
}) *observers {
	return h.Attach("cluster/client.observer", func() any { return &observers{} }).(*observers)
}

// Observe has the informers of a simulation, or of one of its processes, observed that start from now on.
func Observe(h interface {
	Attach(key string, make func() any) any
}, o Observer) {
	observersOf(h).one = o
}

// observe asks the simulation's observer.
func (i *Informer) observe(p *host.Process) {
	if o := observersOf(p).one; o != nil {
		i.observer = o.Informer(p, i)
	}
}

// failed tells the observer of a write that was invalid, or whose outcome the client does not know.
func (c *Client) failed(r *api.Request, err error) {
	o := observersOf(c.process).one
	switch {
	case o == nil:
	case mayHaveHappened(err):
		unknownOutcome.Reach(c.process)
		o.Lost(r)
	case apierrors.IsInvalid(err):
		o.Refused(r, err)
	}
}

// objects yields what the informer knows, in any order.
func (i *Informer) objects(yield func(api.Object) bool) {
	for _, e := range i.store.items.All() {
		if !yield(e.object) {
			return
		}
	}
}

// Options are what narrows the informer.
func (i *Informer) Options() Options { return i.options }

func (i *Informer) String() string {
	return fmt.Sprintf("informer of %s in %s", describe(i.resource, i.options), i.reflector.client.process.Name())
}
