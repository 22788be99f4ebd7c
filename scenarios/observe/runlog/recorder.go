package runlog

import (
	"context"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// Recorder keeps the log of one run.
type Recorder struct {
	log    sim.Log
	origin sim.Time // when the steps began
	end    sim.Time // when the run was stopped
	turns  []turn
	last   []commit // those of one moment, oldest first
	// resources are those of the store when the run was stopped.
	resources []*api.Resource
}

// commit is a change of the store, with what caused it.
type commit struct {
	at      sim.Time
	cause   sim.Cause
	objects []string
}

// turn is a change that people ask about: an object was created, assigned to a node, marked for deletion, or deleted.
type turn struct {
	at     sim.Time
	object string
	what   string
	cause  sim.Cause
	// resource and revision are the object's, and owner is its controller as objects are named here, "" without one.
	resource *api.Resource
	revision int64
	owner    string
}

// Configure makes the simulation write its log here. It is for scenarios.Options.Configure.
func (r *Recorder) Configure(c *sim.Config) { c.Log = &r.log }

// Execution is what a Recorder needs of a scenarios.Execution.
type Execution[Moment any] interface {
	RunUntil(context.Context, Moment) error
	Cluster() *cluster.Cluster
	Simulation() *sim.Simulation
	Now() time.Duration
	Ended() bool
	Redactor() func(string) string
}

// Follow runs an execution that was started with Configure up to a moment, or to its end if that comes first.
func (r *Recorder) Follow[Moment any](ctx context.Context, e Execution[Moment], until Moment) error {
	e.Cluster().Store().OnCommit(r.commit)
	err := e.RunUntil(ctx, until)
	r.end, r.resources = e.Simulation().Now(), e.Cluster().Store().Resources()
	r.origin = r.end.Add(-e.Now())
	redact := e.Redactor()
	for c := sim.Cause(1); int(c) <= r.log.Len(); c++ {
		entry := r.log.Entry(c)
		entry.Text, entry.Outcome = redact(entry.Text), redact(entry.Outcome)
	}
	if e.Ended() {
		return nil
	}
	return err
}

// since is the time as reports count it: from when the steps began.
func (r *Recorder) since(t sim.Time) time.Duration { return t.Sub(r.origin) }

func (r *Recorder) commit(c cluster.Commit) {
	now := commit{at: c.At, cause: r.log.Marked(api.RevisionMark(revision(c.Revision)))}
	for i := range c.Changes {
		now.objects = append(now.objects, objectOf(&c.Changes[i]))
	}
	if len(r.last) > 0 && r.last[0].at != now.at {
		r.last = r.last[:0]
	}
	r.last = append(r.last, now)
	for i := range c.Changes {
		change := &c.Changes[i]
		if what := turnOf(change); what != "" {
			r.turns = append(r.turns, turn{
				at: c.At, object: objectOf(change), what: what, cause: now.cause,
				resource: change.Resource, revision: c.Revision, owner: ownerOf(change),
			})
		}
	}
}
