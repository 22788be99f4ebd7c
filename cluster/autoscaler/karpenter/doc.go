// Package karpenter simulates a node provisioner that decides like Karpenter v1 (sigs.k8s.io/karpenter).
//
// It has one NodePool, called default, whose offerings are all groups of the fleet. Three loops run side by side:
//
//	provision.go    batches pending pods, packs them onto as few new nodes as possible (plan.go), and launches the cheapest that fit
//	consolidate.go  removes nodes whose pods fit elsewhere or on one cheaper node, within the disruption budgets (budgets.go)
//	terminate.go    drains nodes that are consolidated, expired or interrupted
//
// NodePools and NodeClaims are not API objects here. cmd/fauxkube/docs/autoscaling.md lists what else differs from upstream.
package karpenter
