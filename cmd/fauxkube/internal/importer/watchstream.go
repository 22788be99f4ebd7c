package importer

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"net/url"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/stablejson"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

const (
	// watchSeconds makes the server end each watch before requestTimeout, which then shows that a connection is dead.
	watchSeconds = "60"
	// shortWatch is that of client-go's reflector: a watch that ends sooner and without an event has failed.
	shortWatch = time.Second
	// mostDoublings limits the pause between attempts to 32 s.
	mostDoublings = 7
)

// These errors quote nothing, since an answer may have secret values.
var (
	errShortWatch = errors.New("the server has closed it at once")
	errNoEvent    = errors.New("the answer is not what a Kubernetes API server sends")
)

// stream follows one listing through many requests. Its version is that of the last event.
type stream struct {
	listing
	recording *recording
	objects   *api.Resource
	// known has the last version of each object, to compare a new list with.
	known map[history.Ref]api.Object
	// revision is the one that the stream had reached before the versions that it delivers next.
	revision uint64
	// body and err are the answer to the last request.
	body io.ReadCloser
	err  error
	// heard is a time up to which the stream has missed nothing.
	heard time.Time
	// gap is nil while events arrive as they happen.
	gap *gap
}

// gap lasts from the failure of a stream until it has caught up.
type gap struct {
	// began is when any stream last heard from the server before the failure. noticed and resumed have the monotonic clock.
	began, noticed, resumed time.Time
	// since is a time before all that the stream has missed.
	since time.Time
	// err is nil if the stream has been resumed.
	err       error
	failures  int
	abandoned bool
}

func newStream(r *recording, l listing, kind *api.Resource, start []api.Object) *stream {
	s := &stream{listing: l, recording: r, objects: kind, known: map[history.Ref]api.Object{}, revision: revisionOf(l.version)}
	for _, o := range start {
		if api.ResourceOf(o) == kind && (l.namespace == "" || l.namespace == o.GetNamespace()) {
			s.known[history.RefOf(o)] = o
		}
	}
	return s
}

// open does not wait for the limit of requests, as in client-go's own watches. After a 401, client-go asks a plugin for new credentials.
func (s *stream) open(ctx context.Context) {
	s.body, s.err = s.recording.cluster.client.Get().AbsPath(s.path()).Throttle(nil).MaxRetries(0).Param("watch", "true").
		Param("resourceVersion", s.version).Param("allowWatchBookmarks", "true").Param("timeoutSeconds", watchSeconds).Stream(ctx)
	if failed, ok := errors.AsType[*url.Error](s.err); ok { // The URL would fill the line of progress.
		s.err = failed.Err
	}
}

// run reads the request that is open, and then further ones, until the context ends or the recording gives the stream up.
func (s *stream) run(ctx context.Context) {
	for ; ; s.open(ctx) {
		err := s.err
		if err == nil {
			err = s.read()
		}
		if ctx.Err() != nil || err != nil && !s.resume(ctx, err) {
			return
		}
	}
}

// resume waits before the next attempt, and lists the objects again if the server no longer has the events.
func (s *stream) resume(ctx context.Context, err error) (goesOn bool) {
	for err != nil {
		g := s.fail(err)
		if g.abandoned {
			return false
		}
		select {
		case <-time.After(s.recording.cluster.retryPause << min(g.failures-1, mostDoublings)):
		case <-ctx.Done():
			return false
		}
		if !isExpired(err) {
			break
		}
		if err = s.relist(ctx); ctx.Err() != nil {
			return false
		}
	}
	return true
}

// fail begins or continues a gap, and returns a copy of it.
func (s *stream) fail(err error) gap {
	r := s.recording
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if s.gap == nil {
		s.gap = &gap{began: r.heard, noticed: time.Now(), since: s.heard}
	}
	s.gap.err, s.gap.failures = err, s.gap.failures+1
	return *s.gap
}

// read returns nil if the server has ended the watch in good order.
func (s *stream) read() error {
	defer s.body.Close()
	s.deliver()
	opened, from := time.Now(), s.version
	for events := json.NewDecoder(s.body); ; {
		var e metav1.WatchEvent
		switch err := events.Decode(&e); {
		case errors.Is(err, io.EOF) && s.version == from && time.Since(opened) < shortWatch:
			return errShortWatch
		case errors.Is(err, io.EOF):
			return nil
		case errors.As(err, new(*json.SyntaxError)), errors.As(err, new(*json.UnmarshalTypeError)):
			return errNoEvent
		case err != nil:
			return err
		}
		if err := s.take(watch.EventType(e.Type), e.Object.Raw); err != nil {
			return err
		}
	}
}

func (s *stream) take(kind watch.EventType, text []byte) error {
	if refusal := new(apierrors.StatusError); kind == watch.Error && json.Unmarshal(text, &refusal.ErrStatus) == nil {
		return refusal
	}
	o, isWhole := s.decode(text)
	switch {
	case o.GetResourceVersion() == "":
		return errNoEvent
	case kind == watch.Bookmark || !isWhole:
		s.deliver()
	case kind == watch.Deleted:
		delete(s.known, history.RefOf(o))
		s.deliver(newSighting(o, true))
	default:
		s.known[history.RefOf(o)] = o
		s.deliver(newSighting(o, false))
	}
	s.version, s.revision = o.GetResourceVersion(), revisionOf(o.GetResourceVersion())
	return nil
}

// decode returns an object in the form that a dump has. Of one that does not fit its type, it returns the metadata.
func (s *stream) decode(text []byte) (o api.Object, isWhole bool) {
	o = s.objects.New()
	if stablejson.Unmarshal(text, o) == nil {
		api.NormaliseTimes(o)
		o.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
		return o, true
	}
	var head metav1.PartialObjectMetadata
	_ = json.Unmarshal(text, &head) // It has no resource version then.
	*api.Meta(o) = head.ObjectMeta
	s.recording.mutex.Lock()
	defer s.recording.mutex.Unlock()
	s.recording.recorder.Omit(omittedUnread)
	return o, false
}

// relist delivers the differences between the known objects and a new list.
func (s *stream) relist(ctx context.Context) error {
	items, err := s.recording.cluster.list(ctx, &s.listing)
	if err != nil {
		return err
	}
	var versions []sighting
	gone := maps.Clone(s.known)
	for _, item := range items {
		o, isWhole := s.decode(item)
		ref := history.RefOf(o)
		delete(gone, ref)
		if old := s.known[ref]; isWhole && (old == nil || old.GetResourceVersion() != o.GetResourceVersion()) {
			stages := stagesBetween(old, o)
			v := newSighting(o, false)
			v.stages, s.known[ref] = stages, o
			versions = append(versions, v)
		}
	}
	for ref, o := range gone {
		delete(s.known, ref)
		versions = append(versions, sighting{object: o, removed: true, revision: revisionOf(s.version)})
	}
	s.deliver(versions...)
	s.revision = revisionOf(s.version)
	s.recording.mutex.Lock()
	defer s.recording.mutex.Unlock()
	s.recording.omitOnce(omittedVersions)
	return nil
}

// deliver notes that the server has answered, and puts versions into the buffer.
func (s *stream) deliver(versions ...sighting) {
	r := s.recording
	r.mutex.Lock()
	defer r.mutex.Unlock()
	now, g := wallClock(), s.gap
	if g != nil && g.abandoned {
		return
	}
	if g != nil && g.err != nil {
		g.err, g.resumed = nil, time.Now()
	}
	for _, v := range versions {
		if v.arrived, v.previous = now, s.revision; g == nil {
			v.at = now
		} else {
			v.notBefore(g.since)
			r.omitOnce(omittedTimes)
		}
		r.buffer = append(r.buffer, v)
	}
	if g != nil && len(versions) == 1 { // An event. What a later list shows has happened after it.
		g.since = earlier(now, later(g.since, versions[0].at))
	}
	r.events, r.heard, s.heard = r.events+len(versions), now, now
}
