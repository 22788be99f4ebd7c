// Package interpodaffinity implements inter-pod affinity and anti-affinity. Required terms filter nodes, and preferred
// terms score them. Anti-affinity is symmetric: the terms of existing pods can also keep a new pod away.
//
// A term applies to a topology domain, that is, to all nodes with the same value of a label. For each pod, upstream
// examines the pods on all relevant nodes, and that work is charged. Here, similar pods share a tally (tally.go), which counts the
// matching pods per domain. It starts from one pod of each of the snapshot's cohorts, and then follows the pods that come and go. Tests
// compare it with an implementation that counts from scratch.
package interpodaffinity
