// Package twin turns a dump of a cluster into a Model: objects that a simulation can begin with. They enter its store without passing an
// API server, so this package supplies what a server and the controllers of Kubernetes v1.36 would have written.
package twin
