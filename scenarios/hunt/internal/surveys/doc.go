// Package surveys finds out what a hunt can hit, and when. [Observe] follows a run without faults, and returns its [Facts]: the nodes,
// the workloads, the times of the steps, and what real controllers write and watch.
package surveys
