// Package servetest gives a Go test a simulated cluster that client-go can talk to, with control of its clock and its faults.
//
// [Start] returns a [Cluster] whose Config works with client-go, controller-runtime and every other client. The cluster has a store, API
// servers, a scheduler, controllers and nodes. It is stopped when the test ends.
//
// The test then fails if a guarantee of Kubernetes was broken, if a fault had no effect, or if an expectation of the scenario did not
// hold. Objects that are not ready at the end, or on which no simulated component acts, are only logged, like the notes of the report.
//
// The code under test runs in real time, so a test does not repeat exactly. A recording of it does: see serve.Options.Record.
//
// This package is separate from package serve so that the fauxkube program does not link client-go.
package servetest
