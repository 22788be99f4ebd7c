package informers

import (
	"cmp"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/tools/cache"
)

// relay stands between an informer and a handler, and is the handler's registration.
type relay struct {
	handler cache.ResourceEventHandler
	inner   cache.ResourceEventHandlerRegistration
	order   Order
	name    string
	// more has an element if there may be notifications. synced is closed when the handler has had the initial list.
	more, synced, removed chan struct{}
	remove                func()

	mutex   sync.Mutex
	pending []notification
}

// notification is a call of a handler. An addition has no old object, and a deletion no new one.
type notification struct {
	old, new  any
	isInitial bool
}

func newRelay(h cache.ResourceEventHandler, order Order, name string) *relay {
	r := &relay{handler: h, order: order, name: name, more: make(chan struct{}, 1), synced: make(chan struct{}), removed: make(chan struct{})}
	r.remove = sync.OnceFunc(func() { close(r.removed) })
	return r
}

// OnAdd implements cache.ResourceEventHandler.
func (r *relay) OnAdd(object any, isInitial bool) { r.add(notification{nil, object, isInitial}) }

// OnUpdate implements cache.ResourceEventHandler.
func (r *relay) OnUpdate(old, new any) { r.add(notification{old: old, new: new}) }

// OnDelete implements cache.ResourceEventHandler.
func (r *relay) OnDelete(object any) { r.add(notification{old: object}) }

// HasSynced implements cache.ResourceEventHandlerRegistration.
func (r *relay) HasSynced() bool { return cache.IsDone(r) }

// HasSyncedChecker implements cache.ResourceEventHandlerRegistration.
func (r *relay) HasSyncedChecker() cache.DoneChecker { return r }

// Name implements cache.DoneChecker.
func (r *relay) Name() string { return r.inner.HasSyncedChecker().Name() }

// Done implements cache.DoneChecker.
func (r *relay) Done() <-chan struct{} { return r.synced }

func (r *relay) add(n notification) {
	r.mutex.Lock()
	r.pending = append(r.pending, n)
	r.mutex.Unlock()
	select {
	case r.more <- struct{}{}:
	default:
	}
}

// run calls the handler. A panic ends the process, as in an informer's own goroutine.
func (r *relay) run(stopped <-chan struct{}) {
	defer utilruntime.HandleCrash()
	for listed := r.inner.HasSyncedChecker().Done(); ; {
		select {
		case <-stopped:
			return
		case <-r.removed:
			return
		case <-listed:
		case <-r.more:
		}
		r.order.AwaitTurn(r.name) // After that, the informer has passed on all that it has.
		completes := listed != nil && r.inner.HasSynced()
		for i, n := range r.take() {
			if i > 0 {
				r.order.AwaitTurn(r.name)
			}
			r.call(n)
		}
		if completes {
			r.order.AwaitTurn(r.name)
			close(r.synced)
			listed = nil
		}
	}
}

func (r *relay) call(n notification) {
	switch {
	case n.old == nil:
		r.handler.OnAdd(n.new, n.isInitial)
	case n.new == nil:
		r.handler.OnDelete(n.old)
	default:
		r.handler.OnUpdate(n.old, n.new)
	}
}

// take returns the pending notifications. The seed orders the initial list. The others are sorted by resource version, which keeps the
// order of a watch, and gives one to a later list or a resync, which look like a watch to a handler.
func (r *relay) take() []notification {
	r.mutex.Lock()
	all := r.pending
	r.pending = nil
	r.mutex.Unlock()
	initial := 0
	for initial < len(all) && all[initial].isInitial {
		initial++
	}
	ranked(all[:initial], func(n notification) uint64 { return rankOf(r.order, n.new) })
	slices.SortStableFunc(all[initial:], func(a, b notification) int {
		x, y := a.version(), b.version()
		return cmp.Or(cmp.Compare(len(x), len(y)), cmp.Compare(x, y))
	})
	return all
}

func (n notification) version() string {
	object := n.new
	if object == nil {
		object = n.old
	}
	if tombstone, ok := object.(cache.DeletedFinalStateUnknown); ok {
		object = tombstone.Obj
	}
	o, err := meta.Accessor(object)
	if err != nil {
		return ""
	}
	return o.GetResourceVersion()
}

// describe tells a handler from the others of its informer. The order of their registration cannot, because controllers start all their
// watches at once. controller-runtime's handlers have one type, so the description includes the types and functions in their fields.
func describe(h cache.ResourceEventHandler) string {
	var text strings.Builder
	describeValue(&text, reflect.ValueOf(h), 2)
	return text.String()
}

func describeValue(text *strings.Builder, v reflect.Value, depth int) {
	for v.Kind() == reflect.Interface || v.Kind() == reflect.Pointer {
		v = v.Elem()
	}
	if !v.IsValid() {
		return
	}
	text.WriteString(v.Type().String())
	switch {
	case v.Kind() == reflect.Func:
		text.WriteString(runtime.FuncForPC(v.Pointer()).Name())
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Interface && depth > 0:
		for i := range v.Len() {
			describeValue(text, v.Index(i), depth)
		}
	case v.Kind() == reflect.Struct && depth > 0:
		for i := range v.NumField() {
			if f := v.Field(i); f.Kind() == reflect.Interface || f.Kind() == reflect.Func || f.Kind() == reflect.Slice {
				describeValue(text, f, depth-1)
			}
		}
	}
}
