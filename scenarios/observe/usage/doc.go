// Package usage measures how well a scheduler uses the nodes of a cluster during a run: allocation, packing, balance,
// fragmentation, pending pods, cost and power. A [Usage] follows the store's commits and averages over time.
//
// Package meter calculates cost, power and density. A Usage only observes.
package usage
