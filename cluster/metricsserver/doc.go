// Package metricsserver is metrics-server: it asks the kubelets every 15 seconds what containers use, and serves metrics.k8s.io.
//
// An autoscaler sees usage late, for four reasons:
//
//	cAdvisor takes a sample of a container every 10 to 20 s (cluster/runtime)
//	metrics-server fetches the latest samples every 15 s, and waits for all nodes: 10 s if one does not answer
//	CPU use is the difference between the last two samples, and so an average over 10 to 30 s
//	a container has metrics only once there are two samples of it
//
// Metrics of a pod are missing until then, and after one scrape that did not reach its node.
//
// A scrape only notes which nodes it reached. Their samples are computed when a request reads them, or before their containers change;
// see runtime.Runtime.PutOffScrape. With a load, they are computed at once.
//
// From Kubernetes v1.37 the API has the version v1 beside v1beta1. The real metrics-server v0.9.2 serves only v1beta1, which is also what
// the autoscalers of v1.37 and v1.38 read.
//
// The process also serves the custom and external metrics that a scenario states, in the place of an adapter such as
// prometheus-adapter. These have no delay.
//
// # Not modelled
//
// The requests to the kubelets: metrics-server reads what their containers use directly, unless the node is down or cut off.
// It knows nodes and pods from the store's commits instead of informers. Both keep idle nodes free of periodic events. A node's
// use is that of its containers; the system's own is left out.
package metricsserver
