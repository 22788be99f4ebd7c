// Package workqueue has the names by which the guest recognises the goroutines of client-go's queues.
package workqueue

type Type struct{}

// Get waits for an item, as a worker does.
func (*Type) Get() { select {} }

// NewDelaying starts the goroutine that each such queue has.
func NewDelaying() { go func() { select {} }() }
