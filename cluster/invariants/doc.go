// Package invariants checks that the components of a cluster never violate Kubernetes' guarantees. The checks are
// always active, independently of a scenario's expectations. They cover controllers, scheduler, kubelets and API
// servers; etcd and watches are checked by packages etcd and watchcheck.
//
// Each check consists of a function and an entry in table.go. The entry contains the guarantee, which is also the error
// message, the cost of the check, and planted bugs that it detects. Package scenarios/internal/selftest/mutants plants each of these bugs
// and verifies that the check detects it in an ordinary run.
//
// The Checker is called for every commit in etcd, with the client that made it. It stores only what it needs between
// commits, and never iterates over all pods. A violation makes a scenario fail; without a scenario, it causes a panic.
//
// # Exceptions
//
// A check must never fail if Kubernetes behaves correctly. The comment of each check lists its exceptions. These apply
// to many checks:
//
//   - Components act on outdated information. An old state therefore counts for some time after a change (staleness),
//     or until the status shows that the controller has observed the change.
//   - A new leader does not know what its predecessor was doing, and a leader that was paused or partitioned may still
//     act before it notices (leadership). Checks pause for a minute or more after a change of leader, and again whenever a
//     write of a former leader is committed.
//   - A fault may hold back the watches of a process (heldWatches). That pauses only the checks that depend on this process.
//   - A client that gets no response to a write may repeat the write (Lost).
//   - A webhook or a policy may refuse, delay or change what a component writes (AdmissionInterfered).
//   - Users can do anything manually. Checks only consider writes by Kubernetes components, which they identify by user
//     name, or by the job that a real program names in its User-Agent (JobOf).
//   - After etcd has been restored from a backup, nothing is checked for ten minutes.
//
// A check declares the conditions under which it pauses with pausedBy. [Checker.Coverage] returns for how long each was
// paused, and why.
//
// # Add a check
//
//  1. Write a function in a file of its own, or next to related checks. Its comment lists the exceptions that real clusters have.
//  2. table.go: add a row with an ID, the guarantee, the cost, the planted bugs, and the function. Give it the sentence with which a result
//     names its violation, in reports/wording/violations.go.
//  3. Plant the bug: a name in the component's bugs.go, and an if with Planted in the component, asked once when it starts.
//  4. If scenarios/internal/selftest/mutants/testdata/ordinary.yaml does not trigger the bug, extend it.
//
// make mutants runs every bug, and ONLY=replicaset/creates-twice make mutants runs one.
package invariants
