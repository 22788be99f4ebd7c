// Package load is the work that comes from outside of the cluster: requests that the ready pods of an application share, and
// the metrics that tell of it.
//
// A [Load] says how much CPU all pods of a selector need together. Each ready pod gets an equal part at any moment: of 3000m,
// each of three pods uses 1000m, and each of six uses 500m. [Loads] learns from the store's commits which pods are ready. It
// keeps the sum of what one pod has received since the load began, so that a change of the number of pods costs the same for a
// thousand pods as for one, and nothing happens while nothing changes.
//
// Requests themselves are not modelled here (workloads/requests does that): a load that is too high for the pods leads to no errors, and what pods cannot do
// because of their CPU limit is lost.
package load
