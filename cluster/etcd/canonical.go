package etcd

import (
	"go.etcd.io/raft/v3/raftpb"

	"github.com/fauxkube/fauxkube/cluster/etcd/mvcc"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/content"
)

// Commit is a revision that was applied for the first time by any member.
type Commit struct {
	Revision int64
	Index    uint64
	Time     sim.Time
	// Events include the previous states. They are shared and must not be changed.
	Events []mvcc.Event
	// Author is the transaction's author, or nil.
	Author any
}

// Canonical records the history of an etcd cluster and checks that all members agree with it. The first application of
// each log index defines the history, and every other member must get the same result. It also records the leader of
// each term. All members report to the same Canonical, but never read it: without it they would behave in exactly the
// same way.
//
// For each index, it stores a hash of the whole history up to that index: terms, commands, revisions and changes.
// Histories can therefore be compared at almost no cost.
type Canonical struct {
	simulation *sim.Simulation
	kind       sim.Kind
	// hashes[i] is the hash at index base+i.
	base   uint64
	hashes []uint64
	// revision and index are the newest ones that any member has applied.
	revision int64
	index    uint64
	// committed contains the last committed entry of each term. entries contains the entries of all members' logs.
	committed commitPoints
	entries   entries
	// first and leaders record which member did something first, for the messages of violations.
	first       string
	leaders     map[uint64]string
	elections   []Election
	started     map[string]uint64
	subscribers []func(Commit)
	observers   []func(*Application)
	violated    func(error)
}

// Application is the first application of a log entry by any member.
type Application struct {
	Index, Term uint64
	// Revision is the revision after the entry.
	Revision int64
	Time     sim.Time
	// Step is the simulation step in which the entry was applied.
	Step uint64
	// Request is the client's request, or one made by etcd itself: *LeaseExpiry, *AlarmRequest, *CompactionRequest or
	// *PublishRequest. It is nil for membership changes and for the first entry of a new leader.
	Request any
	// Err is the reason why the request failed, if it did.
	Err error
	// Events are the changes, including the previous states. They are shared and must not be changed.
	Events []mvcc.Event
}

// Election records that a member has become leader.
type Election struct {
	Term   uint64
	Member string
	Time   sim.Time
	Step   uint64
}

// NewCanonical returns the history of a new cluster.
func NewCanonical(s *sim.Simulation) *Canonical {
	return &Canonical{
		simulation: s, kind: s.Kind("etcd.commit", func(uint64, any) {}), leaders: map[uint64]string{}, started: map[string]uint64{},
		violated: func(err error) { panic(err) },
	}
}

// OnViolation sets the function that is called if members disagree. The default is to panic. Use it for runs in which
// more failures occur than etcd can tolerate, so that violations are possible.
func (c *Canonical) OnViolation(f func(error)) { c.violated = f }

// Subscribe calls f for each new revision, in order. f must not change the simulation.
func (c *Canonical) Subscribe(f func(Commit)) { c.subscribers = append(c.subscribers, f) }

// OnApply calls f for each new entry, in order, after the functions passed to Subscribe. f must not change the
// simulation.
func (c *Canonical) OnApply(f func(*Application)) { c.observers = append(c.observers, f) }

// Elections returns all elections in order.
func (c *Canonical) Elections() []Election { return c.elections }

// Revision returns the newest revision that any member has applied.
func (c *Canonical) Revision() int64 { return c.revision }

// Index returns the newest index that any member has applied.
func (c *Canonical) Index() uint64 { return c.index }

// observe compares an application with the history, or adds it if it is new. It returns the hash of the member's
// history up to this entry.
func (c *Canonical) observe(m *Member, e *raftpb.Entry, changes []*mvcc.Record, failed error) uint64 {
	if c == nil {
		return 0
	}
	index, h := e.GetIndex(), content.Mix(m.history, e.GetTerm())
	if command := e.GetType() == raftpb.EntryNormal && len(e.Data) > 0; command {
		h = content.Mix(h, commandOf(e).id)
	}
	if failed != nil {
		h = content.Text(h, failed.Error())
	}
	for _, r := range changes {
		h = r.Hash(h)
	}
	h = content.Mix(h, uint64(m.store.Revision()))
	switch {
	case index == c.index+1:
		c.extend(m, e, h, changes, failed)
	case index > c.index:
		c.broken(StateMachineSafety, "%s applied index %d, but the newest index that any member applied is %d",
			m.config.Name, index, c.index)
	case index >= c.base && c.hashes[index-c.base] != h:
		c.broken(StateMachineSafety, "%s applied index %d (term %d, revision %d, %d changes) with a different result than the first member; the newest index was first applied by %s",
			m.config.Name, index, e.GetTerm(), m.store.Revision(), len(changes), c.first)
	}
	return h
}

func (c *Canonical) extend(m *Member, e *raftpb.Entry, hash uint64, changes []*mvcc.Record, failed error) {
	c.index, c.first = e.GetIndex(), m.config.Name
	lineage, _ := m.lineage.at(e.GetIndex())
	c.committed.note(commitPoint{m.term, e.GetIndex(), lineage})
	c.hashes = append(c.hashes, hash)
	c.simulation.Observe(c.kind, e.GetIndex(), content.Mix(hash, lineage)) // The lineage includes membership changes.
	if len(changes) > 0 {
		c.revision = m.store.Revision()
	}
	var events []mvcc.Event
	if len(changes) > 0 && len(c.subscribers)+len(c.observers) > 0 {
		events = make([]mvcc.Event, len(changes))
		for i, r := range changes {
			events[i] = r.Event(true)
		}
	}
	if len(events) > 0 {
		//sim:allow truetime this is an observer outside the simulated cluster
		commit := Commit{Revision: c.revision, Index: e.GetIndex(), Time: c.simulation.Now(), Events: events, Author: authorOf(e)}
		for _, f := range c.subscribers {
			f(commit)
		}
	}
	if len(c.observers) > 0 {
		c.tell(m, e, events, failed)
	}
}

// authorOf returns the author of an entry's request.
func authorOf(e *raftpb.Entry) any {
	if r, ok := commandOf(e).request.(*mvcc.TxnRequest); ok {
		return r.Author
	}
	return nil
}

// tell notifies the observers of an application.
func (c *Canonical) tell(m *Member, e *raftpb.Entry, events []mvcc.Event, failed error) {
	//sim:allow truetime this is an observer outside the simulated cluster
	now := c.simulation.Now()
	a := &Application{
		Index: e.GetIndex(), Term: e.GetTerm(), Revision: m.store.Revision(), Time: now, Step: c.simulation.Steps(),
		Err: failed, Events: events,
	}
	if e.GetType() == raftpb.EntryNormal && len(e.Data) > 0 {
		a.Request = commandOf(e).request
	}
	for _, f := range c.observers {
		f(a)
	}
}

// begin checks the snapshot from which a member starts. Its hash must be part of the history.
func (c *Canonical) begin(m *Member, i *image) {
	if c == nil {
		return
	}
	name, revision := m.config.Name, m.store.Revision()
	switch {
	case c.index == 0:
		c.base, c.hashes, c.index, c.revision = i.index, []uint64{i.history}, i.index, revision
		c.committed.note(commitPoint{i.term, i.index, i.lineage})
	case i.index > c.index || i.index >= c.base && c.hashes[i.index-c.base] != i.history:
		c.broken(SnapshotsAreHistory, "%s starts from a snapshot at index %d and revision %d that is not part of the cluster's history", name, i.index, revision)
		return // The snapshot cannot be compared with the history.
	}
	c.logged(m, i.index, i.term, i.lineage)
	c.keep(name, i.index)
}

// logged checks that a member's log up to an entry equals other logs with the same entry.
func (c *Canonical) logged(m *Member, index, term, lineage uint64) {
	if c != nil && !c.entries.note(index, term, lineage) {
		c.broken(LogMatching, "%s has entry %d of term %d after different entries than another member", m.config.Name, index, term)
	}
}

// keep records the oldest index to which a member can return after a crash. Data that no member needs is deleted.
func (c *Canonical) keep(name string, index uint64) {
	if c == nil {
		return
	}
	c.started[name] = index
	oldest := index
	for _, i := range c.started { //sim:unordered a minimum
		oldest = min(oldest, i)
	}
	if oldest > c.base && oldest-c.base > uint64(len(c.hashes))/2 {
		c.hashes = dropFront(c.hashes, oldest-c.base)
		c.base = oldest
	}
	c.entries.drop(oldest)
}

// forget removes a member that has left the cluster.
func (c *Canonical) forget(name string) {
	if c != nil {
		delete(c.started, name)
	}
}

// leads records the leader of a term, and checks that its log contains all entries committed before.
func (c *Canonical) leads(m *Member, term uint64) {
	if c == nil {
		return
	}
	name := m.config.Name
	if other, ok := c.leaders[term]; ok && other != name {
		c.broken(OneLeaderATerm, "both %s and %s are leaders in term %d", other, name, term)
	}
	c.leaders[term] = name
	//sim:allow truetime this is an observer outside the simulated cluster
	c.elections = append(c.elections, Election{term, name, c.simulation.Now(), c.simulation.Steps()})
	c.checkCompleteness(m, term)
}
