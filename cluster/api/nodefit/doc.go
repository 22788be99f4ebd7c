// Package nodefit answers "may this pod run on this node, and if not, why not?" for all code but the scheduler.
//
// Node autoscalers, drills, judges and the sizing of clusters ask that about pods and nodes that need not exist. They cannot use the
// scheduler's plugins, because components share only the API. A property test compares this package with those plugins.
//
//	nodes := nodefit.NewNodes(store, allNodes, allPods)
//	fit := nodes.Fit(nodefit.NewPod(store, pod))
//	obstacles := fit.Obstacles(nodes[0])
//
// It knows resources, cordons, taints, node selectors and affinity, host ports, pod affinity, topology spread, and the node affinity of
// volumes. It does not know volume limits, access modes, resource claims, preemption, extenders or the scheduler's configuration. It
// ignores spec.nodeName, so that it can say where else a running pod could go.
//
// Pods and nodes cache what was computed, so only one goroutine may ask for their obstacles.
package nodefit
