// Package bounds recognises input that is valid, but takes far too long to process.
//
// A real API server gives each request a goroutine of its own, so a request that computes for minutes delays few others. Here, all clients
// of a served cluster share one thread. Their requests are therefore checked before the expensive work begins. Each check takes time in
// proportion to the size of its input, and has the same result in every run, so that recorded sessions repeat. A time-out would not.
//
// The limits are Fauxkube's own, and the errors say so. They are chosen so that the worst input known takes about a second.
package bounds
