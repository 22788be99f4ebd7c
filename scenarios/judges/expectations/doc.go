// Package expectations decides the expectations of a run, and when waits are over. Package expressions evaluates their CEL.
//
// A Judge is told of everything that can change a verdict: commits of the store, changes of an API server's cache, and
// the beginnings and ends of steps. It samples nothing. At a commit it evaluates the open expectations whose
// expressions read something that the commit changed; those that read the time, or metrics, it evaluates at every
// commit and at the bounds of their window. Loops over lists of the store look only at the objects that have changed: see
// expressions.CountingView.
//
// Each expectation has a window:
//
//	always, never   from the end of `from` (the start of the run) until the beginning of `until` (its end)
//	eventually      from the end of `after` (the start of the run) for `within` (to the run's end); what has become true
//	                by then must stay so for `stable`
//
// A pause, as in ready+15s, moves a bound. The first violation decides always and never, and is what the report
// shows: when, what had just been committed, and both sides of every comparison; the rest of the window tells how bad it
// was, and for how long. If an object does not exist, always fails, and eventually and waits continue to wait. A never
// holds until the object first exists, and fails if it is deleted later. Any other evaluation error fails the expectation.
// An always or never whose window has no length is not decided, unless it is violated at that instant.
//
// An eventually that is false when its window opens holds as soon as it has been true for the time stable. If it is already
// true when the window opens, that proves nothing: for example, a dead node may not have been noticed yet. Then it must also
// be true when the window ends, and the run continues until then. If the cluster may not have noticed a fault by then, it must stay
// true for longer (unnoticed.go).
//
// An expectation fails as vacuous if no get or list in it found anything during the whole run, unless allowEmpty is set. A never
// that only asks whether objects exist is exempt. It also fails if a list was always empty of which it says that all have a property, that
// never one has it, or that there are at most so many.
// That there are none of something may be said without allowEmpty beside something that was found. Waits are exempt.
//
// An expectation with outsideFaults is not evaluated during disturbances and their recovery time, and does not see the requests,
// Events and failed pods of that time (outside.go, calmview.go). If that leaves nothing to judge, it is not decided.
//
// An expectation or a wait whose result depends on lost requests that are not known is not decided (unknown.go). A violation before
// that time still fails it, and so does a condition that does not read them.
package expectations
