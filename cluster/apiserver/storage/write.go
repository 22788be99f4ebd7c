package storage

import (
	"cmp"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/etcd/mvcc"
)

// Action is what a Decision does with the key.
type Action uint8

const (
	// Nothing leaves the key unchanged.
	Nothing Action = iota
	// Put stores Decision.Object.
	Put
	// Remove deletes the key.
	Remove
	// PutThenRemove stores Decision.Object and then deletes the key, which takes two revisions.
	PutThenRemove
)

// Decision is the result of a Decider.
type Decision struct {
	Action Action
	Object api.Object // The object to store; the write takes ownership of it. For Nothing and Remove, the object to return, or nil for the current one.
	TTL    time.Duration
	// Before lists writes to other keys that must succeed first. If the condition of one fails, the Decider decides
	// again.
	Before []Before
}

// Before is a conditional write to another key. Revision 0 requires that the key does not exist. A nil Object deletes
// the key.
type Before struct {
	Key      string
	Revision int64
	Object   api.Object
	// Mine, if set, is called with the object found if the condition fails. If it returns true, the object comes from
	// an earlier attempt and is accepted.
	Mine func(found api.Object) bool
}

// Decider decides what a Write does, and receives its result.
type Decider interface {
	// Decide decides based on the current object, which is nil if the key does not exist. It must call Write.Decided,
	// immediately or later. It is called again if the object has changed.
	Decide(old api.Object)
	// Done ends the write. obj is the object after the write, or for a removal the deleted object at the revision of
	// the removal.
	Done(obj api.Object, err error)
}

// Write is a conditional change of a key. Set the exported fields and call Start.
type Write struct {
	Store   *Store
	Key     string
	Decider Decider
	// Cached is the object in the cache, or nil. It saves a read.
	Cached api.Object
	// Earlier is an earlier version of the object, or nil. What the two share is not hashed and measured again.
	Earlier *Stored
	// Create means that the key should not exist. The first decision is made without an object, and if the key exists,
	// the write fails with ErrKeyExists.
	Create bool
	// Author identifies the client, for observers of etcd.
	Author api.Author

	old      api.Object // the object on which the decision was based
	revision int64      // of old; 0 means that the key did not exist
	current  bool       // whether old was read from etcd, not from the cache
	decision Decision
	refusal  error // the error of a decision based on a cached object, returned if etcd has the same object
	before   int   // the number of completed writes of decision.Before
	stored   *Stored
	marked   bool // the first half of PutThenRemove is done
}

// txn is a transaction and everything that it refers to, in a single allocation. Once sent it must not change, because
// etcd's log refers to it.
type txn struct {
	request mvcc.TxnRequest
	compare [1]mvcc.Compare
	success [1]mvcc.RequestOp
	failure [1]mvcc.RequestOp
	put     mvcc.PutRequest
	remove  mvcc.DeleteRangeRequest
	get     mvcc.RangeRequest
	author  api.Author
}

// Start starts the write.
func (w *Write) Start() {
	switch {
	case w.Create:
		w.current = true
		w.Decider.Decide(nil)
	case w.Cached != nil:
		w.decideOn(w.Cached, false)
	default:
		w.read()
	}
}

// decideOn requests a decision based on obj.
func (w *Write) decideOn(obj api.Object, current bool) {
	w.old, w.current, w.revision = obj, current, 0
	if obj != nil {
		w.revision = int64(api.ParseRV(api.Meta(obj).ResourceVersion))
	}
	w.before = 0
	w.Decider.Decide(obj)
}

// read reads the current object from etcd.
func (w *Write) read() {
	w.Store.Get(w.Key, func(obj api.Object, _ int64, err error) {
		if err != nil {
			w.Decider.Done(nil, err)
			return
		}
		w.fresh(obj)
	})
}

// fresh continues with the object read from etcd. A decision made on the same object from the cache remains valid.
func (w *Write) fresh(obj api.Object) {
	same := w.old != nil && obj != nil && api.Meta(obj).ResourceVersion == api.Meta(w.old).ResourceVersion
	switch {
	case obj == nil && !w.Create:
		w.Decider.Done(nil, ErrKeyNotFound)
	case same && w.refusal != nil:
		w.Decider.Done(nil, w.refusal)
	case same && w.decision.Action == Nothing:
		w.Decider.Done(obj, nil)
	default:
		w.refusal = nil
		w.decideOn(obj, true)
	}
}

// Decided receives the result of Decide.
func (w *Write) Decided(d Decision, err error) {
	w.decision, w.refusal = d, err
	switch {
	case err != nil && !w.current:
		w.read()
	case err != nil:
		w.Decider.Done(nil, err)
	case d.Action == Nothing && !w.current:
		w.read()
	case d.Action == Nothing:
		w.Decider.Done(answer(d.Object, w.old), nil)
	default:
		w.proceed()
	}
}

func answer(obj, otherwise api.Object) api.Object {
	if obj != nil {
		return obj
	}
	return otherwise
}

// proceed performs the next step: the writes to other keys first, then the write itself.
func (w *Write) proceed() {
	switch {
	case w.before < len(w.decision.Before):
		w.writeBefore(w.decision.Before[w.before])
	case w.decision.Action == Remove:
		w.remove()
	case w.decision.TTL == 0:
		w.put(0)
	default:
		w.lease(w.put)
	}
}

// lease gets an etcd lease if the object expires.
func (w *Write) lease(then func(id int64)) {
	w.Store.leases.get(int64(w.decision.TTL/time.Second), func(id int64, err error) {
		if err != nil {
			w.Decider.Done(nil, err)
			return
		}
		then(id)
	})
}

func (w *Write) put(lease int64) {
	w.stored = newStored(w.decision.Object, w.Earlier, w.Store.detector)
	t := &txn{put: mvcc.PutRequest{Key: w.Key, Value: w.stored, Lease: lease}}
	t.success[0].Put = &t.put
	w.submit(t, w.putDone)
}

func (w *Write) remove() {
	t := &txn{remove: mvcc.DeleteRangeRequest{Key: w.Key}}
	t.success[0].DeleteRange = &t.remove
	w.submit(t, w.removed)
}

// submit sends the transaction. It succeeds only if the object has not changed since the decision; otherwise it returns
// the current object.
func (w *Write) submit(t *txn, done func(*mvcc.TxnResponse, error)) {
	t.compare[0] = mvcc.Compare{Target: mvcc.CompareModRevision, Key: w.Key, Number: w.revision}
	t.get = mvcc.RangeRequest{Key: w.Key}
	t.failure[0].Range = &t.get
	t.author = w.Author
	t.request = mvcc.TxnRequest{Compare: t.compare[:], Success: t.success[:], Failure: t.failure[:], Author: &t.author}
	w.Store.client.Txn(&t.request, done)
}

// Size returns the size of the stored object, or 0 if none was stored.
func (w *Write) Size() int {
	if w.stored == nil {
		return 0
	}
	return w.stored.SizeBytes()
}

// SizeOf returns api.SizeOf of the object that the write has stored or has left unchanged, with its resource version. It is 0 for any
// other object, and if it is not known.
func (w *Write) SizeOf(obj api.Object) int {
	known := cmp.Or(w.stored, w.Earlier)
	if known == nil || known.object != obj {
		return 0
	}
	return known.sizeWithVersion(obj)
}

func (w *Write) putDone(r *mvcc.TxnResponse, err error) {
	if !w.succeeded(r, err) {
		return
	}
	w.old, w.revision = w.stored.At(r.Header.Revision), r.Header.Revision
	if w.decision.Action == PutThenRemove {
		w.decision.Action, w.marked = Remove, true
		w.remove()
		return
	}
	w.Decider.Done(w.old, nil)
}

func (w *Write) removed(r *mvcc.TxnResponse, err error) {
	if !w.succeeded(r, err) {
		return
	}
	w.Decider.Done(At(answer(w.decision.Object, w.old), r.Header.Revision), nil)
}

// succeeded reports whether the transaction was applied. Otherwise it ends the write with an error or decides again.
func (w *Write) succeeded(r *mvcc.TxnResponse, err error) bool {
	switch {
	case err != nil:
		w.Decider.Done(nil, err)
	case r.Succeeded:
		return true
	case w.Create:
		w.Decider.Done(nil, ErrKeyExists)
	default:
		w.again(found(r))
	}
	return false
}

// again decides again, based on the object that the failed transaction returned.
func (w *Write) again(obj api.Object) {
	switch {
	case obj != nil:
		w.decideOn(obj, true)
	case w.marked:
		// Somebody saw the deletion begin, and completed it (ignoreNotFound in registry/generic/registry/store.go).
		w.Decider.Done(w.old, nil)
	default:
		w.Decider.Done(nil, ErrKeyNotFound)
	}
}

func found(r *mvcc.TxnResponse) api.Object {
	if kvs := r.Responses[0].Range.KVs; len(kvs) > 0 {
		return ObjectOf(kvs[0])
	}
	return nil
}

// writeBefore performs a write to another key. If its condition fails, the decision is made again, based on newer data.
func (w *Write) writeBefore(b Before) {
	author := w.Author
	request := &mvcc.TxnRequest{
		Author:  &author,
		Compare: []mvcc.Compare{{Target: mvcc.CompareModRevision, Key: b.Key, Number: b.Revision}},
		Failure: []mvcc.RequestOp{{Range: &mvcc.RangeRequest{Key: b.Key}}},
	}
	if b.Object == nil {
		request.Success = []mvcc.RequestOp{{DeleteRange: &mvcc.DeleteRangeRequest{Key: b.Key}}}
	} else {
		request.Success = []mvcc.RequestOp{{Put: &mvcc.PutRequest{Key: b.Key, Value: NewStored(b.Object, w.Store.detector)}}}
	}
	w.Store.client.Txn(request, func(r *mvcc.TxnResponse, err error) {
		switch {
		case err != nil:
			w.Decider.Done(nil, err)
		case !r.Succeeded && !b.accepts(found(r)):
			w.before = 0
			w.Decider.Decide(w.old)
		default:
			w.before++
			w.proceed()
		}
	})
}

func (b *Before) accepts(found api.Object) bool {
	return b.Mine != nil && found != nil && b.Mine(found)
}
