// Package fleet simulates the part of a cloud that node autoscalers call. It launches and terminates instances, runs out of capacity,
// reclaims spot instances, and keeps the bill.
//
// A [Pool] is a type of machine, and a [Group] is a pool in one zone: a node group for the cluster autoscaler, an offering for Karpenter.
// An instance is billed from its launch to its termination. Its machine starts after the pool's provisioning time.
//
// The fleet runs on the clock and timers of the world, so no fault affects it.
// Calls take no time, and a launch without capacity fails at once.
package fleet
