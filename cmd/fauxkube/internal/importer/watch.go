package importer

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

const (
	// tick is how often versions leave the buffer, and reorderDelay how long each waits there for those of the other watches.
	tick, reorderDelay = 100 * time.Millisecond, 2 * time.Second
	// catchUp is how long a watch that was broken may take to deliver what it has missed.
	catchUp = 3 * time.Second
	// patience is the number of retryPauses for which a watch may be broken: 10 minutes. All others fill the buffer meanwhile.
	patience = 2400
)

// The omissions of a watch.
const (
	omittedTimes    = "exact times during breaks of the watches"
	omittedVersions = "short-lived objects and evictions during breaks that needed a new list"
	omittedUnread   = "versions of objects that could not be decoded"
	omittedRest     = "the time after the watch of pods or nodes was lost"
)

// WatchOptions say how long Watch records, and whom it tells about it.
type WatchOptions struct {
	Length time.Duration
	// Began is called at time 0.
	Began func()
	// Progress gets the number of events so far, and the error of a watch that is broken now, or nil.
	Progress func(events int, broken error)
	// Warn gets a sentence about something that the history will lack.
	Warn func(string)
}

// recording is one call of Watch.
type recording struct {
	WatchOptions
	cluster  *Cluster
	recorder *history.Recorder
	// zero is time 0. All times are those of the wall clock, since the monotonic one stands still while a laptop sleeps.
	zero    time.Time
	streams []*stream

	// mutex guards the fields below, the recorder, and the gap of each stream.
	mutex  sync.Mutex
	buffer []sighting
	events int
	// heard is when the server last answered any stream.
	heard time.Time
	// counted has the omissions of the present break, so that one of several watches counts once.
	counted map[string]bool
}

func wallClock() time.Time { return time.Now().Round(0) }

// Watch adds a history to the dump that Fetch has just returned, and sets its time to the start of the recording. The end of the context
// ends the recording early, which is no error once it has begun.
func (c *Cluster) Watch(ctx context.Context, d *dump.Dump, o WatchOptions) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	r := &recording{WatchOptions: o, cluster: c, recorder: history.NewRecorder(history.Watch, d.Objects), counted: map[string]bool{}}
	if err := r.open(ctx, d); err != nil {
		return err
	}
	r.zero = wallClock().Truncate(time.Millisecond)
	if r.heard = r.zero; r.zero.After(d.Time) { // Otherwise the cluster's clock is ahead, and no object may be younger than the dump.
		d.Time = r.zero.UTC()
	}
	var running sync.WaitGroup
	for _, s := range r.streams {
		s.heard = r.zero
		running.Go(func() { s.run(ctx) })
	}
	r.Began()
	for ticks := time.Tick(tick); ctx.Err() == nil && r.step(); {
		<-ticks
	}
	end := earlier(wallClock(), r.zero.Add(o.Length))
	cancel()
	running.Wait()
	d.History = r.finish(end)
	return nil
}

func isEssential(kind *api.Resource) bool { return kind == api.Pods || kind == api.Nodes }

// open sends the first request of each watch, so that the user learns of a refusal at once.
func (r *recording) open(ctx context.Context, d *dump.Dump) error {
	var missing []string
	for _, kind := range history.Kinds() {
		before := len(r.streams)
		refusal := r.openKind(ctx, kind, d.Objects)
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case isEssential(kind) && (refusal != nil || len(r.streams) == before):
			if refusal == nil {
				refusal = fmt.Errorf("the list of %s was refused", kind.Name)
			}
			return fmt.Errorf("the %s in the cluster of %s cannot be watched: %w. A history needs them, so nothing was written: "+
				"add the verb watch to the role in `fauxkube help import`", kind.Name, r.cluster.origin, refusal)
		case refusal != nil || !d.Covers(kind.GroupKind()):
			missing = append(missing, kind.Name)
			r.recorder.Omit("changes of " + kind.Name + " that could not be watched")
		}
	}
	if len(missing) > 0 {
		r.Warn("the history will lack changes of kinds that cannot be watched in the whole cluster: " + strings.Join(missing, ", "))
	}
	return nil
}

// openKind adds a stream for each list of a kind, except for those that the server refuses for good.
func (r *recording) openKind(ctx context.Context, kind *api.Resource, objects []api.Object) (refusal error) {
	for _, l := range r.cluster.listings {
		if l.kind.GroupKind() != kind.GroupKind() {
			continue
		}
		if l.kind.Version != kind.Version {
			return apierrors.NewMethodNotSupported(kind.GroupResource(), "watch")
		}
		s := newStream(r, l, kind, objects)
		if s.open(ctx); isRefusal(s.err) && !mayPass(s.err) && !isExpired(s.err) || apierrors.IsUnauthorized(s.err) {
			refusal = s.err
		} else {
			r.streams = append(r.streams, s)
		}
	}
	return refusal
}

// step hands the versions whose order is known to the recorder. It reports whether the recording goes on.
func (r *recording) step() bool {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	now, waits := wallClock(), false
	var broken error
	for _, s := range slices.Clone(r.streams) {
		switch g := s.gap; {
		case g == nil:
		case g.err == nil && time.Since(g.resumed) > catchUp:
			s.gap = nil
		case g.err == nil || time.Since(g.noticed) < patience*r.cluster.retryPause:
			if waits = true; g.err != nil {
				broken = fmt.Errorf("the watch of %s is broken: %w", s.name, g.err)
			}
		case isEssential(s.objects):
			return false
		default:
			r.giveUp(s)
		}
	}
	if now.Sub(r.zero) >= r.Length {
		return false
	}
	if !waits {
		clear(r.counted)
		r.release(now.Add(-reorderDelay))
	}
	r.Progress(r.events, broken)
	return true
}

func (r *recording) giveUp(s *stream) {
	s.gap.abandoned = true
	r.streams = slices.DeleteFunc(r.streams, func(other *stream) bool { return other == s })
	r.recorder.Omit("changes of " + s.name + " after their watch was lost")
	r.Warn(fmt.Sprintf("the history lacks further changes of %s, because their watch is lost: %v", s.name, s.gap.err))
}

// omitOnce counts an omission of the present break.
func (r *recording) omitOnce(what string) {
	if !r.counted[what] {
		r.counted[what] = true
		r.recorder.Omit(what)
	}
}

func (r *recording) release(until time.Time) {
	var due []sighting
	due, r.buffer = inOrder(r.buffer, until)
	for _, v := range due {
		if at := history.MomentOf(v.at.Sub(r.zero)); v.removed {
			r.recorder.SeeRemoval(at, v.object)
		} else {
			r.recorder.See(at, v.object)
		}
	}
}

// finish leaves out the time in which pods or nodes were no longer watched. Otherwise it would pass for a time in which nothing happened.
func (r *recording) finish(end time.Time) *history.History {
	var lost error
	if last := r.heard.Add(requestTimeout); last.Before(end) {
		end, lost = r.heard, fmt.Errorf("the server has not answered since %s", r.heard.Format(time.DateTime))
	}
	broken := slices.DeleteFunc(slices.Clone(r.streams), func(s *stream) bool { return s.gap == nil || s.gap.err == nil })
	for _, s := range broken {
		if isEssential(s.objects) {
			end, lost = earlier(end, s.gap.began), fmt.Errorf("the watch of %s is lost: %w", s.name, s.gap.err)
		}
	}
	for _, s := range broken {
		if lost == nil || s.gap.began.Before(end.Add(-catchUp)) { // Those that broke together with the essential one lack nothing.
			r.giveUp(s)
		}
	}
	if lost != nil {
		r.recorder.Omit(omittedRest)
		r.Warn(fmt.Sprintf("the history ends after %v, because %v", end.Sub(r.zero).Round(time.Second), lost))
	}
	r.release(end)
	return r.recorder.Finish(history.MomentOf(end.Sub(r.zero)))
}
