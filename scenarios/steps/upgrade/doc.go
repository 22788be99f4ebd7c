// Package upgrade replaces the nodes of a pool as a managed Kubernetes service does during an upgrade with surge: it adds a node like
// an old one, waits until that is Ready, cordons the old one, evicts its pods, and removes it. Machines that no provider replaces
// are upgraded in place.
//
// It follows the steps that GKE ("Node upgrade strategies"), EKS ("Understand each phase of node updates") and AKS ("Configure rolling
// upgrades for node pools") have in common, for Kubernetes v1.36. They differ in how long they wait for a disruption budget, and in
// whether they then fail or delete the pod. This package waits as long as EKS, which gives up first. It then records the budget and
// deletes the pod, so that one upgrade finds all budgets that block it.
//
//	upgrade.go    the nodes, one batch after another
//	drain.go      the evictions of one batch
//	karpenter.go  the annotation that keeps Karpenter from replacing a node
package upgrade
