package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
)

var (
	errWatchBack    = errors.New("a watch has gone back")
	errWatchGap     = errors.New("a watch has skipped a revision")
	errWatchWrong   = errors.New("a watch has reported a wrong change")
	errWatchStalled = errors.New("a watch has stalled")
)

// A stream is what one request to watch all keys has received. So it must have each revision after start, once and in order.
// It may lack start itself, which can be partly compacted.
type stream struct {
	member  int
	start   int64
	changes []change
}

// A change has the events of one revision in one response.
type change struct {
	revision int64
	values   map[string]string
}

// A watch follows one member. It opens its streams itself, because clientv3 does not tell when it opens a new one.
type watch struct {
	member   member
	position atomic.Int64 // the last revision that was received or compacted
	streams  []stream
	cancel   func()
	running  sync.WaitGroup
}

func startWatch(m member) *watch {
	ctx, cancel := context.WithCancel(context.Background())
	w := &watch{member: m, cancel: cancel}
	w.position.Store(1)
	w.running.Go(func() { repeat(ctx, retryPause, func() { w.follow(ctx) }) })
	return w
}

// follow records one stream, until it breaks.
func (w *watch) follow(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	current, err := w.member.Get(ctx, lastKey) // This waits until a restarted member has caught up.
	if err != nil {
		return
	}
	client, err := etcdserverpb.NewWatchClient(w.member.ActiveConnection()).Watch(ctx)
	if err != nil {
		return
	}
	s := stream{member: w.member.number, start: min(w.position.Load(), current.Header.Revision)}
	all := &etcdserverpb.WatchCreateRequest{Key: []byte{0}, RangeEnd: []byte{0}, StartRevision: s.start}
	if client.Send(&etcdserverpb.WatchRequest{RequestUnion: &etcdserverpb.WatchRequest_CreateRequest{CreateRequest: all}}) != nil {
		return
	}
	for {
		response, err := client.Recv()
		if err != nil {
			break
		}
		if response.Canceled {
			w.position.Store(max(w.position.Load(), response.CompactRevision))
			break
		}
		for i, event := range response.Events {
			if i == 0 || event.Kv.ModRevision != w.position.Load() {
				s.changes = append(s.changes, change{event.Kv.ModRevision, map[string]string{}})
			}
			s.changes[len(s.changes)-1].values[string(event.Kv.Key)] = string(event.Kv.Value)
			w.position.Store(event.Kv.ModRevision)
		}
	}
	w.streams = append(w.streams, s)
}

func (w *watch) await(revision int64) error {
	if !waitUntil(patience, func() bool { return w.position.Load() >= revision }) {
		return fmt.Errorf("%w: member %d has sent revision %d of %d", errWatchStalled, w.member.number, w.position.Load(), revision)
	}
	return nil
}

func (w *watch) stop() []stream {
	w.cancel()
	w.running.Wait()
	return w.streams
}

func checkWatchOrder(streams []stream) error {
	for _, s := range streams {
		last := s.start
		for i, c := range s.changes {
			switch {
			case i == 0 && c.revision == s.start:
			case c.revision <= last:
				return fmt.Errorf("%w: member %d sent revision %d after %d", errWatchBack, s.member, c.revision, last)
			case c.revision > last+1:
				return fmt.Errorf("%w: member %d sent revision %d after %d", errWatchGap, s.member, c.revision, last)
			}
			last = c.revision
		}
	}
	return nil
}

// checkWatchContents compares the streams with each other, and with the confirmed writes.
func checkWatchContents(streams []stream, operations []operation) error {
	byRevision := map[int64]map[string]string{}
	for _, s := range streams {
		for _, c := range s.changes {
			if other, ok := byRevision[c.revision]; ok && !maps.Equal(other, c.values) {
				return fmt.Errorf("%w: revision %d is both %v and %v", errWatchWrong, c.revision, other, c.values)
			}
			byRevision[c.revision] = c.values
		}
	}
	for _, o := range operations {
		values, watched := byRevision[o.revision]
		if !o.changed || !watched {
			continue
		}
		if value, ok := values[o.key]; !ok || value != o.value {
			return fmt.Errorf("%w: %v instead of %v", errWatchWrong, values, o)
		}
	}
	return nil
}
