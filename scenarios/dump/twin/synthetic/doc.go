// Package synthetic invents the objects of a managed cluster, for tests, benchmarks and the example that ships.
//
// The cluster resembles one of Amazon EKS with Kubernetes v1.34. It has three zones and three node groups: general, spot, and data,
// which is tainted. Pods have addresses of the VPC, and nodes have no podCIDR. Objects are complete, as an API server returns them.
//
// Unless Options.Sound is set, a cluster has all the workloads in cast.go, each with a known weakness or none. Random Deployments make up the rest of the pods.
// Pods are placed where the scheduler's filters allow it, but unevenly, as in a cluster that has run for a while.
//
// The package imports nothing of the simulator, so what it generates does not depend on the code that it tests. To write a file:
//
//	go run ./scenarios/dump/twin/synthetic/write -nodes 50 -pods 1500 > cluster.json
package synthetic
