// Package guest is a real controller's side of the protocol of package turns.
//
// The controller's goroutines run in a bubble of testing/synctest. The clock of a bubble stands still while one of its goroutines runs or
// waits for something outside, and jumps to the next timer when all are blocked. One more goroutine of the bubble calls Bubble.Step: it
// holds the clock while the simulation runs, and lets it go by sleeping.
//
// All guests use bubble.go (a turn), transport.go and requests.go (requests), and timers.go (the next timer).
//
// A built program gets all files that import none of Kubernetes' modules: see package built. Its own are main.go and process.go (its
// life), container.go (its folder), sockets_*.go (no way to the host's network), inspector.go (leaks and panics), gauges.go (tickers of
// work queues), orphan.go, seed.go, collector.go and pipe_*.go.
//
// A Go test that is attached to a cluster uses attached.go, webhooks.go, errorhandlers.go and mutexes.go.
package guest
