package rest

import "github.com/fauxkube/fauxkube/cluster/api"

// resourceMetricsIn returns the resources of metrics.k8s.io in a minor version of Kubernetes.
func resourceMetricsIn(minor int) []*api.Resource {
	if minor < 37 {
		return []*api.Resource{api.NodeMetrics, api.PodMetrics}
	}
	return []*api.Resource{api.NodeMetrics, api.PodMetrics, api.NodeMetricsV1, api.PodMetricsV1}
}

// lacksStatus reports whether a resource's Go type has a status that a minor version of Kubernetes does not have yet.
func lacksStatus(r *api.Resource, minor int) bool { return r == api.CSINodes && minor < 37 }

// subresourcesIn returns a resource's subresources in a minor version of Kubernetes.
func subresourcesIn(r *api.Resource, minor int) []api.Subresource {
	if lacksStatus(r, minor) {
		return nil
	}
	return r.Subresources()
}
