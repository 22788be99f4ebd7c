// Package rewind computes a dump of a cluster at an earlier time, from a later dump and an audit log.
//
// A log has an object as it was after each write, and never as it was before. So To looks for the version that is nearest to the time:
//
//   - An object without a write since then is as in the later dump.
//   - If the log reaches further back and has a body of the object, the last version before the time is exact.
//   - Otherwise it takes the first body after the time, which is only a few writes away, and undoes those writes.
//
// A write of a spec leaves the status as it was, and a write of a status leaves the spec. So the first body has one half of the answer. The
// other half comes from timestamps, from the entries without a body before it, and from related objects: pods for replicas, and
// ReplicaSets and ControllerRevisions for templates. What none of these shows is listed in Dump.Guesses.
//
// Applying all writes in reverse was rejected: it needs the whole log in memory, and still ends at the first body.
package rewind
