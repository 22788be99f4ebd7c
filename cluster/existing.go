package cluster

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Existing is the state of a cluster that ran before the simulation begins. It is immutable, and any number of simulations can share it.
type Existing struct {
	objects []api.Object
	usage   map[string]corev1.ResourceList
}

// NewExisting takes over the objects of a running cluster. They must have what an API server sets: defaults, UIDs, creation times and
// generations. Custom objects are *api.Custom of any Table, and their definitions must be among the objects. usage is what containers
// use, by namespace/pod/container; it may be nil.
func NewExisting(objects []api.Object, usage map[string]corev1.ResourceList) (*Existing, error) {
	return &Existing{objects: objects, usage: usage}, nil
}
