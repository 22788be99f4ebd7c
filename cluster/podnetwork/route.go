package podnetwork

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/kubeproxy"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// Route is where a connection leads.
type Route struct {
	To      *Host
	Address string
	Port    int32
	Source  string // the client's address as the pod sees it
	Via     *Host  // the node that forwards a node port, or nil
	// Program, if set, is a server outside of the cluster.
	Program runtime.Program
}

// route decides where a new connection leads. An error that wraps ErrTimeout means that its packets are dropped.
func (h *Host) route(client, address string, port int32) (Route, error) {
	address, port, err := h.translate(client, address, port, corev1.ProtocolTCP)
	if err != nil {
		return Route{}, err
	}
	r := Route{To: h.reach(client, address), Address: address, Port: port, Source: client}
	if node := r.To; node != nil && address == node.IP && node.Runtime != nil && node.Proxy() != nil && node.responds() {
		r.Address, r.Port, err = judge(node.Proxy(), kubeproxy.Connection{Client: client, Port: port, NodePort: true, Outside: node != h}, address)
		if err != nil {
			return Route{}, err
		}
		if r.Address != address {
			r.To, r.Via, r.Source = node.reach(client, r.Address), node, node.IP
		}
	}
	if r.To == nil {
		return Route{}, explain(ErrTimeout, r.Address, r.Port)
	}
	return r, nil
}

// translate applies the rules of the host's kube-proxy to a new connection.
func (h *Host) translate(client, address string, port int32, protocol corev1.Protocol) (string, int32, error) {
	if h.Runtime == nil {
		return address, port, nil
	}
	proxy := h.Proxy()
	if proxy == nil {
		return "", 0, fmt.Errorf("%s has no kube-proxy in this simulation: %w", h.Machine.Name(), ErrTimeout)
	}
	return judge(proxy, kubeproxy.Connection{Client: client, Address: address, Port: port, Protocol: protocol}, address)
}

// judge returns the endpoint for a connection, or the connection's own destination if no rule concerns it.
func judge(proxy *kubeproxy.Proxy, c kubeproxy.Connection, address string) (string, int32, error) {
	endpoint, verdict := proxy.Lookup(c)
	switch verdict {
	case kubeproxy.Forward:
		return endpoint.IP, endpoint.Port, nil
	case kubeproxy.Reject:
		return "", 0, fmt.Errorf("%s:%d: connection refused, since the Service has %w", address, c.Port, ErrNoEndpoints)
	case kubeproxy.Drop:
		return "", 0, fmt.Errorf("%s:%d: the Service has the traffic policy Local, and all its endpoints are on other nodes: %w", address, c.Port, ErrTimeout)
	case kubeproxy.Filter:
		return "", 0, fmt.Errorf("%s:%d: the loadBalancerSourceRanges of the Service leave out %s: %w", address, c.Port, c.Client, ErrTimeout)
	}
	return address, c.Port, nil
}
