package apiserver

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/fairness"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/cluster/apiserver/watchcache"
	"github.com/fauxkube/fauxkube/cluster/watchcheck"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/marks"
	"github.com/fauxkube/fauxkube/sim/network"
	"github.com/fauxkube/fauxkube/sim/rare"
)

var (
	slowClient = marks.New("API server: a watch has more events waiting than it has room for")
	slowEnded  = marks.New("API server: a watch ends because its client is too slow")
	refilled   = marks.New("watch cache: it is filled again while clients watch")
)

// watching is a client's watch:
//
//	arrive -> [queue] -> begin -> [wait until the cache is fresh] -> register -> pump -> encoded -> send -> pump ... -> close
//
// It holds seats only until its initial events have been sent. After that it is idle until an object changes that it
// selects.
type watching struct {
	server  *Server
	stream  *network.ServerStream
	request *api.Request
	entry   *registry.Entry
	cacher  *cacher

	fair        fairness.Request
	seated      bool
	queueSlot   int
	begun       bool
	closed      bool
	listing     bool  // a WatchList has not yet sent the end of its initial events
	arrived     int64 // when the request came
	deadline    int64 // when the watch ends
	end         sim.Timer
	idle        idleWatch
	selector    *watchcache.Selector
	watcher     *watchcache.Watcher
	check       *watchcheck.Watch
	initial     uint64 // minimum revision of the initial events
	generation  int    // of the cache when the watch started
	scope       watchScope
	counted     bool
	awake       bool // whether it is in the cacher's list of watches to pump
	first       bool // whether it was the first one woken by the last change
	busy        bool // a batch is being encoded or sent
	blocked     bool // the batch waits until the client's window has room
	batch       *api.WatchBatch
	batchBytes  int
	slowChecked bool
	// late says that the next events wait although they could be sent, and hasWaited that they have done so.
	late, hasWaited bool
}

// A batch is limited to this number of events and, approximately, this number of bytes. The server writes a whole batch
// before it checks its queue again.
const (
	maxBatchEvents = 500
	maxBatchBytes  = 256 << 10
)

func (w *watching) arrive() {
	s := w.server
	r, err := s.impersonate(w.request)
	if w.request = r; err != nil {
		w.stream.Close(err)
		return
	}
	w.entry, w.arrived, w.listing = s.entryOf(r.Resource), s.now(), r.SendInitialEvents
	if !s.serves(r.Resource) {
		w.stream.Close(cmp.Or(s.authorize(r), errNotServed(r)))
		return
	}
	w.cacher = s.cacherOf(w.entry)
	w.stream.OnClosed(func(error) { w.stop(nil) })
	w.stream.OnWritable(w.writable)
	if r.Continues {
		w.begin()
		return
	}
	d := digestOf(r)
	width := s.fairness.Classify(&w.fair, d)
	w.fair.Owner = w
	switch s.fairness.Admit(&w.fair, d, s.workOf(w.entry, r, width), s.now()) {
	case fairness.Execute:
		w.execute()
	case fairness.Queued:
		w.queueSlot = s.queued.add(w)
	case fairness.Reject:
		w.reject("queue-full")
	}
}

// Dispatched implements fairness.Owner: the watch has left its queue.
func (w *watching) Dispatched() {
	w.server.queued.end(w.queueSlot)
	w.execute()
}

func (w *watching) reject(reason string) {
	w.server.metrics.reject(w.fair.Level(), w.fair.Schema(), reason)
	w.close(errBusy(w.request, w.server.fairness.RetryAfter(&w.fair)))
}

func (w *watching) execute() {
	s := w.server
	w.seated = true
	s.process.Charge(s.ops.watchStart, 1, 0, s.kinds.watchStarted, 0, w)
}

// begin authorizes and validates the request. If it asks for initial events, it first waits until the cache is fresh enough.
func (w *watching) begin() {
	if w.closed {
		return
	}
	r, s := w.request, w.server
	if err := w.authorize(); err != nil {
		w.close(err)
		return
	}
	if s.mustPrepare(r) {
		s.whenPrepared(r.Resource, w.begin)
		return
	}
	err := checkListOptions(r)
	if err == nil {
		w.selector, err = selectorOf(w.entry, r)
	}
	var revision uint64
	if err == nil {
		revision, err = parseRevision(r.ResourceVersion)
	}
	refilled := w.server.bugs.cache.SurvivesRefill && w.cacher.generation > 0
	if err == nil && !w.cacher.ready && !refilled {
		err = w.cacher.unready()
	}
	if err != nil {
		w.close(err)
		return
	}
	w.begun, w.generation = true, w.cacher.generation
	w.setDeadline()
	switch {
	case r.SendInitialEvents && r.ResourceVersion == "":
		s.store.Revision(w.entry.Prefix(""), func(revision int64, err error) {
			if err != nil {
				w.close(err)
				return
			}
			w.whenFresh(uint64(revision))
		})
	case r.SendInitialEvents:
		w.whenFresh(revision)
	default:
		w.register(revision)
	}
}

func (w *watching) authorize() error {
	if w.request.Continues {
		return nil
	}
	return w.server.authorize(w.request)
}

// whenFresh registers a WatchList once the cache has reached a revision.
func (w *watching) whenFresh(revision uint64) {
	w.initial = revision
	w.cacher.await(revision, func(err error) {
		if err != nil {
			w.close(err)
			return
		}
		w.register(revision)
	})
}

var (
	shortWatch   = rare.New("apiserver/short-watch", 30, "a watch ends within 30 s, and not after half an hour or more").Early()
	lateEvent    = rare.New("apiserver/late-event", 3, "a watch brings events up to 5 s late")
	expiredWatch = rare.New("apiserver/expired-watch", 20, "a watch cannot go on where the last one ended: the history is gone")
	smallBuffer  = rare.New("apiserver/queue-of-one", 30,
		"a watch has room for a single event, and ends when its client is not fast enough").Early()
)

func (w *watching) setDeadline() {
	s := w.server
	timeout := time.Duration(w.request.TimeoutSeconds) * time.Second
	if timeout == 0 {
		timeout = minWatchTimeout + time.Duration(s.draws.Int63n(purposeWatchTimeout, int64(minWatchTimeout)))
	}
	if short := s.shortWatch.Delay(30 * time.Second); short > 0 {
		timeout = min(timeout, short)
	}
	w.deadline = s.now() + int64(timeout)
	w.end = s.process.For(watchLife).At(timeout, 0, s.kinds.watchEnd, 0, w)
}

// register adds the watch to the cache.
func (w *watching) register(revision uint64) {
	if w.closed {
		return
	}
	c, r := w.cacher, w.request
	if (!c.ready || c.generation != w.generation) && !w.server.bugs.cache.SurvivesRefill {
		w.close(nil) // The cache was refilled in the meantime.
		return
	}
	if revision > 0 && !r.SendInitialEvents && w.server.expiredWatch.Happens() {
		w.close(watchcache.TooOld(revision, c.cache.Revision()))
		return
	}
	start := watchcache.Start{
		OneEvent: w.server.smallBuffer.Happens(),
		Selector: w.selector, Prefix: w.entry.Prefix(w.selector.Namespace), Revision: revision,
		InitialEvents: r.SendInitialEvents, Bookmarks: r.AllowBookmarks, Deadline: w.deadline, Sink: w,
	}
	if r.SendInitialEvents && r.AllowBookmarks {
		start.BookmarkAfter = max(w.initial, 1)
		if r.ResourceVersion == "0" {
			start.BookmarkAfter = c.cache.Revision()
		}
	}
	var err error
	if w.watcher, err = c.cache.Watch(start, w.server.now()); err != nil {
		w.close(err)
		return
	}
	w.check = w.beginCheck(w.watcher.Began())
	if w.scope, w.counted = scopeOfWatch(w.entry.Storage, w.selector); w.counted {
		w.server.watchCounts.add(w.scope, 1+r.Followers)
	}
	w.server.metrics.longRunning(w.entry.Resource).Add(int64(1 + r.Followers))
	c.armBookmarks()
	w.pump()
}

// Pending implements watchcache.Sink. The cacher pumps the watch after it has applied the change.
func (w *watching) Pending() {
	if !w.awake {
		w.awake = true
		w.cacher.woken = append(w.cacher.woken, w)
	}
}

// Ended implements watchcache.Sink: the cache is being refilled.
func (w *watching) Ended() {
	refilled.Reach(w.server.process)
	w.close(nil)
}

// Overflow implements watchcache.Sink. The watch ends unless the client soon catches up.
func (w *watching) Overflow() {
	slowClient.Reach(w.server.process)
	if !w.slowChecked {
		w.slowChecked = true
		w.server.process.At(slowWatcherBudget, 0, w.server.kinds.watchSlow, 0, w)
	}
}

func (w *watching) checkSlow() {
	w.slowChecked = false
	if !w.closed && w.watcher.Overflowing() {
		w.server.metrics.slowWatchers.Inc()
		slowEnded.Reach(w.server.process)
		w.close(nil)
	}
}

// pump starts sending the next batch, unless there are no events or another batch is in progress.
func (w *watching) pump() {
	w.awake = false
	if w.busy || w.blocked || w.closed || w.late {
		return
	}
	if w.watcher.Len() == 0 {
		w.leaveSeat()
		return
	}
	if w.isLate() {
		return
	}
	w.busy = true
	s := w.server
	var t watchcache.Taken
	if w.watcher.Len() == 1 {
		one := &single{}
		t = w.watcher.Take(1, maxBatchBytes, one.events[:0])
		w.batch = &one.batch
	} else {
		t = w.watcher.Take(maxBatchEvents, maxBatchBytes, make([]api.WatchEvent, 0, min(w.watcher.Len(), maxBatchEvents)))
		w.batch = &api.WatchBatch{}
	}
	w.check.Tell(t.Events)
	var first api.Object
	if len(t.Events) == 1 && w.entry.Resource.Custom {
		first = t.Events[0].Object
	}
	w.batch.Events = w.present(t.Events)
	w.batch.Stored = w.entry.ShowsAsStored() || first != nil && w.batch.Events[0].Object == first
	w.batchBytes = t.Bytes + len(t.Events)*eventFrameBytes
	if t.Encode == 0 {
		w.encoded()
		return
	}
	w.charge(s.ops.watchEncode, int64(t.Encode), s.kinds.watchEncoded)
}

// isLate reports whether the next events are sent later although nothing is in their way.
func (w *watching) isLate() bool {
	if w.hasWaited {
		w.hasWaited = false
		return false
	}
	delay := w.server.lateEvent.Delay(5 * time.Second)
	if delay == 0 {
		return false
	}
	w.late = true
	w.server.process.For(lateOnCall).After(delay, func() {
		w.late, w.hasWaited = false, true
		w.pump()
	})
	return true
}

// single is a batch of one event, in a single allocation.
type single struct {
	batch  api.WatchBatch
	events [1]api.WatchEvent
}

// eventFrameBytes is what a watch event takes around its object: frame length, type, tags.
const eventFrameBytes = 16

func (w *watching) encoded() {
	if w.closed {
		return
	}
	s, events, followers := w.server, int64(len(w.batch.Events)), w.request.Followers
	if followers == 0 {
		w.charge(s.ops.watchSend, events, s.kinds.watchSent)
		return
	}
	s.process.SpendTimes(s.ops.watchSend, events, followers/2) // The watch has its turn in the middle of those that it stands for.
	s.process.Charge(s.ops.watchSend, events, 0, s.kinds.watchSent, 0, w)
	s.process.SpendTimes(s.ops.watchSend, events, followers-followers/2)
}

// charge charges the CPU time of sending events. The first watch woken by a change continues on the core that decoded
// the change. The others queue for a core.
func (w *watching) charge(op host.Op, units int64, then sim.Kind) {
	if w.first {
		w.server.process.Continue(op, units, 0, then, 0, w)
		return
	}
	w.server.process.Charge(op, units, 0, then, 0, w)
}

// send sends the batch, or waits until the connection has room for it.
func (w *watching) send() {
	if w.closed {
		return
	}
	w.busy = false
	listed := w.listing && slices.ContainsFunc(w.batch.Events, api.IsInitialEventsEnd)
	if !w.stream.Send(w.batch, w.batchBytes) {
		w.blocked = true
		return
	}
	if listed {
		w.listing = false
		w.server.metrics.listed(w.request, w.selector.Name, time.Duration(w.server.now()-w.arrived))
	}
	w.batch = nil
	w.pump()
}

func (w *watching) writable() {
	if w.blocked && !w.closed {
		w.blocked = false
		w.send()
	}
}

// present converts stored objects to the requested resource. For almost all resources they are identical.
func (w *watching) present(events []api.WatchEvent) []api.WatchEvent {
	if w.entry.Storage == w.entry.Resource && !w.entry.Resource.Custom {
		return events
	}
	for i := range events {
		events[i].Object = w.entry.Present(events[i].Object)
	}
	return events
}

// leaveSeat releases the watch's seats after the initial events.
func (w *watching) leaveSeat() {
	if !w.seated {
		return
	}
	w.seated = false
	w.server.fairness.Finish(&w.fair, w.server.now())
}

// close ends the watch.
func (w *watching) close(err error) {
	if w.closed {
		return
	}
	if err != nil {
		err = statusOf(err)
	}
	w.stop(err)
	w.stream.Close(err)
}

// stop removes the watch and records it as a completed request.
func (w *watching) stop(err error) {
	if w.closed {
		return
	}
	w.idle.End()
	w.closed = true
	s, r := w.server, w.request
	w.count(w.requests(), err, 0)
	s.process.Cancel(w.end)
	switch {
	case w.seated:
		w.leaveSeat()
	case !w.begun && s.fairness.Expire(&w.fair, s.now()):
		s.queued.end(w.queueSlot)
	}
	if w.watcher == nil {
		return
	}
	w.watcher.End()
	w.check.End()
	s.metrics.longRunning(w.entry.Resource).Add(-int64(1 + r.Followers))
	if w.counted {
		s.watchCounts.add(w.scope, -1-r.Followers)
	}
}

// count records requests that have ended some time ago.
func (w *watching) count(requests int, err error, ago time.Duration) {
	m, r := &w.server.metrics, w.request
	series := requestKey{durationKey{r.Verb, r.Resource, "", r.Scope()}, r.UserAgent, codeOf(r, err)}
	if requests == 0 {
		return
	}
	counter := m.requestsOf(series)
	for range requests {
		m.count(counter, series.code, ago)
	}
}

// requests returns for how many completed requests the end of the watch counts. Before its deadline, one that continues another ends only
// because its client has joined or left a group, or because of a fault.
func (w *watching) requests() int {
	if w.request.Continues && w.server.now() < w.deadline {
		return 0
	}
	return 1 + w.request.Followers
}

func (w *watching) String() string {
	return fmt.Sprintf("watch of %s %s by %s on %s", w.request.Resource, w.selector, w.stream.PeerName(), w.server.process.Machine().Name())
}
