// Package gauges measures a cluster of policies.Nodes: allocation, fragmentation, nodes in use, imbalance, power and
// cost. The values are updated incrementally when a node changes.
//
// Nodes in use, density and cost come from package meter. Power does not: it follows the model of "Power- and Fragmentation-aware Online
// Scheduling for GPU Datacenters" (Lettich et al., 2024), which uses the same traces. In a node in use, a GPU in use consumes its maximum
// power, and others their idle power. The CPUs are sockets with 32 hardware threads; as many sockets as the allocated threads fill consume
// their maximum power. Package prices contains the figures and their sources.
package gauges
