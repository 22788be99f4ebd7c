// Package informers makes client-go's informers repeat. They have three sources of chance that reach a controller:
//
//   - They list their objects in the order of a map, for readers of the cache and for handlers.
//   - They tell their handlers of a change in the order of a map.
//   - Each handler has goroutines of its own, which race with those of other handlers and with the workers that they wake.
//
// Here the seed orders the lists, and one handler is called at a time, when all other goroutines are blocked. A real process can have each
// of these orders. They change with the seed and the time, so code that relies on one still fails.
package informers

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/tools/cache"
)

// Order has the methods of foreign.Container that replace chance.
type Order interface {
	Rank(name string) uint64
	AwaitTurn(name string)
}

// Constructor is the type of cache.NewSharedIndexInformer.
type Constructor = func(cache.ListerWatcher, runtime.Object, time.Duration, cache.Indexers) cache.SharedIndexInformer

// Ordered returns a constructor that wraps the informers of another one, or client-go's if that is nil.
func Ordered(order Order, construct Constructor) Constructor {
	if construct == nil {
		construct = cache.NewSharedIndexInformer
	}
	return func(source cache.ListerWatcher, example runtime.Object, resync time.Duration, indexers cache.Indexers) cache.SharedIndexInformer {
		inner := construct(source, example, resync, indexers)
		if _, isOrdered := inner.(*informer); isOrdered {
			return inner
		}
		name := fmt.Sprintf("%T %v", example, example.GetObjectKind().GroupVersionKind())
		return &informer{SharedIndexInformer: inner, order: order, name: name, stopped: make(chan struct{}), namesakes: map[string]int{}}
	}
}

type informer struct {
	cache.SharedIndexInformer
	order   Order
	name    string
	stopped chan struct{}
	stop    sync.Once

	mutex sync.Mutex
	// namesakes counts the handlers by their descriptions.
	namesakes map[string]int
}

// Run implements cache.SharedInformer.
func (i *informer) Run(stop <-chan struct{}) { i.RunWithContext(wait.ContextForChannel(stop)) }

// RunWithContext implements cache.SharedInformer.
func (i *informer) RunWithContext(ctx context.Context) {
	i.SharedIndexInformer.RunWithContext(ctx)
	if i.IsStopped() { // A second call returns at once.
		i.stop.Do(func() { close(i.stopped) })
	}
}

// AddEventHandler implements cache.SharedInformer.
func (i *informer) AddEventHandler(h cache.ResourceEventHandler) (cache.ResourceEventHandlerRegistration, error) {
	return i.AddEventHandlerWithOptions(h, cache.HandlerOptions{})
}

// AddEventHandlerWithResyncPeriod implements cache.SharedInformer.
func (i *informer) AddEventHandlerWithResyncPeriod(h cache.ResourceEventHandler, resync time.Duration) (cache.ResourceEventHandlerRegistration, error) {
	return i.AddEventHandlerWithOptions(h, cache.HandlerOptions{ResyncPeriod: &resync})
}

// AddEventHandlerWithOptions implements cache.SharedInformer.
func (i *informer) AddEventHandlerWithOptions(h cache.ResourceEventHandler, o cache.HandlerOptions) (cache.ResourceEventHandlerRegistration, error) {
	description := describe(h)
	i.mutex.Lock()
	i.namesakes[description]++
	r := newRelay(h, i.order, fmt.Sprintf("%s %s %d", i.name, description, i.namesakes[description]))
	i.mutex.Unlock()
	var err error
	if r.inner, err = i.SharedIndexInformer.AddEventHandlerWithOptions(r, o); err != nil {
		return nil, err
	}
	go r.run(i.stopped)
	return r, nil
}

// RemoveEventHandler implements cache.SharedInformer.
func (i *informer) RemoveEventHandler(registration cache.ResourceEventHandlerRegistration) error {
	if r, ok := registration.(*relay); ok {
		r.remove()
		registration = r.inner
	}
	return i.SharedIndexInformer.RemoveEventHandler(registration)
}

// GetStore implements cache.SharedInformer.
func (i *informer) GetStore() cache.Store { return i.GetIndexer() }

// GetIndexer implements cache.SharedIndexInformer.
func (i *informer) GetIndexer() cache.Indexer {
	return indexer{i.SharedIndexInformer.GetIndexer(), i.order}
}

// indexer sorts the results that come from maps.
type indexer struct {
	cache.Indexer
	order Order
}

// List implements cache.Store.
func (x indexer) List() []any { return ranked(x.Indexer.List(), x.rank) }

// ListKeys implements cache.Store.
func (x indexer) ListKeys() []string { return ranked(x.Indexer.ListKeys(), x.order.Rank) }

// Index implements cache.Indexer.
func (x indexer) Index(index string, object any) ([]any, error) {
	objects, err := x.Indexer.Index(index, object)
	return ranked(objects, x.rank), err
}

// ByIndex implements cache.Indexer.
func (x indexer) ByIndex(index, value string) ([]any, error) {
	objects, err := x.Indexer.ByIndex(index, value)
	return ranked(objects, x.rank), err
}

// IndexKeys implements cache.Indexer.
func (x indexer) IndexKeys(index, value string) ([]string, error) {
	keys, err := x.Indexer.IndexKeys(index, value)
	return ranked(keys, x.order.Rank), err
}

// ListIndexFuncValues implements cache.Indexer.
func (x indexer) ListIndexFuncValues(index string) []string {
	return ranked(x.Indexer.ListIndexFuncValues(index), x.order.Rank)
}

func (x indexer) rank(object any) uint64 { return rankOf(x.order, object) }

func rankOf(order Order, object any) uint64 {
	o, err := meta.Accessor(object)
	if err != nil { // An informer cannot store such an object.
		return 0
	}
	return order.Rank(o.GetNamespace() + "/" + o.GetName())
}

// ranked sorts a list in place. It computes each rank once.
func ranked[T any](list []T, rank func(T) uint64) []T {
	if len(list) < 2 {
		return list
	}
	type entry struct {
		rank    uint64
		element T
	}
	entries := make([]entry, len(list))
	for i, element := range list {
		entries[i] = entry{rank(element), element}
	}
	slices.SortFunc(entries, func(a, b entry) int { return cmp.Compare(a.rank, b.rank) })
	for i := range entries {
		list[i] = entries[i].element
	}
	return list
}
