package cluster

import (
	"reflect"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/routine"
	"github.com/fauxkube/fauxkube/cluster/hosting/proxy"
)

// IsRoutine reports whether the change is of a Lease or an Event, or only takes or renews a leader's lock in a ConfigMap or Endpoints.
func (c *Change) IsRoutine() bool {
	return routine.Is(c.Resource) || proxy.IsOldLock(c.Resource, c.New) && reflect.DeepEqual(besidesLock(c.Old), besidesLock(c.New))
}

// lockContent is what an object can contain that also serves as a lock.
type lockContent struct {
	data    map[string]string
	binary  map[string][]byte
	subsets []corev1.EndpointSubset //nolint:staticcheck // Old controllers use Endpoints.
}

func besidesLock(o api.Object) lockContent {
	switch o := o.(type) {
	case *corev1.ConfigMap:
		return lockContent{data: o.Data, binary: o.BinaryData}
	case *corev1.Endpoints: //nolint:staticcheck // As above.
		return lockContent{subsets: o.Subsets}
	}
	return lockContent{}
}
