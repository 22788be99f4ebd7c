// Package proxy compares the endpoints that the simulated kube-proxy chooses from with those of k8s.io/kubernetes/pkg/proxy v1.37, for
// random Services and EndpointSlices.
//
// Upstream's change trackers read the objects, and CategorizeEndpoints and LocalReadyEndpoints decide. Which of its lists applies to
// which client is written down here, after the chains of the iptables mode.
package proxy
