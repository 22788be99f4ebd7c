// Package podtopologyspread implements topologySpreadConstraints, which spread pods over topology domains such as zones
// or hosts.
//
//	DoNotSchedule    Filter: with the new pod, the domain has at most maxSkew more matching pods than the smallest domain
//	ScheduleAnyway   Score: prefers domains with fewer matching pods
//
// Pods without constraints that belong to a Service, ReplicaSet, StatefulSet or ReplicationController get the system
// defaults: a maximum skew of 3 for hosts and 5 for zones, both with ScheduleAnyway.
//
// # Counting
//
// For each pod, upstream counts the matching pods on all nodes, and that work is charged. Here, pods with equal topology keys and node
// affinity share a layout (layout.go), which has the domain of each node. Those that also have equal selectors share a tally
// (tally.go) of the matching pods per node and domain. It starts from the snapshot's cohorts that match, and then follows the pods
// that come and go. Tests compare it with an implementation that counts from scratch.
package podtopologyspread
