// Package meter calculates the cost, power and packing density of nodes. Scenarios (package usage), tables of jobs (package jobs) and
// the GPU simulator (package gauges) all use it. Package prices has the figures and their sources.
//
// Only nodes in use count. Empty nodes are assumed to be switched off or returned to the provider. A node in use costs its whole price.
// Its power rises linearly from the idle to the busy figure with the requested share of its GPUs, or of its CPUs if it has none.
//
// Package gauges reports a different quantity as power: that of a published model, which must know which GPUs are in use, and counts
// neither memory nor labels. The two are not comparable.
package meter
