// Package printers holds the tables of "kubectl get" equal to those of upstream's API server, k8s.io/kubernetes v1.37.
//
// It is in a module of its own, cluster/oracle, so that nothing else depends on k8s.io/kubernetes. Nothing here runs in the simulator.
package printers
