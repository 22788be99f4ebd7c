package rest

import (
	"net/http"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim/network"
)

// watching passes on a watch's events. The response begins with the first of them, or after quietStart: until then, the server may
// still refuse.
type watching struct {
	*Call
	to     Answer
	begun  bool
	ended  bool
	tables int // how many were sent
	// release is called when the watch has ended: see keepRenewals.
	release func()
}

// frame encodes an event.
func (w *watching) frame(e api.WatchEvent) []byte {
	if w.form.present != nil {
		e.Object = w.form.present(e.Object)
	}
	if w.form.shape == asTable { // Rows depend on the time and on the watch.
		return w.form.frame(e.Type, w.form.encode(w.rowOf(&e)))
	}
	return w.form.frame(e.Type, w.encodings.of(w.form, e.Object))
}

func (f *Front) openWatch(c *Call, to Answer) (cancel func()) {
	w := &watching{Call: c, to: to, release: f.keepRenewals(c)}
	stream := f.conn.Stream(f.watch, c.request, api.SizeOfRequest(c.request), w)
	quiet := f.process.After(quietStart, w.begin)
	return func() {
		f.process.Cancel(quiet)
		stream.Close()
		w.release()
	}
}

// quietStart is how long a server may take to refuse a watch. After that a response without events begins, since clients wait for it.
const quietStart = 100 * time.Millisecond

func (w *watching) begin() {
	if !w.begun && !w.ended {
		w.begun = true
		h := header(nil, nil)
		h.Set("Content-Type", w.form.media.ofWatch())
		w.to.Begin(http.StatusOK, h)
	}
}

// Receive implements network.Receiver.
func (w *watching) Receive(msg any, _ int) {
	defer onPanic(func(err error) { w.writeError(statusOf(err)) })
	w.begin()
	for _, e := range msg.(*api.WatchBatch).Events {
		w.to.Write(w.frame(e))
	}
}

// rowOf is an event's object as a table.
func (w *watching) rowOf(e *api.WatchEvent) any {
	if e.Type == watch.Bookmark { // Its object is empty, so it has no cells.
		t := w.form.table(w.request.Resource, metav1.ListMeta{ResourceVersion: e.Object.GetResourceVersion()}, nil, false)
		if api.IsInitialEventsEnd(*e) {
			t.Rows = []metav1.TableRow{{Cells: make([]any, len(w.request.Resource.Columns)), Object: w.form.beside(e.Object)}}
		}
		return t
	}
	w.tables++
	return w.form.rowOf(w.request.Resource, e.Object, w.tables == 1)
}

func (w *watching) writeError(s *metav1.Status) {
	w.to.Write(w.form.frame(watch.Error, w.form.encode(s)))
}

// Closed implements network.Receiver. An error after the first event is an event itself, as is a version that is too old.
func (w *watching) Closed(err error) {
	status := statusOf(err)
	defer func() { w.ended = true }()
	w.release()
	switch {
	case err != nil && status == nil:
		w.to.End(err)
		return
	case status != nil && !w.begun && status.Code != http.StatusGone:
		replyWith(status).send(w.to)
		return
	}
	w.begin()
	if status != nil {
		w.writeError(status)
	}
	w.to.End(nil)
}

var _ network.Receiver = (*watching)(nil)
